//! Messages in protobuf's binary form, checked for what proto2 demands.
//!
//! prost fills in a default for a required field that is not there, and keeps enum numbers that it
//! does not know. Mesos refuses the first, and takes the second for a field that is not set. So
//! the bytes are checked against a table of the message before prost decodes them.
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
mod generated;
mod normalize;
mod quick;
mod subscribe;
mod wire;

use std::borrow::Cow;

pub(crate) use check::Table;
pub use wire::{Entry, Value};

use check::Finding;

use crate::Message;

/// Runs prost's decoder for its error.
type Decode = fn(&[u8]) -> Result<(), prost::DecodeError>;

/// Why bytes could not be read as a message.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum DecodeError {
    /// The bytes are no protobuf, or of other types than the message's fields.
    #[error("malformed protobuf")]
    Malformed(#[from] prost::DecodeError),
    /// A required field that is not set.
    #[error("missing required field '{path}'")]
    Missing {
        /// The names of the fields from the outermost message on, such as `framework_info.user`.
        path: String,
    },
    /// Messages or groups are nested deeper than is looked into.
    #[error("malformed protobuf: nested too deep")]
    TooDeep,
    /// Lists have so many nearly empty elements that they take far more memory than the bytes are.
    #[error("malformed protobuf: lists of too many nearly empty elements")]
    TooLarge,
}

/// A message as bytes.
#[must_use]
pub fn encode<M: Message>(message: &M) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(message.encoded_len());
    message.encode_into(&mut bytes);
    bytes
}

/// Reads a message.
///
/// An enum number that this version of the protocol does not have counts as not set.
///
/// # Errors
///
/// When the bytes are no such message, or a required field is missing anywhere in it.
pub fn decode<M: Message>(bytes: &[u8]) -> Result<M, DecodeError> {
    let mut message = M::default();
    message.merge_slice(&check::<M>(bytes)?)?;
    Ok(message)
}

/// Checks the bytes of a message as [`decode`] does, for those who read only a part of it, and gives them in the
/// form that writers usually give it: without enum numbers that nobody knows, and each message in it in one piece.
///
/// What prost finds by itself, such as text that is no UTF-8, is found by who reads it.
///
/// # Errors
///
/// When a required field is missing anywhere, or the bytes are no protobuf at all.
///
/// ```
/// use mesos_api::protobuf;
/// use mesos_api::v1::Task;
///
/// let error = protobuf::check::<Task>(&[0x0a, 1, b't']).unwrap_err();
/// assert_eq!(error.to_string(), "missing required field 'task_id'");
/// ```
pub fn check<M: Message>(bytes: &[u8]) -> Result<Cow<'_, [u8]>, DecodeError> {
    if quick::is_sound(M::table(), bytes) {
        return Ok(Cow::Borrowed(bytes));
    }
    check_unusual(M::table(), bytes, |bytes| M::default().merge_slice(bytes))
}

/// The outermost fields of a message in the order in which they stand, up to where the bytes are no protobuf.
///
/// ```
/// use mesos_api::protobuf::{Value, fields};
///
/// let values: Vec<_> = fields(&[0x08, 1, 0x12, 1, b'x']).map(|field| (field.number, field.value)).collect();
/// assert_eq!(values, [(1, Value::Varint(1)), (2, Value::Bytes(b"x"))]);
/// ```
pub fn fields(bytes: &[u8]) -> impl Iterator<Item = Entry<'_>> {
    wire::Entries::new(bytes).map_while(Result::ok)
}

/// The outermost fields of a message whose numbers are not `known`, as they stand in its bytes: who reads a
/// message and writes it again keeps them so.
///
/// ```
/// let bytes = [0x08, 1, 0x10, 2, 0x18, 3]; // the fields 1, 2 and 3
/// assert_eq!(mesos_api::protobuf::fields_beyond(&bytes, |number| number == 2), [0x08, 1, 0x18, 3]);
/// ```
#[must_use]
pub fn fields_beyond(bytes: &[u8], known: impl Fn(u32) -> bool) -> Vec<u8> {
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

/// Appends a field that holds a message, whose encoding is given in parts that follow one another.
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

/// Appends what stands before `length` bytes of a field that holds bytes, text or a message.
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

/// Checks a message in which there may be something to find.
#[cold]
fn check_unusual<'a>(
    table: &'static Table,
    bytes: &'a [u8],
    decode: Decode,
) -> Result<Cow<'a, [u8]>, DecodeError> {
    match check::message(table, bytes) {
        Ok(()) => Ok(Cow::Borrowed(bytes)), // of a form that is rare
        Err(Finding::Unusual) => {
            let usual = normalize::message(table, bytes);
            match check::message(table, &usual) {
                Ok(()) => Ok(Cow::Owned(usual)),
                Err(finding) => Err(refuse(finding, &usual, decode)),
            }
        }
        Err(finding) => Err(refuse(finding, bytes, decode)),
    }
}

fn refuse(finding: Finding, bytes: &[u8], decode: Decode) -> DecodeError {
    match finding {
        Finding::Missing(path) => DecodeError::Missing { path },
        Finding::TooLarge => DecodeError::TooLarge,
        // prost says best what is wrong. It stops where the bytes do, so that this takes no more memory
        // than reading what is well-formed before.
        Finding::Malformed | Finding::Unusual => {
            decode(bytes).map_or_else(DecodeError::Malformed, |()| DecodeError::TooDeep)
        }
    }
}

/// An error and what caused it, where errors are text.
#[must_use]
pub fn describe(error: &DecodeError) -> String {
    match error {
        DecodeError::Malformed(cause) => format!("{error}: {cause}"),
        _ => error.to_string(),
    }
}
