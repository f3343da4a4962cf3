//! Effects that the model asks the master actor to perform.

use std::time::Duration;

use mesos_access::{Action, Object, Subject};
use mesos_api::ext::v1::{VolumeAdmittedMessage, VolumesClaimedMessage};
use mesos_api::internal;
use mesos_api::v1::{AgentId, FrameworkId};

use crate::connection::{ConnectionId, RequestId, Token};
use crate::frameworks::event::SchedulerEvent;
use crate::input::Timer;
use crate::operator::observation::Observation;

/// An action to perform after [`Cluster::apply`](crate::Cluster::apply).
///
/// Effects must be performed in order: messages to any one peer, to the allocator or to the registrar must
/// arrive in the order in which they were produced.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant)] // allocator inputs are large, but they are also the most common effect
pub enum Effect {
    /// Send an event to a scheduler. [`SchedulerEvent`] converts to both the v0 and the v1 protocol.
    Scheduler {
        /// The recipient.
        to: ConnectionId,
        /// The event.
        event: Box<SchedulerEvent>,
    },
    /// Start monitoring a framework's scheduler connection: link (or relink) to its PID or watch its stream,
    /// and report when it breaks. Emitted again when a driver reconnects.
    WatchScheduler {
        /// The framework.
        framework: FrameworkId,
        /// The scheduler's connection.
        connection: ConnectionId,
    },
    /// Close a scheduler's stream after the pending events, or drop the link to its PID. The connection no
    /// longer belongs to a framework.
    CloseScheduler(ConnectionId),
    /// Send a message to an agent.
    Agent {
        /// The recipient.
        to: ConnectionId,
        /// The message.
        message: Box<ToAgent>,
    },
    /// Link (or relink) to an agent and ping it periodically, including
    /// [`Agent::is_connected`](crate::Agent::is_connected) in each ping. Emitted again when a known agent
    /// reregisters, possibly on another connection.
    WatchAgent {
        /// The agent.
        agent: AgentId,
        /// The connection to ping.
        connection: ConnectionId,
    },
    /// Stop pinging an agent and forget its connection.
    ForgetAgent {
        /// The agent.
        agent: AgentId,
        /// The agent's connection.
        connection: ConnectionId,
    },
    /// Send an input to the allocator.
    Allocate(mesos_allocation::Input),
    /// Apply an operation to the registry and respond with
    /// [`Input::RegistryDone`](crate::Input::RegistryDone).
    Registry {
        /// The token to include in the response.
        token: Token,
        /// The operation to apply.
        operation: mesos_registry::Operation,
    },
    /// Send requests to the authorizer and respond with [`Input::Authorized`](crate::Input::Authorized). The
    /// list is never empty.
    Authorize {
        /// The token to include in the response.
        token: Token,
        /// The subject to authorize.
        subject: Subject,
        /// The actions and objects to authorize.
        auth_requests: Vec<(Action, Object)>,
    },
    /// Apply [`Input::Due`](crate::Input::Due) after this delay.
    After(Duration, Timer),
    /// Notify the subscribers of the operator API.
    Observe(Observation),
    /// Reply to an operator's request.
    Reply {
        /// The ID that the master actor assigned to the request.
        request: RequestId,
        /// The outcome of the request.
        result: Result<(), OperatorError>,
    },
    /// Write a log line.
    Log(Level, String),
    /// Exit the process with this message, because the master cannot continue.
    Exit(String),
}

/// The severity of a log line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Level {
    /// A normal event in a healthy cluster.
    Info,
    /// A peer's message was ignored or rejected.
    Warning,
}

/// A message to an agent, not yet encoded.
#[derive(Clone, PartialEq, Debug)]
#[allow(missing_docs)] // variants are named after their messages
pub enum ToAgent {
    Registered(internal::SlaveRegisteredMessage),
    Reregistered(internal::SlaveReregisteredMessage),
    RunTask(Box<internal::RunTaskMessage>),
    RunTaskGroup(Box<internal::RunTaskGroupMessage>),
    KillTask(internal::KillTaskMessage),
    Acknowledge(internal::StatusUpdateAcknowledgementMessage),
    ExecutorMessage(internal::FrameworkToExecutorMessage),
    ShutdownFramework(internal::ShutdownFrameworkMessage),
    ShutdownExecutor(internal::ShutdownExecutorMessage),
    Drain(internal::DrainSlaveMessage),
    UpdateFramework(Box<internal::UpdateFrameworkMessage>),
    CheckpointResources(internal::CheckpointResourcesMessage),
    ApplyOperation(Box<internal::ApplyOperationMessage>),
    AcknowledgeOperation(internal::AcknowledgeOperationStatusMessage),
    ReconcileOperations(internal::ReconcileOperationsMessage),
    Shutdown(internal::ShutdownMessage),
    VolumesClaimed(VolumesClaimedMessage),
    VolumeAdmitted(VolumeAdmittedMessage),
}

impl ToAgent {
    /// Returns the message's wire name and encoding.
    #[must_use]
    pub fn to_wire(&self) -> (&'static str, Vec<u8>) {
        fn wire<M: stout::WireMessage>(message: &M) -> (&'static str, Vec<u8>) {
            (M::wire_name(), message.encode_wire())
        }
        match self {
            Self::Registered(m) => wire(m),
            Self::Reregistered(m) => wire(m),
            Self::RunTask(m) => wire(&**m),
            Self::RunTaskGroup(m) => wire(&**m),
            Self::KillTask(m) => wire(m),
            Self::Acknowledge(m) => wire(m),
            Self::ExecutorMessage(m) => wire(m),
            Self::ShutdownFramework(m) => wire(m),
            Self::ShutdownExecutor(m) => wire(m),
            Self::Drain(m) => wire(m),
            Self::UpdateFramework(m) => wire(&**m),
            Self::CheckpointResources(m) => wire(m),
            Self::ApplyOperation(m) => wire(&**m),
            Self::AcknowledgeOperation(m) => wire(m),
            Self::ReconcileOperations(m) => wire(m),
            Self::Shutdown(m) => wire(m),
            Self::VolumesClaimed(m) => wire(m),
            Self::VolumeAdmitted(m) => wire(m),
        }
    }
}

/// The reason why an operator's request failed.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum OperatorError {
    /// The request is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The authorizer denied the request.
    #[error("not authorized")]
    Forbidden,
    /// The object does not exist.
    #[error("{0}")]
    NotFound(String),
    /// The request conflicts with the current state.
    #[error("{0}")]
    Conflict(String),
    /// Another transition of the same agent is in progress. Retry later.
    #[error("{0}")]
    Unavailable(String),
}
