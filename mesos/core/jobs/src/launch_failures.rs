//! Tells a broken agent from a broken version.
//!
//! A launch can fail because of its agent (a full disk) or its definition (a missing image), and the status does not
//! say which. The job therefore tries other agents first, and blames the version only if they fail too.

use std::collections::BTreeMap;
use std::time::Duration;

use stout::Time;

/// How long an agent is avoided after its last failure.
pub(crate) const AVOIDANCE_TIME: Duration = Duration::from_mins(10);

/// The number of agents whose failures show that the cause is not one of them.
const AGENTS_FOR_BLAME: usize = 3;

/// The agents on which a job's launches have failed.
#[derive(Debug, Default)]
pub(crate) struct LaunchFailures(BTreeMap<String, Failures>);

#[derive(Debug)]
struct Failures {
    count: u32,
    latest: Time,
}

impl LaunchFailures {
    pub(crate) fn record(&mut self, agent: &str, now: Time) {
        let count = self.count(agent).saturating_add(1);
        self.0.insert(agent.to_owned(), Failures { count, latest: now });
    }

    pub(crate) fn record_success(&mut self, agent: &str) {
        self.0.remove(agent);
    }

    /// Returns the number of consecutive failures on an agent.
    pub(crate) fn count(&self, agent: &str) -> u32 {
        self.0.get(agent).map_or(0, |failures| failures.count)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn are_widespread(&self) -> bool {
        self.0.len() >= AGENTS_FOR_BLAME
    }

    pub(crate) fn expire(&mut self, now: Time) {
        self.0.retain(|_, failures| now < failures.latest + AVOIDANCE_TIME);
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }
}
