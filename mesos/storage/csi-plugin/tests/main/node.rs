use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessType, MountVolume};
use mesos_api::csi::v1::*;

use crate::world::{MB, NODE, World, attach, block, capability, mount, range};

#[tokio::test]
async fn node_get_info_returns_the_node_id_and_topology() {
    let world = World::new().await;
    let info = world.ok(NodeGetInfoRequest::default()).await;
    assert_eq!((info.node_id.as_str(), info.max_volumes_per_node), (NODE, 0));
    assert_eq!(info.accessible_topology.unwrap().segments.into_values().collect::<Vec<_>>(), [NODE]);
    world.end().await;
}

#[tokio::test]
async fn node_stage_volume_rejects_missing_fields_and_is_idempotent() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let valid = world.stage(&id);
    let relative = NodeStageVolumeRequest { staging_target_path: "a/b".into(), ..valid.clone() };
    let rows = [
        (
            "no volume",
            NodeStageVolumeRequest { volume_id: String::new(), ..valid.clone() },
            Code::InvalidArgument,
        ),
        (
            "no path",
            NodeStageVolumeRequest { staging_target_path: String::new(), ..valid.clone() },
            Code::InvalidArgument,
        ),
        ("relative path", relative, Code::InvalidArgument),
        (
            "no capability",
            NodeStageVolumeRequest { volume_capability: None, ..valid.clone() },
            Code::InvalidArgument,
        ),
        ("unknown volume", world.stage("no such volume"), Code::NotFound),
        (
            "unsupported capability",
            NodeStageVolumeRequest { volume_capability: Some(block()), ..valid.clone() },
            Code::FailedPrecondition,
        ),
    ];
    for (what, request, code) in rows {
        assert_eq!(world.code(request).await, code, "{what}");
    }
    world.ok(valid.clone()).await;
    world.ok(valid.clone()).await;
    let reader = capability(Mode::SingleNodeMultiWriter, AccessType::Mount(MountVolume::default()));
    let other = NodeStageVolumeRequest { volume_capability: Some(reader), ..valid };
    assert_eq!(world.code(other).await, Code::AlreadyExists);
    world.end().await;
}

#[tokio::test]
async fn node_unstage_volume_rejects_missing_fields_and_is_idempotent() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let valid = world.unstage(&id);
    let no_volume = NodeUnstageVolumeRequest { volume_id: String::new(), ..valid.clone() };
    let no_path = NodeUnstageVolumeRequest { staging_target_path: String::new(), ..valid.clone() };
    assert_eq!(world.code(no_volume).await, Code::InvalidArgument);
    assert_eq!(world.code(no_path).await, Code::InvalidArgument);
    assert_eq!(world.code(world.unstage("no such volume")).await, Code::NotFound);
    world.ok(valid.clone()).await;
    world.publish(&id).await;
    assert_eq!(world.code(valid.clone()).await, Code::FailedPrecondition);
    world.ok(world.unpublish(&id)).await;
    world.ok(valid.clone()).await;
    world.ok(valid).await;
    world.end().await;
}

#[tokio::test]
async fn node_publish_volume_rejects_missing_fields_and_unknown_ids() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let valid = world.publishing(&id);
    // The volume is not staged yet.
    assert_eq!(world.code(valid.clone()).await, Code::FailedPrecondition);
    world.ok(attach(&id)).await;
    world.ok(world.stage(&id)).await;
    let rows = [
        (
            "no volume",
            NodePublishVolumeRequest { volume_id: String::new(), ..valid.clone() },
            Code::InvalidArgument,
        ),
        (
            "no path",
            NodePublishVolumeRequest { target_path: String::new(), ..valid.clone() },
            Code::InvalidArgument,
        ),
        (
            "up",
            NodePublishVolumeRequest { target_path: "/a/../b".into(), ..valid.clone() },
            Code::InvalidArgument,
        ),
        (
            "no capability",
            NodePublishVolumeRequest { volume_capability: None, ..valid.clone() },
            Code::InvalidArgument,
        ),
        ("unknown volume", world.publishing("no such volume"), Code::NotFound),
        (
            "no staging path",
            NodePublishVolumeRequest { staging_target_path: String::new(), ..valid.clone() },
            Code::FailedPrecondition,
        ),
    ];
    for (what, request, code) in rows {
        assert_eq!(world.code(request).await, code, "{what}");
    }
    world.end().await;
}

/// Covers the table in the specification: the same path and capability, a different capability, and a
/// different path.
#[tokio::test]
async fn node_publish_volume_allows_several_paths_only_for_multi_writer_access() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let there = world.publish(&id).await;
    world.ok(there.clone()).await;
    std::fs::write(world.path("target/file"), "text").unwrap();
    let readonly = NodePublishVolumeRequest { readonly: true, ..there.clone() };
    assert_eq!(world.code(readonly).await, Code::AlreadyExists);
    let elsewhere = NodePublishVolumeRequest { target_path: world.text("other"), ..there.clone() };
    assert_eq!(world.code(elsewhere).await, Code::FailedPrecondition);
    assert!(!world.path("other").exists());

    let several = capability(Mode::SingleNodeMultiWriter, AccessType::Mount(MountVolume::default()));
    let shared = world.create("b").await.volume_id;
    let stage = NodeStageVolumeRequest {
        staging_target_path: world.text("second"),
        volume_capability: Some(several.clone()),
        ..world.stage(&shared)
    };
    world.ok(stage).await;
    let at = |target| NodePublishVolumeRequest {
        staging_target_path: world.text("second"),
        target_path: world.text(target),
        volume_capability: Some(several.clone()),
        ..world.publishing(&shared)
    };
    for target in ["one", "two"] {
        world.ok(at(target)).await;
    }
    std::fs::write(world.path("one/file"), "shared").unwrap();
    assert_eq!(std::fs::read_to_string(world.path("two/file")).unwrap(), "shared");
    // A target path can hold only one volume.
    assert_eq!(world.code(at("target")).await, Code::AlreadyExists);
    assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), "text");
    world.end().await;
}

#[tokio::test]
async fn node_unpublish_volume_removes_the_target_and_is_idempotent() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    std::fs::write(world.path("target/file"), "text").unwrap();
    let valid = world.unpublish(&id);
    let no_volume = NodeUnpublishVolumeRequest { volume_id: String::new(), ..valid.clone() };
    let no_path = NodeUnpublishVolumeRequest { target_path: String::new(), ..valid.clone() };
    assert_eq!(world.code(no_volume).await, Code::InvalidArgument);
    assert_eq!(world.code(no_path).await, Code::InvalidArgument);
    assert_eq!(world.code(world.unpublish("no such volume")).await, Code::NotFound);
    world.ok(valid.clone()).await;
    assert!(std::fs::symlink_metadata(world.path("target")).is_err());
    // An unrelated file at the former target path is preserved.
    std::fs::write(world.path("target"), "mine").unwrap();
    world.ok(valid).await;
    assert_eq!(std::fs::read_to_string(world.path("target")).unwrap(), "mine");
    std::fs::remove_file(world.path("target")).unwrap();
    world.publish(&id).await;
    assert_eq!(std::fs::read_to_string(world.path("target/file")).unwrap(), "text");
    world.end().await;
}

#[tokio::test]
async fn node_get_volume_stats_reports_usage_at_the_published_path() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    std::fs::write(world.path("target/file"), vec![1; MB as usize]).unwrap();
    let valid =
        NodeGetVolumeStatsRequest { volume_id: id, volume_path: world.text("target"), ..Default::default() };
    let usage = world.ok(valid.clone()).await.usage;
    assert_eq!(usage[0].unit(), volume_usage::Unit::Bytes);
    assert_eq!((usage[0].total, usage[0].used + usage[0].available), (10 * MB, 10 * MB));
    assert!(usage[0].used >= MB, "{usage:?}");
    assert_eq!((usage[1].unit(), usage[1].used), (volume_usage::Unit::Inodes, 1));
    let rows = [
        (NodeGetVolumeStatsRequest { volume_id: String::new(), ..valid.clone() }, Code::InvalidArgument),
        (NodeGetVolumeStatsRequest { volume_path: String::new(), ..valid.clone() }, Code::InvalidArgument),
        (NodeGetVolumeStatsRequest { volume_id: "no such".into(), ..valid.clone() }, Code::NotFound),
        (NodeGetVolumeStatsRequest { volume_path: "some/path".into(), ..valid }, Code::NotFound),
    ];
    for (request, code) in rows {
        assert_eq!(world.code(request.clone()).await, code, "{request:?}");
    }
    world.end().await;
}

#[tokio::test]
async fn node_expand_volume_requires_controller_expansion_first() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.publish(&id).await;
    let valid = NodeExpandVolumeRequest {
        volume_id: id.clone(),
        volume_path: world.text("target"),
        capacity_range: range(20 * MB, 0),
        volume_capability: Some(mount()),
        ..Default::default()
    };
    assert_eq!(world.code(valid.clone()).await, Code::OutOfRange);
    let expand = ControllerExpandVolumeRequest {
        volume_id: id,
        capacity_range: range(20 * MB, 0),
        ..Default::default()
    };
    assert!(!world.ok(expand).await.node_expansion_required);
    assert_eq!(world.ok(valid.clone()).await.capacity_bytes, 20 * MB);
    let rows = [
        (NodeExpandVolumeRequest { volume_id: String::new(), ..valid.clone() }, Code::InvalidArgument),
        (NodeExpandVolumeRequest { volume_path: String::new(), ..valid.clone() }, Code::InvalidArgument),
        (
            NodeExpandVolumeRequest { volume_capability: Some(block()), ..valid.clone() },
            Code::InvalidArgument,
        ),
        (NodeExpandVolumeRequest { volume_id: "no such".into(), ..valid.clone() }, Code::NotFound),
        (NodeExpandVolumeRequest { volume_path: "some/path".into(), ..valid }, Code::NotFound),
    ];
    for (request, code) in rows {
        assert_eq!(world.code(request.clone()).await, code, "{request:?}");
    }
    world.end().await;
}

#[tokio::test]
async fn node_stage_volume_rejects_the_staging_path_of_another_volume() {
    let world = World::new().await;
    let (first, second) = (world.create("a").await, world.create("b").await);
    world.ok(world.stage(&first.volume_id)).await;
    assert_eq!(world.code(world.stage(&second.volume_id)).await, Code::AlreadyExists);
    world.end().await;
}
