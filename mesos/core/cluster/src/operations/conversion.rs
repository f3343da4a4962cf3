//! The operations that convert an agent's resources immediately: RESERVE, UNRESERVE, CREATE, DESTROY,
//! GROW_VOLUME and SHRINK_VOLUME.

use std::sync::Arc;

use mesos_api::internal::{ApplyOperationMessage, ResourceVersionUuid};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type;
use mesos_api::v1::{self, AgentId, FrameworkId, OperationState, OperationStatus, ResourceProviderId, Uuid};
use mesos_resources::{Resources, conversions, format, operation_provider_id};

use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::offers::acceptance::Remaining;
use crate::operations::feedback::{OperationRef, check_id};
use crate::operations::replay::Request;
use crate::step::Step;
use crate::validation;
use crate::validation::operation::{Requester, resized};

/// Describes an operation type for error messages.
fn purpose(r#type: Type) -> &'static str {
    match r#type {
        Type::Reserve => "reserve resources",
        Type::Unreserve => "unreserve resources",
        Type::Create => "create persistent volumes",
        Type::Destroy => "destroy persistent volumes",
        Type::GrowVolume | Type::ShrinkVolume => "resize persistent volumes",
        _ => "apply operations",
    }
}

/// Validates an operation, using the rules for the framework or operator that requested it.
pub(crate) fn check(
    operation: &Operation,
    requester: Requester<'_>,
    agent: &crate::agents::agent::Agent,
) -> validation::ValidationResult {
    match operation {
        Operation { reserve: Some(reserve), .. } if operation.r#type() == Type::Reserve => {
            if !reserve.source.is_empty() {
                validation::reservation_update::check(reserve, requester, agent)?;
                mesos_resources::conversions(operation).map_err(|error| error.to_string())?;
            }
            validation::operation::reserve(reserve, requester, agent.capabilities)
        }
        Operation { unreserve: Some(unreserve), .. } if operation.r#type() == Type::Unreserve => {
            validation::operation::unreserve(unreserve)
        }
        Operation { create: Some(create), .. } if operation.r#type() == Type::Create => {
            validation::operation::create(create, requester, agent)
        }
        Operation { destroy: Some(destroy), .. } if operation.r#type() == Type::Destroy => {
            validation::operation::destroy(destroy, agent)
        }
        _ if resized(operation).is_some() => validation::operation::resize(operation, agent),
        _ => Err("The operation does not convert resources".to_owned()),
    }
}

impl Cluster {
    /// Applies an operation of an ACCEPT call, or drops it if it is invalid.
    pub(crate) fn convert(
        &mut self,
        remaining: &mut Remaining,
        operation: Operation,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let named = OperationRef::of(&operation);
        if let Err(error) = self.try_convert(remaining, operation, allowed, cx) {
            self.drop_operation(&remaining.framework, &named, OperationState::OperationError, &error, cx);
        }
    }

    fn try_convert(
        &mut self,
        remaining: &mut Remaining,
        operation: Operation,
        allowed: bool,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let r#type = operation.r#type();
        let framework = self.framework(&remaining.framework).ok_or("the framework has been removed")?;
        if !allowed {
            return Err(format!("Not authorized to {} as '{}'", purpose(r#type), framework.info.principal()));
        }
        let agent = self.agent(&remaining.agent).ok_or("the agent has been removed")?;
        check(&operation, Requester::Framework(framework), agent)?;
        validation::volume_use::unused(&operation, agent, &self.state)?;
        check_id(framework, agent, &operation)?;
        let conversions = conversions(&operation).map_err(|error| error.to_string())?;
        let mut after = remaining.resources.clone();
        for conversion in &conversions {
            after = after.convert(conversion).map_err(|error| error.to_string())?;
        }
        if r#type == Type::Destroy {
            self.rescind_volumes(&remaining.agent, &operation, cx);
        }
        self.apply_to_agent(Some(&remaining.framework), &remaining.agent, operation, cx)?;
        remaining.resources = after;
        if matches!(r#type, Type::Create | Type::Destroy) {
            remaining.shared = remaining.resources.shared();
        }
        remaining.conversions.extend(conversions);
        Ok(())
    }

    /// Rescinds the offers that contain a volume that is about to be destroyed.
    fn rescind_volumes(&mut self, agent: &AgentId, operation: &Operation, cx: &mut Step<'_>) {
        let volumes = operation.destroy.iter().flat_map(|destroy| destroy.volumes.iter().cloned());
        let Ok(mut volumes) = Resources::from_protos(volumes) else { return };
        volumes.unallocate();
        let Some(agent) = self.agent(agent) else { return };
        let holding: Vec<_> = agent
            .offers
            .iter()
            .filter(|id| {
                self.state.offers.get(*id).is_some_and(|offer| {
                    let mut offered = offer.resources.persistent_volumes();
                    offered.unallocate();
                    volumes.iter().any(|volume| offered.contains(&Resources::from(volume.clone())))
                })
            })
            .copied()
            .collect();
        for offer in holding {
            self.return_offer(offer, None, true, cx);
        }
    }

    /// Applies an operation to an agent's total resources and sends it to the agent.
    ///
    /// The operation is speculative: the resources count as converted immediately, on the assumption that it
    /// will succeed.
    pub(crate) fn apply_to_agent(
        &mut self,
        framework: Option<&FrameworkId>,
        id: &AgentId,
        operation: Operation,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let agent = self.agent(id).ok_or("the agent has been removed")?;
        let mut unallocated = operation.clone();
        format::unallocate_all(&mut unallocated);
        let total = agent.total.apply(&unallocated).map_err(|error| error.to_string())?;
        if !agent.capabilities.resource_provider {
            self.unconfirmed_destroys.operation_sent(id, &operation, None, cx.now);
            self.checkpoint_total(id, total, cx);
            self.count_terminal_operation(operation.r#type(), OperationState::OperationFinished);
            return Ok(());
        }
        self.send_operation(framework, id, operation, cx)?;
        self.set_total(id, total);
        Ok(())
    }

    /// Sends an operation to an agent that applies operations itself, and tracks it until it is terminal.
    pub(crate) fn send_operation(
        &mut self,
        framework: Option<&FrameworkId>,
        id: &AgentId,
        operation: Operation,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let agent = self.agent(id).ok_or("the agent has been removed")?;
        let provider = operation_provider_id(&operation).map_err(|error| error.to_string())?;
        let version = match &provider {
            None => agent.resource_version.clone(),
            Some(name) => agent
                .resource_providers
                .get(&ResourceProviderId::from(name.as_str()))
                .map(|(_, version)| version.clone()),
        };
        let version = version.ok_or("the resource version is unknown")?;
        if operation.r#type() == Type::Destroy {
            let announcement = agent.announcement.clone();
            self.unconfirmed_destroys.begin_sequence(id, announcement.as_deref());
        }
        let uuid = self.ids.uuid();
        let record = v1::Operation {
            framework_id: framework.cloned(),
            agent_id: Some(id.clone()),
            info: operation.clone(),
            latest_status: OperationStatus {
                operation_id: operation.id.clone(),
                state: OperationState::OperationPending as i32,
                ..OperationStatus::default()
            },
            statuses: Vec::new(),
            uuid: Uuid { value: uuid.clone() },
        };
        self.track_operation(id, record);
        let request = Request { uuid: uuid.clone(), resource_version: version.clone() };
        self.unconfirmed_destroys.operation_sent(id, &operation, Some(request), cx.now);
        let message = ApplyOperationMessage {
            framework_id: framework.cloned(),
            operation_info: operation,
            operation_uuid: Uuid { value: uuid },
            resource_version_uuid: ResourceVersionUuid {
                resource_provider_id: provider.map(Into::into),
                uuid: Uuid { value: version },
            },
        };
        if let Some(to) = self.connected_agent(id) {
            cx.send(to, ToAgent::ApplyOperation(Box::new(message)));
        }
        Ok(())
    }

    pub(crate) fn set_total(&mut self, id: &AgentId, total: Resources) {
        if let Some(agent) = self.agent_mut(id) {
            agent.checkpointed = total.filter(|resource| resource.needs_checkpointing());
            agent.total = total;
        }
    }

    /// Tracks an operation in its agent and its framework.
    pub(crate) fn track_operation(&mut self, id: &AgentId, record: v1::Operation) {
        let uuid = record.uuid.value.clone();
        if let Some(owner) = &record.framework_id {
            match self.framework_mut(owner) {
                Some(framework) => framework.track_operation(uuid.clone(), id.clone(), &record.info),
                None => {
                    self.awaited_operations
                        .entry(owner.clone())
                        .or_default()
                        .insert(uuid.clone(), id.clone());
                }
            }
        }
        if let Some(agent) = self.agent_mut(id) {
            agent.operations.insert(uuid, Arc::new(record));
        }
    }
}
