//! TCP keepalive, which detects dead peers on both incoming and outgoing connections.

use std::io;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;

/// The default idle time before TCP starts to send keepalive probes.
pub(crate) const KEEPALIVE_TIME: Duration = Duration::from_secs(60);

/// The interval between probes. TCP drops the connection after several of them go unacknowledged.
pub(in crate::http) const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) fn keep_alive(stream: &TcpStream, idle_time: Duration) -> io::Result<()> {
    let keepalive = TcpKeepalive::new().with_time(idle_time).with_interval(KEEPALIVE_INTERVAL);
    SockRef::from(stream).set_tcp_keepalive(&keepalive)
}
