//! Timers, which measure durations.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;

use super::registry::Registration;
use super::{Statistics, TimeSeries};
use crate::Clock;

/// A metric for the duration of a recurring operation. Clones share their samples.
///
/// The latest sample is reported in milliseconds, under the timer's name with the suffix `_ms`. A timer with
/// a window also reports `/count`, `/min`, `/max` and the percentiles `/p50` to `/p9999` of the samples in
/// the window, once there are at least two. If there are very many, older samples are
/// [downsampled](TimeSeries).
#[derive(Clone)]
pub struct Timer {
    clock: Clock,
    samples: Arc<Samples>,
    _registration: Arc<Registration>,
}

/// The samples of a timer, in milliseconds.
pub(super) struct Samples {
    window: Option<Duration>,
    series: Mutex<TimeSeries<f64>>,
    /// The count and sum of all samples ever recorded.
    totals: Mutex<(u64, f64)>,
}

impl Timer {
    pub(super) fn new(clock: Clock, samples: Arc<Samples>, registration: Registration) -> Self {
        Self { clock, samples, _registration: Arc::new(registration) }
    }

    /// Starts a measurement, which ends with [`Started::stop`]. Any number of measurements may run
    /// concurrently.
    pub fn start(&self) -> Started {
        Started { timer: self.clone(), at: self.clock.now() }
    }

    /// Measures the duration of a future. No sample is recorded if the returned future is dropped before it completes.
    pub async fn time<F: Future>(&self, future: F) -> F::Output {
        let started = self.start();
        let output = future.await;
        started.stop();
        output
    }

    /// Records a duration that was measured elsewhere.
    pub fn record(&self, took: Duration) {
        self.samples.record(self.clock.now(), took);
    }

    /// Returns the latest sample in milliseconds, if any.
    pub fn value(&self) -> Option<f64> {
        self.samples.series.lock().latest().map(|(_, sample)| sample)
    }
}

impl fmt::Debug for Timer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Timer").field("last_ms", &self.value()).finish_non_exhaustive()
    }
}

/// A measurement in progress. Dropping it records nothing.
#[derive(Debug)]
#[must_use = "no sample is recorded unless `stop` is called"]
pub struct Started {
    timer: Timer,
    at: Time,
}

impl Started {
    /// Ends the measurement, records it and returns its duration.
    pub fn stop(self) -> Duration {
        let now = self.timer.clock.now();
        let took = now - self.at;
        self.timer.samples.record(now, took);
        took
    }
}

impl Samples {
    pub(super) fn new(window: Option<Duration>) -> Self {
        let series = match window {
            Some(window) => TimeSeries::new(window),
            // Only the latest sample is ever read.
            None => TimeSeries::with_capacity(Duration::ZERO, 0),
        };
        Self { window, series: Mutex::new(series), totals: Mutex::default() }
    }

    fn record(&self, now: Time, took: Duration) {
        let took_ms = took.as_secs_f64() * 1e3;
        self.series.lock().push(now, took_ms);
        let mut totals = self.totals.lock();
        totals.0 += 1;
        totals.1 += took_ms;
    }

    /// Returns the count of all samples ever recorded, and their sum in milliseconds.
    #[cfg(feature = "http")]
    pub(super) fn totals(&self) -> (u64, f64) {
        *self.totals.lock()
    }

    /// Passes each of the timer's snapshot entries to the callback.
    pub(super) fn show(&self, key: &str, now: Time, mut show: impl FnMut(String, f64)) {
        let mut series = self.series.lock();
        let Some((_, latest)) = series.latest() else { return };
        show(key.to_owned(), latest);
        if self.window.is_none() {
            return;
        }
        series.forget(now);
        for (name, value) in series.statistics().iter().flat_map(Statistics::shown) {
            show(format!("{key}/{name}"), value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statistics_cover_the_samples_in_the_window() {
        let samples = Samples::new(Some(Duration::from_secs(60)));
        for second in 0..100 {
            samples.record(Time::from_nanos(second * 1_000_000_000), Duration::from_millis(1));
        }
        let shown = |now: i64| {
            let mut shown = std::collections::BTreeMap::new();
            samples.show("x_ms", Time::from_nanos(now * 1_000_000_000), |key, value| {
                shown.insert(key, value);
            });
            shown
        };
        assert_eq!(shown(99)["x_ms/count"], 61.0);
        assert_eq!(shown(99).len(), 10);
        assert_eq!(shown(500).into_iter().collect::<Vec<_>>(), [("x_ms".to_owned(), 1.0)]);
    }
}
