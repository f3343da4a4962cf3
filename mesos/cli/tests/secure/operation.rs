//! A secure cluster in use: failover, rotation, and the clients of operators and frameworks.

use std::path::Path;
use std::process::Command;

use mesos_testing::{ZooKeeper, skip};

use super::fixture::{ADMIN, Secure};
use crate::harness::{Browser, Daemon, curl, finish, until};

fn leader(secure: &Secure) -> usize {
    let admin = secure.client(Some(ADMIN));
    until("a leader", || secure.masters.iter().position(|master| admin.get(master, "/state").0 == 200))
}

fn run_example(secure: &Secure) {
    let example = Path::new(env!("CARGO_BIN_EXE_mesos")).with_file_name("examples/framework");
    if !example.exists() {
        return skip("the example framework is not built: run 'cargo test --workspace'");
    }
    let script = r#". ./security/frameworks/example/env && USER=nobody "$0" --master "$1""#;
    let mut command = Command::new("sh");
    let finished = finish(
        command
            .current_dir(secure.scratch.path())
            .args(["-c", script])
            .arg(example)
            .arg(&secure.masters[0].address),
    );
    assert_eq!(finished.stdout.matches("TASK_FINISHED").count(), 5, "{finished:?}");
}

fn check_clients(secure: &Secure) {
    secure.until_agents(2);
    run_example(secure);
    secure.succeed("security check", &[]);
    let address = &secure.masters[leader(secure)].address;
    let login = format!("https://admin:{}@{address}", secure.read(&format!("{ADMIN}/secret")));
    if let Some(state) =
        curl(&["--cacert", &secure.scratch.join("security/ca.pem"), &format!("{login}/state")])
    {
        assert!(state.stdout.contains("TASK_RUNNING"), "{state:?}");
    }
    let Some(browser) = Browser::start() else { return };
    browser.open(&format!("{login}/"));
    browser.open(&format!("https://{address}/#/agents"));
    browser.until("return document.body.innerText.includes('127.0.0.15')");
}

#[test]
fn cluster_serves_its_clients_through_a_rotation_and_a_failover() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let Some(mut secure) =
        Secure::init("--master 127.0.0.11 --master 127.0.0.12 --master 127.0.0.13 --agent 127.0.0.14")
    else {
        return;
    };
    let url = zookeeper.url("/secure");
    for ip in ["127.0.0.11", "127.0.0.12", "127.0.0.13"] {
        secure.add_master(ip, &["--zk", &url, "--quorum=2"]);
    }
    secure.succeed("security add-node agent 127.0.0.15", &[]);
    secure.succeed("security add-principal framework example", &[]);
    ["127.0.0.14", "127.0.0.15"].into_iter().for_each(|ip| secure.add_agent(ip, &url, &[]));
    secure.until_agents(2);
    let mut task = Daemon::spawn(
        &secure.scratch,
        "task",
        secure.command("run --master", &[&url, "echo started; sleep 1000"]),
    );
    task.until_printed("the task", |output| output.find("started"));
    check_clients(&secure);

    secure.succeed("security rotate --secrets --jwt-key", &[]);
    let serial = libprocess::http::Certificate::read(
        secure.scratch.join("security/agents/127.0.0.14/cert.pem").as_ref(),
    )
    .unwrap()
    .serial;
    let served =
        format!("openssl s_client -connect {} | openssl x509 -noout -serial", secure.agents[0].address);
    until("the new certificate", || finish(Command::new("sh").args(["-c", &served])).stdout.find(&serial));
    secure.masters.remove(leader(&secure)).daemon.kill();
    check_clients(&secure);
    assert!(task.is_running(), "{}", task.log());
}

#[test]
fn secrets_certificates_and_acls_change_without_a_restart() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &[]);
    leader(&secure);
    secure.succeed("security add-principal operator ann --read-only", &[]);
    let clients = || {
        [
            secure.client(Some("security/operators/ann")),
            secure.login("ann", &secure.read("security/operators/ann/secret")),
        ]
    };
    let expect = |clients: &[super::fixture::Client; 2], statuses| {
        until("the change to apply", || {
            (clients.each_ref().map(|it| it.get(&secure.masters[0], "/flags").0) == statuses).then_some(())
        });
    };
    let old = clients();
    expect(&old, [200, 200]);
    assert_eq!(old[0].get(&secure.masters[0], "/logging/toggle").0, 403);
    secure.fail("security can ann update_weights web", &[], "denied: no entry of update_weights matches");
    secure.succeed("security rotate ann --secrets", &[]);
    secure.succeed("security revoke ann", &[]);
    let new = clients();
    expect(&old, [0, 401]);
    expect(&new, [200, 200]);
    let copied = std::process::Command::new("cp")
        .args(["-a", "security/operators/ann", "security/operators/former"])
        .current_dir(secure.scratch.path())
        .status();
    assert!(copied.unwrap().success());
    secure.succeed("security remove ann", &[]);
    expect(&new, [0, 401]);
    let run = crate::harness::finish(&mut secure.command_of("former", "run --master MASTER true", &[]));
    assert!(run.code != Some(0) && run.stderr.contains("certificate is revoked or expired"), "{run:?}");
}

#[test]
fn browsers_cannot_use_other_hostnames_or_jsonp() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &[]);
    let (admin, master) = (secure.client(Some(ADMIN)), &secure.masters[leader(&secure)]);
    for (host, status) in
        [("LOCALHOST.:5050", 200), ("[::1]:1", 200), ("site.example", 403), ("localhost.example", 403)]
    {
        assert_eq!(admin.with("host", host).get(master, "/state").0, status, "{host}");
    }
    assert_eq!(admin.get(master, "/state?jsonp=f").0, 403);
}

#[test]
fn operator_commands_work_with_the_generated_configuration() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.start(&["--local_volumes"]);
    until("the storage provider", || {
        secure.run("volumes create data --size 16MB", &[]).code.filter(|code| *code == 0)
    });
    let volume = secure.succeed("run --volume data:data", &["touch data/file && readlink data"]);
    let mut ancestors = std::path::Path::new(volume.trim()).ancestors().skip(1);
    let providers = ancestors.find(|path| path.ends_with("csi")).unwrap().metadata().unwrap();
    assert_eq!(std::os::unix::fs::MetadataExt::mode(&providers) & 0o077, 0);
    for command in [
        "execute --name=hello --command=true",
        "cat hello stdout",
        "ls hello",
        "frameworks",
        "tasks",
        "ps",
        "roles",
        "state",
        "operations",
        "volumes",
        "weights set web=2",
        "quota list",
        "explain role web",
        "maintenance status",
        "api call GET_VERSION",
        "containers launch --id web -- sleep 1000",
        "containers exec web true",
        "containers kill web",
    ] {
        secure.succeed(command, &[]);
    }
    let agents: serde_json::Value = serde_json::from_str(&secure.succeed("agents --json", &[])).unwrap();
    let id = agents["get_agents"]["agents"][0]["agent_info"]["id"]["value"].as_str().unwrap();
    assert_eq!(secure.client(Some(ADMIN)).get(&secure.masters[0], &format!("/agents/{id}/flags")).0, 200);
    until("the volume to be free", || secure.run("volumes destroy data", &[]).code.filter(|code| *code == 0));
}

#[test]
fn revocation_keeps_rotated_daemons_connected_and_disconnects_removed_ones() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.start(&[]);
    for (command, reloads) in [("security rotate", 1), ("security revoke", 2)] {
        secure.succeed(command, &["master/localhost", "agent/localhost"]);
        for node in [&secure.masters[0], &secure.agents[0]] {
            until("a reload", || {
                (node.daemon.log().matches("reloaded TLS").count() >= reloads).then_some(())
            });
        }
        secure.succeed("run --master MASTER true", &[]);
    }
    let metrics = secure.client(Some(ADMIN)).get(&secure.masters[0], "/metrics/snapshot").1;
    let metrics: serde_json::Value = serde_json::from_str(&metrics).unwrap();
    assert_eq!(metrics["master/messages_reregister_slave"], 0.0);
    secure.succeed("security remove agent/localhost", &[]);
    secure.until_agents(0);
    secure.fail("containers launch true", &[], "verification failed");
}
