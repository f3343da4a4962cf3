//! The state shared by all handles to an actor, and the actor's type-erased interface.

mod stats;

use std::any::Any;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU32, Ordering, fence};
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use once_cell::race::OnceBox;
use parking_lot::{Mutex, MutexGuard};
use tracing::error;

use crate::address::waits::Waiter;
use crate::mailbox::{self, Cell};
use crate::node::Number;
use crate::node::StoreRole;
use crate::panic::Panic;
use crate::runner::Body;
use crate::runtime::Wakeup;
use crate::sync::waiters::Waiters;
use crate::{Exit, Future, Node, Process, Promise, Upid, panic};

use super::enqueue::{push, push_message, resume};
use super::hooks::{Hook, Hooks, call_hooks};
use super::lifecycle::Lifecycle;
use super::transitions::Transitions;

/// The state shared by an actor, its node and all handles to it.
pub(crate) struct Shared {
    /// The number in the actor's id, if the id was generated.
    number: Option<Number>,
    pub(crate) node: Node,
    extra: OnceBox<Extra>,
    pub(crate) lifecycle: Lifecycle,
    /// Whether the start has finished or failed, so that the routes are registered.
    pub(super) initialized: AtomicBool,
    /// Whether the actor has terminated. If [`Extra`] exists, this is written while holding the `attachments`
    /// lock. A thread that reads `true` sees all of the actor's writes.
    ended: AtomicBool,
    /// The time spent in handlers, in monitor ticks.
    busy: AtomicU32,
    /// The time spent runnable but not running, in ticks. Only the holder of the turn writes it.
    waited: AtomicU32,
    /// The tick at which the actor became runnable or last yielded. Only the holder of the turn writes it.
    ready_at: AtomicU32,
}

/// Rarely used state, allocated on demand to keep large numbers of actors small.
#[derive(Default)]
pub(super) struct Extra {
    /// For a generated id, this is formatted on first use.
    upid: OnceLock<Upid>,
    attachments: Mutex<Attachments>,
    /// The numbers of queued wire messages and HTTP requests.
    pub(super) messages: AtomicU32,
    pub(super) requests: AtomicU32,
    managed: AtomicBool,
    /// A [`StoreRole`], or 0.
    store_role: AtomicU8,
    transitions: OnceBox<Transitions>,
    waiter: OnceLock<Arc<Waiter>>,
}

/// The links, waiters and exit hooks attached to an actor.
#[derive(Default)]
pub(super) struct Attachments {
    /// The state of an outer layer, such as HTTP routes. It may refer to the actor, so it is dropped at the exit.
    pub(super) outer: Option<Arc<dyn Any + Send + Sync>>,
    linkers: HashMap<Upid, Arc<dyn AnyProcess>>,
    waiters: Waiters<Promise<()>>,
    exits: Waiters<Promise<Exit>>,
    hooks: Hooks,
    /// The exit reason once the actor has terminated. `None` then means a normal exit.
    exit: Option<Exit>,
}

/// The type-erased interface of an actor, used by nodes, links and the network layer.
pub(crate) trait AnyProcess: Any + Send + Sync {
    fn shared(&self) -> &Shared;
    /// Delivers a wire message. Returns `false` if the actor has terminated.
    fn message(&self, from: Upid, name: String, body: Bytes) -> bool;
    fn exited(&self, pid: Upid);
    /// Delivers a remote request, or answers it with an error.
    #[cfg(feature = "remote")]
    fn request(&self, request: Box<dyn crate::context::NamedRequest>);
    /// Terminates the actor, skipping its queued messages and canceling its async handler.
    fn terminate(self: Arc<Self>);
    /// Requests a graceful shutdown.
    fn shutdown(&self);
    /// Returns a future that completes when the actor has started and handled the messages queued so far.
    fn drained(&self) -> Future<()>;
    fn queued(&self) -> Queued;
    /// Returns the number of events dequeued so far.
    fn handled(&self) -> u64;
    /// Returns a value that uniquely identifies the actor while it lives.
    fn identity(&self) -> usize;
    /// Drops a handle to a terminated actor.
    fn release(self: Arc<Self>) {}
}

/// The number of queued events of each kind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Queued {
    pub(crate) dispatches: usize,
    pub(crate) messages: usize,
    pub(crate) http_requests: usize,
}

/// The result of creating a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Link {
    /// The link is new and will produce one exit notification.
    Set,
    /// The link already existed.
    Known,
    /// The target does not exist or has terminated.
    Gone,
}

/// The id of an actor that is being spawned.
pub(crate) enum Id<'a> {
    Named(&'a str),
    Generated(Number),
}

impl Shared {
    #[inline]
    pub(crate) fn new(id: Id<'_>, node: Node) -> Self {
        let (extra, number) = match id {
            Id::Named(id) => {
                let upid = OnceLock::from(Upid::new(id, node.address()));
                (OnceBox::with_value(Box::new(Extra { upid, ..Extra::default() })), None)
            }
            Id::Generated(number) => (OnceBox::new(), Some(number)),
        };
        Self {
            number,
            node,
            extra,
            lifecycle: Lifecycle::new(),
            initialized: AtomicBool::new(false),
            ended: AtomicBool::new(false),
            busy: AtomicU32::new(0),
            waited: AtomicU32::new(0),
            ready_at: AtomicU32::new(0),
        }
    }

    pub(crate) fn upid(&self) -> &Upid {
        self.extra().upid.get_or_init(|| {
            let id = self.number.map(|number| self.node.id_of(number)).unwrap_or_default();
            Upid::new(&id, self.node.address())
        })
    }

    pub(super) fn extra(&self) -> &Extra {
        self.extra.get_or_init(Box::default)
    }

    /// Returns the number in the actor's id, if the id was generated.
    pub(crate) fn number(&self) -> Option<Number> {
        self.number
    }

    /// Locks the attachments, allocating them if necessary. The caller must check for termination before
    /// adding one.
    pub(super) fn attachments(&self) -> MutexGuard<'_, Attachments> {
        let extra = self.extra();
        // Pairs with the fence in `Shared::ended`, so that at least one side sees the other's write.
        fence(Ordering::SeqCst);
        extra.attachments.lock()
    }

    /// Locks the attachments if they have been allocated.
    pub(super) fn existing_attachments(&self) -> Option<MutexGuard<'_, Attachments>> {
        self.extra.get().map(|extra| extra.attachments.lock())
    }

    /// Registers `linker` to be notified when this actor terminates.
    pub(crate) fn link(&self, linker: Arc<dyn AnyProcess>) -> Link {
        let mut attachments = self.attachments();
        if self.ended.load(Ordering::Acquire) {
            return Link::Gone;
        }
        match attachments.linkers.entry(linker.shared().upid().clone()) {
            Entry::Occupied(_) => Link::Known,
            Entry::Vacant(free) => {
                free.insert(linker);
                Link::Set
            }
        }
    }

    pub(crate) fn unlink(&self, linker: &Upid) {
        let removed =
            self.existing_attachments().and_then(|mut attachments| attachments.linkers.remove(linker));
        drop(removed); // Outside the lock: this may be the last reference to an actor.
    }

    /// Removes the links that this actor has created.
    pub(crate) fn unlink_from(&self, links: HashMap<Upid, usize>) {
        self.node.runtime().each(links, |linked, _| self.node.unlink(&linked, self.upid()));
    }

    /// Logs a panic in the destructor of a value that the terminated actor owned.
    pub(crate) fn log_drop_panic(&self, dropped: Result<(), Panic>) {
        if let Err(panic) = dropped {
            let (pid, panic) = (self.upid(), panic.text());
            error!(%pid, panic, "a value owned by a terminated process panicked in its destructor");
        }
    }

    /// Returns a future that completes when the actor has terminated.
    pub(crate) fn wait(&self) -> Future<()> {
        self.await_end(|attachments| &mut attachments.waiters, |_exit| ())
    }

    /// Returns a future of the actor's exit reason.
    pub(crate) fn exit(&self) -> Future<Exit> {
        self.await_end(|attachments| &mut attachments.exits, |exit| exit)
    }

    /// Returns the exit reason if the actor has terminated.
    pub(crate) fn exit_reason(&self) -> Option<Exit> {
        self.has_ended().then(|| self.attachments().exit.clone().unwrap_or(Exit::Normal))
    }

    fn await_end<T>(
        &self,
        waiters: impl FnOnce(&mut Attachments) -> &mut Waiters<Promise<T>>,
        map: impl FnOnce(Exit) -> T,
    ) -> Future<T> {
        let mut attachments = self.attachments();
        if self.ended.load(Ordering::Acquire) {
            return Future::ready(map(attachments.exit.clone().unwrap_or(Exit::Normal)));
        }
        let (promise, future) = Promise::watching();
        let canceled = waiters(&mut attachments).push(promise);
        drop(attachments);
        canceled.into_iter().for_each(Promise::discard);
        future
    }

    /// Registers an exit hook and returns `true`. If the actor has already terminated, calls the hook
    /// immediately and returns `false`.
    pub(crate) fn watch(&self, number: u64, hook: Hook) -> bool {
        let mut attachments = self.attachments();
        if !self.ended.load(Ordering::Acquire) {
            attachments.hooks.insert(number, hook);
            return true;
        }
        let exit = attachments.exit.clone().unwrap_or(Exit::Normal);
        drop(attachments);
        hook(exit);
        false
    }

    pub(crate) fn unwatch(&self, number: u64) {
        let removed =
            self.existing_attachments().and_then(|mut attachments| attachments.hooks.remove(&number));
        drop(removed); // Outside the lock: this may be the last reference to an actor.
    }

    #[cfg(test)]
    pub(crate) fn hooks(&self) -> usize {
        self.existing_attachments().map_or(0, |attachments| attachments.hooks.len())
    }

    #[cfg(test)]
    pub(crate) fn awaited(&self) -> usize {
        self.existing_attachments()
            .map_or(0, |attachments| attachments.waiters.len() + attachments.exits.len())
    }

    /// Marks the actor as terminated and notifies its links, hooks and waiters.
    pub(crate) fn ended(&self, exit: Exit) {
        if exit.is_normal() && self.extra.get().is_none() {
            self.ended.store(true, Ordering::Release);
            // Pairs with the fence in `Shared::attachments`.
            fence(Ordering::SeqCst);
            if self.extra.get().is_none() {
                return;
            }
        }
        let attachments = {
            let mut attachments = self.attachments();
            self.ended.store(true, Ordering::Release);
            std::mem::replace(
                &mut *attachments,
                Attachments { exit: Some(exit.clone()), ..Attachments::default() },
            )
        };
        let Attachments { outer, linkers, mut waiters, mut exits, hooks, exit: _ } = attachments;
        self.log_drop_panic(panic::catch(|| drop(outer)));
        if let Some(transitions) = self.transitions() {
            transitions.note_exit(self);
        }
        self.node.runtime().each(linkers, |_, linker| linker.exited(self.upid().clone()));
        call_hooks(hooks, &exit);
        waiters.take_all().for_each(|waiter| waiter.set(()));
        exits.take_all().for_each(|waiter| waiter.set(exit.clone()));
    }

    /// Returns `true` if the actor has terminated. This is set before any observer is notified.
    pub(crate) fn has_ended(&self) -> bool {
        self.ended.load(Ordering::Acquire)
    }

    /// Exempts the actor from the shutdown request of its node, because a supervisor or the node stops it.
    pub(crate) fn set_managed(&self) {
        self.extra().managed.store(true, Ordering::Release);
    }

    /// Records that the keyed actor that starts or stops on this thread asks this one.
    #[cold]
    pub(crate) fn note_asked_by_key(&self) {
        let is_saving = super::lineage::stopping().is_some();
        self.note_store_role(if is_saving { StoreRole::Certain } else { StoreRole::Probable });
    }

    pub(crate) fn note_store_role(&self, role: StoreRole) {
        self.extra().store_role.fetch_max(role as u8, Ordering::AcqRel);
    }

    pub(crate) fn store_role(&self) -> Option<StoreRole> {
        let stored = self.extra.get()?.store_role.load(Ordering::Acquire);
        [StoreRole::Probable, StoreRole::Certain].into_iter().find(|role| *role as u8 == stored)
    }

    pub(crate) fn is_managed(&self) -> bool {
        self.extra.get().is_some_and(|extra| extra.managed.load(Ordering::Acquire))
    }

    /// Returns `None` unless the actor is supervised or is a supervisor.
    #[inline]
    pub(crate) fn transitions(&self) -> Option<&Transitions> {
        self.extra.get()?.transitions.get()
    }

    /// Returns the actor's entry for the deadlock detector, which is set when a handler first waits for an ask.
    pub(crate) fn waiter(&self) -> &OnceLock<Arc<Waiter>> {
        &self.extra().waiter
    }

    /// Call this before the actor's start has finished.
    pub(crate) fn track_transitions(&self) -> &Transitions {
        self.extra().transitions.get_or_init(Box::default)
    }

    #[inline]
    pub(crate) fn set_initialized(&self) {
        self.initialized.store(true, Ordering::Release);
    }
}

impl<P: Process> AnyProcess for Cell<Shared, Body<P>> {
    fn shared(&self) -> &Shared {
        self
    }

    fn release(self: Arc<Self>) {
        mailbox::recycle(self);
    }

    fn message(&self, from: Upid, name: String, bytes: Bytes) -> bool {
        push_message(self, from, name, bytes, ())
    }

    fn exited(&self, pid: Upid) {
        let _ = push(self, move |body: &mut Body<P>| {
            let Body { process, cx } = body;
            cx.forget_link(&pid);
            process.exited(cx, &pid);
        });
    }

    #[cfg(feature = "remote")]
    fn request(&self, request: Box<dyn crate::context::NamedRequest>) {
        super::tell(self, Wakeup::Nearby, |body: &mut Body<P>| body.handle_request(request));
    }

    fn terminate(self: Arc<Self>) {
        self.terminate_now();
        let _ = push(&self, |body: &mut Body<P>| body.cx.terminate());
        resume(&self, Wakeup::Pool);
    }

    fn shutdown(&self) {
        super::notify(self, |body: &mut Body<P>| {
            let node = body.cx.node().clone();
            body.cx.shared().note_stopping();
            node.run_stop_hook(|| body.process.shutdown(&mut body.cx));
        });
        self.note_draining();
    }

    fn drained(&self) -> Future<()> {
        let (promise, future) = Promise::pair();
        let _ = push(self, move |_: &mut Body<P>| promise.set(()));
        future
    }

    fn queued(&self) -> Queued {
        let of = |count: fn(&Extra) -> &AtomicU32| {
            self.extra.get().map_or(0, |extra| count(extra).load(Ordering::Relaxed) as usize)
        };
        let (messages, http_requests) = (of(|extra| &extra.messages), of(|extra| &extra.requests));
        let depth = usize::try_from(self.depth()).unwrap_or(usize::MAX);
        if depth == 0 {
            return Queued::default();
        }
        Queued { dispatches: depth.saturating_sub(messages + http_requests), messages, http_requests }
    }

    fn handled(&self) -> u64 {
        self.taken()
    }

    fn identity(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }
}
