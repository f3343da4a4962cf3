//! The numbers of all metrics at one time.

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

/// How long a snapshot waits for gauges when nobody says how long.
const GAUGE_WAIT_MAX: Duration = Duration::from_secs(30);

/// Numbers that are being collected, for any number of those who wait for them.
pub(super) struct Snapshot {
    clock: Clock,
    numbers: Arc<Mutex<BTreeMap<String, f64>>>,
    /// Ready when the last gauge has its number, if there are some that need time.
    late: Option<Shared<BoxFuture<'static, ()>>>,
}

impl Snapshot {
    /// All numbers that are there in time, by name.
    pub(super) async fn numbers(&self, timeout: Option<Duration>) -> BTreeMap<String, f64> {
        if let Some(late) = &self.late {
            // The gauges that are late are left out.
            let _ = self.clock.timeout(timeout.unwrap_or(GAUGE_WAIT_MAX), late.clone()).await;
        }
        let numbers = self.numbers.lock();
        numbers
            .iter()
            .filter(|(_, value)| value.is_finite())
            .map(|(name, value)| (name.clone(), *value))
            .collect()
    }
}

impl Metrics {
    /// All metrics by name, with those about the machine (`system/...`).
    ///
    /// Gauges that fail, have no finite number, or are not there after `timeout` (30 seconds, unless
    /// given) are left out.
    pub async fn snapshot(&self, timeout: Option<Duration>) -> BTreeMap<String, f64> {
        self.begin_snapshot().numbers(timeout).await
    }

    /// The same of the metrics that were registered under these names: no other gauge is asked for its number.
    pub async fn snapshot_of(&self, names: &[&str], timeout: Option<Duration>) -> BTreeMap<String, f64> {
        let source =
            |name: &&str| Some(((*name).to_owned(), self.registry.sources.lock().get(*name)?.clone()));
        let sources = names.iter().filter_map(source).collect();
        self.collect(sources, BTreeMap::new()).numbers(timeout).await
    }

    pub(super) fn begin_snapshot(&self) -> Snapshot {
        let sources = self.registry.sources.lock().clone();
        self.collect(sources, BTreeMap::from_iter(system::gauges()))
    }

    /// Begins to add the numbers of these to those that are known.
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
        let numbers = Arc::new(Mutex::new(shown));
        let late = (!later.is_empty()).then(|| {
            let numbers = Arc::clone(&numbers);
            let arrive = later.for_each(move |value| {
                numbers.lock().extend(value);
                std::future::ready(())
            });
            arrive.boxed().shared()
        });
        Snapshot { clock: registry.clock.clone(), numbers, late }
    }
}

/// A gauge that panics has no number, and takes none away from the others.
fn panicked(name: &str, panic: &str) -> Option<f64> {
    warn!(name, panic, "a gauge panicked");
    None
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn snapshot_of_some_has_no_others() {
        let node = crate::Node::builder().start().await.unwrap();
        let _gauges = ["a", "b"].map(|name| node.metrics().pull(name, || 1.0).unwrap());
        assert_eq!(node.metrics().snapshot_of(&["a", "c"], None).await, [("a".to_owned(), 1.0)].into());
    }
}
