//! Operations that end with the agent: those on its own resources, and those that no resource provider can carry out.
//!
//! How one has ended that its framework has given an id, is told to the master again and again until that is acknowledged, also
//! after a restart. It is written down together with the reservations and volumes that it has led to, before anybody hears of
//! it. Of all others the master is told once, in a status without a UUID: Mesos 1.5 does so, and its masters, which take no
//! ids, cannot acknowledge anything else. A master that has missed it asks.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::ext::v1::EndedOperations;
use mesos_api::internal::reconcile_operations_message::Operation as Asked;
use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, UpdateOperationStatusMessage,
};
use mesos_api::v1::{Operation, OperationState, OperationStatus, Uuid, offer};
use mesos_resources::{Resources, apply_checkpointed, format, is_over};
use mesos_updates::{RETRY_WAIT_MAX, RETRY_WAIT_MIN};
use stout::Backoff;

use crate::events::{Effect, Input};
use crate::sync::Change;
use crate::{File, Phase, Workload, records};

/// Why the operations of a provider end without it.
pub(crate) const PROVIDER_REMOVED: &str = "the resource provider was marked gone";

/// An operation that has ended here, until everybody knows who is to know.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Ended {
    /// The operation; its latest status says how it ended.
    operation: Operation,
    /// Whether that is on disk, and what it has led to in force. It is told from then on.
    pub(crate) written: bool,
    /// How often it was told: only the newest retry counts.
    told: u64,
}

impl Ended {
    fn new(operation: Operation, written: bool) -> Arc<Self> {
        Arc::new(Self { operation, written, told: 0 })
    }

    /// What the master only asked about: there is nothing to remember, or to show.
    fn is_known(&self) -> bool {
        self.operation.info.r#type.is_some()
    }

    /// Whether it is to be told after a restart, too.
    pub(crate) fn is_kept(&self) -> bool {
        self.is_known() && self.operation.latest_status.uuid.is_some()
    }

    /// The operation as others see it: it is under way until its end is on disk.
    fn shown(&self) -> Operation {
        let mut operation = self.operation.clone();
        if !self.written {
            operation.statuses.clear();
            operation.latest_status = status(&operation, OperationState::OperationPending, None, None);
        }
        operation
    }
}

fn status(
    operation: &Operation,
    state: OperationState,
    message: Option<String>,
    uuid: Option<Uuid>,
) -> OperationStatus {
    OperationStatus {
        operation_id: operation.info.id.clone(),
        state: state.into(),
        message,
        uuid,
        ..OperationStatus::default()
    }
}

/// The operation of a message, under way.
pub(crate) fn pending(message: &ApplyOperationMessage) -> Operation {
    let mut operation = Operation {
        framework_id: message.framework_id.clone(),
        info: message.operation_info.clone(),
        uuid: message.operation_uuid.clone(),
        ..Operation::default()
    };
    operation.latest_status = status(&operation, OperationState::OperationPending, None, None);
    operation
}

impl Workload {
    /// The operations that are not over, or whose end is not acknowledged: of the agent, and of its providers.
    pub fn operations(&self) -> impl Iterator<Item = Operation> + '_ {
        let provided = self.providers.values().flat_map(|provider| provider.operations.values().cloned());
        let all = self.own_operations().chain(provided);
        all.map(|operation| Operation { agent_id: self.info.id.clone(), ..operation })
    }

    pub(crate) fn own_operations(&self) -> impl Iterator<Item = Operation> + '_ {
        self.ended.values().filter(|ended| ended.is_known()).map(|ended| ended.shown())
    }

    /// Reservations and volumes of the agent's own resources.
    pub(crate) fn apply_to_own(&mut self, message: &ApplyOperationMessage, out: &mut Vec<Effect>) {
        if message.resource_version_uuid.uuid.value != self.resource_version {
            let reason = "the resources have changed since they were offered";
            self.drop_operation(message, reason.to_owned(), out);
            return;
        }
        let mut operation = message.operation_info.clone();
        format::unallocate_all(&mut operation);
        let wanted = self.wanted_resources();
        let total = apply_checkpointed(&self.configured(), &wanted).and_then(|total| total.apply(&operation));
        match total {
            Ok(total) => {
                let target = total.filter(|resource| resource.needs_checkpointing());
                self.end_operation(pending(message), OperationState::OperationFinished, None);
                self.want(Change { target, operations: vec![message.operation_uuid.value.clone()] });
                self.put_in_force(out);
            }
            Err(error) => {
                let reason = Some(error.to_string());
                self.end_operation(pending(message), OperationState::OperationFailed, reason);
                self.put_in_force(out);
                // The master has counted on it: it must hear what there is. What it has sent meanwhile is void.
                self.resource_version = self.ids.uuid().to_vec();
                out.push(Effect::RegisterAnew);
            }
        }
    }

    /// Nothing has come of an operation, and nothing will.
    pub(crate) fn drop_operation(
        &mut self,
        message: &ApplyOperationMessage,
        reason: String,
        out: &mut Vec<Effect>,
    ) {
        self.end_operation(pending(message), OperationState::OperationDropped, Some(reason));
        self.put_in_force(out);
    }

    fn end_operation(&mut self, mut operation: Operation, state: OperationState, reason: Option<String>) {
        let uuid = self.status_uuid(&operation);
        self.ended_changed |= uuid.is_some();
        operation.latest_status = status(&operation, state, reason, uuid);
        operation.statuses = vec![operation.latest_status.clone()];
        self.ended.insert(operation.uuid.value.clone(), Ended::new(operation, false));
    }

    fn status_uuid(&mut self, operation: &Operation) -> Option<Uuid> {
        operation.info.id.is_some().then(|| Uuid { value: self.ids.uuid().to_vec() })
    }

    /// Takes over an operation of a provider that was removed. One that is under way ends; of one that has ended, which
    /// stays as it is, the UUID is given: it can be told at once.
    pub(crate) fn inherit(&mut self, operation: Operation) -> Option<Vec<u8>> {
        let uuid = operation.uuid.value.clone();
        if self.ended.contains_key(&uuid) {
            return None;
        }
        if !is_over(operation.latest_status.state()) {
            let reason = Some(PROVIDER_REMOVED.to_owned());
            self.end_operation(operation, OperationState::OperationGoneByOperator, reason);
            return None;
        }
        let ended = Ended::new(operation, true);
        self.ended_changed |= ended.is_kept();
        self.ended.insert(uuid.clone(), ended);
        Some(uuid)
    }

    /// The master asks about an operation that never got here, or whose provider is no more.
    pub(crate) fn end_unknown(
        &mut self,
        asked: Asked,
        state: OperationState,
        reason: &str,
        out: &mut Vec<Effect>,
    ) {
        let key = asked.operation_uuid.value.clone();
        if !self.ended.contains_key(&key) {
            let info = offer::Operation { id: asked.operation_id, ..offer::Operation::default() };
            let mut operation = Operation { uuid: asked.operation_uuid, info, ..Operation::default() };
            let uuid = self.status_uuid(&operation);
            operation.latest_status = status(&operation, state, Some(reason.to_owned()), uuid);
            self.ended.insert(key.clone(), Ended::new(operation, true));
        }
        self.tell_end(&key, RETRY_WAIT_MIN, out);
    }

    /// Tells the master how an operation has ended, and again after a while if that is to be acknowledged. One that is not on
    /// disk waits for that.
    pub(crate) fn tell_end(&mut self, uuid: &[u8], wait: Duration, out: &mut Vec<Effect>) {
        let ended = self.ended.get_mut(uuid).filter(|ended| ended.written);
        let Some(ended) = ended.map(Arc::make_mut) else { return };
        ended.told += 1;
        let (told, operation) = (ended.told, ended.operation.clone());
        let status = operation.latest_status;
        let is_awaited = status.uuid.is_some();
        if !is_awaited {
            self.ended.remove(uuid);
        }
        if self.phase != Phase::Running {
            return;
        }
        out.push(Effect::OperationStatus(Box::new(UpdateOperationStatusMessage {
            framework_id: operation.framework_id,
            slave_id: Some(self.agent_id()),
            latest_status: Some(status.clone()),
            status,
            operation_uuid: operation.uuid,
        })));
        if is_awaited {
            let retry = Input::TellEndAgain { operation: uuid.to_vec(), told, wait };
            out.push(Effect::After(wait, Box::new(retry)));
        }
    }

    pub(crate) fn tell_end_again(&mut self, uuid: &[u8], told: u64, wait: Duration, out: &mut Vec<Effect>) {
        if self.ended.get(uuid).is_some_and(|ended| ended.told == told) {
            self.tell_end(uuid, Backoff::new(RETRY_WAIT_MIN, RETRY_WAIT_MAX).after(wait), out);
        }
    }

    /// There is a master that may not have heard of them.
    pub(crate) fn tell_all_ends(&mut self, out: &mut Vec<Effect>) {
        for uuid in self.ended.keys().cloned().collect::<Vec<_>>() {
            self.tell_end(&uuid, RETRY_WAIT_MIN, out);
        }
    }

    /// Somebody has acknowledged how an operation ended. Says whether it is one that ended here.
    pub(crate) fn end_acknowledged(
        &mut self,
        message: &AcknowledgeOperationStatusMessage,
        out: &mut Vec<Effect>,
    ) -> bool {
        let uuid = &message.operation_uuid.value;
        let Some(ended) = self.ended.get(uuid) else { return false };
        if ended.operation.latest_status.uuid.as_ref() == Some(&message.status_uuid) {
            self.ended_changed |= ended.is_kept();
            self.ended.remove(uuid);
            self.put_in_force(out);
        }
        true
    }

    /// The file with what there is to tell, as it is to be when `resources` are in force and the operations `later` are not.
    pub(crate) fn ended_file(&self, resources: &Resources, later: &BTreeSet<&Vec<u8>>) -> File {
        let mut file = EndedOperations { resources: resources.to_protos(), ..EndedOperations::default() };
        for (_, ended) in self.ended.iter().filter(|(uuid, ended)| ended.is_kept() && !later.contains(uuid)) {
            // One that has changed nothing has ended, whatever is in force.
            let finished = ended.operation.latest_status.state() == OperationState::OperationFinished;
            let list = if ended.written || !finished { &mut file.operations } else { &mut file.unsettled };
            list.push(ended.operation.clone());
        }
        records::ended_operations(&self.layout, &self.agent_id().value, &file)
    }

    /// Takes up what there was to tell before a restart.
    pub(crate) fn recover_operations(&mut self, found: EndedOperations, in_force: &Resources) {
        if !self.options.resource_providers {
            // No master would ask for it.
            return;
        }
        let resources = Resources::from_protos(found.resources);
        let settled = resources.is_ok_and(|resources| resources == *in_force);
        // What was never in force is void, also if the same comes in force later.
        self.ended_changed |= !settled && !found.unsettled.is_empty();
        let unsettled = found.unsettled.into_iter().filter(|_| settled);
        for operation in found.operations.into_iter().chain(unsettled) {
            self.ended.insert(operation.uuid.value.clone(), Ended::new(operation, true));
        }
    }
}
