//! The rows that show what each instance does, and why it is not running.

use std::time::Duration;

use stout::Time;

use super::{InstanceState, InstanceStatus};
use crate::instance::{Instance, Key, Outcome, Wait};
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::shortage::Misfit;
use crate::spec::Spec;
use crate::task::{Phase, Task};
use crate::volumes::Home;

/// How long it can take until a working agent is offered.
const OFFER_DELAY_MAX: Duration = Duration::from_secs(5);

/// Why a row is not in the state `running`.
enum Reason {
    None,
    /// A step of every start or stop.
    Normal(String),
    Problem(String),
    /// The problem after which the instance waits for some seconds.
    Backoff {
        seconds: u64,
        problem: String,
    },
}

impl Reason {
    fn normal(text: &str) -> Self {
        Self::Normal(text.to_owned())
    }
}

impl InstanceStatus {
    fn with(self, state: InstanceState, reason: Reason) -> Self {
        let (reason, problem) = match reason {
            Reason::None => (None, None),
            Reason::Normal(text) => (Some(text), None),
            Reason::Problem(text) => (Some(text.clone()), Some(text)),
            Reason::Backoff { seconds, problem } => {
                (Some(format!("retrying in {seconds}s after {problem}")), Some(problem))
            }
        };
        Self { state, reason, problem, ..self }
    }
}

impl Scheduler {
    pub(super) fn rows(&self, job: &Job, key: Key, instance: &Instance, now: Time) -> Vec<InstanceStatus> {
        let version = job.header.version_for(key.run);
        let exit = instance.last_exit.as_ref();
        let base = InstanceStatus {
            index: key.index,
            run: key.run,
            version: version.number,
            failures: instance.failures,
            previous_task_id: exit.map(|exit| exit.task.clone()),
            previous_agent_id: exit.and_then(|exit| exit.agent.clone()),
            previous_exit: exit.map(|exit| exit.message.clone()),
            ..InstanceStatus::default()
        };
        let row_of = |task: &Task| InstanceStatus {
            version: if task.revision == version.revision { version.number } else { task.revision },
            task_id: Some(task.id.clone()),
            agent_id: Some(task.agent.clone()),
            hostname: Some(task.hostname.clone()),
            ports: task.ports.clone(),
            ..base.clone()
        };
        let mut rows = Vec::new();
        for missing in &instance.missing {
            let Some(delay) = missing.replace_after else { continue };
            let text =
                format!("its agent is unreachable; waiting up to {} for it", stout::duration::format(delay));
            rows.push(row_of(&missing.task).with(InstanceState::Unreachable, Reason::Problem(text)));
        }
        for task in &instance.tasks {
            let (state, reason) = describe(task, key.run == 0 && key.index >= job.count());
            rows.push(row_of(task).with(state, reason));
        }
        let last_exit = exit.map(|exit| exit.message.clone()).unwrap_or_default();
        let own = match (instance.outcome, instance.wait) {
            (Some(Outcome::Succeeded), _) => base.with(InstanceState::Succeeded, Reason::None),
            (Some(Outcome::Failed), _) => base
                .with(InstanceState::Failed, Reason::Problem(format!("no retries left after {last_exit}"))),
            (None, Wait::Backoff { until }) => {
                let seconds = (until.max(now) - now).as_secs() + 1;
                base.with(InstanceState::Backoff, Reason::Backoff { seconds, problem: last_exit })
            }
            (None, Wait::Offer { .. }) => {
                base.with(InstanceState::Pending, self.obstacle(job, key, instance, now))
            }
            (None, Wait::Nothing) if rows.is_empty() => base.with(InstanceState::Stopped, Reason::None),
            (None, Wait::Nothing) => return rows,
        };
        rows.push(own);
        rows
    }

    /// Returns why a pending instance has no new task.
    fn obstacle(&self, job: &Job, key: Key, instance: &Instance, now: Time) -> Reason {
        let spec = &job.header.version_for(key.run).spec;
        if let Some(problem) = self.problem(&spec.role) {
            return Reason::Problem(problem);
        }
        if let Some(conflict) = job.inherited_conflict(key.index, spec) {
            return Reason::Problem(conflict);
        }
        let is_overdue = instance.pending_since().is_some_and(|since| since + OFFER_DELAY_MAX <= now);
        let shortage = match instance.tasks.first().filter(|_| spec.is_stateful()) {
            Some(task) if task.is_stopping() => return Reason::normal("waiting for the old task to exit"),
            Some(task) => job.shortage.on(&task.agent).map(|misfit| format!("{misfit} on {}", task.hostname)),
            None => {
                self.volume_obstacle(job, spec, key.index, is_overdue).or_else(|| job.shortage.describe())
            }
        };
        match shortage {
            Some(shortage) if instance.is_healthy() => Reason::Problem(format!(
                "{shortage}; the old task stops first only if that helps, and update.min_healthy allows it"
            )),
            Some(shortage) => Reason::Problem(shortage),
            None if instance.is_healthy() && spec.is_stateful() => {
                Reason::normal("the old task stops first when update.min_healthy allows it")
            }
            None => Reason::Normal(format!(
                "waiting for an offer to role '{}'; see 'mesos explain role'",
                spec.role
            )),
        }
    }

    fn volume_obstacle(&self, job: &Job, spec: &Spec, index: u32, is_overdue: bool) -> Option<String> {
        let name = &spec.name;
        let volume = spec.local_volumes().next().or_else(|| spec.persistent_volumes().next())?;
        let id = volume.persistence_id(name, index);
        if !volume.is_local() {
            let shortage =
                job.shortage.describe().map(|shortage| format!("; {shortage}")).unwrap_or_default();
            return Some(format!("waiting for volume '{id}' in role '{}'{shortage}", spec.role));
        }
        let waiting_for = |agent: &str, hostname: &str| {
            let release =
                format!("'mesos job release {name} {index}' starts the instance with an empty volume");
            let cause = match job.shortage.on(agent) {
                Some(Misfit::VolumeUnavailable { .. }) => format!("; it is destroyed or in use; {release}"),
                Some(misfit) => format!("; {misfit}"),
                None if is_overdue => format!(
                    "; the agent is drained, unreachable or full (see 'mesos agents'); if it is lost, {release}"
                ),
                None => String::new(),
            };
            format!("waiting for volume '{id}' on {hostname}{cause}")
        };
        if let Some(pin) = job.pin(index) {
            return Some(waiting_for(&pin.agent, &pin.hostname));
        }
        if job.released(index).is_some() {
            return None;
        }
        match job.home(&self.inventory, spec, index) {
            Home::Nowhere => None,
            Home::Agent(agent) => Some(waiting_for(&agent, self.inventory.hostname(&agent))),
            Home::Ambiguous(hostnames) => Some(format!(
                "volume '{id}' exists on {}; select the current one with 'mesos job pin {name} {index} AGENT'",
                hostnames.join(" and ")
            )),
            Home::OtherVolumes(hostnames) => Some(format!(
                "volume '{id}' does not exist, but {} has another volume of this instance (see 'mesos volumes'); \
                 set the volume's 'id', or start empty with 'mesos job release {name} {index}'",
                hostnames.join(" and ")
            )),
            Home::PossiblyAbsent => Some(format!(
                "volume '{id}' may be on an agent that has not registered with the leading master yet"
            )),
        }
    }
}

fn describe(task: &Task, is_beyond_count: bool) -> (InstanceState, Reason) {
    match task.phase {
        Phase::Staging => (InstanceState::Staging, Reason::normal("the agent is preparing the container")),
        Phase::Starting if task.has_health_check => {
            (InstanceState::Starting, Reason::normal("the health check has not passed yet"))
        }
        Phase::Starting => (InstanceState::Starting, Reason::None),
        Phase::Healthy if task.unconfirmed_since.is_some() => {
            (InstanceState::Running, Reason::normal("the leading master has not confirmed the task yet"))
        }
        Phase::Healthy if is_beyond_count => {
            (InstanceState::Running, Reason::normal("kept until the instances below the count are healthy"))
        }
        Phase::Healthy => (InstanceState::Running, Reason::None),
        Phase::Unhealthy => {
            let reason = match &task.health_error {
                Some(error) => Reason::Problem(error.clone()),
                None => Reason::normal("the health check is failing, or the task is being killed"),
            };
            (InstanceState::Unhealthy, reason)
        }
        Phase::Draining => (InstanceState::Draining, Reason::normal("removed from discovery")),
        Phase::Killing => (InstanceState::Stopping, Reason::normal("waiting for the task to exit")),
    }
}
