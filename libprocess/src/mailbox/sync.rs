//! Atomics and cells, replaced by loom's versions in the models.

#[cfg(not(libprocess_loom))]
pub(super) use std::sync::atomic::{AtomicBool, AtomicPtr, AtomicU8, AtomicU32, AtomicU64, Ordering};

#[cfg(libprocess_loom)]
pub(super) use loom::sync::atomic::{AtomicBool, AtomicPtr, AtomicU8, AtomicU32, AtomicU64, Ordering};

/// A cell whose users guarantee mutual exclusion. Loom's version verifies that.
#[derive(Debug)]
#[cfg(not(libprocess_loom))]
pub(super) struct UnsafeCell<T>(std::cell::UnsafeCell<T>);

#[cfg(not(libprocess_loom))]
impl<T> UnsafeCell<T> {
    pub(super) const fn new(value: T) -> Self {
        Self(std::cell::UnsafeCell::new(value))
    }

    #[inline]
    pub(super) fn with_mut<R>(&self, f: impl FnOnce(*mut T) -> R) -> R {
        f(self.0.get())
    }
}

#[cfg(libprocess_loom)]
pub(super) use loom::cell::UnsafeCell;
