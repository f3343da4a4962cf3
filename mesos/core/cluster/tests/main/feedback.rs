//! Operation feedback for operations with a framework-assigned ID.

use std::time::Duration;

use mesos_api::internal::{AcknowledgeOperationStatusMessage, ApplyOperationMessage, UnregisterSlaveMessage};
use mesos_api::v1::agent_info::capability::Type as Capability;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{CreateDisk, DestroyDisk, Reserve, Type};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkId, FrameworkInfo, OperationState, OperationStatus, Uuid};
use mesos_cluster::{ConnectionId, FromAgent, Input, OperatorAction, ToAgent};

use crate::harness::*;
use crate::storage::{Storage, create, pool, volume};

pub(crate) fn named(id: &str, operation: Operation) -> Operation {
    Operation { id: Some(id.into()), ..operation }
}

/// Returns an operation with this ID that creates a 40 MB volume.
fn create_named(id: &str) -> Operation {
    named(id, create(pool(40.0)))
}

pub(crate) fn sent(world: &World, connection: ConnectionId) -> Vec<OperationStatus> {
    let events = world.events(connection).into_iter();
    events
        .filter_map(|event| event.into_event().update_operation_status)
        .map(|update| update.status)
        .collect()
}

fn states(statuses: &[OperationStatus]) -> Vec<OperationState> {
    statuses.iter().map(OperationStatus::state).collect()
}

impl Storage {
    fn finish(&mut self, apply: &ApplyOperationMessage) {
        self.end(apply, OperationState::OperationFinished, vec![volume(&pool(40.0))]);
    }

    fn sent(&self) -> Vec<OperationStatus> {
        sent(&self.world, self.scheduler)
    }

    pub(crate) fn subscribe_again(&mut self) {
        let info = FrameworkInfo { id: Some(self.framework.clone()), ..plain() };
        self.scheduler = self.world.subscribe(info);
    }

    pub(crate) fn acknowledge(&mut self, operation: &str, uuid: impl Into<Uuid>) {
        let acknowledge = call::AcknowledgeOperationStatus {
            operation_id: operation.into(),
            uuid: uuid.into().value,
            ..Default::default()
        };
        let call = Call::acknowledge_operation_status(acknowledge);
        self.world.call(self.scheduler, &self.framework, call);
    }

    /// Returns the acknowledgements sent to the agent.
    fn acknowledged(&self) -> Vec<AcknowledgeOperationStatusMessage> {
        let messages = self.world.messages(self.link).into_iter();
        let acknowledged = messages.filter_map(|message| match message {
            ToAgent::AcknowledgeOperation(message) => Some(message),
            _ => None,
        });
        acknowledged.collect()
    }

    fn operations(&self) -> usize {
        self.world.cluster.state().agent(&self.agent).map_or(0, |agent| agent.operations.len())
    }

    fn reconcile(&mut self, operations: &[&str]) -> Vec<OperationStatus> {
        let requested = |id: &&str| call::reconcile_operations::Operation {
            operation_id: (*id).into(),
            agent_id: Some(self.agent.clone()),
            ..Default::default()
        };
        let reconcile = call::ReconcileOperations { operations: operations.iter().map(requested).collect() };
        let call = Call::reconcile_operations(reconcile);
        let before = self.sent().len();
        self.world.call(self.scheduler, &self.framework, call);
        self.sent().split_off(before)
    }
}

#[test]
fn operation_status_is_resent_until_acknowledged() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    assert!(storage.sent().is_empty());
    storage.finish(&apply);
    let [status] = &storage.sent()[..] else { panic!("{:?}", storage.sent()) };
    assert_eq!(status.state(), OperationState::OperationFinished);
    assert_eq!((&status.operation_id, &status.agent_id), (&Some("o".into()), &Some(storage.agent.clone())));
    assert_eq!((&status.resource_provider_id, &status.uuid), (&Some("p".into()), &Some([3; 16].into())));
    // The status is resent after a scheduler failover.
    storage.subscribe_again();
    assert_eq!(storage.sent().len(), 1);
    storage.acknowledge("o", [4; 16]);
    storage.acknowledge("other", [3; 16]);
    assert!(storage.acknowledged().is_empty() && storage.operations() == 1);
    storage.acknowledge("o", [3; 16]);
    let [acknowledged] = &storage.acknowledged()[..] else { panic!() };
    assert_eq!(acknowledged.operation_uuid, apply.operation_uuid);
    assert_eq!(acknowledged.resource_provider_id, Some("p".into()));
    assert_eq!(storage.operations(), 0);
    storage.world.check();
    // The ID can be reused.
    let again = Operation { create_volume: create(pool(10.0)).create_volume, ..create_named("o") };
    assert!(storage.accept(again).is_some());
}

/// The provider may not resend the status, if it has received an earlier acknowledgement.
#[test]
fn status_acknowledged_while_its_agent_is_disconnected_is_resent_when_it_returns() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    storage.finish(&apply);
    let mut message = storage.world.reregistration_of(&storage.agent);
    message.resource_version_uuid = Some([9; 16].into());
    storage.world.input(Input::AgentDisconnected(storage.link));
    storage.acknowledge("o", [3; 16]);
    assert_eq!((storage.sent().len(), storage.operations()), (1, 1));
    storage.world.reregister(peer(storage.link), message);
    assert_eq!(states(&storage.sent()), [OperationState::OperationFinished; 2]);
    storage.acknowledge("o", [3; 16]);
    assert_eq!(storage.operations(), 0);
}

#[test]
fn operation_without_an_id_produces_no_feedback() {
    let mut storage = Storage::new();
    let apply = storage.accept(create(pool(40.0))).unwrap();
    storage.finish(&apply);
    assert_eq!((storage.sent(), storage.acknowledged().len(), storage.operations()), (Vec::new(), 1, 0));
}

#[test]
fn id_of_an_operation_in_progress_cannot_be_reused() {
    let mut storage = Storage::new();
    storage.accept(create_named("o")).unwrap();
    assert_eq!(storage.accept(create_named("o")), None);
    let [status] = &storage.sent()[..] else { panic!("{:?}", storage.sent()) };
    assert_eq!((status.state(), &status.uuid), (OperationState::OperationError, &None));
    assert!(status.message().contains("already used by an operation"), "{status:?}");
    storage.world.check();
    assert_eq!(storage.operations(), 1);
}

#[test]
fn operation_on_an_invalid_offer_is_reported_as_dropped() {
    let mut storage = Storage::new();
    let framework = storage.framework.clone();
    storage.world.accept(storage.scheduler, &framework, &["none".into()], vec![create_named("o")]);
    assert_eq!(states(&storage.sent()), [OperationState::OperationDropped]);
}

/// Subscribes a framework that reserves some of the agent's own resources, using an operation with an ID.
fn reserve(storage: &mut Storage) -> (FrameworkId, ConnectionId) {
    let (id, connection) = storage.world.framework(FrameworkInfo { role: Some("web".into()), ..plain() });
    let offer = storage.world.offer(&id, "web").pop().unwrap();
    let resources = resources("cpus:1").push_reservation(&dynamic("web")).to_protos();
    let reserve = Operation::reserve(Reserve { resources, ..Default::default() });
    storage.world.accept(connection, &id, &[offer.id], vec![named("r", reserve)]);
    (id, connection)
}

#[test]
fn feedback_for_agent_resources_requires_the_agent_capability() {
    let mut storage = Storage::new();
    let (_, connection) = reserve(&mut storage);
    assert!(sent(&storage.world, connection).is_empty());
    let messages = storage.world.messages(storage.link);
    let Some(ToAgent::ApplyOperation(apply)) = messages.last() else { panic!("{messages:?}") };
    storage.end(apply, OperationState::OperationFinished, Vec::new());
    let statuses = sent(&storage.world, connection);
    assert_eq!(states(&statuses), [OperationState::OperationFinished]);
    assert_eq!(statuses[0].resource_provider_id, None);

    let mut storage = Storage::with(&[Capability::ResourceProvider]);
    let (_, connection) = reserve(&mut storage);
    assert_eq!(states(&sent(&storage.world, connection)), [OperationState::OperationError]);
    assert_eq!(storage.operations(), 0);
    storage.world.check();
}

/// The v0 driver API has no event for operation feedback.
#[test]
fn driver_cannot_set_operation_ids() {
    let mut storage = Storage::new();
    let connection = storage.world.connection();
    storage.world.subscribe_as(driver(connection), plain(), false);
    (storage.framework, storage.scheduler) = (storage.world.subscribed(connection).unwrap(), connection);
    assert_eq!(storage.accept(create_named("o")), None);
    assert!(storage.sent().is_empty());
    assert!(storage.accept(create(pool(40.0))).is_some());
}

#[test]
fn agent_departure_is_reported_for_its_operations() {
    let expected_states = [
        OperationState::OperationUnreachable,
        OperationState::OperationGoneByOperator,
        OperationState::OperationUnknown,
    ];
    for expected in expected_states {
        let mut storage = Storage::new();
        storage.accept(create_named("o")).unwrap();
        let agent = storage.agent.clone();
        match expected {
            OperationState::OperationUnreachable => storage.world.input(Input::PingsTimedOut(agent)),
            OperationState::OperationGoneByOperator => {
                storage.world.operate(OperatorAction::MarkAgentGone(agent));
            }
            _ => {
                let gone = UnregisterSlaveMessage { slave_id: agent };
                storage.world.agent_sends(storage.link, FromAgent::Unregister(gone));
            }
        }
        let statuses = storage.sent();
        assert_eq!(states(&statuses), [expected]);
        // No agent is left to receive an acknowledgement.
        assert_eq!(statuses[0].uuid, None);
        assert_eq!(states(&storage.reconcile(&["o"])), [expected]);
        storage.world.check();
    }
}

#[test]
fn operations_can_be_reconciled() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    assert_eq!(states(&storage.reconcile(&["o"])), [OperationState::OperationPending]);
    storage.finish(&apply);
    let statuses = storage.reconcile(&["other", "o"]);
    assert_eq!(states(&statuses), [OperationState::OperationUnknown, OperationState::OperationFinished]);
    assert!(statuses.iter().all(|status| status.uuid.is_none() && status.agent_id.is_some()));
    // Implicit reconciliation reports all operations.
    assert_eq!(storage.reconcile(&[]).len(), 1);
}

/// Fails the master over and reregisters the agent with its pending operation.
fn failed_over(storage: &mut Storage, apply: &ApplyOperationMessage) {
    let mut message = storage.world.reregistration_of(&storage.agent);
    message.resource_version_uuid = Some([9; 16].into());
    storage.world.fail_over();
    assert_eq!(storage.world.cluster.state().agents.len(), 0);
    storage.world.reregister(peer(storage.link), message);
    let mut latest_status = OperationStatus::default();
    latest_status.set_state(OperationState::OperationPending);
    let operation = mesos_api::v1::Operation {
        framework_id: Some(storage.framework.clone()),
        info: apply.operation_info.clone(),
        uuid: apply.operation_uuid.clone(),
        latest_status,
        ..Default::default()
    };
    storage.provide(vec![pool(100.0)], vec![operation]);
    storage.world.check();
}

#[test]
fn operation_survives_master_failover() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    failed_over(&mut storage, &apply);
    storage.subscribe_again();
    storage.world.check();
    check_allocated(&storage.world.cluster, &storage.world.allocator);
    assert_eq!(storage.accept(create_named("o")), None, "the ID is still in use");
    // The resources being converted are not offered.
    assert_eq!(storage.offered(), [(SourceType::Raw, 60.0)]);
    storage.finish(&apply);
    assert_eq!(states(&storage.sent()), [OperationState::OperationError, OperationState::OperationFinished]);
    storage.acknowledge("o", [3; 16]);
    assert_eq!((storage.acknowledged().len(), storage.operations()), (1, 0));
    storage.world.check();
}

#[test]
fn terminal_status_is_held_until_the_framework_resubscribes() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    failed_over(&mut storage, &apply);
    let (framework, scheduler) = storage.world.framework(plain());
    let own = std::mem::replace(&mut storage.framework, framework.clone());
    storage.scheduler = scheduler;
    assert_eq!(storage.offered(), [(SourceType::Raw, 60.0)]);
    storage.framework = own;
    storage.finish(&apply);
    storage.world.check();
    assert!(storage.acknowledged().is_empty() && storage.operations() == 1);
    // The converted resources are available to other frameworks.
    let free = storage.world.offer(&framework, "*").pop().unwrap();
    assert_eq!(free.resources.len(), 1, "{free:?}");
    storage.subscribe_again();
    assert_eq!(states(&storage.sent()), [OperationState::OperationFinished]);
    storage.acknowledge("o", [3; 16]);
    assert_eq!(storage.operations(), 0);
    storage.world.check();
    check_allocated(&storage.world.cluster, &storage.world.allocator);
}

#[test]
fn master_acknowledges_operations_if_the_framework_never_resubscribes() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    failed_over(&mut storage, &apply);
    storage.finish(&apply);
    assert_eq!((storage.acknowledged().len(), storage.operations()), (0, 1));
    // Frameworks get the same timeout as agents.
    storage.world.advance(Duration::from_mins(10));
    assert_eq!((storage.acknowledged().len(), storage.operations()), (1, 0));
    storage.world.check();
}

#[test]
fn disk_operations_are_converted_to_their_mesos_1_5_equivalents() {
    let disk = |target: SourceType| {
        let mut create = CreateDisk { source: pool(40.0), ..CreateDisk::default() };
        create.set_target_type(target);
        Operation::create_disk(create)
    };
    let mut storage = Storage::new();
    let apply = storage.accept(disk(SourceType::Mount)).unwrap();
    assert_eq!(apply.operation_info.r#type(), Type::CreateVolume);
    assert_eq!(apply.operation_info.create_volume.as_ref().unwrap().target_type(), SourceType::Mount);
    assert_eq!(apply.operation_info.create_disk, None);
    storage.finish(&apply);
    let destroy = DestroyDisk { source: volume(&pool(40.0)) };
    let operation = Operation::destroy_disk(destroy);
    let apply = storage.accept(operation).unwrap();
    assert!(apply.operation_info.destroy_volume.is_some() && apply.operation_info.destroy_disk.is_none());

    let mut storage = Storage::new();
    let apply = storage.accept(disk(SourceType::Block)).unwrap();
    assert_eq!(apply.operation_info.r#type(), Type::CreateBlock);
    for wrong in [SourceType::Raw, SourceType::Path] {
        assert_eq!(storage.accept(named("wrong", disk(wrong))), None);
    }
    let mut other = disk(SourceType::Mount);
    other.create_disk.as_mut().unwrap().target_profile = Some("slow".into());
    assert_eq!(storage.accept(named("other", other)), None);
    let statuses = storage.sent();
    assert_eq!(states(&statuses), [OperationState::OperationError; 3]);
    assert!(statuses[2].message().contains("target_profile"), "{statuses:?}");
    storage.world.check();
}

#[test]
fn duplicate_operation_status_is_forwarded_again() {
    let mut storage = Storage::new();
    let apply = storage.accept(create_named("o")).unwrap();
    storage.finish(&apply);
    storage.finish(&apply);
    let uuids: Vec<Option<Uuid>> = storage.sent().into_iter().map(|status| status.uuid).collect();
    assert_eq!(uuids, [Some([3; 16].into()), Some([3; 16].into())]);
    storage.world.check();
}
