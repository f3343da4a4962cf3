//! A v0 scheduler driver in the test's process.

use libprocess::NodeBuilder;
use mesos_api::v1::{FrameworkInfo, MasterInfo};
use mesos_auth::Credential;
use mesos_driver::{SchedulerConfig, SchedulerDriver, SchedulerEvent};
use tokio::runtime::Runtime;

use super::TIMEOUT;

/// Registers a framework through this address of a master, removes it, and returns the master that it found.
#[track_caller]
pub(crate) fn register_driver(
    node: NodeBuilder,
    master: &str,
    principal: &str,
    secret: Option<&str>,
) -> MasterInfo {
    let framework = FrameworkInfo {
        name: "driver".to_owned(),
        principal: Some(principal.to_owned()),
        ..FrameworkInfo::default()
    };
    let mut config = SchedulerConfig::new(master, framework);
    config.credential =
        secret.map(|secret| Credential { principal: principal.into(), secret: secret.into() });
    let runtime = Runtime::new().expect("a runtime");
    let node = runtime.block_on(node.simplex().start()).expect("a node");
    let (driver, mut events) = SchedulerDriver::new(&node, config);
    driver.start().expect("a valid address");
    let first = runtime.spawn_blocking(move || events.next());
    let first = runtime.block_on(async { tokio::time::timeout(TIMEOUT, first).await });
    driver.stop(false);
    runtime.block_on(node.shutdown_gracefully(TIMEOUT));
    match first {
        Ok(Ok(Some(SchedulerEvent::Registered(_, leader)))) => leader,
        other => panic!("the driver did not register through {master}: {other:?}"),
    }
}
