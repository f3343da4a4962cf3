//! Reads a copy of the log, for `mesos backup restore`.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_job_api::spec::Spec;
use stout::Time;

use crate::header::Goal;
use crate::state::{Entry, Identity, State};

/// A job as a log describes it.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredJob {
    /// The number of the current version.
    pub version: u64,
    /// Its definition, with secrets.
    pub spec: Arc<Spec>,
    /// Whether it is stopped, or being removed.
    pub is_stopped: bool,
    /// The hostname of the agent with each instance's local volumes.
    pub volume_hosts: BTreeMap<u32, String>,
}

impl State {
    /// Returns the jobs that have not been purged, by name.
    pub fn stored_jobs(&self) -> BTreeMap<String, StoredJob> {
        let mut jobs = BTreeMap::new();
        for job in self.live_jobs() {
            let pins = job.instances.iter().filter_map(|(key, it)| Some((key.index, it.pin.as_ref()?)));
            let stored = StoredJob {
                version: job.header.current.number,
                spec: Arc::clone(job.spec()),
                is_stopped: job.header.goal != Goal::Run,
                volume_hosts: pins.map(|(index, pin)| (index, pin.hostname.clone())).collect(),
            };
            jobs.insert(job.spec().name.clone(), stored);
        }
        jobs
    }

    /// Returns a snapshot whose reader assumes that the cluster has moved on since it was copied.
    pub fn to_backup(&self, copied_at: Option<Time>) -> Entry {
        // A log that is still being compared with the cluster is as old as its own origin.
        let copied_at = match self.identity.wait {
            _ if self.identity.is_backup => self.identity.copied_at,
            Some(wait) => wait.copied_at,
            None => copied_at.map(Time::as_secs),
        };
        let identity = self.identity.clone();
        self.snapshot(Identity { is_backup: true, copied_at, restored_at: None, wait: None, ..identity })
    }
}
