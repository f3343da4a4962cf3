//! How connections that have died without a word are found out, whichever side made them.

use std::io;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;

/// After how much silence TCP begins to ask whether the peer is still there, unless said otherwise.
pub(crate) const SILENCE_MAX: Duration = Duration::from_secs(60);

/// How long it waits for a sign of life before it asks again; it gives up after some times.
pub(in crate::http) const INTERVAL: Duration = Duration::from_secs(10);

pub(crate) fn keep_alive(stream: &TcpStream, silence_max: Duration) -> io::Result<()> {
    let keepalive = TcpKeepalive::new().with_time(silence_max).with_interval(INTERVAL);
    SockRef::from(stream).set_tcp_keepalive(&keepalive)
}
