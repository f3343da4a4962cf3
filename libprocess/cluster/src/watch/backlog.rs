//! The states that wait for one reader. This module has no clock or I/O.

use std::collections::VecDeque;

use bytes::Bytes;
use libprocess::remote::AskError;

const STATES_MAX: usize = 1024;
const BYTES_MAX: usize = 1 << 20;

/// Identifies a state of a key, whatever its encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    /// The time of the first revision, which differs after a deletion.
    pub(crate) since: i64,
    pub(crate) revision: u64,
}

/// An encoded state of a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Snapshot {
    pub(crate) position: Position,
    /// The version of the state's type.
    pub(crate) version: u32,
    pub(crate) state: Bytes,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Notice {
    Changed(Snapshot),
    /// Changes may go unreported from here on.
    Interrupted(AskError),
}

/// Beyond its limits, it drops the oldest states, but never the latest.
#[derive(Debug, Default)]
pub(super) struct Backlog {
    states: VecDeque<Snapshot>,
    bytes: usize,
    /// It comes after the states, and a later state supersedes it.
    interruption: Option<AskError>,
}

impl Position {
    /// Returns the number of revisions between two positions. Of a deleted key, only the new ones can be counted.
    pub(super) fn missed_since(self, previous: Self) -> u64 {
        if self.since == previous.since || previous.revision == 0 {
            self.revision.saturating_sub(previous.revision).saturating_sub(1)
        } else {
            self.revision
        }
    }
}

impl Backlog {
    pub(super) fn push(&mut self, notice: Notice) {
        match notice {
            Notice::Interrupted(error) => self.interruption = Some(error),
            Notice::Changed(snapshot) => {
                self.interruption = None;
                self.bytes += snapshot.state.len();
                self.states.push_back(snapshot);
                while self.states.len() > STATES_MAX || self.states.len() > 1 && self.bytes > BYTES_MAX {
                    self.pop();
                }
            }
        }
    }

    pub(super) fn pop(&mut self) -> Option<Notice> {
        let Some(snapshot) = self.states.pop_front() else {
            return self.interruption.take().map(Notice::Interrupted);
        };
        self.bytes -= snapshot.state.len();
        Some(Notice::Changed(snapshot))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.states.is_empty() && self.interruption.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(revision: u64, bytes: usize) -> Snapshot {
        Snapshot { position: Position { since: 1, revision }, version: 1, state: vec![0; bytes].into() }
    }

    #[test]
    fn latest_state_is_kept_however_large_it_is() {
        let mut backlog = Backlog::default();
        backlog.push(Notice::Changed(state(1, 1)));
        backlog.push(Notice::Changed(state(2, 2 * BYTES_MAX)));
        backlog.push(Notice::Interrupted(AskError::Timeout));
        assert!(backlog.pop() == Some(Notice::Changed(state(2, 2 * BYTES_MAX))));
        assert_eq!([backlog.pop(), backlog.pop()], [Some(Notice::Interrupted(AskError::Timeout)), None]);
    }

    #[test]
    fn gap_is_counted_also_across_a_deletion() {
        let at = |(since, revision)| Position { since, revision };
        let previous = [(2, 4), (2, 1), (0, 0), (1, 5), (1, 9)];
        assert_eq!(previous.map(|previous| at((2, 5)).missed_since(at(previous))), [0, 3, 4, 5, 5]);
    }
}
