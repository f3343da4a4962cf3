//! Atomics and locks, replaced by loom's versions in the models.

#[cfg(not(libprocess_loom))]
pub(super) use std::sync::atomic::{AtomicUsize, Ordering, fence};

#[cfg(libprocess_loom)]
pub(super) use loom::sync::atomic::{AtomicUsize, Ordering, fence};

#[cfg(not(libprocess_loom))]
pub(super) use parking_lot::Mutex;

/// The subset of the `parking_lot` mutex API that this module uses.
#[cfg(libprocess_loom)]
pub(super) struct Mutex<T>(loom::sync::Mutex<T>);

#[cfg(libprocess_loom)]
impl<T> Mutex<T> {
    pub(super) fn new(value: T) -> Self {
        Self(loom::sync::Mutex::new(value))
    }

    pub(super) fn lock(&self) -> loom::sync::MutexGuard<'_, T> {
        self.0.lock().expect("a model panicked while holding the lock")
    }
}
