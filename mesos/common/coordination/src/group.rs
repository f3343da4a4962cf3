//! Those who are alive, in ZooKeeper.

mod member;
mod process;
mod session;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Pid, Upid};
use tracing::warn;

use crate::url::ZooKeeperUrl;
pub use member::Member;
use process::{GroupProcess, Seat};

/// A group of processes on any machines, each of which says something about itself.
///
/// Its members are ephemeral, sequential nodes under a path in ZooKeeper: they go with the session of whoever
/// made them. All that is done through one `Group` shares a session.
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
///         println!("{} are here", members.len());
///     }
/// });
/// # Ok(())
/// # }
/// ```
#[derive(Clone, Debug)]
pub struct Group {
    pid: Pid<GroupProcess>,
}

/// What is known of a group.
#[derive(Clone, Debug, PartialEq)]
pub enum GroupState {
    /// Its members, the oldest first.
    Known(Arc<[Member]>),
    /// ZooKeeper cannot tell; it is asked again and again. The text says what is in the way.
    Unknown(String),
    /// ZooKeeper will never tell.
    Failed(GroupError),
}

/// Whether somebody who joined is a member.
#[derive(Clone, Debug, PartialEq)]
pub enum Standing {
    /// It is, under this number: older members have lower ones.
    Member(i64),
    /// It is not any more, or may not be, for a reason. It joins again as soon as it can, as the youngest.
    Lost(String),
    /// It never will be.
    Failed(GroupError),
}

/// ZooKeeper refuses, and will go on doing so.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{path} in ZooKeeper cannot be used: {reason}")]
pub struct GroupError {
    /// The path of the group.
    pub path: String,
    /// What ZooKeeper says.
    pub reason: String,
}

impl Group {
    /// Connects to ZooKeeper, and stays connected. When nothing is heard from it for the timeout, it takes all that
    /// this group has joined for dead, and so does this group.
    pub fn start(node: &Node, url: ZooKeeperUrl, session_timeout: Duration) -> Self {
        Self { pid: node.spawn(GroupProcess::new(url, session_timeout)) }
    }

    /// Makes a member that says `data`, and tells how it stands each time that changes. The names of members begin
    /// with their label.
    pub fn join(&self, label: Option<&str>, data: Vec<u8>, tell: impl FnMut(Standing) + Send + 'static) {
        let seat = Seat::new(label.map(str::to_owned), data, Box::new(tell));
        self.pid.tell(move |group, cx| group.join(cx, seat));
    }

    /// Tells what is known of the group, now and each time that changes.
    pub fn watch(&self, tell: impl FnMut(GroupState) + Send + 'static) {
        self.pid.tell(move |group, cx| group.watch(cx, Box::new(tell)));
    }

    /// Joins as a process, and tells the addresses of all that did so, now and each time that they change. While ZooKeeper
    /// is away, the others stay where they were. This is how the replicas of a log find each other, those of Mesos too.
    pub fn meet(&self, own: &Upid, mut tell: impl FnMut(Vec<Upid>) + Send + 'static) {
        // It joins again by itself.
        self.join(None, own.to_string().into_bytes(), drop);
        self.watch(move |state| {
            let GroupState::Known(members) = state else { return };
            let address = |member: &Member| {
                let pid = std::str::from_utf8(&member.data).ok().and_then(|text| text.parse().ok());
                if pid.is_none() {
                    warn!(
                        member = member.sequence,
                        "a member of a group of processes does not say where it is"
                    );
                }
                pid
            };
            tell(members.iter().filter_map(address).collect());
        });
    }

    /// The name of the group, which is `proposal` from now on if it had none. It is the data of the group's own node,
    /// which Mesos leaves empty. Waits for as long as ZooKeeper is away, and fails if that refuses.
    pub fn name(&self, proposal: String) -> Future<String> {
        self.pid.ask_future(|group, cx| group.name(cx, proposal))
    }

    /// Leaves, so that others need not wait for the end of the session. Ready once ZooKeeper knows, or cannot be told.
    pub fn leave(&self) -> Future<()> {
        self.pid.ask_future(|group, cx| group.leave(cx))
    }
}
