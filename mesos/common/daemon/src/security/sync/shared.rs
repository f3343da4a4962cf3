//! What the updates, the routes and the holder of the authority share on one node.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

use libprocess::Node;
use parking_lot::Mutex;

use super::Directory;
use crate::security::gate::Gate;
use crate::security::joining::Seat;
use crate::security::policy::DaemonPolicy;

#[derive(Debug, Default)]
pub(in crate::security) struct Shared {
    directory: OnceLock<Arc<Directory>>,
    leader: Mutex<Option<SocketAddr>>,
    seat: OnceLock<Arc<Seat>>,
}

impl Shared {
    pub(in crate::security) fn of(node: &Node) -> Arc<Self> {
        DaemonPolicy::of(node).map(|policy| Arc::clone(&policy.shared)).unwrap_or_default()
    }

    /// Returns the daemon's directory, once it is a member. The first such call reads its files.
    pub(in crate::security) fn directory(&self, node: &Node) -> Option<Arc<Directory>> {
        if let Some(directory) = self.directory.get() {
            return Some(Arc::clone(directory));
        }
        let gate = Gate::of(node)?;
        Some(self.set_directory(Directory::open(&gate.membership()?.bundle.directory, gate.role()).ok()?))
    }

    pub(super) fn set_directory(&self, directory: Directory) -> Arc<Directory> {
        Arc::clone(self.directory.get_or_init(|| Arc::new(directory)))
    }

    pub(in crate::security) fn leader(&self) -> Option<SocketAddr> {
        *self.leader.lock()
    }

    pub(super) fn set_leader(&self, leader: Option<SocketAddr>) {
        *self.leader.lock() = leader;
    }

    pub(in crate::security) fn seat(&self) -> Option<Arc<Seat>> {
        self.seat.get().cloned()
    }

    pub(in crate::security) fn set_seat(&self, seat: Arc<Seat>) {
        self.seat.get_or_init(|| seat);
    }
}
