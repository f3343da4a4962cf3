//! Resource providers, and the operations that the master wants carried out on an agent.
//!
//! What an operation does to a provider's disks is that provider's matter: it remembers them, and says what became of them.
//! For the agent's own resources, see `operations`.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::internal::update_slave_message::{Operations, ResourceProvider, ResourceProviders};
use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, ReconcileOperationsMessage,
    UpdateOperationStatusMessage, UpdateSlaveMessage,
};
use mesos_api::v1::resource_provider::call::UpdateOperationStatus;
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation};
use mesos_api::v1::{
    Operation, OperationState, Resource, ResourceProviderId, ResourceProviderInfo, Uuid, offer,
};
use mesos_resources::{Conversion, Resources, consumed, format, is_over, operation_provider_id};
use mesos_updates::RETRY_WAIT_MIN;

use crate::events::Effect;
use crate::operations::{PROVIDER_REMOVED, pending};
use crate::{Phase, Workload};

/// A resource provider, as its agent knows it.
#[derive(Debug, Clone, PartialEq)]
pub struct Provided {
    /// Who it is.
    pub info: ResourceProviderInfo,
    /// The version of its resources.
    pub version: Uuid,
    /// What it has; nothing while it is away.
    pub total: Resources,
    /// Its operations that are not over, by UUID.
    pub operations: BTreeMap<Vec<u8>, Operation>,
}

/// What is passed on to a provider.
#[derive(Debug, Clone, PartialEq)]
pub enum ToProvider {
    /// Carry out an operation.
    Apply(Box<ApplyOperation>),
    /// The master knows a status.
    Acknowledge(AcknowledgeOperationStatus),
    /// The master asks about operations.
    Reconcile(Vec<Uuid>),
}

fn unallocated(resources: &[Resource]) -> Resources {
    let mut resources = Resources::from_protos(resources.iter().cloned()).unwrap_or_default();
    resources.unallocate();
    resources
}

/// What there is after a reservation or a persistent volume is made or goes; nothing if it does not fit, or for any other
/// operation.
fn applied(total: &Resources, operation: &offer::Operation) -> Option<Resources> {
    let mut operation = operation.clone();
    format::unallocate_all(&mut operation);
    total.apply(&operation).ok()
}

impl Workload {
    /// The resource providers, by id. Those that are away have nothing.
    pub fn providers(&self) -> &BTreeMap<String, Arc<Provided>> {
        &self.providers
    }

    /// Whether tasks or executors have resources of the provider of this type and name, or it carries out an operation.
    pub fn uses_provider(&self, kind: &str, name: &str) -> bool {
        let used = self.used();
        let mut named =
            self.providers.iter().filter(|(_, it)| it.info.r#type == kind && it.info.name == name);
        named.any(|(id, provider)| {
            // One that is away may never end its operations, and must be removable all the same.
            let works = !provider.total.is_empty()
                && provider.operations.values().any(|it| !is_over(it.latest_status.state()));
            works || used.iter().any(|resource| resource.provider_id() == Some(id.as_str()))
        })
    }

    /// Whether tasks or executors have resources of this provider.
    pub fn uses_resources_of(&self, id: &ResourceProviderId) -> bool {
        self.used().iter().any(|resource| resource.provider_id() == Some(id.value.as_str()))
    }

    /// All resources: the agent's own, and those of its providers.
    pub fn total_with_providers(&self) -> Resources {
        self.providers.values().fold(self.total.clone(), |total, provider| total + &provider.total)
    }

    /// What the master is told of resources beside those that the agent registers with.
    fn all_resources(&self) -> UpdateSlaveMessage {
        let provider = |provider: &Arc<Provided>| ResourceProvider {
            info: Some(provider.info.clone()),
            total_resources: provider.total.to_protos(),
            operations: Operations { operations: provider.operations.values().cloned().collect() },
            resource_version_uuid: provider.version.clone(),
        };
        let lent = UpdateSlaveMessage {
            slave_id: self.agent_id(),
            oversubscribed_resources: self.oversubscribed.iter().flat_map(Resources::to_protos).collect(),
            update_oversubscribed_resources: Some(self.oversubscribed.is_some()),
            ..UpdateSlaveMessage::default()
        };
        if !self.options.resource_providers {
            return lent;
        }
        UpdateSlaveMessage {
            operations: Some(Operations { operations: self.own_operations().collect() }),
            resource_version_uuid: Some(Uuid { value: self.resource_version.clone() }),
            resource_providers: Some(ResourceProviders {
                providers: self.providers.values().map(provider).collect(),
            }),
            ..lent
        }
    }

    /// Tells the master, if there is one; if not, it is told when there is.
    pub(crate) fn tell_resources(&self, out: &mut Vec<Effect>) {
        let has_more = self.options.resource_providers || self.oversubscribed.is_some();
        if self.phase == Phase::Running && has_more {
            out.push(Effect::UpdateResources(Box::new(self.all_resources())));
        }
    }

    pub(crate) fn provider_says(&mut self, provided: Provided, out: &mut Vec<Effect>) {
        let Some(id) = provided.info.id.clone() else { return };
        self.providers.insert(id.value, Arc::new(provided));
        self.tell_resources(out);
    }

    pub(crate) fn provider_gone(&mut self, id: &ResourceProviderId, out: &mut Vec<Effect>) {
        if let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut) {
            provider.total = Resources::new();
            self.tell_resources(out);
        }
    }

    /// Nobody else will end the operations of these providers, or say again how they have ended.
    pub(crate) fn providers_removed(&mut self, ids: Vec<ResourceProviderId>, out: &mut Vec<Effect>) {
        let mut left = Vec::new();
        for id in ids {
            let provider = self.providers.remove(&id.value).map(Arc::unwrap_or_clone);
            left.extend(provider.into_iter().flat_map(|provider| provider.operations.into_values()));
            Arc::make_mut(&mut self.removed_providers).insert(id.value);
        }
        let over: Vec<_> = left.into_iter().filter_map(|operation| self.inherit(operation)).collect();
        // The master asks then about the operations that only it knows, since the agent was started anew.
        self.tell_resources(out);
        over.iter().for_each(|uuid| self.tell_end(uuid, RETRY_WAIT_MIN, out));
        self.put_in_force(out);
    }

    /// The master wants resources changed.
    pub(crate) fn apply_operation(&mut self, message: ApplyOperationMessage, out: &mut Vec<Effect>) {
        let uuid = &message.operation_uuid.value;
        let is_provided = |provider: &Arc<Provided>| provider.operations.contains_key(uuid);
        let is_known = self.ended.contains_key(uuid) || self.providers.values().any(is_provided);
        // What came before the agent has told its master what it has, that master does not count on any more.
        if is_known || self.phase != Phase::Running {
            return;
        }
        match operation_provider_id(&message.operation_info) {
            Err(error) => self.drop_operation(&message, error.to_string(), out),
            Ok(None) => self.apply_to_own(&message, out),
            Ok(Some(id)) => match self.check_provided(&id, &message) {
                Err(reason) => {
                    self.drop_operation(&message, reason, out);
                    // The master may have counted on it.
                    self.tell_resources(out);
                }
                Ok(()) => self.pass_to_provider(id, message, out),
            },
        }
    }

    /// Checks that a provider has what the master thinks that it has.
    fn check_provided(&self, id: &str, message: &ApplyOperationMessage) -> Result<(), String> {
        let Some(provider) = self.providers.get(id) else {
            return Err(format!("the resource provider {id} is not there"));
        };
        if provider.version != message.resource_version_uuid.uuid {
            return Err("the resources have changed since they were offered".to_owned());
        }
        let there = match consumed(&message.operation_info) {
            Some(disk) => provider.total.contains(&unallocated(std::slice::from_ref(disk))),
            None => applied(&provider.total, &message.operation_info).is_some(),
        };
        if there { Ok(()) } else { Err(format!("the resource provider {id} does not have the resources")) }
    }

    fn pass_to_provider(&mut self, id: String, message: ApplyOperationMessage, out: &mut Vec<Effect>) {
        if let Some(provider) = self.providers.get_mut(&id).map(Arc::make_mut) {
            // The master counts on reservations and persistent volumes: so does who looks at the agent.
            if let Some(total) = applied(&provider.total, &message.operation_info) {
                provider.total = total;
            }
            provider.operations.insert(message.operation_uuid.value.clone(), pending(&message));
        }
        let apply = ApplyOperation {
            framework_id: message.framework_id,
            info: message.operation_info,
            operation_uuid: message.operation_uuid,
            resource_version_uuid: message.resource_version_uuid.uuid,
        };
        out.push(Effect::ToProvider(ResourceProviderId { value: id }, ToProvider::Apply(Box::new(apply))));
    }

    /// A provider says what became of an operation. The first end of it counts, and changes what the provider has.
    pub(crate) fn provider_status(
        &mut self,
        id: &ResourceProviderId,
        update: UpdateOperationStatus,
        out: &mut Vec<Effect>,
    ) {
        let mut others = self.providers.iter().filter(|(other, _)| **other != id.value);
        if others.any(|(_, other)| other.operations.contains_key(&update.operation_uuid.value)) {
            return out
                .push(Effect::Note(format!("ignoring what provider {id} says of another's operation")));
        }
        if let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut)
            && let Some(operation) = provider.operations.get_mut(&update.operation_uuid.value)
            && !is_over(operation.latest_status.state())
        {
            operation.latest_status = update.status.clone();
            // A provider may repeat a state any number of times: only the newest of them is kept.
            operation.statuses.retain(|it| it.state != update.status.state);
            operation.statuses.push(update.status.clone());
            if update.status.state() == OperationState::OperationFinished
                && let Some(consumed) = consumed(&operation.info)
            {
                let converted = unallocated(&update.status.converted_resources);
                let conversion = Conversion::new(unallocated(std::slice::from_ref(consumed)), converted);
                match provider.total.convert(&conversion) {
                    Ok(total) => provider.total = total,
                    Err(error) => {
                        out.push(Effect::Note(format!("an operation of provider {id} does not fit: {error}")))
                    }
                }
            }
        }
        if update.status.uuid.is_none()
            && is_over(update.status.state())
            && let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut)
        {
            // Nobody is to acknowledge it.
            provider.operations.remove(&update.operation_uuid.value);
        }
        // The master first has to know what there is: it hears this status with that, and the provider says it again until it
        // is acknowledged.
        let is_too_early = !self.providers.contains_key(&id.value) && update.status.uuid.is_some();
        if self.phase == Phase::Running && !is_too_early {
            out.push(Effect::OperationStatus(Box::new(UpdateOperationStatusMessage {
                framework_id: update.framework_id,
                slave_id: Some(self.agent_id()),
                latest_status: Some(update.status.clone()),
                status: update.status,
                operation_uuid: update.operation_uuid,
            })));
        }
    }

    pub(crate) fn acknowledge_operation(
        &mut self,
        message: AcknowledgeOperationStatusMessage,
        out: &mut Vec<Effect>,
    ) {
        if self.end_acknowledged(&message, out) {
            return;
        }
        // A master that knows the operation no more cannot say whose it is.
        let all = || self.providers.keys().map(|id| id.as_str().into()).collect();
        for id in message.resource_provider_id.clone().map_or_else(all, |id| vec![id]) {
            self.acknowledge_to_provider(id, message.clone(), out);
        }
    }

    fn acknowledge_to_provider(
        &mut self,
        id: ResourceProviderId,
        message: AcknowledgeOperationStatusMessage,
        out: &mut Vec<Effect>,
    ) {
        if let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut) {
            let uuid = &message.operation_uuid.value;
            let known = provider.operations.get(uuid);
            if known.is_some_and(|operation| is_over(operation.latest_status.state())) {
                provider.operations.remove(uuid);
            }
        }
        let acknowledged = AcknowledgeOperationStatus {
            status_uuid: message.status_uuid,
            operation_uuid: message.operation_uuid,
        };
        out.push(Effect::ToProvider(id, ToProvider::Acknowledge(acknowledged)));
    }

    /// The master knows operations that the agent did not tell it. Those of the agent never got here; providers answer
    /// themselves.
    pub(crate) fn reconcile_operations(
        &mut self,
        message: ReconcileOperationsMessage,
        out: &mut Vec<Effect>,
    ) {
        // Such an operation has crossed our last report, by which the master has undone what it had counted on.
        let has_crossed = message.operations.iter().any(|asked| {
            self.providers.values().any(|it| it.operations.contains_key(&asked.operation_uuid.value))
        });
        if has_crossed {
            self.tell_resources(out);
        }
        let mut of_provider: BTreeMap<ResourceProviderId, Vec<Uuid>> = BTreeMap::new();
        for operation in message.operations {
            match operation.resource_provider_id.clone() {
                Some(id) if self.removed_providers.contains(&id.value) => {
                    self.end_unknown(
                        operation,
                        OperationState::OperationGoneByOperator,
                        PROVIDER_REMOVED,
                        out,
                    );
                }
                Some(id) if !self.ended.contains_key(&operation.operation_uuid.value) => {
                    of_provider.entry(id).or_default().push(operation.operation_uuid);
                }
                _ => {
                    let reason = "the agent does not know the operation";
                    self.end_unknown(operation, OperationState::OperationDropped, reason, out);
                }
            }
        }
        let asked =
            of_provider.into_iter().map(|(id, uuids)| Effect::ToProvider(id, ToProvider::Reconcile(uuids)));
        out.extend(asked);
    }
}
