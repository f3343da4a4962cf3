//! The rules of the job framework, checked against what really happens in the model cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::{TaskInfo, TaskState};
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{InstanceState, JobState, Status, Summary};
use mesos_job_api::{RolloutState, RunState};
use stout::Time;

use crate::harness::{Condition, Harness, Observation};
use crate::recovery::variable;

/// How long after a stop that makes room the successor must be launched.
const SUCCESSOR_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a subscribed server may take a dead task for healthy.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(80);

const RECHECK_INTERVAL: Duration = Duration::from_secs(60);

/// A job's name and an instance's index.
pub(super) type InstanceName = (String, u32);

pub(super) fn instance_of(task: &str) -> InstanceName {
    let mut parts = task.split('.');
    (parts.next().unwrap().to_owned(), parts.next().unwrap().parse().unwrap())
}

#[derive(Default)]
pub(super) struct Rules {
    /// The tasks that an operator has given up.
    doomed: BTreeSet<String>,
    /// The instances whose task was stopped to make room, and when.
    awaited_successors: BTreeMap<InstanceName, Time>,
    /// The agent and the ID of the volume on which each database last started.
    data: BTreeMap<u32, (String, String)>,
    /// The volumes that the operator has released.
    released: BTreeSet<(String, String)>,
    run_numbers: BTreeMap<String, String>,
    started_times: BTreeSet<String>,
    /// The rollouts that were in progress at the previous check, by job.
    open_rollouts: BTreeMap<String, u64>,
    /// When the current server first showed each task as healthy. An adopted task may be dead already.
    first_reports: BTreeMap<String, Time>,
    /// When the current server last lacked a subscription.
    unsubscribed_at: Time,
    /// The agents that have been absent since the log was restored or lost.
    awaited_agents: BTreeSet<String>,
    /// If set, the status of a job is read only when its summary changes, or after a while.
    pub(super) checked_summaries: Option<BTreeMap<String, (Summary, Time)>>,
}

impl Rules {
    /// Records an action that can invalidate a decision after it was made.
    pub(super) fn disturb(&mut self) {
        self.awaited_successors.clear();
    }

    pub(super) fn restart_clock(&mut self, harness: &Harness) {
        self.unsubscribed_at = harness.now();
        self.open_rollouts.clear();
        self.first_reports.clear();
    }

    pub(super) fn await_absent_agents(&mut self, harness: &Harness) {
        let agents = harness.cluster.agents.keys();
        self.awaited_agents =
            agents.filter(|it| !harness.cluster.condition(it).is_registered()).cloned().collect();
    }

    /// Without a registry, nobody can name them. Rule B still holds.
    pub(super) fn forget_absent_agents(&mut self) {
        self.awaited_agents.clear();
    }

    pub(super) fn allow_stop_of_job(&mut self, harness: &Harness, job: &str) {
        self.first_reports.retain(|task, _| instance_of(task).0 != job);
        self.doomed.extend(harness.tasks().into_iter().filter(|task| instance_of(task).0 == job));
    }

    pub(super) fn allow_new_data(&mut self, harness: &Harness, index: u32) {
        self.released.extend(self.data.remove(&index));
        self.allow_stop_of_instance(harness, index);
    }

    pub(super) fn allow_stop_of_instance(&mut self, harness: &Harness, index: u32) {
        self.doomed
            .extend(harness.tasks().into_iter().filter(|task| instance_of(task) == ("db".to_owned(), index)));
    }

    pub(super) fn home_of(&self, index: u32) -> Option<&str> {
        self.data.get(&index).map(|(agent, _)| agent.as_str())
    }

    pub(super) fn released_volumes(&self) -> usize {
        self.released.len()
    }

    pub(super) fn have_all_instances_data(&self) -> bool {
        self.data.len() == 2
    }

    pub(super) fn forget_run_numbers(&mut self) {
        self.run_numbers.clear();
    }

    pub(super) fn check(&mut self, harness: &Harness, observation: Option<Observation>) {
        self.awaited_agents.retain(|agent| !harness.cluster.condition(agent).is_registered());
        self.check_wait(harness, observation.as_ref());
        match observation {
            Some(Observation::Kill(task)) => self.check_stop(harness, &task),
            Some(Observation::Launch(task)) => {
                self.awaited_successors.remove(&instance_of(&task.task_id.value));
                self.check_data(&task);
                self.check_run(harness, &task);
            }
            None => self.check_reports(harness),
        }
    }

    /// Rule E: while an agent could contradict an outdated log, no instance with a volume starts, and no task is killed
    /// that the operator has not given up.
    fn check_wait(&self, harness: &Harness, observation: Option<&Observation>) {
        let awaited = &self.awaited_agents;
        match observation.filter(|_| !awaited.is_empty()) {
            Some(Observation::Kill(task)) => {
                let is_harmless = self.doomed.contains(task) || !harness.cluster.tasks.contains_key(task);
                assert!(is_harmless, "rule E: {task} is killed while {awaited:?} are absent");
            }
            Some(Observation::Launch(task)) => {
                let id = &task.task_id.value;
                assert!(instance_of(id).0 != "db", "rule E: {id} starts while {awaited:?} are absent");
            }
            None => {}
        }
    }

    /// Rule A: a healthy task is stopped only when that helps, and within `min_healthy`.
    fn check_stop(&mut self, harness: &Harness, id: &str) {
        let is_healthy =
            harness.cluster.visible_tasks().any(|task| task.info.task_id.value == id && task.is_healthy());
        let (job, index) = instance_of(id);
        if !is_healthy || job == "tick" || self.doomed.contains(id) {
            return;
        }
        let Ok(Status { summary, spec, .. }) = harness.scheduler.status(&job, &|_| true, harness.now())
        else {
            panic!("rule A: {id} is stopped, and its job is unknown");
        };
        if spec.kind == Kind::System {
            // Its count follows the agents.
            return;
        }
        let others =
            harness.cluster.visible_tasks().filter(|task| task.is_healthy() && task.info.task_id.value != id);
        let others = others.map(|task| instance_of(&task.info.task_id.value));
        let healthy: BTreeSet<_> = others.filter(|(name, _)| *name == job).map(|(_, index)| index).collect();
        let left = healthy.len() as u32;
        // The scheduler may not have received the failure of a replacement that has just ended.
        let has_just_failed = |(other, end): (&String, &(TaskState, Time))| {
            *end == (TaskState::TaskFailed, harness.now()) && instance_of(other) == (job.clone(), index)
        };
        if healthy.contains(&index) || harness.cluster.ends.iter().any(has_just_failed) {
            return;
        }
        if index >= summary.count {
            return assert!(
                left >= summary.count,
                "rule A: scaling down stops {id}, and leaves {left} healthy"
            );
        }
        assert!(left >= spec.min_healthy(spec.count), "rule A: stopping {id} leaves {left} healthy");
        // Without an inventory, a deactivated agent cannot be told from a full one.
        let condition = harness.cluster.condition(&harness.cluster.tasks[id].info.agent_id.value);
        if !harness.cluster.lacks_inventory || condition != Condition::Deactivated {
            self.awaited_successors.insert((job, index), harness.now());
        }
    }

    /// Rule B: an instance starts on the data that it had.
    fn check_data(&mut self, task: &TaskInfo) {
        let id = &task.task_id.value;
        let Some(volume) = task.resources.iter().find_map(|it| it.disk.clone()?.persistence) else { return };
        let data = (task.agent_id.value.clone(), volume.id);
        assert!(!self.released.contains(&data), "rule B: {id} starts on the released volume {data:?}");
        let expected = self.data.entry(instance_of(id).1).or_insert_with(|| data.clone());
        assert_eq!(data, *expected, "rule B: {id} starts on other data");
    }

    /// A scheduled time runs once, and a number belongs to one run.
    fn check_run(&mut self, harness: &Harness, task: &TaskInfo) {
        let (Some(number), Some(time)) =
            (variable(task, "MESOS_JOB_RUN"), variable(task, "MESOS_JOB_RUN_TIME"))
        else {
            return;
        };
        if variable(task, "RELEASE").is_some() {
            // Its runs have several instances, retries and requests.
            return;
        }
        let known = self.run_numbers.entry(number.to_owned()).or_insert_with(|| time.to_owned());
        assert_eq!(known, time, "recovery: run number {number} is used twice");
        if harness.cluster.condition(&task.agent_id.value) != Condition::DiskFull {
            assert!(self.started_times.insert(time.to_owned()), "recovery: the run of {time} starts twice");
        }
    }

    fn check_reports(&mut self, harness: &Harness) {
        let now = harness.now();
        for (instance, stopped_at) in &self.awaited_successors {
            assert!(now < *stopped_at + SUCCESSOR_TIMEOUT, "rule A: the stop of {instance:?} has not helped");
        }
        if !harness.cluster.is_subscribed {
            self.unsubscribed_at = now;
        }
        for job in harness.scheduler.list(&|_| true) {
            self.doom_removed_instances(harness, &job);
            if let Some(checked) = &mut self.checked_summaries {
                if checked
                    .get(&job.name)
                    .is_some_and(|(summary, at)| *summary == job && now < *at + RECHECK_INTERVAL)
                {
                    continue;
                }
                checked.insert(job.name.clone(), (job.clone(), now));
            }
            let status = harness.scheduler.status(&job.name, &|_| true, now).unwrap();
            self.check_success(harness, &status);
            self.check_health(harness, &status);
            check_causes(harness, &status);
        }
    }

    /// A task that is scaled away while it is unreachable has no instance to return to.
    fn doom_removed_instances(&mut self, harness: &Harness, summary: &Summary) {
        for (id, task) in &harness.cluster.tasks {
            if harness.cluster.condition(&task.info.agent_id.value).is_registered() {
                continue;
            }
            let (job, index) = instance_of(id);
            if job == summary.name && (index >= summary.count || summary.kind == Kind::System) {
                self.doomed.insert(id.clone());
            }
        }
    }

    /// Rule C: a rollout succeeds only if the version works.
    fn check_success(&mut self, harness: &Harness, Status { summary, spec, .. }: &Status) {
        let rollout = &summary.rollout;
        let was_open = self.open_rollouts.remove(&summary.name) == Some(rollout.id);
        if rollout.state.is_active() {
            self.open_rollouts.insert(summary.name.clone(), rollout.id);
        }
        if !was_open || rollout.state != RolloutState::Succeeded || summary.kind != Kind::Service {
            return;
        }
        let own = harness
            .cluster
            .tasks
            .values()
            .filter(|task| instance_of(&task.info.task_id.value).0 == summary.name);
        let working =
            own.filter(|task| task.command() == "serve" && spec.command.as_deref() == Some("serve")).count();
        if spec.command.is_none() {
            return;
        }
        assert!(working >= summary.count as usize, "rule C: {} succeeds with {working} tasks", summary.name);
    }

    /// Rule C: a state is green only if the tasks work.
    fn check_health(&mut self, harness: &Harness, status: &Status) {
        let now = harness.now();
        for row in status.instances.iter().filter(|row| row.state == InstanceState::Running) {
            let id = row.task_id.as_ref().unwrap();
            let reported_at = *self.first_reports.entry(id.clone()).or_insert(now);
            if let Some((_, ended_at)) = harness.cluster.ends.get(id) {
                let deadline = reported_at.max(*ended_at).max(self.unsubscribed_at) + DETECTION_TIMEOUT;
                assert!(now < deadline, "rule C: {id} is reported as healthy long after its end");
            }
        }
        let has_result = |state: &RunState| matches!(state, RunState::Succeeded | RunState::Failed);
        if status.runs.iter().map(|run| run.state).rfind(has_result) == Some(RunState::Failed) {
            assert_ne!(status.summary.state, JobState::Scheduled, "rule C: a failing schedule looks fine");
        }
    }
}

/// Rule D: every failure names its cause.
fn check_causes(harness: &Harness, Status { summary, instances, .. }: &Status) {
    let rollout = &summary.rollout;
    if matches!(rollout.state, RolloutState::Failed | RolloutState::RollingBack | RolloutState::RolledBack) {
        let error = rollout.error.as_deref().unwrap_or_default();
        assert!(
            error.contains(": ") || !summary.kind.is_service() && error.starts_with("TASK_"),
            "rule D: the rollout of {} fails without a cause: {error}",
            summary.name
        );
        assert!(rollout.failures == 0 || rollout.failed_task.is_some(), "rule D: {error} names no task");
    }
    if let Some(failed) = rollout.failed_task.as_ref().filter(|_| summary.kind.is_service()) {
        let end = harness.cluster.ends.get(&failed.task_id).map(|(state, _)| *state);
        let has_met_released_volume = harness.cluster.lacks_inventory && end == Some(TaskState::TaskError);
        let has_failed = end == Some(TaskState::TaskFailed) || has_met_released_volume;
        assert!(has_failed, "rule D: {failed:?} has not failed, but ended as {end:?}");
    }
    for row in instances {
        let needs_reason =
            matches!(row.state, InstanceState::Pending | InstanceState::Backoff | InstanceState::Failed);
        assert!(!needs_reason || row.reason.is_some(), "rule D: {row:?} has no reason");
    }
}
