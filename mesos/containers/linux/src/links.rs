//! The network devices of the calling thread's namespace; see rtnetlink(7).

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::io;

use nix::sys::socket::SockProtocol;

use crate::netlink::{NESTED, Netlink, attribute, find};

/// The size of `struct ifinfomsg`.
const HEADER_BYTES: usize = 16;
const IFLA_BRPORT_MODE: u16 = 4;

/// A network device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Link {
    /// Its index.
    pub index: u32,
    /// Its MTU.
    pub mtu: u32,
    /// The index of the bridge that it is a port of.
    pub bridge: Option<u32>,
}

/// Returns all devices by name.
///
/// # Errors
///
/// Fails if the kernel refuses the request.
pub fn list() -> io::Result<BTreeMap<String, Link>> {
    let parse = |message: &[u8]| {
        let number = |bytes: &[u8]| bytes.first_chunk().map(|bytes| u32::from_ne_bytes(*bytes));
        let (header, attributes) = message.split_at_checked(HEADER_BYTES)?;
        let name = CStr::from_bytes_until_nul(find(attributes, libc::IFLA_IFNAME)?).ok()?;
        let link = Link {
            index: number(&header[4..])?,
            mtu: number(find(attributes, libc::IFLA_MTU)?)?,
            bridge: find(attributes, libc::IFLA_MASTER).and_then(number),
        };
        Some((name.to_string_lossy().into_owned(), link))
    };
    let mut links = BTreeMap::new();
    let socket = Netlink::open(SockProtocol::NetlinkRoute)?;
    socket.dump(libc::RTM_GETLINK, &[0; HEADER_BYTES], &mut |message| links.extend(parse(message)))?;
    Ok(links)
}

impl Link {
    /// Changes the MTU.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root, or the device is gone.
    pub fn set_mtu(self, mtu: u32) -> io::Result<()> {
        self.change(&attribute(libc::IFLA_MTU, &mtu.to_ne_bytes()))
    }

    /// Makes it a port of a bridge, in hairpin mode.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root, or a device is gone.
    pub fn attach_to(self, bridge: Self) -> io::Result<()> {
        self.change(&attribute(libc::IFLA_MASTER, &bridge.index.to_ne_bytes()))?;
        let of_port = attribute(libc::IFLA_INFO_SLAVE_DATA | NESTED, &attribute(IFLA_BRPORT_MODE, &[1]));
        self.change(&attribute(libc::IFLA_LINKINFO | NESTED, &of_port))
    }

    fn change(self, attributes: &[u8]) -> io::Result<()> {
        let payload = [&[0; 4][..], &self.index.to_ne_bytes(), &[0; 8], attributes].concat();
        Netlink::open(SockProtocol::NetlinkRoute)?.change(libc::RTM_NEWLINK, &payload)
    }
}
