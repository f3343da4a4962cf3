//! Detection of replies that are abandoned while a caller waits for them.

use std::cell::Cell;
use std::sync::atomic::Ordering;

#[cfg(feature = "http")]
use super::Future;
use super::Promise;

thread_local! {
    static ABANDONED: Cell<bool> = const { Cell::new(false) };
}

/// Returns whether this thread has dropped the promise of an awaited reply since the last call.
#[inline]
pub(crate) fn take_abandoned_reply() -> bool {
    ABANDONED.replace(false)
}

impl<T> Promise<T> {
    /// Creates the promise and the future of the reply to a request from the network.
    #[cfg(feature = "http")]
    #[inline]
    pub(crate) fn reply() -> (Self, Future<T>) {
        let (promise, future) = Self::pair();
        future.mark_as_reply();
        (promise, future)
    }

    /// Called before the future is abandoned.
    #[cold]
    pub(super) fn note_abandonment(&self) {
        if self.shared.is_reply.load(Ordering::Relaxed) && self.is_wanted() {
            ABANDONED.set(true);
        }
    }
}

#[cfg(feature = "http")]
impl<T> Future<T> {
    #[inline]
    pub(crate) fn mark_as_reply(&self) {
        if let Some(shared) = &self.shared {
            shared.is_reply.store(true, Ordering::Relaxed);
        }
    }
}
