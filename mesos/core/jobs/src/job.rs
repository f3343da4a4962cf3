//! A job: its stored header, its instances, and what only the leader knows about it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::Volumes;
use mesos_job_api::spec::{Kind, Spec};
use stout::Time;

use crate::header::{Goal, Header, Version};
use crate::instance::{Instance, Key, StoredInstance};
use crate::instances::Instances;
use crate::inventory::Inventory;
use crate::launch_failures::LaunchFailures;
use crate::rollout::Progress;
use crate::shortage::Shortage;
use crate::step::Step;
use crate::task::{Phase, Task};
use crate::tracked::Tracked;

#[derive(Debug, Default)]
pub(crate) struct Job {
    pub(crate) header: Tracked<Header>,
    pub(crate) instances: Instances,
    /// When the job must advance next.
    pub(crate) due: Time,
    pub(crate) progress: Progress,
    /// When the rollout began, or this leader took over.
    pub(crate) rollout_began: Time,
    /// How long the tasks must stay healthy if the service was degraded when the rollout began.
    pub(crate) repair: Option<Duration>,
    /// Whether the turns of an update have restarted since the job last advanced.
    pub(crate) has_new_turns: bool,
    /// Whether the latest applied file may drop volumes that inherited tasks have.
    pub(crate) volumes: Volumes,
    /// Since when jobs of a lower rank have left it the offers of each agent.
    pub(crate) earmarked_since: BTreeMap<String, Time>,
    /// The roles in which instances wait for offers, and when they last needed all agents to be offered again.
    pub(crate) demand: BTreeMap<String, Time>,
    /// Why the offers for the pending instances were not used.
    pub(crate) shortage: Shortage,
    pub(crate) launch_failures: LaunchFailures,
    /// The agents that have pulled the image since [`Header::pull`] was requested.
    pub(crate) pulled_on: BTreeSet<String>,
    /// The late tasks whose data competes with that of their instances.
    pub(crate) rivals: Vec<(Key, Task)>,
    /// Whether this leader has given up the run numbers that lost entries may have used.
    pub(crate) has_skipped_runs: bool,
}

/// Which instances a service should have.
#[derive(Clone, Copy)]
pub(crate) enum Extent {
    /// Those with an index below this.
    Count(u32),
    /// Those that have an agent.
    EachAgent,
}

/// What a service wants of an instance.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    Wanted,
    /// It keeps the task that it has, and gets no other.
    OnHold,
    Surplus,
}

impl Extent {
    pub(crate) fn standing(self, key: Key, instance: &Instance) -> Standing {
        match self {
            Self::Count(count) if key < Key::permanent(count) => Standing::Wanted,
            Self::EachAgent if instance.agent.is_some() && instance.is_on_hold => Standing::OnHold,
            Self::EachAgent if instance.agent.is_some() => Standing::Wanted,
            Self::Count(_) | Self::EachAgent => Standing::Surplus,
        }
    }
}

impl Job {
    pub(crate) fn spec(&self) -> &Arc<Spec> {
        &self.header.current.spec
    }

    pub(crate) fn is_service(&self) -> bool {
        self.spec().kind.is_service()
    }

    pub(crate) fn extent(&self) -> Extent {
        match self.spec().kind {
            _ if self.header.goal != Goal::Run => Extent::Count(0),
            Kind::System => Extent::EachAgent,
            _ => Extent::Count(self.spec().count),
        }
    }

    /// Returns the number of instances that should run.
    pub(crate) fn count(&self) -> u32 {
        match self.extent() {
            Extent::Count(count) => count,
            Extent::EachAgent => self.wanted().count() as u32,
        }
    }

    pub(crate) fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.instances.values().flat_map(|instance| &instance.tasks)
    }

    pub(crate) fn tasks_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        self.instances.values_mut().flat_map(Instance::tasks_mut)
    }

    /// Returns the instances of a service that should run.
    pub(crate) fn wanted(&self) -> impl Iterator<Item = (Key, &Instance)> {
        let extent = self.extent();
        let all = self.instances.iter().map(|(key, instance)| (*key, instance));
        all.filter(move |(key, instance)| extent.standing(*key, instance) == Standing::Wanted)
    }

    pub(crate) fn wanted_instances(&self) -> impl Iterator<Item = &Instance> {
        self.wanted().map(|(_, instance)| instance)
    }

    /// Returns those that should run the current version: all, or only the canaries.
    pub(crate) fn updated(&self) -> impl Iterator<Item = (Key, &Instance)> {
        self.wanted().filter(|(key, _)| self.header.baseline_of(*key).is_none())
    }

    /// Restarts the timers, and derives what the log does not store.
    pub(crate) fn take_over(&mut self, now: Time) {
        self.due = now;
        self.progress = Progress::new(now);
        self.rollout_began = now;
        self.correct_future_times(now);
        for instance in self.instances.values_mut() {
            for task in instance.all_tasks_mut() {
                task.since = now;
                task.lapsed_at = (task.phase != Phase::Staging).then_some(now);
                if task.contested_at > Some(now.as_nanos()) {
                    // The previous leader's clock was ahead.
                    task.edit().contested_at = Some(now.as_nanos());
                }
                if let Some(spec) = self.header.spec_of(task.revision)
                    && task.amounts.is_empty()
                {
                    task.edit().amounts = crate::launch::amounts(spec);
                }
            }
        }
        let pulled = self.tasks().filter(|task| task.phase != Phase::Staging && self.has_pulled_image(task));
        self.pulled_on = pulled.map(|task| task.agent.clone()).collect();
    }

    pub(crate) fn has_pulled_image(&self, task: &Task) -> bool {
        self.header.pull.as_ref().is_some_and(|pull| task.revision >= pull.revision)
    }

    pub(crate) fn advance(&mut self, inventory: &Inventory, step: &mut Step) {
        self.launch_failures.expire(step.now);
        self.expire_unconfirmed_tasks(step);
        self.give_up_missing_tasks(step);
        match self.spec().kind {
            Kind::Service | Kind::System => self.advance_service(inventory, step),
            Kind::Batch | Kind::Scheduled => self.advance_runs(step),
        }
    }

    pub(crate) fn add_instances(&mut self, run: u64, count: u32) {
        let existing = self.instances.range(Key { run, index: 0 }..Key { run, index: count }).count();
        if existing < count as usize {
            for index in 0..count {
                self.instances.get_or_add(Key { run, index });
            }
        }
    }

    /// Removes the selected instances unless they have a task or a volume, or must wait for a missing task.
    pub(crate) fn remove_instances(&mut self, is_selected: impl Fn(Key) -> bool) {
        let awaiting = self.awaiting_exclusive_tasks();
        self.instances.remove_if(|key, instance| {
            let is_needed =
                !instance.tasks.is_empty() || instance.remembers_volumes() || awaiting.contains(&key);
            !is_needed && is_selected(key)
        });
    }

    /// Returns whether it was purged and its last task has just terminated.
    pub(crate) fn is_ready_for_removal(&self) -> bool {
        self.header.goal == Goal::Remove && !self.header.is_purged && self.tasks().next().is_none()
    }

    /// Forgets everything but the owner and the locations of the local volumes, so that a later job of the same name finds the
    /// same data.
    pub(crate) fn purge(&mut self, now: Time) {
        let spec = self.spec();
        let spec = Spec {
            name: spec.name.clone(),
            user: spec.user.clone(),
            role: spec.role.clone(),
            volumes: spec.local_volumes().cloned().collect(),
            ..Spec::default()
        };
        *self.header.edit() = Header {
            current: Version { spec: Arc::new(spec), ..Version::default() },
            goal: Goal::Remove,
            scheduled_until: now.as_secs(),
            is_purged: true,
            ..Header::default()
        };
        self.remove_instances(|_| true);
        for instance in self.instances.values_mut() {
            let StoredInstance { mut pin, released, released_at_serial, ambiguous_on, .. } =
                std::mem::take(instance.edit());
            if let Some(pin) = &mut pin {
                // An operator may now destroy the volumes. If the same agent lacks them, they are created again.
                pin.used.clear();
            }
            *instance = Instance::default();
            *instance.edit() = StoredInstance {
                pin,
                released,
                released_at_serial,
                ambiguous_on,
                ..StoredInstance::default()
            };
        }
    }
}
