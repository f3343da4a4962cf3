//! Monotonic counters.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::registry::Registration;

/// A monotonically increasing counter. Clones share the same value.
#[derive(Clone)]
pub struct Counter {
    value: Arc<AtomicU64>,
    _registration: Arc<Registration>,
}

impl Counter {
    pub(super) fn new(value: Arc<AtomicU64>, registration: Registration) -> Self {
        Self { value, _registration: Arc::new(registration) }
    }

    /// Increments the counter by one.
    pub fn inc(&self) {
        self.add(1);
    }

    /// Increments the counter by `count`.
    pub fn add(&self, count: u64) {
        self.value.fetch_add(count, Ordering::Relaxed);
    }

    /// Returns the current count.
    pub fn value(&self) -> u64 {
        self.value.load(Ordering::Relaxed)
    }
}

impl fmt::Debug for Counter {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("Counter").field(&self.value()).finish()
    }
}
