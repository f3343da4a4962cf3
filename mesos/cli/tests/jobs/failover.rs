//! `mesos job serve` when servers fail.

use mesos_testing::{ZooKeeper, free_port};
use nix::sys::signal::Signal;

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Daemon, Scratch, Shell, get, until};

#[test]
fn acknowledged_job_survives_a_kill_of_the_only_server() {
    let cluster = Cluster::separate(1, &[], &[]);
    let (shell, port) = (Shell::of(&cluster), free_port());
    let mut server = serve(&shell, port, "");
    write(&shell, "web", &[SERVICE]);
    shell.output(&format!("job apply web.toml --detach --server 127.0.0.1:{port}"));
    server.kill();
    let _server = serve(&shell, port, "");
    until("the task", || running(&shell, &format!("web --server 127.0.0.1:{port}"), "task_id").pop());
}

#[test]
fn standby_takes_over_without_restarting_a_task() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let cluster = Cluster::separate(1, &[], &[]);
    let (shell, ports) = (Shell::of(&cluster), [(); 3].map(|()| free_port()));
    let flags = format!(" --zk={} --quorum=2 --zk_session_timeout=6secs", zookeeper.url("/jobs"));
    let mut servers = ports.map(|port| serve(&shell, port, &flags));
    let addresses = ports.map(|port| format!("127.0.0.1:{port}"));
    let option = format!("--server {}", addresses.join(","));
    write(&shell, "web", &[SERVICE, "count = 2"]);
    shell.output(&format!("job apply web.toml {option}"));
    let before = running(&shell, &format!("web {option}"), "task_id");

    servers[addresses.iter().position(|address| get(address, "/jobs/v1/jobs").status == 200).unwrap()].kill();
    shell.output(&format!("job scale web 3 {option}"));
    assert_eq!(running(&shell, &format!("web {option}"), "task_id")[..2], before);
    assert_eq!(shell.rows("tasks --all").len(), 3);
}

#[test]
fn local_cluster_keeps_its_jobs_and_volumes_in_its_work_directory() {
    let (scratch, port) = (Scratch::new(), free_port());
    let shell = Shell { scratch: &scratch, master: &format!("127.0.0.1:{port}") };
    write(
        &shell,
        "count",
        &[
            "kind = 'batch'",
            "role = 'db'",
            "command = 'echo >> data/a; wc -l < data/a'",
            "volumes = [{ path = 'data', size = 8 }]",
        ],
    );
    for (command, expected) in [("job apply count.toml", "1"), ("job restart count", "2")] {
        let mut local =
            Daemon::spawn(&scratch, expected, shell.command(&format!("local --port={port} --work_dir=work")));
        local.until_printed("the cluster", |output| output.find("ready"));
        shell.output(command);
        assert_eq!(shell.output("job logs count").trim(), expected);
        local.signal(Signal::SIGTERM);
        assert!(local.wait().success());
    }
}

#[test]
fn client_skips_a_server_that_hangs() {
    let cluster = Cluster::local(1);
    let (shell, silent) = (Shell::of(&cluster), std::net::TcpListener::bind("127.0.0.1:0").unwrap());
    let servers = format!("{},{}", silent.local_addr().unwrap(), cluster.master());
    assert_eq!(shell.json(&format!("job list --server {servers}")), serde_json::json!([]));
}
