//! Rules for publishing volumes on a node.

use libprocess_grpc::Code::*;

use super::plugin::Reply::{Error, Json, Normal};
use super::runner::{Row, check};
use super::{ATTACHING, ROW};

const ONE_VOLUME: &str = r#"{"node_id": "here", "max_volumes_per_node": 1}"#;

#[tokio::test]
async fn order_and_arguments() {
    check(&[
        Row {
            rule: "each step follows the previous one and receives its context",
            plugin: ATTACHING,
            given: "create",
            when: "publish",
            calls: "ControllerPublish NodeStage NodePublish",
            fields: &[
                (0, r#"node_id: "here""#),
                (0, r#"{"pool": "p"}"#),
                (1, r#"{"lun": "7"}"#),
                (1, r#"{"pool": "p"}"#),
                (2, r#"{"lun": "7"}"#),
                (2, r#"{"pool": "p"}"#),
                (2, "/staging/a"),
            ],
            ..ROW
        },
        Row {
            rule: "the steps are undone in reverse order, for this node only",
            plugin: ATTACHING,
            given: "create publish",
            when: "forget",
            calls: "NodeUnpublish NodeUnstage ControllerUnpublish",
            fields: &[(0, "/mounts/a"), (1, "/staging/a"), (2, r#"node_id: "here""#)],
            ..ROW
        },
        Row {
            rule: "without STAGE_UNSTAGE_VOLUME, there is no staging path",
            given: "create",
            when: "publish",
            calls: "NodePublish",
            fields: &[(0, r#"staging_target_path: """#)],
            ..ROW
        },
        Row {
            rule: "a volume has one call in flight, and is staged once",
            plugin: ATTACHING,
            given: "create",
            when: "publish-twice-at-once",
            calls: "ControllerPublish NodeStage NodePublish NodePublish",
            ..ROW
        },
        Row {
            rule: "each volume has its own paths",
            plugin: ATTACHING,
            given: "create create:b publish",
            when: "publish:b",
            calls: "ControllerPublish NodeStage NodePublish",
            fields: &[(2, "/staging/b"), (2, "/mounts/b")],
            ..ROW
        },
        Row {
            rule: "each call has the current secrets, and its own",
            plugin: ATTACHING,
            given: "create",
            when: "publish-with-secrets",
            calls: "ControllerPublish NodeStage NodePublish",
            fields: &[
                (0, r#"{"key": "1"}"#),
                (1, r#"{"key": "2", "stage": "s"}"#),
                (2, r#"{"key": "3", "publish": "p"}"#),
            ],
            ..ROW
        },
        Row {
            rule: "readonly is false for a controller without PUBLISH_READONLY",
            plugin: ATTACHING,
            given: "create-read-only",
            when: "publish",
            calls: "ControllerPublish NodeStage NodePublish",
            fields: &[(0, "readonly: false"), (2, "readonly: true")],
            ..ROW
        },
        Row {
            rule: "readonly is sent to a controller with PUBLISH_READONLY",
            plugin: controller!("controller:PUBLISH_UNPUBLISH_VOLUME controller:PUBLISH_READONLY"),
            given: "create-read-only",
            when: "publish",
            calls: "ControllerPublish NodePublish",
            fields: &[(0, "readonly: true")],
            ..ROW
        },
        Row {
            rule: "a read-only volume is not wiped",
            given: "create-read-only publish write",
            when: "wipe read",
            calls: "",
            result: r#"Some("data")"#,
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn errors() {
    check(&[
        Row {
            rule: "NotFound is not retried, and its message is reported",
            plugin: ATTACHING,
            replies: &[("ControllerPublishVolume", Error(NotFound))],
            given: "create",
            when: "publish",
            calls: "ControllerPublish",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "AlreadyExists is not retried, and its message is reported",
            plugin: ATTACHING,
            replies: &[("ControllerPublishVolume", Error(AlreadyExists))],
            given: "create",
            when: "publish",
            calls: "ControllerPublish",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "FailedPrecondition is not retried, and its message is reported",
            plugin: ATTACHING,
            replies: &[("ControllerPublishVolume", Error(FailedPrecondition))],
            given: "create",
            when: "publish",
            calls: "ControllerPublish",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "a pending operation is retried",
            plugin: ATTACHING,
            replies: &[("NodeStageVolume", Error(Aborted))],
            given: "create",
            when: "publish",
            calls: "ControllerPublish NodeStage NodeStage NodePublish",
            ..ROW
        },
        Row {
            rule: "a volume is not published if staging fails",
            plugin: ATTACHING,
            replies: &[("NodeStageVolume", Error(FailedPrecondition))],
            given: "create",
            when: "publish",
            calls: "ControllerPublish NodeStage",
            result: "the plugin's message",
            ..ROW
        },
        Row {
            rule: "a failed attachment may have happened, and is undone",
            plugin: ATTACHING,
            replies: &[("ControllerPublishVolume", Error(Internal))],
            given: "create",
            when: "publish forget",
            calls: "ControllerPublish ControllerUnpublish",
            ..ROW
        },
        Row {
            rule: "failed staging may have happened, and is undone",
            plugin: ATTACHING,
            replies: &[("NodeStageVolume", Error(Internal))],
            given: "create",
            when: "publish forget",
            calls: "ControllerPublish NodeStage NodeUnstage ControllerUnpublish",
            ..ROW
        },
        Row {
            rule: "failed publishing may have happened, and is undone",
            plugin: ATTACHING,
            replies: &[("NodePublishVolume", Error(Internal))],
            given: "create",
            when: "publish forget",
            calls: "ControllerPublish NodeStage NodePublish NodeUnpublish NodeUnstage ControllerUnpublish",
            ..ROW
        },
        Row {
            rule: "a volume is not detached until it is unstaged",
            plugin: ATTACHING,
            replies: &[("NodeUnstageVolume", Error(Internal))],
            given: "create publish",
            when: "forget forget",
            calls: "NodeUnpublish NodeUnstage NodeUnstage ControllerUnpublish",
            ..ROW
        },
    ])
    .await;
}

#[tokio::test]
async fn attach_limit() {
    check(&[
Row { rule: "an idle volume is detached to stay within max_volumes_per_node", plugin: ATTACHING, replies: &[("NodeGetInfo", Normal), ("NodeGetInfo", Json(ONE_VOLUME))], given: "create create:b publish", when: "publish:b", calls: "NodeUnpublish NodeUnstage ControllerUnpublish ControllerPublish NodeStage NodePublish", fields: &[(2, r#"volume_id: "a""#)], ..ROW },
Row { rule: "a volume in use is never detached", plugin: ATTACHING, replies: &[("NodeGetInfo", Normal), ("NodeGetInfo", Json(ONE_VOLUME))], given: "create create:b publish use", when: "publish:b", calls: "", result: "limit of 1 attached volumes", ..ROW },
Row { rule: "after ResourceExhausted, a volume is detached before the retry", plugin: ATTACHING, replies: &[("ControllerPublishVolume", Normal), ("ControllerPublishVolume", Error(ResourceExhausted))], given: "create create:b publish", when: "publish:b", calls: "ControllerPublish NodeUnpublish NodeUnstage ControllerUnpublish ControllerPublish NodeStage NodePublish", ..ROW }
]).await;
}

#[tokio::test]
async fn lost_mounts() {
    check(&[
        Row {
            rule: "a lost mount is staged and published again",
            plugin: ATTACHING,
            given: "create publish write lose-mount",
            when: "publish read",
            calls: "NodeUnpublish NodeUnstage NodeStage NodePublish",
            result: r#"Some("data")"#,
            ..ROW
        },
        Row {
            rule: "a wipe erases the volume, not the directory under its lost mount",
            given: "create publish write lose-mount",
            when: "wipe read",
            calls: "NodeUnpublish NodePublish",
            result: "ok None",
            ..ROW
        },
        Row {
            rule: "files written in place of a lost mount do not block it",
            given: "create publish lose-mount write",
            when: "publish read",
            calls: "NodeUnpublish NodePublish",
            result: "ok None",
            ..ROW
        },
        Row {
            rule: "success without a mount is an error",
            replies: &[("NodePublishVolume", Normal), ("NodePublishVolume", Json("{}"))],
            given: "create publish lose-mount",
            when: "publish",
            calls: "NodeUnpublish NodePublish",
            result: "the plugin reports that the volume is published, but",
            ..ROW
        },
        Row {
            rule: "a restarting plugin does not fail a volume that is still mounted",
            replies: &[
                ("NodePublishVolume", Normal),
                ("NodePublishVolume", Error(Unavailable)),
                ("NodePublishVolume", Error(Unavailable)),
                ("NodePublishVolume", Error(Unavailable)),
            ],
            given: "create publish",
            when: "publish",
            calls: "NodePublish NodePublish NodePublish",
            ..ROW
        },
    ])
    .await;
}
