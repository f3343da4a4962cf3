//! Tests of volume claims, the storage API, and the operator calls that resize volumes.

use mesos_api::ext::v1::{ClaimVolumesMessage, VolumesClaimedMessage};
use mesos_api::internal::SlaveRegisteredMessage;
use mesos_api::v1::agent_info::Capability;
use mesos_master::Flags;
use serde_json::json;

use crate::fixture::Fixture;
use crate::peer::{Peer, register};

const STORAGE: &str = "/api/ext/v1/storage";

#[tokio::test]
async fn volume_owners_are_listed_and_released() {
    let fixture = Fixture::start().await;
    let (mut agent, id) = Peer::agent(&fixture, "cpus:1").await;
    let mut owner = json!({"id": "o", "backend": "b", "claims": [{"volume_id": "v", "access": "EXCLUSIVE"}]});
    for (request, owner) in [(1, None), (2, Some(mesos_api::json::from_value(&owner).unwrap()))] {
        agent.send(ClaimVolumesMessage { request, owner });
        let response: VolumesClaimedMessage = agent.expect().await;
        assert_eq!(response, VolumesClaimedMessage { request, denials: Vec::new(), rejection: None });
    }
    (owner["agent_id"], owner["hostname"]) = (json!({"value": id}), json!("host1"));
    let list = json!({"type": "LIST_OWNERS"});
    assert_eq!(fixture.post(STORAGE, &list).await.json(), json!({"owners": [owner]}));
    let release = json!({"type": "RELEASE_OWNER", "release_owner": {"owner_id": "o"}});
    for status in [200, 404] {
        assert_eq!(fixture.post(STORAGE, &release).await.status, status);
    }
    assert_eq!(fixture.post(STORAGE, &list).await.json(), json!({}));
    for (call, expected) in [
        (json!({}), "Expecting 'type'"),
        (json!({"type": "RELEASE_OWNER"}), "Expecting 'release_owner'"),
        (json!({"type": "GET_STORAGE"}), "GET_STORAGE must be sent to an agent"),
    ] {
        let response = fixture.post(STORAGE, &call).await;
        assert!(response.status == 400 && response.text().contains(expected), "{}", response.text());
    }
    assert_eq!(fixture.get(STORAGE).await.status, 405);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn storage_calls_are_authorized() {
    let mut flags = Flags::default();
    flags.access.acls = Some(serde_json::json!({"permissive": false}).into());
    let fixture = Fixture::paused(flags).await;
    for call in ["LIST_OWNERS", "RELEASE_OWNER"] {
        let call = json!({"type": call, "release_owner": {"owner_id": "o"}});
        assert_eq!(fixture.post(STORAGE, &call).await.status, 403);
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn resize_calls_require_an_agent_id() {
    let fixture = Fixture::start().await;
    let disk = json!({"name": "disk", "type": "SCALAR", "scalar": {"value": 1}});
    for field in ["grow_volume", "shrink_volume"] {
        let call = json!({"type": field.to_uppercase(), field: {"volume": disk, "addition": disk, "subtract": {"value": 1}}});
        let response = fixture.post("/api/v1", &call).await;
        assert_eq!(response.status, 400);
        assert!(response.text().ends_with(&format!("Expecting '{field}.agent_id' to be present")));
    }
    fixture.node.shutdown().await;
}

/// This lets agents be upgraded before their masters.
#[tokio::test]
async fn agent_with_an_unknown_capability_registers() {
    let fixture = Fixture::start().await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    let mut message = register("cpus:1");
    message.agent_capabilities.push(Capability { r#type: Some(99) });
    agent.send(message);
    let registered: SlaveRegisteredMessage = agent.expect().await;
    assert!(!registered.slave_id.value.is_empty());
    fixture.node.shutdown().await;
}
