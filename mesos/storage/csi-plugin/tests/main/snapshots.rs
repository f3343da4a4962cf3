use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_content_source::{SnapshotSource, Type, VolumeSource};
use mesos_api::csi::v1::*;

use crate::world::{MB, World, create, delete, parameters, range};
use crate::writer::Writer;

pub(crate) fn snapshot(name: &str, volume: &str) -> CreateSnapshotRequest {
    CreateSnapshotRequest { name: name.into(), source_volume_id: volume.into(), ..Default::default() }
}

pub(crate) fn from_snapshot(id: &str) -> Option<VolumeContentSource> {
    let source = SnapshotSource { snapshot_id: id.into() };
    Some(VolumeContentSource { r#type: Some(Type::Snapshot(source)) })
}

fn from_volume(id: &str) -> Option<VolumeContentSource> {
    let source = VolumeSource { volume_id: id.into() };
    Some(VolumeContentSource { r#type: Some(Type::Volume(source)) })
}

#[tokio::test]
async fn create_snapshot_is_idempotent_by_name_and_rejects_invalid_requests() {
    let world = World::new().await;
    let (a, b) = (world.create("a").await.volume_id, world.create("b").await.volume_id);
    let first = world.ok(snapshot("s", &a)).await.snapshot.unwrap();
    assert_eq!((first.size_bytes, &first.source_volume_id, first.ready_to_use), (10 * MB, &a, true));
    assert!(first.creation_time.is_some_and(|time| time.seconds > 0));
    assert_eq!(world.ok(snapshot("s", &a)).await.snapshot.unwrap(), first);
    let with = CreateSnapshotRequest { parameters: parameters("color", "red"), ..snapshot("t", &a) };
    let rows = [
        ("another volume", snapshot("s", &b), Code::AlreadyExists),
        ("no name", snapshot("", &a), Code::InvalidArgument),
        ("name too long", snapshot(&"n".repeat(129), &a), Code::InvalidArgument),
        ("no volume", snapshot("t", ""), Code::InvalidArgument),
        ("unknown volume", snapshot("t", "no such volume"), Code::NotFound),
        ("parameters", with, Code::InvalidArgument),
    ];
    for (what, request, code) in rows {
        assert_eq!(world.code(request).await, code, "{what}");
    }
    world.end().await;
}

#[tokio::test]
async fn list_snapshots_filters_by_id_and_by_volume() {
    let world = World::new().await;
    let (a, b) = (world.create("a").await.volume_id, world.create("b").await.volume_id);
    let mut made = Vec::new();
    for (name, volume) in [("1", &a), ("2", &b), ("3", &b)] {
        made.push(world.ok(snapshot(name, volume)).await.snapshot.unwrap());
    }
    let list = async |request: ListSnapshotsRequest| {
        let response = world.ok(request).await;
        let entries = response.entries.into_iter().map(|entry| entry.snapshot.unwrap());
        (entries.collect::<Vec<_>>(), response.next_token)
    };
    let all = ListSnapshotsRequest::default();
    assert_eq!(list(all.clone()).await.0, made);
    let by_id = ListSnapshotsRequest { snapshot_id: made[1].snapshot_id.clone(), ..all.clone() };
    assert_eq!(list(by_id).await.0, made[1..2]);
    assert_eq!(list(ListSnapshotsRequest { source_volume_id: b, ..all.clone() }).await.0, made[1..]);
    assert_eq!(list(ListSnapshotsRequest { snapshot_id: "no such".into(), ..all.clone() }).await.0, []);
    let (page, token) = list(ListSnapshotsRequest { max_entries: 2, ..all.clone() }).await;
    assert_eq!(page, made[..2]);
    let next = ListSnapshotsRequest { starting_token: token, ..all.clone() };
    assert_eq!(list(next).await, (made[2..].to_vec(), String::new()));
    let bad = ListSnapshotsRequest { starting_token: "no token".into(), ..all };
    assert_eq!(world.code(bad).await, Code::Aborted);
    world.end().await;
}

#[tokio::test]
async fn delete_snapshot_is_idempotent_and_needs_an_id() {
    let world = World::new().await;
    let of = |id: &str| DeleteSnapshotRequest { snapshot_id: id.into(), ..Default::default() };
    assert_eq!(world.code(of("")).await, Code::InvalidArgument);
    world.ok(of("no such snapshot")).await;
    let volume = world.create("a").await.volume_id;
    let id = world.ok(snapshot("s", &volume)).await.snapshot.unwrap().snapshot_id;
    world.ok(of(&id)).await;
    world.ok(of(&id)).await;
    assert_eq!(world.ok(ListSnapshotsRequest::default()).await.entries, []);
    world.end().await;
}

/// A copy excludes later writes to its source and outlives the source.
#[tokio::test]
async fn create_volume_copies_volumes_and_snapshots() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    std::fs::write(world.path("target/file"), "then").unwrap();
    let taken = world.ok(snapshot("s", &id)).await.snapshot.unwrap().snapshot_id;
    std::fs::write(world.path("target/file"), "now").unwrap();
    let clone = CreateVolumeRequest { volume_content_source: from_volume(&id), ..create("clone") };
    let clone = world.ok(clone).await.volume.unwrap();
    world.ok(world.unpublish(&id)).await;
    world.ok(world.unstage(&id)).await;
    world.ok(crate::world::detach(&id)).await;
    world.ok(delete(&id)).await;
    let restored = CreateVolumeRequest { volume_content_source: from_snapshot(&taken), ..create("restored") };
    let restored = world.ok(restored).await.volume.unwrap();
    assert_eq!(restored.content_source, from_snapshot(&taken));
    for (volume, text) in [(clone, "now"), (restored, "then")] {
        world.publish(&volume.volume_id).await;
        assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), text);
        world.ok(world.unpublish(&volume.volume_id)).await;
        world.ok(world.unstage(&volume.volume_id)).await;
    }
    world.end().await;
}

#[tokio::test]
async fn copy_of_a_directory_that_is_being_written_is_refused_or_whole() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    let writer = Writer::start(world.path("target"));
    let mut attempt = 0;
    // A busy machine may not schedule the writer during a copy.
    let refusal = loop {
        attempt += 1;
        match world.call(snapshot(&format!("s{attempt}"), &id)).await {
            Ok(taken) => {
                let id = taken.snapshot.unwrap().snapshot_id;
                Writer::assert_whole(&world.path(&format!("volumes/snapshots/{id}/data")));
            }
            Err(error) => break error,
        }
    };
    assert_eq!(refusal.code(), Some(Code::FailedPrecondition));
    assert!(refusal.to_string().contains("in use and was modified"), "{refusal}");
    assert_eq!(world.path("volumes/snapshots").read_dir().unwrap().count(), attempt - 1);
    drop(writer);
    world.ok(snapshot("idle", &id)).await;
    world.end().await;
}

#[tokio::test]
async fn create_volume_rejects_sources_that_are_missing_or_too_large() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let of = |source| CreateVolumeRequest { volume_content_source: source, ..create("b") };
    assert_eq!(world.code(of(from_volume("no such volume"))).await, Code::NotFound);
    assert_eq!(world.code(of(from_snapshot("no such snapshot"))).await, Code::NotFound);
    assert_eq!(world.code(of(from_snapshot(""))).await, Code::InvalidArgument);
    let small = CreateVolumeRequest { capacity_range: range(MB, 2 * MB), ..of(from_volume(&id)) };
    assert_eq!(world.code(small).await, Code::OutOfRange);
    let without_size = CreateVolumeRequest { capacity_range: None, ..of(from_volume(&id)) };
    assert_eq!(world.ok(without_size).await.volume.unwrap().capacity_bytes, 10 * MB);
    assert_eq!(world.code(create("b")).await, Code::AlreadyExists);
    world.end().await;
}
