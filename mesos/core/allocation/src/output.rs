//! The allocator's outputs.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::{AgentId, FrameworkId, Unavailability};
use mesos_resources::{ResourceError, Resources};

/// An action that the caller must perform.
#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Send offers to a framework. The resources now count as allocated.
    Offers {
        /// The recipient.
        framework: FrameworkId,
        /// The resources by role and agent, with each agent at most once per role. They have their allocation
        /// role set.
        offers: BTreeMap<String, Vec<(AgentId, Resources)>>,
    },
    /// Rescind a framework's offers on some agents, because other frameworks want the resources.
    Rescind {
        /// The framework that holds the offers.
        framework: FrameworkId,
        /// The agents.
        agents: BTreeSet<AgentId>,
    },
    /// Ask a framework to vacate agents with scheduled maintenance.
    InverseOffers {
        /// The recipient.
        framework: FrameworkId,
        /// The agents and their maintenance windows.
        agents: BTreeMap<AgentId, Unavailability>,
    },
    /// The result of applying an operator's operations to an agent's free resources.
    Available {
        /// The token from the request.
        token: u64,
        /// The error, if the operations were not applied.
        result: Result<(), ResourceError>,
    },
    /// The frameworks' responses to inverse offers, for each agent with scheduled maintenance.
    InverseOfferStatuses {
        /// The token from the request.
        token: u64,
        /// The latest response of each framework.
        statuses: BTreeMap<AgentId, BTreeMap<FrameworkId, InverseOfferStatus>>,
    },
}
