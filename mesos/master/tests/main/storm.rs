//! A reregistration storm: all agents reregister at once and retry without waiting for a response.

use std::collections::BTreeSet;

use crate::fixture::{Fixture, TIMEOUT};
use crate::mesos_agents::{VERSIONS, framework, report};
use crate::peer::Peer;

const AGENTS: usize = 40;
const REPEATS: usize = 10;

#[tokio::test]
async fn duplicate_reregistrations_in_a_storm_count_once() {
    let fixture = Fixture::start().await;
    let mut agents = Vec::new();
    for number in 0..AGENTS {
        let report = report(VERSIONS[number % 2], &format!("S{number}"), &format!("t{number}"));
        agents.push((Peer::start(&fixture, "slave(1)").await, report));
    }
    // The first round arrives while the agents are being admitted, and the second after they are registered.
    for _ in 0..2 {
        for (agent, report) in agents.iter().cycle().take(AGENTS * REPEATS) {
            agent.send_encoded("ReregisterSlave", report);
        }
        for (agent, report) in &mut agents {
            let response = agent.receive_decoded("SlaveReregistered").await;
            assert_eq!(
                (&response["slave_id"], response.get("reconciliations")),
                (&report["slave"]["id"], None)
            );
        }
    }
    let all_received = async {
        while fixture.metric("master/messages_reregister_slave").await != Some((2 * AGENTS * REPEATS) as f64)
        {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(TIMEOUT, all_received).await.expect("timed out waiting for all messages");
    for name in ["slaves_active", "slave_reregistrations", "tasks_running", "cpus_used"] {
        assert_eq!(fixture.metric(&format!("master/{name}")).await, Some(AGENTS as f64), "{name}");
    }
    // The allocator agrees with the master: of four CPUs, one is reserved and one is in use.
    let mut scheduler = fixture.subscribe(framework()).await;
    scheduler.expect_subscribed().await;
    let mut offered = BTreeSet::new();
    while offered.len() < AGENTS {
        let event = scheduler.events.expect("OFFERS").await;
        for offer in event["offers"]["offers"].as_array().unwrap() {
            let cpus = offer["resources"].as_array().unwrap().iter().find(|one| one["name"] == "cpus");
            assert_eq!(cpus.unwrap()["scalar"]["value"], 2.0);
            assert!(offered.insert(offer["agent_id"].to_string()), "{offer}");
        }
    }
    fixture.node.shutdown().await;
}
