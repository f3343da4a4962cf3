use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessType, MountVolume};
use mesos_api::csi::v1::*;
use mesos_csi_plugin::PublishBy;

use crate::world::{
    MB, NODE, World, attach, block, capability, create, delete, detach, mount, parameters, range,
};

/// Each request has one missing or invalid field.
#[tokio::test]
async fn create_volume_rejects_missing_and_invalid_fields() {
    let world = World::new().await;
    let multi_node = capability(Mode::MultiNodeMultiWriter, AccessType::Mount(MountVolume::default()));
    let of_type = |fs_type: &str| {
        let mount = MountVolume { fs_type: fs_type.into(), ..Default::default() };
        capability(Mode::SingleNodeWriter, AccessType::Mount(mount))
    };
    let rows = [
        ("no name", CreateVolumeRequest { name: String::new(), ..create("a") }),
        ("name too long", create(&"n".repeat(129))),
        ("control characters", create("a\u{7}b")),
        ("no capabilities", CreateVolumeRequest { volume_capabilities: Vec::new(), ..create("a") }),
        (
            "no access mode",
            CreateVolumeRequest {
                volume_capabilities: vec![VolumeCapability { access_mode: None, ..mount() }],
                ..create("a")
            },
        ),
        (
            "no access type",
            CreateVolumeRequest {
                volume_capabilities: vec![VolumeCapability { access_type: None, ..mount() }],
                ..create("a")
            },
        ),
        ("several nodes", CreateVolumeRequest { volume_capabilities: vec![multi_node], ..create("a") }),
        ("file system", CreateVolumeRequest { volume_capabilities: vec![of_type("fat")], ..create("a") }),
        ("negative range", CreateVolumeRequest { capacity_range: range(-1, 0), ..create("a") }),
        ("empty range", CreateVolumeRequest { capacity_range: range(0, 0), ..create("a") }),
        ("inverted range", CreateVolumeRequest { capacity_range: range(2, 1), ..create("a") }),
        ("parameter", CreateVolumeRequest { parameters: parameters("color", "red"), ..create("a") }),
        ("backing", CreateVolumeRequest { parameters: parameters("backing", "tape"), ..create("a") }),
        (
            "block access to a directory",
            CreateVolumeRequest {
                parameters: parameters("backing", "directory"),
                volume_capabilities: vec![block()],
                ..create("a")
            },
        ),
        (
            "source without an id",
            CreateVolumeRequest {
                volume_content_source: Some(VolumeContentSource::default()),
                ..create("a")
            },
        ),
    ];
    for (what, request) in rows {
        assert_eq!(world.code(request).await, Code::InvalidArgument, "{what}");
    }
    assert_eq!(world.ok(ListVolumesRequest::default()).await.entries, []);
    world.end().await;
}

#[tokio::test]
async fn create_volume_is_idempotent_by_name() {
    let world = World::new().await;
    let name = "n".repeat(128);
    let volume = world.create(&name).await;
    assert_eq!(volume.capacity_bytes, 10 * MB);
    assert_eq!(world.create(&name).await, volume);
    assert_eq!(world.ok(ListVolumesRequest::default()).await.entries.len(), 1);
    world.end().await;
}

#[tokio::test]
async fn create_volume_returns_already_exists_for_an_incompatible_request() {
    let world = World::new().await;
    world.create("a").await;
    let rows = [
        ("larger", CreateVolumeRequest { capacity_range: range(11 * MB, 0), ..create("a") }),
        ("smaller", CreateVolumeRequest { capacity_range: range(1, MB), ..create("a") }),
        ("parameters", CreateVolumeRequest { parameters: parameters("backing", "directory"), ..create("a") }),
        ("use", CreateVolumeRequest { volume_capabilities: vec![block()], ..create("a") }),
    ];
    for (what, request) in rows {
        assert_eq!(world.code(request).await, Code::AlreadyExists, "{what}");
    }
    // This range includes the existing volume's capacity.
    world.ok(CreateVolumeRequest { capacity_range: range(MB, 10 * MB), ..create("a") }).await;
    world.end().await;
}

#[tokio::test]
async fn create_volume_enforces_the_capacity_limit() {
    let world = World::with(|options| {
        options.publish_by = PublishBy::Link;
        options.capacity = Some(25 * MB as u64);
    })
    .await;
    let capacity = |world: &World| world.ok(GetCapacityRequest::default());
    assert_eq!(capacity(&world).await.available_capacity, 25 * MB);
    world.create("a").await;
    world.create("b").await;
    assert_eq!(capacity(&world).await.available_capacity, 5 * MB);
    assert_eq!(world.code(create("c")).await, Code::ResourceExhausted);
    world.end().await;
}

#[tokio::test]
async fn create_volume_honors_accessibility_requirements() {
    let world = World::new().await;
    let here = world.ok(NodeGetInfoRequest::default()).await.accessible_topology.unwrap();
    let there = Topology { segments: parameters(here.segments.keys().next().unwrap(), "node-2") };
    let at = |topology: &Topology| CreateVolumeRequest {
        accessibility_requirements: Some(TopologyRequirement {
            requisite: vec![topology.clone()],
            preferred: Vec::new(),
        }),
        ..create("a")
    };
    assert_eq!(world.code(at(&there)).await, Code::ResourceExhausted);
    let volume = world.ok(at(&here)).await.volume.unwrap();
    assert_eq!(volume.accessible_topology, std::slice::from_ref(&here));
    let capacity =
        |topology| GetCapacityRequest { accessible_topology: Some(topology), ..Default::default() };
    assert_eq!(world.ok(capacity(there)).await.available_capacity, 0);
    assert!(world.ok(capacity(here)).await.available_capacity > 0);
    world.end().await;
}

#[tokio::test]
async fn create_volume_without_a_size_uses_the_default() {
    let world = World::new().await;
    let volume = world.ok(CreateVolumeRequest { capacity_range: None, ..create("a") }).await.volume.unwrap();
    assert_eq!(volume.capacity_bytes, 1024 * MB);
    let bounded = CreateVolumeRequest { capacity_range: range(0, MB), ..create("b") };
    assert_eq!(world.ok(bounded).await.volume.unwrap().capacity_bytes, MB);
    world.end().await;
}

#[tokio::test]
async fn get_capacity_is_zero_for_unsupported_capabilities() {
    let world = World::new().await;
    let of = |capability| GetCapacityRequest { volume_capabilities: vec![capability], ..Default::default() };
    assert!(world.ok(of(mount())).await.available_capacity > 0);
    // Block volumes require mounting, but this plugin publishes by symbolic link.
    assert_eq!(world.ok(of(block())).await.available_capacity, 0);
    let unknown = GetCapacityRequest { parameters: parameters("color", "red"), ..Default::default() };
    assert_eq!(world.code(unknown).await, Code::InvalidArgument);
    world.end().await;
}

#[tokio::test]
async fn delete_volume_is_idempotent_and_needs_an_id() {
    let world = World::new().await;
    assert_eq!(world.code(delete("")).await, Code::InvalidArgument);
    world.ok(delete("no such volume")).await;
    let volume = world.create("a").await;
    world.ok(delete(&volume.volume_id)).await;
    world.ok(delete(&volume.volume_id)).await;
    assert_eq!(world.ok(ListVolumesRequest::default()).await.entries, []);
    // The name can be reused.
    assert_ne!(world.create("a").await.volume_id, volume.volume_id);
    world.end().await;
}

#[tokio::test]
async fn delete_volume_rejects_a_volume_in_use() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.ok(attach(&id)).await;
    assert_eq!(world.code(delete(&id)).await, Code::FailedPrecondition);
    world.ok(detach(&id)).await;
    world.ok(delete(&id)).await;
    world.end().await;
}

#[tokio::test]
async fn controller_publish_volume_rejects_missing_fields_and_unknown_ids() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    let rows = [
        ("no volume", attach(""), Code::InvalidArgument),
        (
            "no node",
            ControllerPublishVolumeRequest { node_id: String::new(), ..attach(&id) },
            Code::InvalidArgument,
        ),
        (
            "no capability",
            ControllerPublishVolumeRequest { volume_capability: None, ..attach(&id) },
            Code::InvalidArgument,
        ),
        ("volume", attach("no such volume"), Code::NotFound),
        ("node", ControllerPublishVolumeRequest { node_id: "node-2".into(), ..attach(&id) }, Code::NotFound),
    ];
    for (what, request, code) in rows {
        assert_eq!(world.code(request).await, code, "{what}");
    }
    world.end().await;
}

#[tokio::test]
async fn controller_publish_volume_is_idempotent_and_rejects_incompatible_requests() {
    let world = World::new().await;
    let id = world.create("a").await.volume_id;
    world.ok(attach(&id)).await;
    world.ok(attach(&id)).await;
    let readonly = ControllerPublishVolumeRequest { readonly: true, ..attach(&id) };
    assert_eq!(world.code(readonly.clone()).await, Code::AlreadyExists);
    let status = world.ok(ListVolumesRequest::default()).await.entries.remove(0).status.unwrap();
    assert_eq!(status.published_node_ids, [NODE]);
    world.ok(detach(&id)).await;
    world.ok(detach(&id)).await;
    world.ok(readonly).await;
    // An empty node ID unpublishes the volume from all nodes.
    world.ok(ControllerUnpublishVolumeRequest { node_id: String::new(), ..detach(&id) }).await;
    world.ok(delete(&id)).await;
    world.end().await;
}

#[tokio::test]
async fn controller_unpublish_volume_succeeds_for_unknown_volumes_and_nodes() {
    let world = World::new().await;
    assert_eq!(world.code(detach("")).await, Code::InvalidArgument);
    world.ok(detach("no such volume")).await;
    let id = world.create("a").await.volume_id;
    world.ok(ControllerUnpublishVolumeRequest { node_id: "node-2".into(), ..detach(&id) }).await;
    world.publish(&id).await;
    assert_eq!(world.code(detach(&id)).await, Code::FailedPrecondition);
    world.end().await;
}

#[tokio::test]
async fn validate_volume_capabilities_confirms_only_supported_requests() {
    let world = World::new().await;
    let volume = world.create("a").await;
    let request = ValidateVolumeCapabilitiesRequest {
        volume_id: volume.volume_id,
        volume_capabilities: vec![mount()],
        ..Default::default()
    };
    let confirmed = world.ok(request.clone()).await.confirmed.unwrap();
    assert_eq!(confirmed.volume_capabilities, [mount()]);
    let rows = [
        ValidateVolumeCapabilitiesRequest { volume_capabilities: vec![mount(), block()], ..request.clone() },
        ValidateVolumeCapabilitiesRequest {
            volume_context: parameters("backing", "image"),
            ..request.clone()
        },
        ValidateVolumeCapabilitiesRequest { parameters: parameters("color", "red"), ..request.clone() },
    ];
    for row in rows {
        let response = world.ok(row).await;
        assert!(response.confirmed.is_none() && !response.message.is_empty(), "{response:?}");
    }
    let missing = ValidateVolumeCapabilitiesRequest { volume_capabilities: Vec::new(), ..request.clone() };
    assert_eq!(world.code(missing).await, Code::InvalidArgument);
    let missing = ValidateVolumeCapabilitiesRequest { volume_id: String::new(), ..request.clone() };
    assert_eq!(world.code(missing).await, Code::InvalidArgument);
    let unknown = ValidateVolumeCapabilitiesRequest { volume_id: "no such volume".into(), ..request };
    assert_eq!(world.code(unknown).await, Code::NotFound);
    world.end().await;
}

#[tokio::test]
async fn list_volumes_pagination_tolerates_concurrent_changes() {
    let world = World::new().await;
    for name in ["a", "b", "c"] {
        world.create(name).await;
    }
    let ids = |response: &ListVolumesResponse| -> Vec<String> {
        response.entries.iter().map(|entry| entry.volume.clone().unwrap().volume_id).collect()
    };
    let first = world.ok(ListVolumesRequest { max_entries: 2, ..Default::default() }).await;
    assert_eq!(first.entries.len(), 2);
    for id in ids(&first) {
        world.ok(delete(&id)).await;
    }
    let new = world.create("d").await.volume_id;
    let next = ListVolumesRequest { starting_token: first.next_token, ..Default::default() };
    let second = world.ok(next).await;
    assert_eq!((second.entries.len(), second.next_token.as_str()), (2, ""));
    assert_eq!(ids(&second)[1], new);
    let bad = ListVolumesRequest { starting_token: "no token".into(), ..Default::default() };
    assert_eq!(world.code(bad).await, Code::Aborted);
    let negative = ListVolumesRequest { max_entries: -1, ..Default::default() };
    assert_eq!(world.code(negative).await, Code::InvalidArgument);
    world.end().await;
}

#[tokio::test]
async fn controller_expand_volume_grows_and_never_shrinks() {
    let world = World::with(|options| {
        options.publish_by = PublishBy::Link;
        options.capacity = Some(30 * MB as u64);
    })
    .await;
    let id = world.create("a").await.volume_id;
    let to = |required, limit| ControllerExpandVolumeRequest {
        volume_id: id.clone(),
        capacity_range: range(required, limit),
        ..Default::default()
    };
    assert_eq!(world.ok(to(20 * MB, 0)).await.capacity_bytes, 20 * MB);
    assert_eq!(world.ok(to(15 * MB, 0)).await.capacity_bytes, 20 * MB);
    let rows = [
        ("shrinking", to(1, 10 * MB), Code::OutOfRange),
        ("insufficient capacity", to(31 * MB, 0), Code::OutOfRange),
        (
            "no volume",
            ControllerExpandVolumeRequest { volume_id: String::new(), ..to(MB, 0) },
            Code::InvalidArgument,
        ),
        (
            "no range",
            ControllerExpandVolumeRequest { capacity_range: None, ..to(MB, 0) },
            Code::InvalidArgument,
        ),
        (
            "unknown",
            ControllerExpandVolumeRequest { volume_id: "no such".into(), ..to(MB, 0) },
            Code::NotFound,
        ),
        (
            "different capability",
            ControllerExpandVolumeRequest { volume_capability: Some(block()), ..to(MB, 0) },
            Code::InvalidArgument,
        ),
    ];
    for (what, request, code) in rows {
        assert_eq!(world.code(request).await, code, "{what}");
    }
    world.end().await;
}

#[tokio::test]
async fn restart_keeps_volumes_and_removes_incomplete_ones() {
    let mut world = World::new().await;
    let volume = world.create("a").await;
    let half = world.path("volumes/volumes/8b0e5f3c-2f0a-4c55-9d4e-0f6a1b2c3d4e");
    std::fs::create_dir_all(half.join("data")).unwrap();
    std::fs::write(half.join("tombstone"), "").unwrap();
    world.restart(|options| options.publish_by = PublishBy::Link).await;
    assert_eq!(world.create("a").await, volume);
    assert!(!half.exists());
    assert_eq!(world.ok(ListVolumesRequest::default()).await.entries.len(), 1);
    world.end().await;
}

#[tokio::test]
async fn foreign_directories_in_the_root_are_preserved() {
    let mut world = World::new().await;
    let of_an_agent = world.path("volumes/volumes/roles/db/data");
    std::fs::create_dir_all(&of_an_agent).unwrap();
    world.restart(|_| {}).await;
    assert!(of_an_agent.exists());
    world.end().await;
}

#[tokio::test]
async fn root_is_served_by_one_plugin_at_a_time() {
    let world = World::new().await;
    let options = mesos_csi_plugin::Options::new(world.path("volumes"), "second");
    let second = mesos_csi_plugin::LocalPlugin::start(&world.node, options, &world.path("second.sock")).await;
    let error = second.unwrap_err();
    assert!(stout::error::root_cause(&error).to_string().contains("in use by another plugin"), "{error:?}");
    world.end().await;
}
