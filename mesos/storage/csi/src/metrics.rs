//! Metrics for CSI calls.

use std::collections::BTreeMap;
use std::sync::Arc;

use libprocess::Node;
use libprocess::metrics::{Counter, Gauge};

use crate::calls::NAMES;

/// The call metrics of one plugin. Clones share the same counters.
///
/// If several instances are registered with the same prefix, only the first is exported.
#[derive(Debug, Clone, Default)]
pub struct Metrics {
    calls: Arc<BTreeMap<&'static str, CallMetrics>>,
}

#[derive(Debug)]
struct CallMetrics {
    pending: Option<Gauge>,
    successes: Option<Counter>,
    errors: Option<Counter>,
    cancelled: Option<Counter>,
}

impl Metrics {
    /// Registers the metrics under names such as `PREFIX/csi_plugin/rpcs/CALL/successes`.
    #[must_use]
    pub fn register(node: &Node, prefix: &str) -> Self {
        let metrics = node.metrics();
        let of_call = |call: &&'static str| {
            let name = |what: &str| format!("{prefix}/csi_plugin/rpcs/{call}/{what}");
            let call_metrics = CallMetrics {
                pending: metrics.gauge(name("pending")).ok(),
                successes: metrics.counter(name("successes")).ok(),
                errors: metrics.counter(name("errors")).ok(),
                cancelled: metrics.counter(name("cancelled")).ok(),
            };
            (*call, call_metrics)
        };
        Self { calls: Arc::new(NAMES.iter().map(of_call).collect()) }
    }

    /// Records the start of an attempt. If the guard is dropped without a result, the attempt counts as
    /// canceled.
    pub(crate) fn begin(&self, call: &'static str) -> Attempt {
        let this = Attempt { metrics: self.clone(), call, ended: false };
        if let Some(gauge) = this.call_metrics().and_then(|call_metrics| call_metrics.pending.as_ref()) {
            gauge.add(1.0);
        }
        this
    }
}

/// The guard for an attempt in flight.
pub(crate) struct Attempt {
    metrics: Metrics,
    call: &'static str,
    ended: bool,
}

impl Attempt {
    fn call_metrics(&self) -> Option<&CallMetrics> {
        self.metrics.calls.get(self.call)
    }

    pub(crate) fn end(mut self, succeeded: bool) {
        self.ended = true;
        let counter = self.call_metrics().and_then(|call_metrics| match succeeded {
            true => call_metrics.successes.as_ref(),
            false => call_metrics.errors.as_ref(),
        });
        if let Some(counter) = counter {
            counter.inc();
        }
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        let Some(call_metrics) = self.call_metrics() else { return };
        if let Some(gauge) = &call_metrics.pending {
            gauge.add(-1.0);
        }
        if let Some(counter) = call_metrics.cancelled.as_ref().filter(|_| !self.ended) {
            counter.inc();
        }
    }
}
