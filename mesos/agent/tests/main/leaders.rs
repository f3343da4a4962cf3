//! Tests of leader changes while the agent checkpoints its ID.

use std::time::Duration;

use libprocess::Upid;
use mesos_api::internal::{PingSlaveMessage, SlaveRegisteredMessage};
use mesos_api::v1::MasterInfo;

use crate::fixture::{Fixture, run, tests, until};
use crate::master::Heard;

tests![
    answer_of_the_next_leader_counts_while_an_id_is_being_written,
    id_of_the_next_leader_replaces_one_that_was_written_too_late,
];

fn leader(fixture: &Fixture, id: &str) -> MasterInfo {
    MasterInfo { id: id.into(), pid: Some(fixture.master.pid.upid().to_string()), ..MasterInfo::default() }
}

fn registered(id: &str) -> SlaveRegisteredMessage {
    SlaveRegisteredMessage { slave_id: id.into(), connection: None }
}

/// Assigns an ID to the agent and waits until it has processed the message.
async fn give(fixture: &mut Fixture, agent: &Upid, id: &str) {
    while !matches!(fixture.master.next().await, (_, Heard::Register(_))) {}
    fixture.master.say(agent, registered(id));
    fixture.master.say(agent, PingSlaveMessage { connected: true });
    while !matches!(fixture.master.next().await, (_, Heard::Pong)) {}
}

/// Waits until the agent reregisters, and asserts that it uses `id` and has checkpointed it.
async fn becomes(fixture: &mut Fixture, agent: &Upid, id: &str) {
    let message = loop {
        fixture.master.say(agent, PingSlaveMessage { connected: false });
        if let (_, Heard::Reregister(message)) = fixture.master.next().await {
            break message;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    };
    assert_eq!(message.slave.id.unwrap().value, id);
    let info = std::fs::canonicalize(fixture.work_dir().join("meta/slaves/latest/slave.info")).unwrap();
    assert!(info.ends_with(format!("{id}/slave.info")), "{info:?}");
}

fn answer_of_the_next_leader_counts_while_an_id_is_being_written() {
    run(|mut fixture| async move {
        let (agent, detector) = fixture.follower(fixture.flags()).await;
        let obstacle = fixture.work_dir().join("meta/slaves/S0/slave.info");
        std::fs::create_dir_all(&obstacle).unwrap();
        for (master, id) in [("first", "S0"), ("second", "S1")] {
            detector.appoint(Some(leader(&fixture, master)));
            give(&mut fixture, agent.upid(), id).await;
        }
        std::fs::remove_dir(&obstacle).unwrap();
        becomes(&mut fixture, agent.upid(), "S1").await;
    });
}

fn id_of_the_next_leader_replaces_one_that_was_written_too_late() {
    run(|mut fixture| async move {
        let (agent, detector) = fixture.follower(fixture.flags()).await;
        detector.appoint(Some(leader(&fixture, "first")));
        fixture.master.next().await;
        // Send from the agent's own node, so that both messages are in its mailbox at the same time.
        let second = leader(&fixture, "second");
        fixture.node.send(fixture.master.pid.upid(), agent.upid(), &registered("S0"));
        detector.appoint(Some(second));
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.master.say(agent.upid(), PingSlaveMessage { connected: true });
        while !matches!(fixture.master.next().await, (_, Heard::Pong)) {}
        // If the checkpoint finished before the leader change was detected, the agent correctly keeps S0.
        let id = if matches!(fixture.master.next().await, (_, Heard::Register(_))) { "S1" } else { "S0" };
        fixture.master.say(agent.upid(), registered(id));
        becomes(&mut fixture, agent.upid(), id).await;
    });
}
