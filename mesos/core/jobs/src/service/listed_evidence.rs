//! Completes the [`Evidence`] of a rollout of 0.1.2 from the tasks that the master lists.
//!
//! The log of that release leaves two doubts that `replayed_evidence` cannot resolve: a snapshot hides the tasks that
//! have already left the job, and a task that a drain kills is stored like one that fails its health check. A master
//! keeps the statuses of such tasks until it fails over.

use std::collections::{BTreeMap, BTreeSet};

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
        let ends_trial =
            |it: &&TaskStatus| it.state() == TaskState::TaskKilling || Presence::of(it) != Presence::Live;
        let last = info.statuses.last().filter(ends_trial)?;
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
        let first = info.statuses.iter().rev().take_while(ends_trial).last()?;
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

fn is_kill(state: TaskState) -> bool {
    matches!(state, TaskState::TaskKilling | TaskState::TaskKilled)
}

/// Returns the tasks that a job has launched since its last one with another definition.
fn latest_tasks<'a>(job: &str, definition: &str, listed: &[&'a v1::Task]) -> Vec<&'a v1::Task> {
    let mut by_serial = BTreeMap::new();
    for info in listed {
        let name = TaskName::parse(&info.task_id.value);
        if let Some(name) = name.filter(|it| it.job == job && it.member.is_none()) {
            by_serial.insert(name.serial, *info);
        }
    }
    let is_new = |info: &&v1::Task| labels::value(info.labels.as_ref(), DEFINITION_LABEL) == Some(definition);
    by_serial.into_values().rev().take_while(is_new).collect()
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
            && matches!(self.header.evidence, Evidence::None | Evidence::NotHealthy)
    }

    /// Corrects the evidence, given the job's name and the tasks of the server's framework.
    pub(crate) fn review_listed_tasks(&mut self, name: &str, listed: &[&v1::Task]) {
        let Some(definition) = self.distinct_fingerprint() else { return };
        let new_tasks = latest_tasks(name, &definition, listed);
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
        // The status updates decide about the tasks that the job still has.
        let revision = self.header.current.revision;
        if self.instances.values().any(|instance| instance.tasks_on_trial(revision).next().is_some()) {
            return;
        }
        if let Some(evidence) = evidence_of(&departures, self.header.rollout.failures) {
            self.header.edit().evidence = evidence;
        }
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
