//! Whether agents have the features that a job needs.

use mesos_job_api::spec::{Kind, Spec};

use crate::error::{Error, require};
use crate::scheduler::Scheduler;
use crate::shortage::{Misfit, Shortage};

impl Scheduler {
    /// Rejects a new version of a running service if every matching agent is known to lack one of its features. Any
    /// other job waits for a suitable agent.
    pub(crate) fn check_support(&self, spec: &Spec) -> Result<(), Error> {
        let can_list_agents = spec.kind != Kind::System || !self.inventory.is_unsupported();
        require(
            can_list_agents,
            "kind: a system job needs a master that lists its agents to the job server",
        )?;
        let is_running = self.state.job(&spec.name).is_some_and(|job| job.is_service() && job.healthy() > 0);
        if !is_running {
            return Ok(());
        }
        let required = spec.required_features();
        let mut shortage = Shortage::default();
        for (id, _) in self.inventory.agents().filter(|(_, agent)| agent.attributes.group(spec).is_ok()) {
            match self.inventory.check_features(id, &required) {
                Err(misfit @ Misfit::Feature(_)) => shortage.add(id, misfit),
                Ok(()) | Err(_) => return Ok(()),
            }
        }
        match shortage.describe() {
            Some(lack) => Err(Error::Invalid(format!(
                "the job is unchanged, because no agent can run this version: {lack}"
            ))),
            None => Ok(()),
        }
    }
}
