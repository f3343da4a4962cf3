//! Keeps a daemon's security directory current, under the secure profile or once it has joined an authority.
//!
//! Each daemon asks the leading master for the signed policy and for the renewal of its certificate. The one with
//! the later policy passes it to the other, so a master that has missed a revocation learns it when it leads.

mod directory;
mod follower;
pub(super) mod routes;
mod shared;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

pub use directory::Directory;
use follower::Follower;
use futures::future::BoxFuture;
use libprocess::metrics::{Counter, Described, PullGauge};
use libprocess::{Context, Node, Pid, Process};
use mesos_auth::Role;
use mesos_authority::{CertificateStatus, SignedPolicy};
use mesos_coordination::MasterDetector;
use serde::{Deserialize, Serialize};
pub(super) use shared::Shared;

use super::gate::Gate;
use super::joining::upkeep::Upkeep;
use crate::access::AccessError;
use crate::flags::AccessFlags;

/// The path that accepts a [`SignedPolicy`] from an operator.
pub const PUBLISH_PATH: &str = "/security/publish";
/// The path at which a daemon sends a [`Comparison`], and gets one.
pub const POLICY_PATH: &str = "/security/policy";
/// The path that returns a [`Status`].
pub const STATUS_PATH: &str = "/security/status";

pub(super) const ID: &str = "security";
pub(super) const PUBLISH_ROUTE: &str = "publish";
/// The route at which daemons compare policies.
pub(super) const POLICY_ROUTE: &str = "policy";
/// The route at which masters renew a daemon's certificate.
pub(super) const CERTIFICATE_ROUTE: &str = "certificate";

const BODY_BYTES_MAX: usize = 16 << 20;
const INTERVAL_MIN: Duration = Duration::from_secs(2);
const INTERVAL_MAX: Duration = Duration::from_secs(60);
/// The rate at which the agents of a large cluster ask the leader.
const REQUESTS_PER_SECOND: f64 = 200.0;

const SECONDS_LEFT: &str = "security/certificate_remaining_secs";
const OVERDUE: &str = "security/certificate_overdue";
const REVISION: &str = "security/policy_revision";
const FAILED_LOGINS: &str = "security/failed_logins";

/// The descriptions of the metrics of every daemon that is a member of an authority.
pub const METRICS: [Described; 4] = [
    Described::gauge(
        SECONDS_LEFT,
        "mesos_security_certificate_remaining_seconds",
        "Time until the daemon's certificate or one of its CAs expires, in seconds.",
    ),
    Described::gauge(
        OVERDUE,
        "mesos_security_certificate_overdue",
        "1 if the certificate or a CA expires within 30 days and is not renewed automatically, or its renewal is late.",
    ),
    Described::gauge(
        REVISION,
        "mesos_security_policy_revision",
        "Revision of the daemon's revocations, ACLs and credentials.",
    ),
    Described::counter(FAILED_LOGINS, "mesos_security_failed_logins_total", "Number of failed HTTP logins."),
];

/// The state of a daemon's security directory.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Status {
    /// The principal in its certificate.
    pub name: String,
    /// Its policy.
    pub policy: Version,
    /// Its certificate.
    pub certificate: CertificateStatus,
    /// The reason that the last update failed.
    pub error: Option<String>,
}

/// Identifies a policy. The default stands for a directory that has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    /// Increases with each change.
    pub revision: u64,
    /// A hash of the contents.
    pub digest: String,
}

/// The request and the response of [`POLICY_PATH`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Comparison {
    /// The sender's revision.
    pub revision: u64,
    /// The sender's policy, if the receiver is known to have an earlier one.
    pub policy: Option<SignedPolicy>,
    /// In a response, the digest of the sender's policy.
    pub digest: Option<String>,
    /// In a response, the time until the next request.
    pub interval: Option<Duration>,
}

/// The request of [`CERTIFICATE_ROUTE`]. The response is the new chain.
#[derive(Debug, Serialize, Deserialize)]
struct Renewal {
    public_key: String,
}

/// Returns the number of agents that ask this daemon for updates, if it is known.
pub type AgentCount = Box<dyn Fn() -> BoxFuture<'static, Option<usize>> + Send + Sync>;

/// The actor that updates a daemon's directory. It ends with its node.
#[derive(Clone, Debug)]
pub struct Synchronizer {
    pid: Pid<SyncProcess>,
    secure: Option<Arc<Directory>>,
}

impl Synchronizer {
    /// Starts the actor, if the secure profile is selected or the daemon can become a member while it runs.
    ///
    /// # Errors
    ///
    /// Fails if the directory is invalid, or the node already has such an actor.
    pub fn start(node: &Node, flags: &AccessFlags, role: Role) -> Result<Option<Self>, AccessError> {
        let can_join = Gate::of(node).is_some_and(|gate| gate.role() == role && gate.directory().is_some());
        if !flags.is_secure() && !can_join {
            return Ok(None);
        }
        let shared = Shared::of(node);
        let secure = flags.is_secure().then(|| Directory::open(&flags.security_dir, role));
        let secure = secure.transpose().map_err(AccessError::Profile)?.map(|it| shared.set_directory(it));
        let process = SyncProcess {
            role,
            shared,
            worker: Some(Worker::default()),
            agent_count: Arc::default(),
            detector: None,
            interval: INTERVAL_MIN,
            round: 0,
            gauges: secure.as_ref().map(|directory| gauges(node, directory)),
            failed_logins: node.metrics().counter(FAILED_LOGINS).ok().map(|counter| (counter, 0)),
        };
        node.metrics().describe(&METRICS);
        let pid = node.spawn_as(ID, process).map_err(|error| AccessError::Profile(error.to_string()))?;
        Ok(Some(Self { pid, secure }))
    }

    /// Gets updates from the leaders that a detector reports.
    pub fn follow(&self, detector: Arc<dyn MasterDetector>) {
        let pid = self.pid.clone();
        detector.watch(Box::new(move |leader| {
            let address = leader.ok().flatten().map(|leader| leader.pid.address());
            pid.tell(move |process, cx| {
                process.shared.set_leader(address);
                if process.gauges.is_none() {
                    process.update(cx);
                }
            });
        }));
        self.pid.tell(move |process, _cx| process.detector = Some(detector));
    }

    /// Makes a master's agents ask less often the more of them there are. Only the first call has an effect.
    pub fn pace_by(&self, count: AgentCount) {
        self.pid.tell(move |process, _cx| {
            process.agent_count.get_or_init(|| count);
        });
    }

    /// Returns the daemon's directory, under the secure profile.
    #[must_use]
    pub fn secure_directory(&self) -> Option<&Arc<Directory>> {
        self.secure.as_ref()
    }
}

struct SyncProcess {
    role: Role,
    shared: Arc<Shared>,
    /// Shared with the routes.
    agent_count: Arc<OnceLock<AgentCount>>,
    /// `None` while an update is in progress.
    worker: Option<Worker>,
    /// Kept, because a detector stops when it is dropped.
    detector: Option<Arc<dyn MasterDetector>>,
    interval: Duration,
    /// Counts the updates, so that only the latest timer starts one.
    round: u64,
    /// `None` until the daemon is a member.
    gauges: Option<Vec<PullGauge>>,
    /// The metric, and the value that it has.
    failed_logins: Option<(Counter, u64)>,
}

#[derive(Default)]
struct Worker {
    /// `None` until the daemon is a member.
    follower: Option<Follower>,
    upkeep: Upkeep,
}

impl Worker {
    /// Returns the interval that the leader asks for.
    async fn update(&mut self, node: &Node, role: Role, shared: &Shared) -> Option<Duration> {
        let (directory, leader) = (shared.directory(node), shared.leader());
        let mut interval = None;
        if let Some(directory) = &directory {
            let follower = self.follower.get_or_insert_with(|| Follower::new(node, Arc::clone(directory)));
            interval = follower.update(leader).await;
        }
        if let Some(leader) = leader {
            self.upkeep.run(node, role, directory.as_deref(), leader).await;
        }
        interval
    }
}

impl SyncProcess {
    /// A member's updates run on a timer and not when the leader changes, so that they add no burst to a failover.
    fn update(&mut self, cx: &mut Context<Self>) {
        let Some(mut worker) = self.worker.take() else { return };
        self.round += 1;
        let (node, role, shared) = (cx.node().clone(), self.role, Arc::clone(&self.shared));
        let update = async move {
            let interval = worker.update(&node, role, &shared).await;
            (worker, interval)
        };
        cx.spawn(update, |process, cx, (worker, interval)| {
            process.worker = Some(worker);
            process.interval = interval.unwrap_or(process.interval).clamp(INTERVAL_MIN, INTERVAL_MAX);
            if process.gauges.is_none() {
                process.gauges = process.shared.directory(cx.node()).map(|it| gauges(cx.node(), &it));
            }
            if let Some((counter, counted)) = &mut process.failed_logins {
                let failures = super::logins::failures();
                counter.add(failures - *counted);
                *counted = failures;
            }
            let round = process.round;
            cx.delay(process.interval, move |process: &mut Self, cx| {
                if process.round == round {
                    process.update(cx);
                }
            });
        });
    }
}

impl Process for SyncProcess {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        routes::install(cx, self.role, &self.shared, &self.agent_count);
        if self.role == Role::Master {
            super::joining::routes::install(cx, &self.shared);
        }
        self.update(cx);
    }
}

fn gauges(node: &Node, directory: &Arc<Directory>) -> Vec<PullGauge> {
    let gauge = |name: &str, value: fn(Status) -> f64| {
        let directory = Arc::clone(directory);
        node.metrics().pull(name, move || value(directory.status())).ok()
    };
    let all = [
        gauge(SECONDS_LEFT, |status| status.certificate.seconds_left() as f64),
        gauge(OVERDUE, |status| f64::from(u8::from(status.certificate.is_overdue()))),
        gauge(REVISION, |status| status.policy.revision as f64),
    ];
    all.into_iter().flatten().collect()
}
