//! Tests of leader changes while the agent checkpoints its ID.

use std::time::Duration;

use libprocess::{Node, Upid};
use mesos_api::internal::{PingSlaveMessage, SlaveRegisteredMessage};
use mesos_api::v1::MasterInfo;

use crate::fixture::{Fixture, run, tests, until};
use crate::master::{Master, Received};

tests![
    new_leader_replaces_an_id_that_is_being_checkpointed,
    new_leader_replaces_an_id_checkpointed_after_the_leader_change,
    agent_reregisters_if_the_master_exits_while_the_id_is_being_checkpointed,
];

fn leader(fixture: &Fixture, id: &str) -> MasterInfo {
    MasterInfo { id: id.into(), pid: Some(fixture.master.pid.upid().to_string()), ..MasterInfo::default() }
}

fn registered(id: &str) -> SlaveRegisteredMessage {
    SlaveRegisteredMessage { slave_id: id.into(), connection: None }
}

/// Assigns an ID to the agent and waits until it has processed the message.
async fn assign_id(fixture: &mut Fixture, agent: &Upid, id: &str) {
    while !matches!(fixture.master.next().await, (_, Received::Register(_))) {}
    fixture.master.send(agent, registered(id));
    fixture.master.send(agent, PingSlaveMessage { connected: true });
    while !matches!(fixture.master.next().await, (_, Received::Pong)) {}
}

/// Waits until the agent reregisters, and asserts that it uses `id` and has checkpointed it.
async fn assert_reregisters_as(fixture: &mut Fixture, agent: &Upid, id: &str) {
    let message = loop {
        fixture.master.send(agent, PingSlaveMessage { connected: false });
        if let (_, Received::Reregister(message)) = fixture.master.next().await {
            break message;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    };
    assert_eq!(message.slave.id.unwrap().value, id);
    let info = std::fs::canonicalize(fixture.work_dir().join("meta/slaves/latest/slave.info")).unwrap();
    assert!(info.ends_with(format!("{id}/slave.info")), "{info:?}");
}

fn new_leader_replaces_an_id_that_is_being_checkpointed() {
    run(|mut fixture| async move {
        let (agent, detector) = fixture.follower(fixture.flags()).await;
        let obstacle = fixture.work_dir().join("meta/slaves/S0/slave.info");
        std::fs::create_dir_all(&obstacle).unwrap();
        for (master, id) in [("first", "S0"), ("second", "S1")] {
            detector.appoint(Some(leader(&fixture, master)));
            assign_id(&mut fixture, agent.upid(), id).await;
        }
        std::fs::remove_dir(&obstacle).unwrap();
        assert_reregisters_as(&mut fixture, agent.upid(), "S1").await;
    });
}

fn new_leader_replaces_an_id_checkpointed_after_the_leader_change() {
    run(|mut fixture| async move {
        let (agent, detector) = fixture.follower(fixture.flags()).await;
        detector.appoint(Some(leader(&fixture, "first")));
        fixture.master.next().await;
        // Send from the agent's own node, so that both messages are in its mailbox at the same time.
        let second = leader(&fixture, "second");
        fixture.node.send(fixture.master.pid.upid(), agent.upid(), &registered("S0"));
        detector.appoint(Some(second));
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.master.send(agent.upid(), PingSlaveMessage { connected: true });
        while !matches!(fixture.master.next().await, (_, Received::Pong)) {}
        // If the checkpoint finished before the leader change was detected, the agent correctly keeps S0.
        let id = if matches!(fixture.master.next().await, (_, Received::Register(_))) { "S1" } else { "S0" };
        fixture.master.send(agent.upid(), registered(id));
        assert_reregisters_as(&mut fixture, agent.upid(), id).await;
    });
}

fn agent_reregisters_if_the_master_exits_while_the_id_is_being_checkpointed() {
    run(|mut fixture| async move {
        let (agent, detector) = fixture.follower(fixture.flags()).await;
        let obstacle = fixture.work_dir().join("meta/slaves/S0/slave.info");
        std::fs::create_dir_all(&obstacle).unwrap();
        detector.appoint(Some(leader(&fixture, "first")));
        assign_id(&mut fixture, agent.upid(), "S0").await;

        let address = fixture.master_node.address();
        fixture.master_node.shutdown().await;
        fixture.master_node = loop {
            match Node::builder().delegate("master").bind(address).start().await {
                Ok(node) => break node,
                Err(_) => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        };
        fixture.master = Master::start(&fixture.master_node);
        std::fs::remove_dir(&obstacle).unwrap();
        // The test times out before the ping timeout would make the agent reregister.
        let (_, received) = fixture.master.next().await;
        assert!(matches!(received, Received::Reregister(_)), "{received:?}");
    });
}
