//! A job with its versions, rollout and runs.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stout::Time;

use crate::instance::{Instance, Key, Task};
use crate::scheduler::Step;
use crate::spec::{Kind, Spec};

/// The number of earlier versions that are kept, besides those in use.
const HISTORY_MAX: usize = 10;

#[derive(Debug, Default)]
pub(crate) struct Job {
    pub(crate) header: Header,
    pub(crate) instances: BTreeMap<Key, Instance>,
    /// Whether the header differs from the log.
    pub(crate) is_changed: bool,
    /// The instances whose removal is not in the log yet.
    pub(crate) removed: Vec<Key>,
    /// When the job must advance next.
    pub(crate) due: Time,
    /// The highest number of ready instances in this rollout, and when it was reached.
    pub(crate) progress: (u32, Time),
    /// The roles in which instances wait for offers, and when the latest one started to.
    pub(crate) demand: BTreeMap<String, Time>,
    /// Why the latest offers were not used.
    pub(crate) shortage: Option<String>,
}

/// The stored part of a job, apart from its instances.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Header {
    pub(crate) current: Version,
    /// The other versions, oldest first.
    pub(crate) history: Vec<Version>,
    pub(crate) goal: Goal,
    pub(crate) rollout: Rollout,
    /// Oldest first.
    pub(crate) runs: Vec<Run>,
    /// The time in seconds up to which the schedule has been handled.
    pub(crate) scheduled_until: i64,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Version {
    pub(crate) number: u64,
    /// The number of the version that introduced its tasks. Tasks of other revisions get replaced.
    pub(crate) revision: u64,
    /// Whether a rollout of it has succeeded.
    pub(crate) is_stable: bool,
    /// The encoded size of the definition.
    pub(crate) bytes: usize,
    pub(crate) spec: Arc<Spec>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Goal {
    Run,
    #[default]
    Stop,
    Remove,
}

/// The progress of the latest change to a job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollout {
    /// Increases with each change.
    pub id: u64,
    /// How far it is.
    pub state: RolloutState,
    /// The number of new tasks that failed.
    pub failures: u32,
    /// Why it failed.
    pub error: Option<String>,
}

/// The state of a [`Rollout`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RolloutState {
    /// Tasks are being started or stopped.
    #[default]
    InProgress,
    /// The change is complete.
    Succeeded,
    /// It failed, and no more tasks are replaced.
    Failed,
    /// It failed, and the last stable version is being restored.
    RollingBack,
    /// That version has been restored.
    RolledBack,
}

impl RolloutState {
    /// Returns whether the outcome is still open.
    pub fn is_active(self) -> bool {
        matches!(self, Self::InProgress | Self::RollingBack)
    }
}

/// One execution of a batch or scheduled job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// Increases with each run.
    pub number: u64,
    /// The version that it runs.
    pub version: u64,
    /// Its number of instances.
    pub count: u32,
    /// When it was due, in seconds since the epoch.
    pub time: i64,
    /// How far it is.
    pub state: RunState,
}

/// The state of a [`Run`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunState {
    /// It waits for an earlier run.
    Queued,
    /// Some instances have not ended.
    Running,
    /// All instances succeeded.
    Succeeded,
    /// An instance has used up its retries.
    Failed,
    /// It was stopped or replaced.
    Canceled,
    /// It would have overlapped with an earlier run.
    Skipped,
    /// No server was the leader in time.
    Missed,
}

impl Run {
    pub(crate) fn is_active(&self) -> bool {
        matches!(self.state, RunState::Queued | RunState::Running)
    }

    pub(crate) fn keys(&self) -> std::ops::Range<Key> {
        Key { run: self.number, index: 0 }..Key { run: self.number, index: self.count }
    }
}

impl Header {
    pub(crate) fn versions(&self) -> impl Iterator<Item = &Version> {
        self.history.iter().chain([&self.current])
    }

    pub(crate) fn run(&self, number: u64) -> Option<&Run> {
        self.runs.iter().find(|run| run.number == number)
    }

    /// Returns the version for the new tasks of a run, or of a service.
    pub(crate) fn version_for(&self, run: u64) -> &Version {
        let found = self.run(run).and_then(|run| self.history.iter().find(|it| it.number == run.version));
        found.unwrap_or(&self.current)
    }

    pub(crate) fn last_stable(&self) -> Option<&Version> {
        self.history.iter().rfind(|version| version.is_stable)
    }

    /// Returns the current version, those of active runs, and the one that a failure would restore.
    pub(crate) fn versions_in_use(&self) -> impl Iterator<Item = &Version> {
        let of_runs = self.runs.iter().filter(|run| run.is_active()).map(|run| self.version_for(run.number));
        of_runs.chain([&self.current]).chain(self.last_stable().filter(|_| !self.current.is_stable))
    }

    pub(crate) fn next_number(&self) -> u64 {
        self.versions().map(|version| version.number).max().unwrap_or(0) + 1
    }

    pub(crate) fn switch_to(&mut self, version: Version) {
        let previous = std::mem::replace(&mut self.current, version);
        self.history.push(previous);
        self.history.retain(|it| it.number != 0 && it.number != self.current.number);
        self.history.sort_by_key(|it| it.number);
        let recent = self.history.iter().rev().take(HISTORY_MAX);
        let kept: Vec<_> = recent.chain(self.versions_in_use()).map(|it| it.number).collect();
        self.history.retain(|it| kept.contains(&it.number));
    }
}

impl Job {
    pub(crate) fn spec(&self) -> &Arc<Spec> {
        &self.header.current.spec
    }

    /// Returns the number of instances that should run.
    pub(crate) fn count(&self) -> u32 {
        if self.header.goal == Goal::Run { self.spec().count } else { 0 }
    }

    pub(crate) fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.instances.values().flat_map(|instance| &instance.tasks)
    }

    pub(crate) fn advance(&mut self, step: &mut Step) {
        match self.spec().kind {
            Kind::Service => self.advance_service(step),
            Kind::Batch | Kind::Scheduled => self.advance_runs(step),
        }
    }

    pub(crate) fn add_instances(&mut self, run: u64, count: u32) {
        if self.instances.range(Key { run, index: 0 }..Key { run, index: count }).count() < count as usize {
            for index in 0..count {
                self.instances.entry(Key { run, index }).or_default();
            }
        }
    }

    /// Removes the selected instances unless they have a task or a volume.
    pub(crate) fn remove_instances(&mut self, selected: impl Fn(Key) -> bool) {
        let unused = self.instances.extract_if(.., |key, it| {
            it.tasks.is_empty() && it.pin.is_none() && it.released.is_empty() && selected(*key)
        });
        self.removed.extend(unused.map(|(key, _)| key));
    }

    pub(crate) fn set_rollout(&mut self, state: RolloutState, error: Option<String>, step: &mut Step) {
        let Header { rollout, current, goal, .. } = &mut self.header;
        if rollout.state != state {
            let cause = error.as_ref().map(|it| format!(": {it:?}")).unwrap_or_default();
            step.log(format!("rollout {} of job '{}': {state:?}{cause}", rollout.id, current.spec.name));
            current.is_stable |=
                state == RolloutState::Succeeded && *goal == Goal::Run && current.spec.count > 0;
            (rollout.state, rollout.error, self.is_changed) = (state, error, true);
        }
    }

    /// Returns the last error of an instance that is failing.
    pub(crate) fn last_failure(&self) -> Option<&str> {
        Some(&self.instances.values().rfind(|instance| instance.failures > 0)?.last_exit.as_ref()?.message)
    }
}
