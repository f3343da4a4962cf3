//! Gauges: values that can increase and decrease.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::registry::Registration;

/// A gauge whose value is set explicitly. Clones share the same value.
#[derive(Clone)]
pub struct Gauge {
    bits: Arc<AtomicU64>,
    _registration: Arc<Registration>,
}

impl Gauge {
    pub(super) fn new(bits: Arc<AtomicU64>, registration: Registration) -> Self {
        Self { bits, _registration: Arc::new(registration) }
    }

    /// Sets the value.
    pub fn set(&self, value: f64) {
        self.bits.store(value.to_bits(), Ordering::Relaxed);
    }

    /// Adds `change`, which may be negative, to the value.
    pub fn add(&self, change: f64) {
        let added = |bits| Some((f64::from_bits(bits) + change).to_bits());
        // The closure always returns `Some`.
        let _ = self.bits.try_update(Ordering::Relaxed, Ordering::Relaxed, added);
    }

    /// Returns the current value.
    pub fn value(&self) -> f64 {
        f64::from_bits(self.bits.load(Ordering::Relaxed))
    }
}

impl fmt::Debug for Gauge {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("Gauge").field(&self.value()).finish()
    }
}

/// A handle to a gauge that is computed for each snapshot. The gauge stays registered until the last clone is
/// dropped.
#[derive(Clone)]
#[must_use = "the gauge is unregistered when this handle is dropped"]
pub struct PullGauge {
    registration: Arc<Registration>,
}

impl PullGauge {
    pub(super) fn new(registration: Registration) -> Self {
        Self { registration: Arc::new(registration) }
    }
}

impl fmt::Debug for PullGauge {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("PullGauge").field(&self.registration.key()).finish()
    }
}
