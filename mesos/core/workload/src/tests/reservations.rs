//! Tests of committing reservations and volumes.

use mesos_api::v1::{Resource, TaskInfo, TaskState::*, task_status::Reason};
use mesos_resources::Resources;

use super::world::{World, framework, registered, resources, task};
use crate::{Effect, Input, VolumeRemoval};

const VOLUME: &str = r#"[{"name":"disk","type":"SCALAR","scalar":{"value":100},
    "reservations":[{"type":"DYNAMIC","role":"web/a"}],"disk":{"persistence":{"id":"v"},"volume":{"container_path":"d","mode":"RW"}}}]"#;

pub(super) fn volume() -> Vec<Resource> {
    let list: Vec<serde_json::Value> = serde_json::from_str(VOLUME).unwrap();
    list.iter().map(|one| mesos_api::json::from_slice(one.to_string().as_bytes()).unwrap()).collect()
}

fn task_with_volume() -> TaskInfo {
    let mut with_volume = task("t", "e");
    let mut allocated = Resources::from_protos(volume()).unwrap();
    allocated.allocate("web/a");
    with_volume.resources.extend(allocated.to_protos());
    with_volume
}

pub(super) fn synced(world: &mut World, outcome: Result<(), String>) {
    let resources = world.effects.iter().find_map(|effect| match effect {
        Effect::SyncResources { resources, .. } => Some(resources.clone()),
        _ => None,
    });
    world.apply(Input::ResourcesSynced { resources: resources.expect("a SyncResources effect"), outcome });
}

#[test]
fn volume_directory_is_created_and_removed() {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    let [Effect::SyncResources { create, remove, content, .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    assert_eq!(create, &[std::path::PathBuf::from("/w/volumes/roles/web a/v")]);
    assert!(remove.is_empty() && content.is_some());
    synced(&mut world, Ok(()));
    assert_eq!(world.workload.total().reserved_to("web/a").disk(), Some(100.0));
    assert_eq!(world.workload.total().disk(), Some(1000.0));
    world.apply(Input::CheckpointResources(volume()));
    assert_eq!(world.summary(), [""; 0], "nothing changes");
    world.apply(Input::CheckpointResources(Vec::new()));
    let [Effect::SyncResources { create, remove, .. }] = &world.effects[..] else {
        panic!("{:?}", world.effects)
    };
    let gone = VolumeRemoval { path: "/w/volumes/roles/web a/v".into(), keep_root: false, destination: None };
    assert!(create.is_empty() && *remove == [gone]);
}

#[test]
fn resources_that_do_not_apply_to_the_agent_are_ignored() {
    let mut world = registered();
    let mut large = volume();
    large[0].scalar = Some(mesos_api::v1::value::Scalar { value: 1e6 });
    let mut invalid = volume();
    invalid[0].scalar = None;
    for resources in [large, invalid, resources("cpus:1")] {
        world.apply(Input::CheckpointResources(resources));
        assert!(matches!(world.effects[..], [Effect::Log(_)]), "{:?}", world.effects);
    }
}

#[test]
fn task_waits_for_its_volume_to_be_committed() {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    let sync = world.effects[0].clone();
    world.start(framework(false), task_with_volume());
    world.allow(1);
    assert_eq!(world.summary(), [""; 0]);
    world.effects = vec![sync];
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["launch e", "after 60"]);
}

#[test]
fn task_with_an_unknown_volume_is_dropped() {
    let mut world = registered();
    let mut with_volume = task("t", "e");
    with_volume.resources.extend(volume());
    with_volume.resources.iter_mut().for_each(|resource| {
        resource.allocation_info = Some(mesos_api::v1::resource::AllocationInfo { role: Some("*".into()) });
    });
    world.run(framework(false), with_volume);
    let updates = world.updates();
    assert_eq!((updates[0].1, updates[0].2), (TaskLost, Some(Reason::ResourcesUnknown)));
}

#[test]
fn failed_sync_is_retried_and_does_not_block_launches() {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    synced(&mut world, Err("the disk is full".into()));
    assert_eq!(world.summary(), ["after 5"]);
    world.run(framework(false), task("t", "e"));
    assert_eq!(world.summary(), ["launch e", "after 60"]);
    world.apply(Input::RetrySync);
    assert_eq!(world.summary(), ["sync"]);
    synced(&mut world, Ok(()));
    assert_eq!(world.workload.checkpointed_resources().len(), 1);
}

#[test]
fn latest_checkpointed_resources_take_precedence() {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    let sync = world.effects[0].clone();
    world.apply(Input::CheckpointResources(Vec::new()));
    assert_eq!(world.summary(), [""; 0], "only one sync runs at a time");
    world.effects = vec![sync];
    synced(&mut world, Ok(()));
    assert_eq!(world.summary(), ["sync"]);
    synced(&mut world, Ok(()));
    assert!(world.workload.checkpointed_resources().is_empty());
}

/// Returns the number of directories that the current sync removes and creates.
pub(super) fn removed_and_created(world: &World) -> Option<(usize, usize)> {
    world.effects.iter().find_map(|effect| match effect {
        Effect::SyncResources { remove, create, .. } => Some((remove.len(), create.len())),
        _ => None,
    })
}

#[test]
fn volume_recreated_during_a_failing_sync_does_not_expose_old_data() {
    let mut world = registered();
    world.apply(Input::CheckpointResources(volume()));
    synced(&mut world, Ok(()));
    world.apply(Input::CheckpointResources(Vec::new()));
    synced(&mut world, Err("the disk is full".into()));
    // However often the volume is recreated, removing the data once is enough.
    for resources in [volume(), Vec::new(), volume()] {
        world.apply(Input::CheckpointResources(resources));
    }
    world.run(framework(false), task_with_volume());
    assert_eq!(world.updates()[0].2, Some(Reason::ResourcesUnknown));
    world.apply(Input::RetrySync);
    for expected in [(1, 0), (0, 1)] {
        assert_eq!(removed_and_created(&world), Some(expected));
        synced(&mut world, Ok(()));
    }
    assert_eq!(removed_and_created(&world), None);
}
