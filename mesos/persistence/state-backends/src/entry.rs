//! The stored form of a variable.

use mesos_api::internal::state::Entry;
use mesos_api::protobuf;
use mesos_state::{Variable, Version};

pub(crate) fn encode(variable: &Variable) -> Vec<u8> {
    let (name, uuid) = (variable.name().to_owned(), variable.version().as_bytes().to_vec());
    protobuf::encode(&Entry { name, uuid, value: variable.value().to_vec() })
}

pub(crate) fn decode(name: &str, bytes: &[u8]) -> Result<Variable, String> {
    let corrupt = |reason: String| format!("the stored variable '{name}' is corrupt: {reason}");
    let entry: Entry = protobuf::decode(bytes).map_err(|error| corrupt(error.to_string()))?;
    let version = Version::from_slice(&entry.uuid).map_err(|error| corrupt(error.to_string()))?;
    Ok(Variable::new(name, version, entry.value))
}
