//! An outstanding offer.

use std::sync::Arc;

use mesos_api::v1::resource::AllocationInfo;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, OfferId, Unavailability};
use mesos_resources::Resources;

use crate::offers::agent_fields::AgentFields;

/// The internal key of an offer, which is the number at the end of its ID.
///
/// Thousands of offers are created and removed per second, and numbers are faster to look up than strings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct OfferNumber(pub(crate) u64);

impl OfferNumber {
    /// Extracts the number from an offer ID. Returns `None` if the ID does not have the format that masters
    /// generate.
    #[must_use]
    pub fn of(id: &OfferId) -> Option<Self> {
        id.value.rsplit_once('O').filter(|(master, _)| master.ends_with('-'))?.1.parse().ok().map(Self)
    }
}

/// An offer of one agent's resources to one role of a framework. It is valid until the scheduler responds or
/// the offer is rescinded.
#[derive(Clone, PartialEq, Debug)]
pub struct Offer {
    /// The offer ID.
    pub id: OfferId,
    /// The number in the offer ID.
    pub number: OfferNumber,
    /// The framework that received the offer.
    pub framework: Arc<FrameworkId>,
    /// The agent whose resources are offered.
    pub agent: AgentId,
    /// The role that the resources are allocated to.
    pub role: Arc<str>,
    /// The offered resources, allocated to `role`.
    pub resources: Resources,
    /// The agent's identity and address.
    pub agent_fields: Arc<AgentFields>,
    /// The framework's executors on the agent.
    pub executors: Vec<ExecutorId>,
    /// The scheduled unavailability of the agent's machine.
    pub unavailability: Option<Unavailability>,
}

impl Offer {
    /// Converts to the protobuf form. This always includes allocation info and uses the
    /// post-reservation-refinement format, regardless of the framework's capabilities.
    #[must_use]
    pub fn to_proto(&self) -> v1::Offer {
        let AgentFields { info, peer, .. } = &*self.agent_fields;
        v1::Offer {
            id: self.id.clone(),
            framework_id: (*self.framework).clone(),
            agent_id: self.agent.clone(),
            hostname: info.hostname.clone(),
            url: Some(peer.url(&info.hostname)),
            domain: info.domain.clone(),
            resources: self.resources.to_protos(),
            attributes: info.attributes.clone(),
            executor_ids: self.executors.clone(),
            unavailability: self.unavailability,
            allocation_info: Some(AllocationInfo { role: Some(self.role.to_string()) }),
        }
    }
}
