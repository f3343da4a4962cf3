//! Tests of operations on the agent's own resources, whose terminal status is resent until it is
//! acknowledged.

use mesos_api::internal::{AcknowledgeOperationStatusMessage, ApplyOperationMessage, ResourceVersionUuid};
use mesos_api::v1::offer::operation::{Create, Destroy, Reserve, Type};
use mesos_api::v1::resource::ReservationInfo;
use mesos_api::v1::{AgentId, OperationState, Uuid, offer, resource::reservation_info};
use mesos_resources::Resources;

use super::reservations::{removed_and_created, synced, volume};
use super::world::{World, framework_id, registered};
use crate::{Effect, Input, RegistrationMessage};

/// Returns an agent with the `RESOURCE_PROVIDER` capability, which applies operations itself.
pub(super) fn capable() -> World {
    let mut world = registered();
    world.workload.options.resource_providers = true;
    world
}

/// Returns an operation that reserves CPUs for the role "web".
pub(super) fn reserve(world: &World, cpus: u32) -> ApplyOperationMessage {
    let made = ReservationInfo {
        r#type: Some(reservation_info::Type::Dynamic.into()),
        role: Some("web".into()),
        ..ReservationInfo::default()
    };
    let resources = Resources::parse(&format!("cpus:{cpus}"), "*").unwrap().push_reservation(&made);
    let version = Uuid { value: world.workload.resource_version.clone() };
    ApplyOperationMessage {
        framework_id: Some(framework_id()),
        operation_info: offer::Operation {
            id: Some("o".into()),
            ..offer::Operation::reserve(Reserve { resources: resources.to_protos(), ..Default::default() })
        },
        operation_uuid: [1; 16].into(),
        resource_version_uuid: ResourceVersionUuid { resource_provider_id: None, uuid: version },
    }
}

fn apply(world: &mut World, message: ApplyOperationMessage) {
    world.apply(Input::ApplyOperation(Box::new(message)));
}

/// Returns the input that was scheduled with a delay.
fn later(world: &World) -> Input {
    let later = world.effects.iter().find_map(|effect| match effect {
        Effect::After(_, input) => Some((**input).clone()),
        _ => None,
    });
    later.expect("an After effect")
}

/// Returns the UUID of the status sent to the master.
fn sent_status_uuid(world: &World) -> Uuid {
    let sent_status_uuid = world.effects.iter().find_map(|effect| match effect {
        Effect::OperationStatus(update) => update.status.uuid.clone(),
        _ => None,
    });
    sent_status_uuid.expect("an OperationStatus effect")
}

fn acknowledge(world: &mut World, status_uuid: Uuid) {
    world.apply(Input::AcknowledgeOperation(AcknowledgeOperationStatusMessage {
        resource_provider_id: None,
        operation_uuid: [1; 16].into(),
        status_uuid,
    }));
}

pub(super) fn states(world: &World) -> Vec<OperationState> {
    world.workload.operations().map(|operation| operation.latest_status.state()).collect()
}

#[test]
fn terminal_status_is_checkpointed_then_resent_until_acknowledged() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message.clone());
    let [Effect::SyncResources { operations: Some(_), content: Some(_), .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    assert_eq!(states(&world), [OperationState::OperationPending]);
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED", "after 10"]);
    assert_eq!(world.workload.total().reserved_to("web").cpus(), Some(1.0));
    assert_eq!(states(&world), [OperationState::OperationFinished]);
    let (status, first) = (sent_status_uuid(&world), later(&world));
    apply(&mut world, message);
    assert_eq!(world.summary(), [""; 0], "the operation is applied only once");
    world.apply(first.clone());
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED", "after 20"]);
    assert_eq!(sent_status_uuid(&world), status);
    world.apply(first);
    assert_eq!(world.summary(), [""; 0], "only the latest retry is valid");
    acknowledge(&mut world, [9; 16].into());
    assert_eq!(world.summary(), [""; 0], "the status UUID is unknown");
    acknowledge(&mut world, status);
    let [Effect::SyncResources { operations: Some(_), content: None, .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    assert!(states(&world).is_empty());
}

/// Mesos 1.5 masters cannot acknowledge such a status.
#[test]
fn status_of_an_operation_without_an_id_is_sent_once() {
    let mut world = capable();
    let mut message = reserve(&world, 1);
    message.operation_info.id = None;
    apply(&mut world, message.clone());
    let [Effect::SyncResources { operations: None, content: Some(_), .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    synced(&mut world, Ok(()));
    let [Effect::OperationStatus(update)] = &world.effects[..] else { panic!("{:?}", world.effects) };
    assert_eq!((update.status.state(), &update.status.uuid), (OperationState::OperationFinished, &None));
    assert!(states(&world).is_empty());
    message.resource_version_uuid.uuid = [9; 16].into();
    apply(&mut world, message);
    assert_eq!(world.summary(), ["operation OPERATION_DROPPED"]);
}

/// The master has already applied the operation speculatively.
#[test]
fn reregistration_includes_resources_that_are_being_committed() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message.clone());
    world.apply(Input::Disconnected);
    let RegistrationMessage::Reregister(known) = world.workload.registration("1.5.0") else { panic!() };
    assert_eq!(known.checkpointed_resources.len(), 1);
    // This operation is not part of the reregistration, so it is ignored.
    apply(&mut world, ApplyOperationMessage { operation_uuid: [2; 16].into(), ..message });
    assert_eq!((world.summary().len(), states(&world).len()), (0, 1));
}

#[test]
fn terminal_status_is_resent_to_a_new_master() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message);
    synced(&mut world, Ok(()));
    let retry = later(&world);
    world.apply(Input::Disconnected);
    world.apply(retry);
    assert_eq!(world.summary(), [""; 0], "there is no master");
    world.apply(Input::Registered(AgentId::from("S0")));
    assert_eq!(world.summary(), ["update resources", "operation OPERATION_FINISHED", "after 10"]);
}

#[test]
fn no_status_is_sent_while_the_disk_is_full() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message);
    synced(&mut world, Err("the disk is full".into()));
    assert_eq!(world.summary(), ["after 5"]);
    world.apply(Input::RetrySync);
    assert_eq!(world.summary(), ["sync"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED", "after 10"]);
}

/// The master has applied the operation speculatively, and needs the actual resources.
#[test]
fn agent_reregisters_when_an_operation_fails() {
    let mut world = capable();
    let (message, version) = (reserve(&world, 100), world.workload.resource_version.clone());
    apply(&mut world, message);
    assert_eq!(world.summary(), ["sync", "reregister"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_FAILED", "after 10"]);
    assert!(world.workload.checkpointed_resources().is_empty());
    assert_ne!(world.workload.resource_version, version, "operations sent in the meantime are invalidated");
}

#[test]
fn operation_with_an_outdated_resource_version_is_dropped() {
    let mut world = capable();
    let mut message = reserve(&world, 1);
    message.resource_version_uuid.uuid = [9; 16].into();
    apply(&mut world, message);
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_DROPPED", "after 10"]);
    assert!(world.workload.checkpointed_resources().is_empty());
}

#[test]
fn concurrent_operations_are_all_reported() {
    let mut world = capable();
    let (first, mut second) = (reserve(&world, 1), reserve(&world, 2));
    second.operation_uuid = [2; 16].into();
    apply(&mut world, first);
    let sync = world.effects.clone();
    apply(&mut world, second);
    assert_eq!(world.summary(), [""; 0], "only one sync runs at a time");
    world.effects = sync;
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED", "after 10", "sync"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["operation OPERATION_FINISHED", "after 10"]);
    assert_eq!(world.workload.total().reserved_to("web").cpus(), Some(3.0));
}

#[test]
fn volume_destroyed_and_recreated_during_a_sync_is_removed_in_between() {
    let mut world = capable();
    world.apply(Input::CheckpointResources(volume()));
    synced(&mut world, Ok(()));
    let [busy, mut destroy, mut create] = [1, 2, 3]
        .map(|uuid| ApplyOperationMessage { operation_uuid: [uuid; 16].into(), ..reserve(&world, 1) });
    let named = |kind: Type| offer::Operation {
        id: Some(kind.as_str_name().into()),
        r#type: Some(kind.into()),
        ..offer::Operation::default()
    };
    destroy.operation_info =
        offer::Operation { destroy: Some(Destroy { volumes: volume() }), ..named(Type::Destroy) };
    create.operation_info =
        offer::Operation { create: Some(Create { volumes: volume() }), ..named(Type::Create) };
    apply(&mut world, busy);
    let sync = world.effects.clone();
    apply(&mut world, destroy);
    apply(&mut world, create);
    world.effects = sync;
    // After a crash, an operation counts as finished if it is in the checkpoint.
    let writes_create = |effect: &Effect| {
        let Effect::SyncResources { operations: Some(file), .. } = effect else { return false };
        file.content.windows(16).any(|bytes| bytes == [3; 16])
    };
    for (finished, next) in [(1, Some((1, 0))), (2, Some((0, 1))), (3, None)] {
        synced(&mut world, Ok(()));
        assert_eq!(removed_and_created(&world), next);
        let finished_operations =
            states(&world).into_iter().filter(|state| *state == OperationState::OperationFinished);
        assert_eq!(finished_operations.count(), finished);
        assert_eq!(world.effects.iter().any(writes_create), finished == 2);
    }
}
