//! Graceful shutdown of a node.

use std::collections::HashSet;
use std::fmt::Display;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;
use tokio::sync::watch;
use tracing::warn;

use super::{Node, sort};
use crate::future::take_abandoned_reply;
use crate::pid::{AnyProcess, Shared, Stage};
use crate::{Failure, Promise, Upid, runner};

/// Limits the passes over all mailboxes, because actors may keep each other busy forever.
const DRAIN_PASSES_MAX: usize = 16;

/// How long a terminated actor may take to exit before it counts as stuck in a handler.
const STUCK_AFTER: Duration = Duration::from_secs(1);

/// How often a pass that ignores stop hooks checks whether an actor has entered one.
const STOP_HOOK_CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// Keeps the deadline of a shutdown without a limit within the range of a time.
const DEADLINE_MAX: Duration = Duration::from_secs(365 * 24 * 3600);

#[derive(Default)]
pub(super) struct Drain {
    /// Holds `true` once the node is draining. Each [`InFlight`] holds a receiver.
    draining: watch::Sender<bool>,
    /// The same for deferred replies. Its value has no meaning.
    replies: watch::Sender<bool>,
    /// The first reply, queued message or stop of an actor that has been abandoned since then.
    first_loss: OnceLock<String>,
    stops: Mutex<Option<Stops>>,
    handovers: Mutex<Vec<Handover>>,
    /// Whether there are handovers, and no graceful shutdown has passed them yet.
    is_handover_pending: AtomicBool,
}

/// The step of a shutdown in which the actors stop.
struct Stops {
    deadline: Time,
    /// The addresses of the actors that were running when it began.
    actors: HashSet<usize>,
}

type Work<T> = Pin<Box<dyn Future<Output = T> + Send>>;
type Handover = Arc<dyn Fn(Work<()>) -> Work<Result<(), Failure>> + Send + Sync>;

/// What a pass over the mailboxes does about an actor that is in its stop hook.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StopHooks {
    Await,
    Ignore,
}

/// A guard for a request, a reply or queued messages, for which a graceful shutdown waits.
pub(crate) struct InFlight(#[expect(dead_code, reason = "held only to be dropped")] watch::Receiver<bool>);

impl Node {
    /// Shuts down the node after its actors have finished their work. Returns `false` if `timeout` expired on
    /// the node's clock first, or if work was abandoned:
    ///
    /// * A [handover](Node::add_handover) failed or panicked.
    /// * An actor's [`on_stop`](crate::Process::on_stop) failed or was cut off, or was skipped because the actor failed
    ///   or was terminated.
    /// * A [keyed actor](crate::keyed) or a worker of a [pool](crate::pool) failed, or a child exceeded its shutdown
    ///   timeout.
    /// * A queued message was dropped, or an actor stopped without sending a reply that a caller was waiting for.
    /// * A handler or hook sent a message to an actor that the shutdown had already stopped. Messages from tasks
    ///   and other threads are only [dead letters](crate::DeadLetter).
    ///
    /// The shutdown has four steps:
    ///
    /// 1. New HTTP requests and remote asks are rejected. For at most half of the timeout, all actors keep
    ///    running and supervisors keep restarting them, so that queued messages, asks and HTTP requests can complete.
    ///    [Handovers](Node::add_handover) also run in this step.
    /// 2. All actors without a supervisor are [asked to shut down](crate::Pid::shutdown) concurrently. Each
    ///    handles its remaining messages and runs [`Process::shutdown`](crate::Process::shutdown) and
    ///    [`Process::on_stop`](crate::Process::on_stop). Actors that must stop in order need a common supervisor.
    ///    A supervisor applies its children's own shutdown timeouts, and does not restart a child that is in a backoff.
    /// 3. Responses that are still being sent get the rest of the timeout.
    /// 4. [`Node::shutdown`] terminates the actors that remain. A handler that blocks cannot be interrupted, and
    ///    is left behind after another second.
    ///
    /// [Keyed actors](crate::keyed) without a supervisor may save their state to other actors. Pools, and the actors that
    /// a key has asked in its `on_start` or `on_stop`, therefore wait in step 2 until the keys have stopped, or a quarter
    /// of the timeout is left. That wait does not count against their own time. An actor that no `on_stop` has asked stops
    /// earlier if the keys reject a message or make no progress. Keyed actors do not wait for other keyed actors.
    ///
    /// If step 1 ends with an idle node that still owes deferred replies, the timeout is extended by the time that it was
    /// idle, because a stop hook may be what answers them. See [`Process::REPLIES_WHEN_STOPPING`](crate::Process::REPLIES_WHEN_STOPPING).
    ///
    /// An actor must pass this future to [`Node::run`] instead of awaiting it, or it would wait for itself.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the node keeps rejecting requests until it is shut down.
    pub fn shutdown_gracefully(&self, timeout: Duration) -> impl Future<Output = bool> + Send + use<> {
        let node = self.clone();
        let shutdown: Pin<Box<dyn Future<Output = bool> + Send>> = Box::pin(async move {
            let began = node.now();
            node.inner.drain.draining.send_replace(true);
            let handover_time = node.hand_over(timeout / 2).await;
            let mut idle_since = None;
            let drain_time = (timeout / 2).saturating_sub(handover_time);
            node.clock().timeout(drain_time, node.drain(&mut idle_since)).await;
            let left = timeout.saturating_sub(idle_since.unwrap_or_else(|| node.now()) - began);
            let stopped = node.stop_in_order(left, timeout / 4).await;
            if !stopped {
                warn!(?timeout, "graceful shutdown timed out; terminating the remaining processes");
            }
            // Callers take a closed server for a lost connection, so their replies must arrive first.
            if stopped {
                node.network().flush().await;
            }
            node.shutdown_within(Some(STUCK_AFTER)).await;
            let first_loss = node.inner.drain.first_loss.get();
            if stopped && let Some(first) = first_loss {
                warn!(first, "graceful shutdown abandoned a reply, a queued message or the stop of an actor");
            }
            stopped && first_loss.is_none()
        });
        shutdown
    }

    /// Adds work that a [graceful shutdown](Node::shutdown_gracefully) does while all actors still run, such as moving
    /// their state to other nodes. Each call of that method calls `handover`.
    ///
    /// Handovers begin at once and run one after another, the one that was added last first. One that fails or panics
    /// makes the shutdown return `false`, and the others still run.
    ///
    /// Until they have finished, the node's routers keep receiving asks from other nodes. After half of the timeout, actors
    /// are asked to stop although a handover still runs.
    ///
    /// The argument is a future that waits until the node has handled its HTTP requests and queued messages, or that
    /// half has passed. It does not wait for stop hooks.
    ///
    /// The node keeps `handover` until it is dropped, so the function should not own the node.
    ///
    /// ```
    /// use std::time::Duration;
    ///
    /// # libprocess::run(async {
    /// let node = libprocess::Node::builder().start().await?;
    /// let (sender, receiver) = std::sync::mpsc::channel();
    /// node.add_handover(move |drained| {
    ///     let sender = sender.clone();
    ///     async move {
    ///         drained.await;
    ///         Ok(sender.send("deregistered")?)
    ///     }
    /// });
    /// assert!(node.shutdown_gracefully(Duration::from_secs(10)).await);
    /// assert_eq!(receiver.try_recv(), Ok("deregistered"));
    /// # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
    /// ```
    pub fn add_handover<F>(
        &self,
        handover: impl Fn(Pin<Box<dyn Future<Output = ()> + Send>>) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Result<(), Failure>> + Send + 'static,
    {
        let drain = &self.inner.drain;
        drain.handovers.lock().push(Arc::new(move |drained| Box::pin(handover(drained))));
        drain.is_handover_pending.store(true, Ordering::Release);
    }

    /// Starts the handovers, if there are any, and waits for them for at most `limit`. Returns how long it has waited.
    async fn hand_over(&self, limit: Duration) -> Duration {
        let handovers = self.inner.drain.handovers.lock().clone();
        if handovers.is_empty() {
            return Duration::ZERO;
        }
        let (began, node, unfinished) = (self.now(), self.clone(), self.reply_in_flight());
        let running = self.run(async move {
            for handover in handovers.into_iter().rev() {
                node.run_handover(handover, limit.saturating_sub(node.now() - began)).await;
            }
            node.inner.drain.is_handover_pending.store(false, Ordering::Release);
            drop(unfinished);
        });
        // A timeout would cancel the task if it owned its future.
        let (finished, has_finished) = Promise::pair();
        running.on_any(move |_| finished.set(()));
        self.clock().timeout(limit, has_finished).await;
        self.now() - began
    }

    async fn run_handover(&self, handover: Handover, time_left: Duration) {
        let (node, began) = (self.clone(), self.now());
        let drained = async move {
            let time_left = time_left.saturating_sub(node.now() - began);
            node.clock().timeout(time_left, node.drain_mailboxes(StopHooks::Ignore)).await;
        };
        // A task of its own confines a panic.
        let cause = match self.run(async move { handover(Box::pin(drained)).await }).await {
            Ok(Ok(())) => return,
            Ok(Err(failure)) => failure.to_string(),
            Err(error) => error.to_string(),
        };
        warn!(cause, "a handover has failed");
        self.note_abandoned_work(&"a handover");
    }

    #[cfg(feature = "remote")]
    pub(crate) fn is_handover_pending(&self) -> bool {
        self.inner.drain.is_handover_pending.load(Ordering::Acquire)
    }

    /// Stops all actors. The stores of keyed actors begin after those, or when `margin` of the timeout is left, and
    /// get the whole timeout too. Returns whether all have stopped.
    async fn stop_in_order(&self, timeout: Duration, margin: Duration) -> bool {
        let began = self.now();
        let actors =
            self.inner.processes.all().iter().map(|it| std::ptr::from_ref(it.shared()).addr()).collect();
        *self.inner.drain.stops.lock() = Some(Stops { deadline: began + timeout.min(DEADLINE_MAX), actors });
        let keyed = self.managers().unsupervised_keyed_with_actors();
        let store_roots = if keyed.is_empty() { HashSet::new() } else { &self.hold_stores() - &keyed };
        let (stores, first): (Vec<_>, Vec<_>) =
            self.roots().into_iter().partition(|root| store_roots.contains(&root.identity()));
        first.iter().for_each(|process| process.shutdown());
        stores.iter().for_each(|store| self.stop_when_released(store));
        let mut used = Duration::ZERO;
        if stores.is_empty() {
            self.release_stores();
        } else {
            let managers = first.iter().filter(|process| keyed.contains(&process.identity()));
            self.clock().timeout(timeout.saturating_sub(margin), wait_for(managers.cloned().collect())).await;
            self.release_stores();
            let stores_began = self.now();
            if self.clock().timeout(timeout, wait_for(stores)).await.is_none() {
                return false;
            }
            used = (stores_began - began).max(self.now() - stores_began);
        }
        let rest = async {
            wait_for(first).await;
            self.stop_actors().await;
            self.inner.drain.replies.closed().await;
            self.inner.drain.draining.closed().await;
        };
        self.clock().timeout(timeout.saturating_sub(used), rest).await.is_some()
    }

    fn stop_when_released(&self, root: &Arc<dyn AnyProcess>) {
        let Some(released) = self.store_release(root, false) else { return root.shutdown() };
        let root = Arc::clone(root);
        self.run(async move {
            released.await;
            root.shutdown();
        });
    }

    /// Returns when a graceful shutdown terminates the actors that it has asked to stop.
    pub(crate) fn stop_deadline(&self) -> Option<Time> {
        self.inner.drain.stops.lock().as_ref().map(|stops| stops.deadline)
    }

    /// Counts a message as lost if an actor has sent it, and the shutdown has stopped its recipient.
    pub(super) fn note_late_message(&self, to: &Upid, recipient: Option<&Shared>) {
        let was_running =
            |stops: &Stops| recipient.is_none_or(|it| stops.actors.contains(&std::ptr::from_ref(it).addr()));
        if runner::is_in_handler()
            && self.inner.drain.stops.lock().as_ref().is_some_and(was_running)
            && self.inner.drain.first_loss.set(format!("a message to {to}")).is_ok()
        {
            warn!(%to, "an actor has sent a message to one that the shutdown had already stopped");
        }
    }

    /// `idle_since` is set while only deferred replies are outstanding.
    async fn drain(&self, idle_since: &mut Option<Time>) {
        let replies = &self.inner.drain.replies;
        for _ in 0..DRAIN_PASSES_MAX {
            self.drain_mailboxes(StopHooks::Await).await;
            if replies.is_closed() {
                return;
            }
            *idle_since = Some(self.now());
            replies.closed().await;
            *idle_since = None;
        }
    }

    async fn drain_mailboxes(&self, stop_hooks: StopHooks) {
        let draining = &self.inner.drain.draining;
        let mut expected = None;
        for _ in 0..DRAIN_PASSES_MAX {
            draining.closed().await;
            let processes = self.processes();
            let handled = || processes.iter().map(|process| process.handled()).sum::<u64>();
            let before = handled();
            let markers: Vec<_> = processes.iter().map(|process| process.drained()).collect();
            for (process, marker) in processes.iter().zip(markers) {
                match stop_hooks {
                    // A process that terminates has no messages left either.
                    StopHooks::Await => _ = marker.await,
                    StopHooks::Ignore => self.wait_unless_stopping(&**process, marker).await,
                }
            }
            // The node is idle if two consecutive passes have handled nothing but their markers.
            if expected == Some(handled()) && draining.is_closed() {
                return;
            }
            expected = Some(before + 2 * processes.len() as u64);
        }
    }

    async fn wait_unless_stopping(&self, process: &dyn AnyProcess, mut marker: crate::Future<()>) {
        while process.shared().lifecycle.stage() < Stage::Stopping {
            if self.clock().timeout(STOP_HOOK_CHECK_INTERVAL, &mut marker).await.is_some() {
                return;
            }
        }
    }

    async fn stop_actors(&self) {
        // Stopping actors may spawn others.
        loop {
            let roots = self.roots();
            if roots.is_empty() {
                return;
            }
            roots.iter().for_each(|process| process.shutdown());
            wait_for(roots).await;
        }
    }

    /// Returns the running actors that have no supervisor.
    fn roots(&self) -> Vec<Arc<dyn AnyProcess>> {
        let mut roots = self.processes();
        roots.retain(|process| !process.shared().is_managed() && !process.shared().has_ended());
        roots
    }

    /// Returns all processes, sorted by id.
    pub(crate) fn processes(&self) -> Vec<Arc<dyn AnyProcess>> {
        let mut processes = self.inner.processes.all();
        sort(&mut processes);
        processes
    }

    /// Returns `true` once a graceful shutdown has begun.
    pub(crate) fn is_draining(&self) -> bool {
        *self.inner.drain.draining.borrow()
    }

    /// Returns a guard for which a graceful shutdown waits before it stops any actor.
    pub(crate) fn in_flight(&self) -> InFlight {
        InFlight(self.inner.drain.draining.subscribe())
    }

    /// Like [`Node::in_flight`], for a deferred reply.
    pub(crate) fn reply_in_flight(&self) -> InFlight {
        InFlight(self.inner.drain.replies.subscribe())
    }

    /// Runs a shutdown hook. A reply that it abandons, or that it asks a stopped actor for, counts as lost.
    #[inline]
    pub(crate) fn run_stop_hook<T>(&self, hook: impl FnOnce() -> T) -> T {
        take_abandoned_reply();
        let output = hook();
        if take_abandoned_reply() {
            self.note_abandoned_work(&"a reply in a stop hook");
        }
        output
    }

    /// Makes a graceful shutdown that is in progress report a failure.
    #[cold]
    pub(crate) fn note_abandoned_work(&self, what: &dyn Display) {
        if self.is_draining() {
            self.inner.drain.first_loss.get_or_init(|| what.to_string());
        }
    }
}

async fn wait_for(processes: Vec<Arc<dyn AnyProcess>>) {
    for process in processes {
        // Any outcome means that the process has terminated.
        let _ = process.shared().wait().await;
    }
}
