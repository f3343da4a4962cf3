//! The conversion between an actor's state and its JSON, across versions.

use bytes::Bytes;
use libprocess::Failure;
use libprocess::remote::{Codec, Json};
use serde_json::Value;

use super::Durable;

#[derive(Debug, thiserror::Error)]
pub(crate) enum SchemaError {
    #[error("the state cannot be written as JSON: {0}")]
    Unwritable(String),
    #[error("the JSON of the state does not fit its type: {0}")]
    Unreadable(#[from] serde_json::Error),
    #[error("the state is stored in version {stored}, but this program knows only versions up to {own}")]
    Newer { stored: u32, own: u32 },
    #[error("cannot migrate the state from version {version}: {cause}")]
    Migration { version: u32, cause: Failure },
    #[error(
        "the state's type lacks the stored field '{0}', which would be lost; if a newer program has not added it, raise \
         Durable::VERSION and remove it in Durable::migrate"
    )]
    UnknownField(String),
}

pub(super) fn encode<A: Durable>(state: &A::State) -> Result<Bytes, SchemaError> {
    <Json as Codec<A::State>>::encode(state).map(Bytes::from).map_err(SchemaError::Unwritable)
}

/// Decodes a state that may be saved again, so nothing of it may be dropped.
pub(super) fn decode<A: Durable>(version: u32, json: &[u8]) -> Result<A::State, SchemaError> {
    match read::<A>(version, json)? {
        (state, None) => Ok(state),
        (_, Some(field)) => Err(SchemaError::UnknownField(field)),
    }
}

/// Decodes a state without the fields that this program does not know.
pub(crate) fn decode_for_watcher<A: Durable>(version: u32, json: &[u8]) -> Result<A::State, SchemaError> {
    Ok(read::<A>(version, json)?.0)
}

/// Also returns a field that the type lacks.
fn read<A: Durable>(version: u32, json: &[u8]) -> Result<(A::State, Option<String>), SchemaError> {
    if version > A::VERSION {
        return Err(SchemaError::Newer { stored: version, own: A::VERSION });
    }
    let mut unknown = None;
    let note = |path: serde_ignored::Path<'_>| unknown = Some(path.to_string());
    let state = if version == A::VERSION {
        serde_ignored::deserialize(&mut serde_json::Deserializer::from_slice(json), note)?
    } else {
        let mut value: Value = serde_json::from_slice(json)?;
        for version in version..A::VERSION {
            A::migrate(version, &mut value).map_err(|cause| SchemaError::Migration { version, cause })?;
        }
        serde_ignored::deserialize(value, note)?
    };
    Ok((state, unknown))
}
