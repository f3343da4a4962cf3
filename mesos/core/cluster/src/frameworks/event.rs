//! What a scheduler is told, in both dialects.

use std::sync::Arc;

use mesos_api::v1::scheduler::{Event, event};
use mesos_api::v1::{AgentId, FrameworkId, InverseOffer, MasterInfo, OfferId};
use mesos_api::{internal, protobuf};
use stout::WireMessage;

use crate::capabilities::FrameworkCapabilities;
use crate::offers::offer::Offer;
use crate::offers::shown_offer;
use crate::support::wire::pid_or_none;

/// Seconds between heartbeats of a scheduler's stream.
pub const HEARTBEAT_INTERVAL_SECONDS: f64 = 15.0;

/// One thing that a scheduler is told.
///
/// An event stream gets [`into_event`](Self::into_event), a driver the message of
/// [`into_message`](Self::into_message).
#[derive(Clone, PartialEq, Debug)]
pub enum SchedulerEvent {
    /// The framework is subscribed. Heartbeats start after it.
    Subscribed {
        /// Its id, possibly new.
        framework: FrameworkId,
        /// Who we are.
        master: Box<MasterInfo>,
        /// Whether a driver is told *re*registered.
        again: bool,
    },
    /// Resources to use.
    Offers {
        /// The offers.
        offers: Vec<Arc<Offer>>,
        /// What decides how the framework sees them.
        capabilities: FrameworkCapabilities,
    },
    /// An offer is no longer valid.
    Rescind(OfferId),
    /// Resources wanted back.
    InverseOffers {
        /// The inverse offers.
        offers: Vec<InverseOffer>,
        /// The PID of each one's agent.
        agent_pids: Vec<String>,
    },
    /// An inverse offer is no longer valid.
    RescindInverse(OfferId),
    /// A task's news.
    Update {
        /// The update; without uuid no acknowledgement is expected.
        update: Box<internal::StatusUpdate>,
        /// The PID of the agent that waits for the acknowledgement.
        agent_pid: Option<String>,
    },
    /// News of an operation that the framework has given an id.
    OperationUpdate(Box<internal::UpdateOperationStatusMessage>),
    /// An executor's message.
    Message(Box<internal::ExecutorToFrameworkMessage>),
    /// An executor ended.
    ExecutorExited(Box<internal::ExitedExecutorMessage>),
    /// An agent is gone.
    AgentLost(AgentId),
    /// The subscription is over, or never began.
    Error(String),
}

impl SchedulerEvent {
    /// The v1 event.
    #[must_use]
    pub fn into_event(self) -> Event {
        use event::Type;
        let of = |r#type: Type| Event { r#type: Some(r#type as i32), ..Event::default() };
        match self {
            Self::Subscribed { framework, master, .. } => Event {
                subscribed: Some(event::Subscribed {
                    framework_id: framework,
                    heartbeat_interval_seconds: Some(HEARTBEAT_INTERVAL_SECONDS),
                    master_info: Some(*master),
                }),
                ..of(Type::Subscribed)
            },
            Self::Offers { offers, capabilities } => {
                let offers = offers.iter().map(|offer| offer.shown_to(capabilities)).collect();
                Event { offers: Some(event::Offers { offers }), ..of(Type::Offers) }
            }
            Self::Rescind(offer_id) => {
                Event { rescind: Some(event::Rescind { offer_id }), ..of(Type::Rescind) }
            }
            Self::InverseOffers { offers: inverse_offers, .. } => Event {
                inverse_offers: Some(event::InverseOffers { inverse_offers }),
                ..of(Type::InverseOffers)
            },
            Self::RescindInverse(inverse_offer_id) => Event {
                rescind_inverse_offer: Some(event::RescindInverseOffer { inverse_offer_id }),
                ..of(Type::RescindInverseOffer)
            },
            Self::Update { update, agent_pid } => {
                let internal::StatusUpdate { mut status, slave_id, executor_id, timestamp, uuid, .. } =
                    *update;
                status.agent_id = slave_id.or(status.agent_id);
                status.executor_id = executor_id.or(status.executor_id);
                status.timestamp = Some(timestamp);
                status.uuid = uuid.filter(|uuid| agent_pid.is_some() && !uuid.is_empty());
                Event { update: Some(event::Update { status }), ..of(Type::Update) }
            }
            Self::OperationUpdate(update) => Event {
                update_operation_status: Some(event::UpdateOperationStatus { status: update.status }),
                ..of(Type::UpdateOperationStatus)
            },
            Self::Message(message) => {
                let internal::ExecutorToFrameworkMessage { slave_id: agent_id, executor_id, data, .. } =
                    *message;
                Event { message: Some(event::Message { agent_id, executor_id, data }), ..of(Type::Message) }
            }
            Self::ExecutorExited(exited) => Event {
                failure: Some(event::Failure {
                    agent_id: Some(exited.slave_id),
                    executor_id: Some(exited.executor_id),
                    status: Some(exited.status),
                }),
                ..of(Type::Failure)
            },
            Self::AgentLost(agent) => Event {
                failure: Some(event::Failure { agent_id: Some(agent), executor_id: None, status: None }),
                ..of(Type::Failure)
            },
            Self::Error(message) => Event { error: Some(event::Error { message }), ..of(Type::Error) },
        }
    }

    /// The v1 event in protobuf, as a record of a stream.
    #[must_use]
    pub fn into_protobuf_record(self) -> bytes::Bytes {
        match self {
            // By far the most frequent of the large ones.
            Self::Offers { offers, capabilities } => shown_offer::record(&offers, capabilities),
            other => mesos_api::recordio::encode(&protobuf::encode(&other.into_event())).into(),
        }
    }

    /// The v0 message: its name on the wire and its bytes.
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
                pids: offers.iter().map(|offer| offer.introduction.peer.pid.clone()).collect(),
                offers: offers.iter().map(|offer| offer.shown_to(capabilities)).collect(),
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
