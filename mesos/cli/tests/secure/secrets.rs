//! A marker in every place that takes a secret appears nowhere else.

use std::process::Command;

use base64::prelude::{BASE64_STANDARD, Engine};
use mesos_api::v1;
use mesos_testing::{ZooKeeper, free_port};
use serde_json::{Value, json};

use super::fixture::{ADMIN, Secure, names};
use super::tasks::task;
use crate::harness::{Daemon, finish};

const MARKER: &str = "PlantedSecretMarker42";

fn login() -> Value {
    json!({ "auths": { "registry.example": { "username": "ann", "password": MARKER } } })
}

/// Returns the marker in each form that a daemon could print.
fn forms() -> [String; 4] {
    let bytes = format!("{:?}", MARKER.as_bytes()).replace(['[', ']'], "");
    [
        MARKER.to_owned(),
        BASE64_STANDARD.encode(MARKER),
        BASE64_STANDARD.encode(login().to_string())[..80].to_owned(),
        bytes,
    ]
}

fn secret(value: &str) -> Value {
    json!({ "type": "VALUE", "value": { "data": BASE64_STANDARD.encode(value) } })
}

fn secret_volume() -> Value {
    json!({ "type": "MESOS", "volumes": [{ "container_path": "s", "mode": "RO", "source": { "type": "SECRET", "secret": secret(MARKER) } }] })
}

/// Writes a private file, and returns a flag that refers to it.
fn flag(secure: &Secure, name: &str, value: impl ToString) -> String {
    let path = secure.scratch.join(&format!("{name}.flag"));
    stout::fs::write_atomic(&path, value.to_string().as_bytes()).unwrap();
    format!("--{name}=file://{path}")
}

fn start(secure: &mut Secure, zookeeper: &ZooKeeper) {
    let url = zookeeper.url("/secrets").replace("zk://", &format!("zk://ann:{MARKER}@"));
    let module = json!({ "name": "unused", "parameters": [{ "key": "command", "value": "true" }, { "key": "token", "value": MARKER }] });
    let modules = flag(secure, "modules", json!({ "libraries": [{ "modules": [module] }] }));
    let credential = format!("ann {MARKER}");
    secure.add_master(
        "127.0.0.1",
        &[
            &flag(secure, "zk", &url),
            &flag(secure, "credentials", &credential),
            &modules,
            "--quorum=1",
            "--log_requests",
        ],
    );
    let flags = [
        flag(secure, "credential", &credential),
        flag(secure, "http_credentials", &credential),
        flag(secure, "jwt_secret_key", MARKER),
        flag(secure, "docker_config", login()),
        flag(secure, "default_container_info", secret_volume()),
        modules,
        format!("--docker_store_dir={}", secure.scratch.join("store")),
        "--image_providers=docker".to_owned(),
        "--log_requests".to_owned(),
    ];
    let master = flag(secure, "master", &url).replace("--master=", "");
    secure.add_agent("127.0.0.1", &master, &flags.each_ref().map(String::as_str));
    secure.until_agents(1);
}

/// Returns tasks that fail, because errors tend to quote their input.
fn failing_tasks() -> [Value; 3] {
    let closed = format!("127.0.0.1:{}", free_port());
    let mut fetching = task("true", json!({}));
    fetching["command"]["uris"] = json!([{ "value": format!("http://ann:{MARKER}@{closed}/file") }]);
    let credential = json!({ "principal": "ann", "secret": MARKER });
    let docker = json!({ "name": format!("{closed}/app"), "config": secret(&login().to_string()), "credential": credential });
    let provisioning = json!({
        "volume_id": "v",
        "volume_capability": { "mount": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } },
        "node_stage_secrets": { "key": secret(MARKER) },
        "node_publish_secrets": { "key": secret(MARKER) },
    });
    let source = json!({ "type": "CSI_VOLUME", "csi_volume": { "plugin_name": "p", "static_provisioning": provisioning } });
    [
        fetching,
        task("true", json!({ "mesos": { "image": { "type": "DOCKER", "docker": docker } } })),
        task("true", json!({ "volumes": [{ "container_path": "v", "mode": "RW", "source": source }] })),
    ]
}

/// Returns the response of every route and of every call that reads.
fn responses(secure: &Secure) -> Vec<(String, String)> {
    let (admin, mut all) = (secure.client(Some(ADMIN)), Vec::new());
    for (node, calls) in [
        (&secure.masters[0], names(v1::master::call::Type::as_str_name)),
        (&secure.agents[0], names(v1::agent::call::Type::as_str_name)),
    ] {
        for name in ["ann", "unknown"] {
            all.push(("a login".to_owned(), secure.login(name, MARKER).get(node, "/flags").1));
        }
        all.extend(admin.routes(node).into_iter().map(|path| (path.clone(), admin.get(node, &path).1)));
        for call in calls.into_iter().filter(|call| call.starts_with("GET_")) {
            all.push((call.to_owned(), admin.post(node, "/api/v1", &json!({ "type": call }).to_string()).1));
        }
    }
    all
}

#[test]
fn planted_secrets_appear_in_no_output_process_list_or_public_file() {
    let (Some(zookeeper), Some(mut secure)) = (ZooKeeper::shared(), Secure::init("")) else { return };
    start(&mut secure, &zookeeper);
    for node in [&secure.masters[0], &secure.agents[0]] {
        assert_eq!(secure.client(Some(ADMIN)).post(node, "/logging/toggle?level=3&duration=1hrs", "").0, 200);
    }
    let mut events = Daemon::spawn(&secure.scratch, "events", secure.command("events --json", &[]));
    events.until_printed("the subscription", |output| output.find("SUBSCRIBED"));
    let mut outputs = Vec::new();
    for task in failing_tasks() {
        let finished = secure.run("execute --checkpoint", &[&flag(&secure, "task", task)]);
        assert!(finished.stdout.contains("TASK_FAILED"), "{finished:?}");
        outputs.push(("a status".to_owned(), finished.stdout + &finished.stderr));
    }
    let mut running = task(r#"test "$(cat s)" = "${S:?}" && sleep 1000"#, secret_volume());
    running["command"]["environment"] =
        json!({ "variables": [{ "name": "S", "type": "SECRET", "secret": secret(MARKER) }] });
    let mut framework = Daemon::spawn(
        &secure.scratch,
        "task",
        secure.command("execute --checkpoint", &[&flag(&secure, "task", running)]),
    );
    events.until_printed("the task", |output| output.find("TASK_RUNNING"));
    outputs.extend(responses(&secure));
    let shell = |script: &str| {
        finish(Command::new("sh").args(["-c", script]).current_dir(secure.scratch.path())).stdout
    };
    outputs.push(("the process list".to_owned(), shell("cat /proc/[0-9]*/cmdline")));
    // The logs, events and sandboxes count whatever their modes are.
    for path in shell("find . -type d ! -perm -o=x -prune -o -type f -perm -o=r -print; find . -name 'std???'; ls *.log *.out").lines() {
        outputs.push((path.to_owned(), String::from_utf8_lossy(&std::fs::read(secure.scratch.join(path)).unwrap_or_default()).into_owned()));
    }
    outputs.retain(|(_, text)| forms().iter().any(|form| text.contains(form)));
    assert_eq!(Vec::from_iter(outputs.iter().map(|(place, _)| place)), [""; 0]);
    assert!(framework.is_running(), "{}", framework.output());
}
