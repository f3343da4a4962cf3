//! Tests of the commands that change resources, agents and frameworks.

use serde_json::Value;

use super::call;
use crate::harness::{Cluster, Framework, command_task, framework_info, get_json};

/// Runs a command, asserts that it succeeds and returns its output.
#[track_caller]
fn done(cluster: &Cluster, arguments: &[&str]) -> String {
    let done = call(&cluster.scratch, &[arguments, &["--master", cluster.master()]].concat());
    assert_eq!(done.code, Some(0), "{arguments:?}: {}", done.stderr);
    done.stdout
}

fn agent_of(cluster: &Cluster) -> String {
    get_json(cluster.master(), "/slaves")["slaves"][0]["id"].as_str().expect("an agent").to_owned()
}

#[test]
fn reservations_and_volumes_are_created_and_released() {
    let cluster = Cluster::local(1);
    let agent = agent_of(&cluster);
    let operate =
        |verb: &str, more: &[&str]| done(&cluster, &[&["operations", verb, &agent, "db"], more].concat());
    let reserved = operate("reserve", &["cpus:1;disk:64", "--principal", "ann"]);
    assert_eq!(reserved.matches("db").count(), 2, "{reserved}");
    assert!(operate("create-volume", &["data", "--size", "64"]).contains("data"));
    let in_use = ["operations", "unreserve", &agent, "db", "disk:64", "--master", cluster.master()];
    assert!(call(&cluster.scratch, &in_use).stderr.contains("no reservation with enough 'disk'"));
    assert!(!operate("destroy-volume", &["data"]).contains("data"));
    assert!(!operate("unreserve", &["cpus:1;disk:64"]).contains("db"));
    assert!(done(&cluster, &["operations"]).starts_with("UUID "));
    let listed: Value =
        serde_json::from_str(&done(&cluster, &["operations", "list", "--json"])).expect("JSON");
    assert_eq!(listed["type"], "GET_OPERATIONS");
}

#[test]
fn agent_is_deactivated_drained_reactivated_and_marked_gone() {
    let cluster = Cluster::separate(1, &[], &[]);
    let agent = agent_of(&cluster);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("drained"));
    framework.run(|offer| command_task("task", offer, "sleep 1000"));
    let running: Value = serde_json::from_str(&done(&cluster, &["ps", "--json"])).expect("JSON");
    assert_eq!(
        (running[0]["task_id"].as_str(), running[0]["agent_id"].as_str()),
        (Some("task"), Some(&*agent))
    );
    assert!(done(&cluster, &["maintenance", "deactivate", &agent]).contains(" deactivated "));
    done(&cluster, &["maintenance", "drain", &agent]);
    framework.updates_to("task", "TASK_KILLED");
    assert!(done(&cluster, &["maintenance", "drain", &agent, "--wait"]).contains(" drained "));
    assert!(done(&cluster, &["maintenance", "reactivate", &agent]).contains(" yes "));
    done(&cluster, &["frameworks", "teardown", framework.id()]);
    assert!(done(&cluster, &["frameworks", "--all"]).contains(" completed"));
    done(&cluster, &["agents", "gone", &agent]);
    assert!(!done(&cluster, &["agents"]).contains(&agent));
}
