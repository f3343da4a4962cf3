//! Sandboxes that have just ended, whose output stays however full the disk is.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use stout::Time;

use super::Schedule;

/// How long the output of a failed task is spared, and that of a task whose outcome is unknown.
pub const FAILURE_SPARED: Duration = Duration::from_secs(3600);

/// How long other output is spared, so that those who follow it get to its end.
pub const SUCCESS_SPARED: Duration = Duration::from_secs(60);

/// The garbage that must not be removed early yet.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Spared {
    until: Schedule,
    /// When each path is removed from a disk that has room.
    deadlines: BTreeMap<PathBuf, Time>,
    untrimmed: BTreeSet<PathBuf>,
}

impl Spared {
    /// Spares a path until a time, and for as long as any path below it, but not beyond its deadline.
    pub fn insert(&mut self, path: PathBuf, until: Time, deadline: Time) {
        let until = self.until.latest_below(&path).map_or(until, |below| below.max(until));
        self.until.insert(path.clone(), until.min(deadline));
        self.untrimmed.insert(path.clone());
        self.deadlines.insert(path, deadline);
    }

    /// Forgets a path, because it is in use again.
    pub fn keep(&mut self, path: &Path) {
        self.until.keep(path);
        self.deadlines.remove(path);
        self.untrimmed.remove(path);
    }

    /// Returns whether `path` is spared.
    pub fn contains(&self, path: &Path) -> bool {
        self.deadlines.contains_key(path)
    }

    /// Returns the number of paths.
    pub fn count(&self) -> usize {
        self.deadlines.len()
    }

    /// Returns when the next path stops being spared.
    pub fn next(&self) -> Option<Time> {
        self.until.next()
    }

    /// Moves the paths that are no longer spared to the schedule.
    pub fn release(&mut self, now: Time, schedule: &mut Schedule) {
        for path in self.until.take_due(now) {
            self.untrimmed.remove(&path);
            if let Some(deadline) = self.deadlines.remove(&path) {
                schedule.insert(path, deadline);
            }
        }
    }

    /// Returns the paths that may still hold more than output. Each is returned once.
    pub fn take_untrimmed(&mut self) -> Vec<PathBuf> {
        std::mem::take(&mut self.untrimmed).into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_is_spared_as_long_as_a_failure_in_it() {
        let at = |seconds| Time::EPOCH + Duration::from_secs(seconds);
        let (mut spared, mut schedule) = (Spared::default(), Schedule::new());
        spared.insert("/f/failed".into(), at(3600), at(9000));
        spared.insert("/f/finished".into(), at(60), at(9000));
        spared.insert("/f".into(), at(60), at(9000));
        spared.insert("/f2".into(), at(60), at(9000));
        spared.insert("/short".into(), at(3600), at(60));
        spared.release(at(60), &mut schedule);
        assert_eq!(schedule.take_due(at(60)), [PathBuf::from("/short")]);
        assert_eq!(schedule.take_due(at(9000)), ["/f/finished", "/f2"].map(PathBuf::from));
        assert_eq!(spared.take_untrimmed(), ["/f", "/f/failed"].map(PathBuf::from));
        assert_eq!(spared.take_untrimmed(), Vec::<PathBuf>::new());
        assert_eq!(spared.next(), Some(at(3600)));
    }
}
