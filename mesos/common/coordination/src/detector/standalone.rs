//! Masters that nobody elects.

use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};

use libprocess::Upid;
use mesos_api::v1::MasterInfo;

use super::{Detected, DetectorError, Leader, MasterDetector, Tell};

/// The master is who was appointed: the one at an address, or the one that is alone.
#[derive(Default)]
pub struct StandaloneDetector {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    leader: Option<Leader>,
    watchers: Vec<Tell>,
}

impl StandaloneDetector {
    /// The master at this address.
    pub fn new(address: SocketAddr) -> Self {
        let detector = Self::default();
        detector.state().leader = Some(Leader { pid: Upid::new("master", address), info: None });
        detector
    }

    /// Looks up the address of a master: `host:port`.
    ///
    /// # Errors
    ///
    /// When it is not of that form, or has no address.
    pub async fn lookup(master: &str) -> Result<Self, DetectorError> {
        let invalid = |reason: String| DetectorError { master: master.to_owned(), reason };
        let found = tokio::net::lookup_host(master).await.map_err(|error| invalid(error.to_string()))?;
        // Masters of before IPv6 can only be reached over IPv4.
        let address = found.min_by_key(SocketAddr::is_ipv6);
        address.map(Self::new).ok_or_else(|| invalid("it has no address".to_owned()))
    }

    /// From now on this master leads, or none. One that does not say where it is counts as none.
    pub fn appoint(&self, master: Option<MasterInfo>) {
        let leader = master.and_then(|info| Leader::new(info).ok());
        let mut state = self.state();
        state.leader.clone_from(&leader);
        state.watchers.iter_mut().for_each(|tell| tell(Ok(leader.clone())));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl MasterDetector for StandaloneDetector {
    fn watch(&self, mut tell: Tell) {
        let mut state = self.state();
        let detected: Detected = Ok(state.leader.clone());
        if detected != Ok(None) {
            tell(detected);
        }
        state.watchers.push(tell);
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
