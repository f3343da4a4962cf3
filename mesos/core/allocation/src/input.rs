//! The allocator's inputs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::{
    AgentId, AgentInfo, Filters, FrameworkId, FrameworkInfo, Request, Unavailability, WeightInfo, agent_info,
};
use mesos_resources::{Conversion, Resources};

use crate::Constraints;
use crate::Quota;

/// An event that affects allocation.
///
/// Resources in `used`, `offered`, `resources` and conversions of allocated resources have their allocation
/// role set; an agent's `total` does not. Inputs that refer to an unknown framework or agent are ignored,
/// because the master and the allocator learn of removals at different times.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// A framework subscribed, or the master learned of it from an agent. Triggers a run if it is active.
    AddFramework {
        /// The framework's ID.
        id: FrameworkId,
        /// The framework's roles and capabilities.
        info: FrameworkInfo,
        /// The resources that its tasks and executors use, by agent. Unknown agents are skipped.
        used: BTreeMap<AgentId, Resources>,
        /// Whether the framework can receive offers.
        active: bool,
        /// The roles in which offers are suppressed.
        suppressed_roles: BTreeSet<String>,
    },
    /// A framework was removed. Its resources stop counting toward shares, but stay allocated on their agents
    /// until they are recovered.
    RemoveFramework(FrameworkId),
    /// A framework reconnected. Triggers a run.
    ActivateFramework(FrameworkId),
    /// A framework can no longer receive offers. Its filters are removed.
    DeactivateFramework(FrameworkId),
    /// A framework resubscribed with different roles or capabilities.
    UpdateFramework {
        /// The framework's ID.
        id: FrameworkId,
        /// The new roles and capabilities.
        info: FrameworkInfo,
        /// The roles in which offers are suppressed. All others are revived, without triggering a run.
        /// A role that was suppressed loses its filters.
        suppressed_roles: BTreeSet<String>,
    },
    /// Replaces a framework's offer constraints.
    SetConstraints {
        /// The framework's ID.
        framework: FrameworkId,
        /// The new constraints.
        constraints: Constraints,
    },

    /// An agent registered. Triggers a run for that agent.
    AddAgent {
        /// The agent's ID.
        id: AgentId,
        /// The agent's hostname, attributes and domain.
        info: AgentInfo,
        /// The agent's capabilities.
        capabilities: Vec<agent_info::Capability>,
        /// The agent's scheduled maintenance window.
        unavailability: Option<Unavailability>,
        /// The agent's total resources.
        total: Resources,
        /// The resources in use, by framework.
        used: BTreeMap<FrameworkId, Resources>,
    },
    /// An agent was removed. The caller must recover the resources that frameworks held on it.
    RemoveAgent(AgentId),
    /// An agent may be offered again.
    ActivateAgent(AgentId),
    /// An agent must not be offered until it is reactivated.
    DeactivateAgent(AgentId),
    /// An agent was updated. Triggers a run for that agent if anything changed.
    UpdateAgent {
        /// The agent's ID.
        id: AgentId,
        /// The agent's hostname, attributes and domain. A change of attributes removes all filters for the
        /// agent.
        info: AgentInfo,
        /// The new capabilities, if they are known to have changed.
        capabilities: Option<Vec<agent_info::Capability>>,
        /// The new total resources, if they are known to have changed.
        total: Option<Resources>,
    },
    /// A resource provider added resources to an agent.
    AddResourceProvider {
        /// The agent.
        agent: AgentId,
        /// The provider's resources.
        total: Resources,
        /// The provider's resources in use, by framework.
        used: BTreeMap<FrameworkId, Resources>,
    },
    /// Only agents on these hosts are offered; `None` offers all.
    UpdateWhitelist(Option<BTreeSet<String>>),

    /// A framework requested resources. Has no effect.
    RequestResources {
        /// The requesting framework.
        framework: FrameworkId,
        /// The requested resources.
        requests: Vec<Request>,
    },
    /// Operations in an accepted offer converted some of its resources.
    UpdateAllocation {
        /// The framework that accepted the offer.
        framework: FrameworkId,
        /// The offer's agent.
        agent: AgentId,
        /// The offered resources, allocated to one role.
        offered: Resources,
        /// The conversions to apply. One that consumes nothing adds a copy of a shared resource.
        conversions: Vec<Conversion>,
    },
    /// Tasks were launched on all offered resources of an agent, so their later recovery does not count as a
    /// declined offer.
    UsedUp(AgentId),
    /// Applies an operator's operations to an agent's free resources. The response is [`Output::Available`].
    ///
    /// [`Output::Available`]: crate::Output::Available
    UpdateAvailable {
        /// The agent.
        agent: AgentId,
        /// Echoed in the response.
        token: u64,
        /// The operations to apply.
        operations: Vec<Operation>,
    },
    /// An agent's maintenance was scheduled or canceled. Triggers a run for that agent.
    UpdateUnavailability {
        /// The agent.
        agent: AgentId,
        /// The agent's scheduled maintenance window.
        unavailability: Option<Unavailability>,
    },
    /// An inverse offer was accepted, declined or rescinded, or timed out.
    UpdateInverseOffer {
        /// The inverse offer's agent.
        agent: AgentId,
        /// The framework that received the inverse offer.
        framework: FrameworkId,
        /// The framework's response, or `None` if the inverse offer timed out or was rescinded.
        status: Option<InverseOfferStatus>,
        /// How long to wait before sending another inverse offer.
        filters: Option<Filters>,
    },
    /// Requests the frameworks' responses to inverse offers. The response is
    /// [`Output::InverseOfferStatuses`].
    ///
    /// [`Output::InverseOfferStatuses`]: crate::Output::InverseOfferStatuses
    GetInverseOfferStatuses {
        /// Echoed in the response.
        token: u64,
    },
    /// Resources were declined, left over, rescinded, or are no longer used.
    RecoverResources {
        /// The framework that held the resources.
        framework: FrameworkId,
        /// The resources by agent, allocated to one or more roles.
        resources: Vec<(AgentId, Resources)>,
        /// How long to withhold the resources from the framework.
        filters: Option<Filters>,
    },
    /// A framework has held offers for too long. If other frameworks want any of them, the response is
    /// [`Output::Rescind`], and the holder is not offered those agents until the others have had their turn.
    ///
    /// [`Output::Rescind`]: crate::Output::Rescind
    OffersOverdue {
        /// The framework that holds the offers.
        framework: FrameworkId,
        /// The agent and the resources of each offer.
        offers: Vec<(AgentId, Resources)>,
        /// The longest time for which another framework can hold them.
        turn: Duration,
    },

    /// Stops offers in these roles until they are revived.
    Suppress {
        /// The framework.
        framework: FrameworkId,
        /// The roles to suppress. Empty means all of the framework's roles.
        roles: BTreeSet<String>,
    },
    /// Resumes offers in these roles and removes all of the framework's filters. Triggers a run.
    Revive {
        /// The framework.
        framework: FrameworkId,
        /// The roles to revive. Empty means all of the framework's roles.
        roles: BTreeSet<String>,
    },

    /// Sets a role's quota, replacing any existing one.
    SetQuota {
        /// The role.
        role: String,
        /// The role's guarantee and limits.
        quota: Quota,
    },
    /// Removes a role's guarantee and limits.
    RemoveQuota(String),
    /// Sets the weights of roles. The default weight is 1.
    UpdateWeights(Vec<WeightInfo>),
    /// A new master recovered its registry. If there are quotas, offers are paused until most agents have
    /// reregistered or ten minutes have passed.
    Recover {
        /// The number of agents in the registry.
        expected_agents: usize,
        /// The quotas by role.
        quotas: BTreeMap<String, Quota>,
    },
    /// The allocation interval has elapsed. Triggers a run over all agents.
    Tick,
}
