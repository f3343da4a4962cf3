//! Who the master is.

mod standalone;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Node, Promise, Upid};
use mesos_api::v1::MasterInfo;

use crate::address::MasterAddress;
use crate::group::{Group, GroupState};
use crate::url::ZooKeeperUrl;
use crate::zookeeper::{ZooKeeperDetector, leader};
pub use standalone::StandaloneDetector;

/// Nobody who looks for a leader once waits longer for one server of ZooKeeper.
const SESSION_TIMEOUT_MAX: Duration = Duration::from_secs(10);

/// The master that leads.
#[derive(Debug, Clone, PartialEq)]
pub struct Leader {
    /// Where it listens.
    pub pid: Upid,
    /// What it says about itself; somebody who was only told its address does not know.
    pub info: Option<MasterInfo>,
}

impl Leader {
    /// The leader that says this about itself.
    ///
    /// # Errors
    ///
    /// It does not say where it listens.
    pub fn new(info: MasterInfo) -> Result<Self, String> {
        let pid = info.pid.as_deref().ok_or("the leading master does not tell its PID")?;
        let pid = pid.parse().map_err(|error| format!("the leading master has a bad PID: {error}"))?;
        Ok(Self { pid, info: Some(info) })
    }
}

/// The master that leads, if one does; or why that cannot be found out, now and later.
pub type Detected = Result<Option<Leader>, DetectorError>;

/// Told each time another master leads, or none.
pub type Tell = Box<dyn FnMut(Detected) + Send>;

/// Finds out which master leads.
pub trait MasterDetector: Send + Sync + 'static {
    /// Calls `tell` with the leader as soon as it is known, and again whenever that changes.
    fn watch(&self, tell: Tell);
}

/// Why no master can be found.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cannot find master '{master}': {reason}")]
pub struct DetectorError {
    /// The master as given, without a password.
    pub master: String,
    /// What is in the way.
    pub reason: String,
}

/// A detector for a master that was named on a command line. `session_timeout` is for those in ZooKeeper.
///
/// # Errors
///
/// The address is one that does not exist.
pub async fn detector(
    node: &Node,
    master: &MasterAddress,
    session_timeout: Duration,
) -> Result<Arc<dyn MasterDetector>, DetectorError> {
    Ok(match master {
        MasterAddress::Standalone(address) => Arc::new(StandaloneDetector::lookup(address).await?),
        MasterAddress::ZooKeeper(url) => {
            let group = Group::start(node, url.clone(), session_timeout);
            Arc::new(ZooKeeperDetector::new(group, url))
        }
    })
}

/// The master that leads now, for somebody who wants to know it once.
///
/// # Errors
///
/// None was found within `wait_max`; the reason says what was found instead.
pub async fn find(node: &Node, url: &ZooKeeperUrl, wait_max: Duration) -> Result<Leader, DetectorError> {
    // So that there is time to say what is in the way.
    let group = Group::start(node, url.clone(), (wait_max / 2).min(SESSION_TIMEOUT_MAX));
    let (promise, found) = Promise::pair();
    let mut promise = Some(promise);
    let (tell_reason, reason) = tokio::sync::watch::channel(String::new());
    group.watch(move |state| {
        let outcome = match state {
            GroupState::Known(members) => match leader(&members) {
                Ok(Some(leader)) => Ok(leader),
                Ok(None) => return drop(tell_reason.send("no master is elected".to_owned())),
                Err(reason) => return drop(tell_reason.send(reason)),
            },
            GroupState::Unknown(reason) => return drop(tell_reason.send(reason)),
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
            format!("nobody was found within {wait}: {}", reason.borrow().as_str())
        }
    };
    Err(DetectorError { master: url.to_string(), reason })
}
