//! Tests of `mesos volumes` with agents that fail, stall or have no storage API.

use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::{ClaimVolumesMessage, VolumeClaim, VolumeOwner};
use serde_json::json;
use stout::WireMessage;

use super::Shell;
use crate::commands::mock_agent::register;
use crate::harness::{Cluster, get_json, request, until};

fn cluster() -> Cluster {
    Cluster::separate(0, &["--agent_ping_timeout=10mins"], &[])
}

#[test]
fn failing_and_old_agents_are_skipped_and_a_stalled_operation_may_complete() {
    let cluster = cluster();
    let error = json!({ "message": "disk\u{1b}[31m\nfailed" });
    let storage = json!({
        "providers": [{
            "name": "san",
            "ready": true,
            "pools": [{ "profile": "fast", "available_bytes": 1 << 30 }],
            "volumes": [{ "id": "vol-1", "type": "RAW", "bytes": 1 << 20, "last_error": error }],
            "notes": ["vol-2 belongs to another agent"],
        }],
        "external_plugins": [{ "name": "nfs", "volumes": [{ "id": "share", "users": [{ "container_id": "c1" }] }] }],
    });
    register(cluster.master(), "good", "cpus:1", 200, &storage.to_string());
    register(cluster.master(), "old", "cpus:1", 404, "");
    register(cluster.master(), "broken", "cpus:1", 500, "out of order");
    cluster.until_agents(3);
    let shell = Shell::of(&cluster);

    let warnings = shell.exits("volumes", 0).stderr;
    assert!(
        warnings.contains("warning: skipped agent broken") && warnings.contains("out of order"),
        "{warnings}"
    );
    assert!(warnings.contains("note: skipped agent old"), "{warnings}");
    assert_eq!(
        shell.rows("volumes"),
        [
            "share good - nfs (external) - - container c1 -",
            "vol-1 good - san - 1.0 MB - disk\u{fffd}[31m failed"
        ]
    );
    assert_eq!(shell.exits("volumes --agent good", 0).stderr, "");
    assert!(
        shell.output("volumes --pools").ends_with("Notes:\nsan on good: vol-2 belongs to another agent\n")
    );
    assert_eq!(shell.json("volumes --pools --provider san")[0]["pools"][0]["profile"], "fast");
    shell.fails("volumes destroy share", "it is an external volume");
    shell.fails("volumes create new --size 1MB --operation-timeout 50ms", "the operation may still complete");
}

#[test]
fn owner_is_listed_and_released() {
    let cluster = cluster();
    register(cluster.master(), "host", "cpus:1", 200, "{}");
    cluster.until_agents(1);
    let owner = VolumeOwner {
        id: "owner-1".to_owned(),
        backend: "array".to_owned(),
        name: Some("san".to_owned()),
        claims: vec![VolumeClaim { volume_id: "vol-1".to_owned(), access: Some(Access::Exclusive as i32) }],
        ..VolumeOwner::default()
    };
    let agents = get_json(cluster.master(), "/slaves");
    let from = [("Libprocess-From", agents["slaves"][0]["pid"].as_str().expect("a PID"))];
    let path = format!("/master/{}", ClaimVolumesMessage::wire_name());
    let message = ClaimVolumesMessage { request: 1, owner: Some(owner) }.encode_wire();
    assert_eq!(request(cluster.master(), "POST", &path, &from, &message).status, 202);
    let shell = Shell::of(&cluster);
    let rows = until("the claim to be stored", || {
        Some(shell.rows("volumes --owners")).filter(|rows| !rows.is_empty())
    });
    assert_eq!(rows, ["owner-1 san array host yes 1 0"]);
    assert_eq!(shell.json("volumes --owners --agent host")[0]["id"], "owner-1");
    assert_eq!(shell.json("volumes --owners --agent other"), json!([]));
    assert_eq!(
        shell.output("volumes release owner-1"),
        "released 1 volume(s) in storage system array from provider san on agent host\n  vol-1\n"
    );
    assert_eq!(shell.json("volumes --owners"), json!([]));
}
