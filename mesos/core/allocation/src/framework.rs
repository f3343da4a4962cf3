//! The allocator's per-framework state.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use mesos_api::v1::framework_info::capability::Type as Capability;
use mesos_api::v1::{FrameworkId, FrameworkInfo};
use mesos_resources::Quantities;
use mesos_resources::Resources;
use stout::Time;

use crate::agent::Agent;
use crate::filter::OfferFilter;
use crate::minimum::minimums_of;
use crate::table::ConstraintKey;
use crate::table::{AgentKey, RoleKey};

#[derive(Debug)]
pub(crate) struct Framework {
    pub(crate) id: FrameworkId,
    /// The framework's position in ID order, used to break ties.
    pub(crate) ordinal: u64,
    pub(crate) added: Time,
    pub(crate) offered: Option<Time>,
    pub(crate) active: bool,
    /// The roles that the framework is subscribed to.
    pub(crate) roles: BTreeSet<String>,
    pub(crate) suppressed: BTreeSet<String>,
    /// The roles that track the framework: those it is subscribed to, and those in which it still holds
    /// resources.
    pub(crate) member_of: BTreeSet<RoleKey>,
    /// The roles in which the framework wants offers, sorted by name.
    pub(crate) wanted: Vec<RoleKey>,
    pub(crate) capabilities: Capabilities,
    /// The minimum resources of an offer, for the roles that override the default.
    pub(crate) minimums: BTreeMap<String, Vec<Quantities>>,
    /// The offer constraints, by role.
    pub(crate) constraints: BTreeMap<String, ConstraintKey>,
    pub(crate) offer_filters: HashMap<(AgentKey, RoleKey), Vec<OfferFilter>>,
    /// The numbers of the framework's inverse offer filters, by agent.
    pub(crate) inverse_offer_filters: BTreeMap<AgentKey, BTreeSet<u64>>,
}

/// The capabilities that determine which resources a framework can be offered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Capabilities {
    pub(crate) revocable_resources: bool,
    pub(crate) gpu_resources: bool,
    pub(crate) shared_resources: bool,
    pub(crate) multi_role: bool,
    pub(crate) reservation_refinement: bool,
    pub(crate) region_aware: bool,
}

impl Capabilities {
    fn of(info: &FrameworkInfo) -> Self {
        let mut all = Self::default();
        for capability in &info.capabilities {
            match capability.r#type() {
                Capability::RevocableResources => all.revocable_resources = true,
                Capability::GpuResources => all.gpu_resources = true,
                Capability::SharedResources => all.shared_resources = true,
                Capability::MultiRole => all.multi_role = true,
                Capability::ReservationRefinement => all.reservation_refinement = true,
                Capability::RegionAware => all.region_aware = true,
                Capability::Unknown | Capability::TaskKillingState | Capability::PartitionAware => {}
            }
        }
        all
    }
}

impl Framework {
    pub(crate) fn new(id: FrameworkId, info: &FrameworkInfo, active: bool, added: Time) -> Self {
        let mut framework = Self {
            id,
            ordinal: 0,
            added,
            offered: None,
            active,
            roles: BTreeSet::new(),
            suppressed: BTreeSet::new(),
            member_of: BTreeSet::new(),
            wanted: Vec::new(),
            capabilities: Capabilities::default(),
            minimums: BTreeMap::new(),
            constraints: BTreeMap::new(),
            offer_filters: HashMap::new(),
            inverse_offer_filters: BTreeMap::new(),
        };
        framework.update(info);
        framework
    }

    /// Updates the capabilities, minimums and roles from `info`.
    pub(crate) fn update(&mut self, info: &FrameworkInfo) {
        self.capabilities = Capabilities::of(info);
        self.minimums = minimums_of(info);
        self.roles = mesos_resources::roles::of_framework(info).map(str::to_owned).collect();
    }

    /// Returns whether the framework wants offers in this role.
    pub(crate) fn wants(&self, role: &str) -> bool {
        self.active && self.roles.contains(role) && !self.suppressed.contains(role)
    }

    /// Returns whether one of the framework's filters covers all of `resources`.
    pub(crate) fn filters_out(&self, role: RoleKey, agent: AgentKey, resources: &Resources) -> bool {
        // Most frameworks have no filters, so check that first.
        !self.offer_filters.is_empty()
            && self.offer_filters.get(&(agent, role)).is_some_and(|offer_filters| {
                offer_filters.iter().any(|filter| filter.resources.contains(resources))
            })
    }

    /// Returns whether the framework's offer constraints in a role exclude an agent.
    pub(crate) fn excludes(&self, role: &str, agent: &Agent) -> bool {
        self.constraints.get(role).is_some_and(|key| agent.excluded_by.contains(*key))
    }

    pub(crate) fn clear_filters(&mut self) {
        self.offer_filters.clear();
        self.inverse_offer_filters.clear();
    }

    /// Removes the framework's filters for an agent, and returns the roles that had any.
    pub(crate) fn clear_agent_filters(&mut self, agent: AgentKey) -> Vec<RoleKey> {
        self.inverse_offer_filters.remove(&agent);
        let refused = |role: &RoleKey| self.offer_filters.remove(&(agent, *role)).is_some();
        self.member_of.iter().copied().filter(refused).collect()
    }
}
