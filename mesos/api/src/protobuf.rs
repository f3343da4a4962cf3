//! Binary protobuf encoding and decoding, with proto2 validation.
//!
//! prost substitutes a default for a missing required field, and keeps unknown enum numbers. Mesos rejects
//! the former and treats the latter as unset. To match Mesos, the bytes are checked against the message's
//! field table before prost decodes them.
//!
//! # Examples
//!
//! ```
//! use mesos_api::protobuf;
//! use mesos_api::v1::FrameworkInfo;
//!
//! let incomplete = [0x0a, 1, b'u']; // only the user
//! let error = protobuf::decode::<FrameworkInfo>(&incomplete).unwrap_err();
//! assert_eq!(error.to_string(), "missing required field 'name'");
//! ```

mod check;
mod fast_path;
mod generated;
mod normalize;
pub(crate) mod runtime;
mod subscribe;
mod verbatim;
mod wire;

use std::borrow::Cow;

use check::Finding;
pub(crate) use check::Table;
pub use wire::{Entry, Value};

use crate::Message;

/// Runs prost's decoder only to obtain its error.
type Decode = fn(&[u8]) -> Result<(), prost::DecodeError>;

/// An error from decoding a protobuf message.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum DecodeError {
    /// The bytes are not valid protobuf, or do not match the types of the message's fields.
    #[error("malformed protobuf")]
    Malformed(#[from] prost::DecodeError),
    /// A required field is not set.
    #[error("missing required field '{path}'")]
    Missing {
        /// The field's path from the root message, such as `framework_info.user`.
        path: String,
    },
    /// Messages or groups exceed the nesting limit.
    #[error("malformed protobuf: nested too deeply")]
    TooDeep,
    /// The lists have so many nearly empty elements that decoding would use far more memory than the input
    /// size.
    #[error("malformed protobuf: too many nearly empty list elements")]
    TooLarge,
}

/// Encodes a message.
#[must_use]
pub fn encode<M: Message>(message: &M) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(message.encoded_len());
    message.encode_into(&mut bytes);
    bytes
}

/// Decodes a message.
///
/// An enum number that this protocol version does not define is treated as unset.
///
/// # Errors
///
/// Fails if the bytes are not a valid message of this type, or a required field is missing at any depth.
pub fn decode<M: Message>(bytes: &[u8]) -> Result<M, DecodeError> {
    let mut message = M::default();
    message.merge_slice(&check::<M>(bytes)?)?;
    Ok(message)
}

/// Validates a message as [`decode`] does, for callers that decode only part of it. Returns the bytes in
/// normalized form: unknown enum numbers are removed and split submessages are merged.
///
/// Errors that prost detects itself, such as invalid UTF-8, are only reported when the caller decodes the
/// field.
///
/// # Errors
///
/// Fails if a required field is missing at any depth, or the bytes are not valid protobuf.
///
/// ```
/// use mesos_api::protobuf;
/// use mesos_api::v1::Task;
///
/// let error = protobuf::check::<Task>(&[0x0a, 1, b't']).unwrap_err();
/// assert_eq!(error.to_string(), "missing required field 'task_id'");
/// ```
pub fn check<M: Message>(bytes: &[u8]) -> Result<Cow<'_, [u8]>, DecodeError> {
    if fast_path::is_valid(M::table(), bytes) {
        return Ok(Cow::Borrowed(bytes));
    }
    check_fully(M::table(), bytes, |bytes| M::default().merge_slice(bytes))
}

/// Returns whether encoded fields of a message can be passed on as they are, because decoding would neither fail
/// nor drop any of them. Required fields may be missing. `false` is inconclusive: maps and packed lists are not
/// examined.
///
/// ```
/// use mesos_api::protobuf::is_verbatim;
/// use mesos_api::v1::Task;
///
/// assert!(is_verbatim::<Task>(&[0x0a, 1, b't']));
/// assert!(!is_verbatim::<Task>(&[0x0a, 1, 0xff])); // The name is not valid UTF-8.
/// ```
#[must_use]
pub fn is_verbatim<M: Message>(bytes: &[u8]) -> bool {
    verbatim::is_verbatim(M::table(), bytes, 0)
}

/// Iterates over the top-level fields of a message in wire order, stopping at the first malformed one.
///
/// ```
/// use mesos_api::protobuf::{Value, fields};
///
/// let values: Vec<_> = fields(&[0x08, 1, 0x12, 1, b'x']).map(|field| (field.number, field.value)).collect();
/// assert_eq!(values, [(1, Value::Varint(1)), (2, Value::Bytes(b"x"))]);
/// ```
#[inline]
pub fn fields(bytes: &[u8]) -> impl Iterator<Item = Entry<'_>> {
    wire::Entries::new(bytes).map_while(Result::ok)
}

/// Returns the raw bytes of the top-level fields whose numbers are not `known`. Use it to preserve unknown
/// fields when decoding and re-encoding a message.
///
/// ```
/// let bytes = [0x08, 1, 0x10, 2, 0x18, 3]; // the fields 1, 2 and 3
/// assert_eq!(mesos_api::protobuf::unknown_fields(&bytes, |number| number == 2), [0x08, 1, 0x18, 3]);
/// ```
#[must_use]
pub fn unknown_fields(bytes: &[u8], known: impl Fn(u32) -> bool) -> Vec<u8> {
    let mut unknown = Vec::new();
    fields(bytes).filter(|field| !known(field.number)).for_each(|field| unknown.extend_from_slice(field.raw));
    unknown
}

/// Appends a field that holds a message.
///
/// ```
/// use mesos_api::v1::value::Scalar;
///
/// let mut bytes = Vec::new();
/// mesos_api::protobuf::put(&mut bytes, 3, &Scalar { value: 0.0 });
/// assert_eq!(bytes, [0x1a, 9, 0x09, 0, 0, 0, 0, 0, 0, 0, 0]);
/// ```
pub fn put<M: Message>(bytes: &mut Vec<u8>, number: u32, message: &M) {
    put_head(bytes, number, message.encoded_len());
    message.encode_into(bytes);
}

/// Appends a message field whose encoding is the concatenation of `parts`.
///
/// ```
/// let mut bytes = Vec::new();
/// mesos_api::protobuf::put_message(&mut bytes, 1, [&[0x08, 1][..], &[0x10, 2]].into_iter());
/// assert_eq!(bytes, [0x0a, 4, 0x08, 1, 0x10, 2]);
/// ```
pub fn put_message<'a>(bytes: &mut Vec<u8>, number: u32, parts: impl Iterator<Item = &'a [u8]> + Clone) {
    let length = parts.clone().map(<[u8]>::len).sum::<usize>();
    bytes.reserve(length + 16);
    put_head(bytes, number, length);
    parts.for_each(|part| bytes.extend_from_slice(part));
}

/// Appends the tag and length prefix of a bytes, string or message field of `length` bytes.
///
/// ```
/// let mut bytes = Vec::new();
/// mesos_api::protobuf::put_head(&mut bytes, 2, 300);
/// assert_eq!(bytes, [0x12, 0xac, 0x02]);
/// ```
#[inline]
pub fn put_head(bytes: &mut Vec<u8>, number: u32, length: usize) {
    prost::encoding::encode_key(number, prost::encoding::WireType::LengthDelimited, bytes);
    prost::encoding::encode_varint(length as u64, bytes);
}

/// Fully checks a message that did not pass the fast path.
#[cold]
fn check_fully<'a>(
    table: &'static Table,
    bytes: &'a [u8],
    decode: Decode,
) -> Result<Cow<'a, [u8]>, DecodeError> {
    match check::message(table, bytes) {
        Ok(()) => Ok(Cow::Borrowed(bytes)), // valid, but in a form that the fast path does not handle
        Err(Finding::NeedsNormalization) => {
            let normalized = normalize::message(table, bytes);
            match check::message(table, &normalized) {
                Ok(()) => Ok(Cow::Owned(normalized)),
                Err(finding) => Err(to_error(finding, &normalized, decode)),
            }
        }
        Err(finding) => Err(to_error(finding, bytes, decode)),
    }
}

fn to_error(finding: Finding, bytes: &[u8], decode: Decode) -> DecodeError {
    match finding {
        Finding::Missing(path) => DecodeError::Missing { path },
        Finding::TooLarge => DecodeError::TooLarge,
        // prost gives the most precise error. It stops at the malformed bytes, so this uses no more memory
        // than decoding the well-formed prefix.
        Finding::Malformed | Finding::NeedsNormalization => {
            decode(bytes).map_or_else(DecodeError::Malformed, |()| DecodeError::TooDeep)
        }
    }
}

/// Formats an error together with its cause, for APIs whose errors are strings.
#[must_use]
pub fn describe(error: &DecodeError) -> String {
    match error {
        DecodeError::Malformed(cause) => format!("{error}: {cause}"),
        _ => error.to_string(),
    }
}
