//! A job log that is lost, restored from a backup, or written by a newer version.

use mesos_testing::{ZooKeeper, free_port};

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Daemon, Shell, get, until};

const DATABASE: &str = "role = 'db'\nvolumes = [{ path = 'data', size = 8 }]";

#[test]
fn server_without_its_log_adopts_tasks_and_volumes() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let [old_port, new_port] = [(); 2].map(|()| free_port());
    let mut old_server = serve(&shell, old_port, "");
    write(&shell, "db", &[SERVICE, DATABASE, "ports.sql = 0"]);
    shell.output(&format!("job apply db.toml --server 127.0.0.1:{old_port}"));
    let endpoints = shell.json(&format!("job endpoints --server 127.0.0.1:{old_port}"));
    old_server.kill();
    until("the disconnection", || {
        let frameworks = get(cluster.master(), "/frameworks").json();
        (frameworks["frameworks"][0]["connected"] == false).then_some(())
    });

    let _new_server = serve(&shell, new_port, "");
    let option = format!("--server 127.0.0.1:{new_port}");
    until("the warning", || {
        shell.exits(&format!("job list {option}"), 0).stderr.find("job db is not in the server's log")
    });
    shell.output(&format!("job apply db.toml {option}"));
    assert_eq!(shell.json(&format!("job endpoints {option}")), endpoints);
    assert_eq!(shell.rows("frameworks").len(), 1);
    assert_eq!(shell.rows("tasks --all").len(), 1);
}

#[test]
fn backup_of_a_running_cluster_restores_the_registry_and_the_jobs() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = free_port();
    let option = format!("--server 127.0.0.1:{port}");
    let mut server = serve(&shell, port, "");
    write(&shell, "web", &[SERVICE]);
    shell.output(&format!("job apply web.toml {option}"));
    shell.output("quota set team --limit cpus:3");
    shell.output(&format!("backup save copy {option}"));
    shell.fails(&format!("backup save copy {option}"), "copy exists");
    shell.output(&format!("job restart web {option}"));
    let tasks = running(&shell, &format!("web {option}"), "task_id");

    let restore = format!("backup restore copy --jobs-work-dir jobs-{port}");
    shell.fails(&format!("{restore} --force"), "is in use");
    server.kill();
    shell.fails(&restore, "--force renames it");
    assert!(shell.output(&format!("{restore} --force")).contains("jobs_log.before-restore-1"));
    let _server = serve(&shell, port, "");
    until("the adopted task", || {
        (running(&shell, &format!("web {option}"), "task_id") == tasks).then_some(())
    });
    assert_eq!(shell.json(&format!("job status web {option}"))["versions"], serde_json::json!([1]));

    shell.output("backup restore copy --master-work-dir second");
    let address = format!("127.0.0.1:{}", free_port());
    let start = format!("master --ip=127.0.0.1 --port={} --work_dir=second", &address["127.0.0.1:".len()..]);
    let mut master = Daemon::spawn(shell.scratch, "second", shell.command(&start));
    master.until_printed("its start", |_| std::net::TcpStream::connect(&address).ok());
    let second = Shell { scratch: shell.scratch, master: &address };
    until("its registry", || (get(&address, "/master/state").status == 200).then_some(()));
    assert_eq!(second.json("quota list"), shell.json("quota list"));
    shell.fails(
        "backup restore second --master-work-dir third",
        "is not a directory from 'mesos backup save'",
    );
}

/// Writes a log whose only entry has a record that no version knows.
async fn write_log_of_a_newer_version(directory: &std::path::Path) {
    let node = libprocess::Node::builder().start().await.unwrap();
    let log = mesos_log::Log::start(&node, directory, Default::default(), Default::default());
    let writer = log.writer();
    while writer.start().await.unwrap().is_none() {}
    writer.append(r#"[{"Future":1}]"#).await.unwrap().unwrap();
    log.stop().await.unwrap();
    node.shutdown().await;
}

#[test]
fn server_that_cannot_replay_the_log_stays_a_replica_and_does_not_lead() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let cluster = Cluster::separate(0, &[], &[]);
    let shell = Shell::of(&cluster);
    let ports = [(); 2].map(|()| free_port());
    let runtime = tokio::runtime::Runtime::new().unwrap();
    for port in ports {
        runtime.block_on(write_log_of_a_newer_version(
            &shell.scratch.path().join(format!("jobs-{port}/jobs_log")),
        ));
    }
    let flags = format!(" --zk={} --quorum=2", zookeeper.url("/newer-jobs"));
    for (mut server, port) in ports.map(|port| (serve(&shell, port, &flags), port)) {
        let address = format!("127.0.0.1:{port}");
        until("the metric", || get(&address, "/metrics").text().find("\nmesos_jobs_log_unreadable 1\n"));
        assert!(server.log().contains("upgrade this server"));
        assert_eq!(get(&address, "/jobs/v1/jobs").header("mesos-error-code"), Some("no_leader"));
        assert!(server.is_running());
    }
}
