//! Tests of resizing and recreating persistent volumes on an agent's own disk.

use serde_json::{Value, json};

use crate::harness::{Cluster, Framework, command_task, framework_info, get_json, launch, post_json, until};

const CAPABILITIES: &str = r#"{"type":"MULTI_ROLE"},{"type":"HIERARCHICAL_ROLE"},{"type":"RESERVATION_REFINEMENT"},
    {"type":"RESIZE_VOLUME"}"#;

fn space(megabytes: u32) -> Value {
    json!({ "name": "disk", "type": "SCALAR", "scalar": { "value": megabytes }, "role": "db" })
}

fn volume(megabytes: u32) -> Value {
    let mut volume = space(megabytes);
    volume["disk"] =
        json!({ "persistence": { "id": "v" }, "volume": { "container_path": "data", "mode": "RW" } });
    volume
}

/// Builds an operation or an operator call.
fn typed(field: &str, payload: Value) -> Value {
    json!({ "type": field.to_uppercase(), field: payload })
}

/// Has a new framework apply `operations` and then run `command` on a volume of this size. Returns the agent ID.
fn step(cluster: &Cluster, operations: Vec<Value>, megabytes: u32, command: &str) -> Value {
    let mut info = framework_info("resize");
    info["role"] = json!("db");
    let mut framework = Framework::subscribe(cluster.master(), info);
    // The resource update that follows an agent's registration rescinds any earlier offer.
    let (offer, end) = until("an offer that stays valid", || {
        let offer = framework.offer_of(2.0);
        let mut task = command_task("t", &offer, command);
        task["resources"].as_array_mut().unwrap().push(volume(megabytes));
        framework.accept(&offer, &[operations.clone(), vec![launch(&[task])]].concat());
        let end = framework.updates_to_end("t").pop().unwrap();
        (end["reason"] != "REASON_INVALID_OFFERS").then_some((offer, end))
    });
    assert_eq!(end["state"], "TASK_FINISHED", "{end}");
    framework.teardown();
    cluster.until_no_containers(0);
    offer["agent_id"].clone()
}

fn resize_and_restart(more_capabilities: &str) {
    let features = format!(r#"--agent_features={{"capabilities":[{CAPABILITIES}{more_capabilities}]}}"#);
    let mut cluster = Cluster::separate(1, &[], &["--resources=cpus:2;mem:256;disk(db):100", &features]);
    let create = |megabytes| typed("create", json!({ "volumes": [volume(megabytes)] }));
    let agent = step(&cluster, vec![create(10)], 10, "echo kept > data/file");

    for call in [
        typed("grow_volume", json!({ "agent_id": agent, "volume": volume(10), "addition": space(40) })),
        typed(
            "shrink_volume",
            json!({ "agent_id": agent, "volume": volume(50), "subtract": { "value": 20 } }),
        ),
    ] {
        let response = post_json(cluster.master(), "/api/v1", &call);
        assert_eq!(response.status, 202, "{}", response.text());
    }
    until("the agent to commit the new size", || {
        let state = get_json(cluster.agent(0), "/state");
        let mut disks = state["reserved_resources_full"]["db"].as_array()?.iter();
        disks.any(|disk| disk["disk"].is_object() && disk["scalar"]["value"] == 30.0).then_some(())
    });
    assert!(cluster.daemon().log().contains("SHRINK_VOLUME"), "the call is in the audit log");
    cluster.agent_daemon(0).kill();
    cluster.until_agents(0);
    cluster.restart_agent(0);
    cluster.until_agents(1);

    let grow = typed("grow_volume", json!({ "volume": volume(30), "addition": space(60) }));
    let shrink = typed("shrink_volume", json!({ "volume": volume(90), "subtract": { "value": 5 } }));
    step(&cluster, vec![grow, shrink], 85, "grep kept data/file");

    let destroy = typed("destroy", json!({ "volumes": [volume(85)] }));
    step(&cluster, vec![destroy, create(20)], 20, "test -d data/ && test ! -e data/file");
}

#[test]
fn resized_volume_keeps_its_data() {
    resize_and_restart("");
}

#[test]
fn resized_volume_keeps_its_data_on_an_agent_that_applies_operations() {
    resize_and_restart(r#",{"type":"RESOURCE_PROVIDER"}"#);
}

#[test]
fn agent_that_missed_a_destroy_and_a_create_has_an_empty_volume() {
    for more in ["", r#",{"type":"RESOURCE_PROVIDER"}"#] {
        let features = format!(r#"--agent_features={{"capabilities":[{CAPABILITIES}{more}]}}"#);
        let mut cluster = Cluster::separate(1, &[], &["--resources=cpus:2;mem:256;disk(db):100", &features]);
        let agent = step(
            &cluster,
            vec![typed("create", json!({ "volumes": [volume(10)] }))],
            10,
            "echo old > data/file",
        );
        until("the task to be removed", || {
            (get_json(cluster.master(), "/slaves")["slaves"][0]["used_resources"]["cpus"] == 0.0)
                .then_some(())
        });
        cluster.agent_daemon(0).signal(nix::sys::signal::Signal::SIGSTOP);
        for call in ["destroy_volumes", "create_volumes"] {
            let call = typed(call, json!({ "agent_id": agent, "volumes": [volume(10)] }));
            assert_eq!(post_json(cluster.master(), "/api/v1", &call).status, 202);
        }
        for command in ["test ! -e data/file && echo new > data/file", "grep new data/file"] {
            cluster.agent_daemon(0).kill();
            cluster.until_agents(0);
            cluster.restart_agent(0);
            cluster.until_agents(1);
            step(&cluster, Vec::new(), 10, command);
        }
    }
}
