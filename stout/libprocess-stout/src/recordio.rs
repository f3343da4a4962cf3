//! RecordIO framing for message streams. Each record is its length in decimal, a line feed, and that many
//! bytes.
//!
//! ```
//! use libprocess_stout::recordio::{Decoder, encode};
//!
//! let mut decoder = Decoder::new(1024);
//! let stream = [encode(b"hello"), encode(b"")].concat();
//! assert_eq!(stream, b"5\nhello0\n");
//! assert_eq!(decoder.push(&stream[..4])?, Vec::<Vec<u8>>::new());
//! assert_eq!(decoder.push(&stream[4..])?, [b"hello".to_vec(), Vec::new()]);
//! decoder.finish()?;
//! # Ok::<(), libprocess_stout::recordio::RecordError>(())
//! ```

use std::error::Error;
use std::fmt;
use std::io::Write;

/// An error decoding a RecordIO stream.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecordError {
    /// A record's length contains a byte other than a digit or a line feed.
    Length {
        /// The unexpected byte.
        found: u8,
    },
    /// A record's length has no digits.
    EmptyLength,
    /// A record exceeds the decoder's size limit.
    TooLong {
        /// The limit passed to [`Decoder::new`].
        limit: usize,
    },
    /// The stream ended in the middle of a record or its length.
    Truncated,
}

impl fmt::Display for RecordError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Length { found } => {
                write!(f, "expected the length of a record in decimal digits, found byte 0x{found:02x}")
            }
            Self::EmptyLength => f.write_str("expected the length of a record, found an empty line"),
            Self::TooLong { limit } => write!(f, "record exceeds the limit of {limit} bytes"),
            Self::Truncated => f.write_str("unexpected end of stream inside a record"),
        }
    }
}

impl Error for RecordError {}

/// Returns `record` with its length prefix.
#[must_use]
pub fn encode(record: &[u8]) -> Vec<u8> {
    let mut framed = Vec::with_capacity(record.len() + 8);
    encode_into(record, &mut framed);
    framed
}

/// Appends one framed record to `stream`.
pub fn encode_into(record: &[u8], stream: &mut Vec<u8>) {
    // Writing to a `Vec` cannot fail.
    let _ = writeln!(stream, "{}", record.len());
    stream.extend_from_slice(record);
}

/// An incremental RecordIO decoder that accepts input in chunks of any size.
///
/// A length must consist of decimal digits only, with no sign, hexadecimal prefix or whitespace. A length
/// over the limit is rejected before any of the record is buffered. After an error, the decoder fails
/// permanently.
#[derive(Debug)]
pub struct Decoder {
    limit: usize,
    state: State,
}

#[derive(Debug)]
enum State {
    /// Reading a length, of which `digits` digits have been seen.
    Length {
        value: usize,
        digits: usize,
    },
    /// Reading a record of `length` bytes.
    Record {
        record: Vec<u8>,
        length: usize,
    },
    Failed(RecordError),
}

impl State {
    const START: Self = Self::Length { value: 0, digits: 0 };
}

impl Decoder {
    /// The default size limit of a record: 64 MiB.
    pub const DEFAULT_LIMIT: usize = 64 << 20;

    /// The maximum preallocation for a record, because its declared length is untrusted.
    const RESERVE_MAX: usize = 64 << 10;

    /// Creates a decoder for records of at most `limit` bytes each.
    #[must_use]
    pub fn new(limit: usize) -> Self {
        Self { limit, state: State::START }
    }

    /// Decodes the next chunk of the stream and returns the records that it completes.
    ///
    /// # Errors
    ///
    /// Returns an error if a length is invalid or exceeds the limit. Earlier records in the same chunk are
    /// dropped, and every later call returns the same error.
    pub fn push(&mut self, mut bytes: &[u8]) -> Result<Vec<Vec<u8>>, RecordError> {
        let mut records = Vec::new();
        while !bytes.is_empty() {
            bytes = match self.step(bytes, &mut records) {
                Ok(rest) => rest,
                Err(error) => {
                    self.state = State::Failed(error.clone());
                    return Err(error);
                }
            };
        }
        match &self.state {
            State::Failed(error) => Err(error.clone()),
            _ => Ok(records),
        }
    }

    /// Checks that the stream ended at a record boundary.
    ///
    /// # Errors
    ///
    /// Returns [`RecordError::Truncated`] if it did not, or the error from an earlier [`push`](Self::push).
    pub fn finish(&self) -> Result<(), RecordError> {
        match &self.state {
            State::Length { digits: 0, .. } => Ok(()),
            State::Length { .. } | State::Record { .. } => Err(RecordError::Truncated),
            State::Failed(error) => Err(error.clone()),
        }
    }

    /// Consumes some of `bytes` and returns the rest.
    fn step<'a>(&mut self, bytes: &'a [u8], records: &mut Vec<Vec<u8>>) -> Result<&'a [u8], RecordError> {
        match &mut self.state {
            State::Length { value, digits } => match bytes.split_first() {
                Some((digit @ b'0'..=b'9', rest)) => {
                    let next =
                        value.checked_mul(10).and_then(|value| value.checked_add(usize::from(digit - b'0')));
                    *value = next
                        .filter(|value| *value <= self.limit)
                        .ok_or(RecordError::TooLong { limit: self.limit })?;
                    *digits += 1;
                    // Leading zeros could otherwise extend a length indefinitely.
                    if *digits > 20 {
                        return Err(RecordError::TooLong { limit: self.limit });
                    }
                    Ok(rest)
                }
                Some((b'\n', _)) if *digits == 0 => Err(RecordError::EmptyLength),
                Some((b'\n', rest)) => {
                    let length = *value;
                    if length == 0 {
                        records.push(Vec::new());
                        self.state = State::START;
                    } else {
                        let record = Vec::with_capacity(length.min(Self::RESERVE_MAX));
                        self.state = State::Record { record, length };
                    }
                    Ok(rest)
                }
                Some((found, _)) => Err(RecordError::Length { found: *found }),
                None => Ok(bytes),
            },
            State::Record { record, length } => {
                let wanted = *length - record.len();
                let (part, rest) = bytes.split_at(wanted.min(bytes.len()));
                record.extend_from_slice(part);
                if record.len() == *length {
                    records.push(std::mem::take(record));
                    self.state = State::START;
                }
                Ok(rest)
            }
            State::Failed(error) => Err(error.clone()),
        }
    }
}

impl Default for Decoder {
    fn default() -> Self {
        Self::new(Self::DEFAULT_LIMIT)
    }
}

#[cfg(test)]
mod tests;
