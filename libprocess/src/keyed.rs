//! An actor per key, such as a user, device or session, that is started on demand and stopped when it is idle.
//!
//! The messages of a key wait in a queue outside its actor, and are handled in the order they were sent. If the
//! actor stops, because it is idle, terminates itself or fails, the messages behind it go to a successor. That starts
//! only after the previous actor has exited, so it can load what [`on_stop`](Process::on_stop) has saved. A message
//! whose handler panics is not repeated.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::keyed::Keyed;
//! use libprocess::prelude::*;
//!
//! struct Cart {
//!     user: String,
//!     items: Vec<&'static str>,
//! }
//!
//! impl Process for Cart {}
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await?;
//! let create = |user: &String| Cart { user: user.clone(), items: Vec::new() };
//! let carts = Keyed::builder(Duration::from_secs(600), create).spawn(&node);
//!
//! let cart = carts.get("user-1".to_owned());
//! cart.tell(|cart, _cx| cart.items.push("tea"));
//! let items = cart.ask(|cart, _cx| cart.items.clone()).await?;
//! assert_eq!(items, ["tea"]);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! # Idle actors
//!
//! An actor is idle if no message is queued for its key, no handler of such a message is running, and it owes no
//! deferred reply to a local ask, a remote request or an HTTP request. A reply whose caller has gone is owed only while
//! the actor has an unfinished future or timer of its own, which may be working on it. The
//! actor's timers and tasks do not keep it running otherwise. An idle actor is
//! [shut down](crate::Pid::shutdown) gracefully. A key without an actor or a handle uses no memory.
//!
//! # Many stops at once
//!
//! At first, 256 actors stop at a time. That number grows while their stops are fast, and shrinks while they wait for each
//! other, as for a database connection. In a shutdown, all begin once none gets ahead or half of the time is up.
//! An idle actor keeps handling messages until its turn comes. The
//! [guide](crate::guide::keyed_state) shows how to load and save state.
//!
//! # Full queues
//!
//! Up to 32,768 messages wait for a key, unless you set [another bound](KeyedBuilder::bounded). Beyond that, asks and
//! [`send`](Address::send) wait for a place, and [`tell`](Address::tell) returns `false`. An ask that expires or is
//! canceled frees its place at once, even behind a handler that is stuck.
//!
//! # Failed starts
//!
//! A start fails if the actor exits before it takes a message, or if it takes longer than 30 seconds. That time is
//! extended, up to 30 minutes, while many starts wait in line for a store that makes progress. A failed start is repeated
//! after a [backoff](KeyedBuilder::backoff) for as long as messages wait, so an outage of the store drops none.
//!
//! | A queued message of | Waits |
//! |---|---|
//! | `tell` or `send` | until the actor has started |
//! | an ask with a timeout, local or remote | as long as another attempt begins before its deadline |
//! | a plain ask | until the starts have failed for 30 seconds since it was sent |
//!
//! The error of such an ask names the cause of the last failure, and says that the handler has not run.

mod groups;

use std::collections::HashMap;
use std::fmt;
use std::hash::Hash;
use std::sync::{Arc, Weak};
use std::time::Duration;

#[doc(hidden)]
pub use groups::{Group, Groups};
use parking_lot::Mutex;

use crate::address::{Mailbox, waits};
use crate::bounded::{Bound, Capacity};
use crate::runtime::BlockingThreads;
use crate::supervision::{Backoff, ChildSpec, Shutdown};
use crate::workers::{AnyManaged, Factory, Lifetime, Managed, QueueGroup, Settings, WorkQueue};
use crate::{Address, Context, Exit, Future, Node, Process};

/// Half of the remote requests that a node takes, so that one key cannot use them all.
const QUEUED_MAX: usize = 1 << 15;

type Create<K, P> = Box<dyn Fn(&K) -> P + Send + Sync>;
type OnUncleanExit<K> = Arc<dyn Fn(&K, &Exit) + Send + Sync>;

/// The bounds on a key. `Debug` names the key in errors and logs.
pub trait Key: Clone + Eq + Hash + fmt::Debug + Send + Sync + 'static {}

impl<K: Clone + Eq + Hash + fmt::Debug + Send + Sync + 'static> Key for K {}

/// A handle to one actor of type `P` for each key of type `K`. See the [module documentation](self).
///
/// Cloning it is cheap, and dropping it stops no actor.
#[doc(alias("sharding", "virtual actor", "passivation", "entity"))]
pub struct Keyed<K, P>(Arc<Inner<K, P>>);

struct Inner<K, P> {
    managed: Arc<Managed<P>>,
    create: Create<K, P>,
    on_started: Option<fn(&mut Context<P>)>,
    on_unclean_exit: Option<OnUncleanExit<K>>,
    group: Option<Arc<QueueGroup<P>>>,
    /// A queue exists while it has a message, an actor or a handle.
    queues: Mutex<HashMap<K, Weak<WorkQueue<P>>>>,
}

/// A handle to the actor of one key, which stays valid across its stops and restarts. Send to it with the methods of
/// [`Address`].
pub struct KeyedPid<P>(Arc<WorkQueue<P>>);

/// The settings of a [`Keyed`].
#[must_use = "a builder does nothing until you call `spawn` or `supervised`"]
pub struct KeyedBuilder<K, P> {
    create: Create<K, P>,
    on_started: Option<fn(&mut Context<P>)>,
    on_unclean_exit: Option<OnUncleanExit<K>>,
    settings: Settings,
}

impl<K: Key, P: Process> Keyed<K, P> {
    /// Returns a builder for actors that `create` creates from their key, and that stop after `idle_timeout` without
    /// work. With `Duration::MAX` they keep running.
    ///
    /// `create` runs for one key at a time, so put slow work in [`Process::on_start`].
    pub fn builder(
        idle_timeout: Duration,
        create: impl Fn(&K) -> P + Send + Sync + 'static,
    ) -> KeyedBuilder<K, P> {
        let mut settings = Settings::new(1, Lifetime::UntilIdleFor(idle_timeout));
        settings.bound = Some(Bound::wait(QUEUED_MAX));
        KeyedBuilder { create: Box::new(create), on_started: None, on_unclean_exit: None, settings }
    }

    /// Returns the handle of a key. Its actor starts with the first message.
    pub fn get(&self, key: K) -> KeyedPid<P> {
        let mut queues = self.0.queues.lock();
        if let Some(queue) = queues.get(&key).and_then(Weak::upgrade) {
            return KeyedPid(queue);
        }
        let entry = queues.entry(key.clone());
        let factory = Box::new(KeyFactory { keyed: Arc::clone(&self.0), key });
        let queue = WorkQueue::new(Arc::clone(&self.0.managed), factory);
        entry.insert_entry(Arc::downgrade(&queue));
        KeyedPid(queue)
    }

    /// Returns the number of keys whose actor is starting, running or stopping.
    pub fn active(&self) -> usize {
        self.0.managed.active()
    }

    /// Returns whether the calling code is an async handler or an async hook of one of these actors.
    pub fn is_caller(&self) -> bool {
        waits::current_actor().is_some_and(|actor| self.0.managed.has_worker(actor))
    }

    /// Stops the actor of a key gracefully, after the messages that are queued now. Later messages go to a successor,
    /// unless the actor must [wait for its turn](self#many-stops-at-once) and handles them meanwhile.
    ///
    /// The future completes when the actor has exited, or at once if the key has none. It fails if the actor has not
    /// completed [`on_stop`](Process::on_stop).
    #[doc(alias("passivate", "deactivate"))]
    pub fn stop(&self, key: &K) -> Future<()> {
        let queue = self.0.queues.lock().get(key).and_then(Weak::upgrade);
        queue.map_or_else(|| Future::ready(()), |queue| queue.stop())
    }

    /// Rejects new messages, and stops all actors after they have handled the queued ones. Deferred replies get 2.5
    /// seconds, or half of a timeout that you have set. The future completes when the actors have stopped, or when the
    /// [shutdown timeout](KeyedBuilder::shutdown) has expired. It fails if anything was lost meanwhile: an actor has
    /// exited without completing [`on_stop`](Process::on_stop), or a queued message or a reply was dropped.
    pub fn shutdown(&self) -> Future<()> {
        self.0.managed.shutdown()
    }

    /// Rejects new messages, drops the queued ones, and [terminates](crate::Pid::terminate) all actors without running
    /// their [`on_stop`](Process::on_stop).
    pub fn terminate(&self) {
        self.0.managed.terminate();
    }
}

impl<K: Key, P: Process> KeyedBuilder<K, P> {
    /// Sets the limit on the queued messages of each key. The default is `Bound::wait(32_768)`.
    pub fn bounded(mut self, bound: Bound) -> Self {
        self.settings.bound = Some(bound);
        self
    }

    /// Sets how long an actor may take to stop, which is also the limit for a [shutdown](Keyed::shutdown) of all of
    /// them.
    ///
    /// By default, both are cut off after 30 seconds without progress. The stop of an actor makes progress while
    /// stops that began before it complete, so it can wait behind them for a store. Concurrent stops may also
    /// take turns at a store: while any of their hooks gets ahead, each adds 30 seconds, up to five minutes.
    pub fn shutdown(mut self, shutdown: Shutdown) -> Self {
        self.settings.shutdown = Some(shutdown);
        self
    }

    /// Sets a fixed limit on [`on_start`](Process::on_start), in place of the [default](self#failed-starts) of 30
    /// seconds. A start that takes longer is canceled, and has failed.
    pub fn start_timeout(mut self, timeout: Duration) -> Self {
        self.settings.start_timeout = Some(timeout);
        self
    }

    /// Limits the number of actors, to at least one. To make room, the idle actor that was used least recently is
    /// stopped gracefully. While none is idle, the messages of other keys wait, so a handler that asks another key
    /// should use a timeout. A key that the `on_stop` of another asks starts even beyond the limit.
    #[doc(alias("lru", "evict", "capacity"))]
    pub fn max_active(mut self, actors: usize) -> Self {
        self.settings.workers_max = Some(actors.max(1));
        self
    }

    /// Limits how many actors stop at a time, to at least one, for a store that rejects more.
    pub fn max_concurrent_stops(mut self, stops: usize) -> Self {
        self.settings.stops_max = stops.max(1);
        self
    }

    /// Limits the actors to this many threads of their own, and lets them call `block_on`, as if their type had set
    /// [`RUN_ON_CALLER_THREAD`](Process::RUN_ON_CALLER_THREAD) to `false`. A custom scheduler keeps its own threads.
    pub fn blocking_threads(mut self, threads: usize) -> Self {
        self.settings.threads = Some(BlockingThreads::new(threads));
        self
    }

    /// Sets a hook that runs on each actor after [`on_start`](Process::on_start) and before its first message, for
    /// example to install handlers.
    pub fn on_started(mut self, hook: fn(&mut Context<P>)) -> Self {
        self.on_started = Some(hook);
        self
    }

    /// Adds a hook for each actor that has started and then exits without completing [`on_stop`](Process::on_stop), so
    /// that its unsaved state is lost. It runs before the successor starts, and must return quickly.
    ///
    /// The hook that was added last runs first.
    pub fn on_unclean_exit(mut self, hook: impl Fn(&K, &Exit) + Send + Sync + 'static) -> Self {
        let earlier = self.on_unclean_exit.take();
        self.on_unclean_exit = Some(Arc::new(move |key, exit| {
            hook(key, exit);
            if let Some(earlier) = &earlier {
                earlier(key, exit);
            }
        }));
        self
    }

    /// Sets the delay after a failed start. By default it doubles from 100 milliseconds to 10 seconds.
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.settings.backoff = backoff;
        self
    }

    /// Gives up on a key after this many consecutive failed starts, for keys that may never be able to start. Its queued
    /// messages become [dead letters](crate::DeadLetter), and the next one starts over. By default there is no limit.
    pub fn start_attempts(mut self, attempts: u32) -> Self {
        self.settings.start_attempts = Some(attempts);
        self
    }

    /// Returns the handle. The actors run on `node`, and stop with it.
    pub fn spawn(self, node: &Node) -> Keyed<K, P> {
        let keyed = self.build(node);
        keyed.0.managed.spawn(None);
        keyed
    }

    /// Like [`KeyedBuilder::spawn`], but also returns a child for a [supervisor](crate::supervision) on `node`. The
    /// actors then start after the children before it, such as a database connection, and stop before them. While the
    /// supervisor restarts them, messages wait and subscriptions stay. Only the asks of the stop hooks for which that restart
    /// waits are rejected.
    pub fn supervised(self, node: &Node, name: &str) -> (Keyed<K, P>, ChildSpec<impl Process + use<K, P>>) {
        let keyed = self.build(node);
        let child = keyed.0.managed.child_spec(name, None);
        (keyed, child)
    }

    fn build(self, node: &Node) -> Keyed<K, P> {
        let managed = Managed::new(node, self.settings);
        Keyed(Arc::new(Inner {
            managed,
            create: self.create,
            on_started: self.on_started,
            on_unclean_exit: self.on_unclean_exit,
            group: None,
            queues: Mutex::default(),
        }))
    }
}

/// Creates the actors of one key, and removes the key when its queue is dropped.
struct KeyFactory<K: Key, P> {
    keyed: Arc<Inner<K, P>>,
    key: K,
}

impl<K: Key, P: Process> Factory<P> for KeyFactory<K, P> {
    fn name(&self) -> String {
        format!("{} {:?}", P::ID_PREFIX, self.key)
    }

    fn key(&self) -> Option<String> {
        Some(format!("{:?}", self.key))
    }

    fn group(&self) -> Option<&QueueGroup<P>> {
        self.keyed.group.as_deref()
    }

    fn create(&self) -> P {
        (self.keyed.create)(&self.key)
    }

    fn started(&self, cx: &mut Context<P>) {
        if let Some(hook) = self.keyed.on_started {
            hook(cx);
        }
    }

    fn exited_uncleanly(&self, exit: &Exit) {
        if let Some(hook) = &self.keyed.on_unclean_exit {
            hook(&self.key, exit);
        }
    }
}

impl<K: Key, P> Drop for KeyFactory<K, P> {
    fn drop(&mut self) {
        let mut queues = self.keyed.queues.lock();
        // A new queue for the same key may have been created in the meantime.
        if queues.get(&self.key).is_some_and(|queue| queue.strong_count() == 0) {
            queues.remove(&self.key);
        }
    }
}

impl<P: Process> Address<P> for KeyedPid<P> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(Arc::clone(&self.0) as _)
    }
}

impl<K, P> Clone for Keyed<K, P> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<P> Clone for KeyedPid<P> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<K: Key, P: Process> fmt::Debug for Keyed<K, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Keyed").field("active", &self.active()).finish_non_exhaustive()
    }
}

impl<P: Process> fmt::Debug for KeyedPid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "KeyedPid({})", self.0.name())
    }
}

impl<K, P> fmt::Debug for KeyedBuilder<K, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyedBuilder").field("settings", &self.settings).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Clock, Time};

    struct Idle;
    impl Process for Idle {}

    #[tokio::test]
    async fn key_without_an_actor_or_a_handle_is_forgotten() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().local_only().clock(clock.clone()).start().await.unwrap();
        let keyed = Keyed::builder(Duration::from_secs(1), |_: &u32| Idle).spawn(&node);
        for key in 0..100 {
            keyed.get(key).try_tell(|_, _| ()).unwrap();
        }
        drop(keyed.get(100));
        clock.settle().await;
        assert_eq!(keyed.0.queues.lock().len(), 100);
        clock.advance(Duration::from_secs(1)).await;
        assert_eq!(keyed.0.queues.lock().len(), 0);
        assert_eq!(clock.next_timer(), None);
    }
}
