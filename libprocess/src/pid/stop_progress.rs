//! The recent stops of actors that share a store.
//!
//! A stop that waits behind others for the store is slow but not stuck. Its timeout therefore runs from the end of the
//! last stop that began no later than itself. Stops that take turns at the store all end late, so the timeout is also
//! multiplied by the number of stops that run on the node.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;

/// The limit on that factor.
const SHARERS_MAX: u32 = 60;

pub(crate) struct StopProgress {
    /// When the successful stops began and ended. Both times increase from front to back.
    ended: Mutex<VecDeque<(Time, Time)>>,
    /// The number of stops that run on the node.
    running: Arc<AtomicU32>,
}

impl StopProgress {
    pub(crate) fn new(running: Arc<AtomicU32>) -> Self {
        Self { ended: Mutex::default(), running }
    }

    pub(super) fn note_begin(&self) {
        self.running.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn note_end(&self) {
        self.running.fetch_sub(1, Ordering::Relaxed);
    }

    /// Returns when to look again at a stop that has made no progress for `stalled`, or `None` to cut it off.
    pub(crate) fn next_check(&self, stalled: Duration, timeout: Duration) -> Option<Duration> {
        let sharers = self.running.load(Ordering::Relaxed).clamp(1, SHARERS_MAX);
        let left = timeout.saturating_mul(sharers).saturating_sub(stalled);
        (!left.is_zero()).then(|| left.min(timeout))
    }

    pub(super) fn record(&self, began: Time, now: Time, timeout: Duration) {
        let mut stops = self.ended.lock();
        while stops.pop_back_if(|(other, _)| *other >= began).is_some() {}
        while stops.pop_front_if(|(_, ended)| now - *ended >= timeout.saturating_mul(SHARERS_MAX)).is_some() {
        }
        stops.push_back((began, now));
    }

    /// Returns the time from which the timeout of a stop runs.
    pub(super) fn latest_for(&self, began: Time) -> Time {
        let stops = self.ended.lock();
        let earlier = stops.partition_point(|(other, _)| *other <= began);
        earlier.checked_sub(1).map_or(began, |last| stops[last].1.max(began))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_stops_that_began_no_later_extend_a_timeout() {
        let at = |seconds| Time::EPOCH + Duration::from_secs(seconds);
        let progress = StopProgress::new(Arc::default());
        for (began, ended) in [(2, 4), (1, 5), (3, 6)] {
            progress.record(at(began), at(ended), Duration::from_secs(5));
        }
        assert_eq!([0, 1, 2, 3, 9].map(|began| progress.latest_for(at(began))), [0, 5, 5, 6, 9].map(at));
    }
}
