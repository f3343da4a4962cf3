//! Volumes of an instance on another agent than its own, which no release explains.
//!
//! After a restore or the loss of the log, such an agent may arrive at any time, with or without a task. Either copy
//! can be the current one, so the instance keeps its task, and starts no other until the operator selects one.

use std::collections::BTreeSet;
use std::time::Duration;

use stout::Time;

use crate::header::Goal;
use crate::instance::Key;
use crate::inventory::{Inventory, Scope};
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::step::Step;

/// How often the agents are read for the first time after a takeover or a wait, and later.
const EARLY_POLL_INTERVAL: Duration = Duration::from_secs(5);
const EARLY_PERIOD: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct Watch {
    /// When the early period began, if the leader began with an outdated or empty log.
    pub(crate) early_since: Option<Time>,
    /// Whether any job had local volumes at the latest comparison.
    has_volumes: bool,
}

impl Watch {
    pub(crate) fn new(early_since: Option<Time>) -> Self {
        Self { early_since, has_volumes: false }
    }
}

impl Scheduler {
    pub(crate) fn find_duplicate_volumes(&mut self, now: Time) {
        self.volume_watch.has_volumes = false;
        for (name, job) in &mut self.state.jobs {
            if job.header.is_purged || !job.spec().has_local_volumes() {
                continue;
            }
            self.volume_watch.has_volumes = true;
            if job.find_duplicate_volumes(&self.inventory, &mut self.step) {
                self.agenda.wake(name, now);
                if self.state.identity.inherited_until > 0 {
                    // The agent may also have a task.
                    self.inventory.want(Scope::Everything);
                }
            }
        }
    }

    pub(crate) fn poll_for_duplicate_volumes(&mut self, step: &mut Step) {
        if !self.volume_watch.has_volumes {
            return;
        }
        let is_early = self.volume_watch.early_since.is_some_and(|since| step.now < since + EARLY_PERIOD);
        step.needs_agents = false;
        self.inventory.poll(if is_early { EARLY_POLL_INTERVAL } else { POLL_INTERVAL }, step);
        if step.needs_agents {
            self.inventory.want(Scope::Agents);
        }
    }
}

impl Job {
    /// Returns whether anything has changed.
    fn find_duplicate_volumes(&mut self, inventory: &Inventory, step: &mut Step) -> bool {
        let mut has_changed = false;
        let owners: Vec<Key> = self.instances.keys().copied().filter(|key| key.run == 0).collect();
        for key in owners {
            let found = self.hosts_with_duplicates(key.index, inventory);
            let Some(owner) = self.instances.get_mut(&key).filter(|owner| owner.duplicates_on != found)
            else {
                continue;
            };
            let is_news = !found.is_subset(&owner.duplicates_on);
            owner.edit().duplicates_on = found;
            has_changed = true;
            if let Some(problem) = self.describe_duplicates(key.index).filter(|_| is_news) {
                step.warn(format!("job '{}', instance {}: {problem}", self.spec().name, key.index));
            }
        }
        has_changed
    }

    fn hosts_with_duplicates(&self, index: u32, inventory: &Inventory) -> BTreeSet<String> {
        let owner = self.instances.get(&Key::permanent(index));
        let Some((owner, pin)) = owner.zip(self.pin(index)) else { return BTreeSet::new() };
        let spec = self.spec();
        let wanted = spec.volume_ids(index);
        let prefix = format!("{}.{index}.", spec.name);
        let holders = inventory.volumes_with_prefix(&spec.role, &prefix);
        let holders = holders.filter(|(id, agent)| *agent != pin.agent && wanted.iter().any(|it| it == id));
        let present = holders.map(|(_, agent)| inventory.hostname(agent));
        // The doubt remains while an agent is absent.
        let is_absent = |host: &&str| inventory.agents().all(|(_, agent)| agent.hostname != *host);
        let absent = owner.duplicates_on.iter().map(String::as_str).filter(is_absent);
        let is_unexplained = |host: &&str| *host != pin.hostname && !owner.released.contains(*host);
        present.chain(absent).filter(is_unexplained).map(str::to_owned).collect()
    }

    /// Returns the hostnames of the agents with duplicates of the volumes of an instance that should run.
    pub(crate) fn duplicate_hosts(&self, index: u32) -> impl Iterator<Item = &String> {
        let owner = self.instances.get(&Key::permanent(index));
        let is_wanted = self.header.goal == Goal::Run && index < self.spec().count;
        owner.filter(|_| is_wanted).into_iter().flat_map(|owner| &owner.duplicates_on)
    }

    /// Returns the indexes of the instances that have such duplicates.
    pub(crate) fn instances_with_duplicates(&self) -> impl Iterator<Item = u32> {
        let indexes = self.instances.keys().filter(|key| key.run == 0).map(|key| key.index);
        indexes.filter(|index| self.duplicate_hosts(*index).next().is_some())
    }

    pub(crate) fn describe_duplicates(&self, index: u32) -> Option<String> {
        let hosts: Vec<_> = self.duplicate_hosts(index).map(String::as_str).collect();
        let own = &self.pin(index).filter(|_| !hosts.is_empty())?.hostname;
        Some(format!(
            "its volumes are on {own}, but also on {}, whose data may be newer; no new task starts until you select \
             the data to keep with 'mesos job pin {} {index} AGENT'",
            hosts.join(", "),
            self.spec().name
        ))
    }
}
