//! Per-actor statistics.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::Shared;
use crate::runtime::{TICK, ticks};

impl Shared {
    /// Increments the number of queued wire messages if `added` is set, and decrements it otherwise.
    pub(crate) fn note_message(&self, added: bool) {
        let change = |count: u32| Some(if added { count.wrapping_add(1) } else { count.saturating_sub(1) });
        let _ = self.extra().messages.try_update(Ordering::Relaxed, Ordering::Relaxed, change);
    }

    pub(crate) fn note_busy(&self, ticks: u64) {
        self.busy.fetch_add(u32::try_from(ticks).unwrap_or(u32::MAX), Ordering::Relaxed);
    }

    /// Records that the actor has become runnable. The holder of the turn calls this before scheduling it.
    #[inline]
    pub(crate) fn note_ready(&self) {
        self.ready_at.store(tick(ticks()), Ordering::Relaxed);
    }

    /// Records that the actor started running at tick `at`.
    #[inline]
    pub(crate) fn note_run(&self, at: u64) {
        let ticks = tick(at).wrapping_sub(self.ready_at.load(Ordering::Relaxed));
        if ticks > 0 {
            self.waited.store(self.waited.load(Ordering::Relaxed).wrapping_add(ticks), Ordering::Relaxed);
        }
    }

    /// Returns the total time spent in the actor's handlers, at tick resolution.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // Only an HTTP endpoint uses it.
    pub(crate) fn busy(&self) -> Duration {
        TICK * self.busy.load(Ordering::Relaxed)
    }

    /// Returns the total time that the actor was runnable but waiting for a worker, at tick resolution.
    ///
    /// The time is sampled: a tick counts if it falls within a wait. A short wait usually counts as zero and
    /// occasionally as a full tick, so only the sum of many waits is accurate. Time spent queued behind the
    /// actor's own handlers counts as handling time instead, and a wait still in progress is not included.
    /// Ticks do not advance while all workers sleep or if only custom schedulers are in use.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // Only an HTTP endpoint uses it.
    pub(crate) fn waited(&self) -> Duration {
        TICK * self.waited.load(Ordering::Relaxed)
    }
}

/// Truncates a tick count for storage. It wraps after 497 days, which is longer than any wait.
#[inline]
fn tick(ticks: u64) -> u32 {
    ticks as u32
}
