//! Group membership in ZooKeeper.

mod member;
mod process;
mod session;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Pid, Upid};
use tracing::warn;

use crate::url::ZooKeeperUrl;
pub use member::Member;
use process::{GroupProcess, Membership};

/// A group of processes on any number of machines, each of which publishes some data.
///
/// Members are ephemeral sequential nodes under a ZooKeeper path, so they are removed when the session that
/// created them ends. All operations on one `Group` share a session.
///
/// ```
/// use std::time::Duration;
/// use mesos_coordination::{Group, GroupState};
///
/// # async fn example() -> Result<(), Box<dyn std::error::Error>> {
/// let node = libprocess::Node::builder().start().await?;
/// let group = Group::start(&node, "zk://zk1:2181/replicas".parse()?, Duration::from_secs(10));
/// group.join(None, b"log-replica(1)@10.0.0.1:5050".to_vec(), |standing| println!("{standing:?}"));
/// group.watch(|state| {
///     if let GroupState::Known(members) = state {
///         println!("{} members", members.len());
///     }
/// });
/// # Ok(())
/// # }
/// ```
#[derive(Clone, Debug)]
pub struct Group {
    pid: Pid<GroupProcess>,
}

/// The observed state of a group.
#[derive(Clone, Debug, PartialEq)]
pub enum GroupState {
    /// The members, oldest first.
    Known(Arc<[Member]>),
    /// ZooKeeper is unavailable for the given reason. The group keeps retrying.
    Unknown(String),
    /// ZooKeeper returned a permanent error.
    Failed(GroupError),
}

/// The membership state of a process that has joined a group.
#[derive(Clone, Debug, PartialEq)]
pub enum MembershipState {
    /// The process is a member with this sequence number. Older members have lower numbers.
    Member(i64),
    /// The membership is, or may be, lost for the given reason. The process rejoins as soon as possible, as
    /// the youngest member.
    Lost(String),
    /// Joining failed permanently.
    Failed(GroupError),
}

/// A permanent error from ZooKeeper.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cannot use ZooKeeper path {path}: {reason}")]
pub struct GroupError {
    /// The path of the group.
    pub path: String,
    /// The error that ZooKeeper returned.
    pub reason: String,
}

impl Group {
    /// Connects to ZooKeeper and keeps reconnecting. After `session_timeout` without contact, the session
    /// expires, and both ZooKeeper and this group consider its memberships lost.
    pub fn start(node: &Node, url: ZooKeeperUrl, session_timeout: Duration) -> Self {
        Self { pid: node.spawn(GroupProcess::new(url, session_timeout)) }
    }

    /// Creates a member that publishes `data`, and invokes the callback whenever its membership state
    /// changes. The name of the member's node starts with `label`.
    pub fn join(
        &self,
        label: Option<&str>,
        data: Vec<u8>,
        notify: impl FnMut(MembershipState) + Send + 'static,
    ) {
        let membership = Membership::new(label.map(str::to_owned), data, Box::new(notify));
        self.pid.tell(move |group, cx| group.join(cx, membership));
    }

    /// Invokes the callback with the current state of the group, and again on every change.
    pub fn watch(&self, notify: impl FnMut(GroupState) + Send + 'static) {
        self.pid.tell(move |group, cx| group.watch(cx, Box::new(notify)));
    }

    /// Joins with the PID `own`, and invokes the callback with the PIDs of all members, now and on every
    /// change. While ZooKeeper is unavailable, the last list stays in effect. Log replicas, including those
    /// of Apache Mesos, discover each other this way.
    pub fn discover_peers(&self, own: &Upid, mut notify: impl FnMut(Vec<Upid>) + Send + 'static) {
        // The membership state can be ignored because the group rejoins automatically.
        self.join(None, own.to_string().into_bytes(), drop);
        self.watch(move |state| {
            let GroupState::Known(members) = state else { return };
            let address = |member: &Member| {
                let pid = std::str::from_utf8(&member.data).ok().and_then(|text| text.parse().ok());
                if pid.is_none() {
                    warn!(member = member.sequence, "ignoring group member without a valid PID");
                }
                pid
            };
            notify(members.iter().filter_map(address).collect());
        });
    }

    /// Returns the name of the group, first setting it to `proposal` if it has none. The name is stored as
    /// the data of the group's node, which Mesos leaves empty. Waits while ZooKeeper is unavailable, and
    /// fails on a permanent error.
    pub fn name(&self, proposal: String) -> Future<String> {
        self.pid.ask_future(|group, cx| group.name(cx, proposal))
    }

    /// Leaves the group so that others need not wait for session expiry. Completes once the session is closed
    /// or ZooKeeper turns out to be unreachable.
    pub fn leave(&self) -> Future<()> {
        self.pid.ask_future(|group, cx| group.leave(cx))
    }
}
