//! Records in a segment, so that one which is not whole is noticed.

use bytes::Bytes;
use mesos_api::internal::log as proto;
use mesos_api::protobuf;
use mesos_paxos::{Action, Change, Metadata, Performed, Value};
use prost::encoding;

/// Where a record may begin.
const MAGIC: [u8; 4] = [0xab, b'M', b'L', 1];
/// Magic, checksum, length of the body, and how much of the segment was synced.
const HEAD: usize = 4 + 4 + 4 + 8;

/// What a segment is made of.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Entry {
    /// Comes first in each segment, and nowhere else.
    Head {
        /// The oldest segment that is still needed.
        first: u64,
        /// How much of the segment before this one counts: behind it may be the rest of a write that a crash cut
        /// off.
        previous_length: u64,
    },
    Change(Change),
}

/// A record that is whole.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Frame<'a> {
    pub(super) body: &'a [u8],
    /// How much of the segment was on disk for sure when this was written.
    pub(super) synced: u64,
}

impl Frame<'_> {
    /// The bytes that it takes.
    pub(super) fn length(&self) -> usize {
        HEAD + self.body.len()
    }
}

/// Appends a record that will be at this offset of a segment; gives its length.
pub(super) fn put(out: &mut Vec<u8>, segment: u64, offset: u64, synced: u64, entry: &Entry) -> usize {
    let start = out.len();
    let data = put_but_data(out, segment, offset, synced, entry);
    out.extend_from_slice(&data);
    out.len() - start
}

/// The same but for the data of an entry, with which its record ends; gives that.
pub(super) fn put_but_data(
    out: &mut Vec<u8>,
    segment: u64,
    offset: u64,
    synced: u64,
    entry: &Entry,
) -> Bytes {
    let start = out.len();
    out.extend_from_slice(&MAGIC);
    out.extend_from_slice(&[0; HEAD - MAGIC.len()]);
    let data = put_body(out, entry);
    let length = u32::try_from(out.len() - start - HEAD + data.len()).expect("an entry is smaller than 4 GB");
    out[start + 8..start + 12].copy_from_slice(&length.to_le_bytes());
    out[start + 12..start + HEAD].copy_from_slice(&synced.to_le_bytes());
    let sum = checksum(segment, offset, &[&out[start + 8..], &data]);
    out[start + 4..start + 8].copy_from_slice(&sum.to_le_bytes());
    data
}

/// The record that begins with these bytes, which are at this offset of a segment, if there is a whole one.
pub(super) fn get(bytes: &[u8], segment: u64, offset: u64) -> Option<Frame<'_>> {
    let head = bytes.get(..HEAD)?;
    let number = |at: usize| u32::from_le_bytes(head[at..at + 4].try_into().expect("four bytes"));
    let end = HEAD.checked_add(number(8) as usize)?;
    let record = bytes.get(..end)?;
    let whole = head.starts_with(&MAGIC) && number(4) == checksum(segment, offset, &[&record[8..]]);
    let synced = u64::from_le_bytes(head[12..HEAD].try_into().expect("eight bytes"));
    whole.then(|| Frame { body: &record[HEAD..], synced })
}

/// Whether something behind this place tells that it was on disk for sure.
pub(super) fn was_synced(contents: &[u8], segment: u64, offset: usize) -> bool {
    let rest = contents.get(offset + 1..).unwrap_or_default();
    let starts = rest.windows(MAGIC.len()).enumerate().filter(|(_, bytes)| *bytes == MAGIC);
    starts
        .map(|(at, _)| offset + 1 + at)
        .any(|at| get(&contents[at..], segment, at as u64).is_some_and(|frame| frame.synced > offset as u64))
}

/// Counts in where the record is, so that old bytes which turn up elsewhere are none.
fn checksum(segment: u64, offset: u64, parts: &[&[u8]]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&segment.to_le_bytes());
    hasher.update(&offset.to_le_bytes());
    parts.iter().for_each(|part| hasher.update(part));
    hasher.finalize()
}

/// Gives the data that is to follow.
fn put_body(out: &mut Vec<u8>, entry: &Entry) -> Bytes {
    match entry {
        Entry::Head { first, previous_length } => {
            out.push(0);
            out.extend_from_slice(&first.to_le_bytes());
            out.extend_from_slice(&previous_length.to_le_bytes());
        }
        Entry::Change(Change::Metadata(metadata)) => {
            out.push(1);
            out.extend_from_slice(&protobuf::encode(&proto::Metadata::from(*metadata)));
        }
        Entry::Change(Change::Action(action)) => {
            out.push(2);
            return put_action(out, action.clone());
        }
        Entry::Change(Change::Learned { position }) => {
            out.push(3);
            out.extend_from_slice(&position.to_le_bytes());
        }
        Entry::Change(Change::Truncated { to }) => {
            out.push(4);
            out.extend_from_slice(&to.to_le_bytes());
        }
    }
    Bytes::new()
}

/// Leaves out the data of an entry, and gives it: by way of the message it would be copied three times.
fn put_action(out: &mut Vec<u8>, mut action: Action) -> Bytes {
    // The numbers of `Action.append` and of `Append.bytes`.
    const APPEND: u32 = 7;
    const BYTES: u32 = 1;
    let data = match &mut action.performed {
        Some(Performed { value: Value::Append(data), .. }) => Some(std::mem::take(data)),
        _ => None,
    };
    out.extend_from_slice(&protobuf::encode(&proto::Action { append: None, ..action.into() }));
    let Some(data) = data else { return Bytes::new() };
    protobuf::put_head(out, APPEND, encoding::bytes::encoded_len(BYTES, &data));
    protobuf::put_head(out, BYTES, data.len());
    data
}

/// What a body says, if it says something.
pub(super) fn parse(body: &[u8]) -> Option<Entry> {
    let (kind, rest) = body.split_first()?;
    let number = |bytes: &[u8]| Some(u64::from_le_bytes(bytes.try_into().ok()?));
    Some(match kind {
        0 => {
            let (first, previous_length) = rest.split_at_checked(8)?;
            Entry::Head { first: number(first)?, previous_length: number(previous_length)? }
        }
        1 => {
            let metadata = protobuf::decode::<proto::Metadata>(rest).ok()?;
            Entry::Change(Change::Metadata(Metadata::from(metadata)))
        }
        2 => {
            let action = protobuf::decode::<proto::Action>(rest).ok()?;
            Entry::Change(Change::Action(Action::try_from(action).ok()?))
        }
        3 => Entry::Change(Change::Learned { position: number(rest)? }),
        4 => Entry::Change(Change::Truncated { to: number(rest)? }),
        _ => return None,
    })
}

/// Appends to a segment a whole record of a kind that a later version may have.
#[cfg(test)]
pub(super) fn put_unknown(contents: &mut Vec<u8>, segment: u64) {
    let at = contents.len();
    put(contents, segment, at as u64, 0, &Entry::Change(Change::Learned { position: 0 }));
    contents[at + HEAD] = u8::MAX;
    let sum = checksum(segment, at as u64, &[&contents[at + 8..]]);
    contents[at + 4..at + 8].copy_from_slice(&sum.to_le_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;
    use mesos_paxos::Status;

    fn entries() -> Vec<Entry> {
        let action = Action::learned(7, 3, Value::Append(b"entry".as_slice().into()));
        vec![
            Entry::Head { first: 3, previous_length: 99 },
            Entry::Change(Change::Metadata(Metadata { status: Status::Voting, promised: 5 })),
            Entry::Change(Change::Action(action)),
            Entry::Change(Change::Learned { position: 7 }),
            Entry::Change(Change::Truncated { to: 6 }),
        ]
    }

    #[test]
    fn records_are_read_as_they_were_written() {
        let mut bytes = Vec::new();
        for entry in entries() {
            let at = bytes.len();
            let length = put(&mut bytes, 4, at as u64, 1, &entry);
            let frame = get(&bytes[at..], 4, at as u64).unwrap();
            assert_eq!((frame.length(), frame.synced, parse(frame.body)), (length, 1, Some(entry)));
        }
    }

    #[test]
    fn each_changed_bit_and_each_cut_is_noticed() {
        let mut bytes = Vec::new();
        put(&mut bytes, 4, 9, 1, &entries()[2]);
        for at in 0..bytes.len() {
            assert_eq!(get(&bytes[..at], 4, 9), None);
            for bit in 0..8 {
                bytes[at] ^= 1 << bit;
                assert_eq!(get(&bytes, 4, 9), None, "bit {bit} of byte {at}");
                bytes[at] ^= 1 << bit;
            }
        }
        assert!(get(&bytes, 4, 9).is_some());
        assert_eq!((get(&bytes, 5, 9), get(&bytes, 4, 8)), (None, None), "it is elsewhere");
    }
}
