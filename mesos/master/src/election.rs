//! Leader election and the handling of leadership changes.

use libprocess::Context;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{Candidacy, Detected};
use tracing::{info, warn};

use crate::process::MasterProcess;

impl MasterProcess {
    /// Enters the election and watches for leader changes.
    pub(crate) fn contend(&mut self, cx: &mut Context<Self>) {
        let master = cx.pid();
        let tell = move |detected| master.tell(|master, cx| master.detected(cx, detected));
        self.election.detector.watch(Box::new(tell));
        let master = cx.pid();
        let tell = move |candidacy| master.tell(|master, cx| master.candidacy(cx, candidacy));
        self.election.contender.contend(self.identity.info.clone(), Box::new(tell));
    }

    /// Returns whether this master is the leader.
    fn is_leader(&self) -> bool {
        self.views.leader().is_some_and(|leader| leader.id == self.identity.info.id)
    }

    fn candidacy(&mut self, cx: &mut Context<Self>, candidacy: Candidacy) {
        match candidacy {
            Candidacy::Entered => info!("joined the leader election"),
            Candidacy::Lost(reason) if self.is_leader() => {
                self.exit(cx, format!("lost leadership; another master may be elected: {reason}"));
            }
            Candidacy::Lost(reason) => {
                warn!(reason, "lost candidacy; waiting to rejoin the leader election")
            }
            Candidacy::Failed(reason) => {
                self.exit(cx, format!("failed to join the leader election: {reason}"))
            }
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        let leader: Option<MasterInfo> = match detected {
            Ok(leader) => leader.and_then(|leader| leader.info),
            Err(error) => return self.exit(cx, error.to_string()),
        };
        // ZooKeeper lists a crashed master until its session expires. If that was a previous run at this
        // address, redirecting clients to it would create a loop.
        let own = &self.identity.info;
        let leader = leader.filter(|leader| leader.id == own.id || leader.pid != own.pid);
        let was_leader = self.is_leader();
        self.views.set_leader(leader);
        match (self.views.leader(), was_leader, self.is_leader()) {
            // The in-memory state is now stale. The master must restart to contend again with clean state.
            (Some(leader), true, false) => {
                let reason = format!("lost leadership to {}", leader.pid());
                self.exit(cx, reason);
            }
            (None, true, _) => self.exit(cx, "lost leadership; no master is currently elected".to_owned()),
            (_, false, true) => self.become_leader(cx),
            (Some(leader), false, false) => info!(leader = leader.pid(), "another master is the leader"),
            (None, false, _) => info!("no master is currently elected"),
            (Some(_), true, true) => {}
        }
    }

    /// Recovers the registry after this master is elected.
    fn become_leader(&mut self, cx: &mut Context<Self>) {
        info!("elected as the leading master");
        self.registry.recover(cx, self.identity.info.clone());
    }
}
