//! Resource providers, and the operations that the master applies on an agent.
//!
//! A provider is responsible for operations on its own disks: it checkpoints them and reports their status.
//! For operations on the agent's own resources, see `operations`.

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
use mesos_resources::{
    Conversion, Resources, consumed, format, is_operation_terminal, operation_provider_id,
};
use mesos_updates::RETRY_WAIT_MIN;

use crate::events::Effect;
use crate::operations::{PROVIDER_REMOVED, pending};
use crate::{Phase, Workload};

/// The agent's state for a resource provider.
#[derive(Debug, Clone, PartialEq)]
pub struct ProviderState {
    /// The provider's info.
    pub info: ResourceProviderInfo,
    /// The version of its resources.
    pub version: Uuid,
    /// Its total resources. Empty while it is disconnected.
    pub total: Resources,
    /// Its pending and unacknowledged operations, by UUID.
    pub operations: BTreeMap<Vec<u8>, Operation>,
}

/// A message to a resource provider.
#[derive(Debug, Clone, PartialEq)]
pub enum ToProvider {
    /// Apply an operation.
    Apply(Box<ApplyOperation>),
    /// The master acknowledged an operation status.
    Acknowledge(AcknowledgeOperationStatus),
    /// The master requests the reconciliation of these operations.
    Reconcile(Vec<Uuid>),
}

fn unallocated(resources: &[Resource]) -> Resources {
    let mut resources = Resources::from_protos(resources.iter().cloned()).unwrap_or_default();
    resources.unallocate();
    resources
}

/// Returns `total` after a reservation or persistent volume operation. Returns `None` if the operation does
/// not apply, or is of another type.
fn applied(total: &Resources, operation: &offer::Operation) -> Option<Resources> {
    let mut operation = operation.clone();
    format::unallocate_all(&mut operation);
    total.apply(&operation).ok()
}

impl Workload {
    /// Returns the resource providers, by ID. Disconnected providers have no resources.
    pub fn providers(&self) -> &BTreeMap<String, Arc<ProviderState>> {
        &self.providers
    }

    /// Returns whether the provider with this type and name has resources in use by tasks or executors, or
    /// has a pending operation.
    pub fn uses_provider(&self, kind: &str, name: &str) -> bool {
        let used = self.used();
        let mut named =
            self.providers.iter().filter(|(_, it)| it.info.r#type == kind && it.info.name == name);
        named.any(|(id, provider)| {
            // A disconnected provider may never finish its operations, but must still be removable.
            let works = !provider.total.is_empty()
                && provider.operations.values().any(|it| !is_operation_terminal(it.latest_status.state()));
            works || used.iter().any(|resource| resource.provider_id() == Some(id.as_str()))
        })
    }

    /// Returns whether any task or executor uses resources of this provider.
    pub fn uses_resources_of(&self, id: &ResourceProviderId) -> bool {
        self.used().iter().any(|resource| resource.provider_id() == Some(id.value.as_str()))
    }

    /// Returns the agent's own resources plus those of its providers.
    pub fn total_with_providers(&self) -> Resources {
        self.providers.values().fold(self.total.clone(), |total, provider| total + &provider.total)
    }

    /// Builds the message that reports all resources other than those that the agent registers with.
    fn all_resources(&self) -> UpdateSlaveMessage {
        let provider = |provider: &Arc<ProviderState>| ResourceProvider {
            info: Some(provider.info.clone()),
            total_resources: provider.total.to_protos(),
            operations: Operations { operations: provider.operations.values().cloned().collect() },
            resource_version_uuid: provider.version.clone(),
        };
        let revocable_update = UpdateSlaveMessage {
            slave_id: self.agent_id(),
            oversubscribed_resources: self.oversubscribed.iter().flat_map(Resources::to_protos).collect(),
            update_oversubscribed_resources: Some(self.oversubscribed.is_some()),
            ..UpdateSlaveMessage::default()
        };
        if !self.options.resource_providers {
            return revocable_update;
        }
        UpdateSlaveMessage {
            operations: Some(Operations { operations: self.own_operations().collect() }),
            resource_version_uuid: Some(Uuid { value: self.resource_version.clone() }),
            resource_providers: Some(ResourceProviders {
                providers: self.providers.values().map(provider).collect(),
            }),
            ..revocable_update
        }
    }

    /// Sends the resource update to the master. If the agent is not registered, it is sent after
    /// registration.
    pub(crate) fn send_resource_update(&self, out: &mut Vec<Effect>) {
        let has_more = self.options.resource_providers || self.oversubscribed.is_some();
        if self.phase == Phase::Running && has_more {
            out.push(Effect::UpdateResources(Box::new(self.all_resources())));
        }
    }

    pub(crate) fn update_provider(&mut self, provided: ProviderState, out: &mut Vec<Effect>) {
        let Some(id) = provided.info.id.clone() else { return };
        self.providers.insert(id.value, Arc::new(provided));
        self.send_resource_update(out);
    }

    pub(crate) fn provider_disconnected(&mut self, id: &ResourceProviderId, out: &mut Vec<Effect>) {
        if let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut) {
            provider.total = Resources::new();
            self.send_resource_update(out);
        }
    }

    /// Removes providers and takes over their operations, which nothing else would complete or report.
    pub(crate) fn providers_removed(&mut self, ids: Vec<ResourceProviderId>, out: &mut Vec<Effect>) {
        let mut left = Vec::new();
        for id in ids {
            let provider = self.providers.remove(&id.value).map(Arc::unwrap_or_clone);
            left.extend(provider.into_iter().flat_map(|provider| provider.operations.into_values()));
            Arc::make_mut(&mut self.removed_providers).insert(id.value);
        }
        let over: Vec<_> = left.into_iter().filter_map(|operation| self.inherit(operation)).collect();
        // The master then reconciles the operations that only it knows about, because the agent has
        // restarted.
        self.send_resource_update(out);
        over.iter().for_each(|uuid| self.send_terminal_status(uuid, RETRY_WAIT_MIN, out));
        self.commit_changes(out);
    }

    /// Handles an operation from the master.
    pub(crate) fn apply_operation(&mut self, message: ApplyOperationMessage, out: &mut Vec<Effect>) {
        let uuid = &message.operation_uuid.value;
        let is_provided = |provider: &Arc<ProviderState>| provider.operations.contains_key(uuid);
        let is_known =
            self.terminal_operations.contains_key(uuid) || self.providers.values().any(is_provided);
        // Ignore operations that arrive before registration: the master discards them when the agent reports
        // its state.
        if is_known || self.phase != Phase::Running {
            return;
        }
        match operation_provider_id(&message.operation_info) {
            Err(error) => self.drop_operation(&message, error.to_string(), out),
            Ok(None) => self.apply_to_own(&message, out),
            Ok(Some(id)) => match self.check_provided(&id, &message) {
                Err(reason) => {
                    self.drop_operation(&message, reason, out);
                    // The master may have applied the operation speculatively.
                    self.send_resource_update(out);
                }
                Ok(()) => self.pass_to_provider(id, message, out),
            },
        }
    }

    /// Checks that the provider has the resources that the master expects.
    fn check_provided(&self, id: &str, message: &ApplyOperationMessage) -> Result<(), String> {
        let Some(provider) = self.providers.get(id) else {
            return Err(format!("the resource provider {id} is not subscribed"));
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
            // The master applies reservations and persistent volumes speculatively, so the agent's view must
            // match.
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

    /// Handles an operation status from a provider. Only the first terminal status is applied to the
    /// provider's resources.
    pub(crate) fn provider_status(
        &mut self,
        id: &ResourceProviderId,
        update: UpdateOperationStatus,
        out: &mut Vec<Effect>,
    ) {
        let mut others = self.providers.iter().filter(|(other, _)| **other != id.value);
        if others.any(|(_, other)| other.operations.contains_key(&update.operation_uuid.value)) {
            return out.push(Effect::Log(format!(
                "ignoring a status from provider {id} for another provider's operation"
            )));
        }
        if let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut)
            && let Some(operation) = provider.operations.get_mut(&update.operation_uuid.value)
            && !is_operation_terminal(operation.latest_status.state())
        {
            operation.latest_status = update.status.clone();
            // A provider may repeat a state any number of times, so keep only the newest status.
            operation.statuses.retain(|it| it.state != update.status.state);
            operation.statuses.push(update.status.clone());
            if update.status.state() == OperationState::OperationFinished
                && let Some(consumed) = consumed(&operation.info)
            {
                let converted = unallocated(&update.status.converted_resources);
                let conversion = Conversion::new(unallocated(std::slice::from_ref(consumed)), converted);
                match provider.total.convert(&conversion) {
                    Ok(total) => provider.total = total,
                    Err(error) => out
                        .push(Effect::Log(format!("failed to apply an operation of provider {id}: {error}"))),
                }
            }
        }
        if update.status.uuid.is_none()
            && is_operation_terminal(update.status.state())
            && let Some(provider) = self.providers.get_mut(&id.value).map(Arc::make_mut)
        {
            // A status without a UUID is never acknowledged.
            provider.operations.remove(&update.operation_uuid.value);
        }
        // The master must first learn the provider's resources. It receives this status along with them, and
        // the provider retries the status until it is acknowledged.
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
        if self.acknowledge_terminal_status(&message, out) {
            return;
        }
        // A master that no longer knows the operation cannot name its provider.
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
            if known.is_some_and(|operation| is_operation_terminal(operation.latest_status.state())) {
                provider.operations.remove(uuid);
            }
        }
        let acknowledged = AcknowledgeOperationStatus {
            status_uuid: message.status_uuid,
            operation_uuid: message.operation_uuid,
        };
        out.push(Effect::ToProvider(id, ToProvider::Acknowledge(acknowledged)));
    }

    /// Reconciles operations that the master knows but the agent did not report. Operations on the agent's
    /// own resources never arrived; providers respond for their own.
    pub(crate) fn reconcile_operations(
        &mut self,
        message: ReconcileOperationsMessage,
        out: &mut Vec<Effect>,
    ) {
        // Such an operation raced with the agent's last resource update, which made the master undo its
        // speculative result.
        let has_crossed = message.operations.iter().any(|requested| {
            self.providers.values().any(|it| it.operations.contains_key(&requested.operation_uuid.value))
        });
        if has_crossed {
            self.send_resource_update(out);
        }
        let mut of_provider: BTreeMap<ResourceProviderId, Vec<Uuid>> = BTreeMap::new();
        for operation in message.operations {
            match operation.resource_provider_id.clone() {
                Some(id) if self.removed_providers.contains(&id.value) => {
                    self.reconcile_unknown_operation(
                        operation,
                        OperationState::OperationGoneByOperator,
                        PROVIDER_REMOVED,
                        out,
                    );
                }
                Some(id) if !self.terminal_operations.contains_key(&operation.operation_uuid.value) => {
                    of_provider.entry(id).or_default().push(operation.operation_uuid);
                }
                _ => {
                    let reason = "the agent does not know the operation";
                    self.reconcile_unknown_operation(
                        operation,
                        OperationState::OperationDropped,
                        reason,
                        out,
                    );
                }
            }
        }
        let requested =
            of_provider.into_iter().map(|(id, uuids)| Effect::ToProvider(id, ToProvider::Reconcile(uuids)));
        out.extend(requested);
    }
}
