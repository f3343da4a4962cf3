//! Decides whether an instance got new volumes after a release, if the master has no inventory.
//!
//! A released volume is not offered while its old task uses it. The master then fails to create the new one, and
//! rejects the launch. Until a status tells which happened, the pin is neither trusted nor removed: the agent may have
//! the released data, or data that the new task has written.
//!
//! A launch proves this only for its own volumes. A later version can name another, which the agent may have as well.

use std::collections::BTreeSet;

use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::spec::Spec;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::instance::{Key, Pin};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::task::TaskName;

/// The volumes on a pinned agent that are known not to be released ones.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct NewVolumes {
    created: BTreeSet<LocalVolume>,
    /// While it is set, the pin is tentative.
    creation: Option<Creation>,
}

/// A launch that was to create volumes, and whose outcome is not known.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Creation {
    task: String,
    volumes: BTreeSet<LocalVolume>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct LocalVolume {
    role: String,
    id: String,
}

/// What a status says about the launch that was to create the volumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Launch {
    /// The agent has received the task, so the volumes are new.
    Received,
    /// The task has not run, perhaps because a volume could not be created.
    NotStarted,
    Unknown,
}

impl Launch {
    fn of(status: &TaskStatus) -> Self {
        use TaskState::{TaskFailed, TaskFinished, TaskRunning, TaskStarting};
        match (status.state(), status.reason()) {
            _ if matches!(status.source(), Source::Agent | Source::Executor) => Self::Received,
            (TaskStarting | TaskRunning | TaskFinished | TaskFailed, _) => Self::Received,
            // An agent keeps a task until its updates are acknowledged.
            (TaskState::TaskGone, Reason::Reconciliation) => Self::NotStarted,
            (TaskState::TaskError | TaskState::TaskDropped, _) => Self::NotStarted,
            _ => Self::Unknown,
        }
    }
}

impl Pin {
    /// Returns whether no task may start, because it could get the released data. That holds on every host, because the
    /// one with the released volumes may have returned with another name and agent ID.
    pub(crate) fn is_tentative(&self) -> bool {
        self.new_volumes.as_ref().is_some_and(|new| new.creation.is_some())
    }

    /// Returns whether a volume could be a released one if the agent has it.
    pub(crate) fn distrusts(&self, role: &str, id: &str) -> bool {
        let volume = LocalVolume { role: role.to_owned(), id: id.to_owned() };
        self.new_volumes.as_ref().is_some_and(|new| !new.created.contains(&volume))
    }
}

impl Job {
    /// Returns what the pin must remember once this task is launched.
    pub(crate) fn new_volumes_after_launch(
        &self,
        task: TaskName<'_>,
        spec: &Spec,
        inventory: &Inventory,
    ) -> Option<NewVolumes> {
        let index = task.key.index;
        let created = match self.pin(index) {
            _ if !spec.has_local_volumes() => return None,
            Some(pin) => pin.new_volumes.as_ref()?.created.clone(),
            None if inventory.is_unsupported() && self.released(index).is_some() => BTreeSet::new(),
            None => return None,
        };
        let volumes: BTreeSet<_> = local_volumes(spec, index).filter(|it| !created.contains(it)).collect();
        let creation = (!volumes.is_empty()).then(|| Creation { task: task.id(), volumes });
        Some(NewVolumes { created, creation })
    }

    /// Returns what the pin must remember if the operator selects an agent. That choice covers only the volumes of the
    /// current definition.
    pub(crate) fn new_volumes_after_selection(
        &self,
        index: u32,
        agent: &str,
        hostname: &str,
    ) -> Option<NewVolumes> {
        let mut created = BTreeSet::from_iter(local_volumes(self.spec(), index));
        let pin = self.pin(index);
        match pin.and_then(|pin| pin.new_volumes.as_ref()) {
            Some(earlier) if pin.is_some_and(|pin| pin.agent == agent) => {
                created.extend(earlier.created.iter().cloned());
            }
            Some(_) => {}
            None => {
                let released = self.released(index)?;
                let is_same_machine = |pin: &Pin| {
                    pin.agent == agent || pin.hostname == hostname && !released.contains(hostname)
                };
                if pin.is_some_and(is_same_machine) {
                    return None;
                }
            }
        }
        Some(NewVolumes { created, creation: None })
    }

    /// Settles a tentative pin, if the status is that of its task and shows the outcome of the launch. The instance may
    /// have forgotten the task, as after a stop.
    pub(crate) fn review_tentative_pin(&mut self, index: u32, status: &TaskStatus, now: Time) {
        let creation = self.pin(index).and_then(|pin| pin.new_volumes.as_ref()?.creation.as_ref());
        if creation.is_none_or(|creation| creation.task != status.task_id.value) {
            return;
        }
        let launch = Launch::of(status);
        if launch == Launch::Unknown {
            return;
        }
        let owner = self.instances.get_or_add(Key::permanent(index)).edit();
        let Some(new) = owner.pin.as_mut().and_then(|pin| pin.new_volumes.as_mut()) else { return };
        let received = new.creation.take().filter(|_| launch == Launch::Received);
        new.created.extend(received.into_iter().flat_map(|creation| creation.volumes));
        if new.created.is_empty() {
            owner.pin = None;
        }
        self.due = now;
    }
}

fn local_volumes(spec: &Spec, index: u32) -> impl Iterator<Item = LocalVolume> {
    spec.local_volume_ids(index).map(|id| LocalVolume { role: spec.role.clone(), id })
}
