//! Metric kinds and descriptions for the Prometheus endpoint.

use std::collections::BTreeMap;

use super::{Metrics, Source};
use crate::metrics::Described;

/// The kind of a registered metric.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Kind {
    Counter,
    Gauge,
    Timer {
        /// The count and sum of all samples ever recorded.
        count: u64,
        sum_ms: f64,
    },
}

impl Metrics {
    /// Registers Prometheus metadata for use by [`text`](crate::http::metrics::text). If several entries match a
    /// metric, the first one registered wins.
    pub fn describe(&self, table: &[Described]) {
        self.registry.described.lock().extend_from_slice(table);
    }

    /// Returns the registered Prometheus metadata.
    pub(crate) fn described(&self) -> Vec<Described> {
        self.registry.described.lock().clone()
    }

    /// Returns the kind of each registered metric, which excludes the system metrics.
    pub(crate) fn kinds(&self) -> BTreeMap<String, Kind> {
        let kind = |source: &Source| match source {
            Source::Counter(_) => Kind::Counter,
            Source::Gauge(_) | Source::Pull(_) | Source::PullLater(_) => Kind::Gauge,
            Source::Timer(samples) => {
                let (count, sum_ms) = samples.totals();
                Kind::Timer { count, sum_ms }
            }
        };
        self.registry.sources.lock().iter().map(|(name, source)| (name.clone(), kind(source))).collect()
    }
}
