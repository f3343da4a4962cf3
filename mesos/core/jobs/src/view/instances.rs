//! The rows that show what each instance does, and why it is not running.

use std::time::Duration;

use mesos_job_api::spec::Spec;
use mesos_job_api::view::{InstanceState, InstanceStatus};
use stout::Time;

use crate::inherited_runs::UNKNOWN_RESULT;
use crate::instance::{Instance, Key, Outcome, Wait};
use crate::job::{Job, Standing};
use crate::scheduler::Scheduler;
use crate::shortage::Misfit;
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

trait WithState {
    fn with(self, state: InstanceState, reason: Reason) -> Self;
}

impl WithState for InstanceStatus {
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

impl Job {
    pub(super) fn rival_rows(&self) -> impl Iterator<Item = InstanceStatus> {
        self.rivals.iter().map(|(key, task)| {
            let row = InstanceStatus {
                index: key.index,
                run: key.run,
                task_id: Some(task.id.clone()),
                agent_id: Some(task.agent.clone()),
                hostname: Some(task.hostname.clone()),
                ports: task.ports.clone(),
                is_group: task.is_group,
                ..InstanceStatus::default()
            };
            row.with(InstanceState::Unhealthy, Reason::Problem(self.describe_rival(*key, task)))
        })
    }

    /// Returns a row for the duplicate volumes of each instance that neither a rival nor a pending task reports.
    pub(super) fn duplicate_rows(&self) -> impl Iterator<Item = InstanceStatus> {
        let is_pending =
            |index| self.instances.get(&Key::permanent(index)).is_some_and(|it| it.pending_since().is_some());
        let unreported = self
            .instances_with_duplicates()
            .filter(move |index| !is_pending(*index) && self.rivals_of(*index).next().is_none());
        unreported.filter_map(|index| {
            let hostname = self.duplicate_hosts(index).next().cloned();
            let row = InstanceStatus {
                index,
                hostname,
                version: self.header.current.number,
                ..InstanceStatus::default()
            };
            Some(row.with(InstanceState::Pending, Reason::Problem(self.describe_duplicates(index)?)))
        })
    }
}

impl Scheduler {
    pub(super) fn rows(&self, job: &Job, key: Key, instance: &Instance, now: Time) -> Vec<InstanceStatus> {
        let version = job.version_for(key, instance);
        let exit = instance.last_exit.as_ref();
        let base = InstanceStatus {
            index: key.index,
            run: key.run,
            version: version.number,
            failures: instance.failures,
            previous_task_id: exit.map(|exit| exit.task.clone()),
            previous_agent_id: exit.and_then(|exit| exit.agent.clone()),
            previous_exit: exit.map(|exit| exit.message.clone()),
            previous_exit_code: exit.and_then(|exit| exit.code),
            previous_failed_container: exit.and_then(|exit| exit.failed_member.clone()),
            previous_is_group: exit.is_some_and(|exit| exit.is_group),
            ..InstanceStatus::default()
        };
        let row_of = |task: &Task| InstanceStatus {
            version: if task.revision == version.revision { version.number } else { task.revision },
            task_id: Some(task.id.clone()),
            agent_id: Some(task.agent.clone()),
            hostname: Some(task.hostname.clone()),
            ports: task.ports.clone(),
            is_group: task.is_group,
            lacks_volumes: job.spec().is_stateful() && task.volumes.is_empty(),
            ..base.clone()
        };
        let standing = if key.run == 0 { job.extent().standing(key, instance) } else { Standing::Wanted };
        let mut rows = Vec::new();
        for missing in &instance.missing {
            let Some(delay) = missing.replace_after else { continue };
            let text =
                format!("its agent is unreachable; waiting up to {} for it", stout::duration::format(delay));
            rows.push(row_of(&missing.task).with(InstanceState::Unreachable, Reason::Problem(text)));
        }
        for task in &instance.tasks {
            let (state, reason) = match (describe(task, standing), exit) {
                ((state, Reason::None), Some(exit)) if instance.failures > 0 => {
                    (state, Reason::Normal(format!("restarted after {}", exit.message)))
                }
                (described, _) => described,
            };
            rows.push(row_of(task).with(state, reason));
        }
        let last_exit = exit.map(|exit| exit.message.clone()).unwrap_or_default();
        let own = match (instance.outcome, instance.wait) {
            (Some(Outcome::Succeeded), _) if job.header.withdrawn_run_numbers.contains(&key.run) => {
                let problem =
                    "its task has finished, but a later request has also received this run's number";
                base.with(InstanceState::Failed, Reason::Problem(problem.to_owned()))
            }
            (Some(Outcome::Succeeded), _) => base.with(InstanceState::Succeeded, Reason::None),
            (Some(Outcome::Failed), _) if exit.is_none() => {
                base.with(InstanceState::Failed, Reason::Problem(UNKNOWN_RESULT.to_owned()))
            }
            (Some(Outcome::Failed), _) if job.header.partly_known_runs.contains_key(&key.run) => {
                let problem = format!(
                    "{last_exit}; it is not retried, because the log lacks the run's version or parameters"
                );
                base.with(InstanceState::Failed, Reason::Problem(problem))
            }
            (Some(Outcome::Failed), _) => base
                .with(InstanceState::Failed, Reason::Problem(format!("no retries left after {last_exit}"))),
            (None, Wait::Backoff { until }) => {
                let pause = instance.extra_backoff(self.full_disk.is_some());
                let seconds = ((until + pause).max(now) - now).as_secs() + 1;
                let problem = match pause.is_zero() {
                    true => last_exit,
                    false => format!("{last_exit}; restarts are rare while the job server's disk is full"),
                };
                base.with(InstanceState::Backoff, Reason::Backoff { seconds, problem })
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
        let version = job.version_for(key, instance);
        let spec = &version.spec;
        if let Some(problem) = self.problem(&spec.role).or_else(|| self.describe_stranded_tasks(&spec.name)) {
            return Reason::Problem(problem);
        }
        if let Some(wait) = self.describe_wait().filter(|_| spec.is_stateful() && self.hold().applies_to(job))
        {
            return Reason::Problem(wait);
        }
        if let Some(conflict) = job.volume_conflict(key.index, spec) {
            return Reason::Problem(conflict);
        }
        if job.awaits_digests(version) {
            return Reason::normal("waiting for the first task to resolve the image's tag");
        }
        let stops_first = spec.stops_first() || job.has_exclusive_task(key, spec);
        let is_overdue = instance.pending_since().is_some_and(|since| since + OFFER_DELAY_MAX <= now);
        let shortage = match instance.tasks.first().filter(|_| stops_first) {
            Some(task) if task.is_stopping() => return Reason::normal("waiting for the old task to exit"),
            Some(task) => job.shortage.on(&task.agent).map(|misfit| format!("{misfit} on {}", task.hostname)),
            None if !spec.is_bound_to_agents() && !spec.is_stateful() => {
                job.describe_shortage(spec, &self.inventory)
            }
            None => {
                let of_agent = match &instance.agent {
                    Some(agent) => self.agent_obstacle(job, agent, is_overdue),
                    None => self.volume_obstacle(job, spec, key.index, is_overdue),
                };
                match (job.quota_cause(spec, &self.inventory), of_agent) {
                    (Some(cause), Some(of_agent)) => Some(format!("{cause}; {of_agent}")),
                    (_, of_agent) => of_agent.or_else(|| job.describe_shortage(spec, &self.inventory)),
                }
            }
        };
        match shortage {
            Some(shortage) if instance.is_healthy() => Reason::Problem(format!(
                "{shortage}; the old task stops first only if that helps, and update.min_healthy allows it"
            )),
            Some(shortage) => Reason::Problem(shortage),
            None if instance.is_healthy() && stops_first => {
                Reason::normal("the old task stops first when update.min_healthy allows it")
            }
            None if is_overdue => Reason::Problem(format!(
                "waiting for an offer to role '{}', but no agent has free resources for it; see 'mesos explain role'",
                spec.role
            )),
            None => Reason::Normal(format!(
                "waiting for an offer to role '{}'; see 'mesos explain role'",
                spec.role
            )),
        }
    }

    fn agent_obstacle(&self, job: &Job, agent: &str, is_overdue: bool) -> Option<String> {
        let hostname = self.inventory.hostname(agent);
        match job.shortage.on(agent) {
            Some(misfit) => Some(format!("{misfit} on {hostname}")),
            None => {
                is_overdue.then(|| format!("{hostname} is not offered; it may be full (see 'mesos agents')"))
            }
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
            let select = format!("'mesos job pin {name} {index} AGENT'");
            let is_own = |id: &str| id.starts_with(&format!("{name}.{index}."));
            let cause = match job.shortage.on(agent) {
                Some(Misfit::VolumeUnavailable { id, .. }) if is_own(id) => {
                    return format!(
                        "waiting for volume '{id}' on {hostname}; it is destroyed or in use; {release}"
                    );
                }
                Some(Misfit::VolumeUnavailable { id, .. }) => {
                    return format!("waiting for volume '{id}' in role '{}' on {hostname}", spec.role);
                }
                Some(misfit @ Misfit::VolumeMayBeReleased(id)) if is_own(id) => {
                    return format!("{misfit} on {hostname}; {select} uses its data, and {release}");
                }
                Some(misfit) => format!("; {misfit}"),
                None if is_overdue && job.released(index).is_some() => format!(
                    "; the agent is drained, unreachable or full, or has a new ID (see 'mesos agents'); select a new ID \
                     with {select}; if the agent is lost, {release}"
                ),
                None if is_overdue => format!(
                    "; the agent is drained, unreachable or full (see 'mesos agents'); if it is lost, {release}"
                ),
                None => String::new(),
            };
            format!("waiting for volume '{id}' on {hostname}{cause}")
        };
        if let Some(pin) = job.pin(index) {
            if pin.is_tentative() {
                return Some(format!(
                    "volume '{id}' on {} may be the released one, because that agent has not reported the task that was to \
                     create it; use the volume with 'mesos job pin {name} {index} AGENT', or start empty with \
                     'mesos job release {name} {index}'",
                    pin.hostname
                ));
            }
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

fn describe(task: &Task, standing: Standing) -> (InstanceState, Reason) {
    let (state, reason) = describe_phase(task, standing);
    match task.problem() {
        Some(problem) if !task.is_stopping() => (state, Reason::Problem(problem)),
        None if task.awaits_edit && task.is_healthy() && task.edited_at.is_some() => {
            (state, Reason::normal("its files have been edited; waiting for its next check"))
        }
        None if task.awaits_edit && task.is_healthy() => {
            (state, Reason::normal("its files are being edited"))
        }
        _ => (state, reason),
    }
}

fn describe_phase(task: &Task, standing: Standing) -> (InstanceState, Reason) {
    match task.phase {
        Phase::Staging if task.is_group => (
            InstanceState::Staging,
            Reason::normal("the agent is preparing the containers, or running init steps"),
        ),
        Phase::Staging => (InstanceState::Staging, Reason::normal("the agent is preparing the container")),
        Phase::Starting if task.has_readiness_check && !task.is_ready => {
            (InstanceState::Starting, Reason::normal("the readiness check is not passing"))
        }
        Phase::Starting if task.has_health_check => {
            (InstanceState::Starting, Reason::normal("the health check has not passed yet"))
        }
        Phase::Starting => (InstanceState::Starting, Reason::None),
        Phase::Healthy if task.is_kill_pending() => {
            (InstanceState::Stopping, Reason::normal("the master is waiting for its agent to kill it"))
        }
        Phase::Healthy if task.unconfirmed_since.is_some() => {
            (InstanceState::Running, Reason::normal("the leading master has not confirmed the task yet"))
        }
        Phase::Healthy if task.disconnected_at.is_some() => {
            let problem = "the new task cannot be observed without a connection to the master and its agent";
            (InstanceState::Running, Reason::Problem(problem.to_owned()))
        }
        Phase::Healthy if standing == Standing::Surplus => {
            (InstanceState::Running, Reason::normal("kept until the instances below the count are healthy"))
        }
        Phase::Healthy if standing == Standing::OnHold => {
            (InstanceState::Running, Reason::normal("its agent takes no new tasks, so it is not updated"))
        }
        Phase::Healthy if task.has_outdated_files => {
            (InstanceState::Running, Reason::normal("it will be replaced, because its files have changed"))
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
