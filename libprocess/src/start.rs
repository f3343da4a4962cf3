//! Assembles a node from the actor layer and the attachments of the enabled features.

use std::io;

#[cfg(feature = "remote")]
use crate::remote;
#[cfg(feature = "http")]
use crate::server::{self, Server};
use crate::{Node, NodeBuilder};

impl NodeBuilder {
    /// Starts the node. It listens on its address and serves the built-in endpoints (`/metrics`,
    /// `/metrics/snapshot`, `/help`, `/__processes__`). Without the `http` feature it does neither.
    ///
    /// # Errors
    ///
    /// Fails if the address is [unprotected](Self::bind) or cannot be bound, a custom network rejects the node, or
    /// the worker threads cannot be spawned. Also fails if [`tokio_time`](Self::tokio_time) is combined with a clock or
    /// a scheduler.
    ///
    /// # Panics
    ///
    /// Panics if called outside a tokio runtime.
    pub async fn start(self) -> io::Result<Node> {
        assemble(self)
    }
}

#[cfg(not(feature = "http"))]
fn assemble(builder: NodeBuilder) -> io::Result<Node> {
    let address = builder.address();
    builder.build(address, |_clock| Vec::new())
}

#[cfg(all(feature = "http", not(feature = "remote")))]
fn assemble(mut builder: NodeBuilder) -> io::Result<Node> {
    let settings: server::Settings = std::mem::take(builder.settings());
    let (server, pending) = Server::bind(settings, builder.address(), !builder.is_local_only())?;
    let node = builder.build(pending.address, |_clock| vec![Box::new(server)])?;
    pending.start(&node, |_server| {});
    Ok(node)
}

#[cfg(feature = "remote")]
fn assemble(mut builder: NodeBuilder) -> io::Result<Node> {
    let settings: server::Settings = std::mem::take(builder.settings());
    let remote: remote::Settings = std::mem::take(builder.settings());
    let (tls, policy, local_only) = (settings.tls.clone(), settings.policy.clone(), builder.is_local_only());
    let (server, pending) = Server::bind(settings, builder.address(), !local_only && !remote.has_network())?;
    let node = builder.build(pending.address, |clock| {
        vec![Box::new(remote.open(tls, policy, clock, local_only)), Box::new(server)]
    })?;
    node.remote().start(&node)?;
    pending.start(&node, |server| node.serve_duplex(server));
    Ok(node)
}
