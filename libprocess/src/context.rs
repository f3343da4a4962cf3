//! The context passed to an actor's handlers.

mod async_handler;
mod monitor;
mod replies;
#[cfg(feature = "remote")]
mod requests;
mod task_set;
mod tasks;

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::fmt;
use std::future::Future as StdFuture;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use libprocess_stout::{Time, WireMessage};
use tracing::{debug, error, warn};

use crate::clock::Timer;
use crate::future::take_abandoned_reply;
use crate::mailbox::{Cell, SelfRef};
use crate::pid::{AnyProcess, Shared, WeakPid};
use crate::runner::Body;
use crate::{DeadLetterReason, Exit, Failure, Node, Pid, Process, Upid, panic, trace};

use async_handler::QueuedHandler;
pub use async_handler::{AsyncHandler, AsyncMessageHandler};
pub use monitor::Monitor;
use monitor::Monitored;
use replies::PendingReply;
#[cfg(feature = "remote")]
pub(crate) use requests::{NamedRequest, RequestHandler, RequestRefusal};
pub use task_set::TaskHandle;
use task_set::TaskSet;

type MessageHandler<P> = Arc<dyn Fn(&mut P, &mut Context<P>, &Upid, &Bytes) + Send + Sync>;

/// An actor's interface to the runtime, passed to every handler.
///
/// Use it to get the actor's own address and node, send messages, set timers, run background work, and watch
/// other actors.
pub struct Context<P> {
    own: SelfRef<Shared, Body<P>>,
    /// Rarely used state, allocated on demand.
    extra: Option<Box<Extra<P>>>,
}

struct Extra<P> {
    handlers: Handlers<P>,
    /// The number of unhandled exit notifications per linked process. It exceeds one if the link was set
    /// again while the notification for the previous link was still queued.
    links: HashMap<Upid, usize>,
    monitors: BTreeMap<u64, Monitored>,
    /// The exit reason, if the actor failed or panicked.
    exit: Option<Exit>,
    tasks: Option<Arc<TaskSet>>,
    /// Each reply that the actor still owes holds a clone.
    pending_replies: Vec<std::sync::Weak<PendingReply>>,
}

struct Handlers<P> {
    messages: HashMap<String, MessageHandler<P>>,
    #[cfg(feature = "remote")]
    requests: HashMap<&'static str, RequestHandler<P>>,
    /// The async handlers that run before the next message.
    queued: VecDeque<QueuedHandler<P>>,
}

impl<P: Process> Context<P> {
    pub(crate) fn new(own: SelfRef<Shared, Body<P>>) -> Self {
        Self { own, extra: None }
    }

    fn extra(&mut self) -> &mut Extra<P> {
        self.extra.get_or_insert_with(|| {
            let (links, monitors, exit, tasks) = Default::default();
            let handlers = Handlers {
                messages: HashMap::new(),
                #[cfg(feature = "remote")]
                requests: HashMap::new(),
                queued: VecDeque::new(),
            };
            Box::new(Extra { handlers, links, monitors, exit, tasks, pending_replies: Vec::new() })
        })
    }

    /// Returns a handle to this actor.
    pub fn pid(&self) -> Pid<P> {
        Pid { shared: Arc::clone(&self.own) }
    }

    /// Returns the address of this actor.
    pub fn upid(&self) -> &Upid {
        self.own.upid()
    }

    /// Returns the node that this actor runs on.
    pub fn node(&self) -> &Node {
        &self.own.node
    }

    /// Returns the current time on the node's clock.
    pub fn now(&self) -> Time {
        self.node().now()
    }

    /// Installs a handler for messages of type `M`, identified by their wire name. A message that fails to
    /// decode or lacks a required field is logged and dropped.
    pub fn install<M: WireMessage>(
        &mut self,
        handler: impl Fn(&mut P, &mut Context<P>, &Upid, M) + Send + Sync + 'static,
    ) {
        self.install_raw(M::wire_name(), move |process, cx, from, body| match M::decode_wire(body) {
            Ok(message) => handler(process, cx, from, message),
            Err(error) => log_undecodable(M::wire_name(), from, cx.shared(), &error),
        });
    }

    /// Installs a handler that receives the undecoded body of messages named `name`.
    pub fn install_raw(
        &mut self,
        name: &str,
        handler: impl Fn(&mut P, &mut Context<P>, &Upid, &Bytes) + Send + Sync + 'static,
    ) {
        self.extra().handlers.messages.insert(name.to_owned(), Arc::new(handler));
    }

    /// Links this actor to `pid`, so that [`Process::exited`] is called once when `pid` terminates. For a
    /// remote process, it is called when the connection to its node breaks or cannot be established.
    ///
    /// Links are one-way. Linking is idempotent until the notification is delivered.
    ///
    /// As in C++ libprocess, a link does not report a remote process that terminates while its node keeps
    /// running. Use a [monitor](Context::monitor) to detect that.
    ///
    /// A link to a remote process also keeps a connection to its node open. All messages to that node use
    /// this connection and arrive in order.
    pub fn link(&mut self, pid: &Upid) {
        let linker = Arc::clone(&self.own) as Arc<dyn AnyProcess>;
        if self.node().link(pid, linker) {
            *self.extra().links.entry(pid.clone()).or_default() += 1;
        }
    }

    /// Sends a message to a local or remote process. Delivery is at most once, and an undeliverable message
    /// is dropped silently.
    pub fn send<M: WireMessage>(&self, to: &Upid, message: &M) {
        self.send_raw(to, M::wire_name(), message.encode_wire());
    }

    /// Sends an already encoded message named `name`. See [`Context::send`].
    pub fn send_raw(&self, to: &Upid, name: &str, body: Vec<u8>) {
        self.node().send_raw(self.upid(), to, name, body);
    }

    /// Sets a timer that runs `f` on this actor after `duration` on the node's clock. If the actor has
    /// terminated by then, `f` is dropped. [`Context::spawn_timer`] drops it as soon as the actor exits.
    #[doc(alias("timer", "run_later", "send_after"))]
    pub fn delay(
        &self,
        duration: Duration,
        f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    ) -> Timer {
        // A pending timer must not keep a terminated actor and its node in memory.
        let pid = self.weak_pid();
        let origin = trace::origin();
        self.node().clock().after(duration, move || {
            if let Some(pid) = pid.upgrade() {
                let _there = origin.as_deref().map(trace::Origin::enter);
                pid.notify(f);
            }
        })
    }

    /// Runs an asynchronous task in the background, then calls `f` on this actor with its output.
    ///
    /// If the actor terminates, `future` keeps running and its output is dropped. If `future` panics, `f` is
    /// not called. Unless the work must outlive the actor, prefer [`Context::spawn`].
    pub fn run<F>(&self, future: F, f: impl FnOnce(&mut P, &mut Context<P>, F::Output) + Send + 'static)
    where
        F: StdFuture + Send + 'static,
        F::Output: Send + 'static,
    {
        let pid = self.weak_pid();
        self.node().run_task(Box::pin(async move {
            let output = future.await;
            if let Some(pid) = pid.upgrade() {
                pid.notify(move |process, cx| f(process, cx, output));
            }
        }));
    }

    /// Runs `work` on the blocking thread pool, then calls `f` on this actor with its result. If `work`
    /// panics, `f` is not called; [`Context::spawn_blocking`] fails the actor instead.
    pub fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
        f: impl FnOnce(&mut P, &mut Context<P>, T) + Send + 'static,
    ) {
        let done = self.node().run_blocking(work);
        let pid = self.pid();
        let origin = trace::origin();
        done.on_any(move |outcome| {
            // A panic in `work` has already been logged, and there is no result to deliver.
            if let Ok(output) = outcome {
                let _there = origin.as_deref().map(trace::Origin::enter);
                pid.notify(move |process, cx| f(process, cx, output));
            }
        });
    }

    /// Terminates the actor after the current event. Queued messages are dropped.
    pub fn terminate(&mut self) {
        self.own.lifecycle.set_ending();
    }

    /// Terminates the actor after the current event with `failure` as its exit reason. The failure is logged
    /// and reported to the actor's [monitors](Context::monitor) and supervisor.
    pub fn fail(&mut self, failure: impl Into<Failure>) {
        self.extra().exit = Some(Exit::Failed(failure.into()));
        self.own.lifecycle.set_ending();
    }

    pub(crate) fn panicked(&mut self, text: &str) {
        self.extra().exit = Some(Exit::Panicked(text.into()));
        self.own.lifecycle.set_ending();
    }

    /// Aborts if a handler swapped this context with another actor's. Safe code can do that, and neither
    /// context would keep the other actor's memory alive.
    #[inline]
    pub(crate) fn assert_of(&self, cell: &Cell<Shared, Body<P>>) {
        if !std::ptr::eq(Arc::as_ptr(&self.own), cell) {
            abort_for_swapped_context(cell.upid());
        }
    }

    /// Returns the exit reason if the actor failed or panicked.
    pub(crate) fn exit(&self) -> Option<&Exit> {
        self.extra.as_ref()?.exit.as_ref()
    }

    pub(crate) fn identity(&self) -> usize {
        self.own.identity()
    }

    pub(crate) fn weak_pid(&self) -> WeakPid<P> {
        WeakPid::of(&self.own)
    }

    pub(crate) fn shared(&self) -> &Shared {
        &self.own
    }

    pub(crate) fn message(&mut self, process: &mut P, from: &Upid, name: &str, body: &Bytes) {
        match self.extra.as_ref().and_then(|extra| extra.handlers.messages.get(name)) {
            Some(handler) => Arc::clone(handler)(process, self, from, body),
            None => log_unhandled(name, from, self.shared()),
        }
    }

    pub(crate) fn forget_link(&mut self, pid: &Upid) {
        let Some(extra) = &mut self.extra else { return };
        if let Some(count) = extra.links.get_mut(pid) {
            *count -= 1;
            if *count == 0 {
                extra.links.remove(pid);
            }
        }
    }
}

// Logging is kept out of the generic functions above: each `tracing` macro expands to a lot of code.

fn log_undecodable(name: &str, from: &Upid, process: &Shared, error: &str) {
    let to = process.upid();
    process.node.dead_letter(to, Some((from, name)), DeadLetterReason::Undecodable);
    warn!(name, %from, %to, %error, "dropping a message that failed to decode");
}

fn log_unhandled(name: &str, from: &Upid, process: &Shared) {
    let to = process.upid();
    process.node.dead_letter(to, Some((from, name)), DeadLetterReason::NoHandler);
    debug!(name, %from, %to, "dropping a message that has no handler");
}

impl<P> Drop for Context<P> {
    /// Removes the remaining links and monitors, and reports the actor's exit.
    fn drop(&mut self) {
        let shared: &Shared = &self.own;
        let Some(extra) = self.extra.take() else { return report_exit(shared, None) };
        let Extra { handlers, links, monitors, exit, tasks, pending_replies } = *extra;
        detach(shared, tasks, links, monitors);
        shared.log_drop_panic(panic::catch(|| drop(handlers)));
        drop(pending_replies);
        report_exit(shared, exit);
    }
}

/// Ends the tasks, links and monitors of a terminated actor.
fn detach(
    shared: &Shared,
    tasks: Option<Arc<TaskSet>>,
    links: HashMap<Upid, usize>,
    monitors: BTreeMap<u64, Monitored>,
) {
    if let Some(tasks) = tasks {
        tasks.close();
    }
    shared.unlink_from(links);
    // Callbacks can own arbitrary values. A panic in their destructors must not suppress the exit notification.
    for monitored in monitors.into_values() {
        shared.log_drop_panic(panic::catch(|| monitored.cancel(&shared.node)));
    }
}

fn report_exit(shared: &Shared, known: Option<Exit>) {
    let exit = match known {
        Some(exit) => exit,
        // The actor's state is dropped just before its context.
        None if std::thread::panicking() => Exit::Panicked("in its destructor".into()),
        None => Exit::Normal,
    };
    if take_abandoned_reply() {
        shared.note_lost_work();
    }
    shared.node.forget(shared);
    shared.ended(exit);
}

impl<P: Process> fmt::Debug for Context<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Context").field("pid", &self.pid()).finish_non_exhaustive()
    }
}

#[cold]
fn abort_for_swapped_context(pid: &Upid) -> ! {
    // A panic in the tracing subscriber must not skip the abort.
    let _ =
        panic::catch(|| error!(%pid, "a handler swapped its context with that of another process; aborting"));
    std::process::abort()
}
