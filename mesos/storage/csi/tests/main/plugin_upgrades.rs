//! Tests of volumes whose plugin gains or loses an optional step.

use std::fs;

use libprocess_grpc::Code;
use mesos_csi::Volumes;

use crate::world::{Fault, World, fast_retries, mount, volumes};

const FROM_SCRATCH: [&str; 4] =
    ["NodeUnpublishVolume", "NodeUnstageVolume", "NodeStageVolume", "NodePublishVolume"];

async fn start(world: &World, has_staging: bool, boot_id: &str) -> Volumes {
    world.script.set_staging(has_staging);
    let plugin = world.connect(fast_retries()).await;
    let volumes = volumes(&world.node, &plugin, world.layout(), boot_id).await;
    world.script.calls();
    volumes
}

async fn create(volumes: &Volumes) -> String {
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap().id
}

#[tokio::test]
async fn volume_that_was_published_without_staging_is_staged_when_its_mount_is_lost() {
    let world = World::new().await;
    let old = start(&world, false, "boot").await;
    let id = create(&old).await;
    let target = old.publish(&id).await.unwrap();
    old.stop();

    let new = start(&world, true, "boot").await;
    assert_eq!(new.publish(&id).await.unwrap(), target);
    assert_eq!(world.script.calls(), [""; 0]);

    fs::remove_dir(target).unwrap();
    new.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), FROM_SCRATCH);
    world.end().await;
}

#[tokio::test]
async fn failed_publication_starts_again_if_the_plugin_gains_staging() {
    let world = World::new().await;
    let old = start(&world, false, "boot").await;
    let id = create(&old).await;
    world.script.then("NodePublishVolume", Fault::Code(Code::Internal));
    old.publish(&id).await.unwrap_err();
    old.stop();

    let new = start(&world, true, "boot").await;
    new.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), FROM_SCRATCH);
    world.end().await;
}

#[tokio::test]
async fn failed_staging_does_not_count_after_a_rollback_and_another_upgrade() {
    let world = World::new().await;
    let broken = start(&world, true, "boot").await;
    let id = create(&broken).await;
    world.script.then("NodeStageVolume", Fault::Code(Code::Internal));
    broken.publish(&id).await.unwrap_err();
    broken.stop();

    let old = start(&world, false, "boot").await;
    let target = old.publish(&id).await.unwrap();
    old.stop();

    let fixed = start(&world, true, "boot").await;
    assert_eq!(fixed.publish(&id).await.unwrap(), target);
    assert_eq!(world.script.calls(), [""; 0]);
    world.end().await;
}

#[tokio::test]
async fn staging_mount_that_was_lost_during_a_rollback_is_restored() {
    let world = World::new().await;
    let first = start(&world, true, "boot").await;
    let id = create(&first).await;
    // A link counts as a mount.
    let staging = world.layout().staging(&id);
    fs::create_dir_all(world.layout().stages()).unwrap();
    std::os::unix::fs::symlink(world.directory.path(), &staging).unwrap();
    first.publish(&id).await.unwrap();
    first.stop();

    let old = start(&world, false, "boot").await;
    old.publish(&id).await.unwrap();
    old.stop();
    fs::remove_file(&staging).unwrap();
    fs::create_dir(&staging).unwrap();

    let new = start(&world, true, "boot").await;
    // The scripted plugin mounts nothing, so only its calls count.
    let _ = new.publish(&id).await;
    assert_eq!(world.script.calls(), FROM_SCRATCH);
    world.end().await;
}

#[tokio::test]
async fn volume_without_a_publish_context_is_attached_when_the_node_rejects_it() {
    let world = World::new().await;
    let volumes = start(&world, true, "boot").await;
    let id = create(&volumes).await;
    volumes.publish(&id).await.unwrap();
    world.script.calls();

    world.script.then("NodePublishVolume", Fault::Code(Code::InvalidArgument));
    volumes.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodePublishVolume", "ControllerPublishVolume", "NodePublishVolume"]);
    world.end().await;
}

#[tokio::test]
async fn staging_mount_is_not_expected_from_a_plugin_that_no_longer_stages() {
    let world = World::new().await;
    let old = start(&world, true, "boot").await;
    let id = create(&old).await;
    // A link counts as a mount.
    let staging = world.layout().staging(&id);
    fs::create_dir_all(world.layout().stages()).unwrap();
    std::os::unix::fs::symlink(world.directory.path(), &staging).unwrap();
    old.publish(&id).await.unwrap();
    old.stop();

    fs::remove_file(staging).unwrap();
    let new = start(&world, false, "later").await;
    new.publish(&id).await.unwrap();
    assert_eq!(world.script.calls(), ["NodePublishVolume"]);
    world.end().await;
}
