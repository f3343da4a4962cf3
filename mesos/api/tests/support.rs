//! Looks up message types by name, and loads the tables and samples in `tests/wire`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use mesos_api::json::{self, Dialect};
use mesos_api::{Message, protobuf};
use serde::Deserialize;

/// The type-erased codec functions of one message type.
#[derive(Clone, Copy)]
pub(crate) struct Kind {
    /// Reads protobuf, and writes it again.
    pub(crate) protobuf: fn(&[u8]) -> Result<Vec<u8>, String>,
    /// Reads protobuf, and writes JSON.
    pub(crate) to_json: fn(&[u8], Dialect) -> Result<String, String>,
    /// Reads JSON, and writes protobuf.
    pub(crate) from_json: fn(&[u8], Dialect) -> Result<Vec<u8>, json::JsonError>,
    /// Checks that a protobuf-encoded message round-trips through both JSON and protobuf.
    pub(crate) round_trips: fn(&[u8], Dialect) -> Result<(), String>,
}

impl Kind {
    fn of<M: Message>() -> Self {
        Self {
            protobuf: |bytes| Ok(protobuf::encode(&decode::<M>(bytes)?)),
            to_json: |bytes, dialect| Ok(to_json(&decode::<M>(bytes)?, dialect)),
            from_json: |text, dialect| Ok(protobuf::encode(&json::read::<M>(text, dialect)?)),
            round_trips: |bytes, dialect| {
                let message = decode::<M>(bytes)?;
                let written = protobuf::encode(&message);
                if written != message.encode_to_vec() {
                    return Err(format!("protobuf encoding differs from prost's: {message:?}"));
                }
                if decode::<M>(&written)? != message {
                    return Err(format!("protobuf changed {message:?}"));
                }
                let text = to_json(&message, dialect);
                let read: M =
                    json::read(text.as_bytes(), dialect).map_err(|error| format!("{error} in {text}"))?;
                // Fields with a default are set once they have been written.
                let again = to_json(&read, dialect);
                if again == text { Ok(()) } else { Err(format!("JSON changed from {text} to {again}")) }
            },
        }
    }
}

fn decode<M: Message>(bytes: &[u8]) -> Result<M, String> {
    protobuf::decode(bytes).map_err(|error| error.to_string())
}

fn to_json<M: Message>(message: &M, dialect: Dialect) -> String {
    let mut out = Vec::new();
    json::write(message, dialect, &mut out);
    String::from_utf8(out).expect("JSON is UTF-8")
}

macro_rules! by_name {
    ($($message:path,)*) => { BTreeMap::from([$((<$message>::FULL_NAME, Kind::of::<$message>())),*]) };
}

/// Returns the codecs of all message types, by full name.
pub(crate) fn kinds() -> BTreeMap<&'static str, Kind> {
    mesos_api::for_each_message!(by_name)
}

/// One line of a sample file.
#[derive(Debug, Deserialize)]
pub(crate) struct Sample {
    pub(crate) id: String,
    pub(crate) message: String,
    pub(crate) json: String,
    pub(crate) protobuf_base64: Option<String>,
    pub(crate) error: Option<String>,
}

/// Loads the samples in a file.
pub(crate) fn samples(name: &str) -> Vec<Sample> {
    let text = read(&format!("samples/{name}"));
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}")))
        .collect()
}

/// Loads the rows of a table, without comments or the header.
pub(crate) fn table(name: &str) -> Vec<Vec<String>> {
    rows(&read(name))
}

/// Parses the rows of a table, without the header.
pub(crate) fn rows(text: &str) -> Vec<Vec<String>> {
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.skip(1).map(|line| line.split('\t').map(str::to_owned).collect()).collect()
}

/// Reads a file in `tests/wire`.
pub(crate) fn read(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/wire").join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
