//! The metrics of a node in a cluster.
//!
//! They are in the node's registry from the creation of a `Cluster` to its end. Handles to a cluster can
//! outlive it, and its successor on the node needs the same names.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use libprocess::metrics::{Counter, Described, PullGauge};
use parking_lot::{Mutex, RwLock};

use crate::shared::Shared;
use crate::view::Holding;

/// Declares each metric with its description. The name of a field is the name of the metric.
macro_rules! metrics {
    (
        counts { $($count:ident: $count_help:literal,)* }
        flags { $($flag:ident: $flag_help:literal,)* }
        gauges { $($gauge:ident: $gauge_help:literal = $read:expr,)* }
    ) => {
        #[derive(Default)]
        pub(crate) struct Metrics {
            $(#[doc = $count_help] pub(crate) $count: Count,)*
            $(#[doc = $flag_help] pub(crate) $flag: Flag,)*
            gauges: Mutex<Vec<PullGauge>>,
        }

        const DESCRIPTIONS: &[Described] = &[
            $(Described::counter(
                path!($count),
                concat!("libprocess_cluster_", stringify!($count), "_total"),
                $count_help,
            ),)*
            $(Described::gauge(path!($flag), concat!("libprocess_cluster_", stringify!($flag)), $flag_help),)*
            $(Described::gauge(
                path!($gauge),
                concat!("libprocess_cluster_", stringify!($gauge)),
                $gauge_help,
            ),)*
        ];

        const GAUGES: &[(&str, Read)] = &[
            $((path!($flag), |shared| usize::from(shared.metrics.$flag.0.load(Ordering::Relaxed))),)*
            $((path!($gauge), $read),)*
        ];

        impl Metrics {
            fn counts(&self) -> impl Iterator<Item = (&'static str, &Count)> {
                [$((path!($count), &self.$count),)*].into_iter()
            }
        }
    };
}

macro_rules! path {
    ($name:ident) => {
        concat!("libprocess/cluster/", stringify!($name))
    };
}

type Read = fn(&Shared) -> usize;

metrics! {
    counts {
        lease_lapses: "Times that this node has stopped serving because it could not renew its lease in time.",
        leases_lost: "Leases of this node that have ended although it was not leaving.",
        store_errors: "Operations on the lease store that have failed.",
        handovers: "Shards that this node has begun to hand over.",
        asks: "Asks that this node has made.",
        asks_failed: "Asks of this node that have ended with an error.",
        resends: "Asks and batches of tells that an owner has not taken, so that they are sent again.",
        tells: "Tells that this node has queued.",
        tells_refused: "Tells that this node has not queued, because a queue was full.",
        tells_failed: "Queued tells that have failed, or whose outcome is unknown.",
        saves: "Changes that durable actors have saved.",
        saves_failed: "Durable actors that have ended because they could not save.",
        reminders_fired: "Reminders whose handlers have finished.",
        reminders_postponed: "Reminders that were put off because they could not be handled.",
        reminder_scans_failed: "Reads of the due reminders from the state store that have failed.",
    }
    flags {
        lease_valid: "1 while this node has a valid lease, and otherwise 0.",
        store_refuses_writes: "1 while the lease store refuses this node's writes, and otherwise 0.",
    }
    gauges {
        members: "Members that this node knows of." = |shared| shared.routes.read(|it| it.members().len()),
        shards_owned: "Shards that this node serves." = |shared| shards(shared, Holding::Serving),
        shards_moving: "Shards that this node is giving up." = |shared| shards(shared, Holding::HandingOver),
        tells_queued: "Tells of this node that are queued or in flight." = |shared| shared.outbox.len(),
    }
}

fn shards(shared: &Shared, holding: Holding) -> usize {
    let shards: Vec<_> = shared.shards.read().values().cloned().collect();
    shards.iter().filter(|shard| shard.holding() == holding).count()
}

/// A counter that counts while it is registered.
#[derive(Default)]
pub(crate) struct Count(RwLock<Option<Counter>>);

impl Count {
    pub(crate) fn inc(&self) {
        self.add(1);
    }

    pub(crate) fn add(&self, count: usize) {
        if let Some(counter) = &*self.0.read() {
            counter.add(count as u64);
        }
    }
}

/// A gauge that is 0 or 1.
#[derive(Default)]
pub(crate) struct Flag(AtomicBool);

impl Flag {
    pub(crate) fn set(&self, value: bool) {
        self.0.store(value, Ordering::Relaxed);
    }
}

impl Metrics {
    /// Leaves out a metric whose name the application has taken.
    pub(crate) fn register(shared: &Arc<Shared>) {
        let registry = shared.node.metrics();
        registry.describe(DESCRIPTIONS);
        for (name, count) in shared.metrics.counts() {
            *count.0.write() = registry.counter(name).ok();
        }
        let gauges = GAUGES.iter().filter_map(|&(name, read)| {
            let shared = Arc::downgrade(shared);
            registry.pull(name, move || shared.upgrade().map(|shared| read(&shared) as f64)).ok()
        });
        *shared.metrics.gauges.lock() = gauges.collect();
    }

    pub(crate) fn unregister(&self) {
        for (_, count) in self.counts() {
            *count.0.write() = None;
        }
        self.gauges.lock().clear();
    }
}
