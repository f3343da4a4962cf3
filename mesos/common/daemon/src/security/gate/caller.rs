//! Identifies the other end of a connection, once for all of its requests and messages.

use std::net::SocketAddr;
use std::sync::Arc;

use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use libprocess::http::Inbound;
use mesos_auth::Role;
use mesos_os::{LocalPeer, Place};

use super::Gate;

/// What a connection reveals about a client that shows no credential.
#[derive(Debug, Default)]
pub struct Caller {
    /// Its socket, if that is on this machine and in the daemon's network namespace.
    pub socket: Option<LocalPeer>,
    /// Whether its Unix user owns the daemon.
    pub is_owner: bool,
    /// Whether its address is in `--trusted_networks`.
    pub is_trusted: bool,
}

pub(super) type Lookup = Shared<BoxFuture<'static, Arc<Caller>>>;

impl Caller {
    /// This blocks.
    fn identify(local: SocketAddr, peer: SocketAddr, is_listed: bool, role: Role) -> Self {
        let socket = LocalPeer::connected(local, peer);
        let is_owner = socket.as_ref().is_some_and(LocalPeer::is_owner);
        // An agent's own address is often in the list, which must not give its tasks root.
        let is_task =
            || socket.as_ref().is_some_and(|it| matches!(it.place(), Place::Containers(_) | Place::Unknown));
        let is_trusted = is_listed && (is_owner || role != Role::Agent || !is_task());
        Self { socket, is_owner, is_trusted }
    }

    /// Returns whether it may do everything. A proxy that an owner runs does not pass on its trust.
    #[must_use]
    pub fn is_admitted(&self, is_forwarded: bool) -> bool {
        self.is_trusted || self.is_owner && !is_forwarded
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
        let (local, peer, role) = (connection.local?, connection.peer, self.role);
        connection.note(|| {
            let is_listed = self.trusted.contains(peer.ip());
            let identified =
                tokio::task::spawn_blocking(move || Caller::identify(local, peer, is_listed, role));
            identified.map(|caller| Arc::new(caller.unwrap_or_default())).boxed().shared()
        })
    }
}
