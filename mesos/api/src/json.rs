//! JSON encoding and decoding of messages, compatible with Mesos.
//!
//! This is not protobuf's standard JSON mapping. Keys are the declared field names, in declaration order,
//! with no whitespace between tokens. A field is written if it is set, or if it has a declared default and is
//! not deprecated. Enums are written as names, bytes as base64 and 64-bit integers as numbers, and `/` is
//! escaped.
//!
//! The reader ignores unknown keys and unknown enum names, treats `null` as unset, and uses the last of
//! duplicate keys. It accepts a single value in place of a list, and flattens nested lists. If a required
//! field is missing, the error names it.
//!
//! A map of Mesos 1.5 is written as a list of objects with a `key` and a `value`. A map that a later version
//! added, such as `limits`, is written as a plain object. The reader accepts both forms for every map, and
//! takes an object whose members are exactly `key` and `value` for one entry.
//!
//! The functions in this module use the v1 dialect (`agent_id`, `SOURCE_AGENT`). Those in [`v0`] use the
//! dialect of the endpoints that predate the v1 API (`slave_id`, `SOURCE_SLAVE`).
//!
//! There are four intentional differences from Mesos 1.5:
//!
//! * Floats are written in the shortest form that round-trips, always with a decimal point or an exponent.
//!   Mesos writes 15 digits and truncates some exponents.
//! * Infinities are the strings `"Infinity"` and `"-Infinity"`, as in Mesos 1.10, and NaN is written as
//!   `null`. Mesos 1.5 writes bare `inf` and `nan`, which makes the whole document unparsable.
//! * Numbers are also read from strings (MESOS-5995).
//! * A fraction or out-of-range number in an integer field is rejected, where Mesos truncates or wraps it.
//!   Numbers above 2^63 are read exactly.
//!
//! # Examples
//!
//! ```
//! use mesos_api::json;
//! use mesos_api::v1::{TaskState, TaskStatus};
//!
//! let status: TaskStatus = json::from_slice(br#"{"task_id": {"value": "t"}, "state": "TASK_RUNNING"}"#)?;
//! assert_eq!(status.state(), TaskState::TaskRunning);
//!
//! let error = json::from_slice::<TaskStatus>(br#"{"task_id": {}, "state": "TASK_RUNNING"}"#).unwrap_err();
//! assert_eq!(error.to_string(), "missing required field 'task_id.value'");
//! # Ok::<(), json::JsonError>(())
//! ```

mod base64;
mod error;
mod generated;
mod number;
mod read;
mod text;
mod well_known;
mod write;

pub use error::JsonError;
pub(crate) use read::{ReadJson, Reader};
pub(crate) use write::{WriteJson, Writer};

use crate::Message;

/// Selects between the v1 API's names and the older v0 names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Dialect {
    /// `agent_id`, `SOURCE_AGENT`
    #[default]
    V1,
    /// `slave_id`, `SOURCE_SLAVE`
    V0,
}

/// The names of an enum's values in both dialects.
pub trait EnumNames {
    /// Returns the name of a value, or `None` if the enum does not define the number.
    fn name_of(number: i32, dialect: Dialect) -> Option<&'static str>;

    /// Returns the number of the value with exactly this name.
    fn number_of(name: &str, dialect: Dialect) -> Option<i32>;
}

/// Appends a message to `out`.
pub fn write<M: Message>(message: &M, dialect: Dialect, out: &mut Vec<u8>) {
    let mut writer = Writer::new(std::mem::take(out), dialect);
    message.write(&mut writer);
    *out = writer.into_bytes();
}

/// Reads a message from a document that consists of exactly one JSON object.
///
/// # Errors
///
/// Fails if the input is not a JSON object, a value is invalid for its field, or a required field is missing.
pub fn read<M: Message>(bytes: &[u8], dialect: Dialect) -> Result<M, JsonError> {
    read::document(bytes, dialect)
}

macro_rules! in_dialect {
    ($dialect:expr) => {
        /// Encodes a message as JSON bytes.
        #[must_use]
        pub fn to_vec<M: Message>(message: &M) -> Vec<u8> {
            let mut out = Vec::with_capacity(128);
            write(message, $dialect, &mut out);
            out
        }

        /// Encodes a message as a JSON string.
        #[must_use]
        pub fn to_string<M: Message>(message: &M) -> String {
            String::from_utf8(to_vec(message)).expect("JSON is written in UTF-8")
        }

        /// Converts a message to a JSON value, for embedding in a larger document.
        #[must_use]
        pub fn to_value<M: Message>(message: &M) -> serde_json::Value {
            serde_json::from_slice(&to_vec(message)).expect("the writer produces valid JSON")
        }

        /// Reads a message; see [`read`].
        ///
        /// # Errors
        ///
        /// Fails if the input is not a JSON object, a value is invalid for its field, or a required field is
        /// missing.
        pub fn from_slice<M: Message>(bytes: &[u8]) -> Result<M, JsonError> {
            read(bytes, $dialect)
        }

        /// Reads a message from text; see [`read`].
        ///
        /// # Errors
        ///
        /// See [`from_slice`].
        pub fn from_str<M: Message>(text: &str) -> Result<M, JsonError> {
            read(text.as_bytes(), $dialect)
        }

        /// Reads a message from a JSON value.
        ///
        /// # Errors
        ///
        /// See [`from_slice`].
        pub fn from_value<M: Message>(value: &serde_json::Value) -> Result<M, JsonError> {
            read(value.to_string().as_bytes(), $dialect)
        }
    };
}

in_dialect!(Dialect::V1);

/// The dialect of the endpoints that predate the v1 API.
pub mod v0 {
    use super::{Dialect, JsonError, Message, read, write};

    in_dialect!(Dialect::V0);
}
