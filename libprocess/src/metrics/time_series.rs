//! Time series.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess_stout::Time;

use super::Statistics;

/// A series of timestamped values within a sliding window, with a fixed capacity.
///
/// When the capacity is exceeded, every second value in the older half is dropped. A high-frequency series
/// therefore keeps all recent values and progressively sparser older ones, while still covering the whole
/// window.
///
/// ```
/// use std::time::Duration;
/// use libprocess::Time;
/// use libprocess::metrics::TimeSeries;
///
/// let mut load = TimeSeries::new(Duration::from_secs(60));
/// let at = |second| Time::EPOCH + Duration::from_secs(second);
/// for second in 0..100 {
///     load.push(at(second), second as f64);
/// }
/// assert_eq!(load.latest(), Some((at(99), 99.0)));
/// assert_eq!(load.iter().next(), Some((at(39), 39.0)));
/// assert_eq!(load.statistics().unwrap().p50, 69.0);
/// ```
#[derive(Clone, Debug)]
pub struct TimeSeries<T> {
    window: Duration,
    capacity: usize,
    /// The values, oldest first.
    values: VecDeque<(Time, T)>,
}

impl<T> TimeSeries<T> {
    /// The default capacity.
    pub const CAPACITY: usize = 1_000;

    /// Creates a series that keeps the values within `window`, and always the latest value.
    pub fn new(window: Duration) -> Self {
        Self::with_capacity(window, Self::CAPACITY)
    }

    /// Creates a series that keeps at most `capacity` values within `window`. The minimum capacity is three.
    pub fn with_capacity(window: Duration, capacity: usize) -> Self {
        Self { window, capacity: capacity.max(3), values: VecDeque::new() }
    }

    /// Adds a value. Values may be added out of order.
    pub fn push(&mut self, at: Time, value: T) {
        let place = match self.values.back() {
            Some((latest, _)) if *latest > at => self.values.partition_point(|(time, _)| *time <= at),
            _ => self.values.len(),
        };
        self.values.insert(place, (at, value));
        if let Some(&(latest, _)) = self.values.back() {
            self.forget(latest);
        }
        if self.values.len() > self.capacity {
            self.downsample();
        }
    }

    /// Removes the values that are outside the window at time `now`, except for the latest value.
    pub fn forget(&mut self, now: Time) {
        let old = self.values.partition_point(|(at, _)| *at + self.window < now);
        self.values.drain(..old.min(self.values.len().saturating_sub(1)));
    }

    /// Returns the latest value and its timestamp.
    pub fn latest(&self) -> Option<(Time, T)>
    where
        T: Clone,
    {
        self.values.back().cloned()
    }

    /// Returns an iterator over the values, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (Time, T)>
    where
        T: Clone,
    {
        self.values.iter().cloned()
    }

    /// Returns the number of values.
    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns whether the series is empty, which it is only until the first value is added.
    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// Returns the statistics of the values, or `None` if there are fewer than two.
    pub fn statistics(&self) -> Option<Statistics>
    where
        T: Copy + Into<f64>,
    {
        Statistics::of(self.values.iter().map(|(_, value)| (*value).into()))
    }

    fn downsample(&mut self) {
        let half = self.values.len() / 2;
        let mut index = 0;
        self.values.retain(|_| {
            index += 1;
            index > half || index % 2 == 1
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn at(second: u64) -> Time {
        Time::EPOCH + Duration::from_secs(second)
    }

    fn seconds(series: &TimeSeries<f64>) -> Vec<u64> {
        series.iter().map(|(at, _)| at.as_secs() as u64).collect()
    }

    #[test]
    fn older_half_is_downsampled_over_capacity() {
        let mut series = TimeSeries::with_capacity(Duration::from_secs(1_000), 8);
        (0..9).for_each(|second| series.push(at(second), 0.0));
        assert_eq!(seconds(&series), [0, 2, 4, 5, 6, 7, 8]);
        (9..11).for_each(|second| series.push(at(second), 0.0));
        assert_eq!(seconds(&series), [0, 4, 6, 7, 8, 9, 10]);
    }

    #[test]
    fn latest_value_is_kept_when_all_have_expired() {
        let mut series = TimeSeries::new(Duration::from_secs(10));
        series.push(at(1), 1.0);
        series.push(at(2), 2.0);
        series.forget(at(11));
        assert_eq!(series.len(), 2);
        series.forget(at(500));
        assert_eq!(series.latest(), Some((at(2), 2.0)));
        assert!(series.statistics().is_none());
    }

    #[test]
    fn values_with_the_same_timestamp_are_all_kept() {
        let mut series = TimeSeries::new(Duration::ZERO);
        (0..5).for_each(|n| series.push(at(1), f64::from(n)));
        assert_eq!(series.len(), 5);
    }

    proptest! {
        #[test]
        fn series_is_sorted_bounded_and_within_its_window(
            pushed in prop::collection::vec(0..1_000_u64, 1..300),
            window in 1..500_u64,
            capacity in 0..50_usize,
        ) {
            let mut series = TimeSeries::with_capacity(Duration::from_secs(window), capacity);
            for second in &pushed {
                series.push(at(*second), 0.0);
                let seconds = seconds(&series);
                prop_assert!(seconds.is_sorted());
                prop_assert!(seconds.len() <= capacity.max(3));
            }
            let seconds = seconds(&series);
            let latest = pushed.iter().max().copied();
            prop_assert_eq!(seconds.last().copied(), latest);
            prop_assert!(seconds.iter().all(|second| second + window >= latest.unwrap_or(0)));
        }
    }
}
