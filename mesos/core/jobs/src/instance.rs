//! An instance of a job: its tasks, and what it waits for.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::time::Duration;

use mesos_job_api::spec::{Spec, is_default};
use mesos_job_api::view::EventKind;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::events::{StopReason, StoredEvent};
use crate::moves::Departure;
use crate::room::Room;
use crate::step::Step;
use crate::task::{Phase, Task};
use crate::tentative_pins::NewVolumes;
use crate::tracked::Tracked;

/// Identifies an instance within its job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Key {
    pub(crate) run: u64,
    pub(crate) index: u32,
}

impl Key {
    /// Returns the key of a service's instance. For every kind of job, that instance holds the [`Pin`].
    pub(crate) fn permanent(index: u32) -> Self {
        Self { run: 0, index }
    }
}

/// What the log has of an instance.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct StoredInstance {
    /// The live tasks, oldest first. There are several during an update.
    pub(crate) tasks: Vec<Task>,
    /// The tasks on unreachable agents, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) missing: Vec<MissingTask>,
    /// The number of consecutive failures.
    pub(crate) failures: u32,
    pub(crate) last_exit: Option<Exit>,
    pub(crate) outcome: Option<Outcome>,
    pub(crate) pin: Option<Pin>,
    /// The hostnames of the agents whose volumes this instance has released. Their data is stale.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) released: BTreeSet<String>,
    /// The highest serial number at the latest release, which says nothing about a later task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) released_at_serial: Option<u64>,
    /// The hostnames of the agents that all had this instance's volumes, until the operator selects one. The doubt
    /// remains if some of them become absent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) ambiguous_on: Vec<String>,
    /// The hostnames of the other agents that have the volumes of this pinned instance, and on which it has not
    /// released them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) duplicates_on: BTreeSet<String>,
    /// The agent of a system job's instance, until it is no longer wanted there.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) agent: Option<String>,
    /// Whether its turn in an update has begun, and its new task is not ready yet.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_updating: bool,
    /// Whether that turn began beyond `update.parallel`, because the instance seemed to be broken.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_in_repair: bool,
    /// The agents whose drain waits for it, and why.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) departures: BTreeMap<String, Departure>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) room: Option<Box<Room>>,
    /// Oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) events: Vec<StoredEvent>,
}

/// A stored instance, with what only the leader knows about it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Instance {
    stored: Tracked<StoredInstance>,
    /// Whether the agent of a system job's instance takes no new tasks at the moment.
    #[serde(skip)]
    pub(crate) is_on_hold: bool,
    /// Since when such an instance has been without a task during a rollout.
    #[serde(skip)]
    pub(crate) empty_since: Option<Time>,
    /// Whether the next task of a system job's instance would not fit even in the place of its present one.
    #[serde(skip)]
    pub(crate) lacks_room: bool,
    /// Since when its old task could stop first, if the next one were known to fit.
    #[serde(skip)]
    pub(crate) may_stop_since: Option<Time>,
    /// Since when one of its departures has depended on the state of the agent.
    #[serde(skip)]
    pub(crate) watches_agents_since: Option<Time>,
    #[serde(skip)]
    pub(crate) wait: Wait,
    /// How long its last task was healthy before it failed.
    #[serde(skip)]
    pub(crate) last_uptime: Duration,
}

/// What an instance waits for before its next task can start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Wait {
    /// It needs no task.
    #[default]
    Nothing,
    Backoff {
        until: Time,
    },
    Offer {
        since: Time,
    },
}

/// A task on an unreachable agent. It is kept if it returns before the instance has another healthy task.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct MissingTask {
    pub(crate) task: Task,
    /// How long after `task.since` it is replaced, or `None` once the instance has stopped waiting for it.
    pub(crate) replace_after: Option<Duration>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Exit {
    pub(crate) task: String,
    #[serde(default)]
    pub(crate) agent: Option<String>,
    pub(crate) message: String,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) revision: u64,
    /// The IP address of that agent.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) address: String,
    /// The task's ports, which the next one keeps if it can.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) ports: BTreeMap<String, u16>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_group: bool,
    /// The exit code, if the executor has reported it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) code: Option<i32>,
    /// The init step or sidecar that made it fail.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) failed_member: Option<String>,
}

impl Exit {
    pub(crate) fn new(task: &Task, message: String) -> Self {
        Self {
            task: task.id.clone(),
            agent: Some(task.agent.clone()),
            message,
            revision: task.revision,
            address: task.address.clone(),
            ports: task.ports.clone(),
            is_group: task.is_group,
            code: None,
            failed_member: None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Outcome {
    Succeeded,
    Failed,
}

/// The agent that has an instance's local volumes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Pin {
    pub(crate) agent: String,
    pub(crate) hostname: String,
    /// The volumes that a task has used, which must not be created again.
    pub(crate) used: BTreeSet<String>,
    /// The local volumes of the latest adopted task, until this log launches another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) inherited: Option<InheritedVolumes>,
    /// Set if the agent may also have released volumes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) new_volumes: Option<NewVolumes>,
}

/// The data that an instance had, according to the master.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct InheritedVolumes {
    pub(crate) role: String,
    /// Their IDs within the instance.
    pub(crate) ids: Vec<String>,
}

impl InheritedVolumes {
    /// Describes how a definition would lose this data.
    pub(crate) fn conflict(&self, spec: &Spec) -> Option<String> {
        let is_kept = |id: &&String| spec.local_volumes().any(|volume| volume.local_id() == **id);
        let lost = self.ids.iter().find(|id| self.role != spec.role || !is_kept(id))?;
        Some(format!(
            "the instance's data is in volume '{lost}' of role '{}', which this version does not have; apply a file \
             with that role and id = \"{lost}\", or use --change-volumes",
            self.role
        ))
    }
}

impl Deref for Instance {
    type Target = StoredInstance;

    fn deref(&self) -> &StoredInstance {
        &self.stored
    }
}

impl Instance {
    pub(crate) fn edit(&mut self) -> &mut StoredInstance {
        self.stored.edit()
    }

    /// Returns the live tasks, which track their own changes.
    pub(crate) fn tasks_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        self.stored.untracked().tasks.iter_mut()
    }

    /// Returns the live tasks, and then the missing ones.
    pub(crate) fn all_tasks(&self) -> impl Iterator<Item = &Task> {
        self.tasks.iter().chain(self.missing.iter().map(|missing| &missing.task))
    }

    /// Also returns the missing ones.
    pub(crate) fn all_tasks_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        let StoredInstance { tasks, missing, .. } = self.stored.untracked();
        tasks.iter_mut().chain(missing.iter_mut().map(|missing| &mut missing.task))
    }

    pub(crate) fn note_vacancy(&mut self, now: Time) {
        let is_vacant = !self.has_running_task();
        if let Some(room) = &mut self.stored.untracked().room {
            room.note_vacancy(is_vacant, now);
        }
    }

    /// Returns whether it or one of its tasks has been edited since the last call.
    pub(crate) fn take_change(&mut self) -> bool {
        let mut is_changed = self.stored.take_change();
        for task in self.all_tasks_mut() {
            is_changed |= task.take_change();
        }
        is_changed
    }

    pub(crate) fn is_healthy(&self) -> bool {
        self.tasks.iter().any(Task::is_healthy)
    }

    /// Returns the tasks that are not being stopped.
    pub(crate) fn running_tasks(&self) -> impl DoubleEndedIterator<Item = &Task> {
        self.tasks.iter().filter(|task| !task.is_stopping())
    }

    pub(crate) fn has_running_task(&self) -> bool {
        self.running_tasks().next().is_some()
    }

    pub(crate) fn is_serving(&self) -> bool {
        self.tasks.iter().any(Task::is_serving)
    }

    /// Returns when it started to wait for an offer.
    pub(crate) fn pending_since(&self) -> Option<Time> {
        match self.wait {
            Wait::Offer { since } => Some(since),
            Wait::Nothing | Wait::Backoff { .. } => None,
        }
    }

    /// Returns whether it still waits for a task on an unreachable agent.
    pub(crate) fn awaits_missing_task(&self) -> bool {
        self.missing.iter().any(|missing| missing.replace_after.is_some())
    }

    /// Returns the ports of its latest task.
    pub(crate) fn latest_ports(&self) -> Option<&BTreeMap<String, u16>> {
        self.tasks.last().map(|task| &task.ports).or(self.last_exit.as_ref().map(|exit| &exit.ports))
    }

    pub(crate) fn remembers_volumes(&self) -> bool {
        self.pin.is_some() || !self.released.is_empty() || !self.ambiguous_on.is_empty()
    }

    /// Starts to stop the selected tasks. One that may have clients first leaves discovery.
    pub(crate) fn stop(&mut self, is_selected: impl Fn(&Task) -> bool, reason: StopReason, step: &mut Step) {
        if step.is_holding {
            return;
        }
        let mut events = Vec::new();
        for task in self.tasks_mut().filter(|task| !task.is_stopping() && is_selected(task)) {
            let message = reason.describe(task, step.author.as_deref());
            events.push(StoredEvent::new(EventKind::Stopping, task, &message, step.now));
            if task.is_healthy() && !task.ports.is_empty() {
                task.enter(Phase::Draining, step.now);
            } else {
                task.kill(step);
            }
        }
        events.into_iter().for_each(|event| self.record(event));
    }

    /// Stops all tasks, and gives up the missing ones, which are killed if they return.
    pub(crate) fn stop_all(&mut self, reason: StopReason, step: &mut Step) {
        self.stop(|_| true, reason, step);
        if !step.is_holding {
            self.forget_missing_tasks();
        }
        self.wait = Wait::Nothing;
    }

    /// Like [`stop_all`](Self::stop_all), but a later task of this instance still waits for the missing ones.
    pub(crate) fn stop_all_and_await_missing(&mut self, reason: StopReason, step: &mut Step) {
        self.stop(|_| true, reason, step);
        if !step.is_holding {
            for task in self.all_tasks_mut().filter(|task| !task.is_stopping()) {
                task.edit().phase = Phase::Killing;
            }
        }
        self.wait = Wait::Nothing;
    }

    pub(crate) fn forget_missing_tasks(&mut self) {
        if !self.missing.is_empty() {
            self.edit().missing.clear();
        }
    }

    /// Keeps one of the selected tasks: the oldest of those that serve, or else of those without a pending kill.
    /// Duplicates result from a task that returns, and from an update that supersedes another.
    pub(crate) fn stop_duplicates(&mut self, is_selected: impl Fn(&Task) -> bool, step: &mut Step) {
        let selected = || self.tasks.iter().filter(|task| !task.is_stopping() && is_selected(task));
        if selected().count() < 2 || selected().any(|task| task.unconfirmed_since.is_some()) {
            return;
        }
        let kept = selected().min_by_key(|task| (!task.is_serving(), task.is_kill_pending()));
        let kept = kept.map(|task| task.id.clone());
        self.stop(|task| is_selected(task) && Some(&task.id) != kept.as_ref(), StopReason::Duplicate, step);
    }

    /// Kills the tasks that have been out of discovery for `drain_delay`.
    pub(crate) fn kill_drained(&mut self, drain_delay: Duration, step: &mut Step) {
        if step.is_holding {
            return;
        }
        for task in self.tasks_mut().filter(|task| task.phase == Phase::Draining) {
            let drained_at = task.since + drain_delay;
            if drained_at <= step.now {
                task.kill(step);
            } else {
                step.wake_at(drained_at);
            }
        }
    }

    /// Makes the instance wait for an offer, once its restart policy allows another task.
    pub(crate) fn request_task(&mut self, step: &mut Step) {
        if self.outcome.is_some() || self.awaits_missing_task() {
            self.wait = Wait::Nothing;
            return;
        }
        let pause = self.extra_backoff(step.is_disk_full);
        match self.wait {
            Wait::Backoff { until } if until + pause > step.now => step.wake_at(until + pause),
            Wait::Nothing | Wait::Backoff { .. } => self.wait = Wait::Offer { since: step.now },
            Wait::Offer { .. } => {}
        }
    }

    /// Returns how much later than by its restart policy the instance restarts. Every restart writes to the log, so a
    /// crash loop would use up the space that is reserved for a full disk.
    pub(crate) fn extra_backoff(&self, is_disk_full: bool) -> Duration {
        const FAILURES_MIN: u32 = 3;
        const PAUSE: Duration = Duration::from_mins(10);
        if is_disk_full && self.failures >= FAILURES_MIN { PAUSE } else { Duration::ZERO }
    }

    /// Makes a pending instance ask for offers again, because those that were declined may suit it now.
    pub(crate) fn renew_request(&mut self) {
        if self.pending_since().is_some() {
            self.wait = Wait::Nothing;
        }
    }

    pub(crate) fn forget_failures(&mut self) {
        if self.failures > 0 || self.outcome.is_some() {
            self.edit().failures = 0;
            self.edit().outcome = None;
        }
        self.wait = Wait::Nothing;
    }
}
