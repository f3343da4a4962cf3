//! The recent stops of actors that share a store.
//!
//! A stop that waits behind others for the store is slow but not stuck. Its timeout therefore runs from the end of the
//! last stop that began no later than itself.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;

/// When the successful stops began and ended. Both times increase from front to back.
#[derive(Default)]
pub(crate) struct StopProgress(Mutex<VecDeque<(Time, Time)>>);

impl StopProgress {
    pub(super) fn record(&self, began: Time, now: Time, timeout: Duration) {
        let mut stops = self.0.lock();
        while stops.pop_back_if(|(other, _)| *other >= began).is_some() {}
        while stops.pop_front_if(|(_, ended)| now - *ended >= timeout).is_some() {}
        stops.push_back((began, now));
    }

    /// Returns the time from which the timeout of a stop runs.
    pub(super) fn latest_for(&self, began: Time) -> Time {
        let stops = self.0.lock();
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
        let progress = StopProgress::default();
        for (began, ended) in [(2, 4), (1, 5), (3, 6)] {
            progress.record(at(began), at(ended), Duration::from_secs(5));
        }
        assert_eq!([0, 1, 2, 3, 9].map(|began| progress.latest_for(at(began))), [0, 5, 5, 6, 9].map(at));
    }
}
