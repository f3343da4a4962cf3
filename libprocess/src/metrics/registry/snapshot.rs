//! Point-in-time snapshots of all metrics.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::future::{BoxFuture, FutureExt, Shared};
use futures::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tracing::warn;

use super::{Metrics, Source};
use crate::metrics::system;
use crate::{Clock, panic};

/// The default timeout for asynchronous gauges.
const GAUGE_WAIT_MAX: Duration = Duration::from_secs(30);

/// A snapshot that is being collected. Any number of callers can wait for it.
pub(super) struct Snapshot {
    clock: Clock,
    values: Arc<Mutex<BTreeMap<String, f64>>>,
    /// Completes when all asynchronous gauges have; `None` if there are none.
    late: Option<Shared<BoxFuture<'static, ()>>>,
}

impl Snapshot {
    /// Returns the values that are available within the timeout, by name.
    pub(super) async fn values(&self, timeout: Option<Duration>) -> BTreeMap<String, f64> {
        if let Some(late) = &self.late {
            // Gauges that time out are omitted.
            let _ = self.clock.timeout(timeout.unwrap_or(GAUGE_WAIT_MAX), late.clone()).await;
        }
        let values = self.values.lock();
        values
            .iter()
            .filter(|(_, value)| value.is_finite())
            .map(|(name, value)| (name.clone(), *value))
            .collect()
    }
}

impl Metrics {
    /// Returns the values of all metrics by name, including the system metrics (`system/...`).
    ///
    /// Gauges are omitted if they fail, have no finite value, or do not complete within `timeout` (30 seconds
    /// by default).
    pub async fn snapshot(&self, timeout: Option<Duration>) -> BTreeMap<String, f64> {
        self.begin_snapshot().values(timeout).await
    }

    /// Like [`Metrics::snapshot`], but only for the metrics registered under `names`. No other gauge is
    /// evaluated.
    pub async fn snapshot_of(&self, names: &[&str], timeout: Option<Duration>) -> BTreeMap<String, f64> {
        let source =
            |name: &&str| Some(((*name).to_owned(), self.registry.sources.lock().get(*name)?.clone()));
        let sources = names.iter().filter_map(source).collect();
        self.collect(sources, BTreeMap::new()).values(timeout).await
    }

    pub(super) fn begin_snapshot(&self) -> Snapshot {
        let sources = self.registry.sources.lock().clone();
        self.collect(sources, BTreeMap::from_iter(system::gauges()))
    }

    /// Starts collecting the values of `sources` into the given map.
    fn collect(&self, sources: BTreeMap<String, Source>, mut shown: BTreeMap<String, f64>) -> Snapshot {
        let registry = &self.registry;
        let now = registry.clock.now();
        let later = FuturesUnordered::new();
        for (key, source) in sources {
            match source {
                Source::Counter(value) => {
                    shown.insert(key, value.load(Ordering::Relaxed) as f64);
                }
                Source::Gauge(bits) => {
                    shown.insert(key, f64::from_bits(bits.load(Ordering::Relaxed)));
                }
                Source::Pull(value) => {
                    let value = panic::catch(|| value()).unwrap_or_else(|panic| panicked(&key, panic.text()));
                    shown.extend(value.map(|value| (key, value)));
                }
                Source::PullLater(value) => {
                    later.push(async move {
                        let value = panic::catch_async(async move { value().await }).await;
                        let value = value.unwrap_or_else(|panic| panicked(&key, panic.text()));
                        value.map(|value| (key, value))
                    });
                }
                Source::Timer(samples) => samples.show(&key, now, |key, value| {
                    shown.insert(key, value);
                }),
            }
        }
        let values = Arc::new(Mutex::new(shown));
        let late = (!later.is_empty()).then(|| {
            let values = Arc::clone(&values);
            let arrive = later.for_each(move |value| {
                values.lock().extend(value);
                std::future::ready(())
            });
            arrive.boxed().shared()
        });
        Snapshot { clock: registry.clock.clone(), values, late }
    }
}

/// Logs the panic of a gauge, which is omitted without affecting the others.
fn panicked(name: &str, panic: &str) -> Option<f64> {
    warn!(name, panic, "gauge panicked");
    None
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn snapshot_of_returns_only_the_named_metrics() {
        let node = crate::Node::builder().start().await.unwrap();
        let _gauges = ["a", "b"].map(|name| node.metrics().pull(name, || 1.0).unwrap());
        assert_eq!(node.metrics().snapshot_of(&["a", "c"], None).await, [("a".to_owned(), 1.0)].into());
    }
}
