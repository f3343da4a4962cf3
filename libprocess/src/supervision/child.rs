//! The handle on a child, which outlives its processes.

use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;

use parking_lot::Mutex;

use super::handle::Handle;
use crate::sync::waiters::Waiters;
use crate::{Context, Future, FutureError, Pid, Process, Promise};

/// A handle on the child of a supervisor, whatever process that is at the moment.
///
/// It comes from [`ChildSpec::handle`](super::ChildSpec::handle). Cloning is cheap; dropping it ends nothing. `H` is the
/// handle on one process: a [`BoundedPid`](crate::bounded::BoundedPid) where only so much may [wait](super::ChildSpec::bounded).
pub struct Child<P, H = Pid<P>> {
    pub(super) slot: Arc<Slot<P, H>>,
}

/// A slot that a supervisor may still fill: all clones of a description share one of these.
pub(super) struct Open<P: Process, H: Handle<P>>(pub(super) Arc<Slot<P, H>>);

impl<P: Process, H: Handle<P>> Drop for Open<P, H> {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Where the process of a child is found.
pub(super) struct Slot<P, H> {
    name: String,
    state: Mutex<State<H>>,
    process: PhantomData<fn() -> P>,
}

struct State<H> {
    /// With the number of the hook that waits for its end.
    current: Option<(u64, H)>,
    /// Who waits for a process that is not started yet.
    waiting: Waiters<Promise<H>>,
    /// Who waited when the latest one was put there. Whoever has come to wait since has seen that end, and is not to be
    /// told of it.
    next_to_hear: Waiters<Promise<H>>,
    /// Whether no supervisor is to start it, as far as is known.
    closed: bool,
}

impl<H> State<H> {
    /// The process that is there: others may know of its end before its hook has emptied the slot.
    fn alive<P: Process>(&self) -> Option<&H>
    where
        H: Handle<P>,
    {
        self.current.as_ref().map(|(_, pid)| pid).filter(|pid| !pid.pid().shared.has_ended())
    }
}

impl<P: Process, H: Handle<P>> Slot<P, H> {
    pub(super) fn new(name: String) -> Self {
        let state = State {
            current: None,
            waiting: Waiters::default(),
            next_to_hear: Waiters::default(),
            closed: false,
        };
        Self { name, state: Mutex::new(state), process: PhantomData }
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn current(&self) -> Option<H> {
        self.state.lock().alive().cloned()
    }

    /// Puts a process there that is about to start.
    pub(super) fn fill(&self, number: u64, pid: H) {
        let mut state = self.state.lock();
        let State { current, waiting, next_to_hear, .. } = &mut *state;
        let before = current.replace((number, pid));
        let gone: Vec<_> = waiting.take_all().flat_map(|waiter| next_to_hear.push(waiter)).collect();
        drop(state);
        drop(before); // After the lock.
        gone.into_iter().for_each(Promise::discard);
    }

    /// Tells those who wait for a process that there is one.
    pub(super) fn announce(&self, pid: &H) {
        let mut waiting = {
            let mut state = self.state.lock();
            state.closed = false;
            std::mem::take(&mut state.next_to_hear)
        };
        waiting.take_all().for_each(|promise| promise.set(pid.clone()));
    }

    /// Empties it, unless another process is there by now.
    pub(super) fn clear(&self, number: u64) {
        let cleared = self.state.lock().current.take_if(|(current, _)| *current == number);
        drop(cleared); // After the lock.
    }

    /// Has nobody wait any longer, as there will be no other process.
    pub(super) fn close(&self) {
        let waiting = {
            let mut state = self.state.lock();
            state.closed = true;
            (std::mem::take(&mut state.next_to_hear), std::mem::take(&mut state.waiting))
        };
        drop(waiting); // After the lock: others hear of it.
    }
}

impl<P: Process, H: Handle<P>> Child<P, H> {
    /// What the child is called.
    pub fn name(&self) -> &str {
        self.slot.name()
    }

    /// The process of the child, if there is one now: not before its supervisor has started it, nor between its end and
    /// its restart.
    pub fn pid(&self) -> Option<H> {
        self.slot.current()
    }

    /// The process of the child, as soon as there is one. It is abandoned when its supervisor does not begin the child
    /// anew, or nobody has a description of it any more, so that there will be no other process.
    pub fn up(&self) -> Future<H> {
        let mut state = self.slot.state.lock();
        if let Some(pid) = state.alive() {
            return Future::ready(pid.clone());
        }
        if state.closed {
            return Future::from(Err(FutureError::Abandoned));
        }
        let (promise, future) = Promise::watching();
        let gone = state.waiting.push(promise);
        drop(state);
        gone.into_iter().for_each(Promise::discard);
        future
    }
}

impl<P: Process> Child<P> {
    /// Has the child run `f`, and says whether there was a process to tell; when not, `f` is dropped.
    pub fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> bool {
        let Some(pid) = self.pid() else { return false };
        pid.tell(f);
        true
    }

    /// [Asks](Pid::ask) the child. The future is abandoned when there is no process, or it ends before it answers.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Future<R> {
        match self.pid() {
            Some(pid) => pid.ask(f),
            None => Future::from(Err(FutureError::Abandoned)),
        }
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
    use crate::Node;

    struct Idle;
    impl Process for Idle {}

    #[tokio::test]
    async fn who_has_seen_a_process_end_is_not_told_of_it_by_a_slow_supervisor() {
        let node = Node::builder().start().await.unwrap();
        let child: Child<Idle> = Child { slot: Arc::new(Slot::new("a".to_owned())) };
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
