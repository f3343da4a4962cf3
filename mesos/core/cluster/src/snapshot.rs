//! A point-in-time view of the cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use imbl::OrdMap;
use mesos_api::ext::v1::{StoredSecret, VolumeOwner};
use mesos_api::v1::OperationState;
use mesos_api::v1::offer::operation;
use mesos_api::v1::{
    AgentId, AgentInfo, FrameworkId, InverseOffer, MachineInfo, OfferId, TaskState, maintenance,
};
use mesos_registry::{RoleQuota, SecretKey};
use stout::Time;

use crate::agents::agent::{Agent, Machine};
use crate::frameworks::framework::Framework;
use crate::offers::offer::{Offer, OfferNumber};
use crate::operator::drain::Deactivation;
use crate::options::Options;
use crate::support::history::History;
use crate::support::id_map::{IdMap, IdSet};

/// The cluster's entities. Cloning is cheap: a clone shares all unchanged data and is unaffected by later
/// changes.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// Frameworks that are subscribed, disconnected or recovered.
    pub frameworks: OrdMap<FrameworkId, Arc<Framework>>,
    /// Completed frameworks, oldest first.
    pub completed_frameworks: History<FrameworkId, Arc<Framework>>,
    /// Registered agents.
    pub agents: IdMap<AgentId, Arc<Agent>>,
    /// Agents in the registry that have not reregistered since this master was elected.
    pub recovered_agents: IdMap<AgentId, Arc<AgentInfo>>,
    /// Unreachable agents, with the time at which each was marked unreachable.
    pub unreachable_agents: OrdMap<AgentId, Time>,
    /// Gone agents, with the time at which each was marked gone.
    pub gone_agents: OrdMap<AgentId, Time>,
    /// Whether the registry was restored a moment ago, so that agents may exist that are in none of these lists.
    pub may_lack_agents: bool,
    /// Deactivated agents, whether or not they are currently registered.
    pub deactivated_agents: OrdMap<AgentId, Deactivation>,
    /// Outstanding offers.
    pub offers: OrdMap<OfferNumber, Arc<Offer>>,
    /// Outstanding inverse offers.
    pub inverse_offers: OrdMap<OfferId, Arc<InverseOffer>>,
    /// For each role, the frameworks that subscribe to it or hold its resources.
    pub roles: OrdMap<String, OrdMap<FrameworkId, ()>>,
    /// Machines known from agents or from maintenance schedules.
    pub machines: OrdMap<Machine, Arc<MachineState>>,
    /// The maintenance schedules, of which there is at most one.
    pub schedules: Vec<maintenance::Schedule>,
    /// Quotas by role.
    pub quotas: OrdMap<String, RoleQuota>,
    /// Weights by role. The default weight is 1.
    pub weights: OrdMap<String, f64>,
    /// The owners of CSI volumes, by ID.
    pub volume_owners: OrdMap<String, Arc<VolumeOwner>>,
    /// The encrypted secrets, by role and name.
    pub secrets: OrdMap<SecretKey, Arc<StoredSecret>>,
    /// The number of tasks on registered agents in each state.
    pub tasks_by_state: TaskStates,
    /// The number of operations that have ended, by type and state.
    pub terminal_operations: OrdMap<(operation::Type, OperationState), u64>,
}

/// A machine and its agents.
#[derive(Clone, Debug, Default)]
pub struct MachineState {
    /// The machine's mode and unavailability.
    pub info: MachineInfo,
    /// The registered agents on the machine.
    pub agents: IdSet<AgentId>,
}

/// The number of tasks in each state.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TaskStates(BTreeMap<i32, u64>);

impl TaskStates {
    /// Returns the number of tasks in this state.
    #[must_use]
    pub fn get(&self, state: TaskState) -> u64 {
        self.0.get(&(state as i32)).copied().unwrap_or(0)
    }

    pub(crate) fn add(&mut self, state: TaskState) {
        *self.0.entry(state as i32).or_default() += 1;
    }

    pub(crate) fn remove(&mut self, state: TaskState) {
        if let Some(count) = self.0.get_mut(&(state as i32)) {
            *count = count.saturating_sub(1);
        }
    }
}

impl Snapshot {
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            frameworks: OrdMap::new(),
            completed_frameworks: History::new(options.max_completed_frameworks),
            agents: IdMap::default(),
            recovered_agents: IdMap::default(),
            unreachable_agents: OrdMap::new(),
            gone_agents: OrdMap::new(),
            may_lack_agents: false,
            deactivated_agents: OrdMap::new(),
            offers: OrdMap::new(),
            inverse_offers: OrdMap::new(),
            roles: OrdMap::new(),
            machines: OrdMap::new(),
            schedules: Vec::new(),
            quotas: OrdMap::new(),
            weights: OrdMap::new(),
            volume_owners: OrdMap::new(),
            secrets: OrdMap::new(),
            tasks_by_state: TaskStates::default(),
            terminal_operations: OrdMap::new(),
        }
    }

    /// Looks up a framework that is not completed.
    #[must_use]
    pub fn framework(&self, id: &FrameworkId) -> Option<&Arc<Framework>> {
        self.frameworks.get(id)
    }

    /// Looks up an outstanding offer.
    #[must_use]
    pub fn offer(&self, id: &OfferId) -> Option<&Arc<Offer>> {
        // Compare the full ID, because an offer from another master may have the same number.
        self.offers.get(&OfferNumber::of(id)?).filter(|offer| offer.id == *id)
    }

    /// Looks up a registered agent.
    #[must_use]
    pub fn agent(&self, id: &AgentId) -> Option<&Arc<Agent>> {
        self.agents.get(id)
    }
}
