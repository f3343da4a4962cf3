//! Tests that kill executors, agents and masters.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use crate::harness::{
    Cluster, Framework, command_task, executor_task, framework_info, get_json, post_json, processes_of,
    request, task_id, until,
};

fn checkpointing(name: &str) -> Value {
    let mut info = framework_info(name);
    info["checkpoint"] = true.into();
    info
}

/// Returns the executor PID from a status update.
fn executor_pid(status: &Value) -> Pid {
    let pid = status["container_status"]["executor_pid"].as_i64().expect("a process id");
    Pid::from_raw(i32::try_from(pid).expect("a process id"))
}

/// Waits for a process of the cluster whose command line starts with `text`.
fn process_with(cluster: &Cluster, text: &str) -> Pid {
    let command = |pid: &Pid| std::fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let has = |pid: &Pid| String::from_utf8_lossy(&command(pid)).replace('\0', " ").starts_with(text);
    until("a process", || processes_of(cluster.scratch.path()).into_iter().find(has))
}

#[test]
fn killing_an_executor_fails_its_task_and_kills_its_processes() {
    let cluster = Cluster::local(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("executor"));
    framework.run(|offer| command_task("task", offer, "sleep 1234"));
    let task = process_with(&cluster, "sleep 1234");
    kill(process_with(&cluster, "mesos-executor "), Signal::SIGKILL).expect("failed to kill the executor");
    let last = framework.updates_to_end("task").pop().unwrap();
    let seen = [&last["state"], &last["reason"], &last["source"]];
    assert_eq!(seen, [&json!("TASK_FAILED"), &json!("REASON_EXECUTOR_TERMINATED"), &json!("SOURCE_AGENT")]);
    until("the task's process to exit", || kill(task, None).err());

    let offer = framework.offer();
    framework.launch(&offer, &[executor_task("on own", &offer, "own", "exec sleep 4321")]);
    kill(process_with(&cluster, "sleep 4321"), Signal::SIGKILL).expect("failed to kill the executor");
    let last = framework.updates_to_end("on own").pop().unwrap();
    let seen = [&last["state"], &last["reason"], &last["source"]];
    assert_eq!(seen, [&json!("TASK_FAILED"), &json!("REASON_EXECUTOR_TERMINATED"), &json!("SOURCE_AGENT")]);
    // The exit of a custom executor is also reported to the framework.
    let failure = framework.next_of("FAILURE");
    assert_eq!((&failure["executor_id"]["value"], &failure["status"]), (&json!("own"), &json!(9)));
    framework.run(|offer| command_task("again", offer, "sleep 1000"));
}

/// Running tasks keep running, and tasks that exit during the downtime are reported. An update is resent if
/// its acknowledgement was still in flight.
#[test]
fn killed_agent_recovers_its_tasks_and_updates() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), checkpointing("agent"));
    let go = cluster.scratch.join("go");
    let waiting = format!("while [ ! -e {go} ]; do sleep 0.05; done; touch {go}.seen");
    let first = framework.run(|offer| command_task("living", offer, "sleep 1000"));
    let second = framework.run(|offer| command_task("ending", offer, &waiting));
    cluster.agent_daemon(0).kill();
    cluster.scratch.file("go", "");
    until("the task to exit while the agent is down", || std::fs::metadata(format!("{go}.seen")).ok());
    cluster.restart_agent(0);
    let new =
        framework.updates_to_end("ending").into_iter().filter(|status| status["uuid"] != second["uuid"]);
    let new: Vec<_> = new.collect();
    assert_eq!(new.len(), 1, "{new:?}");
    assert_eq!(new[0]["state"], "TASK_FINISHED");
    assert_eq!(new[0]["agent_id"], first["agent_id"], "the agent kept its id");
    kill(executor_pid(&first), None).expect("the other task's executor is still running");
    framework.kill("living");
    let new = framework.updates_to_end("living").into_iter().filter(|status| status["uuid"] != first["uuid"]);
    assert_eq!(new.map(|status| status["state"].clone()).collect::<Vec<_>>(), ["TASK_KILLED"]);
    let slaves = get_json(cluster.master(), "/state")["slaves"].clone();
    assert_eq!(slaves.as_array().map(Vec::len), Some(1), "{slaves}");
}

/// A restarted agent resends an unacknowledged update with the same UUID.
#[test]
fn unacknowledged_update_survives_an_agent_restart() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), checkpointing("updates"));
    framework.acknowledges = false;
    let offer = framework.offer();
    framework.launch(&offer, &[command_task("task", &offer, "exit 0")]);
    let first = framework.update_of("task");
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    let again = framework.update_of("task");
    assert_eq!((&first["uuid"], &first["state"]), (&again["uuid"], &again["state"]));
    framework.acknowledges = true;
    framework.acknowledge(&again);
    let mut states: Vec<_> = framework
        .updates_to_end("task")
        .iter()
        .map(|status| status["state"].as_str().unwrap().to_owned())
        .collect();
    states.dedup();
    assert_eq!(states.last().map(String::as_str), Some("TASK_FINISHED"), "{states:?}");
}

#[test]
fn task_without_checkpointing_is_lost_with_its_agent() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("not checkpointed"));
    framework.run(|offer| command_task("task", offer, "sleep 1000"));
    cluster.agent_daemon(0).kill();
    let last = framework.updates_to_end("task").pop().unwrap();
    assert_eq!((&last["state"], &last["source"]), (&json!("TASK_LOST"), &json!("SOURCE_MASTER")), "{last}");
    cluster.restart_agent(0);
    cluster.until_agents(1);
    framework.run(|offer| command_task("next", offer, "sleep 1000"));
}

#[test]
fn restarted_master_regains_its_agents_and_frameworks() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), checkpointing("master"));
    let id = framework.id().to_owned();
    framework.run(|offer| command_task("task", offer, "sleep 1000"));
    cluster.restart_master();
    cluster.until_agents(1);
    framework.fail_over();
    assert_eq!(framework.id(), id);
    framework
        .call(json!({ "type": "RECONCILE", "reconcile": { "tasks": [{ "task_id": task_id("task") }] } }));
    // The last update may be resent if its acknowledgement was lost with the master.
    let mut status = framework.update_of("task");
    while status["reason"] != "REASON_RECONCILIATION" {
        assert_eq!(status["state"], "TASK_RUNNING", "{status}");
        status = framework.update_of("task");
    }
    assert_eq!(status["state"], "TASK_RUNNING", "{status}");
    framework.kill("task");
    framework.updates_to("task", "TASK_KILLED");
}

/// Every write acknowledged to an operator or agent survives repeated `kill -9`.
#[test]
fn killed_master_keeps_its_registry() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let quota = json!({ "role": "prod", "guarantee": [{ "name": "cpus", "type": "SCALAR", "scalar": { "value": 1.0 } }] });
    assert_eq!(post_json(cluster.master(), "/quota", &quota).status, 200);
    let weights = json!([{ "role": "prod", "weight": 2.5 }]).to_string();
    let set = request(cluster.master(), "PUT", "/weights", &[], weights.as_bytes());
    assert_eq!(set.status, 200, "{}", set.text());
    let agents = |cluster: &Cluster| {
        let registry = get_json(cluster.master(), "/registrar(1)/registry");
        registry["slaves"]["slaves"][0]["info"]["id"]["value"].clone()
    };
    let agent = agents(&cluster);
    assert!(agent.is_string(), "{agent}");
    for _ in 0..3 {
        cluster.restart_master();
        let quotas = get_json(cluster.master(), "/quota");
        assert_eq!(quotas["infos"][0]["role"], "prod", "{quotas}");
        assert_eq!(get_json(cluster.master(), "/weights"), json!([{ "role": "prod", "weight": 2.5 }]));
        assert_eq!(agents(&cluster), agent);
        let metrics = get_json(cluster.master(), "/metrics/snapshot");
        assert_eq!(metrics["registrar/log/recovered"], 1.0);
        assert_eq!(metrics["registrar/log/ensemble_size"], 1.0);
        cluster.until_agents(1);
    }
}

/// SIGTERM to `mesos local` stops every process that its agents run.
#[test]
fn sigterm_to_a_local_cluster_leaves_no_process() {
    let mut cluster = Cluster::local(2);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("left"));
    for id in ["one", "two", "three"] {
        framework.run(|offer| command_task(id, offer, "trap '' TERM; sleep 1000 & sleep 1000"));
    }
    cluster.daemon().signal(Signal::SIGTERM);
    assert!(cluster.daemon().wait().success(), "{}", cluster.daemon().log());
    let left = processes_of(cluster.scratch.path());
    assert!(left.is_empty(), "{left:?}");
}
