//! Untyped process identifiers.

use std::fmt;
use std::net::{Ipv4Addr, SocketAddr};
use std::str::FromStr;
use std::sync::Arc;

/// The address of a process: its id and the socket address of its node, written as `id@ip:port`.
///
/// Every message carries its sender's `Upid` in the `Libprocess-From` header. Two values are equal if their
/// ids and addresses are. Cloning is cheap.
///
/// ```
/// use libprocess::Upid;
///
/// let master: Upid = "master@10.0.0.1:5050".parse()?;
/// assert_eq!(master.id(), "master");
/// assert_eq!(master.to_string(), "master@10.0.0.1:5050");
/// # Ok::<(), libprocess::ParseUpidError>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Upid(Arc<Name>);

#[derive(PartialEq, Eq, Hash, PartialOrd, Ord)]
struct Name {
    id: Box<str>,
    address: SocketAddr,
}

impl Upid {
    /// Creates the address of process `id` on the node that listens at `address`.
    pub fn new(id: &str, address: SocketAddr) -> Self {
        Self(Arc::new(Name { id: id.into(), address }))
    }

    /// Returns the placeholder sender for a message whose `Libprocess-From` is not a valid PID. It equals no
    /// real process, and messages sent to it are dropped.
    pub fn nobody() -> Self {
        Self::new("", SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0)))
    }

    /// Returns whether this is [`Upid::nobody`] or another PID with an empty id.
    pub fn is_nobody(&self) -> bool {
        self.id().is_empty()
    }

    /// Returns the id of the process on its node, such as `master` or `slave(1)`.
    pub fn id(&self) -> &str {
        &self.0.id
    }

    /// Returns the address of the process's node.
    pub fn address(&self) -> SocketAddr {
        self.0.address
    }
}

impl fmt::Display for Upid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.0.id, self.0.address)
    }
}

impl fmt::Debug for Upid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for Upid {
    type Err = ParseUpidError;

    /// Parses `id@ip:port`.
    ///
    /// # Errors
    ///
    /// Returns an error if the text has no `@`, or if no IP address and port follow it. Host names are not
    /// resolved, because an actor must not block on DNS; [`RemotePid`](crate::remote::RemotePid) accepts them.
    fn from_str(text: &str) -> Result<Self, ParseUpidError> {
        let refuse = |reason| ParseUpidError::new(text, reason);
        let (id, address) = text.rsplit_once('@').ok_or_else(|| refuse("it has no '@'"))?;
        let address = address.parse().map_err(|_| refuse("the part after '@' is not ip:port"))?;
        Ok(Self::new(id, address))
    }
}

/// The error returned when a string is not a valid [`Upid`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParseUpidError {
    text: String,
    reason: &'static str,
}

impl ParseUpidError {
    pub(crate) fn new(text: &str, reason: &'static str) -> Self {
        Self { text: text.chars().take(128).collect(), reason }
    }
}

impl fmt::Display for ParseUpidError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "'{}' is not a PID of the form id@ip:port: {}", self.text, self.reason)
    }
}

impl std::error::Error for ParseUpidError {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn upid_round_trips_through_text() {
        for text in ["slave(1)@127.0.0.1:5051", "scheduler-ab@cd@10.0.0.2:1", "master@[::1]:5050"] {
            assert_eq!(text.parse::<Upid>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn invalid_pid_is_rejected_with_the_reason() {
        for (text, reason) in [
            ("master", "no '@'"),
            ("master@", "not ip:port"),
            ("master@host:5050", "not ip:port"),
            ("master@1.2.3.4", "not ip:port"),
            ("master@1.2.3.4:99999", "not ip:port"),
        ] {
            let error = text.parse::<Upid>().unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
    }
}
