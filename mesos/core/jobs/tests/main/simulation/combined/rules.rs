//! The rules for updates, rooms, canaries and waiting instances, checked against the model cluster.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Duration;

use mesos_api::v1::TaskInfo;
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{InstanceState, Status};
use mesos_job_api::{RolloutState, Spec};
use stout::Time;

use super::super::rules::{InstanceName, instance_of};
use crate::harness::{Condition, Harness, Observation};
use crate::recovery::variable;

/// How long after the end of a task its room must have reached the successor. It passes the other roles first.
const SUCCESSOR_TIMEOUT: Duration = Duration::from_secs(12);
/// The master may offer what a quota allows on other agents first, so it must only remain unused for this long.
const QUOTA_TIMEOUT: Duration = Duration::from_secs(100);
/// An instance that has been without a task for this long has no room, and an update may pass over it.
const PLACEMENT_TIME: Duration = Duration::from_secs(5);

pub(super) fn status_of(harness: &Harness, job: &str) -> Option<Status> {
    harness.scheduler.status(job, &|_| true, harness.now()).ok()
}

pub(super) fn release_of(spec: &Spec) -> &str {
    &spec.env["RELEASE"]
}

fn tasks_of<'a>(harness: &'a Harness, instance: &InstanceName) -> Vec<&'a TaskInfo> {
    let all = harness.cluster.visible_tasks().map(|task| &task.info);
    all.filter(|task| instance_of(&task.task_id.value) == *instance).collect()
}

/// What the rules know about one job.
#[derive(Default)]
pub(super) struct Record {
    /// The number of the rollout and of the version for which `turns` counts.
    update: (u64, u64),
    succeeded: Option<(u64, u64)>,
    /// Whether no task was healthy when that update began.
    was_down: bool,
    /// The instances that are being replaced.
    turns: BTreeSet<u32>,
    /// Those that an earlier update, perhaps with a higher limit, has left without a healthy task.
    left_over: BTreeSet<u32>,
    /// The releases whose rollouts have succeeded, in that order.
    pub(super) stable: Vec<String>,
    /// The releases that only canaries may run.
    pub(super) unpromoted: BTreeSet<String>,
    /// The ID and the release of each instance's latest task.
    latest: BTreeMap<u32, (String, String)>,
}

#[derive(Default)]
pub(in super::super) struct UpdateRules {
    pub(super) jobs: BTreeMap<String, Record>,
    /// The task that each instance has stopped to make room, with the role and the CPUs of its successor.
    stopped: BTreeMap<InstanceName, (String, String, f64)>,
    /// When each task was last on a registered agent.
    seen_at: HashMap<String, Time>,
    /// When a fault last occurred, which a decision may not have taken into account.
    disturbed_at: Time,
    /// The operations that the server has accepted.
    pub(super) operations: BTreeSet<&'static str>,
}

impl UpdateRules {
    /// Records a change of one job, or a fault.
    pub(in super::super) fn disturb(&mut self, harness: &Harness, job: Option<&str>) {
        self.stopped.retain(|(name, _), _| job.is_some_and(|job| job != name));
        if job.is_none() {
            self.disturbed_at = harness.now();
        }
    }

    /// Records that the operator has given up the task of an instance, so that no update replaces it.
    pub(super) fn forget_task(&mut self, job: &str, index: u32) {
        self.jobs.entry(job.to_owned()).or_default().latest.remove(&index);
    }

    pub(in super::super) fn check(&mut self, harness: &Harness, observation: Option<&Observation>) {
        let id = match observation {
            Some(Observation::Launch(task)) => &task.task_id.value,
            Some(Observation::Kill(id)) => id,
            None => return self.follow_jobs(harness),
        };
        let instance = instance_of(id);
        let Some(status) = status_of(harness, &instance.0).filter(|it| it.spec.kind.is_service()) else {
            return;
        };
        match observation {
            Some(Observation::Launch(task)) => self.check_launch(harness, &status, instance, task),
            _ => self.check_kill(harness, &status, instance, id),
        }
    }

    pub(super) fn follow_jobs(&mut self, harness: &Harness) {
        for summary in harness.scheduler.list(&|_| true).into_iter().filter(|job| job.kind.is_service()) {
            let record = self.jobs.entry(summary.name.clone()).or_default();
            let is_own = |id: &str| id.split('.').next() == Some(&summary.name);
            let mut healthy = harness
                .cluster
                .visible_tasks()
                .filter(|it| it.is_healthy() && is_own(&it.info.task_id.value));
            let update = (summary.rollout.id, summary.version);
            if std::mem::replace(&mut record.update, update) != update {
                record.was_down = healthy.next().is_none() || summary.healthy == 0;
                record.left_over.append(&mut record.turns);
                self.stopped.retain(|(name, _), _| *name != summary.name);
            }
            let is_replacing = !record.turns.is_empty() || !record.left_over.is_empty();
            for task in healthy.filter(|_| is_replacing) {
                let (_, index) = instance_of(&task.info.task_id.value);
                if record.latest.get(&index).is_some_and(|(id, _)| *id == task.info.task_id.value) {
                    record.turns.remove(&index);
                    record.left_over.remove(&index);
                }
            }
            let has_succeeded = summary.rollout.state == RolloutState::Succeeded && summary.count > 0;
            if has_succeeded && record.succeeded.replace(update) != Some(update) {
                let release = release_of(&status_of(harness, &summary.name).unwrap().spec).to_owned();
                if record.stable.last() != Some(&release) {
                    record.stable.push(release);
                }
            }
        }
        for task in harness.cluster.visible_tasks() {
            self.seen_at.insert(task.info.task_id.value.clone(), harness.now());
        }
        self.check_rooms(harness);
    }

    /// Rule G: the room that an instance gave up goes to its successor.
    fn check_rooms(&self, harness: &Harness) {
        let (cluster, now) = (&harness.cluster, harness.now());
        for (task, role, cpus) in self.stopped.values() {
            let Some((_, ended_at)) = cluster.ends.get(task) else { continue };
            let is_kept = || {
                cluster.has_quota()
                    && (*ended_at + QUOTA_TIMEOUT < now || cluster.allowance(role, &[]) > cpus - 1e-6)
            };
            assert!(
                now < *ended_at + SUCCESSOR_TIMEOUT || is_kept(),
                "rule G: the successor of {task} has lost its room"
            );
        }
    }

    fn check_kill(&mut self, harness: &Harness, status: &Status, instance: InstanceName, id: &str) {
        let [task] = tasks_of(harness, &instance)[..] else { return };
        let rows = || status.instances.iter().filter(|row| row.index == instance.1);
        if task.task_id.value != id || !rows().any(|row| row.state == InstanceState::Pending) {
            return;
        }
        let is_calm = self.disturbed_at + Duration::from_secs(10) < harness.now();
        let can_start = harness.cluster.condition(&task.agent_id.value) == Condition::Normal;
        if is_calm && can_start && harness.cluster.tasks[id].is_healthy() {
            let [(_, cpus), ..] = status.spec.amounts();
            self.stopped.insert(instance.clone(), (id.to_owned(), status.spec.role.clone(), cpus));
        }
        let has_never_worked = harness.cluster.tasks[id].command() == "hang";
        let is_known =
            self.jobs.get(&instance.0).is_some_and(|record| record.latest.contains_key(&instance.1));
        if variable(task, "RELEASE") != Some(release_of(&status.spec)) && !has_never_worked && is_known {
            self.begin_turn(harness, status, instance.1);
        }
    }

    fn check_launch(&mut self, harness: &Harness, status: &Status, instance: InstanceName, task: &TaskInfo) {
        self.stopped.remove(&instance);
        let id = &task.task_id.value;
        let index = instance.1;
        let release = variable(task, "RELEASE").unwrap();
        let has_old_task = status.instances.iter().any(|row| {
            row.index == index
                && row
                    .task_id
                    .as_ref()
                    .is_some_and(|old| old != id && harness.cluster.tasks.contains_key(old))
        });
        assert!(
            !has_old_task || !status.spec.update.stop_first,
            "stop_first: {id} starts beside another task"
        );
        let record = self.jobs.entry(instance.0).or_default();
        let is_canary = index < status.spec.update.canaries;
        assert!(
            is_canary || !record.unpromoted.contains(release),
            "rule H: {id} runs the unpromoted release {release}"
        );
        let Some((old_id, old_release)) = record.latest.insert(index, (id.clone(), release.to_owned()))
        else {
            return;
        };
        let is_recent = |at: &Time| harness.now() < *at + PLACEMENT_TIME;
        let has_just_ended = self.seen_at.get(&old_id).is_some_and(is_recent)
            && harness.cluster.ends.get(&old_id).is_some_and(|(_, at)| is_recent(at));
        let was_lost = status.instances.iter().any(|row| row.previous_task_id.as_ref() == Some(&old_id));
        // An instance does not go back with its data, and a restart gives the stable release another version.
        let was_lost = was_lost && !status.spec.is_stateful();
        let is_unproven =
            !record.stable.iter().any(|it| it == release) && record.stable.last() == Some(&old_release);
        if old_release != release
            && release == release_of(&status.spec)
            && (has_old_task || has_just_ended && was_lost && is_unproven)
        {
            self.begin_turn(harness, status, index);
        }
    }

    /// Rule F: an update replaces at most `parallel` instances at a time, unless the service was down.
    fn begin_turn(
        &mut self,
        harness: &Harness,
        Status { summary, spec, instances, .. }: &Status,
        index: u32,
    ) {
        let record = self.jobs.entry(summary.name.clone()).or_default();
        // A fault has taken the task of such an instance, and its replacement has no room.
        let has_task = |index: &u32| instances.iter().any(|row| row.index == *index && row.task_id.is_some());
        record.turns.retain(has_task);
        // The old task of such an instance has returned from an unreachable agent.
        let is_disturbed = |index: &u32| {
            instances.iter().any(|row| row.index == *index && row.state != InstanceState::Running)
        };
        record.turns.retain(is_disturbed);
        if record.left_over.contains(&index) {
            return;
        }
        record.turns.insert(index);
        let count =
            if spec.kind == Kind::System { harness.cluster.agents.len() as u32 } else { summary.count };
        let parallel = spec.update.parallel.unwrap_or(count.div_ceil(4));
        let turns = &record.turns;
        assert!(
            record.was_down || turns.len() <= parallel as usize,
            "rule F: {} replaces {turns:?} at once",
            summary.name
        );
    }
}

/// Rule I: every instance that fits runs, and every other names the true reason. The job must have a plain file.
pub(super) fn check_rest(harness: &Harness, status: &Status, home: impl Fn(u32) -> Option<String>) {
    let (cluster, spec) = (&harness.cluster, &status.spec);
    let is_enough = |cpus: f64| cpus > spec.resources.cpus - 1e-6;
    let agents_with_room: Vec<_> = cluster
        .agents
        .keys()
        .filter(|agent| is_enough(cluster.free(agent, &spec.role).cpus().unwrap_or(0.0)))
        .collect();
    let is_allowed = is_enough(cluster.allowance(&spec.role, &[]));
    let own_tasks = |agent: &String| cluster.tasks_on(agent).iter().any(|id| instance_of(id).0 == spec.name);
    for row in status
        .instances
        .iter()
        .filter(|row| !matches!(row.state, InstanceState::Running | InstanceState::Stopped))
    {
        assert_eq!(row.state, InstanceState::Pending, "rule I: {row:?}");
        if status.instances.iter().any(|other| other.index == row.index && other.task_id.is_some()) {
            continue;
        }
        let has_room = match home(row.index) {
            _ if spec.kind == Kind::System => agents_with_room.iter().any(|agent| !own_tasks(agent)),
            Some(agent) => agents_with_room.contains(&&agent),
            None => !agents_with_room.is_empty(),
        };
        let problem = row.problem.as_deref().unwrap_or_default();
        assert!(
            !has_room || !is_allowed,
            "rule I: instance {} of {} fits, but: {problem}",
            row.index,
            spec.name
        );
        let is_true = if has_room {
            problem.contains("quota")
        } else {
            let blames_quota_wrongly = is_allowed && problem.contains("quota");
            !problem.is_empty() && !blames_quota_wrongly
        };
        assert!(is_true, "rule I: instance {} of {} gives a wrong reason: {row:?}", row.index, spec.name);
    }
}
