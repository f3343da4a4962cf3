//! Tests with simulated Mesos 1.4 and 1.5 agents, whose messages are encoded from the wire format tables.

use serde_json::{Value, json};

use crate::fixture::{Fixture, Scheduler};
use crate::peer::{Peer, task};

pub(crate) const VERSIONS: [&str; 2] = ["1.4.1", "1.5.0"];

/// Returns a resource in the pre-refinement format, which agents use where possible.
fn scalar(name: &str, value: f64) -> Value {
    json!({"name": name, "type": "SCALAR", "scalar": {"value": value}, "role": "*"})
}

fn reserved() -> Value {
    json!({"name": "cpus", "type": "SCALAR", "scalar": {"value": 1.0}, "role": "web",
        "reservation": {"principal": "ops"}})
}

fn registration(version: &str) -> Value {
    json!({
        "slave": {"hostname": "old", "port": 5051, "checkpoint": true,
            "resources": [scalar("cpus", 4.0), scalar("mem", 1024.0)]},
        "checkpointed_resources": [reserved()],
        "version": version,
        "agent_capabilities":
            [{"type": "MULTI_ROLE"}, {"type": "HIERARCHICAL_ROLE"}, {"type": "RESERVATION_REFINEMENT"}],
        "resource_version_uuid": version.starts_with("1.5").then(|| json!({"value": "resource-version"})),
    })
}

/// Returns the reregistration message of an agent that runs a one-CPU task of framework `F`.
pub(crate) fn report(version: &str, agent: &str, task: &str) -> Value {
    let mut cpus = scalar("cpus", 1.0);
    cpus["allocation_info"] = json!({"role": "*"});
    let mut report = registration(version);
    report["slave"]["id"] = json!({"value": agent});
    report["frameworks"] = json!([framework()]);
    report["tasks"] = json!([{"name": task, "task_id": {"value": task}, "framework_id": {"value": "F"},
        "agent_id": {"value": agent}, "state": "TASK_RUNNING", "resources": [cpus]}]);
    report
}

pub(crate) fn framework() -> Value {
    json!({"user": "u", "name": "old", "id": {"value": "F"}, "checkpoint": true})
}

/// Sends a status update for task `t` to its scheduler, and checks that the acknowledgement reaches the
/// agent.
async fn update(fixture: &Fixture, scheduler: &mut Scheduler, agent: &mut Peer, id: &Value, state: &str) {
    let (uuid, task, framework) =
        (format!("{state:16}"), json!({"value": "t"}), scheduler.framework_id.clone());
    let status =
        json!({"task_id": task, "state": state, "source": "SOURCE_EXECUTOR", "agent_id": id, "uuid": uuid});
    let update = json!({"framework_id": framework, "slave_id": id, "status": status, "timestamp": 1,
        "uuid": uuid, "latest_state": state});
    agent.send_encoded("StatusUpdate", &json!({"update": update, "pid": agent.upid().to_string()}));
    let status = loop {
        let event = scheduler.events.next().await;
        if event["type"] == "UPDATE" {
            break event["update"]["status"].clone();
        }
    };
    assert_eq!(status["state"], state);
    let acknowledge = json!({"agent_id": id, "task_id": task, "uuid": status["uuid"]});
    fixture.call(scheduler, json!({"type": "ACKNOWLEDGE", "acknowledge": acknowledge})).await;
    let expected = json!({"slave_id": id, "framework_id": framework, "task_id": task, "uuid": uuid});
    assert_eq!(agent.receive_decoded("StatusUpdateAcknowledgement").await, expected);
}

async fn shown(fixture: &Fixture) -> Value {
    fixture.get("/slaves").await.json()["slaves"][0].clone()
}

#[tokio::test]
async fn mesos_agent_registers_and_runs_a_task() {
    for version in VERSIONS {
        let fixture = Fixture::start().await;
        let mut agent = Peer::start(&fixture, "slave(1)").await;
        agent.send_encoded("RegisterSlave", &registration(version));
        let registered = agent.receive_decoded("SlaveRegistered").await;
        assert_eq!(registered["connection"]["total_ping_timeout_seconds"], 75.0);
        let id = &registered["slave_id"];
        let mut scheduler = fixture.framework().await;
        let offer = scheduler.offer().await;
        fixture.launch(&scheduler, &offer, json!([task("t", &offer, 1.0)])).await;
        let run = agent.receive_decoded("RunTask").await;
        assert_eq!((&run["framework"]["id"], &run["task"]["agent_id"]), (&scheduler.framework_id, id));
        assert_eq!(run["task"]["command"]["value"], "sleep 1");
        assert_eq!(run["task"]["resources"][0]["allocation_info"]["role"], "*");
        // A 1.5 agent drops the task if the resource version differs from its own.
        for returned in run["resource_version_uuids"].as_array().into_iter().flatten() {
            assert_eq!(returned["uuid"], registration(version)["resource_version_uuid"]);
        }
        for state in ["TASK_RUNNING", "TASK_FINISHED"] {
            update(&fixture, &mut scheduler, &mut agent, id, state).await;
        }
        assert_eq!(shown(&fixture).await["version"], version);
        fixture.node.shutdown().await;
    }
}

#[tokio::test]
async fn mesos_agent_reregisters_with_its_task_and_reservation() {
    for version in VERSIONS {
        let fixture = Fixture::start().await;
        let mut agent = Peer::start(&fixture, "slave(1)").await;
        agent.send_encoded("ReregisterSlave", &report(version, "S7", "t"));
        let id = agent.receive_decoded("SlaveReregistered").await["slave_id"].clone();
        assert_eq!(id["value"], "S7");
        let before = shown(&fixture).await;
        assert_eq!(before["used_resources"]["cpus"], 1.0);
        assert_eq!(before["reserved_resources"]["web"]["cpus"], 1.0);
        let mut scheduler = fixture.subscribe(framework()).await;
        scheduler.expect_subscribed().await;
        assert_eq!(agent.receive_decoded("UpdateFramework").await["framework_id"]["value"], "F");
        update(&fixture, &mut scheduler, &mut agent, &id, "TASK_FINISHED").await;
        assert_eq!(shown(&fixture).await["used_resources"]["cpus"], 0.0);
        fixture.node.shutdown().await;
    }
}

#[tokio::test]
async fn version_1_4_agent_reports_revocable_resources_without_the_1_5_flag() {
    let fixture = Fixture::start().await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    agent.send_encoded("RegisterSlave", &registration("1.4.1"));
    let id = agent.receive_decoded("SlaveRegistered").await["slave_id"].clone();
    let mut revocable = scalar("cpus", 2.0);
    revocable["revocable"] = json!({});
    agent.send_encoded("UpdateSlave", &json!({"slave_id": id, "oversubscribed_resources": [revocable]}));
    agent.round_trip(&fixture).await;
    assert_eq!(fixture.metric("master/cpus_revocable_total").await, Some(2.0));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn reservation_format_follows_the_agent_capabilities() {
    let fixture = Fixture::start().await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    let mut report = report("1.4.1", "S7", "t");
    agent.send_encoded("ReregisterSlave", &report);
    agent.receive_decoded("SlaveReregistered").await;
    agent.send_encoded("ReregisterSlave", &report);
    let list = json!([{"type": "DYNAMIC", "role": "web", "principal": "ops"}]);
    assert_eq!(agent.receive_decoded("CheckpointResources").await["resources"][0]["reservations"], list);
    report["agent_capabilities"] = json!([{"type": "MULTI_ROLE"}]);
    agent.send_encoded("ReregisterSlave", &report);
    assert_eq!(agent.receive_decoded("CheckpointResources").await["resources"], json!([reserved()]));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn agent_older_than_1_0_or_without_a_valid_version_is_ignored() {
    let fixture = Fixture::start().await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    for (number, version) in ["0.28.2", "", "new", "1.4.1"].into_iter().enumerate() {
        agent.send_encoded("ReregisterSlave", &report(version, &format!("S{number}"), "t"));
    }
    assert_eq!(agent.receive_decoded("SlaveReregistered").await["slave_id"]["value"], "S3");
    assert_eq!(fixture.get("/state").await.json()["activated_slaves"], 1.0);
    fixture.node.shutdown().await;
}
