//! A daemon's part in the election of a leader.

use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;

use crate::{
    Group, MasterContender, MasterDetector, StandaloneContender, StandaloneDetector, ZooKeeperContender,
    ZooKeeperDetector, ZooKeeperUrl,
};

/// The mechanism by which masters or job servers elect a leader.
#[derive(Clone)]
pub struct Election {
    /// Enters this daemon in the election.
    pub contender: Arc<dyn MasterContender>,
    /// Reports the current leader.
    pub detector: Arc<dyn MasterDetector>,
}

impl Election {
    /// Connects to the election at `url`. Without one, the daemon is the only candidate.
    #[must_use]
    pub fn start(node: &Node, url: Option<&ZooKeeperUrl>, session_timeout: Duration) -> Self {
        let Some(url) = url else { return Self::standalone() };
        let group = Group::start(node, url.clone(), session_timeout);
        Self {
            detector: Arc::new(ZooKeeperDetector::new(group.clone(), url)),
            contender: Arc::new(ZooKeeperContender::new(group)),
        }
    }

    fn standalone() -> Self {
        let detector = Arc::new(StandaloneDetector::default());
        Self { contender: Arc::new(StandaloneContender::new(Arc::clone(&detector))), detector }
    }
}
