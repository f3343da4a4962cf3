//! Detection of the leading master.

mod address;
mod lookup;
mod standalone;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Node, Promise, Upid};
use mesos_api::v1::MasterInfo;

use crate::address::MasterAddress;
use crate::group::{Group, GroupState};
use crate::url::ZooKeeperUrl;
use crate::zookeeper::{ZooKeeperDetector, leader};
pub use address::AddressDetector;
pub use lookup::{LEADER_HEADER, LEADER_ROUTE, LeaderReport};
pub use standalone::StandaloneDetector;

/// Upper limit on how long a one-time leader lookup waits for a single ZooKeeper server.
const SESSION_TIMEOUT_MAX: Duration = Duration::from_secs(10);

/// The leading master.
#[derive(Debug, Clone, PartialEq)]
pub struct Leader {
    /// The master's PID.
    pub pid: Upid,
    /// The master's `MasterInfo`, or `None` if only its address is known.
    pub info: Option<MasterInfo>,
}

impl Leader {
    /// Creates a leader from its `MasterInfo`.
    ///
    /// # Errors
    ///
    /// Fails if the PID is missing or invalid.
    pub fn new(info: MasterInfo) -> Result<Self, String> {
        let pid = info.pid.as_deref().ok_or("the leading master's MasterInfo has no PID")?;
        let pid = pid.parse().map_err(|error| format!("the leading master has an invalid PID: {error}"))?;
        Ok(Self { pid, info: Some(info) })
    }
}

/// The leading master, if any, or a permanent detection error.
pub type Detected = Result<Option<Leader>, DetectorError>;

/// A callback that is invoked whenever the leader changes or is lost.
pub type LeaderCallback = Box<dyn FnMut(Detected) + Send>;

/// A source of leader change notifications.
pub trait MasterDetector: Send + Sync + 'static {
    /// Invokes the callback with the leader as soon as it is known, and again on every change.
    fn watch(&self, notify: LeaderCallback);
}

/// An error from detecting the leading master.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cannot find master '{master}': {reason}")]
pub struct DetectorError {
    /// The configured master address, without the password.
    pub master: String,
    /// The cause of the failure.
    pub reason: String,
}

/// Creates a detector for a master address from the command line. `session_timeout` applies only to ZooKeeper
/// addresses.
///
/// # Errors
///
/// Fails if the address cannot be resolved.
pub async fn detector(
    node: &Node,
    master: &MasterAddress,
    session_timeout: Duration,
) -> Result<Arc<dyn MasterDetector>, DetectorError> {
    Ok(match master {
        MasterAddress::Standalone(address) => Arc::new(AddressDetector::start(node, address).await?),
        MasterAddress::ZooKeeper(url) => {
            let group = Group::start(node, url.clone(), session_timeout);
            Arc::new(ZooKeeperDetector::new(group, url))
        }
    })
}

/// Looks up the current leader once.
///
/// # Errors
///
/// Fails if no leader is found within `wait_max`. The error describes the last observed state.
pub async fn find(node: &Node, url: &ZooKeeperUrl, wait_max: Duration) -> Result<Leader, DetectorError> {
    // Use a shorter session timeout, so that a connection failure is known in time to be reported.
    let group = Group::start(node, url.clone(), (wait_max / 2).min(SESSION_TIMEOUT_MAX));
    let (promise, found) = Promise::pair();
    let mut promise = Some(promise);
    let (reason_sender, reason) = tokio::sync::watch::channel(String::new());
    group.watch(move |state| {
        let outcome = match state {
            GroupState::Known(members) => match leader(&members) {
                Ok(Some(leader)) => Ok(leader),
                Ok(None) => return drop(reason_sender.send("no master is elected".to_owned())),
                Err(reason) => return drop(reason_sender.send(reason)),
            },
            GroupState::Unknown(reason) => return drop(reason_sender.send(reason)),
            GroupState::Failed(error) => Err(error.to_string()),
        };
        if let Some(promise) = promise.take() {
            promise.set(outcome);
        }
    });
    let outcome = node.clock().timeout(wait_max, found).await;
    group.leave().await.ok();
    let reason = match outcome {
        Some(Ok(Ok(leader))) => return Ok(leader),
        Some(Ok(Err(reason))) => reason,
        _ => {
            let wait = stout::duration::format(wait_max);
            format!("no leader found within {wait}: {}", reason.borrow().as_str())
        }
    };
    Err(DetectorError { master: url.to_string(), reason })
}
