//! What is stored for a key. This module has no clock or I/O.
//!
//! A record of format 1 has two lines of JSON: a [`Header`], and the state.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::state::RECORD_BYTES_MAX;
use crate::watch::{Position, Snapshot};

const FORMAT: u32 = 1;
const REMINDERS_MAX: usize = 1000;

/// The limits, in milliseconds, on the delay of reminders that could not be handled.
const POSTPONEMENT_MIN: i64 = 10_000;
const POSTPONEMENT_MAX: i64 = 300_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Record {
    header: Header,
    state: Bytes,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Header {
    format: u32,
    /// The version of the state's type.
    version: u32,
    /// The number of changes of the state so far.
    revision: u64,
    /// The time of the first, in milliseconds since the Unix epoch, or 0.
    since: i64,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    reminders: BTreeMap<String, Reminder>,
}

/// Times are in milliseconds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Reminder {
    /// Since the Unix epoch.
    pub(super) due: i64,
    /// It is positive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) period: Option<i64>,
    /// The name of the request.
    pub(super) request: String,
    /// Its JSON.
    pub(super) payload: String,
}

/// Sets or cancels the reminder with a name.
pub(super) type Edit = (String, Option<Reminder>);

#[derive(Debug, thiserror::Error)]
pub(super) enum RecordError {
    #[error("the stored record is damaged: {0}")]
    Damaged(#[from] serde_json::Error),
    #[error("the stored record has format {0}, which needs a later release of libprocess-cluster")]
    Format(u32),
    #[error("the state and the reminders have {0} bytes, which exceeds the limit of {RECORD_BYTES_MAX}")]
    TooLarge(usize),
    #[error("a key may have at most {REMINDERS_MAX} reminders")]
    TooManyReminders,
}

impl Reminder {
    /// Returns what remains after it has fired at `now`. Periods that have passed meanwhile are skipped.
    pub(super) fn after_firing(&self, now: i64) -> Option<Self> {
        let period = self.period?.max(1);
        let late = now.saturating_sub(self.due).max(0);
        let due = self.due.saturating_add(late - late % period).saturating_add(period);
        Some(Self { due, ..self.clone() })
    }
}

impl Record {
    pub(super) fn new(version: u32, state: Bytes) -> Self {
        Self {
            header: Header { format: FORMAT, version, revision: 0, since: 0, reminders: BTreeMap::new() },
            state,
        }
    }

    pub(super) fn decode(mut bytes: Bytes) -> Result<Self, RecordError> {
        let line = bytes.iter().position(|byte| *byte == b'\n').map_or(bytes.len(), |end| end + 1);
        let header: Header = serde_json::from_slice(&bytes.split_to(line))?;
        if header.format != FORMAT {
            return Err(RecordError::Format(header.format));
        }
        Ok(Self { header, state: bytes })
    }

    pub(super) fn encode(&self) -> Result<Bytes, RecordError> {
        if self.header.reminders.len() > REMINDERS_MAX {
            return Err(RecordError::TooManyReminders);
        }
        let mut bytes = Vec::with_capacity(self.state.len() + 64);
        serde_json::to_writer(&mut bytes, &self.header)?;
        bytes.push(b'\n');
        bytes.extend_from_slice(&self.state);
        if bytes.len() > RECORD_BYTES_MAX {
            return Err(RecordError::TooLarge(bytes.len()));
        }
        Ok(bytes.into())
    }

    /// Replaces the JSON by another of the same state.
    pub(super) fn restate(&mut self, version: u32, state: Bytes) {
        self.header.version = version;
        self.state = state;
    }

    pub(super) fn state(&self) -> &Bytes {
        &self.state
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        let Header { version, revision, since, .. } = self.header;
        Snapshot { position: Position { since, revision }, version, state: self.state.clone() }
    }

    /// Returns the record after a turn, or `None` if that has changed nothing.
    pub(super) fn after(&self, state: Bytes, edits: Vec<Edit>, now: i64) -> Option<Self> {
        let is_same_state = state == self.state;
        if is_same_state && edits.is_empty() {
            return None;
        }
        let mut header = self.header.clone();
        if !is_same_state {
            header.since = if header.revision == 0 { now } else { header.since };
            header.revision = header.revision.saturating_add(1);
        }
        for (name, reminder) in edits {
            match reminder {
                Some(reminder) => header.reminders.insert(name, reminder),
                None => header.reminders.remove(&name),
            };
        }
        (header != self.header).then_some(Self { header, state })
    }

    pub(super) fn next_due(&self) -> Option<i64> {
        self.header.reminders.values().map(|reminder| reminder.due).min()
    }

    /// Returns the oldest reminder that is due, with its name.
    pub(super) fn first_due(&self, now: i64) -> Option<(String, Reminder)> {
        let (name, reminder) = self.header.reminders.iter().min_by_key(|(_, reminder)| reminder.due)?;
        (reminder.due <= now).then(|| (name.clone(), reminder.clone()))
    }

    /// Returns the record in which a reminder lets the others go first.
    pub(super) fn with_postponed(&self, name: String, now: i64) -> Option<Self> {
        let reminder = self.header.reminders.get(&name)?.clone();
        let later = Reminder { due: now.saturating_add(POSTPONEMENT_MIN), ..reminder };
        self.after(self.state.clone(), vec![(name, Some(later))], now)
    }

    /// If a reminder is due, returns when to try again to load the record. The delay grows with its lateness.
    pub(super) fn next_attempt(&self, now: i64) -> Option<i64> {
        let late = now.saturating_sub(self.next_due().filter(|due| *due <= now)?);
        Some(now.saturating_add(late.clamp(POSTPONEMENT_MIN, POSTPONEMENT_MAX)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reminder(due: i64, period: Option<i64>) -> Reminder {
        Reminder { due, period, request: "Close".to_owned(), payload: "null".to_owned() }
    }

    #[test]
    fn format_1_is_read_and_written() {
        let stored = concat!(
            r#"{"format":1,"version":2,"revision":1,"since":3,"reminders":{"a":{"due":9,"period":5,"#,
            r#""request":"Close","payload":"null"},"b":{"due":7,"request":"Close","payload":"null"}}}"#,
            "\n[1]"
        );
        let edits = vec![("a".into(), Some(reminder(9, Some(5)))), ("b".into(), Some(reminder(7, None)))];
        let record = Record::new(2, "[]".into()).after("[1]".into(), edits, 3).unwrap();
        assert_eq!(record.encode().unwrap(), stored);
        assert_eq!(Record::decode(stored.into()).unwrap(), record);
        assert_eq!([6, 9].map(|now| record.first_due(now)), [None, Some(("b".into(), reminder(7, None)))]);
    }

    #[test]
    fn damaged_record_and_later_format_are_refused() {
        assert!(matches!(Record::decode("".into()), Err(RecordError::Damaged(_))));
        let later = "{\"format\":2,\"version\":1,\"revision\":0,\"since\":0}\n1";
        assert!(matches!(Record::decode(later.into()), Err(RecordError::Format(2))));
    }

    #[test]
    fn only_a_change_of_the_state_counts_as_a_revision() {
        let record = Record::new(1, "0".into());
        assert_eq!(record.after("0".into(), vec![("absent".into(), None)], 0), None);
        let reminded = record.after("0".into(), vec![("a".into(), Some(reminder(1, None)))], 0).unwrap();
        assert_eq!(reminded.snapshot().position.revision, 0);
        assert_eq!(reminded.after("1".into(), Vec::new(), 0).unwrap().snapshot().position.revision, 1);
    }

    #[test]
    fn periodic_reminder_keeps_its_phase_and_skips_what_has_passed() {
        let next = |now| reminder(100, Some(10)).after_firing(now).map(|it| it.due);
        assert_eq!([100, 109, 110, 1005].map(next), [110, 110, 120, 1010].map(Some));
        assert_eq!(reminder(100, None).after_firing(100), None);
        assert_eq!(reminder(100, Some(i64::MAX)).after_firing(100).map(|it| it.due), Some(i64::MAX));
    }
}
