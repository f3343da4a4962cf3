//! One hour of history for selected metrics, so that clients that have just connected can see recent values.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process};
use stout::Time;

/// Interval between samples.
const INTERVAL: Duration = Duration::from_secs(10);

/// Number of samples kept: one hour's worth.
const SAMPLES_MAX: usize = 360;

/// A handle to the recorded history of selected node metrics. Clones share the same history.
#[derive(Clone, Debug)]
pub struct History {
    pid: Pid<HistoryProcess>,
    names: &'static [&'static str],
}

/// The values of the metrics at one point in time.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// The time of the sample.
    pub at: Time,
    /// The values, in the order of [`History::names`]. A missing metric is NaN.
    pub values: Vec<f64>,
}

impl History {
    /// Starts recording the metrics with these names.
    #[must_use]
    pub fn start(node: &Node, names: &'static [&'static str]) -> Self {
        Self { pid: node.spawn(HistoryProcess { names, samples: VecDeque::new() }), names }
    }

    /// Returns the names of the recorded metrics.
    #[must_use]
    pub fn names(&self) -> &'static [&'static str] {
        self.names
    }

    /// Returns all samples, oldest first. The future fails only if the process has terminated.
    pub fn samples(&self) -> Future<Vec<Sample>> {
        self.pid.ask(|history, _cx| history.samples.iter().cloned().collect())
    }

    /// Stops recording.
    pub fn stop(&self) {
        self.pid.terminate();
    }
}

/// The actor that samples the metrics.
#[derive(Debug)]
pub struct HistoryProcess {
    names: &'static [&'static str],
    samples: VecDeque<Sample>,
}

impl HistoryProcess {
    fn sample(&mut self, cx: &mut Context<Self>) {
        let (metrics, names) = (cx.node().metrics().clone(), self.names);
        cx.spawn(async move { metrics.snapshot_of(names, Some(INTERVAL)).await }, |history, cx, snapshot| {
            let value = |name: &&str| snapshot.get(*name).copied().unwrap_or(f64::NAN);
            let sample = Sample { at: cx.now(), values: history.names.iter().map(value).collect() };
            history.samples.push_back(sample);
            if history.samples.len() > SAMPLES_MAX {
                history.samples.pop_front();
            }
            cx.delay(INTERVAL, Self::sample);
        });
    }
}

impl Process for HistoryProcess {
    const ID_PREFIX: &'static str = "history";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.delay(INTERVAL, Self::sample);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use libprocess::Clock;

    #[tokio::test]
    async fn history_keeps_the_last_hour() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        let gauge = node.metrics().gauge("load").unwrap();
        let history = History::start(&node, &["load", "none"]);
        for second in 0..400 {
            gauge.set(f64::from(second));
            clock.advance(INTERVAL).await;
        }
        let samples = history.samples().await.unwrap();
        assert_eq!(samples.len(), SAMPLES_MAX);
        let last = samples.last().unwrap();
        assert_eq!((last.at, last.values[0]), (Time::EPOCH + 400 * INTERVAL, 399.0));
        assert!(last.values[1].is_nan());
        node.shutdown().await;
    }
}
