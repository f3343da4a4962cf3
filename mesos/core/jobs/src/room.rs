//! Keeps the resources that an instance has given up for its next task.
//!
//! The master offers freed resources to any role. The server therefore declines them for all its other instances, until
//! the offer reaches the owner. It cannot keep them from other frameworks.
//!
//! Room is not kept by a reservation, because that would need a permission, could outlive its job, and does
//! not exist for role `*`.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_job_api::spec::Spec;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::amounts::Amounts;
use crate::instance::{Instance, Key, Outcome};
use crate::inventory::Inventory;
use crate::job::{Job, Standing};
use crate::step::Step;
use crate::task::{Phase, Task};

/// The master frees the resources of a task that ends at once before it reports that end.
const START_TIME: Duration = Duration::from_secs(2);
/// How long room is kept for an instance that can run elsewhere, or does not fit into it.
const VACANCY_MAX: Duration = Duration::from_mins(10);
/// How long an instance without a task has a claim to its role's quota, and keeps a room that the quota denies it.
const QUOTA_VACANCY_MAX: Duration = Duration::from_mins(2);

/// The share of an agent that belongs to an instance, whether a task uses it or not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Room {
    pub(crate) agent: String,
    pub(crate) amounts: Amounts,
    pub(crate) ports: BTreeSet<u16>,
    /// Since when this leader has seen it without a task.
    #[serde(skip)]
    vacant_since: Option<Time>,
    /// The part that its last task has freed of the quotas, if no check of them has preceded that task's stop.
    #[serde(skip)]
    freed_quota: Option<Amounts>,
}

/// The part of a room that may be in an offer.
#[derive(Debug)]
pub(crate) struct HeldRoom {
    pub(crate) room: Room,
    /// The role of its instance, if that is about to need the quota that it has freed.
    pub(crate) awaiting_role: Option<String>,
}

impl Room {
    pub(crate) fn of_task(task: &Task) -> Self {
        let ports = task.ports.values().copied().collect();
        Self {
            agent: task.agent.clone(),
            amounts: Amounts::of_task(task),
            ports,
            vacant_since: None,
            freed_quota: None,
        }
    }

    pub(crate) fn of_spec(spec: &Spec, agent: &str) -> Self {
        let ports = spec.ports.values().map(|port| port.host).filter(|number| *number != 0).collect();
        Self {
            agent: agent.to_owned(),
            amounts: Amounts::of_spec(spec),
            ports,
            vacant_since: None,
            freed_quota: None,
        }
    }

    /// Returns the room of a task that is stopped because it does not work.
    pub(crate) fn of_broken_task(task: &Task) -> Self {
        Self { freed_quota: Some(Amounts::of_task(task)), ..Self::of_task(task) }
    }

    /// Returns whether its instance can start without taking quota that another awaits.
    pub(crate) fn has_quota_for(&self, spec: &Spec) -> bool {
        self.freed_quota.unwrap_or(self.amounts).covers(Amounts::of_spec(spec))
    }

    fn without(&self, task: &Task) -> Self {
        let used = Self::of_task(task);
        Self { amounts: self.amounts.beyond(used.amounts), ports: &self.ports - &used.ports, ..used }
    }

    pub(crate) fn note_vacancy(&mut self, is_vacant: bool, now: Time) {
        self.vacant_since = is_vacant.then(|| self.vacant_since.unwrap_or(now));
    }

    /// Returns whether its instance, which has no task, is still entitled to the quota that it has freed.
    pub(crate) fn claims_quota(&self, now: Time) -> bool {
        self.vacant_since.is_none_or(|since| now < since + QUOTA_VACANCY_MAX)
    }

    fn is_empty(&self) -> bool {
        self.amounts.is_zero() && self.ports.is_empty()
    }
}

impl Instance {
    /// Returns the part of its room that a task beside the running ones can use.
    pub(crate) fn spare_room(&self) -> Option<Room> {
        let room = self.room.as_deref()?;
        let users = self.running_tasks().filter(|task| task.agent == room.agent);
        Some(users.fold(room.clone(), |left, task| left.without(task)))
    }

    /// Adds to its room on the same agent, and otherwise replaces it.
    pub(crate) fn keep_room(&mut self, mut room: Room) {
        if let Some(old) = self.room.as_ref().filter(|old| old.agent == room.agent) {
            room.amounts = room.amounts.max(old.amounts);
            room.ports.extend(&old.ports);
        }
        self.edit().room = Some(Box::new(room));
    }
}

impl Job {
    /// Keeps the room of a task that ends although the server has not stopped it, if the instance depends on that room:
    /// it cannot move, or a rollback may follow.
    pub(crate) fn keep_room_of_lost_task(&mut self, key: Key, task: &Task, has_ended: bool) {
        let is_in_rollout =
            self.is_service() && self.header.rollout.state.is_active() && task.is_healthy() && has_ended;
        if task.is_stopping() || task.is_evicted || !self.spec().is_bound_to_agents() && !is_in_rollout {
            return;
        }
        let Some(instance) = self.instances.get_mut(&key) else { return };
        if instance.running_tasks().any(|other| other.id != task.id) {
            return;
        }
        instance.keep_room(Room::of_task(task));
        if let Some(spec) = self.header.spec_of(task.revision) {
            // Its init steps need more.
            instance.keep_room(Room::of_spec(spec, &task.agent));
        }
    }

    /// Gives up the rooms that are no longer needed, and returns what must be kept from other instances.
    pub(crate) fn review_rooms(&mut self, inventory: &Inventory, step: &mut Step) -> Vec<HeldRoom> {
        let owners = self.instances.iter().filter(|(_, instance)| instance.room.is_some());
        let mut held = Vec::new();
        for key in owners.map(|(key, _)| *key).collect::<Vec<_>>() {
            let Some(instance) = self.instances.get_mut(&key) else { continue };
            instance.note_vacancy(step.now);
            match self.held_room(key, inventory, step) {
                Some(room) => held.push(room),
                None => self.instances.get_or_add(key).edit().room = None,
            }
        }
        held
    }

    fn held_room(&self, key: Key, inventory: &Inventory, step: &mut Step) -> Option<HeldRoom> {
        let instance = self.instances.get(&key)?;
        let room = instance.room.as_deref()?;
        let spec = &self.version_for(key, instance).spec;
        let home = instance.agent.as_ref().or(instance.pin.as_ref().map(|pin| &pin.agent));
        let has_moved = spec.is_bound_to_agents() && home.is_some_and(|agent| *agent != room.agent);
        if has_moved
            || instance.outcome == Some(Outcome::Failed)
            || self.extent().standing(key, instance) == Standing::Surplus
        {
            return None;
        }
        if let Some(task) = instance.running_tasks().next_back() {
            let started_at = task.since + START_TIME;
            step.wake_at(started_at);
            let has_started =
                matches!(task.phase, Phase::Starting | Phase::Healthy) && started_at <= step.now;
            let unused =
                if has_started && task.agent == room.agent { room.without(task) } else { room.clone() };
            // A rollback may need more than the present task has.
            let is_needed =
                self.header.rollout.state.is_active() && !unused.is_empty() && task.agent == room.agent;
            return (!has_started || !task.is_healthy() || is_needed)
                .then_some(HeldRoom { room: unused, awaiting_role: None });
        }
        let vacant_since = room.vacant_since.unwrap_or(step.now);
        let is_permanent = spec.is_bound_to_agents() && room.amounts.covers(Amounts::of_spec(spec));
        step.wake_at(vacant_since + QUOTA_VACANCY_MAX);
        step.wake_at(vacant_since + VACANCY_MAX);
        let awaiting_role = room.claims_quota(step.now).then(|| spec.role.clone());
        if awaiting_role.is_none() && self.quota_cause(spec, inventory).is_some() {
            return None;
        }
        (is_permanent || step.now < vacant_since + VACANCY_MAX)
            .then(|| HeldRoom { room: room.clone(), awaiting_role })
    }
}
