//! State shared by all nodes of a simulation: time, the random number generator, the trace and the network.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::time::Duration;

use libprocess::Time;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::network::{Event, Network};
use crate::{NodeId, Trace};

/// The start time of a simulation, January 1, 2020. It is after the epoch so that clocks can be behind.
const START: Time = Time::from_nanos(1_577_836_800_000_000_000);

pub(crate) struct World {
    pub(crate) now: Time,
    rng: Xoshiro256PlusPlus,
    /// `None` if tracing is disabled.
    pub(crate) trace: Option<Trace>,
    pub(crate) network: Network,
    /// Ordered by time, then by scheduling order.
    events: BTreeMap<(Time, u64), Event>,
    event_count: u64,
    /// The latency of blocking work, for nodes that have one configured.
    disk_latencies: BTreeMap<NodeId, Range<Duration>>,
}

impl World {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            now: START,
            rng: Xoshiro256PlusPlus::seed_from_u64(seed),
            trace: Some(Trace::default()),
            network: Network::default(),
            events: BTreeMap::new(),
            event_count: 0,
            disk_latencies: BTreeMap::new(),
        }
    }

    pub(crate) fn since_start(&self) -> Duration {
        self.now - START
    }

    pub(crate) fn note(&mut self, what: fmt::Arguments<'_>) {
        if let Some(trace) = &mut self.trace {
            trace.add(self.now - START, what);
        }
    }

    /// Records which of the runnable tasks was chosen.
    pub(crate) fn trace_run(&mut self, node: NodeId, index: usize, count: usize) {
        let Some(trace) = &mut self.trace else { return };
        let (name, since_start) = (self.network.host_name(node), self.now - START);
        trace.add(since_start, format_args!("{name} run {index}/{count}"));
    }

    pub(crate) fn schedule_at(&mut self, time: Time, event: Event) {
        self.event_count += 1;
        self.events.insert((time.max(self.now), self.event_count), event);
    }

    pub(crate) fn schedule_in(&mut self, wait: Duration, event: Event) {
        self.schedule_at(self.now + wait, event);
    }

    pub(crate) fn next_event(&self) -> Option<Time> {
        self.events.first_key_value().map(|((time, _), _)| *time)
    }

    /// Removes and returns the next event if it is due.
    pub(crate) fn pop_due(&mut self) -> Option<Event> {
        let entry = self.events.first_entry()?;
        (entry.key().0 <= self.now).then(|| entry.remove())
    }

    /// Returns a random number in `range`, or its start if it is empty.
    pub(crate) fn random_range(&mut self, range: Range<u64>) -> u64 {
        if range.end - range.start.min(range.end) <= 1 { range.start } else { self.rng.random_range(range) }
    }

    pub(crate) fn random_index(&mut self, count: usize) -> usize {
        // The result is less than `count`, so it fits in a `usize`.
        self.random_range(0..count as u64) as usize
    }

    pub(crate) fn random_duration(&mut self, range: &Range<Duration>) -> Duration {
        let nanos = |duration: Duration| u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX);
        Duration::from_nanos(self.random_range(nanos(range.start)..nanos(range.end)))
    }

    pub(crate) fn set_disk_latency(&mut self, node: NodeId, latency: Range<Duration>) {
        self.disk_latencies.insert(node, latency);
    }

    pub(crate) fn random_disk_latency(&mut self, node: NodeId) -> Duration {
        let latency = self.disk_latencies.get(&node).cloned();
        latency.map_or(Duration::ZERO, |latency| self.random_duration(&latency))
    }

    pub(crate) fn chance(&mut self, probability: f64) -> bool {
        probability > 0.0 && self.rng.random::<f64>() < probability
    }
}
