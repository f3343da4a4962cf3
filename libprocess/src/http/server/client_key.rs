//! Identifies a client by IPv4 address or IPv6 network.

use std::net::{IpAddr, Ipv6Addr};

/// The key for per-client limits. IPv6 clients are keyed by their /64 network, because a host can use any
/// number of addresses in it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::http) struct ClientKey(IpAddr);

impl From<IpAddr> for ClientKey {
    fn from(address: IpAddr) -> Self {
        match address {
            IpAddr::V4(_) => Self(address),
            IpAddr::V6(address) => Self(Ipv6Addr::from_bits(address.to_bits() & (!0 << 64)).into()),
        }
    }
}
