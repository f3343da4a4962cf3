//! Handles framework-related inputs.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo};
use mesos_resources::Resources;
use stout::Time;

use crate::Allocation;
use crate::Constraints;
use crate::framework::Framework;
use crate::ranking;
use crate::table::{AgentKey, FrameworkKey, RoleKey};

impl Allocation {
    pub(crate) fn add_framework(
        &mut self,
        id: FrameworkId,
        info: &FrameworkInfo,
        used: &BTreeMap<AgentId, Resources>,
        active: bool,
        suppressed: BTreeSet<String>,
        now: Time,
    ) {
        self.remove_framework(&id);
        let mut framework = Framework::new(id.clone(), info, active, now);
        framework.suppressed = suppressed;
        framework.ordinal = self.ordinal(&id);
        let key = self.frameworks.insert(id.clone(), framework);
        self.frameworks_in_order.insert(id, key);
        self.refresh_minimum(key);
        self.refresh_roles(key);
        for (agent, resources) in used {
            // The agent already counts these resources as allocated.
            if let Some(agent) = self.agents.key(agent) {
                self.charge(agent, key, resources);
            }
        }
        if active {
            self.dirty_agents.mark_all_dirty();
            self.schedule_all();
        }
    }

    pub(crate) fn remove_framework(&mut self, id: &FrameworkId) {
        let Some(key) = self.frameworks_in_order.remove(id) else { return };
        self.set_constraints(id, Constraints::default());
        let Some(framework) = self.frameworks.remove(id) else { return };
        self.refresh_minimum(key);
        self.wanting_offers.remove(&key);
        for role in framework.member_of {
            let member = self.roles.get(role).and_then(|role| role.member(key));
            let held = member.map(|member| member.held().clone()).unwrap_or_default();
            for (agent, resources) in held {
                self.release_in(role, agent, key, &resources);
            }
            self.roles.leave(role, key);
        }
    }

    /// Returns the ordinal for a new framework, renumbering all frameworks if there is no gap for it.
    fn ordinal(&mut self, id: &FrameworkId) -> u64 {
        let before = self.frameworks_in_order.range(..id).next_back().map(|(_, key)| *key);
        let after = self.frameworks_in_order.range(id..).next().map(|(_, key)| *key);
        let ordinal_of = |key: Option<FrameworkKey>| Some(self.frameworks.get(key?)?.ordinal);
        if let Some(ordinal) = ranking::between(ordinal_of(before), ordinal_of(after)) {
            return ordinal;
        }
        let mut ordinals = ranking::spread(self.frameworks.len() + 1);
        let mut new_ordinal = if before.is_none() { ordinals.next() } else { None };
        for key in self.frameworks_in_order.values().copied() {
            let Some(ordinal) = ordinals.next() else { continue };
            let Some(framework) = self.frameworks.get_mut(key) else { continue };
            framework.ordinal = ordinal;
            framework.member_of.iter().for_each(|role| self.roles.set_ordinal(*role, key, ordinal));
            if before == Some(key) {
                new_ordinal = ordinals.next();
            }
        }
        new_ordinal.unwrap_or_default()
    }

    pub(crate) fn activate_framework(&mut self, id: &FrameworkId) {
        let Some(key) = self.frameworks.key(id) else { return };
        if let Some(framework) = self.frameworks.get_mut(key) {
            framework.active = true;
        }
        self.refresh_roles(key);
        self.dirty_agents.mark_all_dirty();
        self.schedule_all();
    }

    pub(crate) fn deactivate_framework(&mut self, id: &FrameworkId) {
        let Some(key) = self.frameworks.key(id) else { return };
        if let Some(framework) = self.frameworks.get_mut(key) {
            framework.active = false;
            framework.clear_filters();
        }
        self.refresh_roles(key);
    }

    pub(crate) fn update_framework(
        &mut self,
        id: &FrameworkId,
        info: &FrameworkInfo,
        suppressed: BTreeSet<String>,
    ) {
        let Some(key) = self.frameworks.key(id) else { return };
        if let Some(framework) = self.frameworks.get_mut(key) {
            framework.update(info);
            let revived = framework.suppressed.difference(&suppressed);
            let revived: BTreeSet<_> = revived.filter_map(|role| self.roles.key(role)).collect();
            framework.offer_filters.retain(|(_, role), _| !revived.contains(role));
            framework.suppressed = suppressed;
        }
        self.refresh_minimum(key);
        self.refresh_roles(key);
        self.dirty_agents.mark_all_dirty();
    }

    pub(crate) fn suppress(&mut self, id: &FrameworkId, roles: BTreeSet<String>) {
        let Some(key) = self.frameworks.key(id) else { return };
        if let Some(framework) = self.frameworks.get_mut(key) {
            let roles = if roles.is_empty() { framework.roles.clone() } else { roles };
            framework.suppressed.extend(roles);
        }
        self.refresh_roles(key);
    }

    pub(crate) fn revive(&mut self, id: &FrameworkId, roles: BTreeSet<String>) {
        let Some(key) = self.frameworks.key(id) else { return };
        if let Some(framework) = self.frameworks.get_mut(key) {
            // Reviving one role removes the filters in all roles.
            framework.clear_filters();
            if roles.is_empty() {
                framework.suppressed.clear();
            } else {
                framework.suppressed.retain(|role| !roles.contains(role));
            }
        }
        self.refresh_roles(key);
        self.dirty_agents.mark_all_dirty();
        self.schedule_all();
    }

    /// Updates a framework's role memberships to match its subscriptions, suppressed roles and allocations.
    pub(crate) fn refresh_roles(&mut self, key: FrameworkKey) {
        let Some(framework) = self.frameworks.get_mut(key) else { return };
        let roles = &framework.roles;
        framework.suppressed.retain(|role| roles.contains(role));
        framework.wanted.clear();
        for name in &framework.roles {
            let role = self.roles.join(name, key, framework.ordinal);
            framework.member_of.insert(role);
            if framework.wants(name) {
                framework.wanted.push(role);
            }
        }
        if framework.wanted.is_empty() {
            self.wanting_offers.remove(&key);
        } else {
            self.wanting_offers.insert(key);
        }
        let mut left = Vec::new();
        for role in &framework.member_of {
            let Some(name) = self.roles.get(*role).map(|role| role.name.clone()) else { continue };
            self.roles.set_active(*role, key, framework.wants(&name));
            if !framework.roles.contains(&*name) {
                framework.offer_filters.retain(|(_, refused), _| refused != role);
                if self.roles.is_idle(*role, key) {
                    left.push(*role);
                }
            }
        }
        for role in left {
            framework.member_of.remove(&role);
            self.roles.leave(role, key);
        }
    }

    /// Charges resources to their allocation roles.
    pub(crate) fn charge(&mut self, agent: AgentKey, key: FrameworkKey, resources: &Resources) {
        for (name, resources) in resources.allocations() {
            let Some(framework) = self.frameworks.get_mut(key) else { return };
            // The framework may hold resources in a role that it has since left.
            let role = self.roles.join(name, key, framework.ordinal);
            framework.member_of.insert(role);
            self.charge_in(role, agent, key, &resources);
        }
    }

    /// Charges resources to one role.
    pub(crate) fn charge_in(
        &mut self,
        role: RoleKey,
        agent: AgentKey,
        framework: FrameworkKey,
        resources: &Resources,
    ) {
        self.roles.charge(role, framework, agent, resources);
        if let Some(agent) = self.agents.get_mut(agent) {
            agent.set_holder(role, framework, true);
        }
    }

    /// Releases resources from their allocation roles.
    pub(crate) fn release(&mut self, agent: AgentKey, key: FrameworkKey, resources: &Resources) {
        for (name, resources) in resources.allocations() {
            let Some(role) = self.roles.key(name) else { continue };
            self.release_in(role, agent, key, &resources);
            let Some(framework) = self.frameworks.get_mut(key) else { return };
            if !framework.roles.contains(name) && self.roles.is_idle(role, key) {
                framework.member_of.remove(&role);
                self.roles.leave(role, key);
            }
        }
    }

    /// Releases resources from one role.
    fn release_in(&mut self, role: RoleKey, agent: AgentKey, framework: FrameworkKey, resources: &Resources) {
        if self.roles.release(role, framework, agent, resources)
            && let Some(agent) = self.agents.get_mut(agent)
        {
            agent.set_holder(role, framework, false);
        }
    }
}
