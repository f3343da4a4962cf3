//! Records that are damaged or missing.

use std::fs;
use std::path::{Path, PathBuf};

use libprocess_grpc::Code;
use mesos_api::csi::v1::*;
use mesos_csi_plugin::{Options, PublishBy};

use crate::world::{MB, World, attach, create, delete, detach};

const DAMAGES: [fn(&Path); 3] = [
    |record| fs::write(record, "").unwrap(),
    |record| fs::write(record, [0xff; 64]).unwrap(),
    |record| fs::remove_file(record).unwrap(),
];

fn by_link(options: &mut Options) {
    options.publish_by = PublishBy::Link;
    options.capacity = Some(100 << 20);
}

/// Creates a published volume with a file, and returns it with its directory.
async fn volume_in_use(world: &World) -> (Volume, PathBuf) {
    let volume = world.create("a").await;
    world.publish(&volume.volume_id).await;
    fs::write(world.path("target/rows"), "precious").unwrap();
    let directory = world.path("volumes/volumes").join(&volume.volume_id);
    (volume, directory)
}

#[tokio::test]
async fn record_is_restored_from_its_copy() {
    let mut world = World::with(by_link).await;
    let (volume, directory) = volume_in_use(&world).await;
    // Earlier releases kept no copy.
    fs::remove_file(directory.join("record.copy.json")).unwrap();
    world.restart(by_link).await;
    let record = fs::read(directory.join("record.json")).unwrap();
    for damage in DAMAGES {
        damage(&directory.join("record.json"));
        world.restart(by_link).await;
        assert_eq!(world.damaged().await, []);
        assert_eq!(fs::read(directory.join("record.json")).unwrap(), record);
        assert_eq!(world.create("a").await, volume);
        assert_eq!(world.ok(GetCapacityRequest::default()).await.available_capacity, 90 * MB);
    }
    assert_eq!(fs::read_to_string(world.path("target/rows")).unwrap(), "precious");
    world.end().await;
}

#[tokio::test]
async fn volume_without_a_readable_record_is_set_aside_until_it_is_restored() {
    let mut world = World::with(by_link).await;
    let (volume, directory) = volume_in_use(&world).await;
    let (id, other) = (&volume.volume_id, world.create("b").await);
    let record = fs::read(directory.join("record.json")).unwrap();
    for damage in DAMAGES {
        damage(&directory.join("record.json"));
        damage(&directory.join("record.copy.json"));
        world.restart(by_link).await;
        let message = world.damaged().await.remove(0).message;
        assert!(message.contains(directory.join("data").to_str().unwrap()), "{message}");
        assert_eq!(world.code(attach(id)).await, Code::FailedPrecondition);
        assert_eq!(world.code(world.unpublish(id)).await, Code::FailedPrecondition);
        assert_eq!(world.code(detach(id)).await, Code::FailedPrecondition);
        assert_eq!(world.code(delete(id)).await, Code::FailedPrecondition);
        assert_eq!(world.ok(ListVolumesRequest::default()).await.entries.len(), 2);
        assert_eq!(world.create("b").await, other);

        fs::write(directory.join("record.json"), &record).unwrap();
        assert_eq!(world.ok(create("a")).await.volume.as_ref(), Some(&volume));
        assert_eq!(world.damaged().await, []);
    }
    assert_eq!(fs::read_to_string(world.path("target/rows")).unwrap(), "precious");
    world.end().await;
}

#[tokio::test]
async fn interrupted_deletion_is_completed_despite_the_copy() {
    let mut world = World::with(by_link).await;
    let directory = world.path("volumes/volumes").join(world.create("a").await.volume_id);
    fs::rename(directory.join("record.json"), directory.join("tombstone")).unwrap();
    world.restart(by_link).await;
    assert!(!directory.exists());
    assert_eq!(world.ok(ListVolumesRequest::default()).await.entries, []);
    world.end().await;
}

#[tokio::test]
async fn damaged_snapshot_is_kept_until_it_is_deleted() {
    let mut world = World::with(by_link).await;
    let source_volume_id = volume_in_use(&world).await.0.volume_id;
    let request = CreateSnapshotRequest { name: "s".into(), source_volume_id, ..Default::default() };
    let snapshot_id = world.ok(request).await.snapshot.unwrap().snapshot_id;
    let directory = world.path("volumes/snapshots").join(&snapshot_id);
    for name in ["record.json", "record.copy.json"] {
        fs::remove_file(directory.join(name)).unwrap();
    }
    world.restart(by_link).await;
    assert!(directory.join("data/rows").exists());
    let list = ListSnapshotsRequest { snapshot_id: snapshot_id.clone(), ..Default::default() };
    assert_eq!(world.code(list).await, Code::FailedPrecondition);
    world.ok(DeleteSnapshotRequest { snapshot_id, ..Default::default() }).await;
    assert!(!directory.exists());
    assert_eq!(world.damaged().await, []);
    world.end().await;
}
