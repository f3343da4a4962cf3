//! Leading, and what a master does when it does not.

use std::sync::Arc;

use libprocess::{Context, Node};
use mesos_api::v1::MasterInfo;
use mesos_coordination::{
    Candidacy, Detected, Group, MasterContender, MasterDetector, StandaloneContender, StandaloneDetector,
    ZooKeeperContender, ZooKeeperDetector,
};
use tracing::{info, warn};

use crate::flags::Flags;
use crate::process::MasterProcess;

/// How masters settle which of them leads.
#[derive(Clone)]
pub struct Election {
    /// Takes part in it.
    pub contender: Arc<dyn MasterContender>,
    /// Tells who has won.
    pub detector: Arc<dyn MasterDetector>,
}

impl Election {
    /// The one that the flags ask for: with others in ZooKeeper, or none.
    pub(crate) fn new(node: &Node, flags: &Flags) -> Self {
        let Some(url) = &flags.zk else { return Self::standalone() };
        let group = Group::start(node, url.clone(), flags.zk_session_timeout);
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

impl MasterProcess {
    /// Enters the election, and follows it.
    pub(crate) fn contend(&mut self, cx: &mut Context<Self>) {
        let master = cx.pid();
        let tell = move |detected| master.tell(|master, cx| master.detected(cx, detected));
        self.election.detector.watch(Box::new(tell));
        let master = cx.pid();
        let tell = move |candidacy| master.tell(|master, cx| master.candidacy(cx, candidacy));
        self.election.contender.contend(self.identity.info.clone(), Box::new(tell));
    }

    /// Whether this master leads.
    fn leads(&self) -> bool {
        self.leader.as_ref().is_some_and(|leader| leader.id == self.identity.info.id)
    }

    fn candidacy(&mut self, cx: &mut Context<Self>, candidacy: Candidacy) {
        match candidacy {
            Candidacy::Entered => info!("this master is a candidate"),
            Candidacy::Lost(reason) if self.leads() => {
                self.exit(cx, format!("it leads no more, and others may: {reason}"));
            }
            Candidacy::Lost(reason) => {
                warn!(reason, "this master is no candidate until it has entered again")
            }
            Candidacy::Failed(reason) => self.exit(cx, format!("it cannot be elected: {reason}")),
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        let leader: Option<MasterInfo> = match detected {
            Ok(leader) => leader.and_then(|leader| leader.info),
            Err(error) => return self.exit(cx, error.to_string()),
        };
        // ZooKeeper keeps a master that has crashed until its session ends. To send clients there is to send them in a circle.
        let own = &self.identity.info;
        let leader = leader.filter(|leader| leader.id == own.id || leader.pid != own.pid);
        let led = self.leads();
        self.leader = leader.map(Arc::new);
        self.view = None;
        match (&self.leader, led, self.leads()) {
            // What it holds is of the past: only a new start makes it a candidate that knows nothing.
            (Some(leader), true, false) => {
                let reason = format!("it leads no more: {} does", leader.pid());
                self.exit(cx, reason);
            }
            (None, true, _) => self.exit(cx, "it leads no more, and nobody does".to_owned()),
            (_, false, true) => self.lead(cx),
            (Some(leader), false, false) => info!(leader = leader.pid(), "another master leads"),
            (None, false, _) => info!("no master leads"),
            (Some(_), true, true) => {}
        }
    }

    /// Takes the registry over.
    fn lead(&mut self, cx: &mut Context<Self>) {
        info!("this master is elected");
        let recovery = self.registrar.recover(self.identity.info.clone());
        cx.run(recovery, |master, cx, recovered| match recovered {
            Ok(registry) => master.recovered(cx, registry),
            Err(error) => master.exit(cx, format!("failed to recover the registry: {error}")),
        });
    }
}
