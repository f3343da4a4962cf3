//! Scheduler events and their v0 and v1 encodings.

use std::sync::Arc;

use mesos_api::v1::scheduler::{Event, event};
use mesos_api::v1::{AgentId, FrameworkId, InverseOffer, MasterInfo, OfferId};
use mesos_api::{internal, protobuf};
use stout::WireMessage;

use crate::capabilities::FrameworkCapabilities;
use crate::offers::encoding;
use crate::offers::offer::Offer;
use crate::support::wire::pid_or_none;

/// The interval between heartbeats on a scheduler's stream, in seconds.
pub const HEARTBEAT_INTERVAL_SECONDS: f64 = 15.0;

/// An event for a scheduler.
///
/// Use [`into_event`](Self::into_event) for an event stream and [`into_message`](Self::into_message) for a
/// driver.
#[derive(Clone, PartialEq, Debug)]
pub enum SchedulerEvent {
    /// The framework is subscribed. Heartbeats start after this event.
    Subscribed {
        /// The framework ID, which may be newly assigned.
        framework: FrameworkId,
        /// This master's `MasterInfo`.
        master: Box<MasterInfo>,
        /// Whether a driver receives a reregistered message instead of a registered message.
        again: bool,
    },
    /// Resource offers.
    Offers {
        /// The offers.
        offers: Vec<Arc<Offer>>,
        /// The framework's capabilities, which determine the format of the offers.
        capabilities: FrameworkCapabilities,
    },
    /// An offer is no longer valid.
    Rescind(OfferId),
    /// Requests to release resources.
    InverseOffers {
        /// The inverse offers.
        offers: Vec<InverseOffer>,
        /// The PID of each inverse offer's agent.
        agent_pids: Vec<String>,
    },
    /// An inverse offer is no longer valid.
    RescindInverse(OfferId),
    /// A task status update.
    Update {
        /// The update. It needs no acknowledgement if it has no UUID.
        update: Box<internal::StatusUpdate>,
        /// The PID of the agent that expects the acknowledgement.
        agent_pid: Option<String>,
    },
    /// A status update for an operation that has a framework-assigned ID.
    OperationUpdate(Box<internal::UpdateOperationStatusMessage>),
    /// A message from an executor.
    Message(Box<internal::ExecutorToFrameworkMessage>),
    /// An executor exited.
    ExecutorExited(Box<internal::ExitedExecutorMessage>),
    /// An agent was lost.
    AgentLost(AgentId),
    /// The subscription was terminated or rejected.
    Error(String),
}

impl SchedulerEvent {
    /// Returns the type of the v1 event.
    #[must_use]
    pub fn event_type(&self) -> event::Type {
        use event::Type;
        match self {
            Self::Subscribed { .. } => Type::Subscribed,
            Self::Offers { .. } => Type::Offers,
            Self::Rescind { .. } => Type::Rescind,
            Self::InverseOffers { .. } => Type::InverseOffers,
            Self::RescindInverse { .. } => Type::RescindInverseOffer,
            Self::Update { .. } => Type::Update,
            Self::OperationUpdate { .. } => Type::UpdateOperationStatus,
            Self::Message { .. } => Type::Message,
            Self::Error { .. } => Type::Error,
            Self::ExecutorExited { .. } | Self::AgentLost { .. } => Type::Failure,
        }
    }

    /// Converts to a v1 event.
    #[must_use]
    pub fn into_event(self) -> Event {
        match self {
            Self::Subscribed { framework, master, .. } => Event::subscribed(event::Subscribed {
                framework_id: framework,
                heartbeat_interval_seconds: Some(HEARTBEAT_INTERVAL_SECONDS),
                master_info: Some(*master),
            }),
            Self::Offers { offers, capabilities } => {
                let offers = offers.iter().map(|offer| offer.to_proto_for(capabilities)).collect();
                Event::offers(event::Offers { offers })
            }
            Self::Rescind(offer_id) => Event::rescind(event::Rescind { offer_id }),
            Self::InverseOffers { offers: inverse_offers, .. } => {
                Event::inverse_offers(event::InverseOffers { inverse_offers })
            }
            Self::RescindInverse(inverse_offer_id) => {
                Event::rescind_inverse_offer(event::RescindInverseOffer { inverse_offer_id })
            }
            Self::Update { update, agent_pid } => {
                let internal::StatusUpdate { mut status, slave_id, executor_id, timestamp, uuid, .. } =
                    *update;
                status.agent_id = slave_id.or(status.agent_id);
                status.executor_id = executor_id.or(status.executor_id);
                status.timestamp = Some(timestamp);
                status.uuid = uuid.filter(|uuid| agent_pid.is_some() && !uuid.is_empty());
                Event::update(event::Update { status })
            }
            Self::OperationUpdate(update) => {
                Event::update_operation_status(event::UpdateOperationStatus { status: update.status })
            }
            Self::Message(message) => {
                let internal::ExecutorToFrameworkMessage { slave_id: agent_id, executor_id, data, .. } =
                    *message;
                Event::message(event::Message { agent_id, executor_id, data })
            }
            Self::ExecutorExited(exited) => Event::failure(event::Failure {
                agent_id: Some(exited.slave_id),
                executor_id: Some(exited.executor_id),
                status: Some(exited.status),
            }),
            Self::AgentLost(agent) => {
                Event::failure(event::Failure { agent_id: Some(agent), executor_id: None, status: None })
            }
            Self::Error(message) => Event::error(event::Error { message }),
        }
    }

    /// Encodes the v1 event as a RecordIO record in protobuf format.
    #[must_use]
    pub fn into_protobuf_record(self) -> bytes::Bytes {
        match self {
            // Offers are by far the most frequent large event.
            Self::Offers { offers, capabilities } => encoding::record(&offers, capabilities),
            other => mesos_api::recordio::encode(&protobuf::encode(&other.into_event())).into(),
        }
    }

    /// Converts to a v0 message, and returns its wire name and encoding.
    #[must_use]
    pub fn into_message(self) -> (&'static str, Vec<u8>) {
        fn wire<M: WireMessage>(message: &M) -> (&'static str, Vec<u8>) {
            (M::wire_name(), message.encode_wire())
        }
        match self {
            Self::Subscribed { framework: framework_id, master, again: false } => {
                wire(&internal::FrameworkRegisteredMessage { framework_id, master_info: *master })
            }
            Self::Subscribed { framework: framework_id, master, again: true } => {
                wire(&internal::FrameworkReregisteredMessage { framework_id, master_info: *master })
            }
            Self::Offers { offers, capabilities } => wire(&internal::ResourceOffersMessage {
                pids: offers.iter().map(|offer| offer.agent_fields.peer.pid.clone()).collect(),
                offers: offers.iter().map(|offer| offer.to_proto_for(capabilities)).collect(),
            }),
            Self::Rescind(offer_id) => wire(&internal::RescindResourceOfferMessage { offer_id }),
            Self::InverseOffers { offers: inverse_offers, agent_pids: pids } => {
                wire(&internal::InverseOffersMessage { inverse_offers, pids })
            }
            Self::RescindInverse(inverse_offer_id) => {
                wire(&internal::RescindInverseOfferMessage { inverse_offer_id })
            }
            Self::Update { update, agent_pid } => wire(&internal::StatusUpdateMessage {
                update: *update,
                pid: Some(pid_or_none(agent_pid.as_deref())),
            }),
            Self::OperationUpdate(message) => wire(&*message),
            Self::Message(message) => wire(&*message),
            Self::ExecutorExited(message) => wire(&*message),
            Self::AgentLost(slave_id) => wire(&internal::LostSlaveMessage { slave_id }),
            Self::Error(message) => wire(&internal::FrameworkErrorMessage { message }),
        }
    }
}
