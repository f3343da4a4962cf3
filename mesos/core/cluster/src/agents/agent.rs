//! The state of an agent: its connection, its resources and their usage.

use std::fmt;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use mesos_api::v1::{
    self, AgentId, AgentInfo, ExecutorId, ExecutorInfo, FrameworkId, MachineId, OfferId, ResourceProviderId,
    ResourceProviderInfo, TaskId, TaskInfo,
};
use mesos_resources::Resources;
use stout::Time;

use crate::agents::announcement::Announcement;
use crate::capabilities::AgentCapabilities;
use crate::connection::{AgentPeer, Token};
use crate::offers::agent_fields::AgentFields;
use crate::offers::offer::OfferNumber;
use crate::operations::checkpoint::DestroyedVolumes;
use crate::operator::drain::Deactivation;
use crate::support::id_map::{IdMap, IdSet};

/// A machine. Agents with the same hostname and IP address share a maintenance schedule.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Machine {
    /// The hostname, in lower case.
    pub hostname: String,
    /// The IP address.
    pub ip: String,
}

impl From<&MachineId> for Machine {
    fn from(id: &MachineId) -> Self {
        Self { hostname: id.hostname().to_lowercase(), ip: id.ip().to_owned() }
    }
}

impl From<&Machine> for MachineId {
    fn from(machine: &Machine) -> Self {
        let set = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        Self { hostname: set(&machine.hostname), ip: set(&machine.ip) }
    }
}

impl fmt::Display for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&mesos_api::json::to_string(&MachineId::from(self)))
    }
}

/// The connection state of an agent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AgentState {
    /// The agent is connected.
    Connected,
    /// The link broke. The agent's resources are not offered until it reregisters.
    Disconnected {
        /// The time of the disconnection.
        since: Time,
    },
}

/// A registered agent.
///
/// A clone shares all maps with the original.
#[derive(Clone, Debug)]
pub struct Agent {
    /// The agent ID, equal to `info.id`.
    pub id: AgentId,
    /// The `AgentInfo` that the agent reported.
    pub info: Arc<AgentInfo>,
    /// The machine that the agent runs on.
    pub machine: Machine,
    /// The agent's connection and address.
    pub peer: Arc<AgentPeer>,
    /// The connection state.
    pub state: AgentState,
    /// Set if an operator has deactivated the agent, so that no new tasks may run on it.
    pub deactivation: Option<Deactivation>,
    /// The agent's Mesos version.
    pub version: String,
    /// The agent's capabilities.
    pub capabilities: AgentCapabilities,
    /// What the agent has announced. Apache Mesos announces nothing.
    pub announcement: Option<Arc<Announcement>>,
    /// The time of registration with this master.
    pub registered_time: Time,
    /// The time of the latest reregistration.
    pub reregistered_time: Option<Time>,
    /// The total resources, including reservations, volumes, revocable resources and the resources of
    /// resource providers.
    pub total: Resources,
    /// The reservations and volumes that the agent must checkpoint.
    pub checkpointed: Resources,
    /// The resources used by tasks, executors and operations, by framework.
    pub used: IdMap<FrameworkId, Resources>,
    /// The resources in outstanding offers.
    pub offered: Resources,
    /// The IDs of the agent's tasks, kept until their terminal update is acknowledged. The tasks themselves
    /// are stored in their frameworks.
    pub tasks: IdMap<FrameworkId, IdSet<TaskId>>,
    /// Tasks for this agent that are awaiting authorization.
    pub pending_tasks: OrdMap<FrameworkId, OrdMap<TaskId, Arc<TaskInfo>>>,
    /// The agent's executors, excluding command executors.
    pub executors: OrdMap<FrameworkId, OrdMap<ExecutorId, Arc<ExecutorInfo>>>,
    /// Tasks on this agent that a scheduler has asked to kill.
    pub killed_tasks: IdMap<FrameworkId, IdSet<TaskId>>,
    /// Outstanding offers, oldest first.
    pub offers: Vec<OfferNumber>,
    /// Outstanding inverse offers.
    pub inverse_offers: OrdSet<OfferId>,
    /// Operations that are pending or whose terminal status is unacknowledged, by UUID.
    pub operations: OrdMap<Vec<u8>, Arc<v1::Operation>>,
    /// The resource version of the agent's own resources, used for operations.
    pub resource_version: Option<Vec<u8>>,
    /// The agent's resource providers and their resource versions.
    pub resource_providers: OrdMap<ResourceProviderId, (Arc<ResourceProviderInfo>, Vec<u8>)>,
    /// ACCEPT calls for this agent that are awaiting authorization.
    pub(crate) accepting: OrdSet<Token>,
    /// The agent fields shared by this agent's offers, cached from the first offer on.
    pub(crate) agent_fields: Option<Arc<AgentFields>>,
    /// The destroyed volumes that the agent may still have, if it does not apply operations itself.
    pub(crate) destroyed_volumes: DestroyedVolumes,
    /// The tasks that the master kills because their IDs are in use on another agent.
    pub(crate) duplicate_tasks: Vec<(FrameworkId, TaskId)>,
    /// The frameworks that had a task which stops first on the agent when it was deactivated.
    pub(crate) vacating: Vec<Arc<v1::FrameworkInfo>>,
    /// The number of disconnections and reconnections, used to detect stale timers.
    pub(crate) epoch: u64,
}

impl Agent {
    /// Returns whether the agent is connected.
    #[must_use]
    pub fn is_connected(&self) -> bool {
        self.state == AgentState::Connected
    }

    /// Returns whether the agent is connected, and no operator has deactivated it.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.is_connected() && self.deactivation.is_none()
    }

    /// Returns the executor with this ID, if it is on this agent.
    #[must_use]
    pub fn executor(&self, framework: &FrameworkId, executor: &ExecutorId) -> Option<&Arc<ExecutorInfo>> {
        self.executors.get(framework)?.get(executor)
    }

    /// Returns the `AgentInfo` for the allocator, which receives the resources separately.
    pub(crate) fn description(&self) -> AgentInfo {
        let AgentInfo { hostname, port, resources: _, attributes, id, domain, checkpoint } = &*self.info;
        AgentInfo {
            hostname: hostname.clone(),
            port: *port,
            resources: Vec::new(),
            attributes: attributes.clone(),
            id: id.clone(),
            domain: domain.clone(),
            checkpoint: *checkpoint,
        }
    }

    /// Returns the resources in use, summed over all frameworks.
    #[must_use]
    pub fn allocated(&self) -> Resources {
        let mut sum = Resources::new();
        for used in self.used.values() {
            sum += used;
        }
        sum
    }
}
