//! Completes the [`Evidence`] of a rollout of 0.1.2 from the tasks that the master lists.
//!
//! The log of that release leaves doubts that `replayed_evidence` cannot resolve: it has no times, a snapshot hides the
//! tasks that have already left the job, and a task that a drain kills is stored like one that fails its health check.
//! A master keeps the statuses of such tasks until it fails over.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use mesos_api::v1::{self, TaskState, TaskStatus};
use mesos_task_options::labels;
use stout::Time;

use super::{CRASH_LOOP_FAILURES, Evidence};
use crate::job::Job;
use crate::launch::{DEFINITION_LABEL, fingerprint};
use crate::spec::Spec;
use crate::task::{Presence, StoredTask, Task, TaskName};
use crate::update::Cause;

/// How a new task has ended, or was lost.
struct Departure<'a> {
    agent: &'a str,
    /// In seconds since the epoch.
    time: f64,
    was_healthy: bool,
    /// Whether it was killed after it had passed its observation. The time of a loss is not exact enough for that.
    has_passed: bool,
    has_failed: bool,
}

impl<'a> Departure<'a> {
    /// Returns `None` for a task that still runs and is not being killed.
    fn of(info: &'a v1::Task, spec: &Spec) -> Option<Self> {
        let last = info.statuses.last().filter(|status| ends_trial(status))?;
        let stored = StoredTask {
            has_health_check: spec.health.is_some(),
            has_readiness_check: spec.readiness.is_some(),
            ..StoredTask::default()
        };
        let mut task = Task::new(stored, Time::EPOCH);
        let mut phase_began = 0.0;
        for status in info.statuses.iter().filter(|status| !ends_trial(status)) {
            let phase = task.phase_after(status);
            if phase != task.phase {
                task.edit().phase = phase;
                phase_began = status.timestamp();
            }
        }
        let first = info.statuses.iter().rev().take_while(|status| ends_trial(status)).last()?;
        let has_lasted = phase_began + spec.observation_time().as_secs_f64() <= first.timestamp();
        Some(Self {
            agent: &info.agent_id.value,
            time: first.timestamp(),
            was_healthy: task.is_healthy(),
            has_passed: task.is_healthy() && has_lasted && is_kill(first.state()),
            has_failed: matches!(Cause::of(&task, last), Cause::Failed | Cause::Finished),
        })
    }
}

fn ends_trial(status: &TaskStatus) -> bool {
    status.state() == TaskState::TaskKilling || Presence::of(status) != Presence::Live
}

fn is_kill(state: TaskState) -> bool {
    matches!(state, TaskState::TaskKilling | TaskState::TaskKilled)
}

/// Returns whether the statuses leave room for an observation. The master keeps only the latest of each state.
fn may_have_passed(info: &v1::Task, spec: &Spec, now: Time) -> bool {
    use TaskState::{TaskDropped, TaskError, TaskFailed, TaskRunning, TaskStaging};
    let Some(first) = info.statuses.first().filter(|status| !ends_trial(status)) else {
        // Either it has never started, or a new master has missed that.
        return !matches!(info.state(), TaskStaging | TaskDropped | TaskError | TaskFailed);
    };
    let end = info.statuses.iter().rev().take_while(|status| ends_trial(status)).last();
    let end = end.map_or(now.as_secs_f64(), TaskStatus::timestamp);
    let is_checked =
        |it: &TaskStatus| it.state() == TaskRunning && (it.healthy.is_some() || spec.health.is_none());
    info.statuses.iter().any(is_checked) && first.timestamp() + spec.observation_time().as_secs_f64() <= end
}

/// The tasks of the server's framework that the master lists.
pub(crate) struct Listing<'a> {
    pub(crate) tasks: Vec<&'a v1::Task>,
    /// The highest serial number that the log has used.
    pub(crate) last_serial: u64,
}

impl<'a> Listing<'a> {
    /// Returns the main tasks of a job by their serial numbers.
    fn of_job(&self, job: &str) -> BTreeMap<u64, &'a v1::Task> {
        let mut by_serial = BTreeMap::new();
        for info in &self.tasks {
            let name = TaskName::parse(&info.task_id.value);
            if let Some(name) = name.filter(|it| it.job == job && it.member.is_none()) {
                by_serial.insert(name.serial, *info);
            }
        }
        by_serial
    }

    /// Returns whether the master has forgotten no task, of any job, with one of these serial numbers.
    fn has_all(&self, mut serials: RangeInclusive<u64>) -> bool {
        let names = self.tasks.iter().filter_map(|info| TaskName::parse(&info.task_id.value));
        let known: BTreeSet<_> = names.map(|name| name.serial).collect();
        serials.all(|serial| known.contains(&serial))
    }
}

/// The tasks that a job has launched since its last one that is not known to be new.
struct NewTasks<'a> {
    tasks: Vec<&'a v1::Task>,
    /// Whether the rollout has had no others.
    is_complete: bool,
}

/// Returns what the last of the new tasks has shown.
fn evidence_of(departures: &[Departure<'_>], failures: u32) -> Option<Evidence> {
    let last = departures.iter().max_by(|a, b| a.time.total_cmp(&b.time))?;
    let crashes = departures.iter().filter(|it| it.has_failed && it.agent == last.agent).count();
    let is_reliable = last.was_healthy && !last.has_failed && crashes < CRASH_LOOP_FAILURES as usize;
    Some(if is_reliable { Evidence::Healthy { failures } } else { Evidence::NotHealthy })
}

impl Job {
    /// Returns whether the master's tasks may show more of the rollout than the log does.
    pub(crate) fn needs_listed_tasks(&self) -> bool {
        self.is_open_system_rollout_of_0_1_2()
            && matches!(self.header.evidence, Evidence::None | Evidence::NotHealthy | Evidence::MayHavePassed)
    }

    /// Corrects the evidence, given the job's name.
    pub(crate) fn review_listed_tasks(&mut self, name: &str, listing: &Listing<'_>, now: Time) {
        let NewTasks { tasks: new_tasks, is_complete } = self.new_tasks(name, listing);
        let killed = new_tasks.iter().filter(|info| is_kill(info.state()));
        let killed: BTreeSet<_> = killed.map(|info| &info.task_id.value).collect();
        let departures: Vec<_> =
            new_tasks.iter().filter_map(|info| Departure::of(info, self.spec())).collect();
        for task in self.tasks_mut().filter(|task| !task.is_stopping() && killed.contains(&task.id)) {
            task.edit().is_being_killed = true;
        }
        if departures.iter().any(|it| it.has_passed) {
            self.header.edit().evidence = Evidence::Passed;
            return;
        }
        let leaves_doubt =
            !is_complete || new_tasks.iter().any(|info| may_have_passed(info, self.spec(), now));
        if new_tasks.is_empty() || leaves_doubt && self.header.evidence == Evidence::MayHavePassed {
            return;
        }
        // The tasks that the job still has will correct this.
        let evidence = evidence_of(&departures, self.header.rollout.failures);
        self.header.edit().evidence = evidence.unwrap_or(Evidence::NotHealthy);
    }

    fn new_tasks<'a>(&self, name: &str, listing: &Listing<'a>) -> NewTasks<'a> {
        let logged = &self.replayed.new_tasks;
        let definition = self.distinct_fingerprint();
        let is_new = |info: &v1::Task| {
            let label = labels::value(info.labels.as_ref(), DEFINITION_LABEL);
            label.is_some() && label == definition.as_deref() || logged.contains(&info.task_id.value)
        };
        let by_serial = listing.of_job(name);
        let last_other = by_serial.iter().rfind(|(_, info)| !is_new(info)).map_or(0, |(serial, _)| *serial);
        let tasks: Vec<_> = by_serial.into_values().rev().take_while(|info| is_new(info)).collect();
        let ids: BTreeSet<_> = tasks.iter().map(|info| &info.task_id.value).collect();
        let has_logged = logged.iter().all(|id| ids.contains(id));
        let has_hidden = !self.replayed.is_start_hidden
            || definition.is_some() && listing.has_all(last_other.saturating_add(1)..=listing.last_serial);
        NewTasks { tasks, is_complete: has_logged && has_hidden }
    }

    /// Returns the label of the current definition, unless the tasks of another revision have it too.
    fn distinct_fingerprint(&self) -> Option<String> {
        let current = &self.header.current;
        let mut others = self.header.history.iter().filter(|version| version.revision != current.revision);
        if others.any(|version| version.spec.has_same_tasks(&current.spec)) {
            return None;
        }
        fingerprint(&current.spec)
    }
}
