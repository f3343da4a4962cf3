//! Containerizer metrics.

use libprocess::metrics::{self, Counter, PullGauge};
use mesos_fetcher::Cache;

/// The containerizer's counters.
pub struct Metrics {
    /// Containers that could not be destroyed or fully cleaned up.
    pub destroy_errors: Counter,
    fetches_succeeded: Counter,
    fetches_failed: Counter,
    _cache: [PullGauge; 2],
}

impl Metrics {
    /// Registers the metrics. Returns `None` if another containerizer on this node has already done so.
    pub fn register(metrics: &metrics::Metrics, cache: Option<Cache>) -> Option<Self> {
        let total = cache.as_ref().map_or(0.0, |cache| cache.size_max as f64);
        let used = move || used_bytes(cache.clone());
        Some(Self {
            destroy_errors: metrics.counter("containerizer/mesos/container_destroy_errors").ok()?,
            fetches_succeeded: metrics.counter("containerizer/fetcher/task_fetches_succeeded").ok()?,
            fetches_failed: metrics.counter("containerizer/fetcher/task_fetches_failed").ok()?,
            _cache: [
                metrics.pull("containerizer/fetcher/cache_size_total_bytes", move || total).ok()?,
                metrics.pull_later("containerizer/fetcher/cache_size_used_bytes", used).ok()?,
            ],
        })
    }

    /// Records the result of fetching a container's URIs.
    pub fn fetched(&self, succeeded: bool) {
        if succeeded { self.fetches_succeeded.inc() } else { self.fetches_failed.inc() }
    }
}

/// Measures the cache directory, since other processes write to the cache.
async fn used_bytes(cache: Option<Cache>) -> Option<f64> {
    let size = libprocess::run_blocking(move || cache.map_or(Ok(0), |cache| cache.size()));
    Some(size.await.ok()?.ok()? as f64)
}
