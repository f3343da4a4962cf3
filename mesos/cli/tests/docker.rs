//! Tests of tasks and executors on a real Docker engine, and of an engine that hangs.

mod cdi;
mod configuration;
mod engine;
mod executors;
mod failures;
mod oracle;

use serde_json::{Value, json};

use crate::harness::{Cluster, Framework, command_task, framework_info};
use engine::IMAGE;

/// A shell command that waits until the test creates the file `go` in the sandbox.
const UNTIL_GO: &str = "until test -e $MESOS_SANDBOX/go; do sleep 0.05; done";

/// Starts a cluster whose agent uses the engine at `socket`, and a checkpointing framework.
fn cluster(socket: &str, flags: &[&str]) -> (Cluster, Framework) {
    let socket = format!("--docker_socket={socket}");
    let mut cluster = Cluster::separate(0, &["--allocation_interval=50ms"], &[]);
    let cgroups = format!("--cgroups_root={}", cluster.scratch.cgroups_root());
    cluster.add_agent(&[&["--containerizers=docker,mesos", &socket, &cgroups], flags].concat());
    cluster.until_agents(1);
    let mut info = framework_info("docker");
    info["checkpoint"] = json!(true);
    info["role"] = json!("web");
    let framework = Framework::subscribe(cluster.master(), info);
    (cluster, framework)
}

fn task(id: &str, offer: &Value, command: &str) -> Value {
    let mut task = command_task(id, offer, command);
    task["container"] = json!({ "type": "DOCKER", "docker": { "image": IMAGE } });
    task
}

/// Waits for a task to reach `state` and asserts that the status message contains `words`.
#[track_caller]
fn expect_terminal(framework: &mut Framework, task: &str, state: &str, words: &str) -> Value {
    let status = framework.updates_to(task, state).pop().unwrap();
    assert!(status["message"].as_str().unwrap_or_default().contains(words), "{status}");
    status
}

fn running(framework: &mut Framework, task: &str) -> Value {
    framework.updates_to(task, "TASK_RUNNING").pop().unwrap()
}

/// Returns the Docker name of a task's container.
fn name(status: &Value) -> String {
    format!("mesos-{}", status["container_status"]["container_id"]["value"].as_str().unwrap())
}

/// Returns the path of a file in a task's sandbox.
fn file(cluster: &Cluster, framework: &Framework, status: &Value, name: &str) -> String {
    let [agent, executor] = ["agent_id", "executor_id"].map(|id| status[id]["value"].as_str().unwrap());
    let framework = framework.id();
    cluster.scratch.join(&format!(
        "agent-0/slaves/{agent}/frameworks/{framework}/executors/{executor}/runs/latest/{name}"
    ))
}

fn read(path: &str) -> String {
    std::fs::read_to_string(path).unwrap_or_default()
}
