//! Handles agent-related inputs.

use std::collections::BTreeMap;

use mesos_api::v1::{AgentId, AgentInfo, FrameworkId, Unavailability, agent_info};
use mesos_resources::Resources;

use crate::Allocation;
use crate::agent::{Agent, Capabilities, Maintenance};
use crate::ledger::Ledger;
use crate::roles::without;
use crate::table::AgentKey;

impl Allocation {
    pub(crate) fn add_agent(
        &mut self,
        id: AgentId,
        info: AgentInfo,
        capabilities: &[agent_info::Capability],
        unavailability: Option<Unavailability>,
        mut total: Resources,
        used: &BTreeMap<FrameworkId, Resources>,
    ) {
        self.remove_agent(&id);
        let mut agent = Agent::new(id.clone(), info, Capabilities::of(capabilities));
        agent.maintenance = unavailability.map(Maintenance::new);
        let in_maintenance = agent.maintenance.is_some();
        // An agent may report resources with an allocation role. Subtraction would never match those.
        total.unallocate();
        if !total.is_like(&self.latest_total) {
            self.latest_total = total;
        }
        agent.set_total(self.latest_total.clone());
        if !used.is_empty() {
            agent.allocate(&used.values().fold(Resources::new(), |sum, resources| sum + resources));
        }
        self.ledger.add(&agent);
        let key = self.agents.insert(id, agent);
        self.refresh_exclusions(key);
        if in_maintenance {
            self.in_maintenance.insert(key);
        }
        self.reservations_changed(key);
        self.refresh_total();
        self.mark_dirty(key);
        self.charge_all(key, used);
        if self
            .recovery_pause
            .is_some_and(|recovery_pause| self.agents.len() >= recovery_pause.expected_agents)
        {
            self.recovery_pause = None;
        }
        self.schedule(key);
    }

    /// Removes an agent and releases everything that frameworks hold on it, so the caller may recover those
    /// resources before, after or not at all.
    pub(crate) fn remove_agent(&mut self, id: &AgentId) {
        let Some(key) = self.agents.key(id) else { return };
        let holders = self.agents.get(key).map(|agent| agent.holders.clone()).unwrap_or_default();
        for (role, framework) in holders {
            let member = self.roles.get(role).and_then(|role| role.member(framework));
            let held = member.and_then(|member| member.held().get(&key)).cloned().unwrap_or_default();
            self.release(key, framework, &held);
        }
        for (_, framework) in self.frameworks.iter_mut() {
            framework.clear_agent_filters(key);
        }
        self.in_maintenance.remove(&key);
        self.reservations_changed(key);
        let saturated = self.ledger.is_saturated();
        if let Some(agent) = self.agents.remove(id) {
            self.ledger.remove(&agent);
            if saturated {
                self.ledger = Ledger::default();
                self.agents.iter().for_each(|(_, agent)| self.ledger.add(agent));
            }
            self.refresh_total();
        }
    }

    /// Marks the quotas of the roles with reservations on the agent for recomputation.
    fn reservations_changed(&mut self, key: AgentKey) {
        let Some(agent) = self.agents.get(key) else { return };
        agent.reservations().keys().for_each(|role| self.roles.quotas.touch(role));
    }

    pub(crate) fn set_agent_active(&mut self, id: &AgentId, active: bool) {
        if let Some(agent) = self.agents.key(id).and_then(|key| self.agents.get_mut(key)) {
            agent.active = active;
        }
        if let (true, Some(key)) = (active, self.agents.key(id)) {
            self.mark_dirty(key);
        }
    }

    pub(crate) fn update_agent(
        &mut self,
        id: &AgentId,
        info: AgentInfo,
        capabilities: Option<&[agent_info::Capability]>,
        total: Option<Resources>,
    ) {
        let Some(key) = self.agents.key(id) else { return };
        let Some(agent) = self.agents.get_mut(key) else { return };
        let mut changed = false;
        let attributes_changed = !agent.has_attributes(&info.attributes);
        if *agent.info != info {
            *agent.info = info;
            changed = true;
        }
        if let Some(capabilities) = capabilities.map(Capabilities::of)
            && agent.capabilities != capabilities
        {
            agent.capabilities = capabilities;
            changed = true;
        }
        if changed {
            self.refresh_exclusions(key);
        }
        if attributes_changed {
            self.clear_filters_for_agent(key);
        }
        if let Some(total) = total {
            changed |= self.set_agent_total(key, total);
        }
        if changed || attributes_changed {
            self.mark_dirty(key);
        }
        if changed {
            self.schedule(key);
        }
    }

    /// Removes all offer filters for an agent. Frameworks may have declined it because of its old attributes,
    /// so it is offered again, even in roles that they suppressed after declining it.
    fn clear_filters_for_agent(&mut self, agent: AgentKey) {
        let mut revived = Vec::new();
        for (key, framework) in self.frameworks.iter_mut() {
            for role in framework.clear_agent_filters(agent) {
                if let Some(role) = self.roles.get(role)
                    && framework.suppressed.remove(&*role.name)
                {
                    revived.push(key);
                }
            }
        }
        if !revived.is_empty() {
            self.dirty_agents.mark_all_dirty();
        }
        revived.into_iter().for_each(|framework| self.refresh_roles(framework));
    }

    pub(crate) fn add_resource_provider(
        &mut self,
        id: &AgentId,
        total: &Resources,
        used: &BTreeMap<FrameworkId, Resources>,
    ) {
        let Some(key) = self.agents.key(id) else { return };
        let Some(agent) = self.agents.get(key) else { return };
        let total = agent.total() + total;
        self.set_agent_total(key, total);
        self.with_free(key, |agent| used.values().for_each(|resources| agent.allocate(resources)));
        self.mark_dirty(key);
        self.charge_all(key, used);
    }

    pub(crate) fn update_unavailability(&mut self, id: &AgentId, unavailability: Option<Unavailability>) {
        let Some(key) = self.agents.key(id) else { return };
        for (_, framework) in self.frameworks.iter_mut() {
            framework.inverse_offer_filters.remove(&key);
        }
        if let Some(agent) = self.agents.get_mut(key) {
            agent.maintenance = unavailability.map(Maintenance::new);
        }
        if unavailability.is_some() {
            self.in_maintenance.insert(key);
        } else {
            self.in_maintenance.remove(&key);
        }
        self.schedule(key);
    }

    fn charge_all(&mut self, agent: AgentKey, used: &BTreeMap<FrameworkId, Resources>) {
        for (framework, resources) in used {
            // A framework that is not known yet reports its used resources when it is added.
            if let Some(framework) = self.frameworks.key(framework) {
                self.charge(agent, framework, resources);
            }
        }
    }

    /// Sets an agent's total resources and returns whether they changed.
    pub(crate) fn set_agent_total(&mut self, key: AgentKey, mut total: Resources) -> bool {
        total.unallocate();
        let Some(agent) = self.agents.get_mut(key) else { return false };
        if *agent.total() == total {
            return false;
        }
        self.ledger.remove(agent);
        agent.reservations().keys().for_each(|role| self.roles.quotas.touch(role));
        agent.set_total(total);
        agent.reservations().keys().for_each(|role| self.roles.quotas.touch(role));
        self.ledger.add(agent);
        self.refresh_total();
        self.roles.quotas.relax_limits();
        self.mark_dirty(key);
        true
    }

    /// Applies `change` to an agent's allocation and keeps the ledger's free totals in sync.
    pub(crate) fn with_free(&mut self, key: AgentKey, change: impl FnOnce(&mut Agent)) {
        let Some(agent) = self.agents.get_mut(key) else { return };
        self.ledger.remove_free(agent);
        change(agent);
        self.ledger.add_free(agent);
    }

    fn refresh_total(&mut self) {
        self.roles.tree.set_total(without(self.ledger.total(), &self.excluded));
    }
}
