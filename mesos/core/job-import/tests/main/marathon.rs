//! The conversion of apps.

use mesos_job_import::convert;
use serde_json::{Value, json};

use crate::{APP, GROUP, fields, file, job};

/// Asserts the value of one key, and the omissions, of an app with the fields in `extra`.
#[track_caller]
fn check(extra: Value, key: &str, expected: Value, omitted: &[&str]) {
    let mut app = json!({ "id": "web", "cmd": "serve" });
    app.as_object_mut().unwrap().extend(extra.as_object().unwrap().clone());
    let job = job(&app);
    assert_eq!(file(&job)[key], expected);
    assert_eq!(fields(&job.omitted), omitted);
}

#[test]
fn api_response_becomes_the_sample_file() {
    let import = convert(APP).unwrap();
    assert_eq!(import.jobs[0].toml, include_str!("../samples/shop-storefront.toml"));
}

#[test]
fn group_ids_are_resolved() {
    let import = convert(GROUP).unwrap();
    let origins: Vec<_> = import.jobs.iter().map(|job| job.origin.as_str()).collect();
    assert_eq!(origins, ["/prod/data/postgres", "/prod/web/api"]);
    assert_eq!(fields(&import.omitted), ["groups[1].dependencies"]);
}

#[test]
fn persistent_volume_is_mounted_in_the_image_and_gets_a_role() {
    let job = &convert(GROUP).unwrap().jobs[0];
    let file = file(job);
    assert_eq!(file["volumes"], json!([{ "path": "/var/lib/postgresql/data", "size": "10GB" }]));
    assert_eq!(file["role"], "prod-data-postgres");
    assert_eq!(file["update"]["min_healthy"], 0);
    assert!(fields(&job.omitted).contains(&"role"));
}

#[test]
fn defaults_of_marathon_are_written() {
    check(json!({}), "resources", json!({ "cpus": 1.0, "mem": "128MB" }), &[]);
    check(json!({}), "ports", json!({ "default": 0 }), &[]);
    let variables = json!({
        "HOST": "${MESOS_JOB_IP}",
        "MARATHON_APP_ID": "/web",
        "MARATHON_APP_LABELS": "",
        "MARATHON_APP_RESOURCE_CPUS": "1.0",
        "MARATHON_APP_RESOURCE_DISK": "0.0",
        "MARATHON_APP_RESOURCE_GPUS": "0",
        "MARATHON_APP_RESOURCE_MEM": "128.0",
        "MARATHON_APP_VERSION": "1970-01-01T00:00:00.000Z",
    });
    check(json!({ "portDefinitions": [] }), "env", variables, &[]);
    check(json!({}), "edition", json!(2), &[]);
}

#[test]
fn docker_options_become_keys() {
    for (option, value, key) in [
        ("user", "999:999", "image_user"),
        ("workdir", "/srv", "working_dir"),
        ("stop-signal", "SIGINT", "stop_signal"),
    ] {
        let docker = json!({ "image": "a", "parameters": [{ "key": option, "value": value }] });
        check(json!({ "container": { "type": "DOCKER", "docker": docker } }), key, json!(value), &[]);
    }
    let container = json!({ "type": "DOCKER", "docker": { "image": "a" } });
    check(json!({ "container": container, "user": "ann" }), "image_user", json!(true), &["user"]);
}

#[test]
fn slow_start_does_not_fail_an_update() {
    let health = json!({ "protocol": "MESOS_HTTP", "gracePeriodSeconds": 900, "intervalSeconds": 20, "maxConsecutiveFailures": 3 });
    check(json!({ "healthChecks": [health] }), "update", json!({ "timeout": "21m" }), &[]);
}

#[test]
fn upgrade_without_extra_capacity_stops_first() {
    let strategy = json!({ "minimumHealthCapacity": 0, "maximumOverCapacity": 0 });
    let update = json!({ "min_healthy": 0, "parallel": 1, "stop_first": true });
    check(
        json!({ "upgradeStrategy": strategy }),
        "update",
        update,
        &["upgradeStrategy.minimumHealthCapacity"],
    );
}

#[test]
fn old_dns_names_are_listed_with_their_replacement() {
    let job =
        job(&json!({ "id": "a", "cmd": "a", "env": { "URL": "pg://me:secret@db.marathon.mesos:5432" } }));
    let header: Vec<_> = job.toml.lines().filter(|line| line.contains("no longer resolves")).collect();
    assert_eq!(header, ["#   env: the name db.marathon.mesos no longer resolves; use db.jobs.mesos"]);
}

#[test]
fn invalid_app_does_not_cost_the_others() {
    let apps = json!([{ "id": "bad", "cmd": "a", "instances": "many" }, { "id": "good", "cmd": "a" }]);
    let import = convert(&apps.to_string()).unwrap();
    assert_eq!((import.jobs[0].origin.as_str(), import.rejected[0].0.as_str()), ("/good", "/bad"));
}

#[test]
fn values_outside_the_allowed_range_are_changed_and_listed() {
    let resources = json!({ "cpus": 0.01, "mem": "1MB" });
    check(json!({ "cpus": 0.001, "mem": 0 }), "resources", resources, &["cpus", "mem"]);
    let restart = json!({ "delay": "10m", "max_delay": "10m" });
    check(json!({ "backoffSeconds": 600 }), "restart", restart, &["maxLaunchDelaySeconds"]);
}

#[test]
fn host_ports_are_fixed_only_if_required() {
    check(json!({ "ports": [80] }), "ports", json!({ "port0": 0 }), &["ports[0]"]);
    let ports = json!({ "port0": 80, "port1": 0 });
    check(json!({ "ports": [80, 80], "requirePorts": true }), "ports", ports, &["ports[1]"]);
}

#[test]
fn variables_that_a_job_rejects_are_listed() {
    let env = json!({ "a.b": "1", "MESOS_JOB_X": "1", "PORT_DEFAULT": "1", "PORT": "80" });
    let job = job(&json!({ "id": "web", "cmd": "serve", "env": env }));
    assert_eq!(fields(&job.omitted), [r#"env["a.b"]"#, "env.MESOS_JOB_X", "env.PORT_DEFAULT"]);
    assert_eq!(file(&job)["env"]["PORT"], "80");
}

#[test]
fn health_check_that_never_kills_becomes_a_readiness_check() {
    let checks = json!([{ "protocol": "MESOS_HTTP", "path": "a b", "maxConsecutiveFailures": 0 }]);
    let expected = json!({ "port": "default", "path": "/a%20b", "interval": "1m", "timeout": "20s" });
    let omitted = ["healthChecks[0].maxConsecutiveFailures"];
    check(json!({ "healthChecks": checks }), "readiness", expected, &omitted);
}

#[test]
fn omitted_secrets_appear_nowhere() {
    let docker = json!({
        "image": "web",
        "credential": { "principal": "me", "secret": "hunter2" },
        "parameters": [{ "key": "env", "value": "A=hunter2" }],
    });
    let app = json!({ "id": "web", "cmd": "serve", "env": { "a.b": "hunter2" }, "container": { "docker": docker } });
    assert!(!format!("{:?}", job(&app)).contains("hunter2"));
}
