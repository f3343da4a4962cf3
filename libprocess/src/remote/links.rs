//! Links to remote processes: disconnect notifications and reconnection.

use std::net::SocketAddr;
use std::sync::Arc;

use super::{Owner, Peers, Purpose, Sockets};
use crate::pid::{AnyProcess, Hook, Link};
use crate::{Context, Exit, Process, Upid};

impl Sockets {
    pub(super) fn link(self: &Arc<Self>, pid: &Upid, linker: Arc<dyn AnyProcess>) -> Link {
        let link = self.with_peer(pid.address(), Purpose::Link, |peer| peer.link(pid, linker));
        link.unwrap_or(Link::Gone)
    }

    pub(super) fn unlink(&self, pid: &Upid, linker: &Upid) {
        let mut peers = self.peers.lock();
        let Some(peer) = peers.by_address.get_mut(&pid.address()) else { return };
        let removed = peer.links.remove(&(pid.clone(), linker.clone()));
        peer.signals.work.notify_one(); // The connection may close once it has no links and no queued messages.
        drop(peers);
        drop(removed); // Drop outside the lock: this may be the last reference to a process.
    }

    /// Registers a hook to be called when the connection to `address` closes, or calls it immediately if no
    /// connection is possible. Returns whether it was registered.
    pub(super) fn watch(
        self: &Arc<Self>,
        address: SocketAddr,
        number: u64,
        owner: Owner,
        hook: Hook,
    ) -> bool {
        let mut hook = Some(hook);
        let purpose = if owner == Owner::Local { Purpose::Link } else { Purpose::Message };
        self.with_peer(address, purpose, |peer| {
            if let Some(hook) = hook.take() {
                let hooks = if owner == Owner::Local { &mut peer.hooks } else { &mut peer.remote_hooks };
                hooks.insert(number, hook);
            }
        });
        let waits = hook.is_none();
        if let Some(hook) = hook {
            hook(Exit::ConnectionLost);
        }
        waits
    }

    /// Removes a hook and returns it, unless it has already been called.
    pub(super) fn unwatch(&self, address: SocketAddr, number: u64) -> Option<Hook> {
        let mut peers = self.peers.lock();
        let closed = peers.closed;
        let peer = peers.by_address.get_mut(&address)?;
        let removed = peer.hooks.remove(&number).or_else(|| peer.remote_hooks.remove(&number));
        // Otherwise the task notices at its next idle timeout. Waking it would cost each ask a thread switch.
        if closed {
            peer.signals.work.notify_one();
        }
        removed
    }

    /// Replaces the connection to an address, if there is one.
    pub(super) fn reconnect(self: &Arc<Self>, address: SocketAddr) {
        let mut peers = self.peers.lock();
        let incoming = peers.incoming.withdraw(address);
        // A carrier stays open until its successor has been established.
        if let Some(unused) =
            incoming.filter(|it| peers.carrier(address).is_none_or(|used| !Arc::ptr_eq(used, it)))
        {
            unused.close();
        }
        self.replace_connection(&mut peers, address);
    }

    /// Moves the links and the queue of an address to a proven incoming connection, or else to a new one.
    pub(super) fn replace_connection(self: &Arc<Self>, peers: &mut Peers, address: SocketAddr) {
        let connection = peers.next();
        let Some(peer) = peers.by_address.get_mut(&address) else { return };
        if !peers.closed && peer.stage != super::peer::Stage::Aborted {
            peer.set_token(self.token(address));
            self.runtime.spawn(self.connection(address, connection, peer).run());
        }
    }
}

impl<P: Process> Context<P> {
    /// Links to `pid` like [`Context::link`], but always over a new connection. Use it when the existing
    /// connection may have died silently, for example because of a firewall timeout or a network partition.
    ///
    /// All links to that node move to the new connection, and their processes are not notified that the old
    /// one closed. If the new connection cannot be established, all of them receive an exit notification.
    /// Messages that do not arrive over the old connection within one second may be lost; all others arrive
    /// in order. On a [duplex](crate::NodeBuilder::duplex) connection, that applies to both directions.
    pub fn relink(&mut self, pid: &Upid) {
        if pid.address() != self.node().address() {
            self.node().remote().reconnect(pid.address());
        }
        self.link(pid);
    }
}
