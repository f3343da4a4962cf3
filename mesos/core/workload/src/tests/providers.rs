//! Tests of resource providers and operations on their resources.

use std::collections::BTreeMap;

use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, ReconcileOperationsMessage,
    ResourceVersionUuid, reconcile_operations_message as reconcile,
};
use mesos_api::v1::offer::operation::{CreateVolume, DestroyDisk};
use mesos_api::v1::resource_provider::call::UpdateOperationStatus;
use mesos_api::v1::{
    OperationState, OperationStatus, Resource, ResourceProviderId, ResourceProviderInfo, Uuid, offer,
};
use mesos_resources::Resources;

use super::world::{World, framework, registered, task};
use crate::{Effect, Input, ProviderState, ToProvider};

fn disk(kind: &str, megabytes: u32) -> Resource {
    let json = format!(
        r#"{{"name":"disk","type":"SCALAR","scalar":{{"value":{megabytes}}},"provider_id":{{"value":"p"}},
        "disk":{{"source":{{"type":"{kind}","profile":"fast"}}}}}}"#
    );
    mesos_api::json::from_slice(json.as_bytes()).unwrap()
}

fn id() -> ResourceProviderId {
    ResourceProviderId { value: "p".into() }
}

/// Returns an agent with a provider that has a 100 MB storage pool.
fn provided() -> World {
    let mut world = registered();
    world.workload.options.resource_providers = true;
    world.apply(Input::Provider(Box::new(ProviderState {
        info: ResourceProviderInfo { id: Some(id()), ..ResourceProviderInfo::default() },
        version: Uuid::from([1; 16]),
        total: Resources::from_protos([disk("RAW", 100)]).unwrap(),
        operations: BTreeMap::new(),
    })));
    world
}

fn create(world: &mut World) {
    create_of(world, disk("RAW", 40), [1; 16]);
}

/// Applies a `CREATE_VOLUME` operation on `source`, at the given resource version of the provider.
fn create_of(world: &mut World, source: Resource, version: [u8; 16]) {
    let create = CreateVolume { source, ..CreateVolume::default() };
    let operation_info = offer::Operation::create_volume(create);
    let operation_uuid = Uuid::from([2; 16]);
    world.apply(Input::ApplyOperation(Box::new(ApplyOperationMessage {
        operation_info,
        operation_uuid,
        resource_version_uuid: ResourceVersionUuid { resource_provider_id: Some(id()), uuid: version.into() },
        ..ApplyOperationMessage::default()
    })));
}

fn terminal_status(state: OperationState) -> Input {
    let mut status = OperationStatus { uuid: Some(Uuid::from([3; 16])), ..OperationStatus::default() };
    status.set_state(state);
    if state == OperationState::OperationFinished {
        status.converted_resources = vec![disk("MOUNT", 40)];
    }
    let operation_uuid = Uuid::from([2; 16]);
    let update = UpdateOperationStatus { status, operation_uuid, ..UpdateOperationStatus::default() };
    Input::ProviderStatus(id(), Box::new(update))
}

fn disks(world: &World) -> Resources {
    world.workload.providers()["p"].total.clone()
}

#[test]
fn provider_resources_and_disconnects_are_reported() {
    let mut world = provided();
    let reported = |world: &World| {
        let message = world.effects.iter().find_map(|effect| match effect {
            Effect::UpdateResources(message) => Some(message.clone()),
            _ => None,
        });
        let providers = message.unwrap().resource_providers.unwrap().providers;
        providers.iter().map(|provider| provider.total_resources.len()).collect::<Vec<_>>()
    };
    assert_eq!(reported(&world), [1]);
    world.apply(Input::ProviderDisconnected(id()));
    // The provider is still listed, but has no resources.
    assert_eq!(reported(&world), [0]);
}

#[test]
fn disk_is_converted_once_when_the_operation_finishes() {
    let mut world = provided();
    create(&mut world);
    assert_eq!(world.summary(), ["to provider p"]);
    assert_eq!(disks(&world), Resources::from_protos([disk("RAW", 100)]).unwrap());
    create(&mut world);
    assert_eq!(world.summary(), [""; 0], "the operation is already pending");
    for _ in 0..2 {
        world.apply(terminal_status(OperationState::OperationFinished));
        assert_eq!(world.summary(), ["operation OPERATION_FINISHED"]);
        let expected = Resources::from_protos([disk("RAW", 60), disk("MOUNT", 40)]).unwrap();
        assert_eq!(disks(&world), expected);
    }
    world.apply(Input::AcknowledgeOperation(AcknowledgeOperationStatusMessage {
        resource_provider_id: Some(id()),
        operation_uuid: Uuid::from([2; 16]),
        status_uuid: Uuid::from([3; 16]),
    }));
    assert!(matches!(world.effects[..], [Effect::ToProvider(_, ToProvider::Acknowledge(_))]));
    assert!(world.workload.providers()["p"].operations.is_empty());
}

#[test]
fn disk_is_unchanged_when_the_operation_fails() {
    let mut world = provided();
    create(&mut world);
    world.apply(terminal_status(OperationState::OperationFailed));
    assert_eq!(world.summary(), ["operation OPERATION_FAILED"]);
    assert_eq!(disks(&world), Resources::from_protos([disk("RAW", 100)]).unwrap());
}

#[test]
fn provider_cannot_complete_the_operation_of_another() {
    let mut world = provided();
    create(&mut world);
    let Input::ProviderStatus(_, update) = terminal_status(OperationState::OperationFailed) else { panic!() };
    let status = OperationStatus { uuid: None, ..update.status.clone() };
    world.apply(Input::ProviderStatus("other".into(), Box::new(UpdateOperationStatus { status, ..*update })));
    assert!(!world.effects.iter().any(|effect| matches!(effect, Effect::OperationStatus(_))));
}

#[test]
fn unknown_operations_are_dropped_or_passed_to_their_provider() {
    let mut world = provided();
    let requested = |operation_id: Option<&str>, resource_provider_id| reconcile::Operation {
        operation_uuid: Uuid::from([9; 16]),
        resource_provider_id,
        operation_id: operation_id.map(Into::into),
    };
    let operations = vec![requested(None, None), requested(Some("o"), Some(id()))];
    world.apply(Input::ReconcileOperations(ReconcileOperationsMessage { operations }));
    assert_eq!(world.summary(), ["operation OPERATION_DROPPED", "to provider p"]);
    // An operation with an ID requires an acknowledgement.
    let operations = vec![requested(Some("o"), None)];
    world.apply(Input::ReconcileOperations(ReconcileOperationsMessage { operations }));
    assert_eq!(world.summary(), ["operation OPERATION_DROPPED", "after 10"]);
    assert_eq!(world.workload.operations().count(), 0);
}

#[test]
fn operation_on_an_unavailable_disk_is_not_sent_to_the_provider() {
    let dropped = |change: fn(&mut World)| {
        let mut world = provided();
        change(&mut world);
        assert_eq!(world.summary(), ["operation OPERATION_DROPPED", "update resources"]);
    };
    dropped(|world| create_of(world, disk("RAW", 40), [9; 16]));
    dropped(|world| create_of(world, disk("RAW", 101), [1; 16]));
    dropped(|world| {
        world.apply(Input::ProviderDisconnected(id()));
        create(world);
    });
}

#[test]
fn removing_a_provider_marks_its_operations_gone() {
    let mut world = provided();
    create(&mut world);
    world.apply(Input::ProviderDisconnected(id()));
    world.apply(Input::ProvidersRemoved(vec![id()]));
    assert_eq!(world.summary(), ["update resources", "operation OPERATION_GONE_BY_OPERATOR"]);
    assert!(world.workload.providers().is_empty() && world.workload.operations().count() == 0);
    // The same applies to an operation that only the master knows.
    let requested = reconcile::Operation {
        operation_uuid: Uuid::from([9; 16]),
        resource_provider_id: Some(id()),
        operation_id: Some("o".into()),
    };
    world.apply(Input::ReconcileOperations(ReconcileOperationsMessage { operations: vec![requested] }));
    assert_eq!(world.summary(), ["operation OPERATION_GONE_BY_OPERATOR", "after 10"]);
}

#[test]
fn terminal_status_of_a_removed_provider_is_resent_until_acknowledged() {
    let mut world = provided();
    create(&mut world);
    world.apply(terminal_status(OperationState::OperationFinished));
    world.apply(Input::ProvidersRemoved(vec![id()]));
    assert_eq!(world.summary()[..3], ["update resources", "operation OPERATION_FINISHED", "after 10"]);
    assert_eq!(world.workload.operations().count(), 1);
    world.apply(Input::AcknowledgeOperation(AcknowledgeOperationStatusMessage {
        resource_provider_id: Some(id()),
        operation_uuid: Uuid::from([2; 16]),
        status_uuid: Uuid::from([3; 16]),
    }));
    assert_eq!(world.workload.operations().count(), 0);
}

/// Returns an agent whose provider has a single disk of this kind, and that disk.
fn with_disk(kind: &str) -> (World, Resource) {
    let (mut world, mut disk) = (provided(), disk(kind, 40));
    disk.disk.as_mut().unwrap().source.as_mut().unwrap().id = Some("v".into());
    let total = Resources::from_protos([disk.clone()]).unwrap();
    let provider = ProviderState { total, ..(*world.workload.providers()["p"]).clone() };
    world.apply(Input::Provider(Box::new(provider)));
    (world, disk)
}

#[test]
fn destroyed_raw_disk_leaves_the_total() {
    let (mut world, source) = with_disk("RAW");
    world.apply(Input::ApplyOperation(Box::new(ApplyOperationMessage {
        operation_info: offer::Operation::destroy_disk(DestroyDisk { source }),
        operation_uuid: [2; 16].into(),
        resource_version_uuid: ResourceVersionUuid { resource_provider_id: Some(id()), uuid: [1; 16].into() },
        framework_id: None,
    })));
    assert_eq!(world.summary(), ["to provider p"]);
    let Input::ProviderStatus(_, mut update) = terminal_status(OperationState::OperationFinished) else {
        panic!()
    };
    update.status.converted_resources.clear();
    world.apply(Input::ProviderStatus(id(), update));
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED"]);
    assert!(disks(&world).is_empty());
}

#[test]
fn device_path_of_a_block_disk_reaches_the_container() {
    let (mut world, mut block) = with_disk("BLOCK");
    let device = mesos_api::v1::Volume { container_path: "dev".into(), mode: 1, ..Default::default() };
    block.disk.as_mut().unwrap().volume = Some(device.clone());
    let mut user = task("t", "e");
    user.resources.push(block);
    world.run(framework(false), user);
    let executor = world.workload.frameworks.values().next().unwrap().executors["e"].allocated();
    let volumes: Vec<_> = executor.to_protos().into_iter().filter_map(|it| it.disk?.volume).collect();
    assert_eq!(volumes, [device]);
    assert!(world.workload.uses_resources_of(&id()));
}
