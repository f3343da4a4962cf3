//! The metrics of the DNS server.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use libprocess::Node;
use libprocess::metrics::{Counter, PullGauge};

/// Only the first agent of a node publishes them.
#[derive(Default)]
pub(crate) struct Metrics {
    queries: Option<Counter>,
    forwarded: Option<Counter>,
    failed: Option<Counter>,
    failed_in_a_row: AtomicU64,
    stale_zones: AtomicU64,
}

/// Counts a zone as stale until it is dropped.
pub(crate) struct StaleZone(Arc<Metrics>);

impl Metrics {
    pub(crate) fn new(node: &Node) -> Self {
        let counter = |name: &str| node.metrics().counter(name).ok();
        Self {
            queries: counter("dns/queries"),
            forwarded: counter("dns/forwarded"),
            failed: counter("dns/forward_failures"),
            ..Self::default()
        }
    }

    pub(crate) fn register_gauges(self: &Arc<Self>, node: &Node) -> Vec<PullGauge> {
        let register = |name: &str, field: fn(&Self) -> &AtomicU64| {
            let metrics = Arc::clone(self);
            node.metrics().pull(name, move || field(&metrics).load(Ordering::Relaxed) as f64)
        };
        let all = [
            register("dns/consecutive_forward_failures", |it| &it.failed_in_a_row),
            register("dns/stale_zones", |it| &it.stale_zones),
        ];
        all.into_iter().flatten().collect()
    }

    pub(crate) fn count_query(&self) {
        self.queries.iter().for_each(Counter::inc);
    }

    pub(crate) fn count_forwarded(&self, is_answered: bool) {
        self.forwarded.iter().for_each(Counter::inc);
        if is_answered {
            self.failed_in_a_row.store(0, Ordering::Relaxed);
        } else {
            self.failed.iter().for_each(Counter::inc);
            self.failed_in_a_row.fetch_add(1, Ordering::Relaxed);
        }
    }

    pub(crate) fn stale_zone(self: &Arc<Self>) -> StaleZone {
        self.stale_zones.fetch_add(1, Ordering::Relaxed);
        StaleZone(Arc::clone(self))
    }
}

impl Drop for StaleZone {
    fn drop(&mut self) {
        self.0.stale_zones.fetch_sub(1, Ordering::Relaxed);
    }
}
