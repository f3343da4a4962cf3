//! Tests of images and mounts. They require root, loop devices and e2fsprogs.

use std::io::{Read, Write};
use std::os::unix::fs::MetadataExt;
use std::process::{Command, Stdio};

use libprocess_grpc::Code;
use mesos_api::csi::v1::*;
use mesos_csi_plugin::{Backing, PublishBy};

use crate::snapshots::{from_snapshot, snapshot};
use crate::world::{MB, World, attach, block, create, delete, detach, parameters, range};
use crate::writer::Writer;

/// A guard that removes the mounts and loop devices under a directory, even if the test fails.
struct Mounts(String);

impl Drop for Mounts {
    fn drop(&mut self) {
        let script = r#"
            grep -F " $1/" /proc/self/mountinfo | cut -d' ' -f5 | sort -r | xargs -r -n1 umount
            losetup --noheadings --output NAME,BACK-FILE | grep -F " $1/" | cut -d' ' -f1 | xargs -r -n1 losetup -d
        "#;
        let _ = Command::new("sh").args(["-c", script, "sh", &self.0]).output();
    }
}

/// Starts a plugin that publishes by mounting, or returns `None` if the environment does not allow it.
async fn world(backing: Backing) -> Option<(World, Mounts)> {
    let probe = "test $(id -u) = 0 && test -e /dev/loop-control && which mkfs.ext4 resize2fs losetup";
    if !Command::new("sh").args(["-c", probe]).output().is_ok_and(|output| output.status.success()) {
        mesos_testing::skip("images need root, loop devices and e2fsprogs");
        return None;
    }
    let world = World::with(|options| {
        options.publish_by = PublishBy::Mount;
        options.backing = backing;
    })
    .await;
    let mounts = Mounts(world.directory.path().to_str().unwrap().to_owned());
    Some((world, mounts))
}

async fn tear_down(world: &World, id: &str) {
    world.ok(world.unpublish(id)).await;
    assert!(!world.path("target").exists());
    world.ok(world.unstage(id)).await;
    world.ok(detach(id)).await;
    world.ok(delete(id)).await;
}

#[tokio::test]
async fn directories_are_mounted_and_may_be_read_only() {
    let Some((world, _mounts)) = world(Backing::Directory).await else { return };
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    std::fs::write(world.path("target/file"), "text").unwrap();
    world.ok(world.unpublish(&id)).await;
    let readonly = NodePublishVolumeRequest { readonly: true, ..world.publishing(&id) };
    world.ok(readonly).await;
    assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), "text");
    assert!(std::fs::write(world.path("target/file"), "other").is_err());
    tear_down(&world, &id).await;
    world.end().await;
}

/// Returns whether this process has `CAP_SYS_RESOURCE`, which root often lacks in a container.
fn has_cap_sys_resource() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let rights = status.lines().find_map(|line| line.strip_prefix("CapEff:")).unwrap();
    u64::from_str_radix(rights.trim(), 16).unwrap() & (1 << 24) != 0
}

/// An image's file system matches its size, grows with it and keeps its data.
#[tokio::test]
async fn images_enforce_their_capacity_and_can_be_expanded() {
    let Some((mut world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    std::fs::write(world.path("target/file"), "text").unwrap();
    let stats = || NodeGetVolumeStatsRequest {
        volume_id: id.clone(),
        volume_path: world.text("target"),
        ..Default::default()
    };
    let total = world.ok(stats()).await.usage[0].total;
    assert!((5 * MB..=10 * MB).contains(&total), "{total}");
    assert!(std::fs::write(world.path("target/large"), vec![0; 11 * MB as usize]).is_err());
    std::fs::remove_file(world.path("target/large")).unwrap();

    let capacity_range = range(30 * MB, 0);
    let expand =
        ControllerExpandVolumeRequest { volume_id: id.clone(), capacity_range, ..Default::default() };
    assert!(world.ok(expand).await.node_expansion_required);
    let node = NodeExpandVolumeRequest {
        volume_id: id.clone(),
        volume_path: world.text("target"),
        capacity_range,
        ..Default::default()
    };
    // Online resizing requires `CAP_SYS_RESOURCE`.
    if has_cap_sys_resource() {
        world.ok(node).await;
        let total = world.ok(stats()).await.usage[0].total;
        assert!((20 * MB..=30 * MB).contains(&total), "{total}");
    } else {
        assert_eq!(world.code(node).await, Code::Internal);
    }

    // A restarted plugin detects the existing mounts.
    world.restart(|options| options.backing = Backing::Image).await;
    world.ok(world.stage(&id)).await;
    world.ok(world.publishing(&id)).await;
    assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), "text");
    tear_down(&world, &id).await;
    world.end().await;
}

/// The writer never flushes, so the image file alone does not have its writes.
#[tokio::test]
async fn snapshot_of_a_mounted_image_is_one_point_in_time() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    let writer = Writer::start(world.path("target"));
    let taken = world.ok(snapshot("s", &id)).await.snapshot.unwrap().snapshot_id;
    // This would block if the file system had stayed frozen.
    drop(writer);
    tear_down(&world, &id).await;
    let restore = CreateVolumeRequest { volume_content_source: from_snapshot(&taken), ..create("b") };
    let copy = world.ok(restore).await.volume.unwrap();
    world.publish(&copy.volume_id).await;
    Writer::assert_whole(&world.path("target"));
    tear_down(&world, &copy.volume_id).await;
    world.end().await;
}

#[tokio::test]
async fn restarted_plugin_thaws_its_images() {
    let Some((mut world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    let target = world.path("target");
    let fsfreeze =
        |option| Command::new("fsfreeze").arg(option).arg(&target).output().unwrap().status.success();
    assert!(fsfreeze("--freeze"));
    world.restart(|options| options.backing = Backing::Image).await;
    assert!(!fsfreeze("--unfreeze"), "the file system was still frozen");
    tear_down(&world, &id).await;
    world.end().await;
}

#[tokio::test]
async fn block_volumes_are_devices() {
    let Some((world, _mounts)) = world(Backing::Directory).await else { return };
    let request = CreateVolumeRequest { volume_capabilities: vec![block()], ..create("a") };
    let volume = world.ok(request).await.volume.unwrap();
    assert_eq!(volume.volume_context, parameters("backing", "image"));
    let id = volume.volume_id;
    world.ok(NodeStageVolumeRequest { volume_capability: Some(block()), ..world.stage(&id) }).await;
    // A volume staged for block access cannot be published for mount access.
    assert_eq!(world.code(world.publishing(&id)).await, Code::FailedPrecondition);
    world.ok(NodePublishVolumeRequest { volume_capability: Some(block()), ..world.publishing(&id) }).await;
    let mut device = std::fs::File::options().read(true).write(true).open(world.path("target")).unwrap();
    device.write_all(b"raw").unwrap();
    device.sync_all().unwrap();
    drop(device);
    let mut text = [0; 3];
    std::fs::File::open(world.path("target")).unwrap().read_exact(&mut text).unwrap();
    assert_eq!(&text, b"raw");
    tear_down(&world, &id).await;
    world.end().await;
}

/// Publishes a volume as a block device, calls `user` with its path, and unstages it again.
async fn use_as_device(world: &World, id: &str, user: impl FnOnce(&std::path::Path)) {
    world.ok(NodeStageVolumeRequest { volume_capability: Some(block()), ..world.stage(id) }).await;
    world.ok(NodePublishVolumeRequest { volume_capability: Some(block()), ..world.publishing(id) }).await;
    user(&world.path("target"));
    std::fs::File::open(world.path("target")).unwrap().sync_all().unwrap();
    world.ok(world.unpublish(id)).await;
    world.ok(world.unstage(id)).await;
}

#[tokio::test]
async fn node_stage_volume_never_formats_data_written_to_a_block_device() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    use_as_device(&world, &id, |device| std::fs::write(device, "raw").unwrap()).await;
    assert_eq!(world.code(world.stage(&id)).await, Code::FailedPrecondition);

    std::fs::create_dir(world.path("content")).unwrap();
    std::fs::write(world.path("content/file"), "text").unwrap();
    use_as_device(&world, &id, |device| {
        assert!(std::fs::read(device).unwrap().starts_with(b"raw"));
        let made = Command::new("mkfs.ext4").args(["-qF", "-d", &world.text("content")]).arg(device).output();
        assert!(made.unwrap().status.success());
    })
    .await;
    world.publish(&id).await;
    assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), "text");
    tear_down(&world, &id).await;
    world.end().await;
}

/// Keeps a file open for a moment, as a scanner would.
fn close_soon(file: std::fs::File) -> std::thread::JoinHandle<()> {
    std::thread::spawn(move || {
        std::thread::sleep(std::time::Duration::from_millis(500));
        drop(file);
    })
}

#[tokio::test]
async fn node_unpublish_volume_waits_for_a_mount_that_is_briefly_busy() {
    let Some((world, _mounts)) = world(Backing::Directory).await else { return };
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    let scan = close_soon(std::fs::File::create(world.path("target/file")).unwrap());
    tear_down(&world, &id).await;
    scan.join().unwrap();
    world.end().await;
}

#[tokio::test]
async fn node_stage_volume_does_not_reuse_a_device_whose_detach_is_deferred() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    let mut scanner = None;
    use_as_device(&world, &id, |device| {
        std::fs::write(device, "raw").unwrap();
        let number = std::fs::metadata(device).unwrap().rdev();
        let nodes = std::fs::read_dir("/dev").unwrap().flatten();
        let mut nodes = nodes.filter(|node| node.file_name().to_string_lossy().starts_with("loop"));
        let node = nodes.find(|node| node.metadata().unwrap().rdev() == number).unwrap();
        scanner = Some(std::fs::File::open(node.path()).unwrap());
    })
    .await;
    let scan = close_soon(scanner.unwrap());
    use_as_device(&world, &id, |device| {
        scan.join().unwrap();
        assert!(std::fs::read(device).unwrap().starts_with(b"raw"));
    })
    .await;
    world.ok(delete(&id)).await;
    world.end().await;
}

#[tokio::test]
async fn node_stage_volume_grows_a_volume_that_was_expanded_offline() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.ok(world.stage(&id)).await;
    world.ok(world.unstage(&id)).await;
    let (volume_id, capacity_range) = (id.clone(), range(30 * MB, 0));
    world.ok(ControllerExpandVolumeRequest { volume_id, capacity_range, ..Default::default() }).await;
    world.publish(&id).await;
    std::fs::write(world.path("target/large"), vec![0; 11 * MB as usize]).unwrap();
    tear_down(&world, &id).await;
    world.end().await;
}

/// Without `CAP_SYS_RESOURCE`, the file system can only grow while no namespace has it mounted.
#[tokio::test]
async fn node_stage_volume_grows_a_volume_whose_mount_a_container_has_copied() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.ok(world.stage(&id)).await;
    let mut container = Command::new("unshare");
    container.args(["--mount", "sh", "-c", "echo; exec cat"]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut container = container.spawn().unwrap();
    container.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    assert!(Command::new("umount").arg(world.path("staging")).status().unwrap().success());

    let (volume_id, capacity_range) = (id.clone(), range(30 * MB, 0));
    world.ok(ControllerExpandVolumeRequest { volume_id, capacity_range, ..Default::default() }).await;
    world.publish(&id).await;
    assert!(container.wait().unwrap().success());
    std::fs::write(world.path("target/large"), vec![0; 11 * MB as usize]).unwrap();
    tear_down(&world, &id).await;
    world.end().await;
}

#[tokio::test]
async fn node_publish_volume_enforces_read_only_access() {
    let Some((world, _mounts)) = world(Backing::Image).await else { return };
    let id = world.create("a").await.volume_id;
    world.ok(ControllerPublishVolumeRequest { readonly: true, ..attach(&id) }).await;
    world.ok(NodeStageVolumeRequest { volume_capability: Some(block()), ..world.stage(&id) }).await;
    let device = NodePublishVolumeRequest { volume_capability: Some(block()), ..world.publishing(&id) };
    assert_eq!(world.code(device).await, Code::FailedPrecondition);
    world.ok(world.unstage(&id)).await;
    world.ok(world.stage(&id)).await;
    world.ok(world.publishing(&id)).await;
    assert!(std::fs::write(world.path("target/file"), "text").is_err());
    tear_down(&world, &id).await;
    world.end().await;
}
