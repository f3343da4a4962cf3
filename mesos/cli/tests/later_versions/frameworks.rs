//! Framework updates, offer constraints, per-framework metrics and the executor API.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;

use serde_json::{Value, json};

use crate::harness::*;

fn subscribe(cluster: &Cluster, role: &str) -> Framework {
    let mut info = framework_info("my app");
    info["roles"] = json!([role]);
    info["capabilities"] = json!([{ "type": "MULTI_ROLE" }]);
    Framework::subscribe(cluster.master(), info)
}

/// Sends UPDATE_FRAMEWORK with `changes` applied to the original `FrameworkInfo`.
fn update(framework: &Framework, changes: Value, mut call: Value) -> Response {
    call["framework_info"] = framework.info.clone();
    call["framework_info"]["id"] = framework.id.clone();
    call["framework_info"].as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    framework.try_call(json!({ "type": "UPDATE_FRAMEWORK", "update_framework": call }))
}

fn rack_constraint(regex: &str) -> Value {
    let constraint = json!({
        "selector": { "attribute_name": "rack" },
        "predicate": { "text_matches": { "regex": regex } },
    });
    let groups = json!([{ "attribute_constraints": [constraint] }]);
    json!({ "offer_constraints": { "role_constraints": { "b": { "groups": groups } } } })
}

fn until_metric(framework: &Framework, name: &str, value: f64) {
    let path = format!("master/frameworks/my%20app/{}/{name}", framework.id());
    until(&path, || (get_json(&framework.address, "/metrics/snapshot")[&path] == value).then_some(()));
}

#[test]
fn role_change_rescinds_offers_and_keeps_tasks() {
    let cluster = Cluster::separate(1, &[], &[]);
    let mut framework = subscribe(&cluster, "a");
    framework.run(|offer| command_task("kept", offer, "sleep 1000"));
    let offer = framework.offer();
    let suppressed = json!({ "suppressed_roles": ["b"] });
    assert_eq!(update(&framework, json!({ "roles": ["b", "c"] }), suppressed).status, 200);
    assert_eq!(framework.next_of("RESCIND")["offer_id"], offer["id"]);
    assert_eq!(framework.offer()["allocation_info"]["role"], "c");
    for name in [
        "subscribed",
        "calls/update_framework",
        "offers/rescinded",
        "operations/launch",
        "roles/b/suppressed",
        "tasks/active/task_running",
    ] {
        until_metric(&framework, name, 1.0);
    }
    framework.kill("kept");
    framework.updates_to("kept", "TASK_KILLED");
    until_metric(&framework, "tasks/terminal/task_killed", 1.0);
    until_metric(&framework, "tasks/active/task_running", 0.0);
}

#[test]
fn invalid_or_unauthorized_update_changes_nothing() {
    let rule = json!({ "principals": { "type": "NONE" }, "roles": { "values": ["secret"] } });
    let cluster =
        Cluster::separate(0, &[&format!("--acls={}", json!({ "register_frameworks": [rule] }))], &[]);
    let framework = subscribe(&cluster, "b");
    let filters = json!({ "b": { "min_allocatable_resources": { "quantities": [{}] } } });
    for (changes, call, error) in [
        (json!({ "user": "other" }), json!({}), "FrameworkInfo.user"),
        (json!({ "checkpoint": true }), json!({}), "FrameworkInfo.checkpoint"),
        (json!({ "principal": "other" }), json!({}), "FrameworkInfo.principal"),
        (json!({ "offer_filters": filters }), json!({}), "empty set of quantities"),
        (json!({ "roles": ["c"] }), json!({ "suppressed_roles": ["b"] }), "Suppressed role 'b'"),
        (json!({}), rack_constraint("("), "invalid regular expression"),
    ] {
        let response = update(&framework, changes, call);
        assert!(response.status == 400 && response.text().contains(error), "{error}: {}", response.text());
    }
    assert_eq!(update(&framework, json!({ "roles": ["secret"] }), json!({})).status, 403);
    let listed = framework.ask_master("GET_FRAMEWORKS");
    assert_eq!(listed["frameworks"][0]["framework_info"]["roles"], json!(["b"]));
}

#[test]
fn offer_constraints_select_agents_and_are_listed() {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let mut framework = subscribe(&cluster, "b");
    assert_eq!(update(&framework, json!({}), rack_constraint("w.st")).status, 200);
    cluster.add_agent(&["--attributes=rack:east"]);
    cluster.until_agents(1);
    cluster.add_agent(&["--attributes=rack:west"]);
    assert_eq!(framework.offer()["attributes"][0]["text"]["value"], "west");
    for listed in [framework.ask_master("GET_FRAMEWORKS"), get_json(cluster.master(), "/state")] {
        assert_eq!(
            listed["frameworks"][0]["offer_constraints"],
            rack_constraint("w.st")["offer_constraints"]
        );
    }
    assert_eq!(update(&framework, json!({}), json!({})).status, 200);
    assert_eq!(framework.offer()["attributes"][0]["text"]["value"], "east");
}

#[test]
fn executor_heartbeat_is_accepted() {
    let cluster = Cluster::separate(1, &[], &[]);
    let mut framework = subscribe(&cluster, "a");
    let offer = framework.offer();
    framework.launch(&offer, &[executor_task("task", &offer, "mock", Executor::COMMAND)]);
    let executor = Executor::subscribe(cluster.agent(0), &framework.id, "mock");
    assert_eq!(executor.call(json!({ "type": "HEARTBEAT" })).status, 202);
}

#[test]
fn domain_socket_serves_only_the_executor_api_and_survives_a_restart() {
    let mut cluster = Cluster::separate(1, &[], &["--http_executor_domain_sockets"]);
    let mut info = framework_info("sockets");
    info["checkpoint"] = true.into();
    let mut framework = Framework::subscribe(cluster.master(), info);
    framework.run(|offer| command_task("task", offer, "sleep 1000"));
    let socket = cluster.scratch.join("runtime-0/sockets/agent.sock");
    let open = std::fs::read_to_string("/proc/net/unix").unwrap();
    assert!(open.matches(&socket).count() > 1, "the executor has no connection to the socket");
    let mut stream = UnixStream::connect(&socket).unwrap();
    stream.write_all(&request_bytes("GET", "/state", &[], b"")).unwrap();
    let status = BufReader::new(stream).lines().next().unwrap().unwrap();
    assert_eq!(status, "HTTP/1.1 404 Not Found");
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    cluster.until_agents(1);
    framework.kill("task");
    assert_eq!(framework.updates_to("task", "TASK_KILLED").pop().unwrap()["source"], "SOURCE_EXECUTOR");
}
