//! Reserves mapped ports on the host. A mapping is only a firewall rule, so it would take the traffic of a program that
//! listens on its port, and neither of them would notice.

use std::io;
use std::net::{Ipv4Addr, SocketAddrV4, UdpSocket};
use std::os::fd::{AsRawFd, OwnedFd};

use nix::sys::socket::{
    AddressFamily, Backlog, Shutdown, SockFlag, SockType, SockaddrIn, bind, listen, setsockopt, shutdown,
    socket, sockopt,
};
use serde_json::Value;

/// The sockets that keep other programs off a container's mapped ports.
pub(super) struct Reservation {
    _sockets: Vec<OwnedFd>,
}

/// A port cannot be reserved.
#[derive(Debug, thiserror::Error)]
#[error("cannot map {address}, which another agent on this host also offers; give them separate port ranges")]
pub(super) struct ReservationError {
    address: SocketAddrV4,
    source: io::Error,
}

impl Reservation {
    /// Reserves the ports of `mappings`, which have the form of the CNI capability `portMappings`.
    pub(super) fn of(agent: Ipv4Addr, mappings: &[Value]) -> Result<Self, ReservationError> {
        let mut sockets = Vec::new();
        for mapping in mappings {
            let Some(port) = mapping["hostPort"].as_u64().and_then(|port| port.try_into().ok()) else {
                continue;
            };
            let address = SocketAddrV4::new(agent, port);
            let socket = match mapping["protocol"].as_str() {
                Some("tcp") => reserve_tcp(address),
                Some("udp") => UdpSocket::bind(address).map(OwnedFd::from),
                _ => continue,
            };
            sockets.push(socket.map_err(|source| ReservationError { address, source })?);
        }
        Ok(Self { _sockets: sockets })
    }
}

/// Returns a socket that owns the port, but refuses connections while the mapping is missing.
fn reserve_tcp(address: SocketAddrV4) -> io::Result<OwnedFd> {
    let socket = socket(AddressFamily::Inet, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)?;
    // With this option, closed connections are no conflict, and only `listen` finds all others.
    setsockopt(&socket, sockopt::ReuseAddr, &true)?;
    bind(socket.as_raw_fd(), &SockaddrIn::from(address))?;
    listen(&socket, Backlog::new(0)?)?;
    setsockopt(&socket, sockopt::ReuseAddr, &false)?;
    shutdown(socket.as_raw_fd(), Shutdown::Read)?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use serde_json::json;

    use super::*;

    #[test]
    fn port_has_one_user_at_a_time() {
        let port = mesos_testing::free_port();
        let address = (Ipv4Addr::LOCALHOST, port);
        let reserve = || {
            let mappings = ["tcp", "udp"].map(|protocol| json!({ "hostPort": port, "protocol": protocol }));
            Reservation::of(address.0, &mappings)
        };
        let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).unwrap();
        assert!(reserve().is_err());
        let client = TcpStream::connect(address).unwrap();
        drop((listener.accept().unwrap(), client, listener));

        let reservation = reserve().unwrap();
        assert!(reserve().is_err());
        assert!(TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).is_err());
        assert!(UdpSocket::bind(address).is_err());
        assert_eq!(TcpStream::connect(address).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);
        drop(reservation);
        TcpListener::bind(address).unwrap();
    }
}
