//! The metrics registry.

#[cfg(feature = "http")]
mod kinds;
#[cfg(feature = "http")]
mod shared_snapshot;
mod snapshot;

use std::collections::{BTreeMap, btree_map};
use std::fmt;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::{BoxFuture, FutureExt};
use parking_lot::Mutex;

use super::timer::Samples;
use super::{Counter, Gauge, PullGauge, Timer, rate_limit};
use crate::sync::{Rate, RateLimiter};
use crate::{Clock, Future};

#[cfg(feature = "http")]
pub(crate) use kinds::Kind;

/// The metrics registry of a node. Clones refer to the same registry.
#[derive(Clone)]
pub struct Metrics {
    registry: Arc<Registry>,
}

pub(super) struct Registry {
    clock: Clock,
    sources: Mutex<BTreeMap<String, Source>>,
    limit: Option<RateLimiter>,
    #[cfg(feature = "http")]
    described: Mutex<Vec<super::Described>>,
    /// The pending snapshot that requests to the metrics endpoints are waiting for.
    #[cfg(feature = "http")]
    pending_snapshot: Mutex<Option<Arc<shared_snapshot::PendingSnapshot>>>,
}

/// The source of a metric's value.
#[derive(Clone)]
enum Source {
    Counter(Arc<AtomicU64>),
    Gauge(Arc<AtomicU64>),
    Pull(Arc<dyn Fn() -> Option<f64> + Send + Sync>),
    PullLater(Arc<dyn Fn() -> BoxFuture<'static, Option<f64>> + Send + Sync>),
    Timer(Arc<Samples>),
}

impl Metrics {
    /// Creates an empty registry. Its endpoints are rate limited by the environment variable
    /// `LIBPROCESS_METRICS_SNAPSHOT_ENDPOINT_RATE_LIMIT`, which defaults to two snapshots per second.
    pub fn new(clock: Clock) -> Self {
        Self::with_rate(clock, rate_limit::from_env())
    }

    /// Creates an empty registry whose endpoints take snapshots at no more than `rate`, with a burst of one
    /// period's permits after an idle time. `None` disables the rate limit.
    pub fn with_rate(clock: Clock, rate: Option<Rate>) -> Self {
        let limit = rate.map(|rate| RateLimiter::with_burst(clock.clone(), rate, rate.permits));
        let registry = Registry {
            clock,
            sources: Mutex::default(),
            limit,
            #[cfg(feature = "http")]
            described: Mutex::default(),
            #[cfg(feature = "http")]
            pending_snapshot: Mutex::default(),
        };
        Self { registry: Arc::new(registry) }
    }

    /// Registers a counter with an initial value of 0.
    ///
    /// # Errors
    ///
    /// Returns [`DuplicateMetric`] if the name is already registered.
    pub fn counter(&self, name: impl Into<String>) -> Result<Counter, DuplicateMetric> {
        let value = Arc::new(AtomicU64::new(0));
        let registration = self.register(name.into(), Source::Counter(Arc::clone(&value)))?;
        Ok(Counter::new(value, registration))
    }

    /// Registers a gauge that is set explicitly, with an initial value of 0.
    ///
    /// # Errors
    ///
    /// Returns [`DuplicateMetric`] if the name is already registered.
    pub fn gauge(&self, name: impl Into<String>) -> Result<Gauge, DuplicateMetric> {
        let bits = Arc::new(AtomicU64::new(0f64.to_bits()));
        let registration = self.register(name.into(), Source::Gauge(Arc::clone(&bits)))?;
        Ok(Gauge::new(bits, registration))
    }

    /// Registers a gauge that is computed by a closure. The closure is called for each snapshot and must not
    /// block. It returns an `f64` or an `Option<f64>`; `None` omits the gauge from the snapshot.
    ///
    /// # Errors
    ///
    /// Returns [`DuplicateMetric`] if the name is already registered.
    pub fn pull<V: Into<Option<f64>>>(
        &self,
        name: impl Into<String>,
        value: impl Fn() -> V + Send + Sync + 'static,
    ) -> Result<PullGauge, DuplicateMetric> {
        let value = Arc::new(move || value().into());
        Ok(PullGauge::new(self.register(name.into(), Source::Pull(value))?))
    }

    /// Registers a gauge that is computed asynchronously for each snapshot, for example by querying a
    /// process. The gauge is omitted if the future returns `None` or times out.
    ///
    /// # Errors
    ///
    /// Returns [`DuplicateMetric`] if the name is already registered.
    pub fn pull_later<F>(
        &self,
        name: impl Into<String>,
        value: impl Fn() -> F + Send + Sync + 'static,
    ) -> Result<PullGauge, DuplicateMetric>
    where
        F: std::future::Future<Output: Into<Option<f64>>> + Send + 'static,
    {
        let value = Arc::new(move || value().map(Into::into).boxed());
        Ok(PullGauge::new(self.register(name.into(), Source::PullLater(value))?))
    }

    /// Registers a timer named `NAME_ms`. If `window` is set, snapshots also include statistics over that
    /// window.
    ///
    /// # Errors
    ///
    /// Returns [`DuplicateMetric`] if the name, with the `_ms` suffix, is already registered.
    pub fn timer(&self, name: impl fmt::Display, window: Option<Duration>) -> Result<Timer, DuplicateMetric> {
        let samples = Arc::new(Samples::new(window));
        let registration = self.register(format!("{name}_ms"), Source::Timer(Arc::clone(&samples)))?;
        Ok(Timer::new(self.registry.clock.clone(), samples, registration))
    }

    fn register(&self, key: String, source: Source) -> Result<Registration, DuplicateMetric> {
        match self.registry.sources.lock().entry(key) {
            btree_map::Entry::Occupied(taken) => Err(DuplicateMetric { name: taken.key().clone() }),
            btree_map::Entry::Vacant(free) => {
                let key = free.key().clone();
                free.insert(source);
                Ok(Registration { registry: Arc::downgrade(&self.registry), key })
            }
        }
    }

    /// Waits until the rate limit allows another snapshot, for the built-in endpoints or a replacement for
    /// them.
    pub fn permit(&self) -> Future<()> {
        self.registry.limit.as_ref().map_or_else(|| Future::ready(()), RateLimiter::acquire)
    }
}

impl fmt::Debug for Metrics {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_set().entries(self.registry.sources.lock().keys()).finish()
    }
}

/// A guard that unregisters a metric when dropped.
pub(super) struct Registration {
    registry: Weak<Registry>,
    key: String,
}

impl Registration {
    pub(super) fn key(&self) -> &str {
        &self.key
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        if let Some(registry) = self.registry.upgrade() {
            // A source may itself own metrics, so drop it after releasing the lock to avoid a deadlock.
            let source = registry.sources.lock().remove(&self.key);
            drop(source);
        }
    }
}

/// The error returned when a metric name is already registered.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DuplicateMetric {
    /// The duplicate name.
    pub name: String,
}

impl fmt::Display for DuplicateMetric {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "a metric named '{}' is already registered", self.name)
    }
}

impl std::error::Error for DuplicateMetric {}

#[cfg(test)]
mod tests {
    use super::*;

    fn metrics() -> (Metrics, Clock) {
        let clock = Clock::paused(libprocess_stout::Time::from_nanos(0));
        (Metrics::with_rate(clock.clone(), None), clock)
    }

    #[tokio::test]
    async fn panicking_gauge_does_not_affect_others() {
        let (metrics, _) = metrics();
        let fails = || -> f64 { panic!("on purpose") };
        let _now = metrics.pull("now", fails).unwrap();
        let _later = metrics.pull_later("later", move || async move { fails() }).unwrap();
        let _begins = metrics.pull_later("begins", move || std::future::ready(fails())).unwrap();
        let _well = metrics.pull("well", || 1.0).unwrap();
        let shown = metrics.snapshot(None).await;
        let shown: Vec<_> = shown.into_iter().filter(|(name, _)| !name.starts_with("system/")).collect();
        assert_eq!(shown, [("well".to_owned(), 1.0)]);
    }

    #[tokio::test]
    async fn name_is_released_when_the_last_handle_is_dropped() {
        let (metrics, _) = metrics();
        let gauge = metrics.gauge("x").unwrap();
        let clone = gauge.clone();
        drop(gauge);
        let error = metrics.counter("x").unwrap_err();
        assert_eq!(error.to_string(), "a metric named 'x' is already registered");
        clone.set(2.5);
        clone.add(-1.0);
        assert_eq!(metrics.snapshot(None).await["x"], 1.5);
        drop(clone);
        assert!(metrics.counter("x").is_ok());
    }

    #[tokio::test]
    async fn failing_gauge_is_omitted() {
        let (metrics, _) = metrics();
        let _none = metrics.pull("none", || None).unwrap();
        let _nan = metrics.pull("nan", || f64::NAN).unwrap();
        let _failed = metrics.pull_later("failed", || async { None }).unwrap();
        let _fine = metrics.pull_later("fine", || async { 1.0 }).unwrap();
        let snapshot = metrics.snapshot(None).await;
        assert_eq!(snapshot.get("fine"), Some(&1.0));
        for name in ["none", "nan", "failed"] {
            assert!(!snapshot.contains_key(name), "{name}");
        }
    }

    #[tokio::test]
    async fn slow_gauge_is_omitted_after_the_timeout() {
        let (metrics, clock) = metrics();
        let _late = metrics.pull_later("late", std::future::pending::<f64>).unwrap();
        let _fine = metrics.pull_later("fine", || async { 1.0 }).unwrap();
        let snapshot = tokio::spawn({
            let metrics = metrics.clone();
            async move { metrics.snapshot(Some(Duration::from_millis(10))).await }
        });
        while !snapshot.is_finished() {
            tokio::task::yield_now().await;
            clock.advance(Duration::from_millis(10)).await;
        }
        let snapshot = snapshot.await.unwrap();
        assert!(snapshot.contains_key("fine") && !snapshot.contains_key("late"));
    }

    #[tokio::test]
    async fn timer_statistics_require_two_samples() {
        let (metrics, clock) = metrics();
        let timer = metrics.timer("run", Some(Duration::from_secs(3600))).unwrap();
        let plain = metrics.timer("plain", None).unwrap();
        assert!(!metrics.snapshot(None).await.contains_key("run_ms"));
        let started = timer.start();
        clock.advance(Duration::from_millis(250)).await;
        assert_eq!(started.stop(), Duration::from_millis(250));
        let snapshot = metrics.snapshot(None).await;
        assert_eq!(snapshot["run_ms"], 250.0);
        assert!(!snapshot.contains_key("run_ms/count"));
        timer.record(Duration::from_millis(750));
        plain.record(Duration::from_millis(1));
        plain.record(Duration::from_millis(2));
        let snapshot = metrics.snapshot(None).await;
        let expected =
            [("run_ms", 750.0), ("run_ms/count", 2.0), ("run_ms/min", 250.0), ("run_ms/p50", 500.0)];
        for (key, value) in expected {
            assert_eq!(snapshot[key], value, "{key}");
        }
        for statistic in ["max", "p90", "p95", "p99", "p999", "p9999"] {
            assert!(snapshot.contains_key(&format!("run_ms/{statistic}")), "{statistic}");
        }
        assert_eq!(snapshot["plain_ms"], 2.0);
        assert!(!snapshot.contains_key("plain_ms/count"));
    }

    #[tokio::test]
    async fn every_snapshot_includes_system_metrics() {
        let (metrics, _) = metrics();
        let snapshot = metrics.snapshot(None).await;
        let names =
            ["cpus_total", "load_1min", "load_5min", "load_15min", "mem_total_bytes", "mem_free_bytes"];
        for name in names {
            assert!(snapshot.contains_key(&format!("system/{name}")), "{name}");
        }
    }
}
