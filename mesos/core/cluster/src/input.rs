//! Inputs to the model.

use std::collections::VecDeque;
use std::sync::Arc;

use mesos_access::Subject;
use mesos_api::ext::v1::{
    AdmitVolumeMessage, AgentConditionsMessage, ClaimVolumesMessage, QuotaConfig, StoredSecret,
};
use mesos_api::internal;
use mesos_api::v1::offer::operation::{GrowVolume, ShrinkVolume};
use mesos_api::v1::quota::QuotaInfo;
use mesos_api::v1::{
    AgentId, DrainConfig, FrameworkId, OfferId, Resource, WeightInfo, maintenance, scheduler,
};
use mesos_registry::{Registry, SecretKey};

use crate::agents::announcement::Announcement;
use crate::agents::report::AgentReport;
use crate::connection::{AgentPeer, ConnectionId, RequestId, SchedulerPeer, Token};

/// An event to pass to [`Cluster::apply`](crate::Cluster::apply).
///
/// The master actor checks the syntax of calls ([`validation::call`](crate::validation::call)) before passing
/// them on.
#[derive(Clone, Debug)]
pub enum Input {
    /// The registry was recovered, and the master can start working. This must be applied exactly once. Any
    /// earlier input is dropped.
    Recovered(Box<Registry>),

    /// A SUBSCRIBE call, or a v0 registration or reregistration message.
    Subscribe(Subscribe),
    /// Any other scheduler call. It is dropped unless `from` is the connection of the framework named in the
    /// call.
    Call {
        /// The connection that the call arrived on.
        from: ConnectionId,
        /// The call.
        call: Box<scheduler::Call>,
    },
    /// An UPDATE_FRAMEWORK call over HTTP, whose outcome is an [`Effect::Reply`](crate::Effect::Reply).
    UpdateFramework {
        /// The connection of the framework's scheduler.
        from: ConnectionId,
        /// The ID that the master actor assigned to the request.
        request: RequestId,
        /// The new settings.
        update: Box<scheduler::call::UpdateFramework>,
    },
    /// A driver stopped without tearing down its framework (`DeactivateFrameworkMessage`).
    DeactivateFramework {
        /// The connection that the message arrived on.
        from: ConnectionId,
        /// The framework.
        framework: FrameworkId,
    },
    /// A scheduler's stream closed or its link broke.
    SchedulerDisconnected(ConnectionId),

    /// A new agent registers (`RegisterSlaveMessage`).
    RegisterAgent {
        /// The sender.
        peer: AgentPeer,
        /// The authenticated principal.
        principal: Option<String>,
        /// The message.
        message: Box<internal::RegisterSlaveMessage>,
        /// What the agent has appended to the message.
        announcement: Option<Announcement>,
    },
    /// An agent that already has an ID reregisters (`ReregisterSlaveMessage`).
    ReregisterAgent {
        /// The sender.
        peer: AgentPeer,
        /// The authenticated principal.
        principal: Option<String>,
        /// The decoded message, or the decoding error.
        report: Result<Box<AgentReport>, String>,
    },
    /// Any other message from an agent.
    Agent {
        /// The connection that the message arrived on.
        from: ConnectionId,
        /// The message.
        message: Box<FromAgent>,
    },
    /// The link to an agent broke.
    AgentDisconnected(ConnectionId),
    /// An agent missed the maximum number of consecutive pings.
    PingsTimedOut(AgentId),
    /// An agent responded to a ping after [`Input::PingsTimedOut`].
    PongReceived(AgentId),

    /// The response to [`Effect::Authorize`](crate::Effect::Authorize). An authorizer failure counts as a
    /// denial.
    Authorized {
        /// The token of the request.
        token: Token,
        /// One result per requested action, in request order.
        allowed: Vec<bool>,
    },
    /// The response to [`Effect::Registry`](crate::Effect::Registry): the operation was either stored or
    /// rejected. A storage failure is not reported here, because it terminates the process.
    RegistryDone {
        /// The token of the request.
        token: Token,
        /// `Err` contains the reason why the registry rejected the operation.
        result: Result<(), String>,
    },
    /// An output of the allocator.
    Allocation(mesos_allocation::Output),
    /// A timer started by [`Effect::After`](crate::Effect::After) expired.
    Due(Timer),

    /// An operator request. The model responds with an [`Effect::Reply`](crate::Effect::Reply) that has the
    /// same ID.
    Operator {
        /// The ID that the master actor assigned to the request.
        request: RequestId,
        /// The subject that made the request.
        subject: Subject,
        /// The requested action.
        action: OperatorAction,
    },
}

/// A scheduler's subscription request.
#[derive(Clone, Debug)]
pub struct Subscribe {
    /// The scheduler's connection.
    pub peer: SchedulerPeer,
    /// The authenticated principal.
    pub principal: Option<String>,
    /// The body of the call.
    pub subscribe: Box<scheduler::call::Subscribe>,
    /// The v0 `failover` flag, which allows taking over from another PID. HTTP schedulers always take over.
    pub force: bool,
}

/// A message from a registered agent.
#[derive(Clone, Debug)]
#[allow(missing_docs)] // variants are named after their messages
#[allow(clippy::large_enum_variant)] // the large variant is the most frequent
pub enum FromAgent {
    Unregister(internal::UnregisterSlaveMessage),
    Update(internal::UpdateSlaveMessage),
    StatusUpdate(internal::StatusUpdateMessage),
    ExecutorMessage(internal::ExecutorToFrameworkMessage),
    ExecutorExited(internal::ExitedExecutorMessage),
    OperationUpdate(internal::UpdateOperationStatusMessage),
    ClaimVolumes(ClaimVolumesMessage),
    AdmitVolume(AdmitVolumeMessage),
    Conditions(AgentConditionsMessage),
}

/// A timer requested by the model.
#[derive(Clone, PartialEq, Debug)]
pub enum Timer {
    /// An offer has been outstanding for `--offer_timeout`.
    OfferExpired(OfferId),
    /// The periodic check for offers that frameworks have held for too long is due.
    OverdueOffers,
    /// A disconnected framework's `failover_timeout` expired. Ignored if the framework has resubscribed.
    FrameworkFailover {
        /// The framework.
        framework: FrameworkId,
        /// The epoch of the disconnection that started this timer.
        epoch: u64,
    },
    /// The disconnection error should be resent to a framework's driver. Ignored if the framework has
    /// resubscribed.
    DisconnectedDriver {
        /// The framework.
        framework: FrameworkId,
        /// The epoch of the disconnection that started this timer.
        epoch: u64,
    },
    /// An agent has been disconnected for `--agent_reregister_timeout`. Ignored if the agent has
    /// reregistered.
    AgentReregistration {
        /// The agent.
        agent: AgentId,
        /// The epoch of the disconnection that started this timer.
        epoch: u64,
    },
    /// `--agent_reregister_timeout` has elapsed since the master failover.
    RecoveredAgents,
    /// The agents that a restored registry lacks have had the time to register.
    UnknownAgents,
    /// The removal rate limiter has a permit for the next agent.
    RemovalPermit,
    /// `--registry_gc_interval` has elapsed.
    RegistryGc,
    /// The next batch of a large RECONCILE call is due. Ignored if the scheduler's connection has changed.
    Reconcile(Reconciliation),
}

/// The remainder of a RECONCILE call. Large calls are processed in batches so that they do not block other
/// inputs.
#[derive(Clone, PartialEq, Debug)]
pub struct Reconciliation {
    pub(crate) framework: FrameworkId,
    /// The connection that made the call.
    pub(crate) connection: ConnectionId,
    pub(crate) remaining: RemainingTasks,
}

/// The tasks of a [`Reconciliation`] that have not been reported yet.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum RemainingTasks {
    /// The remaining tasks of an explicit reconciliation.
    Named(VecDeque<scheduler::call::reconcile::Task>),
    /// All of the framework's tasks after this one.
    After(Option<mesos_api::v1::TaskId>),
}

/// An action requested by an operator.
#[derive(Clone, Debug)]
pub enum OperatorAction {
    /// TEARDOWN of a framework.
    Teardown(FrameworkId),
    /// MARK_AGENT_GONE.
    MarkAgentGone(AgentId),
    /// DRAIN_AGENT.
    DrainAgent {
        /// The agent to drain.
        agent: AgentId,
        /// The drain options.
        config: DrainConfig,
    },
    /// DEACTIVATE_AGENT.
    DeactivateAgent(AgentId),
    /// REACTIVATE_AGENT.
    ReactivateAgent(AgentId),
    /// RESERVE_RESOURCES.
    Reserve {
        /// The target agent.
        agent: AgentId,
        /// The resources, including their reservations.
        resources: Vec<Resource>,
        /// The same resources with the reservations to replace, or empty.
        source: Vec<Resource>,
    },
    /// UNRESERVE_RESOURCES.
    Unreserve {
        /// The target agent.
        agent: AgentId,
        /// The resources to unreserve.
        resources: Vec<Resource>,
    },
    /// CREATE_VOLUMES.
    CreateVolumes {
        /// The target agent.
        agent: AgentId,
        /// The volumes to create.
        volumes: Vec<Resource>,
    },
    /// DESTROY_VOLUMES.
    DestroyVolumes {
        /// The target agent.
        agent: AgentId,
        /// The volumes to destroy.
        volumes: Vec<Resource>,
    },
    /// GROW_VOLUME.
    GrowVolume {
        /// The target agent.
        agent: AgentId,
        /// The volume and the space to add.
        grow: Box<GrowVolume>,
    },
    /// SHRINK_VOLUME.
    ShrinkVolume {
        /// The target agent.
        agent: AgentId,
        /// The volume and the amount to subtract.
        shrink: Box<ShrinkVolume>,
    },
    /// SET_QUOTA.
    SetQuota {
        /// The role's guarantee, as built by [`requested`](crate::validation::quota::requested).
        info: Arc<QuotaInfo>,
        /// Whether to skip the cluster capacity check.
        force: bool,
    },
    /// REMOVE_QUOTA of a role.
    RemoveQuota(String),
    /// UPDATE_QUOTA, which is applied atomically.
    UpdateQuota {
        /// The quotas that replace those of their roles.
        configs: Vec<QuotaConfig>,
        /// Whether to skip the cluster capacity check.
        force: bool,
    },
    /// UPDATE_WEIGHTS.
    UpdateWeights(Vec<WeightInfo>),
    /// UPDATE_MAINTENANCE_SCHEDULE.
    UpdateMaintenanceSchedule(maintenance::Schedule),
    /// PLAN_MAINTENANCE, an extension to Mesos that changes the schedule only for the given machines.
    PlanMaintenance {
        /// The machines.
        machines: Vec<mesos_api::v1::MachineId>,
        /// The planned unavailability, or `None` to remove the machines from the schedule.
        unavailability: Option<mesos_api::v1::Unavailability>,
    },
    /// START_MAINTENANCE.
    StartMaintenance(Vec<mesos_api::v1::MachineId>),
    /// STOP_MAINTENANCE.
    StopMaintenance(Vec<mesos_api::v1::MachineId>),
    /// RELEASE_OWNER, an extension to Mesos that ends the volume claims of the owner with this ID.
    ReleaseVolumeOwner(String),
    /// Kills a task as if its framework had asked for it.
    KillTask(mesos_api::ext::v1::call::KillTask),
    /// Creates or replaces a secret, which is already encrypted.
    SetSecret(Arc<StoredSecret>),
    /// Removes a secret.
    RemoveSecret(SecretKey),
}
