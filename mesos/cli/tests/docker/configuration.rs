//! Tests of Docker container configuration. An engine takes seconds to start, so each test covers several
//! scenarios.

use std::fs;

use mesos_testing::{Access, Registry};
use serde_json::{Value, json};

use super::engine::{Engine, IMAGE};
use super::{UNTIL_GO, cluster, expect_terminal, file, name, read, running, task};
use crate::harness::{Cluster, Executor, Framework, executor_task, get, get_json, launch, mesos, until};
use crate::{gpus, rotation};

#[test]
fn command_tasks_run_with_the_requested_configuration() {
    let Some(engine) = Engine::start() else { return };
    let resources = "--resources=cpus:2;mem:2048;disk(web):64;ports:[31000-31000]";
    let flags = [[resources, "--docker_remove_delay=0secs"], rotation::FLAGS].concat();
    let (cluster, mut framework) = cluster(&engine.socket(), &flags);
    task_gets_its_files_variables_and_user_and_is_removed(&engine, &cluster, &mut framework);
    server_is_health_checked_reachable_and_measured(&engine, &cluster, &mut framework);
    check_that_hangs_makes_the_task_unhealthy(&mut framework);
    oom_is_reported_as_a_memory_limitation(&engine, &cluster, &mut framework);
    rotation::check_task_rotation(&mut framework, json!({ "type": "DOCKER", "docker": { "image": IMAGE } }));
    drop(framework);
    let mut execute = mesos(&cluster.scratch);
    execute.args([
        "execute",
        "--name=e",
        "--containerizer=docker",
        "--no-shell",
        "--command=test -e /.dockerenv",
    ]);
    execute.args([format!("--master={}", cluster.master()), format!("--docker_image={IMAGE}")]);
    let output = execute.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn task_gets_its_files_variables_and_user_and_is_removed(
    engine: &Engine,
    cluster: &Cluster,
    framework: &mut Framework,
) {
    let offer = framework.offer_of(1.0);
    let script = "cd $MESOS_SANDBOX; echo $GREETING $LD_PRELOAD $(id -u) $(cat fetched /host); \
                  echo kept > data/a; cat /kept/a > /part/b; touch /host; exit 3";
    let mut task = task("files", &offer, script);
    task["command"]["user"] = json!("nobody");
    task["command"]["uris"] = json!([{ "value": cluster.scratch.file("fetched", "one ") }]);
    task["command"]["environment"] = json!({ "variables": [{ "name": "LD_PRELOAD", "value": "evil.so" }] });
    task["container"]["docker"]["parameters"] = json!([{ "key": "user", "value": "65534" }]);
    task["container"]["volumes"] = json!([
        { "container_path": "/host", "host_path": cluster.scratch.file("host", "two"), "mode": "RO" },
        { "container_path": "/kept", "host_path": "data", "mode": "RW" },
        { "container_path": "/part", "host_path": "data/part", "mode": "RW" },
    ]);
    let disk = json!({ "persistence": { "id": "v" }, "volume": { "container_path": "data", "mode": "RW" } });
    let volume =
        json!({ "name": "disk", "type": "SCALAR", "scalar": { "value": 8 }, "role": "web", "disk": disk });
    task["resources"].as_array_mut().unwrap().push(volume.clone());
    framework
        .accept(&offer, &[json!({ "type": "CREATE", "create": { "volumes": [volume] } }), launch(&[task])]);
    let status = expect_terminal(framework, "files", "TASK_FAILED", "Container exited with status 3");
    engine.until_removed(&name(&status));
    assert_eq!(read(&file(cluster, framework, &status, "stdout")), "hi evil.so 65534 one two\n");
    let stderr = read(&file(cluster, framework, &status, "stderr"));
    assert!(stderr.contains("/host: Read-only file system"), "{stderr}");
    assert!(
        !stderr.contains("evil.so"),
        "the executor runs as root and must not inherit the task's variables: {stderr}"
    );
    assert_eq!(read(&cluster.scratch.join("agent-0/volumes/roles/web/v/part/b")), "kept\n");
    let runtime = cluster.scratch.join("runtime-0");
    until("the container's mounts to be removed", || {
        (!read("/proc/mounts").contains(&runtime)).then_some(())
    });
}

fn server_is_health_checked_reachable_and_measured(
    engine: &Engine,
    cluster: &Cluster,
    framework: &mut Framework,
) {
    engine.docker("network create --subnet 10.9.0.0/24 own");
    let offer = framework.offer_of(1.0);
    let mut task = task("web", &offer, "trap 'exit 7' USR1; busybox httpd -f -p 80 -h / & wait");
    let ports = json!({ "name": "ports", "type": "RANGES", "ranges": { "range": [{ "begin": 31000, "end": 31000 }] } });
    task["resources"].as_array_mut().unwrap().push(ports);
    let networks =
        json!([{ "name": "own", "ip_addresses": [{ "protocol": "IPv4", "ip_address": "10.9.0.7" }] }]);
    task["container"]["network_infos"] = networks.clone();
    task["container"]["docker"] = json!({
        "image": IMAGE,
        "network": "USER",
        "port_mappings": [{ "host_port": 31000, "container_port": 80 }],
        "parameters": [{ "key": "stop-signal", "value": "SIGUSR1" }],
    });
    task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 600_000_000_000_u64 } });
    task["health_check"] = check(json!({ "type": "HTTP", "http": { "port": 80, "path": "/second" } }));
    task["check"] =
        check(json!({ "type": "COMMAND", "command": { "command": { "value": "cat /second && exit 5" } } }));
    framework.launch(&offer, &[task]);
    let mut status = running(framework, "web");
    assert_eq!(status["container_status"]["network_infos"], networks);
    assert!(status["data"].is_string(), "{status}");
    while status["healthy"] != true || status["check_status"]["command"]["exit_code"] != 5 {
        status = running(framework, "web");
    }
    assert_eq!(get("127.0.0.1:31000", "/second").text(), "two\n");
    let usage = get_json(cluster.agent(0), "/containers")[0]["statistics"].take();
    assert!(
        usage["mem_total_bytes"].as_u64() > Some(0) && usage["net_rx_bytes"].as_u64() > Some(0),
        "{usage}"
    );
    assert_eq!(usage["mem_limit_bytes"], 64 << 20);
    framework.kill("web");
    expect_terminal(framework, "web", "TASK_KILLED", "status 7");
}

fn check(mut check: Value) -> Value {
    check["delay_seconds"] = json!(0);
    check["interval_seconds"] = json!(0.2);
    check
}

fn check_that_hangs_makes_the_task_unhealthy(framework: &mut Framework) {
    let offer = framework.offer_of(1.0);
    let mut task = task("sick", &offer, "sleep 600");
    task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 0 } });
    // The second check succeeds only if the first one is still running.
    let script = "kill -0 $(cat /pid) && exit; echo $$ > /pid; sleep 600";
    task["health_check"] = check(json!({
        "type": "COMMAND",
        "command": { "value": script },
        "timeout_seconds": 0.2,
        "grace_period_seconds": 0,
        "consecutive_failures": 2,
    }));
    framework.launch(&offer, &[task]);
    assert_eq!(expect_terminal(framework, "sick", "TASK_KILLED", "status 137")["healthy"], false);
}

fn oom_is_reported_as_a_memory_limitation(engine: &Engine, cluster: &Cluster, framework: &mut Framework) {
    let script = format!("busybox dd if=/dev/zero of=/dev/null bs=500M count=1; {UNTIL_GO}; exit 1");
    let status = framework.run(|offer| task("hog", offer, &script));
    // The engine can miss the OOM event if the container exits at the same moment.
    until("the engine to report the OOM event", || {
        engine.docker("events --since 1 --until 0s").contains(" oom ").then_some(())
    });
    fs::write(file(cluster, framework, &status, "go"), "").unwrap();
    let status = expect_terminal(framework, "hog", "TASK_FAILED", "Memory limit exceeded: Requested: 64MB");
    assert_eq!(status["reason"], "REASON_CONTAINER_LIMITATION_MEMORY");
}

#[test]
fn images_are_pulled_with_credentials_and_executors_are_resized_for_their_tasks() {
    let Some(engine) = Engine::start() else { return };
    let Some(registry) = Registry::start(Access { tls: false, password: true }) else { return };
    registry.push(&engine.image, "private:1", "v2s2");
    let login =
        |password| json!({ "auths": { registry.host(): { "username": "mesos", "password": password } } });
    let flags = [&format!("--docker_config={}", login("secret")), "--cgroups_enable_cfs"];
    let (cluster, mut framework) = cluster(&engine.socket(), &flags);
    let wrong = json!([{ "value": cluster.scratch.file(".dockercfg", &login("wrong").to_string()) }]);
    for (id, uris, force, state, words) in [
        ("pulled", &json!([]), false, "TASK_FINISHED", "status 0"),
        ("cached", &wrong, false, "TASK_FINISHED", "status 0"),
        ("forced", &wrong, true, "TASK_FAILED", "unauthorized"),
    ] {
        let offer = framework.offer_of(1.0);
        let mut task = task(id, &offer, "");
        task["command"] = json!({ "shell": false, "uris": uris });
        task["container"]["docker"] =
            json!({ "image": registry.host() + "/private:1", "force_pull_image": force });
        framework.launch(&offer, &[task]);
        expect_terminal(&mut framework, id, state, words);
    }
    executor_is_resized_and_its_exit_status_is_reported(&engine, &cluster, &mut framework);
}

fn executor_is_resized_and_its_exit_status_is_reported(
    engine: &Engine,
    cluster: &Cluster,
    framework: &mut Framework,
) {
    let launch = |framework: &mut Framework, id, mem| {
        let offer = framework.offer_of(1.0);
        let mut task =
            executor_task(id, &offer, "own", &format!("echo $MESOS_EXECUTOR_ID; {UNTIL_GO}; exit 4"));
        task["resources"][1]["scalar"]["value"] = json!(mem);
        task["executor"]["container"] =
            json!({ "type": "DOCKER", "docker": { "image": IMAGE, "network": "BRIDGE" } });
        framework.launch(&offer, &[task]);
        json!({ "agent_id": offer["agent_id"], "executor_id": { "value": "own" } })
    };
    let whose = launch(framework, "small", 32);
    until("the executor to run", || {
        (read(&file(cluster, framework, &whose, "stdout")) == "own\n").then_some(())
    });
    let mut executor = Executor::subscribe(cluster.agent(0), &framework.id, "own");
    executor.next_of("LAUNCH");
    launch(framework, "large", 448);
    executor.next_of("LAUNCH");
    executor.update("large", "TASK_RUNNING");
    let status = running(framework, "large");
    assert_eq!(status["container_status"]["network_infos"][0]["name"], "bridge");
    let limits = || {
        let host = &engine.inspect(&name(&status))["HostConfig"];
        ["Memory", "MemoryReservation", "CpuQuota"].map(|name| host[name].as_u64().unwrap())
    };
    assert_eq!(limits(), [512 << 20, 512 << 20, 30_000]);
    executor.update("large", "TASK_FINISHED");
    until("the limits to decrease", || (limits() == [512 << 20, 64 << 20, 20_000]).then_some(()));
    fs::write(file(cluster, framework, &whose, "go"), "").unwrap();
    assert_eq!(framework.next_of("FAILURE")["status"], 4 << 8);
}

#[test]
fn containers_of_both_types_draw_from_the_same_gpus_and_parameters_replace_limits() {
    let Some(host) = gpus::Host::new() else { return };
    let Some(engine) = Engine::start() else { return };
    let spec = read(&host.0.join("cdi/nvidia.yaml"));
    host.describe(spec.split("    hooks:").next().unwrap());
    let [isolation, directories] = host.flags();
    let isolation = isolation.replace("docker/runtime,", "");
    let (mut cluster, other) = cluster(&engine.socket(), &[&isolation, &directories, "--cgroups_enable_cfs"]);
    drop(other);
    let mut framework = gpus::subscribe(&cluster);
    let offer = framework.offer();
    let script = "cd $MESOS_SANDBOX; echo /dev/nvidia* $GREETING $(cat /usr/lib/libcuda*) >part; busybox mv part out; exec sleep 1000";
    let mut first = gpus::with_gpu(task("first", &offer, script));
    first["container"]["docker"]["parameters"] = json!([{ "key": "cpus", "value": "1" }]);
    framework.launch(&offer, &[first]);
    assert_eq!(gpus::output(&cluster, "first"), "/dev/nvidia-uvm /dev/nvidia1 /dev/nvidiactl cdi driver\n");

    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    let node = host.0.join("dev/nvidia1");
    let script = format!("cat {node} 2>&1 | grep -o 'not permitted' >part; mv part out");
    framework.run(|offer| gpus::with_gpu(crate::harness::command_task("second", offer, &script)));
    assert_eq!(gpus::output(&cluster, "second"), "not permitted\n");
}
