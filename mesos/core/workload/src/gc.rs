//! The garbage collection schedule for executor directories.

mod spared;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

pub use spared::{FAILURE_SPARED, SUCCESS_SPARED, Spared};
use stout::Time;

/// Returns the maximum age of unused directories: the configured delay, reduced as the disk fills up.
///
/// `usage` is the used fraction of the disk, from 0 to 1, and `headroom` is the fraction to keep free.
pub fn max_age(delay: Duration, headroom: f64, usage: f64) -> Duration {
    let part = (1.0 - headroom - usage).clamp(0.0, 1.0);
    // If disk usage cannot be measured (NaN), do not remove anything early.
    if part.is_nan() { delay } else { delay.mul_f64(part) }
}

/// Paths scheduled for removal, with their deadlines.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Schedule {
    due: BTreeMap<Arc<Path>, Time>,
    order: BTreeSet<(Time, Arc<Path>)>,
}

impl Schedule {
    /// Creates an empty schedule.
    pub fn new() -> Self {
        Schedule::default()
    }

    /// Schedules `path` for removal at `time`, replacing any previous entry.
    pub fn insert(&mut self, path: PathBuf, time: Time) {
        self.keep(&path);
        let path = Arc::<Path>::from(path);
        self.due.insert(Arc::clone(&path), time);
        self.order.insert((time, path));
    }

    /// Cancels the removal of `path`. Returns whether it was scheduled.
    pub fn keep(&mut self, path: &Path) -> bool {
        self.due.remove_entry(path).is_some_and(|(path, time)| self.order.remove(&(time, path)))
    }

    /// Returns whether `path` is scheduled.
    pub fn contains(&self, path: &Path) -> bool {
        self.due.contains_key(path)
    }

    /// Returns the earliest deadline.
    pub fn next(&self) -> Option<Time> {
        self.order.first().map(|(time, _)| *time)
    }

    /// Returns the latest deadline of the paths below `directory`.
    fn latest_below(&self, directory: &Path) -> Option<Time> {
        let following = self.due.range::<Path, _>((Bound::Excluded(directory), Bound::Unbounded));
        following.take_while(|(path, _)| path.starts_with(directory)).map(|(_, time)| *time).max()
    }

    /// Returns the number of scheduled paths.
    pub fn len(&self) -> usize {
        self.due.len()
    }

    /// Returns whether the schedule is empty.
    pub fn is_empty(&self) -> bool {
        self.due.is_empty()
    }

    /// Removes and returns the paths that are due, deepest first, so that a directory comes after its
    /// contents.
    pub fn take_due(&mut self, now: Time) -> Vec<PathBuf> {
        let due = self.order.iter().take_while(|(time, _)| *time <= now);
        let mut taken: Vec<PathBuf> = due.map(|(_, path)| path.to_path_buf()).collect();
        for path in &taken {
            self.keep(path);
        }
        taken.sort_by_cached_key(|path| std::cmp::Reverse(path.components().count()));
        taken
    }

    /// Removes and returns the `count` paths that are due last, with the earliest of their deadlines.
    pub fn take_last(&mut self, count: usize) -> Option<(Time, Vec<PathBuf>)> {
        let last = self.order.iter().rev().take(count);
        let (times, paths): (Vec<Time>, Vec<PathBuf>) =
            last.map(|(time, path)| (*time, path.to_path_buf())).unzip();
        for path in &paths {
            self.keep(path);
        }
        Some((*times.last()?, paths))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WEEK: Duration = Duration::from_secs(7 * 24 * 3600);

    #[test]
    fn max_age_decreases_with_disk_usage() {
        for (headroom, usage, expected) in [
            (0.1, 0.0, 0.9),
            (0.1, 0.5, 0.4),
            (0.1, 0.9, 0.0),
            (0.1, 1.0, 0.0),
            (0.0, 0.0, 1.0),
            (0.5, 0.9, 0.0),
        ] {
            let age = max_age(WEEK, headroom, usage).as_secs_f64();
            assert!((age - WEEK.as_secs_f64() * expected).abs() < 1.0, "{headroom} {usage}: {age}");
        }
        assert_eq!(max_age(WEEK, 0.1, f64::NAN), WEEK);
    }

    #[test]
    fn due_paths_are_returned_once_and_deepest_first() {
        let mut schedule = Schedule::new();
        let at = |secs| Time::EPOCH + Duration::from_secs(secs);
        schedule.insert("/w/f".into(), at(10));
        schedule.insert("/w/f/e/r".into(), at(10));
        schedule.insert("/w/g".into(), at(20));
        schedule.insert("/w/h".into(), at(5));
        assert!(schedule.keep(Path::new("/w/h")));
        assert!(!schedule.keep(Path::new("/w/h")));
        assert_eq!(schedule.next(), Some(at(10)));
        assert_eq!(schedule.take_due(at(9)), Vec::<PathBuf>::new());
        assert_eq!(schedule.take_due(at(10)), [PathBuf::from("/w/f/e/r"), "/w/f".into()]);
        assert_eq!(schedule.take_due(at(20)), [PathBuf::from("/w/g")]);
        assert!(schedule.is_empty());
    }

    #[test]
    fn last_paths_are_taken_by_their_current_deadlines() {
        let mut schedule = Schedule::new();
        let at = |secs| Time::EPOCH + Duration::from_secs(secs);
        for (path, secs) in [("/a", 1), ("/b", 2), ("/c", 3), ("/a", 4)] {
            schedule.insert(path.into(), at(secs));
        }
        assert_eq!(schedule.take_last(2), Some((at(3), vec!["/a".into(), "/c".into()])));
        assert_eq!((schedule.len(), schedule.next()), (1, Some(at(2))));
    }
}
