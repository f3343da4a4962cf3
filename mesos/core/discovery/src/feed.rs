//! The changes of a directory, for readers that keep a copy.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::directory::{Directory, Instance};

/// The number of changes that are kept. A reader that is further behind gets the whole directory.
const CHANGES_MAX: usize = 20_000;

/// What a reader lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Update {
    /// The position to continue from.
    pub position: String,
    /// Whether the instances replace the reader's copy. Otherwise they are its changes, in order.
    pub is_complete: bool,
    /// The instances.
    pub instances: Vec<Instance>,
}

impl Update {
    /// Brings a copy up to date.
    pub fn apply_to(self, directory: &mut Directory) {
        if self.is_complete {
            *directory = Directory::default();
        }
        for instance in self.instances {
            directory.apply(instance);
        }
    }
}

/// A directory with its recent changes.
#[derive(Debug)]
pub struct Feed {
    /// Distinguishes its positions from those of an earlier leader.
    epoch: String,
    directory: Directory,
    /// The number of changes so far.
    revision: u64,
    recent: VecDeque<Instance>,
}

impl Feed {
    /// Returns an empty feed. No other feed may have the same `epoch`.
    pub fn new(epoch: String) -> Self {
        Self { epoch, directory: Directory::default(), revision: 0, recent: VecDeque::new() }
    }

    /// Returns the position of a reader that is up to date.
    pub fn position(&self) -> String {
        format!("{}.{}", self.epoch, self.revision)
    }

    /// Records the current tasks of some instances. Returns whether any have changed.
    pub fn publish(&mut self, instances: Vec<Instance>) -> bool {
        let before = self.revision;
        for instance in instances {
            if !self.directory.apply(instance.clone()) {
                continue;
            }
            if self.recent.len() == CHANGES_MAX {
                self.recent.pop_front();
            }
            self.recent.push_back(instance);
            self.revision += 1;
        }
        self.revision != before
    }

    /// Like [`publish`](Self::publish), and removes all other instances.
    pub fn replace(&mut self, mut instances: Vec<Instance>) -> bool {
        let kept: Directory = instances.iter().cloned().collect();
        for removed in self.directory.instances().filter(|instance| !kept.contains(instance)) {
            instances.push(Instance { tasks: Vec::new(), ..removed.clone() });
        }
        self.publish(instances)
    }

    /// Returns the index in `recent` of the first change after a position.
    fn first_after(&self, position: &str) -> Option<usize> {
        let (epoch, revision) = position.rsplit_once('.')?;
        let missed = self.revision.checked_sub(revision.parse().ok().filter(|_| epoch == self.epoch)?)?;
        self.recent.len().checked_sub(usize::try_from(missed).ok()?)
    }

    /// Returns whether the changes after a position are known.
    pub fn has_changes_after(&self, position: &str) -> bool {
        self.first_after(position).is_some()
    }

    /// Returns the changes after a position, or `None` if they are not known.
    pub fn changes_after(&self, position: &str) -> Option<Update> {
        let first = self.first_after(position)?;
        let instances = self.recent.range(first..).cloned().collect();
        Some(Update { position: self.position(), is_complete: false, instances })
    }

    /// Returns the whole directory.
    pub fn snapshot(&self) -> Update {
        let instances = self.directory.instances().cloned().collect();
        Update { position: self.position(), is_complete: true, instances }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Task;

    fn instance(job: &str, index: u32, serial: u64) -> Instance {
        let task = Task { serial, address: [10, 0, 0, 1].into(), ports: [].into(), is_healthy: true };
        Instance { job: job.to_owned(), index, user: None, tasks: vec![task] }
    }

    #[test]
    fn reader_gets_only_real_changes_and_ends_with_the_same_directory() {
        let mut feed = Feed::new("a".to_owned());
        feed.publish(vec![instance("web", 0, 1), instance("db", 0, 2)]);
        let mut copy = Directory::default();
        feed.snapshot().apply_to(&mut copy);
        let position = feed.position();

        assert!(!feed.publish(vec![instance("web", 0, 1)]));
        assert!(feed.replace(vec![instance("web", 0, 1), instance("web", 1, 3)]));
        let update = feed.changes_after(&position).unwrap();
        assert_eq!(update.instances.len(), 2);
        update.apply_to(&mut copy);
        assert_eq!(copy, feed.directory);
    }

    #[test]
    fn position_of_another_leader_or_of_the_distant_past_is_unknown() {
        let mut feed = Feed::new("a".to_owned());
        feed.publish((0..=CHANGES_MAX as u64).map(|serial| instance("web", 0, serial)).collect());
        for position in ["", "a", "b.5", "a.0", "a.99999999", "a.x"] {
            assert_eq!(feed.changes_after(position), None, "{position}");
        }
        assert_eq!(feed.changes_after("a.1").unwrap().instances.len(), CHANGES_MAX);
    }
}
