//! What the entries of a log make of variables.

use std::collections::BTreeMap;

use mesos_api::internal::state::{Entry, Operation, operation};
use mesos_api::protobuf;
use prost::encoding;

use crate::svndiff::{self, BadDiff};
use crate::{Variable, Version};

/// Why an entry of the log cannot be taken.
#[derive(Debug, thiserror::Error)]
pub(super) enum BadEntry {
    #[error("the entry at position {position} is none of a state: {reason}")]
    Malformed { position: u64, reason: String },
    #[error("the difference at position {position} for '{name}' cannot be applied")]
    Diff { position: u64, name: String, source: BadDiff },
}

#[derive(Debug)]
struct Snapshot {
    variable: Variable,
    /// The first entry that is needed to have the value.
    position: u64,
    bytes: u64,
}

/// The variables that a log has, and how much of it they still need.
#[derive(Debug, Default)]
pub(super) struct Snapshots {
    snapshots: BTreeMap<String, Snapshot>,
    /// How many bytes of entries are not needed any more, since the last truncation.
    stale_bytes: u64,
}

/// So much that nobody needs may stay in any case.
const STALE_BYTES: u64 = 64 << 10;

impl Snapshots {
    pub(super) fn get(&self, name: &str) -> Option<&Variable> {
        self.snapshots.get(name).map(|snapshot| &snapshot.variable)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &String> {
        self.snapshots.keys()
    }

    /// Takes the next entry of the log.
    pub(super) fn apply(&mut self, position: u64, data: &[u8]) -> Result<(), BadEntry> {
        let malformed = |reason: &str| BadEntry::Malformed { position, reason: reason.to_owned() };
        let operation: Operation = protobuf::decode(data).map_err(|error| malformed(&error.to_string()))?;
        let bytes = data.len() as u64;
        match operation.r#type() {
            operation::Type::Snapshot => {
                let snapshot = operation.snapshot.ok_or_else(|| malformed("it has no snapshot"))?;
                let variable = variable(snapshot.entry).ok_or_else(|| malformed("its uuid is none"))?;
                self.change(Change::Set(variable), position, bytes);
            }
            operation::Type::Diff => {
                let diff = operation.diff.ok_or_else(|| malformed("it has no difference"))?;
                let diff = variable(diff.entry).ok_or_else(|| malformed("its uuid is none"))?;
                let missing = || malformed("it is a difference to what is not there");
                let snapshot = self.snapshots.get_mut(&diff.name).ok_or_else(missing)?;
                let value = svndiff::patch(&snapshot.variable.value, &diff.value)
                    .map_err(|source| BadEntry::Diff { position, name: diff.name.clone(), source })?;
                snapshot.variable = Variable { value: value.into(), ..diff };
                snapshot.bytes += bytes;
            }
            operation::Type::Expunge => {
                let expunge = operation.expunge.ok_or_else(|| malformed("it names nothing"))?;
                self.change(Change::Expunge(expunge.name), position, bytes);
            }
        }
        Ok(())
    }

    /// Takes what the next entry of the log says, which has so many bytes.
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

    /// Where the log may begin, once there is more in it that nobody needs than what somebody does. `next` is the
    /// position that comes next.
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

/// What an entry that is written here does.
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

/// The entry that stores a variable. The value goes straight to its place: by way of the message it would be copied twice,
/// and a registry has megabytes.
fn snapshot(variable: &Variable) -> Vec<u8> {
    // The numbers of `Operation.snapshot`, of `Snapshot.entry`, and of the fields of that.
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

/// The entry that removes a variable.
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
    fn snapshot_has_the_bytes_of_its_message() {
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
    fn log_may_begin_with_the_oldest_value_that_counts() {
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
        assert_eq!(snapshots.truncation(7), None, "there is little to remove");
        snapshots.apply(7, &set("a", &large)).unwrap();
        snapshots.apply(8, &set("a", "")).unwrap();
        assert_eq!(snapshots.truncation(9), Some(8));
    }

    #[test]
    fn differences_of_mesos_are_applied() {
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
    fn entries_of_others_are_refused_with_their_position() {
        let mut snapshots = Snapshots::default();
        let error = snapshots.apply(17, b"something else").unwrap_err();
        assert!(error.to_string().contains("position 17"), "{error}");
    }
}
