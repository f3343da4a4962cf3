//! Test candidates and recorders for their notifications.

use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{
    Candidacy, Detected, Group, MasterContender, MasterDetector, ZooKeeperContender, ZooKeeperDetector,
};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

/// Timeout for an expected notification.
const TIMEOUT: Duration = Duration::from_secs(60);

/// In real time, because ZooKeeper does not use the test clock.
pub(crate) const SESSION_TIMEOUT: Duration = Duration::from_secs(6);

/// The notifications passed to a callback, in order.
pub(crate) struct Notifications<T>(UnboundedReceiver<T>);

impl<T> Notifications<T> {
    /// Returns a recorder and the callback that feeds it.
    pub(crate) fn new() -> (Self, impl FnMut(T) + Send + 'static)
    where
        T: Send + 'static,
    {
        let (notify, notifications) = unbounded_channel();
        // The test may have finished already.
        (Self(notifications), move |what| drop(notify.send(what)))
    }

    pub(crate) async fn next(&mut self) -> T {
        tokio::time::timeout(TIMEOUT, self.0.recv())
            .await
            .expect("a notification arrives in time")
            .expect("the callback is still registered")
    }

    /// Returns the notifications received so far.
    pub(crate) fn drain(&mut self) -> Vec<T> {
        std::iter::from_fn(|| self.0.try_recv().ok()).collect()
    }

    /// Consumes notifications until `find` returns a value, and returns that value.
    pub(crate) async fn until<V>(&mut self, mut find: impl FnMut(&T) -> Option<V>) -> V {
        loop {
            if let Some(found) = find(&self.next().await) {
                return found;
            }
        }
    }
}

/// A master with its own node.
pub(crate) struct Candidate {
    pub(crate) node: Node,
    pub(crate) contender: ZooKeeperContender,
    pub(crate) notifications: Notifications<Candidacy>,
}

impl Candidate {
    /// Enters the election and waits until the master is a candidate.
    pub(crate) async fn enter(url: &str, port: u32) -> Self {
        Self::enter_with(url, port, SESSION_TIMEOUT).await
    }

    /// Like `enter`, with the given session timeout.
    pub(crate) async fn enter_with(url: &str, port: u32, timeout: Duration) -> Self {
        let node = Node::builder().start().await.unwrap();
        let contender = ZooKeeperContender::new(Group::start(&node, url.parse().unwrap(), timeout));
        let (mut notifications, notify) = Notifications::new();
        contender.contend(info(port), Box::new(notify));
        assert_eq!(notifications.next().await, Candidacy::Entered);
        Self { node, contender, notifications }
    }
}

/// Returns the `MasterInfo` of the master at `port`.
pub(crate) fn info(port: u32) -> MasterInfo {
    MasterInfo {
        id: format!("master-{port}"),
        ip: 16_777_343,
        port,
        pid: Some(format!("master@127.0.0.1:{port}")),
        ..MasterInfo::default()
    }
}

/// Starts a detector and records its notifications.
pub(crate) fn watch(node: &Node, url: &str) -> Notifications<Detected> {
    let url = url.parse().unwrap();
    let (notifications, notify) = Notifications::new();
    let group = Group::start(node, url, SESSION_TIMEOUT);
    ZooKeeperDetector::new(group, &"zk://test/test".parse().unwrap()).watch(Box::new(notify));
    notifications
}

/// Returns the leader's port, if there is a leader.
pub(crate) fn port(detected: &Detected) -> Option<u16> {
    detected.as_ref().ok()?.as_ref().map(|leader| leader.pid.address().port())
}
