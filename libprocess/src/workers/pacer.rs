//! Limits how many workers stop at once, so that their saves do not swamp a store.
//!
//! Like a congestion window, the limit grows while stops are fast, and shrinks while they wait for each other.

use std::collections::VecDeque;
use std::time::Duration;

const WINDOW_INITIAL: usize = 256;
const WINDOW_MIN: usize = 32;
/// How much the window grows with each fast stop.
const GROWTH: usize = 2;
/// A stop is fast if it takes at most this long, or twice as long as the fastest one.
const FAST: Duration = Duration::from_secs(1);

pub(super) struct Pacer<T> {
    waiting: VecDeque<T>,
    running: usize,
    window: usize,
    /// The user's limit.
    running_max: usize,
    fastest: Duration,
    is_open: bool,
}

impl<T> Pacer<T> {
    pub(super) fn new(running_max: usize) -> Self {
        Self {
            waiting: VecDeque::new(),
            running: 0,
            window: WINDOW_INITIAL,
            running_max,
            fastest: Duration::MAX,
            is_open: false,
        }
    }

    /// Returns the number of stops that wait or run.
    pub(super) fn len(&self) -> usize {
        self.waiting.len() + self.running
    }

    /// Returns how many stops wait beyond those that the running ones can make room for.
    pub(super) fn behind(&self) -> usize {
        self.waiting.len().saturating_sub(WINDOW_INITIAL.max(self.running * GROWTH))
    }

    pub(super) fn last_waiting(&self) -> Option<&T> {
        self.waiting.back()
    }

    pub(super) fn push(&mut self, stop: T) {
        if self.len() == 0 && !self.is_open {
            self.window = WINDOW_INITIAL;
            self.fastest = Duration::MAX;
        }
        self.waiting.push_back(stop);
    }

    /// Returns a stop that may begin. Report its end to [`Pacer::end`].
    pub(super) fn next(&mut self) -> Option<T> {
        let has_room = self.running < self.window.min(self.running_max);
        let stop = self.waiting.pop_front_if(|_| has_room)?;
        self.running += 1;
        Some(stop)
    }

    /// `took` is `None` if the stop was called off.
    pub(super) fn end(&mut self, took: Option<Duration>) {
        self.running -= 1;
        let Some(took) = took else { return };
        self.fastest = self.fastest.min(took);
        if took > FAST.max(self.fastest.saturating_mul(2)) {
            self.window = (self.window - 1).max(WINDOW_MIN);
        } else if !self.waiting.is_empty() {
            self.window = self.window.saturating_add(GROWTH);
        }
    }

    pub(super) fn widen(&mut self, window: usize) {
        self.window = self.window.max(window);
    }

    /// Lets all waiting and later stops begin, within the user's limit.
    pub(super) fn open_window(&mut self) {
        self.window = usize::MAX;
        self.is_open = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the total time and the longest stop. `end` maps the start of a stop and the end of the previous one to its end.
    fn stop_all(count: usize, end: impl Fn(Duration, Duration) -> Duration) -> (Duration, Duration) {
        let mut pacer = Pacer::new(usize::MAX);
        (0..count).for_each(|_| pacer.push(()));
        let (mut now, mut longest, mut running) = (Duration::ZERO, Duration::ZERO, VecDeque::new());
        loop {
            running.extend(std::iter::from_fn(|| pacer.next().map(|()| now)));
            let Some(began) = running.pop_front() else { return (now, longest) };
            now = end(began, now);
            longest = longest.max(now - began);
            pacer.end(Some(now - began));
        }
    }

    #[test]
    fn stops_that_queue_for_a_store_stay_short() {
        let (total, longest) = stop_all(100_000, |_, previous| previous + Duration::from_millis(5));
        assert_eq!(total, Duration::from_secs(500));
        assert!(longest < Duration::from_secs(4), "{longest:?}");
    }

    #[test]
    fn independent_stops_run_in_few_rounds_however_slow_they_are() {
        let (total, _) = stop_all(10_000, |began, _| began + Duration::from_secs(3));
        assert_eq!(total, Duration::from_secs(12));
    }
}
