//! Quota configurations, reservation updates and draining.

use serde_json::{Value, json};

use crate::harness::*;

fn call(cluster: &Cluster, kind: &str, parameters: Value) -> Response {
    post_json(cluster.master(), "/api/v1", &json!({ "type": kind, kind.to_lowercase(): parameters }))
}

fn reserved_disk(role: &str) -> Value {
    let reservations = json!([{ "type": "DYNAMIC", "role": role }]);
    json!({ "name": "disk", "type": "SCALAR", "scalar": { "value": 64 }, "reservations": reservations })
}

fn volume(role: &str) -> Value {
    let mut disk = reserved_disk(role);
    disk["disk"] = json!({ "persistence": { "id": "v" }, "volume": { "container_path": "v", "mode": "RW" } });
    disk
}

#[test]
fn quota_config_limits_offers_after_a_failover() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let config = |limit: f64| {
        let (guarantees, limits) =
            (json!({ "cpus": { "value": 0.5 } }), json!({ "cpus": { "value": limit } }));
        json!([{ "role": "web", "guarantees": guarantees, "limits": limits }])
    };
    assert_eq!(call(&cluster, "UPDATE_QUOTA", json!({ "quota_configs": config(0.25) })).status, 400);
    assert_eq!(call(&cluster, "UPDATE_QUOTA", json!({ "quota_configs": config(0.5) })).status, 200);
    cluster.restart_master();
    cluster.until_agents(1);
    let mut info = framework_info("limited");
    info["role"] = "web".into();
    let mut framework = Framework::subscribe(cluster.master(), info);
    framework.run(|offer| {
        assert_eq!(offer_cpus(offer), 0.5);
        command_task("task", offer, "sleep 1000")
    });
    let lower = json!({ "quota_configs": [{ "role": "web", "limits": { "cpus": { "value": 0.05 } } }] });
    assert!(call(&cluster, "UPDATE_QUOTA", lower).text().contains("already consuming 0.1 cpus"));
    assert_eq!(framework.ask_master("GET_QUOTA")["status"]["configs"], config(0.5));
    assert_eq!(call(&cluster, "UPDATE_QUOTA", json!({ "quota_configs": [{ "role": "web" }] })).status, 200);
    assert_eq!(framework.ask_master("GET_QUOTA")["status"], json!({}));
}

#[test]
fn reservation_update_moves_a_volume_with_its_data() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let agent = json!({ "value": get_json(cluster.master(), "/slaves")["slaves"][0]["id"] });
    let reserve = |source: &[Value], target: Value| {
        call(
            &cluster,
            "RESERVE_RESOURCES",
            json!({ "agent_id": agent, "source": source, "resources": [target] }),
        )
        .status
    };
    assert_eq!(reserve(&[], reserved_disk("a")), 202);
    assert_eq!(reserve(&[reserved_disk("a")], reserved_disk("b")), 202);
    assert_eq!(
        call(&cluster, "CREATE_VOLUMES", json!({ "agent_id": agent, "volumes": [volume("b")] })).status,
        202
    );
    let [old, new] =
        ["b", "c"].map(|role| cluster.scratch.join(&format!("agent-0/volumes/roles/{role}/v/file")));
    until("the volume", || std::fs::write(&old, "data").ok());
    assert_eq!(reserve(&[volume("b")], reserved_disk("c")), 400);
    assert_eq!(reserve(&[volume("b")], volume("c")), 202);
    until("the move", || std::fs::metadata(&new).ok());
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    cluster.until_agents(1);
    assert_eq!(std::fs::read_to_string(new).unwrap(), "data");
    let reserved = &get_json(cluster.master(), "/slaves")["slaves"][0]["reserved_resources"];
    assert_eq!(Vec::from_iter(reserved.as_object().unwrap().keys()), ["c"]);
}

#[test]
fn drain_caps_the_grace_period_and_gives_its_reason() {
    let cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("drained"));
    let running = framework.run(|offer| {
        let mut task = command_task("task", offer, "trap '' TERM; sleep 1000");
        task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 1_000_000_000_000_u64 } });
        task
    });
    let drain = json!({ "agent_id": running["agent_id"], "max_grace_period": { "seconds": 1 } });
    assert_eq!(call(&cluster, "DRAIN_AGENT", drain).status, 200);
    let killed = framework.updates_to("task", "TASK_KILLED").pop().unwrap();
    assert_eq!(killed["reason"], "REASON_AGENT_DRAINING");
    let agent = &framework.ask_master("GET_AGENTS")["agents"][0];
    assert_eq!(agent["drain_info"]["config"]["max_grace_period"]["nanoseconds"], 1_000_000_000);
    assert!(agent["estimated_drain_start_time"].is_object(), "{agent}");
}

#[test]
fn shared_volume_in_several_offers_can_be_destroyed() {
    let cluster = Cluster::separate(1, &[], &[]);
    let agent = json!({ "value": get_json(cluster.master(), "/slaves")["slaves"][0]["id"] });
    let (mut shared, mut info) = (volume("a"), framework_info("holder"));
    shared["shared"] = json!({});
    let volumes = json!({ "agent_id": agent, "volumes": [shared], "resources": [reserved_disk("a")] });
    for kind in ["RESERVE_RESOURCES", "CREATE_VOLUMES"] {
        assert_eq!(call(&cluster, kind, volumes.clone()).status, 202);
    }
    (info["role"], info["capabilities"]) = ("a".into(), json!([{ "type": "SHARED_RESOURCES" }]));
    let mut framework = Framework::subscribe(cluster.master(), info);
    framework.run(|offer| command_task("task", offer, "sleep 1000"));
    let first = framework.offer();
    framework.kill("task");
    assert!([first, framework.offer()].iter().all(|offer| offer.to_string().contains("persistence")));
    assert_eq!(call(&cluster, "DESTROY_VOLUMES", volumes).status, 202);
}
