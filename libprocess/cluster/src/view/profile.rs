//! What a node publishes about itself.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::placement::ShardId;

/// The second field of a value. Release 0.1 reads it as a number of shards that it cannot have, and does not join.
const FORMAT: &str = "0";

/// Whether a node hosts actors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Role {
    Member,
    Client,
}

/// Which keys a kind has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Keying {
    Keyed,
    /// Only its name.
    Singleton,
}

/// It never changes under one lease. Unknown fields are ignored, so a later release can add optional ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Profile {
    pub(crate) role: Role,
    pub(crate) shards: ShardId,
    /// For how long its entries outlast a crash.
    pub(crate) lease_ttl: Duration,
    pub(crate) kinds: BTreeMap<String, Keying>,
    /// The ID of the database of its durable actors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) state_store: Option<String>,
}

impl Profile {
    /// Returns the address, [`FORMAT`] and the profile as JSON, separated by spaces.
    pub(crate) fn encode(&self, address: SocketAddr) -> String {
        let json = serde_json::to_string(self).expect("all keys of a profile are strings");
        format!("{address} {FORMAT} {json}")
    }

    /// Returns `None` if the value does not describe a node, and no profile if it has another format.
    pub(super) fn decode(value: &str) -> Option<(SocketAddr, Option<Self>)> {
        let (address, rest) = value.split_once(' ')?;
        let json = rest.split_once(' ').filter(|(format, _)| *format == FORMAT).map(|(_, json)| json);
        Some((address.parse().ok()?, json.and_then(|json| serde_json::from_str(json).ok())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::tests::{address, profile};

    #[test]
    fn format_never_changes_and_unknown_fields_are_ignored() {
        let value = concat!(
            r#"10.0.0.1:5050 0 {"role":"member","shards":1,"lease_ttl":{"secs":1,"nanos":0},"#,
            r#""kinds":{"a b":"keyed"}}"#
        );
        assert_eq!(profile(&["a b"]).encode(address(1)), value);
        let extended = value.replace(r#""shards""#, r#""zone":3,"shards""#);
        assert_eq!(Profile::decode(&extended), Some((address(1), Some(profile(&["a b"])))));
    }
}
