//! The agent's DNS server for the names of jobs.
//!
//! It asks the leading master for the job servers, follows the feed of each, and answers from its own copy. The copy
//! is also on disk, so answers continue without a job server or a master, even after a restart. Other names go to
//! the host's name servers.

#![cfg(unix)]
#![forbid(unsafe_code)]

mod follower;
mod server;
mod store;
mod upstream;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Client, HeaderMap};
use tokio::sync::watch;

/// An address on which queries arrive, over UDP and TCP.
#[derive(Clone)]
pub struct Listener {
    /// The address.
    pub address: SocketAddr,
    /// Whether a client is one of this host's containers. These and the host itself may resolve other names too.
    pub is_container: Arc<dyn Fn(IpAddr) -> bool + Send + Sync>,
}

/// The settings of a server.
pub struct Options {
    /// Where it listens.
    pub listeners: Vec<Listener>,
    /// The file that keeps the records across restarts.
    pub copy: PathBuf,
    /// The host's `resolv.conf`.
    pub resolver_file: PathBuf,
    /// The address of the leading master.
    pub master: watch::Receiver<Option<SocketAddr>>,
    /// The client for the master and the job servers.
    pub client: Client,
    /// The headers that authenticate the agent to a job server which the master has verified.
    pub credentials: HeaderMap,
}

/// An address is unusable.
#[derive(Debug, thiserror::Error)]
#[error("cannot listen for DNS queries on {address}")]
pub struct ListenError {
    /// The address.
    pub address: SocketAddr,
    source: io::Error,
}

/// Serves until the node stops.
///
/// # Errors
///
/// Fails if it cannot listen on an address.
pub async fn start(node: &Node, options: Options) -> Result<(), ListenError> {
    let Options { listeners, copy, resolver_file, master, client, credentials } = options;
    let store = Arc::new(store::Store::open(copy).await);
    let own = listeners.iter().map(|listener| listener.address).collect();
    let upstream = Arc::new(upstream::Upstream::new(resolver_file, own));
    for listener in listeners {
        let address = listener.address;
        let server = server::Server::bind(listener, Arc::clone(&store), Arc::clone(&upstream));
        node.run_io(server.map_err(|source| ListenError { address, source })?.run());
    }
    let scheme = node.tls().map_or("http", |_| "https");
    node.run_io(Arc::clone(&store).keep_saving());
    node.run_io(follower::Follower { store, client, credentials, scheme }.run(master));
    Ok(())
}
