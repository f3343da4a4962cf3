//! The operations that convert an agent's resources immediately: RESERVE, UNRESERVE, CREATE, DESTROY,
//! GROW_VOLUME and SHRINK_VOLUME.

use std::collections::BTreeSet;
use std::slice;
use std::sync::Arc;

use mesos_access::{Action, Object};
use mesos_api::internal::{ApplyOperationMessage, ResourceVersionUuid};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type;
use mesos_api::v1::{
    self, AgentId, FrameworkId, OperationState, OperationStatus, Resource, ResourceProviderId, Uuid,
};
use mesos_resources::{Resources, consumed, conversions, format, operation_provider_id};

use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::offers::acceptance::Remaining;
use crate::operations::feedback::{OperationRef, check_id};
use crate::step::Step;
use crate::validation;
use crate::validation::operation::{Requester, resized};

/// Returns the authorization requests for an operation, at least one if its type requires authorization. Its
/// resources must be in the post-reservation-refinement format.
pub(crate) fn auth_requests_for(operation: &Operation) -> Vec<(Action, Object)> {
    let (action, resources) = match operation.r#type() {
        Type::Reserve => (Action::ReserveResources, operation.reserve.as_ref().map(|it| &it.resources[..])),
        Type::Unreserve => {
            (Action::UnreserveResources, operation.unreserve.as_ref().map(|it| &it.resources[..]))
        }
        Type::Create => (Action::CreateVolume, operation.create.as_ref().map(|it| &it.volumes[..])),
        Type::Destroy => (Action::DestroyVolume, operation.destroy.as_ref().map(|it| &it.volumes[..])),
        Type::GrowVolume | Type::ShrinkVolume => {
            (Action::ResizeVolume, resized(operation).map(slice::from_ref))
        }
        // DESTROY_DISK of any other disk has been converted to its Mesos 1.5 equivalent.
        Type::DestroyDisk => (Action::DestroyRawDisk, consumed(operation).map(slice::from_ref)),
        _ => return Vec::new(),
    };
    let mut names = BTreeSet::new();
    let mut auth_requests = Vec::new();
    for resource in resources.into_iter().flatten() {
        let name = match action {
            // Only one reservation can be pushed at a time, and the earlier ones are already authorized.
            Action::ReserveResources
            | Action::CreateVolume
            | Action::ResizeVolume
            | Action::DestroyRawDisk => Some(reservation_role(resource)),
            Action::UnreserveResources => {
                resource.reservations.last().and_then(|reservation| reservation.principal.clone())
            }
            _ => resource
                .disk
                .as_ref()
                .and_then(|disk| disk.persistence.as_ref())
                .map(|persistence| persistence.principal().to_owned()),
        };
        if let Some(name) = name.filter(|name| names.insert(name.clone())) {
            auth_requests.push((action, Object::of_value(name).with_resource(resource.clone())));
        }
    }
    if auth_requests.is_empty() {
        auth_requests.push((action, Object::any()));
    }
    auth_requests
}

fn reservation_role(resource: &Resource) -> String {
    let role = resource.reservations.last().and_then(|reservation| reservation.role.clone());
    role.unwrap_or_else(|| "*".to_owned())
}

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
            self.checkpoint_total(id, total, cx);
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

#[cfg(test)]
mod tests {
    use mesos_api::v1::offer::operation::{Reserve, Unreserve};
    use mesos_api::v1::resource::ReservationInfo;

    use super::*;

    fn reserved(role: &str, principal: Option<&str>) -> Resource {
        Resource {
            name: "cpus".into(),
            reservations: vec![ReservationInfo {
                role: Some(role.into()),
                principal: principal.map(Into::into),
                ..ReservationInfo::default()
            }],
            ..Resource::default()
        }
    }

    fn names(operation: &Operation) -> Vec<Option<String>> {
        let name = |object: Object| object.value.map(|value| value.to_string());
        auth_requests_for(operation).into_iter().map(|(_, object)| name(object)).collect()
    }

    #[test]
    fn each_reservation_role_is_authorized_once() {
        let operation = Operation {
            r#type: Some(Type::Reserve as i32),
            reserve: Some(Reserve {
                resources: vec![reserved("a", None), reserved("b", None), reserved("a", None)],
            }),
            ..Operation::default()
        };
        assert_eq!(names(&operation), [Some("a".into()), Some("b".into())]);
    }

    #[test]
    fn operation_without_principals_is_still_authorized() {
        let operation = Operation {
            r#type: Some(Type::Unreserve as i32),
            unreserve: Some(Unreserve { resources: vec![reserved("a", None)] }),
            ..Operation::default()
        };
        assert_eq!(names(&operation), [None]);
    }
}
