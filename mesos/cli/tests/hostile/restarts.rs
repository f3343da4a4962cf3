//! Tests of agent restarts that could lose tasks.

use std::fs;

use serde_json::json;

use crate::harness::{Cluster, Framework, command_task, framework_info, task_id};

/// Starts a cluster with a checkpointed task, which survives an agent restart.
fn running() -> (Cluster, Framework) {
    let flags = ["--hostname=localhost", "--executor_reregistration_timeout=15secs"];
    let cluster = Cluster::separate(1, &[], &flags);
    let mut info = framework_info("restarts");
    info["checkpoint"] = true.into();
    info["capabilities"] = json!([{ "type": "PARTITION_AWARE" }]);
    let mut framework = Framework::subscribe(cluster.master(), info);
    framework.run(|offer| command_task("t", offer, "sleep 1000"));
    (cluster, framework)
}

#[track_caller]
fn assert_rejected(cluster: &mut Cluster, agent: usize, text: &str) {
    let daemon = cluster.agent_daemon(agent);
    assert_eq!(daemon.wait().code(), Some(1));
    assert!(daemon.log().contains(text), "{}", daemon.log());
}

#[test]
fn task_survives_a_second_agent_an_address_change_and_an_empty_checkpoint() {
    let (mut cluster, mut framework) = running();
    let second = cluster.add_agent(&[&format!("--work_dir={}", cluster.scratch.join("agent-0"))]);
    assert_rejected(&mut cluster, second, "another agent is running in");

    cluster.agent_daemon(0).kill();
    cluster.until_agents(0);
    cluster.configure_agent(0, &["--ip=127.0.0.2"]);
    cluster.restart_agent(0);
    assert_rejected(&mut cluster, 0, "IP address changed from 127.0.0.1 to 127.0.0.2");
    // By default, the agent sets aside the record of a framework that runs nothing.
    cluster.configure_agent(0, &["--ip=127.0.0.1", "--strict"]);

    let meta = cluster.scratch.path().join("agent-0/meta/slaves/latest");
    let empty = meta.join("frameworks/other/framework.info");
    fs::create_dir(meta.join("frameworks/other")).unwrap();
    fs::write(&empty, "").unwrap();
    cluster.restart_agent(0);
    assert_rejected(&mut cluster, 0, "framework.info': the file is empty");

    // Mimic the state that an Apache Mesos agent leaves behind.
    fs::remove_file(meta.join("slave.ip")).unwrap();
    cluster.restart_agent(0);
    cluster.until_agents(1);
    assert!(!empty.exists() && meta.join("slave.ip").exists());
    framework.call(json!({ "type": "KILL", "kill": { "task_id": task_id("t") } }));
    assert_eq!(framework.updates_to_end("t").pop().unwrap()["state"], "TASK_KILLED");
}

#[test]
fn task_killed_by_recovery_cleanup_is_not_reported_as_dropped() {
    let (mut cluster, mut framework) = running();
    cluster.agent_daemon(0).kill();
    cluster.configure_agent(0, &["--recover=cleanup", "--executor_shutdown_grace_period=100ms"]);
    cluster.restart_agent(0);
    assert!(cluster.agent_daemon(0).wait().success());
    cluster.configure_agent(0, &["--recover=reconnect"]);
    cluster.restart_agent(0);
    assert_ne!(framework.updates_to_end("t").pop().unwrap()["state"], "TASK_DROPPED");
}
