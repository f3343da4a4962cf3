//! Tests of how the master shows the conditions of agents.

use libprocess::WireMessage;
use mesos_api::ext::v1::{AgentConditionsMessage, ConfirmationExtension, RegistrationExtension};
use mesos_api::internal::SlaveRegisteredMessage;
use mesos_api::v1::AgentId;
use mesos_api::{json, protobuf};
use mesos_master::Flags;
use serde_json::{Value, json};

use crate::fixture::Fixture;
use crate::peer::{Peer, register};

const PATHS: [&str; 2] = ["/agent-conditions", "/api/ext/v1/scheduler/agents"];

fn conditions() -> Value {
    json!([
        {"kind": "DISK_FULL", "subject": "/work", "message": "no inodes", "prevents_launches": true},
        {"kind": "OVERSIZE", "subject": "volume a"},
        {"kind": "OVERSIZE", "subject": "volume b"},
    ])
}

async fn unhealthy_agent(fixture: &Fixture) -> (Peer, AgentId) {
    let extension = json!({"announcement": {"conditions": conditions()}}).to_string();
    let extension: RegistrationExtension = json::from_str(&extension).unwrap();
    let mut agent = Peer::start(fixture, "slave(1)").await;
    agent.send_extended(&register("cpus:2;mem:1024"), protobuf::encode(&extension));
    let bytes = agent.expect_bytes::<SlaveRegisteredMessage>().await;
    assert!(protobuf::decode::<ConfirmationExtension>(&bytes).unwrap().accepts_conditions());
    (agent, SlaveRegisteredMessage::decode_wire(&bytes).unwrap().slave_id)
}

#[tokio::test]
async fn endpoints_metrics_and_offers_follow_the_conditions() {
    let fixture = Fixture::start().await;
    let (mut agent, agent_id) = unhealthy_agent(&fixture).await;
    let mut scheduler = fixture.framework().await;
    for path in PATHS {
        assert_eq!(fixture.get(path).await.json()["agents"][0]["conditions"], conditions(), "{path}");
    }
    for metric in ["slaves_unhealthy", "slaves_active", "conditions/disk_full", "conditions/oversize"] {
        assert_eq!(fixture.metric(&format!("master/{metric}")).await, Some(1.0), "{metric}");
    }
    let explanation = fixture.get("/roles/explain?role=*").await.json();
    let reason = "agent host1 is not offered, because it cannot start tasks: disk full (/work): no inodes";
    assert_eq!(explanation["reasons"], json!([reason]));

    agent.send(AgentConditionsMessage { agent_id, conditions: Vec::new() });
    agent.round_trip(&fixture).await;
    scheduler.offer().await;
    assert_eq!(fixture.get("/agent-conditions").await.json(), json!({}));
    assert_eq!(fixture.metric("master/slaves_unhealthy").await, Some(0.0));
}

#[tokio::test]
async fn client_that_may_not_view_everything_gets_only_the_kinds() {
    let mut flags = Flags::default();
    let acls = json!({"view_tasks": [{"principals": {"type": "ANY"}, "users": {"type": "NONE"}}]});
    flags.access.acls = Some(acls.into());
    let fixture = Fixture::paused(flags).await;
    fixture.recovered().await;
    let _agent = unhealthy_agent(&fixture).await;
    let kinds = json!([{"kind": "DISK_FULL", "prevents_launches": true}, {"kind": "OVERSIZE"}]);
    for path in PATHS {
        assert_eq!(fixture.get(path).await.json()["agents"][0]["conditions"], kinds, "{path}");
    }
}
