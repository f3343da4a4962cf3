//! Checksummed framing of the records in a segment.

use bytes::Bytes;
use mesos_api::internal::log as proto;
use mesos_api::protobuf;
use mesos_paxos::{Action, Change, Metadata, Performed, Value};
use prost::encoding;

/// The magic number at the start of each record.
const MAGIC: [u8; 4] = [0xab, b'M', b'L', 1];
/// Header size: magic number, checksum, body length, and the segment's synced length.
const HEAD: usize = 4 + 4 + 4 + 8;

/// The contents of a record.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Entry {
    /// The first record of each segment. It appears nowhere else.
    Head {
        /// The oldest segment that is still needed.
        first: u64,
        /// The valid length of the previous segment, which may be followed by a torn write.
        previous_length: u64,
    },
    Change(Change),
}

/// A record with a valid checksum.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Frame<'a> {
    pub(super) body: &'a [u8],
    /// The segment's durable length when this record was written.
    pub(super) synced: u64,
}

impl Frame<'_> {
    /// Returns the record's size, including its header.
    pub(super) fn length(&self) -> usize {
        HEAD + self.body.len()
    }
}

/// Appends a record that will be stored at `offset` in `segment`. Returns its length.
pub(super) fn put(out: &mut Vec<u8>, segment: u64, offset: u64, synced: u64, entry: &Entry) -> usize {
    let start = out.len();
    let data = put_without_data(out, segment, offset, synced, entry);
    out.extend_from_slice(&data);
    out.len() - start
}

/// Like `put`, but omits the entry data that ends the record, and returns that data instead.
pub(super) fn put_without_data(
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

/// Returns the record at the start of `bytes`, if it is intact. `bytes` must come from `offset` in `segment`.
pub(super) fn get(bytes: &[u8], segment: u64, offset: u64) -> Option<Frame<'_>> {
    let head = bytes.get(..HEAD)?;
    let number = |at: usize| u32::from_le_bytes(head[at..at + 4].try_into().expect("four bytes"));
    let end = HEAD.checked_add(number(8) as usize)?;
    let record = bytes.get(..end)?;
    let whole = head.starts_with(&MAGIC) && number(4) == checksum(segment, offset, &[&record[8..]]);
    let synced = u64::from_le_bytes(head[12..HEAD].try_into().expect("eight bytes"));
    whole.then(|| Frame { body: &record[HEAD..], synced })
}

/// Returns whether a later record shows that the data at `offset` was durable.
pub(super) fn was_synced(contents: &[u8], segment: u64, offset: usize) -> bool {
    let rest = contents.get(offset + 1..).unwrap_or_default();
    let starts = rest.windows(MAGIC.len()).enumerate().filter(|(_, bytes)| *bytes == MAGIC);
    starts
        .map(|(at, _)| offset + 1 + at)
        .any(|at| get(&contents[at..], segment, at as u64).is_some_and(|frame| frame.synced > offset as u64))
}

/// Computes a checksum that covers the record's location, so that stale bytes appearing elsewhere are not a
/// valid record.
fn checksum(segment: u64, offset: u64, parts: &[&[u8]]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&segment.to_le_bytes());
    hasher.update(&offset.to_le_bytes());
    parts.iter().for_each(|part| hasher.update(part));
    hasher.finalize()
}

/// Appends a record's body except for the entry data, which it returns.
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

/// Encodes an action without its entry data, and returns that data. Encoding it as part of the message would
/// copy it three times.
fn put_action(out: &mut Vec<u8>, mut action: Action) -> Bytes {
    // The field numbers of `Action.append` and `Append.bytes`.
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

/// Parses a record's body. Returns `None` if its format is unknown.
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

/// Appends an intact record of an unknown type, such as a later version might write.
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
    fn records_round_trip() {
        let mut bytes = Vec::new();
        for entry in entries() {
            let at = bytes.len();
            let length = put(&mut bytes, 4, at as u64, 1, &entry);
            let frame = get(&bytes[at..], 4, at as u64).unwrap();
            assert_eq!((frame.length(), frame.synced, parse(frame.body)), (length, 1, Some(entry)));
        }
    }

    #[test]
    fn every_bit_flip_and_truncation_is_detected() {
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
        assert_eq!(
            (get(&bytes, 5, 9), get(&bytes, 4, 8)),
            (None, None),
            "a record is invalid at another location"
        );
    }
}
