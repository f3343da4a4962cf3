//! Tests of authentication, authorization and TLS.

use std::process::Command;

use mesos_testing::free_port;
use serde_json::json;

use crate::harness::{Daemon, Finished, Scratch, finish, get, mesos, until};

/// A master and an agent that require authentication.
struct SecuredCluster {
    _agent: Daemon,
    _master: Daemon,
    master: String,
    agent: String,
    scratch: Scratch,
}

impl SecuredCluster {
    fn start() -> Self {
        let scratch = Scratch::new();
        let [master, agent] = [free_port(), free_port()].map(|port| format!("127.0.0.1:{port}"));
        let listen = |address: &str| {
            let (ip, port) = address.split_once(':').unwrap();
            [format!("--ip={ip}"), format!("--port={port}")]
        };
        let known = scratch.file("credentials", "ann hunter2\nagent secret\n");
        let http = ["--authenticate_http_readonly".to_owned(), "--authenticate_http_readwrite".to_owned()];
        let user = nix::unistd::User::from_uid(nix::unistd::geteuid()).unwrap().unwrap().name;
        let acls = json!({"run_tasks": [
            {"principals": {"values": ["ann"]}, "users": {"values": [user]}},
            {"principals": {"type": "ANY"}, "users": {"type": "NONE"}},
        ]});
        let mut arguments = vec![
            "master".to_owned(),
            format!("--work_dir={}", scratch.join("master")),
            format!("--credentials={known}"),
            "--authenticate_frameworks".to_owned(),
            "--authenticate_agents".to_owned(),
            "--authenticate_http_frameworks".to_owned(),
            format!("--acls={acls}"),
        ];
        arguments.extend(listen(&master).into_iter().chain(http.clone()));
        let master_daemon = Daemon::start(&scratch, "master", &arguments);
        let mut arguments = vec![
            "agent".to_owned(),
            format!("--master={master}"),
            format!("--work_dir={}", scratch.join("agent")),
            format!("--runtime_dir={}", scratch.join("runtime")),
            "--resources=cpus:2;mem:2048;disk:2048;ports:[]".to_owned(),
            "--registration_backoff_factor=10ms".to_owned(),
            format!(
                "--credential={}",
                scratch.file("credential", "{\"principal\":\"agent\",\"secret\":\"secret\"}")
            ),
            format!("--http_credentials={known}"),
            "--authenticate_http_executors".to_owned(),
            format!("--jwt_secret_key={}", scratch.file("key", "of tokens")),
        ];
        arguments.extend(listen(&agent).into_iter().chain(http));
        let agent_daemon = Daemon::start(&scratch, "agent", &arguments);
        let guarded = Self { _agent: agent_daemon, _master: master_daemon, master, agent, scratch };
        until("the agent to register", || {
            let listed = guarded.call(&["agents", "--json"]);
            listed.stdout.contains("agent_info").then_some(())
        });
        guarded
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = mesos(&self.scratch);
        command.args(arguments).env("MESOS_PRINCIPAL", "ann").env("MESOS_SECRET", "hunter2");
        command
    }

    fn call(&self, arguments: &[&str]) -> Finished {
        finish(self.command(arguments).env("MESOS_MASTER", &self.master))
    }
}

#[test]
fn authenticated_user_runs_authorized_tasks_and_others_get_an_explanation() {
    let cluster = SecuredCluster::start();
    let run = |arguments: &[&str]| {
        cluster.call(&[&["run", "--quiet", "--master", &cluster.master], arguments].concat())
    };
    // The executor authenticated with its token and does not pass it to the task.
    let done = run(&["echo hello; env | grep -c AUTHENTICATION_TOKEN"]);
    assert_eq!((done.code, done.stdout.as_str()), (Some(1), "hello\n0\n"), "{}", done.stderr);
    let refused = run(&["--user", "nobody", "true"]);
    assert!(refused.stderr.contains("Not authorized to launch as user 'nobody'"), "{refused:?}");

    let nobody = finish(mesos(&cluster.scratch).args(["tasks", "--master", &cluster.master]));
    assert!(nobody.code == Some(1) && nobody.stderr.contains("--principal and --secret"), "{nobody:?}");
    let secretless =
        finish(mesos(&cluster.scratch).args(["tasks", "--master", &cluster.master, "--principal", "a"]));
    assert!(secretless.stderr.contains("requires a secret"), "{secretless:?}");
    let wrong = cluster.call(&["run", "--master", &cluster.master, "--secret", "x", "true"]);
    assert!(wrong.code == Some(1) && wrong.stderr.contains("401"), "{wrong:?}");
    assert_eq!(get(&cluster.agent, "/state").status, 401);
    assert_eq!(get(&cluster.agent, "/health").status, 200);
    let containers = cluster.call(&["containers", "list", "--agent", &cluster.agent]);
    assert_eq!(containers.code, Some(0), "{}", containers.stderr);
}

#[test]
fn executor_of_a_task_group_launches_containers_with_its_token() {
    let cluster = SecuredCluster::start();
    let resources = json!([
        {"name": "cpus", "type": "SCALAR", "scalar": {"value": 0.1}},
        {"name": "mem", "type": "SCALAR", "scalar": {"value": 32}},
    ]);
    let task = json!({
        "name": "t", "task_id": {"value": "t"}, "agent_id": {"value": ""}, "resources": resources,
        "command": {"value": "true"},
    });
    let group = format!("--task_group={}", json!({"tasks": [task]}));
    let master = format!("--master={}", cluster.master);
    let done = cluster.call(&["execute", &master, &group]);
    assert!(done.code == Some(0) && done.stdout.contains("TASK_FINISHED"), "{done:?}");
}

#[test]
fn daemons_executors_and_commands_use_tls() {
    let scratch = Scratch::new();
    mesos_testing::make_certificate(scratch.path());
    let secure = |arguments: &[&str]| {
        let mut command = mesos(&scratch);
        command.args(arguments);
        for (name, value) in [
            ("ENABLED", "true"),
            ("KEY_FILE", &scratch.join("key.pem")),
            ("CERT_FILE", &scratch.join("ca.crt")),
            ("CA_FILE", &scratch.join("ca.crt")),
            ("REQUIRE_CERT", "true"),
            ("VERIFY_IPADD", "true"),
        ] {
            command.env(format!("LIBPROCESS_SSL_{name}"), value);
        }
        command
    };
    let [master, agent] = [free_port(), free_port()];
    let address = format!("127.0.0.1:{master}");
    let flags = [
        "master".to_owned(),
        "--ip=127.0.0.1".to_owned(),
        format!("--port={master}"),
        format!("--work_dir={}", scratch.join("master")),
    ];
    let _master = Daemon::spawn(&scratch, "master", secure(&flags.each_ref().map(String::as_str)));
    let flags = [
        "agent".to_owned(),
        "--ip=127.0.0.1".to_owned(),
        format!("--port={agent}"),
        format!("--master={address}"),
        format!("--work_dir={}", scratch.join("agent")),
        format!("--runtime_dir={}", scratch.join("runtime")),
        "--resources=cpus:2;mem:2048;disk:2048;ports:[]".to_owned(),
        "--registration_backoff_factor=10ms".to_owned(),
    ];
    let _agent = Daemon::spawn(&scratch, "agent", secure(&flags.each_ref().map(String::as_str)));
    let id = until("the agent to register", || {
        let listed = finish(&mut secure(&["agents", "--json", "--master", &address]));
        let listed: serde_json::Value = serde_json::from_str(&listed.stdout).ok()?;
        let agent = &listed["get_agents"]["agents"][0]["agent_info"]["id"]["value"];
        agent.as_str().map(str::to_owned)
    });
    // This covers both reading output from the agent and the executor's connection to the agent.
    let done = finish(&mut secure(&["run", "--quiet", "--master", &address, "echo hello"]));
    assert_eq!((done.code, done.stdout.as_str()), (Some(0), "hello\n"), "{}", done.stderr);

    // The master proxies the agent's endpoints for the web UI.
    let url = format!("https://{address}/agents/{id}/flags");
    let arguments = ["-sS", "--cacert", "ca.crt", "--cert", "ca.crt", "--key", "key.pem", &url];
    let flags = finish(Command::new("curl").current_dir(scratch.path()).args(arguments));
    assert!(flags.stdout.contains("\"runtime_dir\""), "{flags:?}");
    // Clients without TLS or without a certificate are rejected.
    for master in [address.clone(), format!("https://{address}")] {
        let refused = finish(mesos(&scratch).args(["tasks", "--master", &master]));
        assert_eq!(refused.code, Some(1), "{refused:?}");
    }
}
