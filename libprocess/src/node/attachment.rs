//! How a node reaches the layers above it, without knowing them.

use std::any::Any;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;
use tracing::debug;

use super::Node;
use crate::pid::{AnyProcess, Hook, Link};
use crate::{Exit, Upid};

/// A step of a shutdown that an attachment takes.
pub(crate) type Step<'a> = Pin<Box<dyn Future<Output = ()> + Send + 'a>>;

/// A service that lives and stops with a node: its HTTP server, or its connections to other nodes.
///
/// A node's first attachment carries its messages, links and monitors. The default methods behave like a network
/// that is down.
pub(crate) trait Attachment: Any + Send + Sync {
    /// Sends a message to another node.
    fn send(&self, _from: &Upid, to: &Upid, name: &str, _body: &[u8]) {
        debug!(name, %to, "dropping message to remote node: libprocess was built without the `remote` feature");
    }

    /// Delivers a message from another node. Returns whether the recipient exists.
    #[cfg(feature = "http")]
    fn receive(&self, _node: &Node, _from: &Upid, _id: &str, _name: &str, _body: Bytes) -> bool {
        false
    }

    /// Handles a message that the node sends to itself, and returns `true`, if it is not meant for an actor.
    fn intercept(&self, _node: &Node, _from: &Upid, _id: &str, _name: &str, _body: &Bytes) -> bool {
        false
    }

    /// Links a local actor to one on another node.
    fn link(&self, _pid: &Upid, _linker: Arc<dyn AnyProcess>) -> Link {
        Link::Gone
    }

    fn unlink(&self, _pid: &Upid, _linker: &Upid) {}

    /// Registers a hook to call when a remote actor exits or the connection to its node closes, or calls it
    /// immediately if no connection is possible. Returns whether it was registered.
    fn monitor(&self, _node: &Node, _pid: &Upid, _number: u64, hook: Hook) -> bool {
        hook(Exit::ConnectionLost);
        false
    }

    fn demonitor(&self, _node: &Node, _address: SocketAddr, _number: u64) {}

    /// Stops accepting work. The node calls this before it terminates its actors.
    fn stop_accepting(&self) {}

    /// Fails what still waits for another node. The actors have been terminated.
    fn abandon(&self) {}

    /// Sends what is queued, within a short time, and closes the outgoing connections.
    fn flush(&self) -> Step<'_> {
        Box::pin(async {})
    }

    /// Waits until the node's address has been released.
    fn stopped(&self) -> Step<'_> {
        Box::pin(async {})
    }
}

/// Stands in on a node without attachments.
struct Isolated;

impl Attachment for Isolated {}

impl Node {
    pub(super) fn attachments(&self) -> impl Iterator<Item = &dyn Attachment> {
        self.inner.attachments.iter().map(Box::as_ref)
    }

    /// Returns the attachment that carries messages to other nodes.
    #[inline]
    pub(crate) fn network(&self) -> &dyn Attachment {
        self.attachments().next().unwrap_or(&Isolated)
    }

    #[cfg(feature = "http")]
    #[inline]
    pub(crate) fn attachment<A: Attachment>(&self) -> &A {
        let found = self.attachments().find_map(|attachment| (attachment as &dyn Any).downcast_ref());
        found.expect("a node has the attachment of each enabled feature")
    }
}
