//! An outstanding offer.

use std::sync::Arc;

use mesos_api::v1::resource::AllocationInfo;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, OfferId, Unavailability};
use mesos_resources::Resources;

use crate::offers::introduction::Introduction;

/// What the books know an offer by: the number at the end of its id.
///
/// Offers come and go by the thousand a second, and numbers are found sooner than texts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct OfferNumber(pub(crate) u64);

impl OfferNumber {
    /// The number in an id; none in one that no master gave to an offer.
    #[must_use]
    pub fn of(id: &OfferId) -> Option<Self> {
        id.value.rsplit_once('O').filter(|(master, _)| master.ends_with('-'))?.1.parse().ok().map(Self)
    }
}

/// Resources of one agent, for one role of one framework, until the scheduler
/// answers or the offer is rescinded.
#[derive(Clone, PartialEq, Debug)]
pub struct Offer {
    /// Its id.
    pub id: OfferId,
    /// The number in its id.
    pub number: OfferNumber,
    /// Whom it was made to.
    pub framework: Arc<FrameworkId>,
    /// Whose resources.
    pub agent: AgentId,
    /// The role that the resources are allocated to.
    pub role: Arc<str>,
    /// What is offered, allocated to `role`.
    pub resources: Resources,
    /// Who the agent is and where.
    pub introduction: Arc<Introduction>,
    /// The framework's executors on the agent.
    pub executors: Vec<ExecutorId>,
    /// When the agent's machine is planned to go away.
    pub unavailability: Option<Unavailability>,
}

impl Offer {
    /// The wire form, always with allocation info and in the form that allows refined reservations (not as an
    /// older framework gets it).
    #[must_use]
    pub fn to_proto(&self) -> v1::Offer {
        let Introduction { info, peer, .. } = &*self.introduction;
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
