//! The subnet of the agent's own container network.

use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr};
use std::str::FromStr;

use ipnet::{IpAdd, Ipv4Net};
use stout::flags::{FilePolicy, FlagValue};

/// The subnet of `--bridge_network`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bridge(Ipv4Net);

impl Bridge {
    /// The network's name in a `NetworkInfo`, which is also Marathon's default.
    pub const NETWORK_NAME: &str = "mesos-bridge";

    /// Returns the host's address on the bridge.
    pub fn gateway(self) -> Ipv4Addr {
        self.0.network().saturating_add(1)
    }

    /// Returns the name of the bridge device. Agents on one host share a bridge if they have the same subnet.
    pub fn device(self) -> String {
        format!("mesos-{:08x}", self.0.network().to_bits())
    }

    /// Returns whether an address is in the subnet.
    pub fn contains(self, address: IpAddr) -> bool {
        matches!(address, IpAddr::V4(address) if self.0.contains(&address))
    }
}

/// The port mappings of the bridge that an agent cannot restore.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BrokenMappings {
    /// Their ports on the host.
    pub host_ports: BTreeSet<u16>,
    /// Why they do not work.
    pub reason: String,
}

/// Why a text is not a [`Bridge`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum BridgeError {
    /// The text is not a usable subnet.
    #[error("expected an IPv4 subnet from /8 to /29, such as 172.30.0.0/20")]
    Invalid,
    /// The address has host bits. The value is the subnet without them.
    #[error("expected the subnet's first address: {0}")]
    HostBits(Bridge),
}

impl FromStr for Bridge {
    type Err = BridgeError;

    fn from_str(text: &str) -> Result<Self, BridgeError> {
        let subnet: Ipv4Net = text.trim().parse().map_err(|_| BridgeError::Invalid)?;
        let address = subnet.addr();
        let is_reserved = address.is_loopback() || address.is_multicast() || address.octets()[0] == 0;
        if is_reserved || !(8..=29).contains(&subnet.prefix_len()) {
            return Err(BridgeError::Invalid);
        }
        let bridge = Self(subnet.trunc());
        if address == subnet.network() { Ok(bridge) } else { Err(BridgeError::HostBits(bridge)) }
    }
}

impl fmt::Display for Bridge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl FlagValue for Bridge {
    const HINT: &'static str = "SUBNET";
    const FILE: FilePolicy = FilePolicy::Never;

    fn from_text(text: &str) -> Result<Self, String> {
        Self::from_str(text).map_err(|error| error.to_string())
    }

    fn to_text(&self) -> Option<String> {
        Some(self.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subnet_determines_the_gateway_and_the_device() {
        let bridge: Bridge = "172.30.16.0/20".parse().unwrap();
        assert_eq!(bridge.gateway(), Ipv4Addr::new(172, 30, 16, 1));
        assert_eq!(bridge.device(), "mesos-ac1e1000");
        assert!(bridge.contains([172, 30, 31, 255].into()));
        assert!(!bridge.contains([172, 30, 32, 0].into()));
        assert_eq!(
            "10.1.2.3/24".parse::<Bridge>().unwrap_err().to_string(),
            "expected the subnet's first address: 10.1.2.0/24"
        );
        for invalid in ["", "true", "10.0.0.0", "10.0.0.0/0", "10.0.0.0/32", "127.0.0.0/8", "fd00::/16"] {
            assert!(invalid.parse::<Bridge>().is_err(), "{invalid}");
        }
    }
}
