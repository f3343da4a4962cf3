//! The media types of the HTTP APIs.

use std::fmt;

use crate::{DecodeError, JsonError, Message, json, protobuf};

/// `application/json`
pub const JSON: &str = "application/json";
/// `application/x-protobuf`
pub const PROTOBUF: &str = "application/x-protobuf";
/// `application/recordio`
pub const RECORDIO: &str = "application/recordio";

/// The encoding of a message in an HTTP body or a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ContentType {
    /// [`JSON`]
    Json,
    /// [`PROTOBUF`]
    Protobuf,
}

/// An error from decoding a message.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum BodyError {
    /// The body is not a valid JSON message.
    #[error(transparent)]
    Json(#[from] JsonError),
    /// The body is not a valid protobuf message.
    #[error(transparent)]
    Protobuf(#[from] DecodeError),
}

/// Returns whether a Content-Type header value names a media type, ignoring letter case and parameters.
#[must_use]
pub fn is_type(header: &str, media_type: &str) -> bool {
    header.split(';').next().is_some_and(|name| name.trim().eq_ignore_ascii_case(media_type))
}

impl ContentType {
    /// Parses a Content-Type header value. Returns `None` for any other media type.
    ///
    /// Unlike in Mesos, letter case and parameters such as a charset are ignored.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Json, Self::Protobuf].into_iter().find(|content_type| is_type(name, content_type.name()))
    }

    /// Returns the value for a Content-Type header.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Json => JSON,
            Self::Protobuf => PROTOBUF,
        }
    }

    /// Encodes a v1 API message.
    #[must_use]
    pub fn encode<M: Message>(self, message: &M) -> Vec<u8> {
        match self {
            Self::Json => json::to_vec(message),
            Self::Protobuf => protobuf::encode(message),
        }
    }

    /// Decodes a v1 API message.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are not valid for this content type, or a required field is missing.
    pub fn decode<M: Message>(self, bytes: &[u8]) -> Result<M, BodyError> {
        match self {
            Self::Json => Ok(json::from_slice(bytes)?),
            Self::Protobuf => Ok(protobuf::decode(bytes)?),
        }
    }
}

impl fmt::Display for ContentType {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v1::TaskId;

    #[test]
    fn content_type_ignores_case_and_parameters() {
        for content_type in [ContentType::Json, ContentType::Protobuf] {
            assert_eq!(ContentType::from_name(content_type.name()), Some(content_type));
        }
        for json in ["application/json; charset=utf-8", "Application/JSON", "application/json ;"] {
            assert_eq!(ContentType::from_name(json), Some(ContentType::Json), "{json}");
        }
        for other in ["application/jsonl", "text/plain; application/json", "", RECORDIO] {
            assert_eq!(ContentType::from_name(other), None, "{other}");
        }
    }

    #[test]
    fn body_round_trips_in_each_content_type() {
        let id = TaskId::from("t");
        for content_type in [ContentType::Json, ContentType::Protobuf] {
            assert_eq!(content_type.decode(&content_type.encode(&id)), Ok(id.clone()));
            let error =
                content_type.decode::<TaskId>(if content_type == ContentType::Json { b"{}" } else { b"" });
            assert_eq!(error.unwrap_err().to_string(), "missing required field 'value'");
        }
    }
}
