//! The state that a job must be in for each action.

use mesos_job_api::spec::Kind;
use mesos_job_api::{Change, Parameters};

use crate::error::{Error, require};
use crate::job::Job;
use crate::scheduler::Scheduler;

impl Scheduler {
    pub(super) fn check_action(&self, job: &Job, change: &Change) -> Result<(), Error> {
        let spec = job.spec();
        match change {
            Change::Scale { .. } => {
                require(
                    spec.kind != Kind::Batch,
                    "a batch job cannot be scaled: apply it with another count",
                )?;
                require(spec.kind != Kind::System, "a system job has one instance on each matching agent")
            }
            Change::Restart { pull } => {
                require(!pull || spec.images().next().is_some(), "the job has no image to pull")?;
                if job.restarts_with_run(*pull) { job.check_parameters(&Parameters::new()) } else { Ok(()) }
            }
            Change::Stop { .. } => {
                self.describe_stranded_tasks(&spec.name).map_or(Ok(()), |it| Err(Error::Invalid(it)))
            }
            Change::Release { instance } => {
                let has_volume = !job.hosts_to_release(*instance, &self.inventory).is_empty();
                require(has_volume, &format!("instance {instance} has no local volume"))?;
                require_idle(job, *instance)
            }
            Change::Pin { instance, agent } => self.check_pin(job, *instance, agent),
            Change::Run { parameters } => job.check_run(parameters),
            Change::Promote {} => job.check_promotion(),
            Change::Apply { .. } | Change::Rollback { .. } | Change::Migrate { .. } => Ok(()),
        }
    }

    fn check_pin(&self, job: &Job, index: u32, agent: &str) -> Result<(), Error> {
        let spec = job.spec();
        let inventory = &self.inventory;
        require(spec.has_local_volumes(), "the job has no local volume")?;
        require(index < spec.count, &format!("the job has no instance {index}"))?;
        require(!agent.is_empty(), "agent: must not be empty")?;
        let is_own = job.pin(index).is_some_and(|pin| pin.agent == agent);
        let unknown =
            format!("agent: the master knows no agent '{}'; see 'mesos agents'", agent.escape_debug());
        require(is_own || !inventory.denies_agent(agent), &unknown)?;
        let prefix = format!("{}.{index}.", spec.name);
        let has_volume =
            inventory.volumes_with_prefix(&spec.role, &prefix).any(|(_, holder)| holder == agent);
        require(
            has_volume || inventory.agent(agent).is_none() || inventory.is_unsupported(),
            &format!(
                "{} has no volume of instance {index} in role '{}'; see 'mesos volumes'",
                inventory.hostname(agent),
                spec.role
            ),
        )?;
        if job.has_competing_volumes(index) { Ok(()) } else { require_idle(job, index) }
    }
}

fn require_idle(job: &Job, index: u32) -> Result<(), Error> {
    let is_idle = job.instances.iter().all(|(key, instance)| key.index != index || instance.tasks.is_empty());
    require(
        is_idle,
        &format!("instance {index} has a task: wait until its agent is unreachable, or stop the job"),
    )
}
