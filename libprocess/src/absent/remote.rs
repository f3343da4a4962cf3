//! Stub for builds without the `remote` feature: messages to other nodes are dropped, and a link to a remote
//! process reports its exit immediately.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use tracing::debug;

use crate::pid::{AnyProcess, Hook, Link};
use crate::tls::Tls;
use crate::{Clock, Exit, Node, Upid};

#[derive(Debug, Default)]
pub(crate) struct Settings;

pub(crate) struct Remote;

impl Settings {
    pub(crate) fn has_network(&self) -> bool {
        false
    }

    pub(crate) fn open(self, _tls: Option<Tls>, _clock: &Clock, _local_only: bool) -> Remote {
        Remote
    }
}

impl Remote {
    pub(crate) fn start(&self, _node: &Node) -> io::Result<()> {
        Ok(())
    }

    pub(crate) fn send(&self, _from: &Upid, to: &Upid, name: &str, _body: &[u8]) {
        debug!(name, %to, "dropping message to remote node: libprocess was built without the `remote` feature");
    }

    pub(crate) fn link(&self, _pid: &Upid, _linker: Arc<dyn AnyProcess>) -> Link {
        Link::Gone
    }

    pub(crate) fn unlink(&self, _pid: &Upid, _linker: &Upid) {}

    pub(crate) fn fail_asks(&self) {}

    pub(crate) async fn close(&self) {}
}

impl Node {
    pub(crate) fn watch_remote(&self, _pid: &Upid, _number: u64, hook: Hook) -> bool {
        hook(Exit::ConnectionLost);
        false
    }

    pub(crate) fn unwatch_remote(&self, _address: SocketAddr, _number: u64) {}
}

#[cfg(feature = "http")]
impl Node {
    /// Rejects every message from another node.
    pub(crate) fn receive(&self, _from: &Upid, _id: &str, _name: &str, _body: bytes::Bytes) -> bool {
        false
    }
}
