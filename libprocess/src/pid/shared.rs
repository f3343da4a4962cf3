//! What all handles on a process share, and how its node sees it.

mod figures;

use std::any::Any;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering, fence};
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use once_cell::race::OnceBox;
use parking_lot::{Mutex, MutexGuard};
use tracing::error;

use crate::mailbox::{self, Cell, Turn};
use crate::node::Number;
use crate::panic::Panic;
use crate::routes::Routes;
use crate::runner::Body;
use crate::runtime::Work;
use crate::sync::waiters::Waiters;
use crate::{Exit, Future, Node, Process, Promise, Upid, panic, trace};

use super::hooks::{Hook, Hooks};

/// What the process, its node and all handles on it share.
pub(crate) struct Shared {
    /// Of its id, if that was generated.
    number: Option<Number>,
    pub(crate) node: Node,
    more: OnceBox<More>,
    /// Whether it has begun to initialize itself. Who has the turn writes it, and the next one.
    begun: AtomicBool,
    /// Whether its routes are set.
    pub(super) initialized: AtomicBool,
    /// Whether it ends after the event at hand. Who has the turn writes it.
    ending: AtomicBool,
    /// If there is [`More`], written with the lock on its ties. Who reads that it has sees all that the process did.
    ended: AtomicBool,
    /// For how long it has had handlers running, in ticks of the monitor.
    busy: AtomicU32,
    /// For how long it has had something to do and was not run, in ticks. Who has the turn writes it.
    waited: AtomicU32,
    /// The tick at which it got something to do, or had its turn and was not done. Who has the turn writes it.
    ready_at: AtomicU32,
}

/// What few processes have, if there are very many.
#[derive(Default)]
pub(super) struct More {
    /// Written out when somebody asks for it, if the id was generated.
    upid: OnceLock<Upid>,
    ties: Mutex<Ties>,
    /// How many of what waits is a message, and a request.
    messages: AtomicU32,
    pub(super) requests: AtomicU32,
}

/// What others have to do with a process.
#[derive(Default)]
pub(super) struct Ties {
    pub(super) routes: Option<Arc<Routes>>,
    linkers: HashMap<Upid, Arc<dyn AnyProcess>>,
    waiters: Waiters<Promise<()>>,
    exits: Waiters<Promise<Exit>>,
    hooks: Hooks,
    /// Once it has ended; none is also a normal end.
    exit: Option<Exit>,
}

/// A process whose type does not matter: how nodes, links and the wire see it.
pub(crate) trait AnyProcess: Any + Send + Sync {
    fn shared(&self) -> &Shared;
    /// Delivers a message; says whether the process was there to take it.
    fn message(&self, from: Upid, name: String, body: Bytes) -> bool;
    fn exited(&self, pid: Upid);
    fn terminate(&self, at_once: bool);
    /// Ready once the process is initialized.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // Requests wait for it.
    fn initialized(&self) -> Future<()>;
    fn queued(&self) -> Queued;
    /// How many events it has taken up so far.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // A page tells it.
    fn handled(&self) -> u64;
    /// What distinguishes the process from others while it lives.
    fn identity(&self) -> usize;
    /// Drops a handle on a process that has ended.
    fn release(self: Arc<Self>) {}
}

/// How many events of each kind wait.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Queued {
    pub(crate) dispatches: usize,
    pub(crate) messages: usize,
    pub(crate) http_requests: usize,
}

/// What became of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Link {
    /// It is set now, and was not before: one exit will be told for it.
    Set,
    /// It was set already.
    Known,
    /// There is nothing to link to.
    Gone,
}

/// The id of a process to be.
pub(crate) enum Id<'a> {
    Named(&'a str),
    Generated(Number),
}

impl Shared {
    #[inline]
    pub(crate) fn new(id: Id<'_>, node: Node) -> Self {
        let (more, number) = match id {
            Id::Named(id) => {
                let upid = OnceLock::from(Upid::new(id, node.address()));
                (OnceBox::with_value(Box::new(More { upid, ..More::default() })), None)
            }
            Id::Generated(number) => (OnceBox::new(), Some(number)),
        };
        Self {
            number,
            node,
            more,
            begun: AtomicBool::new(false),
            initialized: AtomicBool::new(false),
            ending: AtomicBool::new(false),
            ended: AtomicBool::new(false),
            busy: AtomicU32::new(0),
            waited: AtomicU32::new(0),
            ready_at: AtomicU32::new(0),
        }
    }

    pub(crate) fn upid(&self) -> &Upid {
        self.more().upid.get_or_init(|| {
            let id = self.number.map(|number| self.node.id_of(number)).unwrap_or_default();
            Upid::new(&id, self.node.address())
        })
    }

    pub(super) fn more(&self) -> &More {
        self.more.get_or_init(Box::default)
    }

    /// The number of the id, if that was generated.
    pub(crate) fn number(&self) -> Option<Number> {
        self.number
    }

    /// What others have to do with the process, to tie something to it unless it has ended.
    pub(super) fn ties(&self) -> MutexGuard<'_, Ties> {
        let more = self.more();
        // The other one is in `Shared::ended`: one of the two sees what the other has written.
        fence(Ordering::SeqCst);
        more.ties.lock()
    }

    /// What others have to do with the process, if anybody ever had.
    pub(super) fn known_ties(&self) -> Option<MutexGuard<'_, Ties>> {
        self.more.get().map(|more| more.ties.lock())
    }

    /// Notes who must be told when this process ends.
    pub(crate) fn link(&self, linker: Arc<dyn AnyProcess>) -> Link {
        let mut ties = self.ties();
        if self.ended.load(Ordering::Acquire) {
            return Link::Gone;
        }
        match ties.linkers.entry(linker.shared().upid().clone()) {
            Entry::Occupied(_) => Link::Known,
            Entry::Vacant(free) => {
                free.insert(linker);
                Link::Set
            }
        }
    }

    pub(crate) fn unlink(&self, linker: &Upid) {
        let removed = self.known_ties().and_then(|mut ties| ties.linkers.remove(linker));
        drop(removed); // After the lock: it may be the last that is known of a process.
    }

    /// Removes the links that this process has set.
    pub(crate) fn unlink_from(&self, links: HashMap<Upid, usize>) {
        self.node.runtime().each(links, |linked, _| self.node.unlink(&linked, self.upid()));
    }

    /// Logs a panic in the destructor of something that the exited process held.
    pub(crate) fn log_drop_panic(&self, dropped: Result<(), Panic>) {
        if let Err(panic) = dropped {
            let (pid, panic) = (self.upid(), panic.text());
            error!(%pid, panic, "something that an ended process held panicked when it was dropped");
        }
    }

    /// A future of its end.
    pub(crate) fn wait(&self) -> Future<()> {
        self.await_end(|ties| &mut ties.waiters, |_exit| ())
    }

    /// A future of why the process has ended.
    pub(crate) fn exit(&self) -> Future<Exit> {
        self.await_end(|ties| &mut ties.exits, |exit| exit)
    }

    fn await_end<T>(
        &self,
        waiters: impl FnOnce(&mut Ties) -> &mut Waiters<Promise<T>>,
        told: impl FnOnce(Exit) -> T,
    ) -> Future<T> {
        let mut ties = self.ties();
        if self.ended.load(Ordering::Acquire) {
            return Future::ready(told(ties.exit.clone().unwrap_or(Exit::Normal)));
        }
        let (promise, future) = Promise::watching();
        let gone = waiters(&mut ties).push(promise);
        drop(ties);
        gone.into_iter().for_each(Promise::discard);
        future
    }

    /// Has a hook called when the process has ended; now, if it has. Says whether it waits.
    pub(crate) fn watch(&self, number: u64, hook: Hook) -> bool {
        let mut ties = self.ties();
        if !self.ended.load(Ordering::Acquire) {
            ties.hooks.insert(number, hook);
            return true;
        }
        let exit = ties.exit.clone().unwrap_or(Exit::Normal);
        drop(ties);
        hook(exit);
        false
    }

    pub(crate) fn unwatch(&self, number: u64) {
        let removed = self.known_ties().and_then(|mut ties| ties.hooks.remove(number));
        drop(removed); // After the lock: it may be the last that is known of a process.
    }

    #[cfg(test)]
    pub(crate) fn hooks(&self) -> usize {
        self.known_ties().map_or(0, |ties| ties.hooks.len())
    }

    #[cfg(test)]
    pub(crate) fn awaited(&self) -> usize {
        self.known_ties().map_or(0, |ties| ties.waiters.len() + ties.exits.len())
    }

    /// Marks the process as ended, and tells those who linked to it or wait for it.
    pub(crate) fn ended(&self, exit: Exit) {
        if exit.is_normal() && self.more.get().is_none() {
            self.ended.store(true, Ordering::Release);
            // The other one is in `Shared::ties`.
            fence(Ordering::SeqCst);
            if self.more.get().is_none() {
                return;
            }
        }
        let ties = {
            let mut ties = self.ties();
            self.ended.store(true, Ordering::Release);
            std::mem::replace(&mut *ties, Ties { exit: Some(exit.clone()), ..Ties::default() })
        };
        let Ties { routes, linkers, mut waiters, mut exits, hooks, exit: _ } = ties;
        if let Some(routes) = routes
            && let Err(panic) = panic::catch(|| routes.clear())
        {
            error!(pid = %self.upid(), panic = panic.text(), "a handler of requests panicked when it was dropped");
        }
        self.node.runtime().each(linkers, |_, linker| linker.exited(self.upid().clone()));
        hooks.call(&exit);
        waiters.take_all().for_each(|waiter| waiter.set(()));
        exits.take_all().for_each(|waiter| waiter.set(exit.clone()));
    }

    /// Whether the process has ended, as far as the caller can have heard of it.
    pub(crate) fn has_ended(&self) -> bool {
        self.ended.load(Ordering::Acquire)
    }

    pub(crate) fn has_begun(&self) -> bool {
        self.begun.load(Ordering::Relaxed)
    }

    pub(crate) fn set_begun(&self) {
        self.begun.store(true, Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn is_ending(&self) -> bool {
        self.ending.load(Ordering::Relaxed)
    }

    pub(crate) fn set_ending(&self) {
        self.ending.store(true, Ordering::Relaxed);
    }

    pub(crate) fn set_initialized(&self) {
        self.initialized.store(true, Ordering::Release);
    }
}

/// Sends to a process, and has it run soon if it was idle.
#[inline]
pub(crate) fn push<P: Process, F>(cell: &Cell<Shared, Body<P>>, f: F) -> Result<(), F>
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    if cell.node.tracks() {
        cell.node.clock().begin();
    }
    match cell.push(f) {
        Ok(None) => {}
        Ok(Some(turn)) => schedule(cell, turn),
        Err(f) => {
            cell.node.clock().end(1);
            return Err(f);
        }
    }
    Ok(())
}

/// Separate from [`push`] so that it is compiled once for each process type, not for each closure.
fn schedule<P: Process>(cell: &Shared, turn: Turn<Shared, Body<P>>) {
    cell.note_ready();
    cell.node.runtime().schedule(Work::from(turn));
}

/// Sends what is handled in a span of its own where messages are traced; says whether the process was there to
/// take it.
#[inline]
pub(crate) fn tell<P: Process, F>(cell: &Cell<Shared, Body<P>>, f: F) -> bool
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    if trace::enabled() { tell_traced(cell, f) } else { push(cell, f).is_ok() }
}

/// Away from what is quick.
#[cold]
#[inline(never)]
fn tell_traced<P: Process, F>(cell: &Cell<Shared, Body<P>>, f: F) -> bool
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    push(cell, trace::dispatch(Box::new(f))).is_ok()
}

/// Delivers a message; says whether the process was there to take it. What it holds goes when it is taken up.
pub(crate) fn push_message<P: Process, H: Send + 'static>(
    cell: &Cell<Shared, Body<P>>,
    from: Upid,
    name: String,
    bytes: Bytes,
    held: H,
) -> bool {
    cell.more().messages.fetch_add(1, Ordering::Relaxed);
    let traced_name = trace::enabled().then(|| name.clone());
    let handle = move |body: &mut Body<P>| {
        drop(held);
        body.cx.shared().more().messages.fetch_sub(1, Ordering::Relaxed);
        let Body { process, cx } = body;
        cx.message(process, &from, &name, &bytes);
    };
    let pushed = match traced_name {
        None => push(cell, handle).is_ok(),
        Some(name) => push(cell, trace::message(&name, Box::new(handle))).is_ok(),
    };
    if !pushed {
        cell.more().messages.fetch_sub(1, Ordering::Relaxed);
    }
    pushed
}

impl<P: Process> AnyProcess for Cell<Shared, Body<P>> {
    fn shared(&self) -> &Shared {
        self
    }

    fn release(self: Arc<Self>) {
        mailbox::give_back(self);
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

    fn terminate(&self, at_once: bool) {
        if at_once {
            self.end_at_once();
        }
        // It wakes the process up, and is the last one either way.
        let _ = push(self, |body: &mut Body<P>| body.cx.terminate());
    }

    fn initialized(&self) -> Future<()> {
        let (promise, future) = Promise::pair();
        let _ = push(self, move |_: &mut Body<P>| promise.set(()));
        future
    }

    fn queued(&self) -> Queued {
        let of = |count: fn(&More) -> &AtomicU32| {
            self.more.get().map_or(0, |more| count(more).load(Ordering::Relaxed) as usize)
        };
        let (messages, http_requests) = (of(|more| &more.messages), of(|more| &more.requests));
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
