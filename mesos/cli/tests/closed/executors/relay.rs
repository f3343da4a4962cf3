//! A process through which a test acts as a task, as an executor or as another user.

use std::fs::{self, Permissions};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use mesos_testing::{Lan, free_port, skip};

use crate::harness::{Scratch, until};

/// The system's interpreter, which every user can run.
const PYTHON: &str = "/usr/bin/python3";

/// A relay that something has yet to start.
pub(crate) struct Relay {
    /// The shell command that runs it.
    pub(crate) command: String,
    /// The address that leads to each of its targets.
    pub(crate) addresses: Vec<String>,
}

/// Creates a network with one other machine, or reports a skip if that or relays cannot work.
pub(crate) fn network() -> Option<Lan> {
    if !Path::new(PYTHON).exists() {
        skip("relays require Debian's 'python3'");
        return None;
    }
    Lan::new(1)
}

impl Relay {
    /// Describes a relay that will run on the host with the address `ip`. It opens `scratch` to all users.
    pub(crate) fn new(scratch: &Scratch, ip: &str, targets: &[&str]) -> Self {
        fs::set_permissions(scratch.path(), Permissions::from_mode(0o755)).unwrap();
        let ports = Vec::from_iter(targets.iter().map(|_| free_port()));
        let script = scratch.file(&format!("relay-{}.py", ports[0]), include_str!("../../python/relay.py"));
        let pairs =
            Vec::from_iter(ports.iter().zip(targets).map(|(port, target)| format!("{port}={target}")));
        Self {
            command: format!("{PYTHON} {script} {}", pairs.join(" ")),
            addresses: ports.iter().map(|port| format!("{ip}:{port}")).collect(),
        }
    }

    /// Waits until it listens.
    pub(crate) fn wait(&self) {
        for address in &self.addresses {
            until("the relay to listen", || TcpStream::connect(address).ok());
        }
    }
}
