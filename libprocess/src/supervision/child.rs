//! The handle to a supervised child, which stays valid across restarts.

mod messaging;

use std::fmt;
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;

use super::handle::Handle;
use super::kept_mailbox::KeptMailbox;
use crate::bounded::Bound;
use crate::node::WeakNode;
use crate::pid::lineage::{self, Lineage};
use crate::sync::waiters::Waiters;
use crate::{Future, FutureError, Node, Pid, Process, Promise, Upid};

/// A handle to a supervised child that always refers to its current instance.
///
/// Get one from [`ChildSpec::handle`](super::ChildSpec::handle). Cloning it is cheap, and dropping it does
/// not stop the child. `H` is the type of handle to one instance, which is a
/// [`BoundedPid`](crate::bounded::BoundedPid) if the child has a [bounded
/// mailbox](super::ChildSpec::bounded).
pub struct Child<P, H = Pid<P>> {
    pub(super) slot: Arc<Slot<P, H>>,
}

/// A guard that keeps a slot open for supervisors to fill. All clones of a `ChildSpec` share one.
pub(super) struct Open<P: Process, H: Handle<P>>(pub(super) Arc<Slot<P, H>>);

impl<P: Process, H: Handle<P>> Drop for Open<P, H> {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// The shared location of a child's current instance.
pub(super) struct Slot<P, H> {
    name: String,
    state: Mutex<State<H>>,
    bound: Option<Bound>,
    kept: OnceLock<Arc<KeptMailbox<P>>>,
}

type OnAdoption = Box<dyn FnOnce(&Node) + Send>;

/// Tells a supervisor that the start of an actor awaits its child.
pub(super) type OnAwaited = Arc<dyn Fn(Arc<Lineage>) + Send + Sync>;

struct State<H> {
    on_awaited: Option<OnAwaited>,
    /// The current instance and the number of its exit hook.
    current: Option<(u64, H)>,
    /// The node of the latest supervisor.
    node: Option<WeakNode>,
    /// The callbacks that wait for a first supervisor.
    on_adoption: Vec<OnAdoption>,
    /// The address of the latest instance, for dead letters.
    last: Option<Upid>,
    /// Waiters for an instance that has not been started yet.
    waiting: Waiters<Promise<H>>,
    /// Waiters that were registered before the latest instance was stored. Any later waiter has already seen
    /// that instance exit and must not receive it.
    to_notify: Waiters<Promise<H>>,
    /// Whether no supervisor is expected to start the child again.
    closed: bool,
}

impl<H> State<H> {
    /// Returns the current instance if it is alive. Other observers may see its exit before the hook clears
    /// the slot.
    fn alive<P: Process>(&self) -> Option<&H>
    where
        H: Handle<P>,
    {
        self.current.as_ref().map(|(_, pid)| pid).filter(|pid| !pid.pid().shared.has_ended())
    }
}

impl<P: Process, H: Handle<P>> Slot<P, H> {
    pub(super) fn new(name: String, bound: Option<Bound>) -> Self {
        let state = State {
            on_awaited: None,
            current: None,
            node: None,
            on_adoption: Vec::new(),
            last: None,
            waiting: Waiters::default(),
            to_notify: Waiters::default(),
            closed: false,
        };
        Self { name, state: Mutex::new(state), bound, kept: OnceLock::new() }
    }

    pub(super) fn keep_mailbox(&self) {
        self.kept.get_or_init(|| KeptMailbox::new(self.bound));
    }

    pub(super) fn keeps_mailbox(&self) -> bool {
        self.kept.get().is_some()
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn current(&self) -> Option<H> {
        self.state.lock().alive().cloned()
    }

    /// Records that a supervisor on `node` is going to start the child.
    pub(super) fn adopt(&self, node: &Node, on_awaited: OnAwaited) {
        let mut state = self.state.lock();
        state.on_awaited = Some(on_awaited);
        state.node = Some(node.downgrade());
        let callbacks = std::mem::take(&mut state.on_adoption);
        drop(state);
        callbacks.into_iter().for_each(|callback| callback(node));
        if let Some(kept) = self.kept.get() {
            kept.adopt(node);
        }
    }

    /// Records that the code on this thread is going to wait for the child.
    pub(super) fn note_awaited(&self) {
        let Some(waiter) = lineage::starting() else { return };
        let state = self.state.lock();
        let on_awaited = state.on_awaited.clone().filter(|_| state.alive().is_none());
        drop(state);
        if let Some(on_awaited) = on_awaited {
            on_awaited(waiter);
        }
    }

    /// Stores an instance that is about to start.
    pub(super) fn fill(&self, number: u64, pid: H) {
        let shared = pid.pid().shared;
        let mut state = self.state.lock();
        state.last = Some(shared.upid().clone());
        let State { current, waiting, to_notify, .. } = &mut *state;
        let before = current.replace((number, pid));
        let canceled: Vec<_> = waiting.take_all().flat_map(|waiter| to_notify.push(waiter)).collect();
        drop(state);
        drop(before); // Drop it outside the lock.
        canceled.into_iter().for_each(Promise::discard);
    }

    /// Notifies the waiters that an instance has started.
    pub(super) fn announce(&self, pid: &H) {
        if let Some(kept) = self.kept.get() {
            kept.attach(&pid.pid());
        }
        let mut waiting = {
            let mut state = self.state.lock();
            state.closed = false;
            std::mem::take(&mut state.to_notify)
        };
        waiting.take_all().for_each(|promise| promise.set(pid.clone()));
    }

    /// Clears the slot, unless it already holds a newer instance.
    pub(super) fn clear(&self, number: u64) {
        let cleared = self.state.lock().current.take_if(|(current, _)| *current == number);
        drop(cleared); // Drop it outside the lock.
    }

    /// Abandons all waiters, because there will be no further instance. Returns whether that drops kept messages.
    pub(super) fn close(&self) -> bool {
        let waiting = {
            let mut state = self.state.lock();
            state.closed = true;
            (std::mem::take(&mut state.to_notify), std::mem::take(&mut state.waiting))
        };
        drop(waiting); // Drop them outside the lock, because this runs their callbacks.
        self.kept.get().is_some_and(|kept| kept.close())
    }
}

impl<P: Process, H: Handle<P>> Child<P, H> {
    /// Returns the name of the child.
    pub fn name(&self) -> &str {
        self.slot.name()
    }

    /// Returns the current instance, or `None` if the child has not been started yet or is waiting to be
    /// restarted.
    pub fn pid(&self) -> Option<H> {
        self.slot.current()
    }

    /// Returns a future of the child's current instance, which completes as soon as there is one. The future
    /// is abandoned if there will be no further instance, because the supervisor does not restart the child
    /// or all of its specs have been dropped.
    pub fn up(&self) -> Future<H> {
        let mut state = self.slot.state.lock();
        if let Some(pid) = state.alive() {
            return Future::ready(pid.clone());
        }
        if state.closed {
            return Future::from(Err(FutureError::Abandoned));
        }
        let (promise, future) = Promise::watching();
        let canceled = state.waiting.push(promise);
        drop(state);
        canceled.into_iter().for_each(Promise::discard);
        self.slot.note_awaited();
        future
    }
}

impl<P, H> Clone for Child<P, H> {
    fn clone(&self) -> Self {
        Self { slot: Arc::clone(&self.slot) }
    }
}

impl<P: Process, H: Handle<P> + fmt::Debug> fmt::Debug for Child<P, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Child").field("name", &self.name()).field("pid", &self.pid()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Idle;
    impl Process for Idle {}

    #[tokio::test]
    async fn late_announcement_does_not_deliver_an_instance_known_to_be_dead() {
        let node = Node::builder().start().await.unwrap();
        let child: Child<Idle> = Child { slot: Arc::new(Slot::new("a".to_owned(), None)) };
        let (first, second) = (node.spawn(Idle), node.spawn(Idle));
        let early = child.up();
        child.slot.fill(1, first.clone());
        first.terminate();
        first.wait().await.unwrap();
        let late = child.up();
        child.slot.announce(&first);
        child.slot.fill(2, second.clone());
        child.slot.announce(&second);
        assert_eq!((early.await, late.await), (Ok(first), Ok(second)));
    }
}
