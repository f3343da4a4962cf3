//! Tests in which an agent, executor or engine crashes or hangs.

use std::fs;
use std::os::unix::net::UnixListener;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use super::engine::{Engine, IMAGE};
use super::{UNTIL_GO, cluster, expect_terminal, file, name, read, running, task};
use crate::harness::{Scratch, command_task, executor_task, get_json, post_json, until};

fn pid(number: &Value) -> Pid {
    Pid::from_raw(number.as_i64().unwrap().try_into().unwrap())
}

#[test]
fn tasks_survive_an_agent_crash_and_orphans_are_removed() {
    let Some(engine) = Engine::start() else { return };
    let flags = [
        "--executor_reregistration_timeout=5secs",
        "--isolation=cgroups/cpu,cgroups/mem,namespaces/pid,filesystem/linux",
    ];
    let (mut cluster, mut framework) = cluster(&engine.socket(), &flags);
    let (offer, ids) = (framework.offer_of(1.0), ["stays", "ends", "bereft"]);
    framework.launch(&offer, &ids.map(|id| task(id, &offer, &format!("{UNTIL_GO}; echo done; exit 6"))));
    let [stays, ending, orphaned] = ids.map(|id| running(&mut framework, id));

    cluster.agent_daemon(0).kill();
    fs::write(file(&cluster, &framework, &ending, "go"), "").unwrap();
    until("output without an agent", || {
        (read(&file(&cluster, &framework, &ending, "stdout")) == "done\n").then_some(())
    });
    kill(pid(&orphaned["container_status"]["executor_pid"]), Signal::SIGKILL).unwrap();
    for (name, agent) in [("mesos-foreign", "other"), ("mesos-orphan", "agent-0")] {
        let label = format!("org.apache.mesos.work_dir={}", cluster.scratch.join(agent));
        engine.docker(&format!(
            "run -d --net host --name {name} --label {label} --entrypoint sleep {IMAGE} 600"
        ));
    }
    cluster.restart_agent(0);

    expect_terminal(&mut framework, "ends", "TASK_FAILED", "status 6");
    framework.updates_to_end("bereft");
    assert_eq!(engine.inspect(&name(&orphaned))["State"]["Running"], false);
    engine.until_removed("mesos-orphan");
    assert_eq!(engine.inspect("mesos-foreign")["State"]["Running"], true);

    // A nested container would run next to the executor, directly on the host.
    let id = json!({ "value": "inner", "parent": stays["container_status"]["container_id"] });
    let nested = json!({ "container_id": id, "command": { "value": "true" } });
    let call = json!({ "type": "LAUNCH_NESTED_CONTAINER", "launch_nested_container": nested });
    let response = post_json(cluster.agent(0), "/api/v1", &call);
    assert!(response.text().contains("do not support nested containers"), "{response:?}");

    fs::write(file(&cluster, &framework, &stays, "go"), "").unwrap();
    expect_terminal(&mut framework, "stays", "TASK_FAILED", "status 6");
}

#[test]
fn task_survives_an_engine_restart_and_can_be_killed_while_the_engine_hangs() {
    let Some(mut engine) = Engine::start() else { return };
    let (cluster, mut framework) = cluster(&engine.socket(), &[]);
    let script = format!("{UNTIL_GO}; while sleep 0.05; do echo still; done");
    let status = framework.run(|offer| {
        let mut task = task("t", offer, &script);
        task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 0 } });
        task
    });
    engine.restart();
    fs::write(file(&cluster, &framework, &status, "go"), "").unwrap();
    until("output to resume", || read(&file(&cluster, &framework, &status, "stdout")).find("still"));

    let process = pid(&engine.inspect(&name(&status))["State"]["Pid"]);
    engine.daemon.signal(Signal::SIGSTOP);
    framework.kill("t");
    until("the container to be gone", || kill(process, None).err());
    engine.daemon.signal(Signal::SIGCONT);
    expect_terminal(&mut framework, "t", "TASK_KILLED", "status 137");
}

#[test]
fn unresponsive_engine_blocks_only_docker_containers() {
    let scratch = Scratch::new();
    let silent = UnixListener::bind(scratch.join("socket")).unwrap();
    let (mut cluster, mut framework) = cluster(&scratch.join("socket"), &["--docker_timeout=200ms"]);
    let offer = framework.offer_of(1.0);
    let [command, mut pulling, mut odd] = ["command", "pulling", "odd"].map(|id| task(id, &offer, "true"));
    pulling["container"]["docker"]["force_pull_image"] = json!(true);
    odd["container"]["docker"]["parameters"] = json!([{ "key": "detach", "value": "" }]);
    let mut custom = executor_task("custom", &offer, "own", "true");
    custom["executor"]["container"] = command["container"].clone();
    framework.launch(&offer, &[command, pulling, odd, custom, command_task("plain", &offer, "true")]);

    expect_terminal(&mut framework, "plain", "TASK_FINISHED", "Command exited");
    for (id, words) in
        [("command", "no response within 200ms"), ("custom", "no response within 200ms"), ("odd", "'detach'")]
    {
        assert_eq!(
            expect_terminal(&mut framework, id, "TASK_FAILED", words)["reason"],
            "REASON_CONTAINER_LAUNCH_FAILED"
        );
    }
    framework.updates_to("pulling", "TASK_STARTING");
    assert!(get_json(cluster.agent(0), "/containers").to_string().contains("pulling"));
    framework.kill("pulling");
    expect_terminal(&mut framework, "pulling", "TASK_KILLED", "being pulled");
    until("all containers to be gone", || {
        (get_json(cluster.agent(0), "/containers") == json!([])).then_some(())
    });

    // With no engine at all, the flag is rejected.
    drop(silent);
    cluster.agent_daemon(0).kill();
    cluster.configure_agent(0, &["--docker_timeout=1mins"]);
    cluster.restart_agent(0);
    assert!(!cluster.agent_daemon(0).wait().success());
    assert!(cluster.agent_daemon(0).log().contains("invalid flag --docker_socket"));
}
