//! Jobs with volumes through restarts, restores and changes of release.

use std::fs;
use std::time::{Duration, Instant};

use mesos_testing::free_port;
use nix::sys::signal::Signal;
use serde_json::json;

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Daemon, Scratch, Shell, until};

const DATABASE: &str = "role = 'db'\nvolumes = [{ path = 'data', size = 8 }]";

#[test]
fn volume_of_a_job_is_exported_in_one_state_and_restored() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = free_port();
    let _server = serve(&shell, port, "");
    let job = |words: &str| shell.output(&format!("job {words} --server 127.0.0.1:{port}"));
    // At any moment, `last` has as many lines as `first`, or one fewer. A large file lies between them.
    let writer =
        "command = '''cd data; wc -l <a-first; head -c 4000000 /dev/zero >middle; truncate -s 100M sparse
        while :; do echo >>a-first; echo >>z-last; done'''\nupdate.healthy_for = '1s'";
    write(&shell, "db", &[writer, DATABASE]);
    job("apply db.toml");
    let task = running(&shell, &format!("db --server 127.0.0.1:{port}"), "task_id");

    shell.output("volumes export db.0.data db.tar");
    let mut archive = tar::Archive::new(fs::File::open(shell.scratch.join("db.tar")).unwrap());
    let entries = archive.entries().unwrap().map(Result::unwrap);
    let sizes: Vec<_> = entries.map(|it| (it.path().unwrap().into_owned(), it.size())).collect();
    let size = |name: &str| sizes.iter().find(|(path, _)| path.ends_with(name)).unwrap().1;
    assert!(size("z-last") > 0 && size("a-first") - size("z-last") <= 1, "{sizes:?}");
    assert_eq!(running(&shell, &format!("db --server 127.0.0.1:{port}"), "task_id"), task);

    shell.fails("volumes restore db.0.data db.tar --force", "is in use");
    job("stop db");
    until("the volume to be unused", || {
        shell.exits("volumes restore db.0.data db.tar", 1).stderr.find("--force")
    });
    let whole = fs::read(shell.scratch.join("db.tar")).unwrap();
    fs::write(shell.scratch.join("cut.tar"), &whole[..whole.len() / 2]).unwrap();
    shell.exits("volumes restore db.0.data cut.tar --force", 1);
    shell.output("volumes restore db.0.data db.tar --force");
    job("restart db");
    assert_eq!(job("logs db").trim(), size("a-first").to_string());
}

#[test]
fn restored_server_names_the_agent_that_it_waits_for_until_the_operator_gives_up() {
    let mut cluster = Cluster::separate(2, &[], &[]);
    let (scratch, master) = (Scratch::new(), cluster.master().to_owned());
    let shell = Shell { scratch: &scratch, master: &master };
    let port = free_port();
    let option = format!("--server 127.0.0.1:{port}");
    let mut server = serve(&shell, port, "");
    write(&shell, "db", &[SERVICE, DATABASE]);
    write(&shell, "later", &[SERVICE]);
    shell.output(&format!("job apply db.toml {option}"));
    shell.output(&format!("backup save copy {option}"));
    shell.output(&format!("job stop db {option}"));
    shell.output(&format!("job apply later.toml {option}"));

    let restore = format!("backup restore copy --jobs-work-dir jobs-{port}");
    let preview = shell.output(&format!("{restore} --dry-run"));
    assert!(preview.contains("forgets job later"), "{preview}");
    assert!(preview.contains("returns job db to version 1, count 1 (now version 1, stopped)"), "{preview}");

    let with_volume = shell.json("volumes").to_string();
    let id_of = |number| crate::harness::get_json(cluster.agent(number), "/state")["id"].clone();
    let other = (0..2).find(|number| !with_volume.contains(id_of(*number).as_str().unwrap())).unwrap();
    let absent = id_of(other);
    server.kill();
    cluster.agent_daemon(other).kill();
    cluster.restart_master();
    shell.output(&format!("{restore} --force"));
    let _server = serve(&shell, port, "");
    until("the wait", || {
        let awaited = shell.json(&format!("agents --awaited {option}"));
        (awaited.as_array()?.len() == 1 && awaited[0]["awaited_by"] == json!(["master", "job server"]))
            .then(|| assert_eq!(awaited[0]["id"], absent))
    });
    let database = format!("db {option}");
    until("the instance to wait", || {
        let status = shell.json(&format!("job status {database}"));
        let instance = &status["instances"][0];
        (instance["state"] != "running" && instance.to_string().contains("waiting for agent")).then_some(())
    });
    shell.output(&format!("job stop-waiting {option}"));
    until("the database", || running(&shell, &database, "task_id").pop());
}

#[test]
fn api_refuses_an_update_that_no_agent_supports() {
    let cluster = Cluster::separate(1, &[], &["--isolation=posix"]);
    let shell = Shell::of(&cluster);
    let listed = &shell.json("agents --features")["agents"][0];
    assert_eq!(
        (&listed["features"], &listed["release"]),
        (&json!(["task_options", "task_options_2"]), &json!(env!("CARGO_PKG_VERSION")))
    );

    let port = free_port();
    let _server = serve(&shell, port, "");
    write(&shell, "web", &[SERVICE]);
    shell.output(&format!("job apply web.toml --server 127.0.0.1:{port}"));
    let update = json!({ "name": "web", "image": "nginx" });
    let response = crate::harness::post_json(&format!("127.0.0.1:{port}"), "/jobs/v1/apply", &update);
    assert_eq!(response.status, 400);
    assert!(response.text().contains("--image_providers"), "{}", response.text());
}

#[test]
fn doctor_accepts_a_rollback_only_to_the_previous_release() {
    let cluster = Cluster::separate(1, &[], &["--local_volumes"]);
    let shell = Shell::of(&cluster);
    let port = free_port();
    let _server = serve(&shell, port, "");
    let codes = |release: &str| {
        let line = format!("doctor --master {} --job-server 127.0.0.1:{port} --json", cluster.master());
        let output = shell.command(&format!("{line} --rollback {release}")).output().unwrap();
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let all = report["findings"].as_array().unwrap().iter().map(|it| it["code"].as_str().unwrap());
        all.filter(|code| code.starts_with("release")).map(str::to_owned).collect::<Vec<_>>()
    };
    write(&shell, "web", &[SERVICE, "priority = 1"]);
    shell.output(&format!("job apply web.toml --server 127.0.0.1:{port}"));
    assert_eq!(codes("0.1.3"), Vec::<String>::new());
    for release in ["0.1.2", "0.1.1", "0.1.0"] {
        assert_eq!(codes(release), ["release-unsupported"], "{release}");
    }
}

#[test]
fn local_cluster_resumes_its_services_without_waiting_for_a_timeout() {
    let scratch = Scratch::new();
    let master = format!("127.0.0.1:{}", free_port());
    let shell = Shell { scratch: &scratch, master: &master };
    let start = || {
        let line = format!("local --ip=127.0.0.1 --port={} --work_dir=work", &master["127.0.0.1:".len()..]);
        let mut daemon = Daemon::spawn(&scratch, "local", shell.command(&line));
        daemon.until_printed("'ready'", |output| output.lines().any(|line| line == "ready").then_some(()));
        daemon
    };
    let mut local = start();
    write(&shell, "db", &[SERVICE, DATABASE]);
    shell.output("job apply db.toml");
    let first = running(&shell, "db", "task_id");
    local.signal(Signal::SIGINT);
    local.wait();

    let mut local = start();
    let began = Instant::now();
    until("a new task", || running(&shell, "db", "task_id").pop().filter(|task| *task != first[0]));
    assert!(began.elapsed() < Duration::from_secs(60), "the server waited for the task of the last start");
    local.signal(Signal::SIGINT);
    local.wait();
}
