//! Requests to the kernel over netlink; see netlink(7).

use std::io;
use std::os::fd::{AsRawFd, OwnedFd};

use nix::sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, send, socket};

const HEADER_BYTES: usize = 16;
const ATTRIBUTE_HEADER_BYTES: usize = 4;
const ALIGNMENT: usize = 4;
/// The kernel fills a datagram of a dump up to 32 KiB.
const DATAGRAM_BYTES_MAX: usize = 64 << 10;

pub(crate) const NESTED: u16 = libc::NLA_F_NESTED as u16;

/// A socket in the network namespace of the thread that has opened it.
pub(crate) struct Netlink(OwnedFd);

impl Netlink {
    pub(crate) fn open(protocol: SockProtocol) -> io::Result<Self> {
        Ok(Self(socket(AddressFamily::Netlink, SockType::Raw, SockFlag::SOCK_CLOEXEC, protocol)?))
    }

    pub(crate) fn change(&self, kind: u16, payload: &[u8]) -> io::Result<()> {
        self.request(kind, libc::NLM_F_ACK, payload, &mut |_| {})
    }

    /// Passes the payload of each object to `visit`.
    pub(crate) fn dump(&self, kind: u16, payload: &[u8], visit: &mut dyn FnMut(&[u8])) -> io::Result<()> {
        self.request(kind, libc::NLM_F_DUMP, payload, visit)
    }

    fn request(&self, kind: u16, flags: i32, payload: &[u8], visit: &mut dyn FnMut(&[u8])) -> io::Result<()> {
        let length = ((HEADER_BYTES + payload.len()) as u32).to_ne_bytes();
        let flags = ((flags | libc::NLM_F_REQUEST) as u16).to_ne_bytes();
        let message = [&length[..], &kind.to_ne_bytes(), &flags, &[0; 8], payload].concat();
        send(self.0.as_raw_fd(), &message, MsgFlags::empty())?;
        let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
        loop {
            let received = recv(self.0.as_raw_fd(), &mut buffer, MsgFlags::empty())?;
            let mut rest = &buffer[..received];
            while let Some(length) = rest.first_chunk().map(|bytes| u32::from_ne_bytes(*bytes) as usize) {
                let body = rest.get(HEADER_BYTES..length).ok_or(io::ErrorKind::InvalidData)?;
                let kind = i32::from(u16::from_ne_bytes([rest[4], rest[5]]));
                if kind == libc::NLMSG_ERROR || kind == libc::NLMSG_DONE {
                    let code = body.first_chunk().map_or(0, |bytes| i32::from_ne_bytes(*bytes));
                    return if code == 0 { Ok(()) } else { Err(io::Error::from_raw_os_error(-code)) };
                }
                visit(body);
                rest = rest.get(length.next_multiple_of(ALIGNMENT)..).unwrap_or_default();
            }
        }
    }
}

pub(crate) fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    let length = ATTRIBUTE_HEADER_BYTES + value.len();
    let mut bytes = [&(length as u16).to_ne_bytes()[..], &kind.to_ne_bytes(), value].concat();
    bytes.resize(length.next_multiple_of(ALIGNMENT), 0);
    bytes
}

/// Returns the value of an attribute in a list of them.
pub(crate) fn find(mut attributes: &[u8], wanted: u16) -> Option<&[u8]> {
    loop {
        let [length_0, length_1, kind_0, kind_1] = *attributes.first_chunk()?;
        let length = usize::from(u16::from_ne_bytes([length_0, length_1]));
        let value = attributes.get(ATTRIBUTE_HEADER_BYTES..length)?;
        if u16::from_ne_bytes([kind_0, kind_1]) & libc::NLA_TYPE_MASK as u16 == wanted {
            return Some(value);
        }
        attributes = attributes.get(length.next_multiple_of(ALIGNMENT)..)?;
    }
}
