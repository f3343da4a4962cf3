//! When to measure each container, so that measuring takes about a hundredth of a core in total.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::footprint::Footprint;
use stout::Time;

/// The time that it takes to measure one file.
const FILE_COST: Duration = Duration::from_micros(5);

/// The time between measurements, as a multiple of the time that they take.
const REST: f64 = 100.0;

/// Returns how long it takes to measure this many files.
pub fn time_to_count(files: u64) -> Duration {
    FILE_COST.mul_f64(files as f64)
}

/// The latest measurement of each container.
#[derive(Debug, Clone, PartialEq)]
pub struct Pace {
    interval: Duration,
    latest: BTreeMap<String, Measurement>,
}

#[derive(Debug, Clone, PartialEq)]
struct Measurement {
    time: Time,
    sandboxes: Footprint,
    /// These include the files of the volumes.
    files: u64,
}

impl Pace {
    /// Creates a pace at which no container is measured more often than every `interval`.
    pub fn new(interval: Duration) -> Self {
        Self { interval, latest: BTreeMap::new() }
    }

    /// Records a measurement, for which `files` were counted.
    pub fn measured(&mut self, container: String, time: Time, sandboxes: Footprint, files: u64) {
        self.latest.insert(container, Measurement { time, sandboxes, files });
    }

    /// Returns what the sandboxes of each container used when they were last measured.
    pub fn sandboxes(&self) -> BTreeMap<String, Footprint> {
        self.latest.iter().map(|(container, it)| (container.clone(), it.sandboxes)).collect()
    }

    /// Returns whether a container under suspicion is due. Its measurements may take a tenth of a core.
    pub fn is_suspect_due(&self, container: &str, now: Time) -> bool {
        self.latest.get(container).is_none_or(|it| now >= it.time + time_to_count(it.files) * 10)
    }

    /// Returns those of the live containers that are due, and forgets all others.
    ///
    /// A container's wait grows with the square root of its files. That keeps to the total, and one container with
    /// millions of files hardly delays the small ones.
    pub fn due(&mut self, live: &BTreeSet<String>, now: Time) -> Vec<String> {
        self.latest.retain(|container, _| live.contains(container));
        let weight = |it: &Measurement| (it.files as f64).sqrt();
        let total: f64 = self.latest.values().map(weight).sum();
        let wait = |it: &Measurement| FILE_COST.mul_f64(REST * weight(it) * total).max(self.interval);
        let is_due =
            |container: &&String| self.latest.get(*container).is_none_or(|it| now >= it.time + wait(it));
        live.iter().filter(is_due).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: Duration = Duration::from_secs(15);
    const DAY: Duration = Duration::from_secs(24 * 3600);

    /// Returns how often each container is measured in a day, and the share of a core that this takes.
    fn day(files: &[u64]) -> (Vec<u32>, f64) {
        let (mut pace, mut counts, mut spent) = (Pace::new(INTERVAL), vec![0; files.len()], Duration::ZERO);
        let live: BTreeSet<String> = (0..files.len()).map(|index| index.to_string()).collect();
        for tick in 0..DAY.as_secs() / INTERVAL.as_secs() {
            let now = Time::EPOCH + INTERVAL * tick as u32;
            for container in pace.due(&live, now) {
                let index: usize = container.parse().unwrap();
                counts[index] += 1;
                spent += time_to_count(files[index]);
                pace.measured(container, now, Footprint::default(), files[index]);
            }
        }
        (counts, spent.div_duration_f64(DAY))
    }

    #[test]
    fn few_files_are_measured_at_every_interval() {
        assert_eq!(day(&[100, 1000]).0, [5760, 5760]);
    }

    #[test]
    fn many_files_take_a_hundredth_of_a_core() {
        for files in [&[10_000; 10][..], &[100_000], &[1, 100, 10_000, 1_000_000]] {
            let (_, share) = day(files);
            assert!((0.008..0.0105).contains(&share), "{files:?}: {share}");
        }
    }

    #[test]
    fn huge_container_does_not_delay_a_small_one() {
        assert_eq!(day(&[10, 10_000_000]).0[0], 5760);
    }
}
