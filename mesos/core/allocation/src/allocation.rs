//! The allocator's state and entry points.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::v1::{AgentId, FrameworkId};
use mesos_resources::{Quantities, Resources, Scalar};
use stout::Time;

use crate::agent::Agent;
use crate::constraints::RoleConstraints;
use crate::dirty::DirtyAgents;
use crate::filter::Expiries;
use crate::framework::Framework;
use crate::ledger::Ledger;
use crate::mutation::Mutations;
use crate::quotas::Quota;
use crate::random::Random;
use crate::role::Role;
use crate::roles::Roles;
use crate::table::{AgentKey, FrameworkKey, Table};
use crate::table::{ConstraintKey, Slab};
use crate::{Input, Options, Output};

/// The allocator's state machine, which decides which resources to offer to which frameworks.
///
/// [`Allocation::apply`] handles one input and runs an allocation if the input requires one. To batch queued
/// inputs, call [`Allocation::accept`] for each and then [`Allocation::run`] once. That single run covers all
/// affected agents.
#[derive(Debug)]
pub struct Allocation {
    pub(crate) options: Options,
    /// Resource names that are excluded from fair sharing.
    pub(crate) excluded: Quantities,
    pub(crate) random: Random,
    pub(crate) agents: Table<AgentId, AgentKey, Agent>,
    pub(crate) frameworks: Table<FrameworkId, FrameworkKey, Framework>,
    /// The frameworks sorted by ID, which breaks ties between equal shares.
    pub(crate) frameworks_in_order: BTreeMap<FrameworkId, FrameworkKey>,
    /// The frameworks that want offers in at least one role.
    pub(crate) wanting_offers: BTreeSet<FrameworkKey>,
    /// The frameworks that accept smaller offers than the default minimum.
    pub(crate) below_default_minimum: BTreeSet<FrameworkKey>,
    pub(crate) constraints: Slab<ConstraintKey, Arc<RoleConstraints>>,
    pub(crate) roles: Roles,
    /// The total resources of the most recently added agent. Agents with the same total share this value's
    /// memory.
    pub(crate) latest_total: Resources,
    pub(crate) ledger: Ledger,
    pub(crate) dirty_agents: DirtyAgents,
    /// The agents with scheduled maintenance.
    pub(crate) in_maintenance: BTreeSet<AgentKey>,
    /// The hostnames whose agents may be offered. `None` allows all agents.
    pub(crate) whitelist: Option<BTreeSet<String>>,
    pub(crate) expiries: Expiries,
    pub(crate) recovery_pause: Option<RecoveryPause>,
    /// Whether an allocation run is due.
    pub(crate) due: bool,
    /// Whether the due run is a periodic one.
    pub(crate) periodic: bool,
    pub(crate) runs: u64,
    pub(crate) mutations: Mutations,
}

/// Pauses offers while agents reregister after a master failover.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RecoveryPause {
    pub(crate) expected_agents: usize,
    pub(crate) until: Time,
}

/// The status of a role that has at least one framework.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RoleStatus<'a> {
    /// The role's name.
    pub name: &'a str,
    /// The role's unweighted dominant share of the cluster.
    pub dominant_share: f64,
    /// The number of active offer filters in the role.
    pub active_filters: usize,
}

impl Allocation {
    /// Creates an allocator with no frameworks or agents.
    pub fn new(options: Options) -> Self {
        let names = options.fair_sharing_excluded_resource_names.iter();
        Self {
            excluded: names.map(|name| (name.as_str(), Scalar::MAX)).collect(),
            random: Random::new(options.seed),
            options,
            agents: Table::new(),
            frameworks: Table::new(),
            frameworks_in_order: BTreeMap::new(),
            wanting_offers: BTreeSet::new(),
            below_default_minimum: BTreeSet::new(),
            constraints: Slab::new(),
            roles: Roles::new(),
            latest_total: Resources::new(),
            ledger: Ledger::default(),
            dirty_agents: DirtyAgents::default(),
            in_maintenance: BTreeSet::new(),
            whitelist: None,
            expiries: Expiries::default(),
            recovery_pause: None,
            due: false,
            periodic: false,
            runs: 0,
            mutations: Mutations::default(),
        }
    }

    /// Handles one input, runs an allocation if one is due, and appends the resulting outputs to `out`.
    pub fn apply(&mut self, input: Input, now: Time, out: &mut Vec<Output>) {
        self.accept(input, now, out);
        self.run(now, out);
    }

    /// Handles one input without running an allocation.
    pub fn accept(&mut self, input: Input, now: Time, out: &mut Vec<Output>) {
        match input {
            Input::AddFramework { id, info, used, active, suppressed_roles } => {
                self.add_framework(id, &info, &used, active, suppressed_roles, now);
            }
            Input::RemoveFramework(id) => self.remove_framework(&id),
            Input::ActivateFramework(id) => self.activate_framework(&id),
            Input::DeactivateFramework(id) => self.deactivate_framework(&id),
            Input::UpdateFramework { id, info, suppressed_roles } => {
                self.update_framework(&id, &info, suppressed_roles);
            }
            Input::SetConstraints { framework, constraints } => self.set_constraints(&framework, constraints),
            Input::AddAgent { id, info, capabilities, unavailability, total, used } => {
                self.add_agent(id, info, &capabilities, unavailability, total, &used);
            }
            Input::RemoveAgent(id) => self.remove_agent(&id),
            Input::ActivateAgent(id) => self.set_agent_active(&id, true),
            Input::DeactivateAgent(id) => self.set_agent_active(&id, false),
            Input::UpdateAgent { id, info, capabilities, total } => {
                self.update_agent(&id, info, capabilities.as_deref(), total);
            }
            Input::AddResourceProvider { agent, total, used } => {
                self.add_resource_provider(&agent, &total, &used)
            }
            Input::UpdateWhitelist(hosts) => {
                self.whitelist = hosts;
                self.dirty_agents.mark_all_dirty();
            }
            Input::RequestResources { .. } => {}
            Input::UpdateAllocation { framework, agent, offered, conversions } => {
                self.update_allocation(&framework, &agent, &offered, &conversions);
            }
            Input::UsedUp(agent) => {
                if let Some(agent) = self.agents.key(&agent).and_then(|key| self.agents.get_mut(key)) {
                    agent.round_robin.used();
                }
            }
            Input::UpdateAvailable { agent, token, operations } => {
                let result = self.update_available(&agent, &operations);
                out.push(Output::Available { token, result });
            }
            Input::UpdateUnavailability { agent, unavailability } => {
                self.update_unavailability(&agent, unavailability);
            }
            Input::UpdateInverseOffer { agent, framework, status, filters } => {
                self.update_inverse_offer(&agent, &framework, status, filters.as_ref(), now);
            }
            Input::GetInverseOfferStatuses { token } => {
                out.push(Output::InverseOfferStatuses { token, statuses: self.inverse_offer_statuses() });
            }
            Input::RecoverResources { framework, resources, filters } => {
                let framework = self.frameworks.key(&framework);
                for (agent, resources) in resources {
                    self.recover_resources(framework, &agent, &resources, filters.as_ref(), now);
                }
            }
            Input::OffersOverdue { framework, offers, turn } => {
                let agents = self.reclaim(&framework, offers, turn, now);
                if !agents.is_empty() {
                    out.push(Output::Rescind { framework, agents });
                }
            }
            Input::Suppress { framework, roles } => self.suppress(&framework, roles),
            Input::Revive { framework, roles } => self.revive(&framework, roles),
            Input::SetQuota { role, quota } => self.set_quota(&role, Some(quota)),
            Input::RemoveQuota(role) => self.set_quota(&role, None),
            Input::UpdateWeights(weights) => self.update_weights(&weights),
            Input::Recover { expected_agents, quotas } => self.recover(expected_agents, quotas, now),
            Input::Tick => self.tick(now),
        }
    }

    /// Returns whether an input since the last run requires a new run.
    pub fn is_run_due(&self) -> bool {
        self.due
    }

    /// Returns the number of allocation runs so far.
    pub fn runs(&self) -> u64 {
        self.runs
    }

    /// Returns the total scalar resources of all agents.
    pub fn total(&self) -> &Quantities {
        self.ledger.total()
    }

    /// Returns the scalar resources that are offered or in use.
    pub fn allocated(&self) -> &Quantities {
        self.roles.allocated()
    }

    /// Returns the roles that have at least one framework.
    pub fn roles(&self) -> impl Iterator<Item = RoleStatus<'_>> {
        self.roles.iter().map(|(_, role)| self.status(role))
    }

    /// Returns a role's status, or `None` if it has no frameworks.
    pub fn role(&self, name: &str) -> Option<RoleStatus<'_>> {
        Some(self.status(self.roles.get(self.roles.key(name)?)?))
    }

    /// Returns the roles that gained their first framework or lost their last one since the previous call.
    pub fn take_changed_roles(&mut self) -> BTreeSet<Arc<str>> {
        self.roles.take_changed()
    }

    fn status<'a>(&'a self, role: &'a Role) -> RoleStatus<'a> {
        RoleStatus {
            name: &role.name,
            dominant_share: self.roles.tree.dominant_share(role.leaf),
            active_filters: role.offer_filters.get(),
        }
    }

    /// Returns each role that has a quota, with the quota and the amounts counted against it.
    pub fn quotas(&self) -> impl Iterator<Item = (&str, &Quota, Quantities)> {
        self.roles
            .quotas
            .iter()
            .filter_map(|(role, _)| self.quota(role).map(|(quota, has)| (role, quota, has)))
    }

    /// Returns a role's quota and the amounts counted against it.
    pub fn quota(&self, role: &str) -> Option<(&Quota, Quantities)> {
        let quota = self.roles.quotas.get(role)?;
        if quota.limits.is_some() {
            return Some((quota, self.roles.charged_below(role, &self.ledger)));
        }
        let has = self.roles.key(role).and_then(|role| self.roles.get(role));
        Some((quota, has.map(|role| role.non_revocable().clone()).unwrap_or_default()))
    }

    /// Returns the amounts that are offered to, used by or reserved for a role and its descendants.
    pub fn consumed(&self, role: &str) -> Quantities {
        self.roles.charged_below(role, &self.ledger)
    }

    /// Disables a fix, for mutation tests.
    #[doc(hidden)]
    #[cfg(test)]
    pub fn turn_off(&mut self, fix: crate::Fix) {
        self.mutations.turn_off(fix);
    }

    /// Makes runs visit agents in insertion order. A new agent takes the slot of a removed one.
    #[doc(hidden)]
    #[cfg(test)]
    pub fn disable_shuffling(&mut self) {
        self.mutations.disable_shuffling();
    }

    fn tick(&mut self, now: Time) {
        if self.recovery_pause.is_some_and(|recovery_pause| recovery_pause.until <= now) {
            self.recovery_pause = None;
        }
        self.schedule_all();
        self.periodic = true;
    }

    /// Schedules a full run over all agents.
    pub(crate) fn schedule_all(&mut self) {
        if self.recovery_pause.is_some() {
            return;
        }
        self.due = true;
        self.dirty_agents.schedule_all();
    }

    /// Schedules a run over one agent.
    pub(crate) fn schedule(&mut self, key: AgentKey) {
        if self.recovery_pause.is_some() {
            return;
        }
        self.due = true;
        if let Some(agent) = self.agents.get_mut(key) {
            self.dirty_agents.schedule(key, agent);
        }
    }

    /// Marks an agent as dirty, so that runs visit it again.
    pub(crate) fn mark_dirty(&mut self, key: AgentKey) {
        if let Some(agent) = self.agents.get_mut(key) {
            self.dirty_agents.mark_dirty(key, agent);
        }
    }
}
