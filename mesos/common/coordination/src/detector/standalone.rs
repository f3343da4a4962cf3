//! Leader detection without an election.

use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};

use libprocess::Upid;
use mesos_api::v1::MasterInfo;

use super::{Detected, DetectorError, Leader, LeaderCallback, MasterDetector};

/// A detector whose leader is appointed: either the master at a fixed address, or a single local master.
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
    /// Creates a detector for the master at `address`.
    pub fn new(address: SocketAddr) -> Self {
        let detector = Self::default();
        detector.state().leader = Some(Leader { pid: Upid::new("master", address), info: None });
        detector
    }

    /// Resolves a master's `host:port` and creates a detector for it.
    ///
    /// # Errors
    ///
    /// Fails if `master` is malformed or does not resolve.
    pub async fn lookup(master: &str) -> Result<Self, DetectorError> {
        let invalid = |reason: String| DetectorError { master: master.to_owned(), reason };
        let found = tokio::net::lookup_host(master).await.map_err(|error| invalid(error.to_string()))?;
        // Prefer IPv4: masters that predate IPv6 support are reachable only that way.
        let address = found.min_by_key(SocketAddr::is_ipv6);
        address.map(Self::new).ok_or_else(|| invalid("the host name resolves to no address".to_owned()))
    }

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

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn master_is_found_by_its_address() {
        let detector = StandaloneDetector::lookup("127.0.0.1:5050").await.unwrap();
        let leader = detector.state().leader.clone().unwrap();
        assert_eq!(leader.pid.to_string(), "master@127.0.0.1:5050");
        for text in ["127.0.0.1", ""] {
            assert!(StandaloneDetector::lookup(text).await.is_err(), "{text}");
        }
    }
}
