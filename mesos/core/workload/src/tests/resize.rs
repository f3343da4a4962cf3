//! Tests that resizing a volume keeps its directory, and that recreating it with another size does not.

use mesos_api::v1::offer::operation::{Create, GrowVolume, ShrinkVolume};
use mesos_api::v1::{Resource, agent_info, offer, value};
use mesos_resources::Resources;

use super::operations::{capable, reserve};
use super::reservations::{removed_and_created, synced, volume};
use super::world::{World, framework, registered, task};
use crate::{Input, volume_changes};

fn sized(megabytes: f64) -> Resource {
    Resource { scalar: Some(value::Scalar { value: megabytes }), ..volume().remove(0) }
}

fn with_volume() -> World {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    synced(&mut world, Ok(()));
    world
}

#[test]
fn every_agent_can_resize_volumes() {
    for world in [registered(), capable()] {
        let capabilities = world.workload.capabilities();
        assert!(capabilities.iter().any(|it| it.r#type() == agent_info::capability::Type::ResizeVolume));
    }
}

#[test]
fn checkpointed_resize_keeps_the_directory() {
    let mut world = with_volume();
    for size in [150.0, 20.0] {
        world.apply(Input::CheckpointResources(vec![sized(size)]));
        assert_eq!(removed_and_created(&world), Some((0, 0)));
        synced(&mut world, Ok(()));
        assert_eq!(world.workload.checkpointed_resources().disk(), Some(size));
    }
}

#[test]
fn resize_operations_keep_the_directory() {
    let mut world = capable();
    let space = |megabytes| Resource { disk: None, ..sized(megabytes) };
    world.apply(Input::CheckpointResources(vec![space(200.0)]));
    synced(&mut world, Ok(()));
    let grow = GrowVolume { volume: sized(100.0), addition: space(50.0) };
    let shrink = ShrinkVolume { volume: sized(150.0), subtract: value::Scalar { value: 120.0 } };
    for (number, operation, directories, size) in [
        (1, offer::Operation::create(Create { volumes: volume() }), (0, 1), 100.0),
        (2, offer::Operation::grow_volume(grow), (0, 0), 150.0),
        (3, offer::Operation::shrink_volume(shrink), (0, 0), 30.0),
    ] {
        let mut message = reserve(&world, 1);
        (message.operation_info, message.operation_uuid) = (operation, [number; 16].into());
        world.apply(Input::ApplyOperation(Box::new(message)));
        assert_eq!(removed_and_created(&world), Some(directories));
        synced(&mut world, Ok(()));
        assert_eq!(world.summary(), ["operation OPERATION_FINISHED"]);
        assert_eq!(world.workload.checkpointed_resources().persistent_volumes().disk(), Some(size));
    }
}

#[test]
fn task_waits_for_a_resize_and_then_launches() {
    let mut world = with_volume();
    world.apply(Input::CheckpointResources(vec![sized(150.0)]));
    let sync = world.effects[0].clone();
    let mut user = task("t", "e");
    user.resources.push(sized(150.0));
    world.start(framework(false), user);
    world.allow(1);
    assert_eq!(world.summary(), [""; 0]);
    world.effects = vec![sync];
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["launch e", "after 60"]);
}

/// Each step is committed on its own, so a crash between them cannot turn them into a resize.
#[test]
fn volume_recreated_with_another_size_is_removed_first() {
    let mut world = with_volume();
    world.apply(Input::CheckpointResources(vec![sized(120.0)]));
    synced(&mut world, Err("the disk is full".into()));
    for resources in [Vec::new(), vec![sized(50.0)], vec![sized(60.0)]] {
        world.apply(Input::CheckpointResources(resources));
    }
    world.apply(Input::RetrySync);
    for (directories, size) in [((1, 0), None), ((0, 1), Some(60.0))] {
        assert_eq!(removed_and_created(&world), Some(directories));
        synced(&mut world, Ok(()));
        assert_eq!(world.workload.checkpointed_resources().disk(), size);
    }
}

/// Recovery applies an interrupted commit with this function.
#[test]
fn only_the_same_volume_counts_as_resized() {
    let layout = registered().workload.layout.clone();
    let removed = |target: Resource| {
        let [current, target] = [sized(100.0), target].map(|it| Resources::from_protos([it]).unwrap());
        volume_changes(&layout, &current, &target).1.len()
    };
    assert_eq!(removed(sized(50.0)), 0);
    let mut other = sized(50.0);
    other.disk.as_mut().unwrap().persistence.as_mut().unwrap().id = "w".into();
    assert_eq!(removed(other), 1);
}
