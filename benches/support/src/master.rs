//! Starts the master under test.

use std::path::PathBuf;
use std::time::Duration;

use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use mesos_auth::Role;
use mesos_daemon::logging;
use mesos_daemon::security::transport;
use mesos_master::{Components, Flags, Master};

/// Timeout for the master to become the leader.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Starts a master on its own node, as `mesos master` does, and waits until it is the leader.
///
/// # Panics
///
/// Panics if this process already has a master, or if the master does not become the leader.
pub async fn start(flags: Flags) -> (Node, Master) {
    let verbosity = logging::init(&flags.logging, "mesos-master").expect("logging is already initialized");
    let builder = if flags.access.is_secure() {
        flags.node().expect("invalid security directory")
    } else {
        Master::prepare(Node::builder())
    };
    let node = builder.start().await.expect("failed to start a node on loopback");
    let components =
        Components::new(&node, &flags, verbosity).expect("failed to create the master's components");
    let operator = flags.access.is_secure().then(|| flags.access.security_dir.join("../../operators/admin"));
    let master = Master::start_with(&node, flags, components).expect("failed to start the master");
    let led = tokio::time::timeout(TIMEOUT, wait_until_leader(&node, operator)).await;
    led.expect("timed out waiting for the master to become the leader");
    (node, master)
}

/// Waits for registry recovery. Until then the master drops agent messages, and its API reports that it is
/// unavailable before checking the method.
async fn wait_until_leader(node: &Node, operator: Option<PathBuf>) {
    let (tls, _) = transport(operator.as_deref(), Role::Operator).expect("invalid operator certificate");
    let (scheme, client) =
        tls.map_or(("http", Client::new()), |tls| ("https", Client::builder().tls(&tls).build()));
    let url = format!("{scheme}://{}/master/api/v1", node.address());
    loop {
        match client.request(Method::GET, &url, HeaderMap::new(), "").await {
            Ok(response) if response.status == StatusCode::METHOD_NOT_ALLOWED => return,
            _ => tokio::time::sleep(Duration::from_millis(10)).await,
        }
    }
}
