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
    calls: Arc<BTreeMap<&'static str, OfCall>>,
}

#[derive(Debug)]
struct OfCall {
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
            let numbers = OfCall {
                pending: metrics.gauge(name("pending")).ok(),
                successes: metrics.counter(name("successes")).ok(),
                errors: metrics.counter(name("errors")).ok(),
                cancelled: metrics.counter(name("cancelled")).ok(),
            };
            (*call, numbers)
        };
        Self { calls: Arc::new(NAMES.iter().map(of_call).collect()) }
    }

    /// Records the start of an attempt. If the guard is dropped without a result, the attempt counts as
    /// canceled.
    pub(crate) fn begin(&self, call: &'static str) -> Try {
        let this = Try { metrics: self.clone(), call, ended: false };
        if let Some(gauge) = this.numbers().and_then(|numbers| numbers.pending.as_ref()) {
            gauge.add(1.0);
        }
        this
    }
}

/// The guard for an attempt in flight.
pub(crate) struct Try {
    metrics: Metrics,
    call: &'static str,
    ended: bool,
}

impl Try {
    fn numbers(&self) -> Option<&OfCall> {
        self.metrics.calls.get(self.call)
    }

    pub(crate) fn end(mut self, succeeded: bool) {
        self.ended = true;
        let counter = self.numbers().and_then(|numbers| match succeeded {
            true => numbers.successes.as_ref(),
            false => numbers.errors.as_ref(),
        });
        if let Some(counter) = counter {
            counter.inc();
        }
    }
}

impl Drop for Try {
    fn drop(&mut self) {
        let Some(numbers) = self.numbers() else { return };
        if let Some(gauge) = &numbers.pending {
            gauge.add(-1.0);
        }
        if let Some(counter) = numbers.cancelled.as_ref().filter(|_| !self.ended) {
            counter.inc();
        }
    }
}
