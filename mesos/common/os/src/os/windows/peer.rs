//! Who is at the other end of a TCP connection within this machine. No socket is identified, so owners show a
//! credential from a file.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Instant;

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

    /// Returns `None`.
    #[must_use]
    pub fn listening(_address: SocketAddr) -> Option<Self> {
        None
    }

    /// Returns `None`.
    #[must_use]
    pub fn of_process(_process: u32, _user: u32, _accepted: Instant) -> Option<Self> {
        None
    }

    /// Returns `false`, because containers share the machine's addresses.
    #[must_use]
    pub fn is_address_of_container(_ip: IpAddr) -> bool {
        false
    }

    /// Returns a process that has the socket open.
    #[must_use]
    pub fn process(&self) -> Option<u32> {
        match *self {}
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

/// Returns this user's directory, and that of the agent's service, which administrators can read.
#[must_use]
pub fn owner_credential_directories() -> Vec<PathBuf> {
    let own = std::env::var_os("LOCALAPPDATA").map(PathBuf::from);
    let profiles = std::env::var_os("SystemRoot").map(|root| Path::new(&root).join("ServiceProfiles"));
    let service = profiles.map(|profiles| profiles.join(r"mesos-agent\AppData\Local"));
    own.into_iter().chain(service).map(|data| data.join(r"mesos\owner")).collect()
}
