//! Executors do their own work and nothing else, and nothing that a task directs gets an owner's trust.

pub(super) mod relay;

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Read};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};

use mesos_api::internal::{RegisterExecutorMessage, StatusUpdate, StatusUpdateMessage};
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_api::{Message, protobuf};
use mesos_auth::Role;
use mesos_daemon::security::gate::{self, Stage};
use mesos_testing::Lan;
use relay::{Relay, network};
use serde_json::{Value, json};

use super::walk::{join_flag, token_file};
use crate::harness::{
    Cluster, Daemon, Executor, Framework, command_task, executor_resources, executor_task, finish,
    framework_info, get, get_json, launch_group, mesos, post_json, request, until,
};

const LOOPBACK: &str = "127.0.0.1";
const LITTLE_ISOLATION: &str = "--isolation=posix/cpu,posix/mem";

/// Subscribes an owner's framework whose tasks run as `user`.
pub(super) fn framework_of(cluster: &Cluster, user: &str) -> Framework {
    let mut info = framework_info("test");
    info["user"] = user.into();
    info["checkpoint"] = true.into();
    Framework::subscribe(cluster.master(), info)
}

/// Runs a relay as the custom executor `name`, with one task of that name.
fn start_executor(framework: &mut Framework, name: &str, relay: &Relay) {
    let offer = framework.offer_of(0.3);
    framework.launch(&offer, &[executor_task(name, &offer, name, &relay.command)]);
    relay.wait();
}

fn container_of(cluster: &Cluster, executor: &str) -> Value {
    let containers = get_json(cluster.agent(0), "/containers");
    let found = containers.as_array().unwrap().iter().find(|it| it["executor_id"] == executor);
    json!({ "value": found.unwrap()["container_id"] })
}

fn launch_nested(agent: &str, parent: &Value, name: &str, user: &str) -> u16 {
    let container_id = json!({ "parent": parent, "value": name });
    let launch = json!({ "container_id": container_id, "command": { "value": "true", "user": user } });
    post_json(
        agent,
        "/api/v1",
        &json!({ "type": "LAUNCH_NESTED_CONTAINER", "launch_nested_container": launch }),
    )
    .status
}

fn subscription_status(agent: &str, framework: &Framework, executor: &str) -> u16 {
    let call = json!({
        "type": "SUBSCRIBE", "subscribe": {}, "framework_id": framework.id, "executor_id": { "value": executor },
    });
    post_json(agent, "/api/v1/executor", &call).status
}

/// Returns a command prefix that moves to the other machine's network, and the process that holds it.
fn in_other_network(lan: &Lan, cluster: &Cluster) -> (String, Daemon) {
    let mut sleep = Command::new("sleep");
    sleep.arg("1000").current_dir(cluster.scratch.path());
    let holder = lan.on(0, || Daemon::spawn(&cluster.scratch, "holder", sleep));
    (format!("nsenter --net=/proc/{}/ns/net", holder.pid()), holder)
}

fn agent_on_hub(lan: &Lan, cluster: &Cluster) -> String {
    cluster.agent(0).replace(LOOPBACK, &Lan::ip(lan.hub()).to_string())
}

#[test]
fn http_executor_without_a_token_does_only_its_own_work() {
    let Some(_lan) = network() else { return };
    for launcher in ["--launcher=linux", "--launcher=posix"] {
        let flags = [launcher, "--http_executor_domain_sockets", LITTLE_ISOLATION];
        let cluster = Cluster::separate(1, &[], &flags);
        let socket = cluster.scratch.join("runtime-0/sockets/agent.sock");
        let mut framework = framework_of(&cluster, "nobody");
        let [own, other] = ["own", "other"].map(|name| {
            let relay = Relay::new(&cluster.scratch, LOOPBACK, &[cluster.agent(0), &socket]);
            start_executor(&mut framework, name, &relay);
            relay.addresses
        });
        for address in &other {
            assert_eq!(subscription_status(address, &framework, "own"), 403, "{launcher}");
        }
        let mut executor = Executor::subscribe(&own[1], &framework.id, "own");
        executor.next_of("LAUNCH");
        executor.update("own", "TASK_RUNNING");
        framework.updates_to("own", "TASK_RUNNING");
        Executor::subscribe(&own[0], &framework.id, "own");

        let container = container_of(&cluster, "own");
        assert_eq!(launch_nested(&own[0], &container, "allowed", "nobody"), 200);
        assert_eq!(launch_nested(&own[0], &container, "as-root", "root"), 403);
        assert_eq!(launch_nested(&other[0], &container, "foreign", "nobody"), 403);
        assert_eq!(post_json(&own[0], "/api/v1", &json!({ "type": "GET_STATE" })).status, 403);
        assert_eq!(get(&own[0], "/state").status, 403);
    }
}

#[test]
fn executor_is_recognized_in_a_network_of_its_own() {
    let Some(lan) = network() else { return };
    let trusted = format!("--trusted_networks={}", Lan::ip(0));
    let cluster =
        Cluster::separate(1, &[], &["--ip=0.0.0.0", &trusted, "--launcher=linux", LITTLE_ISOLATION]);
    let (agent, (enter, _holder)) = (agent_on_hub(&lan, &cluster), in_other_network(&lan, &cluster));
    let mut relay = Relay::new(&cluster.scratch, &Lan::ip(0).to_string(), &[&agent]);
    relay.command = format!("{enter} {}", relay.command);
    let mut framework = framework_of(&cluster, "root");
    assert_eq!(lan.on(0, || get(&agent, "/state").status), 200);
    // The address is now a container's, which a trusted network does not cover.
    start_executor(&mut framework, "own", &relay);

    assert_eq!(lan.on(0, || subscription_status(&agent, &framework, "own")), 403);
    Executor::subscribe(&relay.addresses[0], &framework.id, "own").next_of("LAUNCH");
    assert_eq!(launch_nested(&relay.addresses[0], &container_of(&cluster, "own"), "allowed", "nobody"), 200);
    assert_eq!(get(&relay.addresses[0], "/state").status, 403);
}

#[test]
fn task_of_a_group_is_not_its_executor() {
    let Some(_lan) = network() else { return };
    let cluster = Cluster::separate(1, &[], &[]);
    let relay = Relay::new(&cluster.scratch, LOOPBACK, &[cluster.agent(0)]);
    let mut framework = framework_of(&cluster, "root");
    let offer = framework.offer_of(0.3);
    let mut task = command_task("task", &offer, &relay.command);
    task["command"]["user"] = "nobody".into();
    framework.accept(&offer, &[launch_group(&framework.id, "group", executor_resources(), &[task])]);
    relay.wait();
    assert_eq!(subscription_status(&relay.addresses[0], &framework, "group"), 403);
    assert_eq!(launch_nested(&relay.addresses[0], &container_of(&cluster, "group"), "sibling", "root"), 403);
}

/// An open agent gives its executors no token, as earlier releases did.
#[test]
fn built_in_executor_without_a_token_survives_the_closing_of_its_agent() {
    let Some(_lan) = network() else { return };
    let mut cluster = Cluster::separate(1, &[], &["--profile=open"]);
    fs::set_permissions(cluster.scratch.path(), Permissions::from_mode(0o755)).unwrap();
    let mut framework = framework_of(&cluster, "nobody");
    let offer = framework.offer_of(0.3);
    let task = command_task("task", &offer, "sleep 1000");
    framework.accept(&offer, &[launch_group(&framework.id, "group", executor_resources(), &[task])]);
    framework.updates_to("task", "TASK_RUNNING");

    cluster.agent_daemon(0).kill();
    Stage::Closed.store(&gate::directory(cluster.scratch.join("agent-0").as_ref(), Role::Agent)).unwrap();
    cluster.configure_agent(0, &["--profile=default"]);
    cluster.restart_agent(0);
    cluster.until_agents(1);
    assert_eq!(request(cluster.agent(0), "GET", "/state", &[("Via", "proxy")], b"").status, 403);
    framework.kill("task");
    let last = framework.updates_to_end("task").pop().unwrap();
    assert_eq!(last["state"], "TASK_KILLED", "{last}");
    assert_eq!(last["source"], "SOURCE_EXECUTOR", "{last}");
}

/// A v0 executor whose sockets are in its container.
struct V0Executor {
    /// The address that leads to the agent, and the one that it listens on.
    relay: Relay,
    received: Arc<Mutex<Vec<u8>>>,
}

impl V0Executor {
    /// Starts it with a command prefix, which leads to the machine with this number.
    fn start(
        lan: &Lan,
        cluster: &Cluster,
        framework: &mut Framework,
        name: &str,
        (prefix, machine): (&str, usize),
    ) -> Self {
        let listener = TcpListener::bind((Lan::ip(lan.hub()), 0)).unwrap();
        let targets = [agent_on_hub(lan, cluster), listener.local_addr().unwrap().to_string()];
        let mut relay =
            Relay::new(&cluster.scratch, &Lan::ip(machine).to_string(), &[&targets[0], &targets[1]]);
        relay.command = format!("{prefix} {}", relay.command);
        let received = Arc::<Mutex<Vec<u8>>>::default();
        let all = Arc::clone(&received);
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let (all, mut buffer) = (Arc::clone(&all), [0; 4096]);
                std::thread::spawn(move || {
                    while let Ok(length @ 1..) = stream.read(&mut buffer) {
                        all.lock().unwrap().extend(&buffer[..length]);
                    }
                });
            }
        });
        start_executor(framework, name, &relay);
        Self { relay, received }
    }

    fn pid(&self) -> String {
        format!("executor(1)@{}", self.relay.addresses[1])
    }

    fn send(&self, from: &str, name: &str, message: &impl Message) -> u16 {
        let (path, body) = (format!("/slave(1)/mesos.internal.{name}"), protobuf::encode(message));
        request(&self.relay.addresses[0], "POST", &path, &[("Libprocess-From", from)], &body).status
    }

    fn has_received(&self, name: &str) -> bool {
        String::from_utf8_lossy(&self.received.lock().unwrap()).contains(name)
    }
}

#[test]
fn v0_executor_cannot_act_as_another_one() {
    let Some(lan) = network() else { return };
    let mut cluster = Cluster::separate(0, &[], &[]);
    cluster.add_agent(&["--ip=0.0.0.0", LITTLE_ISOLATION, &join_flag(&cluster, "agent")]);
    let (mut framework, (enter, _holder)) =
        (framework_of(&cluster, "root"), in_other_network(&lan, &cluster));
    // An agent with a certificate would use TLS for this one's address.
    let own = V0Executor::start(&lan, &cluster, &mut framework, "own", (&enter, 0));
    let other = V0Executor::start(&lan, &cluster, &mut framework, "other", ("", lan.hub()));
    let register = RegisterExecutorMessage { framework_id: framework.id().into(), executor_id: "own".into() };
    let agent = get_json(cluster.agent(0), "/state");
    let update = |state: TaskState, number| {
        let mut status = TaskStatus { task_id: "own".into(), state: state.into(), ..TaskStatus::default() };
        status.agent_id = agent["id"].as_str().map(Into::into);
        let (framework_id, uuid) = (register.framework_id.clone(), Some(vec![number; 16]));
        let slave_id = status.agent_id.clone();
        let update = StatusUpdate { framework_id, slave_id, status, uuid, ..StatusUpdate::default() };
        StatusUpdateMessage { update, pid: None }
    };

    assert_eq!(other.send(&own.pid(), "RegisterExecutorMessage", &register), 403);
    other.send(&other.pid(), "RegisterExecutorMessage", &register);
    own.send(&own.pid(), "RegisterExecutorMessage", &register);
    until("the task", || own.has_received("RunTaskMessage").then_some(()));

    assert_eq!(other.send(&own.pid(), "StatusUpdateMessage", &update(TaskState::TaskFailed, 1)), 403);
    other.send(&other.pid(), "StatusUpdateMessage", &update(TaskState::TaskFailed, 2));
    own.send(&own.pid(), "StatusUpdateMessage", &update(TaskState::TaskRunning, 3));
    assert_eq!(framework.update_of("own")["state"], "TASK_RUNNING");
    assert_eq!(own.send(&own.pid(), "FrameworkToExecutorMessage", &register), 403);
    assert!(!other.has_received("Message"));
    let register_other = RegisterExecutorMessage { executor_id: "other".into(), ..register.clone() };
    other.send(&other.pid(), "RegisterExecutorMessage", &register_other);
    until("the other task", || other.has_received("RunTaskMessage").then_some(()));

    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    until("the request to reconnect", || own.has_received("ReconnectExecutorMessage").then_some(()));
}

/// Removes the mark from the cgroup of each container, as an earlier release has left it.
fn remove_marks(cgroup: &Path) {
    for entry in fs::read_dir(cgroup).into_iter().flatten().flatten().filter(|it| it.path().is_dir()) {
        fs::set_permissions(entry.path(), Permissions::from_mode(0o755)).unwrap();
    }
}

#[test]
fn root_task_of_an_earlier_release_is_no_owner_after_recovery() {
    let Some(_lan) = network() else { return };
    let mut cluster = Cluster::separate(1, &[], &["--launcher=linux"]);
    let relay = Relay::new(&cluster.scratch, LOOPBACK, &[cluster.master()]);
    let mut framework = framework_of(&cluster, "root");
    framework.run(|offer| command_task("task", offer, &relay.command));
    relay.wait();
    assert_eq!(get(&relay.addresses[0], "/state").status, 403);

    cluster.agent_daemon(0).kill();
    for hierarchy in ["/sys/fs/cgroup/freezer", "/sys/fs/cgroup"] {
        remove_marks(&Path::new(hierarchy).join(format!("{}-agent-0", cluster.scratch.cgroups_root())));
    }
    assert_eq!(get(&relay.addresses[0], "/state").status, 200);
    cluster.restart_agent(0);
    cluster.until_agents(1);
    assert_eq!(get(&relay.addresses[0], "/state").status, 403);
}

/// With this launcher, the fetcher and the executor are owners, and their address is trusted as well.
#[test]
fn fetches_and_checks_get_no_trust() {
    let trusted = "--trusted_networks=127.0.0.1";
    let cluster = Cluster::separate(1, &[trusted], &[trusted, "--launcher=posix", LITTLE_ISOLATION]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("test"));
    for (name, address, path, state) in [
        ("master", cluster.master(), "/state", "TASK_FAILED"),
        ("agent", cluster.agent(0), "/files/browse?path=/", "TASK_FAILED"),
        ("public", cluster.agent(0), "/health", "TASK_FINISHED"),
    ] {
        let offer = framework.offer_of(0.3);
        let mut task = command_task(name, &offer, "true");
        task["command"]["uris"] =
            json!([{ "value": format!("http://{address}{path}"), "output_file": "file" }]);
        framework.launch(&offer, &[task]);
        let last = framework.updates_to_end(name).pop().unwrap();
        assert_eq!(last["state"], state, "{last}");
        assert!(state == "TASK_FINISHED" || last["message"].as_str().unwrap().contains("403"), "{last}");
    }

    let port: u16 = cluster.master().rsplit_once(':').unwrap().1.parse().unwrap();
    let offer = framework.offer_of(0.3);
    let mut task = command_task("checked", &offer, "sleep 1000");
    task["check"] = json!({ "type": "HTTP", "http": { "port": port, "path": "/state" }, "delay_seconds": 0 });
    framework.launch(&offer, &[task]);
    let mut results = std::iter::repeat_with(|| framework.update_of("checked"));
    assert_eq!(results.find_map(|status| status["check_status"]["http"]["status_code"].as_u64()), Some(403));
}

#[test]
fn master_names_the_member_for_whom_it_asks_a_job_server() {
    const SERVER: &str = "127.0.0.1:5052";
    let Some(_lan) = Lan::new(0) else { return };
    let cluster = Cluster::separate(0, &[], &[]);
    let login = finish(mesos(&cluster.scratch).args(["login", &token_file(&cluster, "operator")]));
    assert_eq!(login.code, Some(0), "{login:?}");
    let secret = fs::read_to_string(cluster.scratch.join("mesos/config.keys/secret")).unwrap();
    let password = libprocess::http::basic_authorization("admin", secret.trim());
    let mut info = framework_info("jobs");
    info["webui_url"] = format!("http://{SERVER}").into();
    info["labels"] = json!({ "labels": [{ "key": "mesos.jobs" }] });
    let (_framework, listener) =
        (Framework::subscribe(cluster.master(), info), TcpListener::bind(SERVER).unwrap());
    let server = std::thread::spawn(move || {
        let lines = BufReader::new(listener.accept().unwrap().0).lines().map_while(Result::ok);
        Vec::from_iter(lines.take_while(|line| !line.is_empty())).join("\n").to_lowercase()
    });

    let (path, headers) =
        (format!("/job-reads/{SERVER}/jobs"), [("Authorization", password.to_str().unwrap())]);
    let response = request(cluster.master(), "GET", &path, &headers, b"");
    assert_eq!(response.status, 502, "{}", response.text());
    let head = server.join().unwrap();
    assert!(head.contains(&format!("{}: admin", mesos_auth::ON_BEHALF_OF)), "{head}");
    assert!(!head.contains("authorization"), "{head}");
}
