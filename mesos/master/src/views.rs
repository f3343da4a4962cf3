//! The master's leadership, and the view that read requests share.

use std::sync::Arc;

use mesos_api::v1::MasterInfo;
use mesos_cluster::Cluster;
use stout::Time;

use crate::view::{Identity, View};

/// Builds views, and reuses the latest until something in it changes.
#[derive(Default)]
pub(crate) struct Views {
    leader: Option<Arc<MasterInfo>>,
    elected_time: Option<Time>,
    latest: Option<Arc<View>>,
    version: u64,
}

impl Views {
    /// Returns the current leader, if it is known.
    pub(crate) fn leader(&self) -> Option<&MasterInfo> {
        self.leader.as_deref()
    }

    pub(crate) fn set_leader(&mut self, leader: Option<MasterInfo>) {
        self.leader = leader.map(Arc::new);
        self.invalidate();
    }

    pub(crate) fn set_elected_time(&mut self, time: Time) {
        self.elected_time = Some(time);
        self.invalidate();
    }

    /// Must be called whenever the model changes.
    pub(crate) fn invalidate(&mut self) {
        self.latest = None;
    }

    pub(crate) fn current(&mut self, identity: &Arc<Identity>, cluster: &Cluster) -> Arc<View> {
        let view = self.latest.get_or_insert_with(|| {
            self.version += 1;
            let leader = self.leader.clone();
            Arc::new(View::new(
                Arc::clone(identity),
                self.version,
                leader,
                self.elected_time,
                cluster.snapshot(),
            ))
        });
        Arc::clone(view)
    }
}
