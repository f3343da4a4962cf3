//! Tests of agent registration, pings, disconnection and reregistration.

use std::time::Duration;

use mesos_api::internal::{
    RegisterSlaveMessage, ReregisterSlaveMessage, SlaveRegisteredMessage, SlaveReregisteredMessage,
    UpdateFrameworkMessage,
};
use mesos_api::v1::AgentId;
use mesos_master::Flags;
use serde_json::{Value, json};

use crate::fixture::{Fixture, TIMEOUT};
use crate::peer::{Peer, register};

const PING_TIMEOUT: Duration = Duration::from_secs(15);

async fn ping(agent: &mut Peer) -> bool {
    tokio::time::timeout(TIMEOUT, agent.pings.recv()).await.expect("timed out waiting for a ping").unwrap()
}

async fn agents(fixture: &Fixture) -> Value {
    fixture.get("/slaves").await.json()["slaves"].clone()
}

#[tokio::test]
async fn registering_agent_receives_its_id_and_the_ping_timeout() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    agent.send(register("cpus:2;mem:512"));
    let registered: SlaveRegisteredMessage = agent.expect().await;
    assert_eq!(registered.slave_id.value, format!("{}-S0", fixture.master.info().id));
    assert_eq!(registered.connection.unwrap().total_ping_timeout_seconds, Some(75.0));
    // The agent retries as if the response had been lost.
    agent.send(register("cpus:2;mem:512"));
    let again: SlaveRegisteredMessage = agent.expect().await;
    assert_eq!(again.slave_id, registered.slave_id);
    let agents = agents(&fixture).await;
    assert_eq!(agents.as_array().unwrap().len(), 1);
    assert_eq!(agents[0]["pid"], agent.upid().to_string());
    assert_eq!(agents[0]["active"], true);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn silent_agent_becomes_unreachable_after_five_pings() {
    let fixture = Fixture::paused(Flags::default()).await;
    let (mut agent, id) = Peer::agent(&fixture, "cpus:2;mem:512").await;
    assert!(ping(&mut agent).await);
    // Let the agent respond to the first ping.
    agent.round_trip(&fixture).await;
    agent.ignore_pings();
    for _ in 0..5 {
        assert_eq!(agents(&fixture).await[0]["id"], id);
        fixture.node.clock().advance(PING_TIMEOUT).await;
        assert!(ping(&mut agent).await);
    }
    fixture.node.clock().advance(PING_TIMEOUT).await;
    fixture.node.clock().settle().await;
    assert_eq!(agents(&fixture).await, json!([]));
    let state = fixture.get("/state").await.json();
    assert_eq!(state["unreachable_slaves"], 1.0);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn reregistration_restarts_the_count_of_missed_pings() {
    let fixture = Fixture::paused(Flags::default()).await;
    let (mut agent, id) = Peer::agent(&fixture, "cpus:2;mem:512").await;
    agent.ignore_pings();
    assert!(ping(&mut agent).await);
    let RegisterSlaveMessage { mut slave, version, agent_capabilities, .. } = register("cpus:2;mem:512");
    slave.id = Some(AgentId::from(id.as_str()));
    let message = ReregisterSlaveMessage { slave, version, agent_capabilities, ..Default::default() };
    for _ in 0..3 {
        for _ in 0..4 {
            fixture.node.clock().advance(PING_TIMEOUT).await;
            ping(&mut agent).await;
        }
        agent.send(message.clone());
        agent.receive_decoded("SlaveReregistered").await;
        fixture.node.clock().settle().await;
    }
    assert_eq!(fixture.get("/metrics/snapshot").await.json()["master/slave_unreachable_scheduled"], 0.0);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn agent_that_responds_to_pings_stays_registered() {
    let fixture = Fixture::paused(Flags::default()).await;
    let (mut agent, id) = Peer::agent(&fixture, "cpus:2;mem:512").await;
    for _ in 0..20 {
        assert!(ping(&mut agent).await);
        // A round trip on the same connection guarantees that the pong has arrived.
        agent.round_trip(&fixture).await;
        fixture.node.clock().advance(PING_TIMEOUT).await;
    }
    assert_eq!(agents(&fixture).await[0]["id"], id);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn ping_spreading_advances_only_agents_that_have_responded() {
    const LEAD: Duration = Duration::from_millis(10);
    let fixture = Fixture::paused(Flags::default()).await;
    let mut first = Vec::new();
    for _ in 0..16 {
        first.push(Peer::agent(&fixture, "cpus:1").await);
    }
    let (mut responsive, _) = Peer::agent(&fixture, "cpus:1").await;
    let mut silent = Peer::start(&fixture, "slave(1)").await;
    silent.ignore_pings();
    silent.send(register("cpus:1"));
    let _: SlaveRegisteredMessage = silent.expect().await;
    assert!(ping(&mut responsive).await && ping(&mut silent).await);
    responsive.round_trip(&fixture).await;
    fixture.node.clock().advance(PING_TIMEOUT - LEAD).await;
    assert!(ping(&mut responsive).await);
    silent.round_trip(&fixture).await;
    assert!(silent.pings.is_empty());
    fixture.node.clock().advance(LEAD).await;
    assert!(ping(&mut silent).await);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn disconnected_agent_is_inactive_until_it_reregisters() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (agent, id) = Peer::agent(&fixture, "cpus:2;mem:512").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    agent.node.shutdown().await;
    let rescinded = scheduler.events.expect("RESCIND").await;
    assert_eq!(rescinded["rescind"]["offer_id"], offer["id"]);
    assert_eq!(agents(&fixture).await[0]["active"], false);

    let mut back = Peer::start(&fixture, "slave(1)").await;
    let registration = register("cpus:2;mem:512");
    let mut info = registration.slave;
    info.id = Some(AgentId::from(id.as_str()));
    back.send(ReregisterSlaveMessage {
        slave: info,
        version: registration.version,
        agent_capabilities: registration.agent_capabilities,
        ..ReregisterSlaveMessage::default()
    });
    let reregistered: SlaveReregisteredMessage = back.expect().await;
    assert_eq!(reregistered.slave_id.value, id);
    assert!(ping(&mut back).await);
    let agents = agents(&fixture).await;
    assert_eq!((&agents[0]["active"], &agents[0]["pid"]), (&json!(true), &json!(back.upid().to_string())));
    assert_eq!(scheduler.offer().await["agent_id"]["value"], id);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn agents_are_notified_when_a_scheduler_fails_over() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (mut agent, _) = Peer::agent(&fixture, "cpus:2;mem:512").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    fixture.launch(&scheduler, &offer, json!([crate::peer::task("t", &offer, 1.0)])).await;
    let run: mesos_api::internal::RunTaskMessage = agent.expect().await;
    assert_eq!(run.pid.as_deref(), Some("@0.0.0.0:0"));
    let mut again = fixture.subscribe(json!({"user": "u", "name": "n", "id": scheduler.framework_id})).await;
    again.expect_subscribed().await;
    let update: UpdateFrameworkMessage = agent.expect().await;
    assert_eq!(Some(update.framework_id.value.as_str()), scheduler.framework_id["value"].as_str());
    fixture.node.shutdown().await;
}
