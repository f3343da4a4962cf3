//! The agent's DNS server for the names of jobs.
//!
//! It asks the leading master for the job servers, follows the feed of each, and answers from its own copy. The copy
//! is also on disk, so answers continue without a job server or a master, even after a restart. Other names go to
//! the host's name servers.

#![cfg(unix)]
#![forbid(unsafe_code)]

mod follower;
mod metrics;
mod server;
mod standby;
mod store;
mod upstream;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Client, HeaderMap};
use mesos_containerizer_api::BrokenMappings;
pub use standby::{STANDBY_ARGUMENT, Standby, standby_main};
use tokio::sync::watch;
use tracing::warn;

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
    /// The agent's ID, once it has registered.
    pub agent_id: watch::Receiver<Option<String>>,
    /// The agent's ports that do not work, which job servers must not publish.
    pub broken_mappings: watch::Receiver<BrokenMappings>,
    /// The process that takes over the first listener while the agent is down.
    pub standby: Option<Standby>,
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
    let Options {
        listeners,
        copy,
        resolver_file,
        master,
        client,
        credentials,
        agent_id,
        broken_mappings,
        mut standby,
    } = options;
    let store = Arc::new(store::Store::open(copy.clone()).await);
    let own: Vec<_> = listeners.iter().map(|listener| listener.address).collect();
    let upstream = Arc::new(upstream::Upstream::new(resolver_file.clone(), own.clone()));
    let metrics = Arc::new(metrics::Metrics::new(node));
    for listener in listeners {
        let address = listener.address;
        let failed = |source| ListenError { address, source };
        let sockets = server::Sockets::bind(address).map_err(failed)?;
        let presence = standby.take().and_then(|standby| {
            let started = standby.start(&sockets, own.clone(), copy.clone(), resolver_file.clone());
            started
                .inspect_err(|error| warn!(%error, "containers will have no DNS while the agent is down"))
                .ok()
        });
        let server = server::Server::new(
            sockets,
            listener,
            Arc::clone(&store),
            Arc::clone(&upstream),
            Arc::clone(&metrics),
        );
        let server = server.map_err(failed)?;
        node.run_io(async move {
            let _presence = presence;
            server.run_until(std::future::pending()).await;
        });
    }
    let scheme = node.tls().map_or("http", |_| "https");
    node.run_io(Arc::clone(&store).keep_saving());
    let gauges = metrics.register_gauges(node);
    let follower =
        follower::Follower { store, client, credentials, scheme, agent_id, broken_mappings, metrics };
    node.run_io(async move {
        let _gauges = gauges;
        follower.run(master).await;
    });
    Ok(())
}
