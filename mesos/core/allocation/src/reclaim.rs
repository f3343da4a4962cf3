//! Takes back the offers that one framework holds while others want them.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::v1::{AgentId, FrameworkId};
use mesos_resources::{Resource, Resources};
use stout::Time;

use crate::Allocation;
use crate::framework::Framework;
use crate::minimum::is_allocatable;
use crate::table::{AgentKey, FrameworkKey, RoleKey};

/// The most turns of other frameworks that a holder waits for.
const TURNS_MAX: u32 = 16;

impl Allocation {
    /// Returns the agents of the offers that other frameworks want, and withholds them from the holder for one
    /// `turn` for each of those frameworks. With less, two holders could pass an agent back and forth.
    pub(crate) fn reclaim(
        &mut self,
        holder: &FrameworkId,
        offers: Vec<(AgentId, Resources)>,
        turn: Duration,
        now: Time,
    ) -> BTreeSet<AgentId> {
        let mut reclaimed = BTreeSet::new();
        let Some(holder) = self.frameworks.key(holder) else { return reclaimed };
        for (id, mut resources) in offers {
            let Some(agent) = self.agents.key(&id) else { continue };
            resources.unallocate();
            let others = self.wanting_offers.iter().filter(|other| **other != holder);
            let rivals = others
                .filter_map(|other| self.frameworks.get(*other))
                .filter(|other| other.wanted.iter().any(|role| self.wants(other, *role, agent, &resources)));
            let turns = rivals.zip(1..=TURNS_MAX).map(|(_, count)| count).last();
            if let Some(turns) = turns {
                self.withhold(holder, agent, now + turn.saturating_mul(turns));
                reclaimed.insert(id);
            }
        }
        reclaimed
    }

    /// Returns whether a framework can use some of `resources` in a role, and has not declined them.
    fn wants(&self, framework: &Framework, role: RoleKey, agent: AgentKey, resources: &Resources) -> bool {
        let (Some(row), Some(entry)) = (self.roles.get(role), self.agents.get(agent)) else { return false };
        let is_usable = |one: &&Resource| {
            one.is_reservable_to(&row.name)
                && (!one.is_revocable() || framework.capabilities.revocable_resources)
        };
        let usable: Resources = resources.iter().filter(is_usable).cloned().collect();
        self.fits(entry, framework, &row.name)
            && is_allocatable(self.minimum_for(framework, &row.name), &usable)
            && !framework.filters_out(role, agent, &usable)
    }

    /// Filters the whole agent in every role. A filter for just the offer would not cover it together with
    /// resources that are freed later.
    fn withhold(&mut self, framework: FrameworkKey, agent: AgentKey, until: Time) {
        let (Some(row), Some(entry)) = (self.frameworks.get(framework), self.agents.get(agent)) else {
            return;
        };
        let (roles, total) = (row.roles.clone(), entry.total().clone());
        for role in &roles {
            self.add_filter(framework, role, agent, total.clone(), until);
        }
    }
}
