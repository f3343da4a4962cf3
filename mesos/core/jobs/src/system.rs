//! Gives a system job one instance for each matching agent. `service` then keeps them running.
//!
//! Offers do not show an agent that is full, or that has gone, so the instances follow the inventory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::events::StopReason;
use crate::header::Goal;
use crate::instance::{Key, Wait};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::step::Step;

/// How long a new agent can go unnoticed.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

impl Job {
    /// Returns whether the instances reflect the agents that existed when the rollout began.
    pub(crate) fn assign_agents(&mut self, inventory: &Inventory, step: &mut Step) -> bool {
        if self.header.goal != Goal::Run {
            self.remove_instances(|_| true);
            return true;
        }
        let is_current = inventory.is_current(self.rollout_began, step.now) && !inventory.is_unsupported();
        step.needs_agents |= !is_current && !inventory.is_unsupported();
        inventory.poll(POLL_INTERVAL, step);
        if is_current {
            let mut assigned = self.review_assignments(inventory, step);
            self.add_new_agents(inventory, &mut assigned);
        }
        is_current
    }

    /// Returns the agents that keep their instances.
    fn review_assignments(&mut self, inventory: &Inventory, step: &mut Step) -> BTreeSet<String> {
        let spec = Arc::clone(self.spec());
        let mut assigned = BTreeSet::new();
        for instance in self.instances.values_mut() {
            let Some(id) = instance.agent.clone() else { continue };
            let agent = inventory.agent(&id);
            let is_inactive = agent.is_none_or(|agent| !agent.is_active);
            let is_empty = instance.tasks.is_empty() && !instance.awaits_missing_task();
            // The end of a task can be the first news from an agent that has returned, and the rollout must not miss it.
            let needs_check = is_inactive && is_empty && self.header.rollout.state.is_active();
            instance.empty_since = needs_check.then(|| instance.empty_since.unwrap_or(step.now));
            let may_be_back =
                instance.empty_since.is_some_and(|since| !inventory.is_current(since, step.now));
            step.needs_agents |= may_be_back;
            instance.is_on_hold = is_inactive && !may_be_back;
            let is_excluded = agent.is_some_and(|agent| agent.attributes.group(&spec).is_err());
            let is_abandoned = instance.is_on_hold && is_empty;
            // Adoption can combine the instances of different logs.
            instance.stop(|task| task.agent != id, StopReason::Duplicate, step);
            if is_excluded || is_abandoned || !assigned.insert(id) {
                instance.edit().agent = None;
            } else if instance.is_on_hold {
                instance.wait = Wait::Nothing;
            }
        }
        let unassigned = self.instances.iter().filter(|(_, instance)| instance.agent.is_none());
        let unassigned: BTreeSet<_> = unassigned.map(|(key, _)| *key).collect();
        self.remove_instances(|key| unassigned.contains(&key));
        assigned
    }

    fn add_new_agents(&mut self, inventory: &Inventory, assigned: &mut BTreeSet<String>) {
        // A task that is still stopping counts too.
        assigned.extend(self.tasks().map(|task| task.agent.clone()));
        let mut index = 0;
        for (id, agent) in inventory.agents() {
            if !agent.is_active || assigned.contains(id) || agent.attributes.group(self.spec()).is_err() {
                continue;
            }
            while self.instances.contains_key(&Key::permanent(index)) {
                index += 1;
            }
            self.instances.get_or_add(Key::permanent(index)).edit().agent = Some(id.clone());
        }
    }
}
