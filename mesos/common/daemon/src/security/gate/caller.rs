//! Identifies the other end of a connection, once for all of its requests and messages.

use std::net::SocketAddr;
use std::sync::Arc;

use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use libprocess::http::{Inbound, PeerProcess};
use mesos_auth::Role;
use mesos_os::{LocalPeer, Place};

use super::Gate;
use super::executors::ExecutorNote;
use super::transition::Trust;
use crate::network::is_on_this_machine;

/// What a connection reveals about a client that shows no credential.
#[derive(Debug, Default)]
pub struct Caller {
    /// Its socket, if that is on this machine and in the daemon's network namespace.
    pub socket: Option<LocalPeer>,
    /// The addresses of the daemon's end and of its own, unless it uses a Unix domain socket.
    pub ends: Option<Ends>,
    /// Whether its Unix user owns the daemon.
    pub is_owner: bool,
    /// Whether its address is in a trusted network, which can change while it is connected.
    trust: Option<Trust>,
}

/// The addresses of a TCP connection.
#[derive(Clone, Copy, Debug)]
pub struct Ends {
    /// The daemon's.
    pub local: SocketAddr,
    /// The client's.
    pub peer: SocketAddr,
}

/// What the gate keeps on a connection.
pub(super) struct Note {
    pub(super) caller: Lookup,
    pub(super) executor: ExecutorNote,
}

pub(super) type Lookup = Shared<BoxFuture<'static, Arc<Caller>>>;

impl Caller {
    /// This blocks.
    fn identify(local: SocketAddr, peer: SocketAddr, trust: Option<Trust>, role: Role) -> Self {
        let socket = LocalPeer::connected(local, peer);
        let is_owner = socket.as_ref().is_some_and(LocalPeer::is_owner);
        // An agent's own address and its containers' are often in the list, which must not give its tasks root.
        let is_task = || match &socket {
            Some(socket) => matches!(socket.place(), Place::Containers(_) | Place::Unknown),
            // A task can close its socket before it has been looked up.
            None => is_on_this_machine(peer.ip()) || LocalPeer::is_address_of_container(peer.ip()),
        };
        let trust = trust.filter(|_| is_owner || role != Role::Agent || !is_task());
        Self { socket, ends: Some(Ends { local, peer }), is_owner, trust }
    }

    /// Identifies the client of a Unix domain socket. This blocks.
    fn of_process(process: PeerProcess) -> Self {
        let socket = LocalPeer::of_process(process.id, process.user, process.accepted);
        Self { is_owner: socket.as_ref().is_some_and(LocalPeer::is_owner), socket, ..Self::default() }
    }

    /// Returns whether its address is in a trusted network.
    #[must_use]
    pub fn is_trusted(&self) -> bool {
        self.trust.as_ref().is_some_and(Trust::holds)
    }

    /// Returns whether it may do everything. A proxy that an owner runs does not pass on its trust.
    #[must_use]
    pub fn is_admitted(&self, is_forwarded: bool) -> bool {
        self.is_trusted() || self.is_owner && !is_forwarded
    }

    /// Returns how it can get in.
    pub(super) fn advice(&self) -> &'static str {
        match &self.socket {
            Some(_) if self.is_owner => {
                "A forwarded request needs a credential: use 'mesos login', or add the proxy to --trusted_networks"
            }
            Some(_) => {
                "Only this daemon's user, root and, if it runs as root, the group 'mesos' need no credential, and not from \
                 a container: be one of those, or run 'mesos login' with a token from 'mesos security token'"
            }
            None => {
                "Other machines need a credential and TLS: give a token from 'mesos security token' to 'mesos login' or \
                 --join, or start this daemon with --trusted_networks=ADDRESS or --profile=open"
            }
        }
    }
}

impl Gate {
    /// Returns the client at the other end of a connection. The first call for a connection starts the look-up.
    pub fn caller(&self, connection: &Inbound) -> Shared<BoxFuture<'static, Arc<Caller>>> {
        self.lookup(connection)
            .cloned()
            .unwrap_or_else(|| std::future::ready(Arc::default()).boxed().shared())
    }

    pub(super) fn lookup<'a>(&self, connection: &'a Inbound) -> Option<&'a Lookup> {
        self.note(connection).map(|note| &note.caller)
    }

    pub(super) fn note<'a>(&self, connection: &'a Inbound) -> Option<&'a Note> {
        let (local, peer, process, role) = (connection.local, connection.peer, connection.process, self.role);
        if local.is_none() && process.is_none() {
            return None;
        }
        connection.note(|| {
            let trust = self.trust_in(peer.ip());
            let identified = libprocess::run_blocking(move || match local {
                Some(local) => Caller::identify(local, peer, trust, role),
                None => process.map(Caller::of_process).unwrap_or_default(),
            });
            let caller = identified.map(|caller| Arc::new(caller.unwrap_or_default())).boxed().shared();
            Note { caller, executor: ExecutorNote::default() }
        })
    }
}
