//! Who is one among those who connect.

use std::net::{IpAddr, Ipv6Addr};

/// What a machine is known by: with IPv6 it has a network of its own, and as many addresses there as it likes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::http) struct Machine(IpAddr);

impl From<IpAddr> for Machine {
    fn from(address: IpAddr) -> Self {
        match address {
            IpAddr::V4(_) => Self(address),
            IpAddr::V6(address) => Self(Ipv6Addr::from_bits(address.to_bits() & (!0 << 64)).into()),
        }
    }
}
