//! Builds the responses from the scheduler's state.

use mesos_job_api::spec::{Kind, Spec};
use mesos_job_api::view::{Endpoint, InstanceStatus, JobState, ServerStatus, Status, Summary};
use mesos_job_api::{RolloutState, Run, RunState};
use stout::Time;

use crate::admission::Permission;
use crate::error::Error;
use crate::header::Goal;
use crate::instance::{Key, Outcome};
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::task::Task;

impl Scheduler {
    /// Returns the visible jobs in the order of their names.
    pub fn list(&self, visible: Permission<'_>) -> Vec<Summary> {
        self.state.live_jobs().filter(|job| visible(job.spec())).map(|job| self.summary(job)).collect()
    }

    /// Returns the summary of a job, if it exists.
    pub fn summary_of(&self, name: &str) -> Option<Summary> {
        self.state.job(name).map(|job| self.summary(job))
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
        let digests = job.header.digests.get(&job.header.current.revision).into_iter().flatten();
        let warning = self.problem(&job.spec().role);
        let canary_problem = if job.header.awaits_promotion() {
            warning.clone().or_else(|| job.canary_problem(&self.inventory, now))
        } else {
            None
        };
        Ok(Status {
            summary: self.summary(job),
            spec: job.header.current.as_written().redacted(),
            full_spec: None,
            versions,
            used_by: self.users_of(name, visible).map(|user| user.name.clone()).collect(),
            digests: digests.filter_map(|(image, digest)| Some((image.clone(), digest.clone()?))).collect(),
            warning,
            canary_problem,
            waiting: self.agent_wait().filter(|_| self.hold().applies_to(job)),
            framework_id: self.state.identity.framework_id.clone(),
            master: self.master.clone(),
            purged_rollouts: job.header.purged_rollouts,
            runs: job.header.runs.clone(),
            instances: self.shown_rows(job, now).collect(),
        })
    }

    pub(super) fn shown_rows(&self, job: &Job, now: Time) -> impl Iterator<Item = InstanceStatus> {
        let hidden_runs: Vec<_> = job.older_runs().map(|run| run.number).collect();
        let is_shown = move |key: &Key| job.is_service() || key.run > 0 && !hidden_runs.contains(&key.run);
        let shown = job.instances.iter().filter(move |(key, _)| is_shown(key));
        let rows = shown.flat_map(move |(key, instance)| self.rows(job, *key, instance, now));
        let is_paused = job.header.rollout.state.is_active() && job.is_paused_by_drain(&self.inventory);
        let rows = rows.map(move |mut row| {
            if is_paused && row.reason.is_none() {
                row.reason = Some("the rollout is paused while a drain holds the master's lock".to_owned());
            }
            row
        });
        rows.chain(job.rival_rows()).chain(job.duplicate_rows())
    }

    /// Returns the instances of a listed run.
    ///
    /// # Errors
    ///
    /// Fails if no such job is visible, or it does not list the run.
    pub fn run(
        &self,
        name: &str,
        number: u64,
        visible: Permission<'_>,
        now: Time,
    ) -> Result<Vec<InstanceStatus>, Error> {
        let job = self.visible(name, visible)?;
        let run = job
            .header
            .run(number)
            .ok_or_else(|| Error::Invalid(format!("job '{name}' lists no run {number}")))?;
        let instances = job.instances.range(Key::of_run(run));
        Ok(instances.flat_map(|(key, instance)| self.rows(job, *key, instance, now)).collect())
    }

    /// Returns the state of the server.
    pub fn server_status(&self, visible: Permission<'_>) -> ServerStatus {
        let mut status = ServerStatus {
            framework_id: self.state.identity.framework_id.clone(),
            disconnected: self.disconnected_since().map(|_| self.disconnection_cause().to_owned()),
            waiting: self.agent_wait(),
            is_checking_log: self.is_checking_log(),
            knows_features: self.inventory.knows_all_features(),
            keeps_masked_secrets: true,
            ..ServerStatus::default()
        };
        for found in
            self.unclaimed.values().flat_map(|tasks| tasks.values()).filter(|found| found.may_be_running())
        {
            if visible(&Spec { name: found.job.clone(), user: found.user.clone(), ..Spec::default() }) {
                *status.unclaimed.entry(found.job.clone()).or_default() += 1;
            }
        }
        status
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
            let jobs = self.state.live_jobs().filter(|job| visible(job.spec()));
            return Ok(jobs.flat_map(|job| job.endpoints(port)).collect());
        };
        let job = self.visible(name, visible)?;
        if let Some(port) = port
            && !job.header.versions_in_use().any(|version| version.spec.ports.contains_key(port))
        {
            return Err(Error::Invalid(format!("job '{name}' has no port '{}'", port.escape_debug())));
        }
        Ok(job.endpoints(port))
    }

    /// Returns the other visible jobs whose tasks use the endpoints of one.
    pub(crate) fn users_of(&self, name: &str, visible: Permission<'_>) -> impl Iterator<Item = &Spec> {
        let others = self.agenda.users_of(name).filter(move |user| *user != name);
        others.filter_map(|user| Some(&**self.state.job(user)?.spec())).filter(move |spec| visible(spec))
    }

    pub(super) fn visible(&self, name: &str, visible: Permission<'_>) -> Result<&Job, Error> {
        self.state.job(name).filter(|job| visible(job.spec())).ok_or_else(|| Error::NotFound(name.to_owned()))
    }

    /// Returns why the server cannot follow the tasks of a role.
    pub(super) fn problem(&self, role: &str) -> Option<String> {
        if let Some(problem) = self.subscription.problem(role) {
            return Some(problem);
        }
        let unavailability = self.inventory.unavailability();
        if self.disconnected_since().is_some() || !self.subscription.is_up() && unavailability.is_some() {
            return Some(format!("not connected to the master: {}", self.disconnection_cause()));
        }
        unavailability.map(|cause| format!("cannot read the master's inventory: {cause}"))
    }

    pub(super) fn summary(&self, job: &Job) -> Summary {
        let header = &job.header;
        let is_unobserved = self.disconnected_since().is_some() && header.goal == Goal::Run;
        let is_active = header.rollout.state.is_active() || header.runs.iter().any(Run::is_active);
        let has_ended = job.spec().kind == Kind::Batch && !is_active;
        Summary {
            name: job.spec().name.clone(),
            kind: job.spec().kind,
            state: if is_unobserved && !has_ended { JobState::Unknown } else { job.state() },
            version: header.current.number,
            count: job.count(),
            healthy: job.healthy(),
            done: job.done().min(job.count() as usize),
            rollout: header.rollout.clone(),
            next_run: job.next_run(),
            pending: job.instances.values().filter(|instance| instance.pending_since().is_some()).count(),
            last_result: job.last_result(),
            last_success: header.last_success,
        }
    }
}

impl Job {
    fn state(&self) -> JobState {
        let header = &self.header;
        if header.goal != Goal::Run {
            return if header.rollout.state.is_active() { JobState::Stopping } else { JobState::Stopped };
        }
        let has_later_run = header.runs.last().is_some_and(|run| !self.is_run_of_file(run));
        let follows_runs = self.spec().kind == Kind::Scheduled || self.spec().manual || has_later_run;
        match (self.spec().kind, header.rollout.state) {
            _ if header.runs.iter().any(Run::is_active) => JobState::Running,
            _ if follows_runs && self.has_failed_last_run() => JobState::Failed,
            (Kind::Scheduled, _) => JobState::Scheduled,
            (Kind::Batch, _) if self.spec().manual => JobState::Idle,
            (_, RolloutState::Failed) if !follows_runs => JobState::Failed,
            (Kind::Batch, _) => JobState::Succeeded,
            _ if header.awaits_promotion() => JobState::AwaitingPromotion,
            (_, RolloutState::InProgress) => JobState::Deploying,
            (_, RolloutState::RollingBack) => JobState::RollingBack,
            _ if self.is_degraded()
                || !self.rivals.is_empty()
                || self.instances_with_duplicates().next().is_some() =>
            {
                JobState::Degraded
            }
            _ => JobState::Running,
        }
    }

    fn last_result(&self) -> Option<Run> {
        // A log of format 1 may lack it.
        let has_result = |run: &&Run| matches!(run.state, RunState::Succeeded | RunState::Failed);
        self.header.last_result.or_else(|| self.header.runs.iter().rfind(has_result).copied())
    }

    fn has_failed_last_run(&self) -> bool {
        self.last_result().is_some_and(|run| run.state == RunState::Failed)
    }

    fn done(&self) -> usize {
        match self.header.runs.last() {
            Some(run) => {
                let outcomes = self.instances.range(Key::of_run(run)).map(|(_, instance)| instance.outcome);
                outcomes.filter(|outcome| *outcome == Some(Outcome::Succeeded)).count()
            }
            None => {
                let revision = self.header.current.revision;
                self.tasks().filter(|task| task.is_healthy() && task.revision == revision).count()
            }
        }
    }

    fn endpoints(&self, port: Option<&str>) -> Vec<Endpoint> {
        let mut endpoints = Vec::new();
        for (key, task) in self.discoverable_tasks() {
            let ports = task.ports.iter().filter(|(name, _)| port.is_none_or(|port| port == *name));
            endpoints.extend(ports.map(|(name, number)| Endpoint {
                job: self.spec().name.clone(),
                instance: key.index,
                port: name.clone(),
                address: socket_address(task, *number),
                hostname: task.hostname.clone(),
                task_id: task.id.clone(),
            }));
        }
        endpoints
    }
}

fn socket_address(task: &Task, port: u16) -> String {
    let is_ipv6 = task.address.contains(':');
    if is_ipv6 { format!("[{}]:{port}", task.address) } else { format!("{}:{port}", task.address) }
}
