//! Who takes part, and what they are told.

use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{
    Candidacy, Detected, Group, MasterContender, MasterDetector, ZooKeeperContender, ZooKeeperDetector,
};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

/// How long a test waits for what must come.
const PATIENCE: Duration = Duration::from_secs(60);

/// Real time, as ZooKeeper has it.
pub(crate) const SESSION_TIMEOUT: Duration = Duration::from_secs(6);

/// What somebody is told, in order.
pub(crate) struct Told<T>(UnboundedReceiver<T>);

impl<T> Told<T> {
    /// Somebody who is told things, and the function that tells him.
    pub(crate) fn new() -> (Self, impl FnMut(T) + Send + 'static)
    where
        T: Send + 'static,
    {
        let (tell, told) = unbounded_channel();
        // The test may be over.
        (Self(told), move |what| drop(tell.send(what)))
    }

    pub(crate) async fn next(&mut self) -> T {
        tokio::time::timeout(PATIENCE, self.0.recv()).await.expect("news in time").expect("somebody tells")
    }

    /// What has come by now.
    pub(crate) fn so_far(&mut self) -> Vec<T> {
        std::iter::from_fn(|| self.0.try_recv().ok()).collect()
    }

    /// What comes until something that is looked for, which is given.
    pub(crate) async fn until<V>(&mut self, mut find: impl FnMut(&T) -> Option<V>) -> V {
        loop {
            if let Some(found) = find(&self.next().await) {
                return found;
            }
        }
    }
}

/// A master on a machine of its own.
pub(crate) struct Candidate {
    pub(crate) node: Node,
    pub(crate) contender: ZooKeeperContender,
    pub(crate) told: Told<Candidacy>,
}

impl Candidate {
    /// Contends, and waits until it is in.
    pub(crate) async fn enter(url: &str, port: u32) -> Self {
        Self::enter_with(url, port, SESSION_TIMEOUT).await
    }

    /// The same with a session that lasts so long.
    pub(crate) async fn enter_with(url: &str, port: u32, timeout: Duration) -> Self {
        let node = Node::builder().start().await.unwrap();
        let contender = ZooKeeperContender::new(Group::start(&node, url.parse().unwrap(), timeout));
        let (mut told, tell) = Told::new();
        contender.contend(info(port), Box::new(tell));
        assert_eq!(told.next().await, Candidacy::Entered);
        Self { node, contender, told }
    }
}

/// What the master at a port says about itself.
pub(crate) fn info(port: u32) -> MasterInfo {
    MasterInfo {
        id: format!("master-{port}"),
        ip: 16_777_343,
        port,
        pid: Some(format!("master@127.0.0.1:{port}")),
        ..MasterInfo::default()
    }
}

/// Somebody who looks for the leader.
pub(crate) fn watch(node: &Node, url: &str) -> Told<Detected> {
    let url = url.parse().unwrap();
    let (told, tell) = Told::new();
    let group = Group::start(node, url, SESSION_TIMEOUT);
    ZooKeeperDetector::new(group, &"zk://test/test".parse().unwrap()).watch(Box::new(tell));
    told
}

/// The port of the leader, as far as there is one.
pub(crate) fn port(detected: &Detected) -> Option<u16> {
    detected.as_ref().ok()?.as_ref().map(|leader| leader.pid.address().port())
}
