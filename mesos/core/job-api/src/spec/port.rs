//! `network`, and the entries of `ports`.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{any_case, is_default};

/// The network of an instance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Network {
    /// That of its agent.
    #[default]
    Host,
    /// A private one on its agent's bridge, with its ports mapped to the agent's.
    Bridge,
}

/// The protocol of a port.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Protocol {
    /// TCP.
    #[default]
    Tcp,
    /// UDP.
    Udp,
}

/// A port: the number on the agent, or a table with `host`, `container` and `protocol`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "serde_json::Value"))]
pub struct Port {
    /// The number on the agent. 0 selects any free port.
    pub host: u16,
    /// The number in a private network. Defaults to that on the agent.
    pub container: Option<u16>,
    /// What is mapped to a private network.
    pub protocol: Protocol,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Table {
    host: u16,
    #[serde(skip_serializing_if = "is_default")]
    container: Option<u16>,
    #[serde(deserialize_with = "any_case", skip_serializing_if = "is_default")]
    protocol: Protocol,
}

impl Port {
    pub(crate) fn on_host(host: u16) -> Self {
        Self { host, ..Self::default() }
    }
}

impl Serialize for Port {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { host, container, protocol } = *self;
        if *self == Self::on_host(host) {
            return serializer.serialize_u16(host);
        }
        Table { host, container, protocol }.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Port {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(PortVisitor)
    }
}

struct PortVisitor;

impl<'de> Visitor<'de> for PortVisitor {
    type Value = Port;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number from 0 to 65535, or a table such as { container = 80 }")
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Port, E> {
        number
            .try_into()
            .map(Port::on_host)
            .map_err(|_| E::invalid_value(Unexpected::Unsigned(number), &self))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Port, A::Error> {
        let Table { host, container, protocol } = Table::deserialize(MapAccessDeserializer::new(map))?;
        Ok(Port { host, container, protocol })
    }
}
