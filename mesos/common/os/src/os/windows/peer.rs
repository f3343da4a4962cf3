//! Who is at the other end of a TCP connection within this machine. On Windows, no socket is identified.

use std::net::SocketAddr;

use crate::Place;

/// An open socket on this machine.
#[derive(Debug)]
pub enum LocalPeer {}

impl LocalPeer {
    /// Returns `None`.
    #[must_use]
    pub fn connected(_local: SocketAddr, _peer: SocketAddr) -> Option<Self> {
        None
    }

    /// Returns where the socket is.
    #[must_use]
    pub fn place(&self) -> Place {
        match *self {}
    }

    /// Returns whether the socket is an owner's.
    #[must_use]
    pub fn is_owner(&self) -> bool {
        match *self {}
    }
}

/// Returns whether every daemon on this machine takes this process for its owner.
#[must_use]
pub fn owns_every_daemon() -> bool {
    false
}
