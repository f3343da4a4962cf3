//! Request coalescing for the metrics endpoints: all waiting requests share one snapshot, so that many
//! concurrent requests wait no longer than a single one.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::future::{FutureExt, Shared};

use super::snapshot::Snapshot;
use super::{Kind, Metrics};
use crate::Future;

/// The next snapshot for the endpoints.
pub(super) struct PendingSnapshot {
    permit: Shared<Future<()>>,
    page: OnceLock<Collected>,
}

struct Collected {
    /// Collected before the values, so a metric that is removed in between has no value.
    kinds: BTreeMap<String, Kind>,
    snapshot: Snapshot,
}

impl Metrics {
    /// Returns the kinds and values of all metrics for an endpoint, as [`Metrics::snapshot`] collects them.
    /// The snapshot is taken as soon as the rate limit allows.
    pub(crate) async fn page(
        &self,
        timeout: Option<Duration>,
    ) -> (BTreeMap<String, Kind>, BTreeMap<String, f64>) {
        let begin = || Arc::new(PendingSnapshot { permit: self.permit().shared(), page: OnceLock::new() });
        let next = Arc::clone(self.registry.pending_snapshot.lock().get_or_insert_with(begin));
        // The limiter lives as long as the registry, so the wait is never abandoned.
        let _ = next.permit.clone().await;
        let page = next.page.get_or_init(|| {
            // Requests that arrive from now on need a newer snapshot.
            *self.registry.pending_snapshot.lock() = None;
            Collected { kinds: self.kinds(), snapshot: self.begin_snapshot() }
        });
        (page.kinds.clone(), page.snapshot.values(timeout).await)
    }
}
