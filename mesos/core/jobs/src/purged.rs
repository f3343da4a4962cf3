//! What remains of a purged job: the locations of its volumes, until they are destroyed, and its owner,
//! while the files of other jobs use its name.

use std::time::Duration;

use mesos_api::ext::v1::agent_directory::agent::State;
use stout::Time;

use crate::inventory::{Inventory, Scope};
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::state::{Entry, Record};
use crate::step::Step;

/// The number of purged jobs whose volumes are remembered.
const PURGED_JOBS_MAX: usize = 10_000;

/// The server must see that a volume is destroyed before its agent is retired. Both are likely soon after a purge.
const EARLY_PERIOD: Duration = Duration::from_mins(10);
const EARLY_POLL_INTERVAL: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(crate) struct Purged {
    /// When a job with volumes was last purged, or this leader took over. `None` if no such job remains.
    pub(crate) watched_since: Option<Time>,
    /// The purged jobs that differ from the log.
    changed: Vec<String>,
}

impl Purged {
    pub(crate) fn mark_changed(&mut self, name: &str) {
        self.changed.push(name.to_owned());
    }
}

impl Job {
    /// Forgets the agents that are known to have none of its volumes any more. Returns whether there were any.
    fn forget_destroyed_volumes(&mut self, inventory: &Inventory) -> bool {
        let spec = &self.header.current.spec;
        let mut has_forgotten = false;
        for (key, instance) in self.instances.iter_mut() {
            let prefix = format!("{}.{}.", spec.name, key.index);
            let is_destroyed = instance.pin.as_ref().is_some_and(|pin| {
                // An earlier version may have had another role.
                let mut holders = inventory.agents_with_volumes(&prefix).into_iter();
                if !instance.released.is_empty() {
                    // Without the pin, the volumes would count as released ones if they appear under a new ID.
                    return inventory.agent(&pin.agent).is_some() && holders.all(|agent| agent != pin.agent);
                }
                let is_host_known = match inventory.absent_agent(&pin.agent) {
                    Some(agent) => agent.state == State::Gone,
                    // It may have registered with a new ID.
                    None => inventory.agents().any(|(_, agent)| agent.hostname == pin.hostname),
                };
                is_host_known && holders.all(|agent| inventory.hostname(agent) != pin.hostname)
            });
            if is_destroyed {
                instance.edit().pin = None;
                has_forgotten = true;
            }
        }
        self.remove_instances(|_| true);
        has_forgotten
    }

    pub(crate) fn is_purged_with_volumes(&self) -> bool {
        self.header.is_purged && self.instances.values().any(|instance| instance.pin.is_some())
    }
}

impl Scheduler {
    /// Compares the purged jobs with an inventory that was requested at `read_at`.
    pub(crate) fn forget_destroyed_volumes(&mut self, read_at: Time) {
        // The log of a waiting server may name the wrong agents.
        let is_reliable = self.state.identity.wait.is_none() && !self.state.identity.is_backup;
        if !is_reliable || self.purged.watched_since.is_none_or(|since| read_at < since) {
            return;
        }
        for (name, job) in self.state.jobs.iter_mut().filter(|(_, job)| job.header.is_purged) {
            if job.forget_destroyed_volumes(&self.inventory) {
                self.purged.mark_changed(name);
            }
        }
        if !self.state.jobs.values().any(Job::is_purged_with_volumes) {
            self.purged.watched_since = None;
        }
    }

    /// Removes the purged jobs whose tasks have ended, except for the locations of their volumes.
    pub(crate) fn advance_purged_jobs(&mut self, advanced: &[String], entry: &mut Entry, step: &mut Step) {
        let mut changed = std::mem::take(&mut self.purged.changed);
        for name in advanced {
            let Some(job) = self.state.jobs.get_mut(name).filter(|job| job.is_ready_for_removal()) else {
                continue;
            };
            self.agenda.forget(name);
            self.launch_outages.forget(name);
            let identity = &mut self.state.identity;
            identity.purged_rollouts = identity.purged_rollouts.max(job.header.rollout.id);
            job.purge(step.now);
            if job.is_purged_with_volumes() {
                self.purged.watched_since = Some(step.now);
            }
            changed.push(name.clone());
        }
        if !changed.is_empty() {
            self.store_purged_jobs(changed, entry);
        }
        if let Some(since) = self.purged.watched_since {
            let interval = if step.now < since + EARLY_PERIOD { EARLY_POLL_INTERVAL } else { POLL_INTERVAL };
            step.needs_agents = false;
            self.inventory.poll(interval, step);
            if step.needs_agents {
                self.inventory.want(Scope::Agents);
            }
        }
    }

    fn store_purged_jobs(&mut self, changed: Vec<String>, entry: &mut Entry) {
        let mut forgotten = Vec::new();
        for name in changed {
            let is_referenced = self.is_referenced(&name);
            let purged = self.state.jobs.get_mut(&name).filter(|job| job.header.is_purged);
            if let Some(job) = purged.filter(|job| is_referenced || !job.instances.is_empty()) {
                entry.add_changes(&name, job);
            }
        }
        let empty =
            self.state.jobs.iter().filter(|(_, job)| job.header.is_purged && job.instances.is_empty());
        forgotten.extend(empty.map(|(name, _)| name).filter(|name| !self.is_referenced(name)).cloned());
        let remembered =
            self.state.jobs.iter().filter(|(_, job)| job.header.is_purged && !job.instances.is_empty());
        let mut by_age: Vec<_> = remembered.map(|(name, job)| (job.header.scheduled_until, name)).collect();
        by_age.sort_unstable();
        let surplus = by_age.len().saturating_sub(PURGED_JOBS_MAX);
        forgotten.extend(by_age.into_iter().take(surplus).map(|(_, name)| name.clone()));
        for name in forgotten {
            self.state.jobs.remove(&name);
            self.encoded_endpoints.remove(&name);
            entry.0.push(Record::Removed(name));
        }
    }
}
