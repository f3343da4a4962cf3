//! Looks up a TCP socket in the kernel's table.

use std::net::{IpAddr, SocketAddr, TcpListener};
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, OnceLock, PoisonError};

use nix::libc;
use nix::sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, send, socket};

/// The values of `sock_diag(7)`.
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const INET_DIAG_CGROUP_ID: u16 = 21;
const TCP_LISTEN: u8 = 10;
const HEADER_BYTES: usize = 16;
const REQUEST_BYTES: u32 = 72;

/// The offsets in `struct inet_diag_msg`, and its size.
const STATE: usize = 1;
const USER: usize = 64;
const INODE: usize = 68;
const MESSAGE_BYTES: usize = 72;

/// The kernel reports users with the IDs that they have in the user namespace where a channel was opened.
static OUTER_CHANNEL: OnceLock<Option<Mutex<OwnedFd>>> = OnceLock::new();

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Socket {
    pub(super) user: u32,
    pub(super) inode: u64,
    /// The ID of the cgroup of version 2 in which it was created.
    pub(super) cgroup: Option<u64>,
    is_listening: bool,
}

impl Socket {
    /// Describes a socket that is in no TCP table.
    pub(super) fn of_user(user: u32) -> Self {
        Self { user, inode: 0, cgroup: None, is_listening: false }
    }
}

/// Like [`find`], in the network namespace of the process with this directory in `/proc`.
pub(super) fn find_beside(process: &Path, address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    read_proc(process, address, peer).filter(|socket| socket.inode != 0)
}

/// Returns the socket at `address` that is connected to `peer`, or that listens if there is no peer.
pub(super) fn find(address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    let found = if has_diagnostics() {
        ask_kernel(address, peer).map(|socket| match is_of_outer_root(socket, address, peer) {
            true => Socket { user: 0, ..socket },
            false => socket,
        })
    } else {
        read_proc(Path::new("/proc"), address, peer)
    };
    // For a connection that does not exist, the kernel returns the port's listener. A closed socket has no inode, and
    // can report user 0.
    found.filter(|socket| socket.is_listening == peer.is_none() && socket.inode != 0)
}

/// Returns whether the kernel has the fast interface, which sandboxes and small kernels lack.
fn has_diagnostics() -> bool {
    static HAS: AtomicBool = AtomicBool::new(false);
    let probe = || {
        let listener = TcpListener::bind("127.0.0.1:0").ok()?;
        ask_kernel(listener.local_addr().ok()?, None)
    };
    if !HAS.load(Ordering::Relaxed) && probe().is_some() {
        HAS.store(true, Ordering::Relaxed);
    }
    HAS.load(Ordering::Relaxed)
}

/// Lets this process recognize the sockets of root after it has entered a user namespace, where root has no ID.
pub fn keep_recognizing_root() {
    OUTER_CHANNEL.get_or_init(|| open_channel().map(Mutex::new));
}

fn is_of_outer_root(socket: Socket, address: SocketAddr, peer: Option<SocketAddr>) -> bool {
    let Some(Some(channel)) = OUTER_CHANNEL.get() else { return false };
    let outer = ask(&channel.lock().unwrap_or_else(PoisonError::into_inner), address, peer);
    outer.is_some_and(|outer| outer.inode == socket.inode && outer.user == 0)
}

fn open_channel() -> Option<OwnedFd> {
    socket(AddressFamily::Netlink, SockType::Datagram, SockFlag::SOCK_CLOEXEC, SockProtocol::NetlinkSockDiag)
        .ok()
}

fn ask_kernel(address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    ask(&open_channel()?, address, peer)
}

fn ask(channel: &OwnedFd, address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    send(channel.as_raw_fd(), &request(address, peer), MsgFlags::empty()).ok()?;
    let mut buffer = [0; 1024];
    let length = recv(channel.as_raw_fd(), &mut buffer, MsgFlags::MSG_DONTWAIT).ok()?;
    let (header, message) = buffer.get(..length)?.split_at_checked(HEADER_BYTES)?;
    (bytes_at(header, 4).map(u16::from_ne_bytes) == Some(SOCK_DIAG_BY_FAMILY)).then(|| parse(message))?
}

/// Returns a `struct nlmsghdr` and a `struct inet_diag_req_v2` for one socket.
fn request(address: SocketAddr, peer: Option<SocketAddr>) -> Vec<u8> {
    let family = if address.is_ipv4() { libc::AF_INET } else { libc::AF_INET6 };
    let octets = |ip: IpAddr| match ip {
        IpAddr::V4(ip) => [ip.octets(), [0; 4], [0; 4], [0; 4]].concat(),
        IpAddr::V6(ip) => ip.octets().to_vec(),
    };
    let any = u32::MAX.to_ne_bytes();
    [
        &REQUEST_BYTES.to_ne_bytes()[..],
        &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
        &(libc::NLM_F_REQUEST as u16).to_ne_bytes(),
        &[0; 8], // The sequence number and the sender.
        &[family as u8, libc::IPPROTO_TCP as u8, 0, 0],
        &any, // The states.
        &address.port().to_be_bytes(),
        &peer.map_or(0, |peer| peer.port()).to_be_bytes(),
        &octets(address.ip()),
        &peer.map_or(vec![0; 16], |peer| octets(peer.ip())),
        &[0; 4], // The interface.
        &any,    // The two halves of the cookie.
        &any,
    ]
    .concat()
}

fn parse(message: &[u8]) -> Option<Socket> {
    let mut attributes = message.get(MESSAGE_BYTES..)?;
    let mut cgroup = None;
    while let Some((length, kind)) = bytes_at(attributes, 0).zip(bytes_at(attributes, 2)) {
        if u16::from_ne_bytes(kind) == INET_DIAG_CGROUP_ID {
            cgroup = bytes_at(attributes, 4).map(u64::from_ne_bytes);
        }
        let padded = usize::from(u16::from_ne_bytes(length)).max(4).next_multiple_of(4);
        attributes = attributes.get(padded..).unwrap_or_default();
    }
    Some(Socket {
        user: u32::from_ne_bytes(bytes_at(message, USER)?),
        inode: u32::from_ne_bytes(bytes_at(message, INODE)?).into(),
        cgroup,
        is_listening: *message.get(STATE)? == TCP_LISTEN,
    })
}

fn bytes_at<const N: usize>(bytes: &[u8], offset: usize) -> Option<[u8; N]> {
    bytes.get(offset..)?.first_chunk().copied()
}

fn read_proc(process: &Path, address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    ["net/tcp", "net/tcp6"].into_iter().find_map(|name| {
        let table = std::fs::read_to_string(process.join(name)).ok()?;
        table.lines().find_map(|line| match_line(line, address, peer))
    })
}

fn match_line(line: &str, address: SocketAddr, peer: Option<SocketAddr>) -> Option<Socket> {
    let [_, own, other, state, _, _, _, user, _, inode, ..] = Vec::from_iter(line.split_whitespace())[..]
    else {
        return None;
    };
    let (own, other) = (parse_address(own)?, parse_address(other)?);
    let is_listening = u8::from_str_radix(state, 16) == Ok(TCP_LISTEN);
    let matches = match peer {
        Some(peer) => (own, other) == (address, peer),
        None => is_listening && own.port() == address.port() && (own == address || own.ip().is_unspecified()),
    };
    matches.then_some(Socket {
        user: user.parse().ok()?,
        inode: inode.parse().ok()?,
        cgroup: None,
        is_listening,
    })
}

/// Parses `ADDRESS:PORT` in hexadecimal. The address consists of words in this machine's byte order.
fn parse_address(text: &str) -> Option<SocketAddr> {
    let (ip, port) = text.split_once(':')?;
    let word = |start| Some(u32::from_str_radix(ip.get(start..start + 8)?, 16).ok()?.to_ne_bytes());
    let octets = (0..ip.len()).step_by(8).map(word).collect::<Option<Vec<_>>>()?.concat();
    let ip = <[u8; 4]>::try_from(&octets[..])
        .map(IpAddr::from)
        .or(<[u8; 16]>::try_from(&octets[..]).map(IpAddr::from));
    Some(SocketAddr::new(ip.ok()?.to_canonical(), u16::from_str_radix(port, 16).ok()?))
}

#[cfg(test)]
mod tests {
    use std::net::TcpStream;

    use super::*;

    #[test]
    fn both_interfaces_report_the_same_sockets() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let client = TcpStream::connect(address).unwrap();
        for (own, peer) in [(address, None), (client.local_addr().unwrap(), Some(address))] {
            let found = find(own, peer).unwrap();
            assert_eq!(read_proc(Path::new("/proc"), own, peer), Some(Socket { cgroup: None, ..found }));
        }
    }
}
