//! The current variables, as reconstructed from log entries.

use std::collections::BTreeMap;

use mesos_api::internal::state::{Entry, Operation, operation};
use mesos_api::protobuf;
use prost::encoding;

use crate::svndiff::{self, BadDiff};
use crate::{Variable, Version};

/// An error from applying a log entry.
#[derive(Debug, thiserror::Error)]
pub(super) enum BadEntry {
    #[error("invalid state entry at log position {position}: {reason}")]
    Malformed { position: u64, reason: String },
    #[error("failed to apply the diff for '{name}' at log position {position}: {source}")]
    Diff { position: u64, name: String, source: BadDiff },
}

#[derive(Debug)]
struct Snapshot {
    variable: Variable,
    /// The position of the first entry needed to reconstruct the value.
    position: u64,
    bytes: u64,
}

/// The variables in a log, and the log entries that they still need.
#[derive(Debug, Default)]
pub(super) struct Snapshots {
    snapshots: BTreeMap<String, Snapshot>,
    /// The size of the entries that have become obsolete since the last truncation.
    stale_bytes: u64,
}

/// Up to this many obsolete bytes never trigger a truncation.
const STALE_BYTES: u64 = 64 << 10;

impl Snapshots {
    pub(super) fn get(&self, name: &str) -> Option<&Variable> {
        self.snapshots.get(name).map(|snapshot| &snapshot.variable)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &String> {
        self.snapshots.keys()
    }

    /// Applies the next log entry.
    pub(super) fn apply(&mut self, position: u64, data: &[u8]) -> Result<(), BadEntry> {
        let malformed = |reason: &str| BadEntry::Malformed { position, reason: reason.to_owned() };
        let operation: Operation =
            protobuf::decode(data).map_err(|error| malformed(&protobuf::describe(&error)))?;
        let bytes = data.len() as u64;
        match operation.r#type() {
            operation::Type::Snapshot => {
                let snapshot = operation.snapshot.ok_or_else(|| malformed("'snapshot' is missing"))?;
                let variable = variable(snapshot.entry).ok_or_else(|| malformed("invalid UUID"))?;
                self.change(Change::Set(variable), position, bytes);
            }
            operation::Type::Diff => {
                let diff = operation.diff.ok_or_else(|| malformed("'diff' is missing"))?;
                let diff = variable(diff.entry).ok_or_else(|| malformed("invalid UUID"))?;
                let missing = || malformed("the diff refers to an unknown variable");
                let snapshot = self.snapshots.get_mut(&diff.name).ok_or_else(missing)?;
                let value = svndiff::patch(&snapshot.variable.value, &diff.value)
                    .map_err(|source| BadEntry::Diff { position, name: diff.name.clone(), source })?;
                snapshot.variable = Variable { value: value.into(), ..diff };
                snapshot.bytes += bytes;
            }
            operation::Type::Expunge => {
                let expunge = operation.expunge.ok_or_else(|| malformed("'expunge' is missing"))?;
                self.change(Change::Expunge(expunge.name), position, bytes);
            }
        }
        Ok(())
    }

    /// Applies the change in the next log entry, whose size is `bytes`.
    pub(super) fn change(&mut self, change: Change, position: u64, bytes: u64) {
        let old = match change {
            Change::Set(variable) => {
                self.snapshots.insert(variable.name.clone(), Snapshot { variable, position, bytes })
            }
            Change::Expunge(name) => {
                self.stale_bytes += bytes;
                self.snapshots.remove(&name)
            }
        };
        self.stale_bytes += old.map_or(0, |old| old.bytes);
    }

    /// Returns the position to truncate the log to, once it holds more obsolete than live bytes. `next` is
    /// the next position to be written.
    pub(super) fn truncation(&mut self, next: u64) -> Option<u64> {
        let live: u64 = self.snapshots.values().map(|snapshot| snapshot.bytes).sum();
        if self.stale_bytes <= live.max(STALE_BYTES) {
            return None;
        }
        self.stale_bytes = 0;
        Some(self.snapshots.values().map(|snapshot| snapshot.position).min().unwrap_or(next))
    }
}

fn variable(entry: Entry) -> Option<Variable> {
    let version = Version::from_slice(&entry.uuid).ok()?;
    Some(Variable { name: entry.name, version, value: entry.value.into() })
}

/// A change that this implementation writes to the log.
pub(super) enum Change {
    Set(Variable),
    Expunge(String),
}

impl Change {
    pub(super) fn encode(&self) -> Vec<u8> {
        match self {
            Self::Set(variable) => snapshot(variable),
            Self::Expunge(name) => expunge(name),
        }
    }
}

/// Encodes the entry that stores a variable. The value is written directly to the output, because going
/// through the message would copy it twice, and a registry can be megabytes in size.
fn snapshot(variable: &Variable) -> Vec<u8> {
    // The field numbers of `Operation.snapshot`, `Snapshot.entry` and the entry's fields.
    const SNAPSHOT: u32 = 2;
    const ENTRY: u32 = 1;
    let fields = [(1, variable.name.as_bytes()), (2, variable.version.as_bytes()), (3, &variable.value[..])];
    let field_length =
        |number, length| encoding::key_len(number) + encoding::encoded_len_varint(length as u64) + length;
    let entry_length = fields.iter().map(|(number, bytes)| field_length(*number, bytes.len())).sum();
    let snapshot_length = field_length(ENTRY, entry_length);
    let kind = Operation { r#type: operation::Type::Snapshot as i32, ..Operation::default() };
    let mut out = protobuf::encode(&kind);
    out.reserve_exact(field_length(SNAPSHOT, snapshot_length));
    protobuf::put_head(&mut out, SNAPSHOT, snapshot_length);
    protobuf::put_head(&mut out, ENTRY, entry_length);
    for (number, bytes) in fields {
        protobuf::put_head(&mut out, number, bytes.len());
        out.extend_from_slice(bytes);
    }
    out
}

/// Encodes the entry that removes a variable.
fn expunge(name: &str) -> Vec<u8> {
    protobuf::encode(&Operation {
        r#type: operation::Type::Expunge as i32,
        expunge: Some(operation::Expunge { name: name.to_owned() }),
        ..Operation::default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(name: &str, value: &str) -> Vec<u8> {
        let version = Version::new_v4();
        snapshot(&Variable { name: name.to_owned(), version, value: value.to_owned().into() })
    }

    #[test]
    fn snapshot_encoding_matches_protobuf() {
        for length in [0, 1, 100, 127, 128, 20_000] {
            let (name, version, value) = ("registry".to_owned(), Version::new_v4(), vec![7; length]);
            let entry = Entry { name: name.clone(), uuid: version.as_bytes().to_vec(), value: value.clone() };
            let message = Operation {
                r#type: operation::Type::Snapshot as i32,
                snapshot: Some(operation::Snapshot { entry }),
                ..Operation::default()
            };
            assert_eq!(
                snapshot(&Variable { name, version, value: value.into() }),
                protobuf::encode(&message)
            );
        }
    }

    #[test]
    fn log_is_truncated_to_the_oldest_live_value() {
        let mut snapshots = Snapshots::default();
        let large = "x".repeat(40 << 10);
        snapshots.apply(1, &set("kept", "small")).unwrap();
        snapshots.apply(2, &set("a", &large)).unwrap();
        snapshots.apply(3, &set("a", &large)).unwrap();
        assert_eq!(snapshots.truncation(4), None);
        snapshots.apply(4, &set("a", &large)).unwrap();
        assert_eq!(snapshots.truncation(5), Some(1));
        snapshots.apply(5, &expunge("kept")).unwrap();
        snapshots.apply(6, &expunge("a")).unwrap();
        assert_eq!(snapshots.truncation(7), None, "too few bytes are obsolete");
        snapshots.apply(7, &set("a", &large)).unwrap();
        snapshots.apply(8, &set("a", "")).unwrap();
        assert_eq!(snapshots.truncation(9), Some(8));
    }

    #[test]
    fn diffs_written_by_mesos_are_applied() {
        let mut snapshots = Snapshots::default();
        snapshots.apply(1, &set("a", "ab")).unwrap();
        let value = [b"SVN\0".as_slice(), &[0, 2, 3, 3, 1, 0x02, 0x00, 0x81], b"c"].concat();
        let entry = Entry { name: "a".to_owned(), uuid: vec![7; 16], value };
        let diff = Operation {
            r#type: operation::Type::Diff as i32,
            diff: Some(operation::Diff { entry }),
            ..Operation::default()
        };
        snapshots.apply(2, &protobuf::encode(&diff)).unwrap();
        let variable = snapshots.get("a").unwrap();
        assert_eq!((&variable.value[..], variable.version.as_bytes()), (&b"abc"[..], &[7; 16]));
    }

    #[test]
    fn invalid_entry_error_names_the_position() {
        let mut snapshots = Snapshots::default();
        let error = snapshots.apply(17, b"something else").unwrap_err();
        assert!(error.to_string().contains("position 17"), "{error}");
    }
}
