//! Tests of checks and health checks, for command tasks and task groups.

use std::fs;
use std::path::Path;

use mesos_testing::Lan;
use serde_json::{Value, json};

use crate::harness::{
    Cluster, Framework, command_task, executor_resources, framework_info, launch, launch_group,
};

const CNI_PLUGINS: &str = "/usr/lib/cni";

/// IDs of the two tasks in each test.
const ALONE: &str = "alone";
const GROUPED: &str = "grouped";

/// Returns a check with no initial delay and a short interval.
fn fast_check(kind: &str, what: Value) -> Value {
    json!({ "type": kind, kind.to_lowercase(): what, "delay_seconds": 0.0, "interval_seconds": 0.1 })
}

/// Launches `command` with the extra `fields` twice: as a command task and in a task group.
fn launch_both(cluster: &Cluster, command: &str, fields: &Value) -> Framework {
    let mut info = framework_info("checks");
    info["checkpoint"] = json!(true);
    let mut framework = Framework::subscribe(cluster.master(), info);
    let offer = framework.offer();
    let [alone, mut grouped] = [ALONE, GROUPED].map(|id| {
        let mut task = command_task(id, &offer, command);
        task.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        task
    });
    let container = grouped.as_object_mut().unwrap().remove("container");
    let mut group = launch_group(&framework.id, "group", executor_resources(), &[grouped]);
    if let Some(container) = container {
        group["launch_group"]["executor"]["container"] = container;
    }
    framework.accept(&offer, &[launch(&[alone]), group]);
    framework
}

/// Returns each task's first update that matches. Panics if a task terminates first.
#[track_caller]
fn wait_for_both(framework: &mut Framework, is_it: impl Fn(&Value) -> bool) -> [Value; 2] {
    [ALONE, GROUPED].map(|id| {
        loop {
            let status = framework.updates_to(id, "TASK_RUNNING").pop().unwrap();
            if is_it(&status) {
                break status;
            }
        }
    })
}

#[test]
fn checks_resume_after_an_agent_restart_and_the_downtime_is_not_a_failure() {
    let mut cluster = Cluster::separate(1, &[], &["--executor_reregistration_timeout=15secs"]);
    let [ready, ill] = ["ready", "ill"].map(|name| cluster.scratch.join(name));
    let check = fast_check("COMMAND", json!({ "command": { "value": format!("test -e {ready}") } }));
    let mut health = fast_check("COMMAND", json!({ "value": format!("test ! -e {ill}") }));
    health["consecutive_failures"] = json!(1);
    let mut framework =
        launch_both(&cluster, "exec sleep 600", &json!({ "check": check, "health_check": health }));
    for first in wait_for_both(&mut framework, |_| true) {
        assert_eq!(first["check_status"], json!({ "type": "COMMAND", "command": {} }));
    }
    let is_healthy_with = |code: i32| {
        move |status: &Value| {
            status["healthy"] == true && status["check_status"]["command"]["exit_code"] == code
        }
    };
    wait_for_both(&mut framework, is_healthy_with(1));

    cluster.agent_daemon(0).kill();
    fs::write(ready, "").unwrap();
    cluster.restart_agent(0);
    for status in wait_for_both(&mut framework, is_healthy_with(0)) {
        assert_eq!(status["reason"], "REASON_TASK_CHECK_STATUS_UPDATED");
    }
    fs::write(ill, "").unwrap();
    for id in [ALONE, GROUPED] {
        assert_eq!(framework.updates_to(id, "TASK_KILLED").pop().unwrap()["healthy"], false);
    }
}

#[test]
fn health_check_timeout_counts_as_a_failure() {
    let cluster = Cluster::local(1);
    let mut health = fast_check("COMMAND", json!({ "value": "sleep 600" }));
    health["timeout_seconds"] = json!(0.1);
    health["grace_period_seconds"] = json!(0.0);
    let mut framework = launch_both(&cluster, "exec sleep 600", &json!({ "health_check": health }));
    for id in [ALONE, GROUPED] {
        let mut statuses = framework.updates_to(id, "TASK_KILLED");
        statuses.retain(|status| status["message"] == "The health check timed out");
        statuses.dedup_by_key(|status| status["uuid"].clone());
        assert_eq!(statuses.len(), 3, "{statuses:?}");
    }
}

#[test]
fn https_and_tcp_reach_the_loopback_of_a_container_with_its_own_network() {
    if !Path::new(CNI_PLUGINS).join("ptp").exists() {
        return mesos_testing::skip(
            "the CNI plugins are missing; install Debian's 'containernetworking-plugins'",
        );
    }
    let Some(lan) = Lan::new(0) else { return };
    let mut cluster = Cluster::separate(0, &[], &[]);
    let scratch = &cluster.scratch;
    let addresses = json!({
        "type": "host-local",
        "subnet": "10.78.0.0/24",
        "routes": [{ "dst": "0.0.0.0/0" }],
        "dataDir": scratch.join("addresses"),
    });
    let network = json!({ "name": "wire", "cniVersion": "0.4.0", "type": "ptp", "ipam": addresses });
    fs::create_dir(scratch.join("networks")).unwrap();
    scratch.file("networks/wire.conf", &network.to_string());
    mesos_testing::make_certificate(scratch.path());
    // Both tasks use the same port, which only works in separate networks.
    let server = "openssl s_server -www -cert ca.crt -key key.pem -accept 127.0.0.1:443";
    let command = format!("cd {} && exec {server}", scratch.path().display());
    cluster.add_agent(&[
        "--isolation=filesystem/linux,network/cni",
        &format!("--ip={}", Lan::ip(lan.hub())),
        &format!("--cgroups_root={}", scratch.cgroups_root()),
        &format!("--network_cni_config_dir={}", scratch.join("networks")),
        &format!("--network_cni_plugins_dir={CNI_PLUGINS}"),
    ]);
    let mut fields = json!({
        "container": { "type": "MESOS", "network_infos": [{ "name": "wire" }] },
        "check": fast_check("TCP", json!({ "port": 443 })),
        "health_check": fast_check("HTTP", json!({ "scheme": "https", "port": 443 })),
    });
    fields["health_check"]["grace_period_seconds"] = json!(50.0);
    let mut framework = launch_both(&cluster, &command, &fields);
    wait_for_both(&mut framework, |status| {
        status["healthy"] == true && status["check_status"]["tcp"]["succeeded"] == true
    });
    framework.teardown();
    cluster.until_no_containers(0);
}
