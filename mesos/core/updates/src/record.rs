//! The checkpoint format: length-prefixed protobuf messages.
//!
//! A file holds one or more messages, each preceded by its length as a four-byte integer in native byte
//! order. Records are appended to `task.updates`, so a crash may leave a partial record at the end. [`split`]
//! skips it and reports its offset so that the caller can truncate the file.

use mesos_api::internal::{StatusUpdate, StatusUpdateRecord, status_update_record::Type};
use mesos_api::{Message, protobuf};

use crate::Uuid;

/// The maximum record size. A larger length prefix indicates corruption.
pub const RECORD_BYTES_MAX: usize = 64 * 1024 * 1024;

/// An error in a file of records.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RecordError {
    /// A record's length exceeds [`RECORD_BYTES_MAX`].
    #[error(
        "the record at byte {offset} has a length of {length} bytes, which exceeds the limit of \
         {RECORD_BYTES_MAX}"
    )]
    TooLong {
        /// The byte offset of the record.
        offset: usize,
        /// The value of its length prefix.
        length: usize,
    },
    /// A complete record cannot be decoded as the expected message.
    #[error("the record at byte {offset} cannot be decoded: {reason}")]
    Malformed {
        /// The byte offset of the record.
        offset: usize,
        /// The decoder's error message.
        reason: String,
    },
}

/// Prefixes an encoded message with its length.
pub fn frame(message: &[u8]) -> Vec<u8> {
    let length = u32::try_from(message.len()).unwrap_or(u32::MAX);
    let mut framed = Vec::with_capacity(message.len() + 4);
    framed.extend_from_slice(&length.to_ne_bytes());
    framed.extend_from_slice(message);
    framed
}

/// Encodes a message and prefixes it with its length.
pub fn encode<M: Message>(message: &M) -> Vec<u8> {
    frame(&mesos_api::protobuf::encode(message))
}

/// Encodes a `task.updates` file.
pub fn encode_updates(records: &[StatusUpdateRecord]) -> Vec<u8> {
    records.iter().flat_map(encode).collect()
}

pub(crate) fn update(update: StatusUpdate) -> StatusUpdateRecord {
    StatusUpdateRecord { r#type: Type::Update as i32, update: Some(update), uuid: None }
}

pub(crate) fn acknowledgement(uuid: Uuid) -> StatusUpdateRecord {
    StatusUpdateRecord { r#type: Type::Ack as i32, update: None, uuid: Some(uuid.to_vec()) }
}

/// The records of a file.
#[derive(Debug, PartialEq, Eq)]
pub struct Split<'a> {
    /// The bodies of the complete records.
    pub records: Vec<&'a [u8]>,
    /// The number of bytes up to the end of the last complete record. Anything after it is a partial write.
    pub complete: usize,
}

/// Splits a file into records.
///
/// # Errors
///
/// Fails if a length prefix exceeds [`RECORD_BYTES_MAX`].
pub fn split(bytes: &[u8]) -> Result<Split<'_>, RecordError> {
    let mut split = Split { records: Vec::new(), complete: 0 };
    while let Some((head, rest)) = bytes.get(split.complete..).and_then(<[u8]>::split_first_chunk::<4>) {
        let length = u32::from_ne_bytes(*head) as usize;
        if length > RECORD_BYTES_MAX {
            return Err(RecordError::TooLong { offset: split.complete, length });
        }
        let Some(body) = rest.get(..length) else { break };
        split.records.push(body);
        split.complete += 4 + length;
    }
    Ok(split)
}

/// Decodes all messages in a file. Also returns the total length of the complete records.
///
/// # Errors
///
/// Fails if a complete record cannot be decoded.
pub fn decode_all<M: Message>(bytes: &[u8]) -> Result<(Vec<M>, usize), RecordError> {
    let split = split(bytes)?;
    let mut offset = 0;
    let mut messages = Vec::with_capacity(split.records.len());
    for body in split.records {
        let message = protobuf::decode::<M>(body).map_err(|error| RecordError::Malformed {
            offset,
            reason: mesos_api::protobuf::describe(&error),
        })?;
        messages.push(message);
        offset += 4 + body.len();
    }
    Ok((messages, split.complete))
}

/// Decodes the only message in a file. Returns `None` if the file is empty or its record is incomplete.
///
/// # Errors
///
/// Fails if the record cannot be decoded.
pub fn decode_one<M: Message>(bytes: &[u8]) -> Result<Option<M>, RecordError> {
    let (messages, _) = decode_all(bytes)?;
    Ok(messages.into_iter().next())
}

/// Decodes a `task.updates` file. Also returns the total length of the complete records.
///
/// # Errors
///
/// Fails if a complete record cannot be decoded.
pub fn decode_updates(bytes: &[u8]) -> Result<(Vec<StatusUpdateRecord>, usize), RecordError> {
    decode_all(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test;
    use mesos_api::v1::TaskState::TaskRunning;
    use proptest::prelude::*;

    #[test]
    fn partial_last_record_is_skipped() {
        let record = test::record(1, TaskRunning);
        let whole = [encode(&record), encode(&test::ack(1))].concat();
        for cut in 0..whole.len() {
            let (records, complete) = decode_updates(&whole[..cut]).unwrap();
            let first = encode(&record).len();
            assert_eq!((records.len(), complete), if cut < first { (0, 0) } else { (1, first) });
        }
        assert_eq!(decode_updates(&whole).unwrap(), (vec![record, test::ack(1)], whole.len()));
    }

    #[test]
    fn corruption_is_reported_with_its_offset() {
        let mut bytes = encode(&test::ack(1));
        let offset = bytes.len();
        bytes.extend(frame(b"\xff\xff\xff"));
        let error = decode_updates(&bytes).unwrap_err().to_string();
        assert!(error.starts_with(&format!("the record at byte {offset} cannot be decoded")), "{error}");
        let error = split(&u32::MAX.to_ne_bytes()).unwrap_err().to_string();
        assert!(error.contains("has a length of 4294967295 bytes"), "{error}");
    }

    #[test]
    fn single_message_file_may_be_empty() {
        assert!(decode_one::<StatusUpdateRecord>(&[]).unwrap().is_none());
        assert_eq!(decode_one(&encode(&test::ack(1))).unwrap(), Some(test::ack(1)));
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_are_split_without_panicking(bytes: Vec<u8>) {
            if let Ok(found) = split(&bytes) {
                let lengths: usize = found.records.iter().map(|record| record.len() + 4).sum();
                prop_assert_eq!(lengths, found.complete);
                prop_assert!(found.complete <= bytes.len());
            }
            let _ = decode_updates(&bytes);
        }

        #[test]
        fn framed_records_round_trip(bodies in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 0..6)) {
            let bytes: Vec<u8> = bodies.iter().flat_map(|body| frame(body)).collect();
            prop_assert_eq!(split(&bytes).unwrap().records, bodies);
        }
    }
}
