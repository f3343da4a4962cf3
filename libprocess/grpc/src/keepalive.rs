//! TCP keepalive, by which the kernel notices a peer that has gone silent.

use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;
use tracing::debug;

/// How long a connection is idle before the first probe.
pub(crate) const IDLE: Duration = Duration::from_secs(30);
const INTERVAL: Duration = Duration::from_secs(10);
const PROBES: u32 = 3;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Keepalive {
    idle: Duration,
    interval: Duration,
    probes: u32,
}

impl Keepalive {
    pub(crate) fn new(idle: Duration, interval: Option<Duration>, probes: Option<u32>) -> Self {
        Self { idle, interval: interval.unwrap_or(INTERVAL), probes: probes.unwrap_or(PROBES) }
    }

    /// The connection still works if this fails.
    pub(crate) fn apply(self, stream: &TcpStream) {
        let socket = SockRef::from(stream);
        let settings = TcpKeepalive::new().with_time(self.idle).with_interval(self.interval);
        let applied = socket.set_tcp_keepalive(&settings.with_retries(self.probes));
        // No probe is sent while data is unacknowledged, so that case needs its own limit.
        #[cfg(target_os = "linux")]
        let applied = applied.and_then(|()| {
            socket.set_tcp_user_timeout(Some(
                self.idle.saturating_add(self.interval.saturating_mul(self.probes)),
            ))
        });
        if let Err(error) = applied {
            debug!(%error, "failed to enable TCP keepalive");
        }
    }
}
