//! A master to be measured.

use std::time::Duration;

use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use mesos_daemon::logging;
use mesos_master::{Components, Flags, Master};

/// How long a master may take until it leads.
const PATIENCE: Duration = Duration::from_secs(60);

/// Starts a master on a node of its own, as `mesos master` does, and waits until it leads.
///
/// # Panics
///
/// The process has a master already, or it does not come to lead.
pub async fn start(flags: Flags) -> (Node, Master) {
    let verbosity = logging::init(&flags.logging, "mesos-master").expect("nothing logs yet");
    let node = Master::prepare(Node::builder()).start().await.expect("loopback has a free port");
    let components = Components::new(&node, &flags, verbosity).expect("the node is new");
    let master = Master::start_with(&node, flags, components).expect("the node is new");
    let led = tokio::time::timeout(PATIENCE, until_it_leads(&node)).await;
    led.expect("a master that is alone soon leads");
    (node, master)
}

/// Until it has read its registry it drops what agents say, and its API is unavailable before it minds the method.
async fn until_it_leads(node: &Node) {
    let url = format!("http://{}/master/api/v1", node.address());
    let client = Client::new();
    loop {
        match client.request(Method::GET, &url, HeaderMap::new(), "").await {
            Ok(answer) if answer.status == StatusCode::METHOD_NOT_ALLOWED => return,
            _ => tokio::time::sleep(Duration::from_millis(10)).await,
        }
    }
}
