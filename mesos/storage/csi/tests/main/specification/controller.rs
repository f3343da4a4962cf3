//! Rules for the controller service.

use libprocess_grpc::Code::*;

use super::plugin::Reply::{Error, Json, Normal};
use super::runner::{Row, check};
use super::{ATTACHING, ROW, ZONED};

const FIRST_PAGE: &str = r#"{"entries": [{"volume": {"volume_id": "a"}}], "next_token": "t"}"#;
const LAST_PAGE: &str = r#"{"entries": [{"volume": {"volume_id": "a"}}, {"volume": {"volume_id": "b"}}]}"#;
const INVALID_ENTRIES: &str = r#"{"entries": [{}, {"volume": {"volume_id": "a", "capacity_bytes": -1}}, {"volume": {"volume_id": "b"}}]}"#;
const TWO_ZONES: &str = r#"{"entries": [
    {"volume": {"volume_id": "a", "accessible_topology": [{"segments": {"zone": "z2"}}]}},
    {"volume": {"volume_id": "b", "accessible_topology": [{"segments": {"zone": "z2"}}, {"segments": {"Zone": "z1"}}]}}]}"#;
const OTHER_ZONE: &str =
    r#"{"volume": {"volume_id": "a", "accessible_topology": [{"segments": {"zone": "z2"}}]}}"#;
const OTHER_CAPABILITY: &str = r#"{"confirmed": {"volume_capabilities": [{"mount": {}}]}}"#;
const OTHER_PARAMETERS: &str = r#"{"confirmed": {"parameters": {"tier": "slow"},
    "volume_capabilities": [{"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}]}}"#;
const PROCESSING: &str = r#"{"snapshot": {"snapshot_id": "s", "source_volume_id": "a"}}"#;
const NEEDS_NODE: &str = r#"{"capacity_bytes": 200, "node_expansion_required": true}"#;

const SNAPSHOTS: &str = controller!("controller:CREATE_DELETE_SNAPSHOT");
const ONLINE: &str = controller!("controller:EXPAND_VOLUME node:EXPAND_VOLUME" "expansion:ONLINE");
const OFFLINE: &str = controller!("controller:EXPAND_VOLUME node:EXPAND_VOLUME" "expansion:OFFLINE");

#[tokio::test]
async fn create_volume() {
    check(&[
        Row {
            rule: "there is no upper limit, so the plugin may allocate in extents",
            replies: &[("CreateVolume", Json(r#"{"volume": {"volume_id": "a", "capacity_bytes": 4096}}"#))],
            when: "create",
            calls: "Create",
            result: "capacity: 4096",
            fields: &[(0, "required_bytes: 100, limit_bytes: 0"), (0, r#"{"tier": "fast"}"#)],
            ..ROW
        },
        Row {
            rule: "a capacity of 0 means unknown",
            when: "create",
            calls: "Create",
            result: "capacity: 0",
            ..ROW
        },
        Row {
            rule: "topology is sent only with VOLUME_ACCESSIBILITY_CONSTRAINTS",
            when: "create",
            calls: "Create",
            fields: &[(0, "accessibility_requirements: None")],
            ..ROW
        },
        Row {
            rule: "the node's topology is required",
            plugin: ZONED,
            when: "create",
            calls: "Create",
            fields: &[(0, r#"requisite: [Topology { segments: {"zone": "z1"} }]"#)],
            ..ROW
        },
        Row {
            rule: "a volume that this node cannot access is not kept",
            plugin: ZONED,
            replies: &[("CreateVolume", Json(OTHER_ZONE))],
            when: "create",
            calls: "Create Delete",
            result: "'volume.accessible_topology'",
            ..ROW
        },
        Row {
            rule: "a snapshot is the content source",
            when: "restore",
            calls: "Create",
            fields: &[(0, r#"snapshot_id: "s""#)],
            ..ROW
        },
        Row {
            rule: "after Aborted, the call is repeated with the same name",
            replies: &[("CreateVolume", Error(Aborted))],
            when: "create",
            calls: "Create Create",
            fields: &[(1, r#"name: "a""#)],
            ..ROW
        },
        Row {
            rule: "after Cancelled, the call is repeated with the same name",
            replies: &[("CreateVolume", Error(Cancelled))],
            when: "create",
            calls: "Create Create",
            fields: &[(1, r#"name: "a""#)],
            ..ROW
        },
        Row {
            rule: "after DeadlineExceeded, the call is repeated with the same name",
            replies: &[("CreateVolume", Error(DeadlineExceeded))],
            when: "create",
            calls: "Create Create",
            fields: &[(1, r#"name: "a""#)],
            ..ROW
        },
        Row {
            rule: "after Unavailable, the call is repeated with the same name",
            replies: &[("CreateVolume", Error(Unavailable))],
            when: "create",
            calls: "Create Create",
            fields: &[(1, r#"name: "a""#)],
            ..ROW
        },
        Row {
            rule: "after Unknown, the call is repeated with the same name",
            replies: &[("CreateVolume", Error(Unknown))],
            when: "create",
            calls: "Create Create",
            fields: &[(1, r#"name: "a""#)],
            ..ROW
        },
        Row {
            rule: "a persistent Internal error ends the attempts",
            replies: &[
                ("CreateVolume", Error(Internal)),
                ("CreateVolume", Error(Internal)),
                ("CreateVolume", Error(Internal)),
            ],
            when: "create",
            calls: "Create Create Create",
            result: "attempt 3: the plugin's message (if the storage system now has a volume named 'a'",
            ..ROW
        },
        Row {
            rule: "a retry uses the rotated secrets",
            replies: &[("CreateVolume", Error(Unavailable)), ("CreateVolume", Error(Unauthenticated))],
            when: "create",
            calls: "Create Create Create",
            fields: &[(0, r#"{"key": "1"}"#), (2, r#"{"key": "3"}"#)],
            ..ROW
        },
        Row {
            rule: "InvalidArgument is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(InvalidArgument))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "NotFound is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(NotFound))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "AlreadyExists is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(AlreadyExists))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "PermissionDenied is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(PermissionDenied))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "ResourceExhausted is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(ResourceExhausted))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "OutOfRange is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(OutOfRange))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "Unimplemented is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(Unimplemented))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "Unauthenticated is not retried, and its message is reported",
            replies: &[("CreateVolume", Error(Unauthenticated))],
            when: "create",
            calls: "Create",
            result: "the plugin's message",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn delete_volume() {
    check(&[
        Row {
            rule: "a volume is unpublished before it is deleted",
            plugin: ATTACHING,
            given: "create publish",
            when: "delete",
            calls: "NodeUnpublish NodeUnstage ControllerUnpublish Delete",
            fields: &[(3, r#"secrets: {"key""#)],
            ..ROW
        },
        Row {
            rule: "a volume that cannot be unpublished is not deleted",
            replies: &[("NodeUnpublishVolume", Error(Internal))],
            given: "create publish",
            when: "delete",
            calls: "NodeUnpublish",
            result: "error: ",
            ..ROW
        },
        Row {
            rule: "a volume in use is kept for a later attempt",
            replies: &[("DeleteVolume", Error(FailedPrecondition))],
            given: "create",
            when: "delete publish",
            calls: "Delete NodePublish",
            ..ROW
        },
        Row {
            rule: "an unknown outcome is retried",
            replies: &[("DeleteVolume", Error(Cancelled))],
            given: "create",
            when: "delete",
            calls: "Delete Delete",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn validate_volume_capabilities() {
    check(&[
        Row {
            rule: "a confirmed volume can be published",
            when: "adopt publish",
            calls: "ValidateVolumeCapabilities NodePublish",
            fields: &[(0, r#"{"tier": "fast"}"#)],
            ..ROW
        },
        Row {
            rule: "a response without a confirmation is a refusal",
            replies: &[("ValidateVolumeCapabilities", Json(r#"{"message": "too slow"}"#))],
            when: "adopt",
            calls: "ValidateVolumeCapabilities",
            result: "too slow",
            ..ROW
        },
        Row {
            rule: "the confirmed capabilities are compared",
            replies: &[("ValidateVolumeCapabilities", Json(OTHER_CAPABILITY))],
            when: "adopt",
            calls: "ValidateVolumeCapabilities",
            result: "a different capability",
            ..ROW
        },
        Row {
            rule: "the confirmed parameters are compared",
            replies: &[("ValidateVolumeCapabilities", Json(OTHER_PARAMETERS))],
            when: "adopt",
            calls: "ValidateVolumeCapabilities",
            result: "different parameters",
            ..ROW
        },
        Row {
            rule: "NotFound is not retried, and its message is reported",
            replies: &[("ValidateVolumeCapabilities", Error(NotFound))],
            when: "adopt",
            calls: "ValidateVolumeCapabilities",
            result: "the plugin's message",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn list_volumes() {
    check(&[
        Row {
            rule: "the token requests the next page, which may repeat a volume",
            replies: &[("ListVolumes", Json(FIRST_PAGE)), ("ListVolumes", Json(LAST_PAGE))],
            when: "list",
            calls: "ListVolumes ListVolumes",
            result: r#"Some(["a", "b"])"#,
            fields: &[(1, r#"starting_token: "t""#)],
            ..ROW
        },
        Row {
            rule: "an invalid token restarts the listing",
            replies: &[
                ("ListVolumes", Json(FIRST_PAGE)),
                ("ListVolumes", Error(Aborted)),
                ("ListVolumes", Json(LAST_PAGE)),
            ],
            when: "list",
            calls: "ListVolumes ListVolumes ListVolumes",
            result: r#"Some(["a", "b"])"#,
            fields: &[(2, r#"starting_token: """#)],
            ..ROW
        },
        Row {
            rule: "an invalid entry does not hide the others",
            replies: &[("ListVolumes", Json(INVALID_ENTRIES))],
            when: "list",
            calls: "ListVolumes",
            result: r#"Some(["b"])"#,
            ..ROW
        },
        Row {
            rule: "topology keys ignore case, and any one topology suffices",
            plugin: ZONED,
            replies: &[("ListVolumes", Json(TWO_ZONES))],
            when: "list",
            calls: "ListVolumes",
            result: r#"Some(["b"])"#,
            ..ROW
        },
        Row {
            rule: "Unimplemented is never retried",
            replies: &[("ListVolumes", Error(Unimplemented))],
            when: "list list",
            calls: "ListVolumes",
            result: "ok None",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn get_capacity() {
    check(&[
        Row {
            rule: "the capacity is for a capability, parameters and topology",
            plugin: ZONED,
            when: "capacity",
            calls: "GetCapacity",
            result: "Some(100)",
            fields: &[(0, "SingleNodeWriter"), (0, r#""tier""#), (0, r#""z1""#)],
            ..ROW
        },
        Row {
            rule: "without GET_CAPACITY, the capacity is unknown",
            plugin: controller!(),
            when: "capacity",
            calls: "",
            result: "ok None",
            ..ROW
        },
        Row {
            rule: "Unimplemented is never retried",
            replies: &[("GetCapacity", Error(Unimplemented))],
            when: "capacity capacity",
            calls: "GetCapacity",
            result: "ok None",
            ..ROW
        },
        Row {
            rule: "rejected parameters have no capacity",
            replies: &[("GetCapacity", Error(InvalidArgument))],
            when: "capacity",
            calls: "GetCapacity",
            result: "Some(0)",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn snapshots() {
    check(&[
        Row {
            rule: "the request is repeated until the snapshot is ready",
            plugin: SNAPSHOTS,
            replies: &[("CreateSnapshot", Json(PROCESSING))],
            given: "create",
            when: "snapshot",
            calls: "CreateSnapshot CreateSnapshot",
            fields: &[(1, r#"source_volume_id: "a", name: "name""#)],
            ..ROW
        },
        Row {
            rule: "a snapshot whose processing fails is deleted",
            plugin: SNAPSHOTS,
            replies: &[("CreateSnapshot", Json(PROCESSING)), ("CreateSnapshot", Error(ResourceExhausted))],
            given: "create",
            when: "snapshot",
            calls: "CreateSnapshot CreateSnapshot DeleteSnapshot",
            result: "error: ",
            ..ROW
        },
        Row {
            rule: "a pending operation is retried",
            plugin: SNAPSHOTS,
            replies: &[("CreateSnapshot", Error(Aborted))],
            given: "create",
            when: "snapshot",
            calls: "CreateSnapshot CreateSnapshot",
            ..ROW
        },
        Row {
            rule: "AlreadyExists is not retried, and its message is reported",
            plugin: SNAPSHOTS,
            replies: &[("CreateSnapshot", Error(AlreadyExists))],
            given: "create",
            when: "snapshot",
            calls: "CreateSnapshot",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "ResourceExhausted is not retried, and its message is reported",
            plugin: SNAPSHOTS,
            replies: &[("CreateSnapshot", Error(ResourceExhausted))],
            given: "create",
            when: "snapshot",
            calls: "CreateSnapshot",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "a pending deletion is retried",
            plugin: SNAPSHOTS,
            replies: &[("DeleteSnapshot", Error(Aborted))],
            when: "delete-snapshot",
            calls: "DeleteSnapshot DeleteSnapshot",
            ..ROW
        },
        Row {
            rule: "InvalidArgument is not retried, and its message is reported",
            plugin: SNAPSHOTS,
            replies: &[("DeleteSnapshot", Error(InvalidArgument))],
            when: "delete-snapshot",
            calls: "DeleteSnapshot",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "FailedPrecondition is not retried, and its message is reported",
            plugin: SNAPSHOTS,
            replies: &[("DeleteSnapshot", Error(FailedPrecondition))],
            when: "delete-snapshot",
            calls: "DeleteSnapshot",
            result: "the plugin's message",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn expansion() {
    check(&[
        Row {
            rule: "ONLINE expansion leaves the volume published",
            plugin: ONLINE,
            given: "create publish",
            when: "expand",
            calls: "ControllerExpand",
            fields: &[(0, "required_bytes: 200")],
            ..ROW
        },
        Row {
            rule: "OFFLINE expansion unpublishes the volume first",
            plugin: OFFLINE,
            given: "create publish",
            when: "expand",
            calls: "NodeUnpublish ControllerExpand",
            ..ROW
        },
        Row {
            rule: "a volume in use is unpublished before the retry",
            plugin: ONLINE,
            replies: &[
                ("ControllerExpandVolume", Error(FailedPrecondition)),
                ("ControllerExpandVolume", Normal),
            ],
            given: "create publish",
            when: "expand",
            calls: "ControllerExpand NodeUnpublish ControllerExpand",
            ..ROW
        },
        Row {
            rule: "node expansion follows on request, after publishing",
            plugin: OFFLINE,
            replies: &[("ControllerExpandVolume", Json(NEEDS_NODE))],
            given: "create",
            when: "expand",
            calls: "ControllerExpand NodePublish NodeExpand",
            ..ROW
        },
        Row {
            rule: "a node service can expand alone, and receives the staging path",
            plugin: controller!("node:EXPAND_VOLUME node:STAGE_UNSTAGE_VOLUME"),
            given: "create",
            when: "expand",
            calls: "NodeStage NodePublish NodeExpand",
            fields: &[(2, "/staging/a"), (2, "/mounts/a")],
            ..ROW
        },
        Row {
            rule: "a volume that stays too small is an error",
            plugin: ONLINE,
            replies: &[("ControllerExpandVolume", Json(r#"{"capacity_bytes": 150}"#))],
            given: "create",
            when: "expand",
            calls: "ControllerExpand",
            result: "'capacity_bytes' is 150",
            ..ROW
        },
        Row {
            rule: "NotFound is not retried, and its message is reported",
            plugin: ONLINE,
            replies: &[("ControllerExpandVolume", Error(NotFound))],
            given: "create",
            when: "expand",
            calls: "ControllerExpand",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "OutOfRange is not retried, and its message is reported",
            plugin: ONLINE,
            replies: &[("ControllerExpandVolume", Error(OutOfRange))],
            given: "create",
            when: "expand",
            calls: "ControllerExpand",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "an idle volume that the node cannot expand is published again",
            plugin: ONLINE,
            replies: &[
                ("ControllerExpandVolume", Json(NEEDS_NODE)),
                ("NodeExpandVolume", Error(FailedPrecondition)),
            ],
            given: "create",
            when: "expand",
            calls: "ControllerExpand NodePublish NodeExpand NodeUnpublish NodePublish NodeExpand",
            ..ROW
        },
        Row {
            rule: "a second FailedPrecondition from the node is reported",
            plugin: ONLINE,
            replies: &[
                ("ControllerExpandVolume", Json(NEEDS_NODE)),
                ("NodeExpandVolume", Error(FailedPrecondition)),
                ("NodeExpandVolume", Error(FailedPrecondition)),
            ],
            given: "create",
            when: "expand",
            calls: "ControllerExpand NodePublish NodeExpand NodeUnpublish NodePublish NodeExpand",
            result: "the plugin's message",
            ..ROW
        },
    ])
    .await;
}
