//! What a server knows about the connection that a request or message has arrived on.

use std::any::Any;
use std::fmt;
use std::net::SocketAddr;
use std::sync::OnceLock;
use std::time::Instant;

/// The headers in which a proxy names the client that it acts for, besides those with the prefix.
const FORWARDING_HEADERS: [&str; 3] = ["forwarded", "via", "x-real-ip"];
const FORWARDING_PREFIX: &str = "x-forwarded-";

/// A connection, as the node that receives requests or messages on it sees it.
#[non_exhaustive]
pub struct Inbound {
    /// The address of the other end.
    pub peer: SocketAddr,
    /// The address of this end. It is `None` unless the connection is over TCP.
    pub local: Option<SocketAddr>,
    /// Whether it uses TLS.
    pub is_encrypted: bool,
    /// The process that has connected. It is `None` unless the connection is over a Unix domain socket.
    pub process: Option<PeerProcess>,
    note: OnceLock<Box<dyn Any + Send + Sync>>,
}

/// The process that has connected to a Unix domain socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerProcess {
    /// Its ID, which another process can get once it has exited.
    pub id: u32,
    /// The ID of its effective user.
    pub user: u32,
    /// When the connection was accepted. A process that has started later is another one.
    pub accepted: Instant,
}

impl Inbound {
    /// Describes a connection.
    #[must_use]
    pub fn new(peer: SocketAddr, local: Option<SocketAddr>, is_encrypted: bool) -> Self {
        Self { peer, local, is_encrypted, process: None, note: OnceLock::new() }
    }

    /// Returns a value that lasts as long as the connection, and that the first call makes. An
    /// [access policy](super::AccessPolicy) keeps there what is costly to find out. Returns `None` if the first call
    /// has made a value of another type.
    pub fn note<T: Any + Send + Sync>(&self, make: impl FnOnce() -> T) -> Option<&T> {
        self.note.get_or_init(|| Box::new(make())).downcast_ref()
    }
}

impl fmt::Debug for Inbound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Inbound")
            .field("peer", &self.peer)
            .field("local", &self.local)
            .field("is_encrypted", &self.is_encrypted)
            .finish_non_exhaustive()
    }
}

/// Returns whether a header shows that a proxy has passed the request on.
pub(super) fn is_forwarding_header(name: &str) -> bool {
    let prefix = name.get(..FORWARDING_PREFIX.len());
    prefix.is_some_and(|prefix| prefix.eq_ignore_ascii_case(FORWARDING_PREFIX))
        || FORWARDING_HEADERS.iter().any(|header| header.eq_ignore_ascii_case(name))
}

/// Returns whether any of the headers shows that a proxy has passed the request on.
pub(super) fn is_forwarded(headers: &hyper::HeaderMap) -> bool {
    headers.keys().any(|name| is_forwarding_header(name.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn note_is_made_once() {
        let inbound = Inbound::new(([10, 0, 0, 1], 1).into(), None, false);
        assert_eq!(inbound.note(|| 1), Some(&1));
        assert_eq!(inbound.note(|| 2), Some(&1));
        assert_eq!(inbound.note(|| "other type"), None);
    }

    #[test]
    fn forwarding_headers_are_recognized_in_any_case() {
        for name in ["Via", "FORWARDED", "X-Forwarded-For", "x-forwarded-host", "X-Real-IP"] {
            assert!(is_forwarding_header(name), "{name}");
        }
        assert!(!is_forwarding_header("host") && !is_forwarding_header("x-forward"));
    }
}
