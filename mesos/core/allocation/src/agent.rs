//! The allocator's per-agent state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::v1::agent_info::{self, capability::Type as Capability};
use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{AgentId, AgentInfo, Attribute, DomainInfo, FrameworkId, Unavailability};
use mesos_resources::{Quantities, Resource, Resources};

use crate::exclusions::ConstraintSet;
use crate::round_robin::RoundRobin;
use crate::table::{FrameworkKey, RoleKey};

#[derive(Debug)]
pub(crate) struct Agent {
    pub(crate) id: AgentId,
    /// Boxed because allocation runs iterate over many agents and rarely read it.
    pub(crate) info: Box<AgentInfo>,
    pub(crate) capabilities: Capabilities,
    pub(crate) active: bool,
    pub(crate) dirty_state: DirtyState,
    pub(crate) round_robin: RoundRobin,
    pub(crate) maintenance: Option<Maintenance>,
    /// The (role, framework) pairs that hold resources on this agent, sorted.
    pub(crate) holders: Vec<(RoleKey, FrameworkKey)>,
    /// The offer constraints that this agent does not satisfy.
    pub(crate) excluded_by: ConstraintSet,
    total: Resources,
    /// The allocated resources, with their allocation roles.
    allocated: Resources,
    /// The unallocated, non-shared resources.
    free: Resources,
    /// One copy of each shared resource. These can be offered while in use.
    shared: Resources,
    free_revocable: Quantities,
    /// Whether the allocation exceeds the total because the agent shrank.
    overallocated: bool,
    has_gpus: bool,
    reservations: BTreeMap<Arc<str>, Quantities>,
}

/// The state that determines whether allocation runs visit an agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DirtyState {
    /// Whether the next run visits the agent, even if it is not a full run.
    pub(crate) candidate: bool,
    /// Whether the agent is on the list that the next full run visits.
    pub(crate) listed: bool,
    /// Whether the agent is on the list of those that settled because quotas withheld resources.
    pub(crate) held: bool,
    /// The epoch in which a run found nothing to offer on the agent; see
    /// [`DirtyAgents`](crate::dirty::DirtyAgents).
    pub(crate) settled: Option<u64>,
}

/// The agent capabilities that affect allocation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Capabilities {
    pub(crate) multi_role: bool,
    pub(crate) hierarchical_role: bool,
}

impl Capabilities {
    pub(crate) fn of(capabilities: &[agent_info::Capability]) -> Self {
        let has = |wanted| capabilities.iter().any(|capability| capability.r#type() == wanted);
        Self { multi_role: has(Capability::MultiRole), hierarchical_role: has(Capability::HierarchicalRole) }
    }
}

/// An agent's scheduled maintenance.
#[derive(Debug)]
pub(crate) struct Maintenance {
    pub(crate) unavailability: Unavailability,
    /// The frameworks that have not responded to an inverse offer yet.
    pub(crate) outstanding: BTreeSet<FrameworkId>,
    /// The latest inverse offer response of each framework.
    pub(crate) statuses: BTreeMap<FrameworkId, InverseOfferStatus>,
}

impl Maintenance {
    pub(crate) fn new(unavailability: Unavailability) -> Self {
        Self { unavailability, outstanding: BTreeSet::new(), statuses: BTreeMap::new() }
    }
}

impl Agent {
    pub(crate) fn new(id: AgentId, info: AgentInfo, capabilities: Capabilities) -> Self {
        Self {
            id,
            info: Box::new(info),
            capabilities,
            active: true,
            dirty_state: DirtyState::default(),
            round_robin: RoundRobin::default(),
            maintenance: None,
            holders: Vec::new(),
            excluded_by: ConstraintSet::default(),
            total: Resources::new(),
            allocated: Resources::new(),
            free: Resources::new(),
            shared: Resources::new(),
            free_revocable: Quantities::new(),
            overallocated: false,
            has_gpus: false,
            reservations: BTreeMap::new(),
        }
    }

    pub(crate) fn total(&self) -> &Resources {
        &self.total
    }

    pub(crate) fn free(&self) -> &Resources {
        &self.free
    }

    pub(crate) fn shared(&self) -> &Resources {
        &self.shared
    }

    pub(crate) fn free_revocable(&self) -> &Quantities {
        &self.free_revocable
    }

    pub(crate) fn has_gpus(&self) -> bool {
        self.has_gpus
    }

    /// Returns whether the agent has any free or shared resources to offer.
    pub(crate) fn has_offerable(&self) -> bool {
        !(self.free.is_empty() && self.shared.is_empty())
    }

    /// Returns the unallocated resources. A shared resource is included only if no copy of it is allocated.
    pub(crate) fn available(&self) -> Resources {
        let mut allocated = self.allocated.clone();
        allocated.unallocate();
        &self.total - &allocated
    }

    pub(crate) fn set_total(&mut self, total: Resources) {
        self.shared = total.shared();
        self.has_gpus = total.get_scalar("gpus").is_some();
        self.reservations.clear();
        for resource in &total {
            if let (Some(role), Some(scalar)) = (resource.reservation_role(), resource.scalar()) {
                let amounts = match self.reservations.get_mut(role) {
                    Some(amounts) => amounts,
                    None => self.reservations.entry(Arc::from(role)).or_default(),
                };
                amounts.increase(resource.name(), scalar);
            }
        }
        self.total = total;
        self.recompute();
    }

    /// Allocates resources, which must have their allocation role set.
    pub(crate) fn allocate(&mut self, resources: &Resources) {
        self.allocated += resources;
        if resources.is_like(&self.free) {
            self.free = Resources::new();
            return self.recompute_revocable();
        }
        let mut taken = resources.non_shared();
        taken.unallocate();
        self.overallocated |= !self.free.contains(&taken);
        self.free -= &taken;
        self.recompute_revocable();
    }

    /// Recovers resources, ignoring any part that is not allocated.
    pub(crate) fn recover(&mut self, resources: &Resources) {
        let simple = !self.overallocated && self.allocated.contains(resources);
        self.allocated -= resources;
        // A task's device path must not appear in later offers.
        let has_device = resources.iter().any(|resource| resource.disk_source() == Some(SourceType::Block));
        // Adding them back would exceed the total, or create an unshared copy of it.
        if !simple || has_device || self.allocated.is_empty() {
            return self.recompute();
        }
        for resource in resources.iter().filter(|resource| !resource.is_shared()) {
            self.free.insert(resource.unallocated());
        }
        self.recompute_revocable();
    }

    /// Recovers resources that a framework declined or no longer uses.
    pub(crate) fn reclaim(&mut self, resources: &Resources, refused: bool) {
        self.recover(resources);
        self.round_robin.recovered(resources, &self.allocated, refused);
    }

    fn recompute(&mut self) {
        let mut allocated = self.allocated.non_shared();
        allocated.unallocate();
        let all = self.total.non_shared();
        self.overallocated = !all.contains(&allocated);
        self.free = all - &allocated;
        self.recompute_revocable();
    }

    fn recompute_revocable(&mut self) {
        if self.free_revocable.is_empty() && !self.free.iter().any(Resource::is_revocable) {
            return;
        }
        self.free_revocable = Quantities::new();
        for resource in self.free.iter().filter(|resource| resource.is_revocable()) {
            if let Some(scalar) = resource.scalar() {
                self.free_revocable.increase(resource.name(), scalar);
            }
        }
    }

    /// Returns the reserved quantities by role.
    pub(crate) fn reservations(&self) -> &BTreeMap<Arc<str>, Quantities> {
        &self.reservations
    }

    /// Records whether a framework holds resources on this agent in a role.
    pub(crate) fn set_holder(&mut self, role: RoleKey, framework: FrameworkKey, holds: bool) {
        match (self.holders.binary_search(&(role, framework)), holds) {
            (Err(at), true) => self.holders.insert(at, (role, framework)),
            (Ok(at), false) => {
                self.holders.remove(at);
            }
            _ => {}
        }
    }

    /// Returns the quantities of the non-revocable resources.
    pub(crate) fn non_revocable(&self) -> Quantities {
        match self.total.iter().any(Resource::is_revocable) {
            true => self.total.non_revocable().quantities(),
            false => self.total.quantities(),
        }
    }

    /// Returns whether the agent is in a different region from the master.
    pub(crate) fn is_remote(&self, master: Option<&DomainInfo>) -> bool {
        match (region(self.info.domain.as_ref()), region(master)) {
            (Some(agent), Some(master)) => agent != master,
            _ => false,
        }
    }

    pub(crate) fn has_attributes(&self, attributes: &[Attribute]) -> bool {
        let ours = &self.info.attributes;
        ours.len() == attributes.len() && attributes.iter().all(|attribute| ours.contains(attribute))
    }
}

fn region(domain: Option<&DomainInfo>) -> Option<&str> {
    Some(&domain?.fault_domain.as_ref()?.region.name)
}
