//! Builds the responses from the scheduler's state.

use stout::Time;

use super::{Endpoint, InstanceStatus, Status, Summary};
use crate::change::{Error, Permission};
use crate::instance::{Instance, Key, Outcome, Phase, Task};
use crate::job::{Goal, Job, RolloutState, Run};
use crate::scheduler::Scheduler;
use crate::spec::Kind;

impl Scheduler {
    /// Returns the visible jobs in the order of their names.
    pub fn list(&self, visible: Permission<'_>) -> Vec<Summary> {
        self.state.jobs.values().filter(|job| visible(job.spec())).map(Job::summary).collect()
    }

    /// Returns the details of a job.
    ///
    /// # Errors
    ///
    /// Fails if no such job is visible.
    pub fn status(&self, name: &str, visible: Permission<'_>, now: Time) -> Result<Status, Error> {
        let job = self.visible(name, visible)?;
        let mut versions: Vec<_> = job.header.versions().map(|version| version.number).collect();
        versions.sort_unstable();
        let listed = job.instances.iter().filter(|(key, _)| key.run > 0 || job.spec().kind == Kind::Service);
        Ok(Status {
            summary: job.summary(),
            spec: job.spec().redacted(),
            versions,
            warning: self.subscription.problem(&job.spec().role),
            framework_id: self.state.identity.framework_id.clone(),
            runs: job.header.runs.clone(),
            instances: listed.flat_map(|(key, instance)| self.rows(job, *key, instance, now)).collect(),
        })
    }

    /// Returns the healthy endpoints of one job or of all, optionally only those of one named port.
    ///
    /// # Errors
    ///
    /// Fails if the named job is not visible or has no such port.
    pub fn endpoints(
        &self,
        name: Option<&str>,
        port: Option<&str>,
        visible: Permission<'_>,
    ) -> Result<Vec<Endpoint>, Error> {
        let Some(name) = name else {
            return Ok(self
                .state
                .jobs
                .values()
                .filter(|job| visible(job.spec()))
                .flat_map(|job| job.endpoints(port))
                .collect());
        };
        let job = self.visible(name, visible)?;
        match port.filter(|port| job.header.versions_in_use().all(|it| !it.spec.ports.contains_key(*port))) {
            Some(port) => Err(Error::Invalid(format!("job '{name}' has no port '{}'", port.escape_debug()))),
            None => Ok(job.endpoints(port)),
        }
    }

    fn visible(&self, name: &str, visible: Permission<'_>) -> Result<&Job, Error> {
        self.state
            .jobs
            .get(name)
            .filter(|job| visible(job.spec()))
            .ok_or_else(|| Error::NotFound(name.to_owned()))
    }

    fn rows(&self, job: &Job, key: Key, instance: &Instance, now: Time) -> Vec<InstanceStatus> {
        let (version, exit) = (job.header.version_for(key.run), instance.last_exit.as_ref());
        let row = |state: &str, reason| InstanceStatus {
            index: key.index,
            run: key.run,
            state: state.to_owned(),
            reason,
            version: version.number,
            failures: instance.failures,
            previous_task_id: exit.map(|it| it.task.clone()),
            ..InstanceStatus::default()
        };
        let tasks = instance.tasks.iter().map(|task| {
            let (state, reason) = describe(task);
            InstanceStatus {
                version: if task.revision == version.revision { version.number } else { task.revision },
                task_id: Some(task.id.clone()),
                agent_id: Some(task.agent.clone()),
                hostname: Some(task.hostname.clone()),
                ports: task.ports.clone(),
                ..row(state, reason.map(str::to_owned))
            }
        });
        let message = exit.map_or("", |it| &it.message);
        let own = match (instance.outcome, instance.retry_at) {
            (Some(Outcome::Succeeded), _) => Some(row("succeeded", None)),
            (Some(Outcome::Failed), _) => {
                Some(row("failed", Some(format!("no retries left after {message}"))))
            }
            (_, Some(at)) => Some(row(
                "backoff",
                Some(format!("retrying in {}s after {message}", (at.max(now) - now).as_secs() + 1)),
            )),
            _ if instance.pending_since.is_some() && instance.is_healthy() && job.shortage.is_some() => {
                Some(row(
                    "pending",
                    Some(format!(
                        "{}; the old task stops first only if update.min_healthy allows it",
                        self.obstacle(job, key)
                    )),
                ))
            }
            _ if instance.pending_since.is_some() => Some(row("pending", Some(self.obstacle(job, key)))),
            _ => instance.tasks.is_empty().then(|| row("stopped", None)),
        };
        tasks.chain(own).collect()
    }

    /// Returns why a pending instance has no task.
    fn obstacle(&self, job: &Job, key: Key) -> String {
        let spec = &job.header.version_for(key.run).spec;
        let volume = spec.persistent_volumes().find_map(|volume| {
            let place = if volume.name.is_some() {
                format!("in role '{}'", spec.role)
            } else {
                format!("on {}", job.pin(key.index)?.hostname)
            };
            let shortage = job.shortage.as_ref().map(|it| format!("; {it}")).unwrap_or_default();
            Some(format!(
                "waiting for volume '{}' {place}{shortage}",
                volume.persistence_id(&spec.name, key.index)
            ))
        });
        let known = self.subscription.problem(&spec.role).or(volume).or_else(|| job.shortage.clone());
        known.unwrap_or_else(|| {
            format!("waiting for an offer to role '{}'; see 'mesos explain role'", spec.role)
        })
    }
}

fn describe(task: &Task) -> (&'static str, Option<&'static str>) {
    match task.phase {
        Phase::Staging => ("staging", Some("the agent is preparing the container")),
        Phase::Starting => {
            ("starting", task.has_health_check.then_some("the health check has not passed yet"))
        }
        Phase::Healthy => ("running", None),
        Phase::Unhealthy => ("unhealthy", Some("the health check is failing, or the task is being killed")),
        Phase::Draining => ("draining", Some("removed from discovery")),
        Phase::Killing => ("stopping", Some("waiting for the task to exit")),
    }
}

impl Job {
    fn summary(&self) -> Summary {
        let (header, kind) = (&self.header, self.spec().kind);
        let healthy = self.instances.values().filter(|instance| instance.is_healthy()).count();
        let done = match header.runs.last() {
            Some(run) => self
                .instances
                .range(run.keys())
                .filter(|(_, it)| it.outcome == Some(Outcome::Succeeded))
                .count(),
            None => self
                .tasks()
                .filter(|task| task.is_healthy() && task.revision == header.current.revision)
                .count(),
        };
        let state = match (kind, header.rollout.state) {
            (_, RolloutState::InProgress) if header.goal != Goal::Run => "stopping",
            _ if header.goal != Goal::Run => "stopped",
            _ if header.runs.iter().any(Run::is_active) => "running",
            (_, RolloutState::Failed) => "failed",
            (Kind::Batch, _) => "succeeded",
            (Kind::Scheduled, _) => "scheduled",
            (_, RolloutState::InProgress) => "deploying",
            (_, RolloutState::RollingBack) => "rolling_back",
            _ if healthy < self.count() as usize => "degraded",
            _ => "running",
        };
        Summary {
            name: self.spec().name.clone(),
            kind,
            state: state.to_owned(),
            version: header.current.number,
            count: self.count(),
            healthy,
            done: done.min(self.count() as usize),
            rollout: header.rollout.clone(),
            next_run: self.next_run(),
        }
    }

    fn endpoints(&self, port: Option<&str>) -> Vec<Endpoint> {
        let tasks = self
            .instances
            .iter()
            .flat_map(|(key, instance)| instance.tasks.iter().map(|task| (key.index, task)));
        let endpoints = tasks.filter(|(_, task)| task.is_healthy()).flat_map(|(instance, task)| {
            let host =
                if task.address.contains(':') { format!("[{}]", task.address) } else { task.address.clone() };
            task.ports.iter().filter(|(name, _)| port.is_none_or(|port| port == *name)).map(
                move |(name, number)| Endpoint {
                    job: self.spec().name.clone(),
                    instance,
                    port: name.clone(),
                    address: format!("{host}:{number}"),
                    hostname: task.hostname.clone(),
                    task_id: task.id.clone(),
                },
            )
        });
        endpoints.collect()
    }
}
