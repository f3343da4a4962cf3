//! Requests in flight to the authorizer, the registrar and the allocator.

use mesos_access::{Action, Object, Subject};
use mesos_api::ext::v1::VolumesClaimedMessage;
use mesos_api::v1::AgentId;
use mesos_registry::Operation;
use stout::Time;

use crate::agents::registration::Registration;
use crate::agents::removal::RemovalReason;
use crate::agents::reregistration::Reregistration;
use crate::agents::unreachable::UnreachableCause;
use crate::cluster::Cluster;
use crate::connection::{ConnectionId, RequestId, Token};
use crate::effect::Effect;
use crate::frameworks::update::PendingUpdate;
use crate::input::{OperatorAction, Subscribe};
use crate::offers::acceptance::Acceptance;
use crate::operator::drain::DeactivationWrite;
use crate::operator::maintenance::MaintenanceWrite;
use crate::operator::quota::RoleWrite;
use crate::operator::resources::OperatorOperation;
use crate::step::Step;

/// The work to resume when the authorizer responds.
#[derive(Debug)]
pub(crate) enum PendingAuthorization {
    Subscribe(Subscribe),
    UpdateFramework(PendingUpdate),
    Register(Registration),
    Reregister(Reregistration),
    Accept(Acceptance),
    Operator { request: RequestId, action: OperatorAction, principal: Option<String> },
    OperatorOperation(OperatorOperation),
}

/// The work to resume when a registry write completes.
#[derive(Debug)]
pub(crate) enum Write {
    Admit(Registration),
    /// An agent's `AgentInfo` changed, or the agent is reachable again.
    Readmit(Reregistration),
    MarkUnreachable {
        agent: AgentId,
        since: Time,
        cause: UnreachableCause,
        message: String,
    },
    /// An agent did not reregister after a failover.
    MarkRecoveredUnreachable {
        agent: AgentId,
        since: Time,
    },
    MarkGone {
        /// `None` if the agent is marked gone at the end of a drain.
        request: Option<RequestId>,
        agent: AgentId,
        when: Time,
    },
    Deactivation {
        request: RequestId,
        agent: AgentId,
        change: DeactivationWrite,
    },
    Drained(AgentId),
    Remove {
        agent: AgentId,
        cause: String,
        reason: RemovalReason,
    },
    Prune {
        unreachable: Vec<AgentId>,
        gone: Vec<AgentId>,
    },
    Weights,
    Role {
        request: RequestId,
        change: RoleWrite,
    },
    Maintenance {
        request: RequestId,
        change: MaintenanceWrite,
    },
    VolumeClaims {
        agent: AgentId,
        response: VolumesClaimedMessage,
    },
    /// Claims were released, at an operator's request or because their agent is gone.
    VolumeRelease(Option<RequestId>),
    FrameworkOwners,
    /// Something for the next master is stored, on which the response to an operator may wait.
    Handover(Option<RequestId>),
    Secret(RequestId),
}

/// The work to resume when the allocator responds.
#[derive(Debug)]
pub(crate) enum PendingAllocatorCall {
    OperatorOperation(OperatorOperation),
}

impl Cluster {
    /// Sends requests to the authorizer. With an empty list, the work is resumed immediately.
    pub(crate) fn authorize(
        &mut self,
        subject: Subject,
        auth_requests: Vec<(Action, Object)>,
        pending: PendingAuthorization,
        cx: &mut Step<'_>,
    ) -> Token {
        let token = self.ids.token();
        if auth_requests.is_empty() {
            self.finish_authorization(pending, token, &[], cx);
            return token;
        }
        self.authorizations.insert(token, pending);
        cx.push(Effect::Authorize { token, subject, auth_requests });
        token
    }

    pub(crate) fn authorized(&mut self, token: Token, allowed: &[bool], cx: &mut Step<'_>) {
        if let Some(pending) = self.authorizations.remove(&token) {
            self.finish_authorization(pending, token, allowed, cx);
        }
    }

    fn finish_authorization(
        &mut self,
        pending: PendingAuthorization,
        token: Token,
        allowed: &[bool],
        cx: &mut Step<'_>,
    ) {
        let all = allowed.iter().all(|allowed| *allowed);
        match pending {
            PendingAuthorization::Subscribe(subscribe) => self.subscription_authorized(subscribe, all, cx),
            PendingAuthorization::UpdateFramework(update) => {
                self.framework_update_authorized(update, token, all, cx)
            }
            PendingAuthorization::Register(registration) => {
                self.registration_authorized(registration, all, cx)
            }
            PendingAuthorization::Reregister(registration) => {
                self.reregistration_authorized(registration, all, cx)
            }
            PendingAuthorization::Accept(acceptance) => {
                self.acceptance_authorized(acceptance, token, allowed, cx)
            }
            PendingAuthorization::Operator { request, action, principal } => {
                self.operator_authorized(request, action, principal, all, cx)
            }
            PendingAuthorization::OperatorOperation(operation) => {
                self.operator_operation_authorized(operation, all, cx)
            }
        }
    }

    /// Asks the registrar to store an operation.
    pub(crate) fn write(&mut self, operation: Operation, write: Write, cx: &mut Step<'_>) {
        let token = self.ids.token();
        self.writes.insert(token, write);
        cx.push(Effect::Registry { token, operation });
    }

    pub(crate) fn registry_done(&mut self, token: Token, result: Result<(), String>, cx: &mut Step<'_>) {
        let Some(write) = self.writes.remove(&token) else { return };
        match write {
            Write::Admit(registration) => self.admitted(registration, result, cx),
            Write::Readmit(registration) => self.readmitted(registration, result, cx),
            Write::MarkUnreachable { agent, since, cause, message } => {
                self.marked_unreachable(&agent, since, cause, &message, result, cx);
            }
            Write::MarkRecoveredUnreachable { agent, since } => {
                self.recovered_marked_unreachable(&agent, since, result, cx);
            }
            Write::MarkGone { request, agent, when } => self.marked_gone(request, &agent, when, result, cx),
            Write::Deactivation { request, agent, change } => {
                self.deactivation_stored(request, &agent, change, result, cx);
            }
            Write::Drained(agent) => self.drained(&agent, result, cx),
            Write::Remove { agent, cause, reason } => self.removed(&agent, &cause, reason, result, cx),
            Write::Prune { unreachable, gone } => self.pruned(&unreachable, &gone, result, cx),
            Write::Weights => {
                if let Err(error) = result {
                    cx.warn(format!("failed to store --weights in the registry: {error}"));
                }
            }
            Write::Role { request, change } => self.role_stored(request, change, result, cx),
            Write::Maintenance { request, change } => self.maintenance_stored(request, change, result, cx),
            // The registry never rejects these operations.
            Write::VolumeClaims { agent, response } => self.volume_claims_stored(&agent, response, cx),
            Write::VolumeRelease(request) | Write::Handover(request) => {
                request.into_iter().for_each(|it| self.reply(it, Ok(()), cx))
            }
            Write::FrameworkOwners => {}
            Write::Secret(request) => self.reply(request, Ok(()), cx),
        }
    }

    pub(crate) fn handle_allocator_response(
        &mut self,
        token: Token,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        match self.allocator_calls.remove(&token) {
            Some(PendingAllocatorCall::OperatorOperation(operation)) => {
                self.operator_operation_available(operation, result, cx);
            }
            None => {}
        }
    }

    /// Rejects a subscription with an error, and closes the connection unless it belongs to a framework.
    pub(crate) fn reject_subscription(&mut self, connection: ConnectionId, error: &str, cx: &mut Step<'_>) {
        cx.notify(Some(connection), crate::frameworks::event::SchedulerEvent::Error(error.to_owned()));
        if !self.schedulers.contains_key(&connection) {
            cx.push(Effect::CloseScheduler(connection));
        }
    }
}
