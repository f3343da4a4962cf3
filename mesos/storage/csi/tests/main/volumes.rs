//! Tests of the volume lifecycle.

use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::{AccessType, BlockVolume, MountVolume};
use mesos_csi::VolumesError;

use crate::world::{Fault, World, fast_retries, mount, volumes};

#[tokio::test]
async fn volume_is_staged_once_and_unpublished_before_deletion() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let volume = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    assert_eq!((volume.id.as_str(), volume.capacity), ("id of a", 100));
    world.script.calls();
    let target = volumes.publish(&volume.id).await.unwrap();
    assert!(target.is_dir() && target.ends_with("mounts/id%20of%20a"), "{}", target.display());
    assert_eq!(world.script.calls(), ["ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume"]);
    assert_eq!(volumes.publish(&volume.id).await.unwrap(), target);
    assert_eq!(world.script.calls(), ["NodePublishVolume"]);
    volumes.delete(&volume.id, true).await.unwrap();
    let back = ["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume", "DeleteVolume"];
    assert_eq!(world.script.calls(), back);
    assert!(matches!(volumes.publish(&volume.id).await, Err(VolumesError::Unknown(_))));
    assert_eq!((world.script.volumes(), volumes.known().await.unwrap()), (Vec::new(), Vec::new()));
    world.end().await;
}

#[tokio::test]
async fn only_the_failed_step_is_retried() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let id = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap().id;
    world.script.then("NodePublishVolume", Fault::Code(Code::Internal));
    volumes.publish(&id).await.unwrap_err();
    world.script.calls();
    volumes.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodePublishVolume"]);
    world.end().await;
}

#[tokio::test]
async fn restarted_agent_resumes_at_the_interrupted_step() {
    let world = World::new().await;
    let first = world.volumes().await;
    let id = first.create("a", 100, &mount(), &Default::default()).await.unwrap().id;
    world.script.then("NodeStageVolume", Fault::Code(Code::Internal));
    first.publish(&id).await.unwrap_err();
    first.stop();
    let second = world.volumes().await;
    world.script.calls();
    second.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodeStageVolume", "NodePublishVolume"]);
    second.stop();
    // Simulate a reboot as well.
    let plugin = world.connect(fast_retries()).await;
    let third = volumes(&world.node, &plugin, world.layout(), "later").await;
    world.script.calls();
    third.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodeStageVolume", "NodePublishVolume"]);
    world.end().await;
}

#[tokio::test]
async fn steps_of_a_volume_with_a_damaged_record_are_repeated() {
    let world = World::new().await;
    let mut volumes = world.volumes().await;
    let volume = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    volumes.publish(&volume.id).await.unwrap();
    let record = world.layout().root().join("volumes/id%20of%20a/volume.state");

    volumes.stop();
    std::fs::write(&record, "").unwrap();
    volumes = world.volumes().await;
    volumes.adopt(&volume, &mount(), &Default::default()).await.unwrap();
    world.script.calls();
    volumes.publish(&volume.id).await.unwrap();
    assert_eq!(world.script.calls(), ["ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume"]);

    volumes.stop();
    std::fs::remove_file(&record).unwrap();
    volumes = world.volumes().await;
    world.script.calls();
    volumes.delete(&volume.id, false).await.unwrap();
    assert_eq!(
        world.script.calls(),
        ["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume"]
    );
    world.end().await;
}

/// Simulates a lost response by repeating the request with the same name.
#[tokio::test]
async fn create_is_idempotent() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let first = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    volumes.publish(&first.id).await.unwrap();
    let again = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    assert_eq!((&again, world.script.volumes().len()), (&first, 1));
    world.script.calls();
    // The volume's state is unchanged.
    volumes.publish(&first.id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodePublishVolume"]);
    world.end().await;
}

#[tokio::test]
async fn preexisting_volume_is_adopted_and_not_deleted() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    world.script.then("CreateVolume", Fault::Id("old"));
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    volumes.delete("old", false).await.unwrap();
    let found = volumes.list().await.unwrap();
    assert_eq!(found.len(), 1);
    volumes.adopt(&found[0], &mount(), &Default::default()).await.unwrap();
    volumes.publish("old").await.unwrap();
    volumes.delete("old", false).await.unwrap();
    assert_eq!(world.script.volumes(), ["old"]);
    world.end().await;
}

/// An agent with a new ID offers such a volume without its profile.
#[tokio::test]
async fn volume_created_from_a_profile_is_adopted_without_it() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let (mut ext4, mut block) = (mount(), mount());
    ext4.access_type = Some(AccessType::Mount(MountVolume { fs_type: "ext4".into(), ..Default::default() }));
    block.access_type = Some(AccessType::Block(BlockVolume {}));
    let volume = volumes.create("a", 100, &ext4, &Default::default()).await.unwrap();
    volumes.adopt(&volume, &mount(), &Default::default()).await.unwrap();
    volumes.adopt(&volume, &block, &Default::default()).await.unwrap_err();
    world.end().await;
}

#[tokio::test]
async fn deleting_a_missing_volume_succeeds() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let id = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap().id;
    volumes.publish(&id).await.unwrap();
    for call in ["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume", "DeleteVolume"] {
        world.script.then(call, Fault::Code(Code::NotFound));
    }
    volumes.delete(&id, true).await.unwrap();
    assert_eq!(volumes.known().await.unwrap(), [""; 0]);
    world.end().await;
}
