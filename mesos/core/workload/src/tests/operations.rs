//! Operations on the agent's own resources: how they have ended is told until that is acknowledged.

use mesos_api::internal::{AcknowledgeOperationStatusMessage, ApplyOperationMessage, ResourceVersionUuid};
use mesos_api::v1::offer::operation::{Create, Destroy, Reserve, Type};
use mesos_api::v1::resource::ReservationInfo;
use mesos_api::v1::{AgentId, OperationState, Uuid, offer, resource::reservation_info};
use mesos_resources::Resources;

use super::reservations::{removed_and_created, synced, volume};
use super::world::{World, framework_id, registered};
use crate::{Effect, Input, Registration};

/// An agent that can carry out operations.
pub(super) fn capable() -> World {
    let mut world = registered();
    world.workload.options.resource_providers = true;
    world
}

/// The master wants processors reserved for "web".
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
            r#type: Some(Type::Reserve.into()),
            reserve: Some(Reserve { resources: resources.to_protos() }),
            ..offer::Operation::default()
        },
        operation_uuid: [1; 16].into(),
        resource_version_uuid: ResourceVersionUuid { resource_provider_id: None, uuid: version },
    }
}

fn apply(world: &mut World, message: ApplyOperationMessage) {
    world.apply(Input::ApplyOperation(Box::new(message)));
}

/// The input that comes after a while.
fn later(world: &World) -> Input {
    let later = world.effects.iter().find_map(|effect| match effect {
        Effect::After(_, input) => Some((**input).clone()),
        _ => None,
    });
    later.expect("something is to come")
}

/// The UUID of the status that the master is told.
fn told(world: &World) -> Uuid {
    let told = world.effects.iter().find_map(|effect| match effect {
        Effect::OperationStatus(update) => update.status.uuid.clone(),
        _ => None,
    });
    told.expect("a status is told")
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
fn end_is_on_disk_before_it_is_told_until_it_is_acknowledged() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message.clone());
    let [Effect::SyncResources { operations: Some(_), content: Some(_), .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    assert_eq!(states(&world), [OperationState::OperationPending]);
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_FINISHED", "after 10"]);
    assert_eq!(world.workload.total().reserved_to("web").cpus(), Some(1.0));
    assert_eq!(states(&world), [OperationState::OperationFinished]);
    let (status, first) = (told(&world), later(&world));
    apply(&mut world, message);
    assert_eq!(world.words(), [""; 0], "it is carried out once");
    world.apply(first.clone());
    assert_eq!(world.words(), ["operation OPERATION_FINISHED", "after 20"]);
    assert_eq!(told(&world), status);
    world.apply(first);
    assert_eq!(world.words(), [""; 0], "only the newest wait counts");
    acknowledge(&mut world, [9; 16].into());
    assert_eq!(world.words(), [""; 0], "there is no such status");
    acknowledge(&mut world, status);
    let [Effect::SyncResources { operations: Some(_), content: None, .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    assert!(states(&world).is_empty());
}

/// Masters of 1.5 cannot acknowledge it.
#[test]
fn end_of_an_operation_without_an_id_is_told_once() {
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
    assert_eq!(world.words(), ["operation OPERATION_DROPPED"]);
}

/// What the master has counted on is no news to it.
#[test]
fn what_is_being_put_in_force_is_told_to_a_master_that_asks() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message.clone());
    world.apply(Input::Disconnected);
    let Registration::Again(known) = world.workload.registration("1.5.0") else { panic!() };
    assert_eq!(known.checkpointed_resources.len(), 1);
    // That one is not in what the agent has just said.
    apply(&mut world, ApplyOperationMessage { operation_uuid: [2; 16].into(), ..message });
    assert_eq!((world.words().len(), states(&world).len()), (0, 1));
}

#[test]
fn another_master_is_told_too() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message);
    synced(&mut world, Ok(()));
    let retry = later(&world);
    world.apply(Input::Disconnected);
    world.apply(retry);
    assert_eq!(world.words(), [""; 0], "there is nobody to tell");
    world.apply(Input::Registered(AgentId::from("S0")));
    assert_eq!(world.words(), ["update resources", "operation OPERATION_FINISHED", "after 10"]);
}

#[test]
fn nothing_is_told_while_the_disk_is_full() {
    let mut world = capable();
    let message = reserve(&world, 1);
    apply(&mut world, message);
    synced(&mut world, Err("the disk is full".into()));
    assert_eq!(world.words(), ["after 5"]);
    world.apply(Input::RetrySync);
    assert_eq!(world.words(), ["sync"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_FINISHED", "after 10"]);
}

/// The master has counted on it.
#[test]
fn master_hears_what_there_is_when_an_operation_fails() {
    let mut world = capable();
    let (message, version) = (reserve(&world, 100), world.workload.resource_version.clone());
    apply(&mut world, message);
    assert_eq!(world.words(), ["sync", "register anew"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_FAILED", "after 10"]);
    assert!(world.workload.checkpointed_resources().is_empty());
    assert_ne!(world.workload.resource_version, version, "what the master has sent meanwhile is void");
}

#[test]
fn operation_on_what_was_offered_before_a_restart_is_dropped() {
    let mut world = capable();
    let mut message = reserve(&world, 1);
    message.resource_version_uuid.uuid = [9; 16].into();
    apply(&mut world, message);
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_DROPPED", "after 10"]);
    assert!(world.workload.checkpointed_resources().is_empty());
}

#[test]
fn operations_that_come_together_are_all_told() {
    let mut world = capable();
    let (first, mut second) = (reserve(&world, 1), reserve(&world, 2));
    second.operation_uuid = [2; 16].into();
    apply(&mut world, first);
    let sync = world.effects.clone();
    apply(&mut world, second);
    assert_eq!(world.words(), [""; 0], "one after the other");
    world.effects = sync;
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_FINISHED", "after 10", "sync"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.words(), ["operation OPERATION_FINISHED", "after 10"]);
    assert_eq!(world.workload.total().reserved_to("web").cpus(), Some(3.0));
}

#[test]
fn volume_that_is_destroyed_and_created_while_the_disk_is_busy_is_removed_in_between() {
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
    // After a crash, an operation counts as done if it is in the file.
    let writes_create = |effect: &Effect| {
        let Effect::SyncResources { operations: Some(file), .. } = effect else { return false };
        file.content.windows(16).any(|bytes| bytes == [3; 16])
    };
    for (finished, next) in [(1, Some((1, 0))), (2, Some((0, 1))), (3, None)] {
        synced(&mut world, Ok(()));
        assert_eq!(removed_and_created(&world), next);
        let ended = states(&world).into_iter().filter(|state| *state == OperationState::OperationFinished);
        assert_eq!(ended.count(), finished);
        assert_eq!(world.effects.iter().any(writes_create), finished == 2);
    }
}
