//! The recent stops of actors that share a store.
//!
//! A stop that waits behind others for the store is slow but not stuck. Its timeout therefore runs from the end of the
//! last stop that began no later than itself. Stops that take turns at the store all end late, so while any
//! stop hook on the node gets ahead, the timeout is also multiplied by the number of stops that run there. The starts
//! of keyed actors count like stops, since they load from the same store. Their timeout is multiplied in the same way,
//! until a later start has succeeded.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;

/// The limit on that factor.
const SHARERS_MAX: u32 = 60;

/// The limit on the timeout of a stop after that multiplication.
const SHARED_STOP_MAX: Duration = Duration::from_secs(300);

/// Stops that begin within this fraction of the timeout share a record, so memory does not grow with their rate.
const RECORDS_PER_TIMEOUT: u32 = 100;

/// The stops that run on a node.
#[derive(Default)]
pub(crate) struct RunningStops(Mutex<Activity>);

#[derive(Default, Clone, Copy)]
struct Activity {
    running: u32,
    /// When a hook last completed, or was woken and waited again.
    latest: Time,
    /// How often that has happened.
    steps: usize,
}

/// Counts a start as running until it is dropped.
pub(crate) struct RunningStart(Arc<StopProgress>);

impl Drop for RunningStart {
    fn drop(&mut self) {
        self.0.note_end();
    }
}

pub(crate) struct StopProgress {
    /// When the successful stops began and ended. Both times increase from front to back.
    ended: Mutex<VecDeque<(Time, Time)>>,
    /// When the youngest start that has succeeded began.
    youngest_start: Mutex<Time>,
    node: Arc<RunningStops>,
}

impl StopProgress {
    pub(crate) fn new(node: Arc<RunningStops>) -> Self {
        Self { ended: Mutex::default(), youngest_start: Mutex::default(), node }
    }

    pub(super) fn note_begin(&self) {
        self.node.0.lock().running += 1;
    }

    pub(crate) fn begin_start(self: &Arc<Self>) -> RunningStart {
        self.note_begin();
        RunningStart(Arc::clone(self))
    }

    pub(crate) fn note_activity(&self, now: Time) {
        let mut activity = self.node.0.lock();
        activity.latest = now;
        activity.steps = activity.steps.wrapping_add(1);
    }

    pub(super) fn note_end(&self) {
        self.node.0.lock().running -= 1;
    }

    /// Returns when a stop hook on the node last got ahead.
    pub(crate) fn active_at(&self) -> Time {
        self.node.0.lock().latest
    }

    /// Returns how often a hook on the node has got ahead. The number wraps around.
    pub(crate) fn steps(&self) -> usize {
        self.node.0.lock().steps
    }

    /// Returns the number of hooks that run on the node.
    pub(crate) fn running(&self) -> u32 {
        self.node.0.lock().running
    }

    /// Returns when to look again at a stop that has made no progress since a time, or `None` to cut it off. `sharers` is
    /// the highest number of hooks that have run beside it.
    pub(crate) fn next_check(
        &self,
        since: Time,
        now: Time,
        timeout: Duration,
        sharers: u32,
    ) -> Option<Duration> {
        self.time_left(since, now, timeout, shared(timeout, sharers).min(SHARED_STOP_MAX.max(timeout)))
    }

    /// `extended` replaces the timeout while any hook gets ahead.
    fn time_left(&self, since: Time, now: Time, timeout: Duration, extended: Duration) -> Option<Duration> {
        let latest = self.active_at();
        let while_shared = extended.saturating_sub(now - since);
        let while_silent = timeout.saturating_sub(now - since.max(latest).min(now));
        let left = while_shared.min(while_silent);
        (!left.is_zero()).then_some(left)
    }

    pub(super) fn note_started(&self, began: Time) {
        let mut youngest = self.youngest_start.lock();
        *youngest = began.max(*youngest);
    }

    /// Like [`StopProgress::next_check`], for a start. One that has been overtaken does not wait in line.
    pub(super) fn next_start_check(&self, began: Time, now: Time, timeout: Duration) -> Option<Duration> {
        let is_overtaken = *self.youngest_start.lock() > began;
        self.time_left(began, now, timeout, shared(timeout, self.running())).filter(|_| !is_overtaken)
    }

    pub(super) fn record(&self, began: Time, now: Time, timeout: Duration) {
        self.note_activity(now);
        let mut stops = self.ended.lock();
        while stops.pop_back_if(|(other, _)| *other >= began).is_some() {}
        while stops.pop_front_if(|(_, ended)| now - *ended >= timeout.saturating_mul(SHARERS_MAX)).is_some() {
        }
        match stops.back_mut() {
            Some((other, ended)) if began - *other < timeout / RECORDS_PER_TIMEOUT => *ended = now,
            _ => stops.push_back((began, now)),
        }
    }

    /// Returns the time from which the timeout of a stop runs.
    pub(super) fn latest_for(&self, began: Time) -> Time {
        let stops = self.ended.lock();
        let earlier = stops.partition_point(|(other, _)| *other <= began);
        earlier.checked_sub(1).map_or(began, |last| stops[last].1.max(began))
    }
}

fn shared(timeout: Duration, sharers: u32) -> Duration {
    timeout.saturating_mul(sharers.clamp(1, SHARERS_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_do_not_grow_with_the_number_of_stops() {
        let progress = StopProgress::new(Arc::default());
        for step in 0..100_000 {
            let now = Time::EPOCH + Duration::from_micros(10) * step;
            progress.record(now, now, Duration::from_secs(5));
        }
        assert_eq!(progress.ended.lock().len(), 20);
    }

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
