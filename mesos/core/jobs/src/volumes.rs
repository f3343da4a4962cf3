//! Keeps each instance with its data: where its volumes are, and when it may get new ones.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::Volumes;
use mesos_job_api::spec::{Kind, Spec};
use stout::Time;

use crate::instance::{Instance, Key, Pin};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::offers::{Offered, Offers};
use crate::placement::{Placement, Target};
use crate::shortage::Misfit;
use crate::step::Step;
use crate::task::{Phase, Task};

/// How often an instance checks whether a released volume that is not offered still exists.
const RELEASED_VOLUME_POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Where the local volumes of an instance are, if the log does not say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Home {
    /// It has none yet.
    Nowhere,
    Agent(String),
    /// Each of the agents with these hostnames has them.
    Ambiguous(Vec<String>),
    /// The agents with these hostnames have volumes of this instance, but not those of the definition.
    OtherVolumes(Vec<String>),
    /// They may be on an agent that has not registered with the leading master yet.
    PossiblyAbsent,
}

impl Job {
    pub(crate) fn pin(&self, index: u32) -> Option<&Pin> {
        self.instances.get(&Key::permanent(index))?.pin.as_ref()
    }

    /// Returns the hostnames on which an instance has released volumes, if there are any.
    pub(crate) fn released(&self, index: u32) -> Option<&BTreeSet<String>> {
        let released = &self.instances.get(&Key::permanent(index))?.released;
        (!released.is_empty()).then_some(released)
    }

    /// Records the agent of an instance's local volumes, and returns the record.
    pub(crate) fn pin_to(&mut self, index: u32, agent: &str, hostname: &str) -> &mut Pin {
        let owner = self.instances.get_or_add(Key::permanent(index)).edit();
        owner.ambiguous_on.clear();
        owner.duplicates_on.remove(hostname);
        let used = owner.pin.take().map(|pin| pin.used).unwrap_or_default();
        owner.pin.insert(Pin {
            agent: agent.to_owned(),
            hostname: hostname.to_owned(),
            used,
            inherited: None,
            new_volumes: None,
        })
    }

    /// Marks an instance's volumes on a host as stale, with their tasks up to a serial number.
    pub(crate) fn release_host(&mut self, index: u32, hostname: String, serial: u64) {
        let owner = self.instances.get_or_add(Key::permanent(index)).edit();
        owner.duplicates_on.remove(&hostname);
        owner.released.insert(hostname);
        owner.released_at_serial = owner.released_at_serial.max(Some(serial));
    }

    /// Takes the tasks that use other volumes than the instance's out of discovery, after which they are killed.
    pub(crate) fn retire_tasks_elsewhere(&mut self, index: u32, agent: &str, now: Time) {
        for (_, instance) in self.instances.iter_mut().filter(|(key, _)| key.index == index) {
            let is_elsewhere = |task: &Task| task.agent != agent && !task.volumes.is_empty();
            for task in instance.tasks_mut().filter(|task| is_elsewhere(task) && !task.is_stopping()) {
                task.enter(Phase::Draining, now);
            }
            instance.edit().missing.retain(|missing| !is_elsewhere(&missing.task));
        }
    }

    /// Returns the offers on which a pending instance may start, or `None` if it must wait for its volumes.
    pub(crate) fn target(
        &self,
        key: Key,
        spec: &Spec,
        since: Time,
        placement: &Placement<'_>,
        step: &mut Step,
    ) -> Option<Target> {
        if self.volume_conflict(key.index, spec).is_some() {
            return None;
        }
        if self.has_exclusive_task(key, spec) || step.is_holding && spec.is_stateful() {
            return None;
        }
        let Placement { offers, inventory, .. } = placement;
        if !inventory.knows_features(spec, since, step.now) {
            step.needs_agents = true;
            return None;
        }
        if spec.kind == Kind::System {
            let agent = self.instances.get(&key)?.agent.as_ref()?;
            return offers.position(agent, &spec.role).map(Target::Required);
        }
        if !spec.is_stateful() {
            return Some(Target::AnyExcept(BTreeSet::new()));
        }
        if !spec.has_local_volumes() {
            return offer_of_named_volume(offers, spec, key.index).map(Target::Required);
        }
        if let Some(pin) = self.pin(key.index) {
            if pin.is_tentative() {
                return None;
            }
            let position = self.offer_of_pin(offers, spec, key.index, pin)?;
            let lacks_volume =
                spec.local_volume_ids(key.index).any(|id| !offers.agents[position].available.has_volume(&id));
            // After a release, a pin outlasts a change of role. The inventory shows if another agent has the new role's data.
            if lacks_volume && self.released(key.index).is_some() && !inventory.is_current(since, step.now) {
                step.needs_agents = true;
                return None;
            }
            return Some(Target::Required(position));
        }
        if !inventory.is_current(since, step.now) {
            step.needs_agents = true;
            return None;
        }
        if self.released(key.index).is_some() {
            let stale = offers_with_released_volumes(placement, spec, key.index, step);
            return new_home(offers, spec, key.index, stale);
        }
        match self.home(inventory, spec, key.index) {
            Home::Agent(agent) => offers.position(&agent, &spec.role).map(Target::Required),
            Home::OtherVolumes(_) if self.volumes == Volumes::MayChange => {
                new_home(offers, spec, key.index, BTreeSet::new())
            }
            Home::Nowhere => {
                // A master without an inventory shows existing volumes only in offers.
                let mut offered = offers.to_role(&spec.role);
                match offered.find(|(_, offered)| has_local_volume(offered, spec, key.index)) {
                    Some((position, _)) => Some(Target::Required(position)),
                    None => new_home(offers, spec, key.index, BTreeSet::new()),
                }
            }
            Home::Ambiguous(_) | Home::OtherVolumes(_) | Home::PossiblyAbsent => {
                inventory.wake_at_expiry(step);
                None
            }
        }
    }

    /// Fails if a new task could get a released volume on the pinned agent.
    pub(crate) fn check_pinned_volumes(
        &self,
        spec: &Spec,
        index: u32,
        offered: Option<&Offered>,
        inventory: &Inventory,
    ) -> Result<(), Misfit> {
        let Some(pin) = self.pin(index) else { return Ok(()) };
        let may_exist = |id: &str| {
            pin.is_tentative()
                || offered.is_some_and(|offered| offered.available.has_volume(id))
                || inventory.agents_with_volume(&spec.role, id).contains(&pin.agent.as_str())
        };
        let doubtful = spec.local_volume_ids(index).find(|id| pin.distrusts(&spec.role, id) && may_exist(id));
        doubtful.map_or(Ok(()), |id| Err(Misfit::VolumeMayBeReleased(id)))
    }

    /// Returns the local volumes that the agent which the operator selects must have. One that the current version has
    /// just added is still to be created, unless no other is known.
    pub(crate) fn volumes_to_select(&self, index: u32, agent: &str, inventory: &Inventory) -> Vec<String> {
        let spec = self.spec();
        let is_released = |holder| {
            holder != agent && self.released(index).is_some_and(|it| it.contains(inventory.hostname(holder)))
        };
        let has_existed = |id: &String| {
            self.pin(index).is_some_and(|pin| pin.used.contains(id))
                || !inventory.agents_with_volume(&spec.role, id).into_iter().all(is_released)
        };
        let existing: Vec<_> = spec.local_volume_ids(index).filter(has_existed).collect();
        if !existing.is_empty() {
            return existing;
        }
        let stable = self.header.versions().rfind(|version| version.is_stable);
        let was_named = |id: &String| stable.is_some_and(|it| it.spec.volume_ids(index).contains(id));
        let (named, added): (Vec<_>, Vec<_>) = spec.local_volume_ids(index).partition(was_named);
        if named.is_empty() { added } else { named }
    }

    /// Returns where the local volumes of an instance without a pin are.
    pub(crate) fn home(&self, inventory: &Inventory, spec: &Spec, index: u32) -> Home {
        match self.instances.get(&Key::permanent(index)) {
            Some(owner) if !owner.ambiguous_on.is_empty() => Home::Ambiguous(owner.ambiguous_on.clone()),
            _ => home(inventory, spec, index),
        }
    }

    /// Stores where the inventory shows the volumes of pending instances, because their agents may be absent later.
    pub(crate) fn record_found_volumes(&mut self, inventory: &Inventory, now: Time) {
        if !self.spec().has_local_volumes() {
            return;
        }
        let mut found = Vec::new();
        for (key, instance) in self.instances.iter() {
            let is_current = instance.pending_since().is_some_and(|since| inventory.is_current(since, now));
            let is_known =
                self.instances.get(&Key::permanent(key.index)).is_some_and(Instance::remembers_volumes);
            if is_current && !is_known {
                found.push((key.index, home(inventory, self.spec(), key.index)));
            }
        }
        for (index, home) in found {
            match home {
                Home::Agent(agent) => {
                    self.pin_to(index, &agent, inventory.hostname(&agent));
                }
                Home::Ambiguous(hostnames) => {
                    let owner = self.instances.get_or_add(Key::permanent(index)).edit();
                    owner.ambiguous_on = hostnames;
                }
                Home::Nowhere | Home::OtherVolumes(_) | Home::PossiblyAbsent => {}
            }
        }
    }

    /// Stores which pending instances without a pin are offered their volumes by several agents.
    pub(crate) fn record_ambiguous_offers(&mut self, offers: &Offers) {
        let spec = Arc::clone(self.spec());
        if !spec.has_local_volumes() {
            return;
        }
        let pending = self.instances.iter().filter(|(_, instance)| instance.pending_since().is_some());
        for index in pending.map(|(key, _)| key.index).collect::<Vec<_>>() {
            if self.instances.get(&Key::permanent(index)).is_some_and(Instance::remembers_volumes) {
                continue;
            }
            let holders = offers.to_role(&spec.role).filter(|(_, it)| has_local_volume(it, &spec, index));
            let hostnames: Vec<_> = holders.map(|(_, offered)| offered.hostname.clone()).collect();
            if hostnames.len() > 1 {
                self.instances.get_or_add(Key::permanent(index)).edit().ambiguous_on = hostnames;
            }
        }
    }

    /// Describes how a new task could lose the data that an instance had in entries that the log has lost.
    pub(crate) fn volume_conflict(&self, index: u32, spec: &Spec) -> Option<String> {
        let inherited = self.pin(index)?.inherited.as_ref();
        inherited.and_then(|volumes| volumes.conflict(spec)).or_else(|| self.describe_duplicates(index))
    }

    /// Records that the operator has accepted other volumes than the inherited ones.
    pub(crate) fn forget_inherited_volumes(&mut self) {
        for instance in self.instances.values_mut() {
            if instance.pin.as_ref().is_some_and(|pin| pin.inherited.is_some())
                && let Some(pin) = &mut instance.edit().pin
            {
                pin.inherited = None;
            }
        }
    }

    /// Returns whether a task of the instance must end before the next one starts: it has a volume that the next one
    /// needs, it is a system job's, or the job says so.
    pub(crate) fn has_exclusive_task(&self, key: Key, spec: &Spec) -> bool {
        let wanted = spec.volume_ids(key.index);
        let mut tasks = self.instances.get(&key).into_iter().flat_map(|instance| &instance.tasks);
        tasks.any(|task| {
            spec.kind == Kind::System
                || self.must_run_alone(task, spec)
                || task.volumes.iter().any(|id| wanted.contains(id))
        })
    }

    fn offer_of_pin(&self, offers: &Offers, spec: &Spec, index: u32, pin: &Pin) -> Option<usize> {
        if let Some(position) = offers.position(&pin.agent, &spec.role) {
            return Some(position);
        }
        // An agent keeps its volumes when it registers with a new ID. After a release, they could be the released ones,
        // because a hostname can pass to another machine.
        if self.released(index).is_some() {
            return None;
        }
        let is_same_host =
            |offered: &Offered| offered.hostname == pin.hostname && has_local_volume(offered, spec, index);
        offers.to_role(&spec.role).find(|(_, offered)| is_same_host(offered)).map(|(position, _)| position)
    }
}

/// Looks up the local volumes of an instance in the inventory.
pub(crate) fn home(inventory: &Inventory, spec: &Spec, index: u32) -> Home {
    let wanted: Vec<_> = spec.local_volume_ids(index).collect();
    let prefix = format!("{}.{index}.", spec.name);
    let mut holders = BTreeSet::new();
    let mut others = BTreeSet::new();
    for (id, agent) in inventory.volumes_with_prefix(&spec.role, &prefix) {
        if wanted.iter().any(|wanted| wanted == id) {
            holders.insert(agent);
        } else {
            others.insert(agent);
        }
    }
    others.extend(inventory.agents_with_inherited_volumes(&prefix));
    let hostnames =
        |agents: &BTreeSet<&str>| agents.iter().map(|id| inventory.hostname(id).to_owned()).collect();
    match holders.first() {
        Some(_) if holders.len() > 1 => Home::Ambiguous(hostnames(&holders)),
        Some(agent) => Home::Agent((*agent).to_owned()),
        None if !others.is_empty() => Home::OtherVolumes(hostnames(&others)),
        None if inventory.may_lack_inherited_volumes() => Home::PossiblyAbsent,
        None => Home::Nowhere,
    }
}

/// Returns the offers of the agents that have a volume of a released instance, or may have one. Every such volume is
/// stale, also one with another path or role, which a later version may name again.
fn offers_with_released_volumes(
    placement: &Placement<'_>,
    spec: &Spec,
    index: u32,
    step: &mut Step,
) -> BTreeSet<usize> {
    let Placement { offers, inventory, .. } = placement;
    let prefix = format!("{}.{index}.", spec.name);
    let holders = inventory.agents_with_volumes(&prefix);
    let mut stale = BTreeSet::new();
    for (position, offered) in offers.to_role(&spec.role) {
        if offered.available.has_volume_with_prefix(&prefix) {
            stale.insert(position);
        } else if inventory.agent(&offered.agent).is_none() && !inventory.is_unsupported() {
            step.needs_agents = true;
            stale.insert(position);
        } else if holders.contains(&offered.agent.as_str()) {
            // An offer lacks a volume while a task uses it, as the old one does if it returns with its agent.
            inventory.poll(RELEASED_VOLUME_POLL_INTERVAL, step);
            stale.insert(position);
        }
    }
    stale
}

/// Returns where an instance may create its local volumes: beside its named ones, if it has any.
fn new_home(offers: &Offers, spec: &Spec, index: u32, stale: BTreeSet<usize>) -> Option<Target> {
    if spec.persistent_volumes().all(|volume| volume.is_local()) {
        return Some(Target::AnyExcept(stale));
    }
    offer_of_named_volume(offers, spec, index)
        .filter(|position| !stale.contains(position))
        .map(Target::Required)
}

fn offer_of_named_volume(offers: &Offers, spec: &Spec, index: u32) -> Option<usize> {
    let named = spec.persistent_volumes().find(|volume| !volume.is_local())?;
    let id = named.persistence_id(&spec.name, index);
    offers
        .to_role(&spec.role)
        .find(|(_, offered)| offered.available.has_volume(&id))
        .map(|(position, _)| position)
}

fn has_local_volume(offered: &Offered, spec: &Spec, index: u32) -> bool {
    spec.local_volume_ids(index).any(|id| offered.available.has_volume(&id))
}
