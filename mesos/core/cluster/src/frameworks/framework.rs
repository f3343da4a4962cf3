//! The state of a framework: its scheduler connection, its tasks and their resources.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::scheduler::OfferConstraints;
use mesos_api::v1::{
    AgentId, ExecutorId, ExecutorInfo, FrameworkId, FrameworkInfo, InverseOffer, OfferId, OperationId,
    Task as TaskProto, TaskId, TaskInfo,
};
use mesos_resources::Resources;
use stout::Time;

use crate::accounting::Presence;
use crate::capabilities::FrameworkCapabilities;
use crate::connection::{ConnectionId, SchedulerPeer, Token};
use crate::offers::offer::{Offer, OfferNumber};
use crate::options::Options;
use crate::support::history::History;
use crate::support::id_map::IdMap;
use crate::tasks::task::Task;

/// The connection state of a framework's scheduler.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FrameworkState {
    /// Connected and receiving offers.
    Active(SchedulerPeer),
    /// Connected, but deactivated by its driver and not receiving offers.
    Inactive(SchedulerPeer),
    /// Disconnected. The framework's tasks keep running until the failover timeout expires.
    Disconnected {
        /// The last connection. A driver may reconnect from the same PID.
        last: SchedulerPeer,
        /// The time of the disconnection.
        since: Time,
    },
    /// Known only from the agents that run its tasks. The framework has not subscribed since this master was
    /// elected.
    Recovered,
}

impl FrameworkState {
    /// Returns the current connection.
    #[must_use]
    pub fn peer(&self) -> Option<&SchedulerPeer> {
        match self {
            Self::Active(peer) | Self::Inactive(peer) => Some(peer),
            Self::Disconnected { .. } | Self::Recovered => None,
        }
    }

    /// Returns the current connection, or the last one if disconnected.
    #[must_use]
    pub fn last_peer(&self) -> Option<&SchedulerPeer> {
        match self {
            Self::Active(peer) | Self::Inactive(peer) | Self::Disconnected { last: peer, .. } => Some(peer),
            Self::Recovered => None,
        }
    }
}

/// A current or completed framework.
///
/// A clone shares all maps with the original.
#[derive(Clone, Debug)]
pub struct Framework {
    /// The framework ID, equal to `info.id`.
    pub id: FrameworkId,
    /// The `FrameworkInfo` that the scheduler provided.
    pub info: Arc<FrameworkInfo>,
    /// The parsed form of `info.capabilities`.
    pub capabilities: FrameworkCapabilities,
    /// The subscribed roles.
    pub roles: BTreeSet<String>,
    /// The agents that the framework wants offers from.
    pub offer_constraints: Option<Arc<OfferConstraints>>,
    /// The connection state.
    pub state: FrameworkState,
    /// The time of the first subscription to this master, or the Unix epoch for a recovered framework.
    pub registered_time: Time,
    /// The time of the latest subscription.
    pub reregistered_time: Time,
    /// The time at which the framework completed.
    pub unregistered_time: Option<Time>,
    /// Tasks that are awaiting authorization.
    pub pending_tasks: OrdMap<TaskId, Arc<TaskInfo>>,
    /// Tasks on agents, kept until their terminal update is acknowledged.
    pub tasks: IdMap<TaskId, Arc<Task>>,
    /// The most recent tasks on unreachable agents, up to the configured limit.
    pub unreachable_tasks: History<TaskId, Arc<Task>>,
    /// The most recent completed tasks, up to the configured limit.
    pub completed_tasks: History<TaskId, Arc<Task>>,
    /// Executors by agent, excluding command executors.
    pub executors: OrdMap<AgentId, OrdMap<ExecutorId, Arc<ExecutorInfo>>>,
    /// Outstanding offers.
    pub offers: OrdMap<OfferNumber, Arc<Offer>>,
    /// Outstanding inverse offers.
    pub inverse_offers: OrdMap<OfferId, Arc<InverseOffer>>,
    /// Operations that are pending or whose terminal status is unacknowledged, as a map from UUID to agent.
    pub operations: OrdMap<Vec<u8>, AgentId>,
    /// The UUIDs of those operations that have a framework-assigned ID.
    pub operation_ids: OrdMap<OperationId, Vec<u8>>,
    /// The framework's usage of each agent that it uses.
    pub(crate) on_agents: IdMap<AgentId, Presence>,
    /// The number of tasks, executors and operations that hold resources of each role.
    pub(crate) holders: BTreeMap<String, u64>,
    /// ACCEPT calls that are awaiting authorization.
    pub(crate) accepting: OrdSet<Token>,
    /// A counter that changes with each disconnection, used to detect stale timers.
    pub(crate) epoch: u64,
    /// The authorization of the latest UPDATE_FRAMEWORK call that was applied.
    pub(crate) last_update: Option<Token>,
}

impl Framework {
    /// Creates a framework without tasks. `info.id` must be set.
    pub(crate) fn new(
        id: FrameworkId,
        info: FrameworkInfo,
        state: FrameworkState,
        time: Time,
        options: &Options,
    ) -> Self {
        Self {
            id,
            capabilities: FrameworkCapabilities::new(&info.capabilities),
            roles: roles_of(&info),
            info: Arc::new(info),
            state,
            registered_time: time,
            reregistered_time: time,
            unregistered_time: None,
            pending_tasks: OrdMap::new(),
            tasks: IdMap::default(),
            unreachable_tasks: History::new(options.max_unreachable_tasks_per_framework),
            completed_tasks: History::new(options.max_completed_tasks_per_framework),
            executors: OrdMap::new(),
            offers: OrdMap::new(),
            inverse_offers: OrdMap::new(),
            operations: OrdMap::new(),
            operation_ids: OrdMap::new(),
            on_agents: IdMap::default(),
            holders: BTreeMap::new(),
            accepting: OrdSet::new(),
            epoch: 0,
            offer_constraints: None,
            last_update: None,
        }
    }

    /// Returns whether the framework is connected and receives offers.
    #[must_use]
    pub fn is_active(&self) -> bool {
        matches!(self.state, FrameworkState::Active(_))
    }

    /// Returns whether the scheduler is connected.
    #[must_use]
    pub fn is_connected(&self) -> bool {
        self.state.peer().is_some()
    }

    /// Returns whether the framework is known only from agents.
    #[must_use]
    pub fn is_recovered(&self) -> bool {
        self.state == FrameworkState::Recovered
    }

    /// Returns the ID of the current connection.
    #[must_use]
    pub fn connection(&self) -> Option<ConnectionId> {
        self.state.peer().map(SchedulerPeer::connection)
    }

    /// Returns the driver's PID, even if the driver is disconnected.
    #[must_use]
    pub fn pid(&self) -> Option<&str> {
        self.state.last_peer().and_then(SchedulerPeer::pid)
    }

    /// Tracks an operation on an agent.
    pub(crate) fn track_operation(&mut self, uuid: Vec<u8>, agent: AgentId, info: &Operation) {
        if let Some(id) = &info.id {
            self.operation_ids.insert(id.clone(), uuid.clone());
        }
        self.operations.insert(uuid, agent);
    }

    /// Returns the resources of each outstanding offer.
    pub fn offered(&self) -> impl Iterator<Item = &Resources> {
        self.offers.values().map(|offer| &offer.resources)
    }

    /// Returns the launched task with this ID.
    #[must_use]
    pub fn task(&self, id: &TaskId) -> Option<&Arc<Task>> {
        self.tasks.get(id)
    }

    /// Returns whether the framework has an executor with this ID on the agent.
    #[must_use]
    pub fn has_executor(&self, agent: &AgentId, executor: &ExecutorId) -> bool {
        self.executors.get(agent).is_some_and(|executors| executors.contains_key(executor))
    }

    /// Returns the agents on which the framework has a task or an executor.
    pub fn agents(&self) -> impl Iterator<Item = &AgentId> {
        self.on_agents.iter().filter(|(_, presence)| presence.count > 0).map(|(agent, _)| agent)
    }

    /// Returns the resources used by tasks, executors and operations on each agent, skipping agents without
    /// usage.
    pub fn used_by_agent(&self) -> impl Iterator<Item = (&AgentId, &Resources)> {
        let all = self.on_agents.iter().map(|(agent, presence)| (agent, &presence.used));
        all.filter(|(_, used)| !used.is_empty())
    }

    /// Returns the resources in use, one item per agent.
    pub fn used(&self) -> impl Iterator<Item = &Resources> {
        self.used_by_agent().map(|(_, used)| used)
    }

    /// Returns the pending tasks as `Task` messages.
    pub fn pending(&self) -> impl Iterator<Item = TaskProto> + '_ {
        self.pending_tasks.values().map(|task| crate::tasks::launch::task_proto(task, &self.id))
    }
}

/// Returns the roles that a framework subscribes to. A framework without MULTI_ROLE has exactly one.
#[must_use]
pub fn roles_of(info: &FrameworkInfo) -> BTreeSet<String> {
    mesos_resources::roles::of_framework(info).map(str::to_owned).collect()
}
