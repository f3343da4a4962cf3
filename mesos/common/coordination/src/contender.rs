//! The contender side of leader election.

use std::sync::Arc;

use libprocess::Future;
use mesos_api::v1::MasterInfo;

use crate::detector::StandaloneDetector;

/// The state of a master in the leader election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Candidacy {
    /// The master is a candidate. It becomes the leader once all older candidates are gone, which a
    /// [detector](crate::MasterDetector) reports.
    Entered,
    /// The candidacy is, or may be, lost for the given reason. The master rejoins automatically, but if it
    /// was the leader, another master may lead now.
    Lost(String),
    /// The master failed permanently to become a candidate.
    Failed(String),
}

/// A callback that receives each change of a master's candidacy.
pub type CandidacyCallback = Box<dyn FnMut(Candidacy) + Send>;

/// A participant in the leader election.
pub trait MasterContender: Send + Sync + 'static {
    /// Enters the election as `master` and stays in it until withdrawn.
    fn contend(&self, master: MasterInfo, notify: CandidacyCallback);

    /// Leaves the election so that the next candidate takes over immediately. Completes when the withdrawal
    /// is visible to the others.
    fn withdraw(&self) -> Future<()>;
}

/// The contender of a single master, which becomes the leader as soon as it contends.
#[derive(Debug)]
pub struct StandaloneContender {
    detector: Arc<StandaloneDetector>,
}

impl StandaloneContender {
    /// Creates a contender that announces the leader through `detector`.
    pub fn new(detector: Arc<StandaloneDetector>) -> Self {
        Self { detector }
    }
}

impl MasterContender for StandaloneContender {
    fn contend(&self, master: MasterInfo, mut notify: CandidacyCallback) {
        notify(Candidacy::Entered);
        self.detector.appoint(Some(master));
    }

    fn withdraw(&self) -> Future<()> {
        Future::ready(())
    }
}
