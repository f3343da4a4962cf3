//! Server limits and timeouts.

use std::time::Duration;

use crate::http::server::keep_alive::KEEPALIVE_TIME;

/// The maximum body size of a message between processes, sent or received: 64 MiB, which is the default limit
/// of the peer's protobuf parser.
pub const MESSAGE_BYTES_MAX: usize = 64 << 20;

/// The default maximum body size of a request to a route, after decompression: 64 MiB. This is far more than
/// any API call needs.
pub const REQUEST_BYTES_MAX: usize = 64 << 20;

/// The default memory budget for all large bodies: 512 MiB, enough for eight of the maximum size.
const BODIES_BYTES_MAX: usize = 512 << 20;

/// The default maximum size of a request head (the request line and headers): 64 KiB.
pub const HEAD_BYTES_MAX: usize = 64 << 10;

/// The limits and timeouts of a server. Start from the default and override individual fields.
///
/// By default there is no idle timeout, because links between processes, and scheduler connections between calls, are
/// idle for long periods. Idle connections are instead bounded by [`connections_max`](Self::connections_max),
/// and TCP keepalive detects dead ones.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Limits {
    /// The connection limit, capped at half of the open file limit. Further connections are rejected
    /// with 503. A single client may use at most three quarters of the limit, so that it cannot lock out the
    /// others.
    pub connections_max: usize,
    /// The timeout for reading a request head, from its first byte to its last. The server responds with 408
    /// if it expires.
    pub head_wait_max: Duration,
    /// The maximum size of a request head, at least 8 KiB. Larger heads are rejected with 431.
    pub head_bytes_max: usize,
    /// The maximum number of request headers. Requests with more are rejected with 431.
    pub headers_max: usize,
    /// The idle timeout while reading a body. The server responds with 408 if it expires.
    pub body_wait_max: Duration,
    /// The minimum average transfer rate of a body, after a grace period of
    /// [`body_wait_max`](Self::body_wait_max). Slower bodies are rejected with 408, so that a trickling body
    /// cannot hold its memory indefinitely.
    pub body_bytes_per_second_min: usize,
    /// The maximum size of a request body, both compressed and decompressed. Larger bodies are rejected with
    /// 413.
    pub request_bytes_max: usize,
    /// The maximum size of a message body, both compressed and decompressed. Larger bodies are rejected with
    /// 413.
    ///
    /// Nodes send a body as a single chunk. If a body has several chunks, the first should have at most 128 KiB: a
    /// larger one is rejected with 400 on a connection that has carried only messages as nodes send them.
    pub message_bytes_max: usize,
    /// The memory budget for the bodies of all connections, while they are being received, decompressed or
    /// handled.
    ///
    /// Bodies of up to 64 KiB are not counted. A larger body waits for capacity for up to
    /// [`body_wait_max`](Self::body_wait_max), and is then rejected with 503. While any body is waiting, one
    /// that would take more than about 20 seconds to arrive is rejected with 408.
    pub bodies_bytes_max: usize,
    /// The write timeout. A peer that accepts no response data for this long is disconnected.
    pub write_wait_max: Duration,
    /// The memory budget for responses that their clients have not read yet, or four times the largest of them
    /// if that is more. A response that does not fit is replaced with 503, although its handler has run.
    ///
    /// Responses of up to 64 KiB are not counted, nor are streams, which their [pipes](crate::http::pipe)
    /// bound. A buffer that several responses share counts once.
    pub responses_bytes_max: usize,
    /// The part of [`responses_bytes_max`](Self::responses_bytes_max) that stalled responses may hold. When
    /// one more stalls, the clients that have been stalled longest are disconnected to make room for it.
    pub stalled_responses_bytes_max: usize,
    /// The time after which a response counts as stalled if its client accepts no data.
    pub stalled_after: Duration,
    /// The time allowed for a response after the peer has half-closed the connection. A route's handler that has
    /// started gets as long again, unless the route [cancels it](crate::http::Route::cancel_on_disconnect).
    pub half_closed_wait_max: Duration,
    /// The grace period for responses in flight when the server shuts down.
    pub shutdown_wait_max: Duration,
    /// The idle time before TCP starts to send keepalive probes.
    pub tcp_keepalive: Duration,
    /// The time after which a connection without a request in progress is closed. This does not apply to a
    /// connection that has carried a message, to one with a client certificate before its first request, or after
    /// a handler has responded with `Connection: keep-alive`.
    pub idle_timeout: Option<Duration>,
    /// Whether to reject messages that do not come from the IP address in their sender's PID.
    pub require_peer_address_ip_match: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connections_max: 65_536,
            head_wait_max: Duration::from_secs(30),
            head_bytes_max: HEAD_BYTES_MAX,
            headers_max: 100,
            body_wait_max: Duration::from_secs(60),
            body_bytes_per_second_min: 1024,
            request_bytes_max: REQUEST_BYTES_MAX,
            message_bytes_max: MESSAGE_BYTES_MAX,
            bodies_bytes_max: BODIES_BYTES_MAX,
            write_wait_max: Duration::from_secs(120),
            responses_bytes_max: 256 << 20,
            stalled_responses_bytes_max: 64 << 20,
            stalled_after: Duration::from_secs(2),
            half_closed_wait_max: Duration::from_secs(30),
            shutdown_wait_max: Duration::from_secs(1),
            tcp_keepalive: KEEPALIVE_TIME,
            idle_timeout: None,
            require_peer_address_ip_match: false,
        }
    }
}

impl Limits {
    /// Returns the time allowed for receiving the first `bytes` bytes of a body.
    pub(in crate::http) fn body_time_max(&self, bytes: usize) -> Duration {
        let seconds = bytes / self.body_bytes_per_second_min.max(1);
        self.body_wait_max.saturating_add(Duration::from_secs(seconds as u64))
    }
}
