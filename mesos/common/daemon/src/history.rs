//! How some metrics were in the last hour, for those who look only now.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process};
use stout::Time;

/// The time between two looks at the metrics.
const INTERVAL: Duration = Duration::from_secs(10);

/// How many looks are remembered: those of an hour.
const SAMPLES_MAX: usize = 360;

/// Remembers some metrics of a node. Clones are the same.
#[derive(Clone, Debug)]
pub struct History {
    pid: Pid<HistoryProcess>,
    names: &'static [&'static str],
}

/// The metrics at one time.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// When that was.
    pub at: Time,
    /// The numbers, in the order of [`History::names`]; NaN for what was not there.
    pub values: Vec<f64>,
}

impl History {
    /// Begins to remember the metrics with these names.
    #[must_use]
    pub fn start(node: &Node, names: &'static [&'static str]) -> Self {
        Self { pid: node.spawn(HistoryProcess { names, samples: VecDeque::new() }), names }
    }

    /// What is remembered.
    #[must_use]
    pub fn names(&self) -> &'static [&'static str] {
        self.names
    }

    /// All that is remembered, oldest first. The future fails only when the process is gone.
    pub fn samples(&self) -> Future<Vec<Sample>> {
        self.pid.ask(|history, _cx| history.samples.iter().cloned().collect())
    }

    /// Ends it.
    pub fn stop(&self) {
        self.pid.terminate();
    }
}

/// The process that looks at the metrics.
#[derive(Debug)]
pub struct HistoryProcess {
    names: &'static [&'static str],
    samples: VecDeque<Sample>,
}

impl HistoryProcess {
    fn look(&mut self, cx: &mut Context<Self>) {
        let (metrics, names) = (cx.node().metrics().clone(), self.names);
        cx.run(async move { metrics.snapshot_of(names, Some(INTERVAL)).await }, |history, cx, snapshot| {
            let value = |name: &&str| snapshot.get(*name).copied().unwrap_or(f64::NAN);
            let sample = Sample { at: cx.now(), values: history.names.iter().map(value).collect() };
            history.samples.push_back(sample);
            if history.samples.len() > SAMPLES_MAX {
                history.samples.pop_front();
            }
            cx.delay(INTERVAL, Self::look);
        });
    }
}

impl Process for HistoryProcess {
    const ID_PREFIX: &'static str = "history";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.delay(INTERVAL, Self::look);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use libprocess::Clock;

    #[tokio::test]
    async fn last_hour_is_remembered() {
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
