//! Keyed actors in groups that stop separately, as the shards of `libprocess-cluster` do.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;

use super::{Inner, Key, Keyed, KeyedBuilder, KeyedPid};
use crate::address::waits;
use crate::workers::QueueGroup;
use crate::{Future, Node, Process};

/// A [`Keyed`] whose keys all belong to [groups](Group). They share its settings, its limits and its pacing of stops.
pub struct Groups<K, P>(Keyed<K, P>);

/// Keys that stop together. Equal keys of different groups have different actors.
pub struct Group<K, P> {
    keys: Keyed<K, P>,
    queues: Arc<QueueGroup<P>>,
}

impl<K: Key, P: Process> Groups<K, P> {
    /// Returns the handle, with the settings that `configure` gives to the builder.
    pub fn spawn(
        node: &Node,
        idle_timeout: Duration,
        configure: impl FnOnce(KeyedBuilder<K, P>) -> KeyedBuilder<K, P>,
    ) -> Self {
        let builder = Keyed::builder(idle_timeout, |_| unreachable!("each group creates its own actors"));
        Self(configure(builder).spawn(node))
    }

    /// Returns a new group, whose actors `create` creates.
    pub fn group(&self, id: u64, create: impl Fn(&K) -> P + Send + Sync + 'static) -> Group<K, P> {
        let all = &self.0.0;
        let queues = QueueGroup::new(&all.managed, id);
        let keys = Keyed(Arc::new(Inner {
            managed: Arc::clone(&all.managed),
            create: Box::new(create),
            on_started: all.on_started,
            on_unclean_exit: all.on_unclean_exit.clone(),
            group: Some(Arc::clone(&queues)),
            queues: Mutex::default(),
        }));
        Group { keys, queues }
    }

    /// Like [`Keyed::active`], for all groups together.
    pub fn active(&self) -> usize {
        self.0.active()
    }

    /// Like [`Keyed::is_caller`], but returns the id of that actor's group.
    pub fn group_of_caller(&self) -> Option<u64> {
        self.0.0.managed.group_of_worker(waits::current_actor()?)
    }

    /// Returns whether so many stops wait for their turn that more would only wait longer.
    pub fn is_behind_with_stops(&self) -> bool {
        self.0.0.managed.is_behind_with_stops()
    }

    /// Like [`Keyed::terminate`], for all groups.
    pub fn terminate(&self) {
        self.0.terminate();
    }
}

impl<K: Key, P: Process> Group<K, P> {
    /// Like [`Keyed::get`].
    pub fn get(&self, key: K) -> KeyedPid<P> {
        self.keys.get(key)
    }

    /// Returns the number of keys that have an actor or wait for one.
    pub fn active(&self) -> usize {
        self.queues.active()
    }

    /// Returns a future that completes soon after the handlers of all messages so far have returned. It does not
    /// wait for deferred replies.
    pub fn handled(&self) -> impl std::future::Future<Output = ()> + Send + use<K, P> {
        self.queues.handled()
    }

    /// Terminates the actors that all calls over the last `timeout` have found in the same handler, and rejects their
    /// messages. It also rejects those of a key that has not started in that time, or in 30 seconds.
    pub fn give_up_if_stuck(&self, timeout: Duration) {
        self.queues.give_up_if_stuck(timeout);
    }

    /// Rejects new messages, drops the queued ones, and stops each actor gracefully after its current handler.
    ///
    /// The future completes when all have exited, and no actor of the group starts afterward. It fails if one has not
    /// completed [`on_stop`](Process::on_stop), or has dropped a reply for which a caller waits.
    pub fn stop(&self) -> Future<()> {
        self.queues.stop()
    }

    /// Returns whether the group has been told to stop or to terminate.
    pub fn is_closed(&self) -> bool {
        self.queues.is_closed()
    }

    /// Like [`Keyed::terminate`].
    pub fn terminate(&self) {
        self.queues.terminate();
    }
}

impl<K: Key, P: Process> fmt::Debug for Groups<K, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Groups").field("active", &self.active()).finish_non_exhaustive()
    }
}

impl<K: Key, P: Process> fmt::Debug for Group<K, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Group").field("active", &self.active()).finish_non_exhaustive()
    }
}
