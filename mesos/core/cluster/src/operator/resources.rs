//! RESERVE_RESOURCES, UNRESERVE_RESOURCES, CREATE_VOLUMES, DESTROY_VOLUMES, GROW_VOLUME and SHRINK_VOLUME.

use mesos_access::{Action, Object, Subject};
use mesos_allocation::Input as Allocate;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Create, Destroy, Reserve, Unreserve};
use mesos_api::v1::{AgentId, Filters};
use mesos_resources::{Resources, conversions, validate};

use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::effect::OperatorError;
use crate::input::OperatorAction;
use crate::operations::authorization::auth_requests_for;
use crate::operations::conversion::check;
use crate::operator::actions::NO_AGENT;
use crate::pending::PendingAllocatorCall;
use crate::step::Step;
use crate::validation::operation::Requester;
use crate::validation::volume_use;

/// An operator's operation on an agent's unallocated resources.
#[derive(Debug)]
pub(crate) struct OperatorOperation {
    request: RequestId,
    agent: AgentId,
    operation: Box<Operation>,
}

type AuthRequests = Vec<(Action, Object)>;

fn operation_of(action: OperatorAction) -> Result<(AgentId, Operation), OperatorAction> {
    Ok(match action {
        OperatorAction::Reserve { agent, resources, source } => {
            (agent, Operation::reserve(Reserve { resources, source }))
        }
        OperatorAction::Unreserve { agent, resources } => {
            (agent, Operation::unreserve(Unreserve { resources }))
        }
        OperatorAction::CreateVolumes { agent, volumes } => (agent, Operation::create(Create { volumes })),
        OperatorAction::DestroyVolumes { agent, volumes } => (agent, Operation::destroy(Destroy { volumes })),
        OperatorAction::GrowVolume { agent, grow } => (agent, Operation::grow_volume(*grow)),
        OperatorAction::ShrinkVolume { agent, shrink } => (agent, Operation::shrink_volume(*shrink)),
        other => return Err(other),
    })
}

fn invalid(operation: &Operation, agent: &AgentId, error: &str) -> String {
    format!("Invalid {} operation on agent {agent}: {error}", operation.r#type().as_str_name())
}

impl Cluster {
    /// Runs the initial validation of a resource operation. Any other action is returned as
    /// the outer `Err`.
    pub(crate) fn operator_operation(
        &self,
        request: RequestId,
        subject: &Subject,
        action: OperatorAction,
    ) -> Result<Result<(OperatorOperation, AuthRequests), OperatorError>, OperatorAction> {
        let (agent, mut operation) = operation_of(action)?;
        Ok(match self.check_operator_operation(&agent, subject, &mut operation) {
            Ok(auth_requests) => {
                let operation = Box::new(operation);
                Ok((OperatorOperation { request, agent, operation }, auth_requests))
            }
            Err(error) => Err(OperatorError::Invalid(error)),
        })
    }

    fn check_operator_operation(
        &self,
        agent: &AgentId,
        subject: &Subject,
        operation: &mut Operation,
    ) -> Result<AuthRequests, String> {
        let Some(agent) = self.agent(agent) else { return Err(NO_AGENT.to_owned()) };
        validate::operation(operation).map_err(|error| error.to_string())?;
        check(operation, Requester::Operator(subject.principal.as_deref()), agent)
            .map_err(|error| invalid(operation, &agent.id, &error))?;
        Ok(auth_requests_for(operation))
    }

    fn check_volumes_unused(&self, id: &AgentId, operation: &Operation) -> Result<(), String> {
        let agent = self.agent(id).ok_or(NO_AGENT)?;
        volume_use::unused(operation, agent, &self.state).map_err(|error| invalid(operation, id, &error))
    }

    pub(crate) fn operator_operation_authorized(
        &mut self,
        operation: OperatorOperation,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let request = operation.request;
        if !allowed {
            self.reply(request, Err(OperatorError::Forbidden), cx);
            return;
        }
        // The error names tasks, so this check follows authorization.
        if let Err(error) = self.check_volumes_unused(&operation.agent, &operation.operation) {
            self.reply(request, Err(OperatorError::Invalid(error)), cx);
            return;
        }
        if let Err(error) = self.rescind_for_operation(&operation, cx) {
            self.reply(request, Err(OperatorError::Conflict(error)), cx);
            return;
        }
        let token = self.ids.token();
        cx.allocate(Allocate::UpdateAvailable {
            agent: operation.agent.clone(),
            token: token.0,
            operations: vec![(*operation.operation).clone()],
        });
        self.allocator_calls.insert(token, PendingAllocatorCall::OperatorOperation(operation));
    }

    /// Rescinds offers until enough resources are free for the operation.
    ///
    /// Resources that appear free may be offered before the allocator receives the operation, so only
    /// rescinded resources are counted.
    fn rescind_for_operation(
        &mut self,
        operation: &OperatorOperation,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let conversions = conversions(&operation.operation).map_err(|error| error.to_string())?;
        let mut required: Resources = conversions.iter().map(|conversion| &conversion.consumed).sum();
        let shared = required.shared();
        let Some(agent) = self.agent(&operation.agent) else { return Ok(()) };
        for number in agent.offers.clone() {
            let Some(offer) = self.state.offers.get(&number) else { continue };
            let mut offered = offer.resources.clone();
            offered.unallocate();
            let left = &required - &offered;
            // Every offer can hold a copy of a shared volume.
            if left == required && &shared - &offered == shared {
                continue; // This offer has none of the required resources.
            }
            required = left;
            // The filter stops the allocator from reoffering these resources before it receives the
            // operation.
            self.return_offer(number, Some(Filters::default()), true, cx);
        }
        Ok(())
    }

    pub(crate) fn operator_operation_available(
        &mut self,
        operation: OperatorOperation,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        let OperatorOperation { request, agent, operation } = operation;
        let result = match result {
            Ok(()) => self.apply_to_agent(None, &agent, *operation, cx),
            // A task may have taken a volume since it was checked.
            Err(error) => {
                let in_use =
                    self.agent(&agent).and_then(|it| volume_use::unused(&operation, it, &self.state).err());
                Err(in_use.unwrap_or(error))
            }
        };
        match result {
            Ok(()) => self.store_unconfirmed_destroys(Some(request), cx),
            Err(error) => self.reply(request, Err(OperatorError::Conflict(error)), cx),
        }
    }
}
