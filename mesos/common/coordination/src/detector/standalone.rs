//! Leader detection without an election.

use std::sync::{Mutex, MutexGuard, PoisonError};

use mesos_api::v1::MasterInfo;

use super::{Detected, Leader, LeaderCallback, MasterDetector};

/// A detector whose leader is appointed, such as a single local master.
#[derive(Default)]
pub struct StandaloneDetector {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    leader: Option<Leader>,
    watchers: Vec<LeaderCallback>,
}

impl StandaloneDetector {
    /// Sets or clears the leader. A master without a valid PID counts as no leader.
    pub fn appoint(&self, master: Option<MasterInfo>) {
        let leader = master.and_then(|info| Leader::new(info).ok());
        let mut state = self.state();
        state.leader.clone_from(&leader);
        state.watchers.iter_mut().for_each(|notify| notify(Ok(leader.clone())));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl MasterDetector for StandaloneDetector {
    fn watch(&self, mut notify: LeaderCallback) {
        let mut state = self.state();
        let detected: Detected = Ok(state.leader.clone());
        if detected != Ok(None) {
            notify(detected);
        }
        state.watchers.push(notify);
    }
}

impl std::fmt::Debug for StandaloneDetector {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StandaloneDetector").field("leader", &self.state().leader).finish_non_exhaustive()
    }
}
