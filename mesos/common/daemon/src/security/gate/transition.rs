//! What a daemon keeps so that it can be closed while it runs.

use std::io::{self, ErrorKind};
use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::RwLock;
use stout::flags::FlagValue;

use super::visitors::Visitors;
use super::{Gate, Networks, Stage};

const FILE: &str = "trusted_networks";
const FILE_BYTES_MAX: u64 = 1 << 20;

#[derive(Default)]
pub(super) struct Transition {
    /// The networks that `mesos security close` has stored.
    stored: Arc<RwLock<Networks>>,
    generation: AtomicU64,
    pub(super) visitors: Visitors,
}

impl Transition {
    pub(super) fn load(directory: Option<&Path>) -> io::Result<Self> {
        let Some(path) = directory.map(|directory| directory.join(FILE)) else { return Ok(Self::default()) };
        let stored = match stout::fs::read_text(&path, FILE_BYTES_MAX) {
            Ok(text) => Networks::from_text(&text)
                .map_err(|problem| io::Error::other(format!("{}: {problem}", path.display())))?,
            Err(error) if error.kind() == ErrorKind::NotFound => Networks::default(),
            Err(error) => return Err(error),
        };
        Ok(Self { stored: Arc::new(RwLock::new(stored)), ..Self::default() })
    }
}

/// Whether an address is trusted. That can change while its connection is open.
#[derive(Clone, Debug)]
pub(super) struct Trust {
    ip: IpAddr,
    is_in_flag: bool,
    stored: Arc<RwLock<Networks>>,
}

impl Trust {
    pub(super) fn holds(&self) -> bool {
        self.is_in_flag || self.stored.read().contains(self.ip)
    }
}

impl Gate {
    /// Returns the trust in an address, unless it has none and is not about to get it.
    pub(super) fn trust_in(&self, ip: IpAddr) -> Option<Trust> {
        let stored = Arc::clone(&self.transition.stored);
        Some(Trust { ip, is_in_flag: self.trusted.contains(ip), stored })
            .filter(|trust| trust.holds() || !self.is_closed())
    }

    /// Returns whether an address is in the flag's networks or in the stored ones.
    pub(crate) fn trusts(&self, ip: IpAddr) -> bool {
        self.trusted.contains(ip) || self.transition.stored.read().contains(ip)
    }

    /// Returns the networks of `--trusted_networks`, and the stored ones.
    pub(crate) fn trusted_networks(&self) -> (Networks, Networks) {
        (self.trusted.clone(), self.transition.stored.read().clone())
    }

    /// Replaces the stored networks. This blocks.
    pub(crate) fn store_trusted_networks(&self, networks: Networks) -> io::Result<()> {
        if let Some(directory) = self.directory() {
            super::create_directory(directory)?;
            stout::fs::write_atomic(directory.join(FILE), format!("{networks}\n").as_bytes())?;
        }
        *self.transition.stored.write() = networks;
        Ok(())
    }

    /// Undoes [`close`](Self::close). The daemon stays a member. This blocks.
    pub(crate) fn reopen(&self) -> io::Result<()> {
        self.directory().map_or(Ok(()), |directory| Stage::Inherited.store(directory))?;
        *self.stage.write() = Stage::Inherited;
        Ok(())
    }

    /// Returns the number of times that the daemon has given up its pooled connections.
    pub(crate) fn generation(&self) -> u64 {
        self.transition.generation.load(Ordering::Relaxed)
    }

    /// Makes the daemon's HTTP clients open new connections, and ends the plain streams of other daemons, which then
    /// open new ones too.
    pub(crate) fn renew_connections(&self) {
        self.transition.generation.fetch_add(1, Ordering::Relaxed);
        self.transition.visitors.dismiss_daemons();
    }
}
