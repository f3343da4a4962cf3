//! Masters that want to lead.

use std::sync::Arc;

use libprocess::Future;
use mesos_api::v1::MasterInfo;

use crate::detector::StandaloneDetector;

/// How a master stands in the election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Candidacy {
    /// It is a candidate: it leads once those before it are gone, which a [detector](crate::MasterDetector) tells.
    Entered,
    /// It is none any more, or may not be, for a reason. It enters again by itself; but if it led, others may lead now.
    Lost(String),
    /// It cannot be a candidate, and never will be.
    Failed(String),
}

/// Told how a master stands, each time that changes.
pub type TellCandidacy = Box<dyn FnMut(Candidacy) + Send>;

/// Takes part in the election for a master.
pub trait MasterContender: Send + Sync + 'static {
    /// Enters the election as this master, for as long as it lasts.
    fn contend(&self, master: MasterInfo, tell: TellCandidacy);

    /// Leaves the election, so that the next one leads at once. Ready when the others can know.
    fn withdraw(&self) -> Future<()>;
}

/// The election of a master that is alone: it leads as soon as it contends.
#[derive(Debug)]
pub struct StandaloneContender {
    detector: Arc<StandaloneDetector>,
}

impl StandaloneContender {
    /// The winner is told by this detector.
    pub fn new(detector: Arc<StandaloneDetector>) -> Self {
        Self { detector }
    }
}

impl MasterContender for StandaloneContender {
    fn contend(&self, master: MasterInfo, mut tell: TellCandidacy) {
        tell(Candidacy::Entered);
        self.detector.appoint(Some(master));
    }

    fn withdraw(&self) -> Future<()> {
        Future::ready(())
    }
}
