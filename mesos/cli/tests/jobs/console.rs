//! Events, job files, and which job servers the master's web UI shows.

use std::io::ErrorKind;
use std::net::TcpListener;

use mesos_testing::free_port;
use serde_json::json;

use super::{SERVICE, running, serve, write};
use crate::harness::{Browser, Cluster, Daemon, Framework, Scratch, Shell, get, get_json, until};

#[test]
fn events_name_the_killer_and_outlast_the_server() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = free_port();
    let job = |words: &str| shell.output(&format!("{words} --server 127.0.0.1:{port}"));
    let mut server = serve(&shell, port, "");
    write(&shell, "web", &[SERVICE]);
    job("job apply web.toml");
    shell.output("tasks kill web.0.1");
    until("the next task", || (job("explain job web").matches("  healthy").count() == 2).then_some(()));
    let before = job("explain job web");
    assert!(before.contains("killed by an operator") && before.contains("nothing is wrong"), "{before}");
    server.kill();
    shell
        .exits(&format!("problems --timeout 1secs --server 127.0.0.1:{port}"), 0)
        .stdout
        .find("job server")
        .unwrap();
    let _server = serve(&shell, port, "");
    assert_eq!(job("explain job web"), before);
    assert_eq!(job("problems"), "no job or agent needs attention\n");

    write(&shell, "brief", &["command = 'true'", "update.max_failures = 1"]);
    shell.fails(&format!("job apply brief.toml --server 127.0.0.1:{port}"), "kind = \"batch\"");
}

#[test]
fn printed_file_changes_nothing_and_cannot_overwrite_a_secret() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(
        &shell,
        "web",
        &[
            SERVICE,
            "keep_count = true",
            "files = [{ path = 'a b', template = \"x\\n'''\\\"\\\"\\\"\\r\\n\" }]",
        ],
    );
    shell.output("job apply web.toml");
    let (task, file) = (running(&shell, "web", "task_id"), shell.output("job show web"));
    assert!(file.contains("keep_count = true") && !file.contains("kill_grace_period"), "{file}");
    shell.scratch.file("copy.toml", &file);
    shell.output("job apply copy.toml");
    assert_eq!(running(&shell, "web", "task_id"), task);

    write(&shell, "web", &[SERVICE, "secrets.KEY = { value = 'hunter2' }"]);
    shell.output("job apply web.toml");
    assert_eq!(shell.output("job show web --version 1"), file);
    shell.scratch.file("copy.toml", &shell.output("job show web"));
    shell.fails("job apply copy.toml", "secrets.KEY");
    shell.fails("job show web --version 9", "no stored version 9");
}

#[test]
fn logs_of_all_instances_are_followed_through_an_update() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let command = "command = 'echo out; printf err >&2; exec sleep 1000'";
    write(&shell, "web", &[command, "count = 2", "update = { healthy_for = 0, drain_delay = 0 }"]);
    shell.output("job apply web.toml");
    let mut follower = Daemon::spawn(shell.scratch, "logs", shell.command("job logs web --all -f"));
    follower.until_printed("both", |output| (output.matches(" stdout | out\n").count() == 2).then_some(()));
    shell.output("job restart web");
    follower.until_printed("the new tasks", |output| {
        (output.matches(" stdout | out\n").count() == 4).then_some(())
    });
    follower.until_printed("the last lines", |output| output.find("web.1.2 stderr | err"));
}

#[test]
fn long_line_is_whole_in_logs_and_marked_as_cut_in_an_explanation() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "wide", &["kind = 'batch'", "command = 'printf %01200000d 0; exit 1'"]);
    shell.exits("job apply wide.toml", 1);
    let line = "0".repeat(1_200_000);
    let labeled = format!("wide.0.1.run-1 stdout | {line}\n");
    until("the whole line", || shell.output("job logs wide --all").starts_with(&labeled).then_some(()));
    let document: serde_json::Value = serde_json::from_str(&shell.output("job logs wide --json")).unwrap();
    assert!(document == json!({ "task_id": "wide.0.1.run-1", "stdout": line }));
    let explanation = shell.output("explain job wide");
    assert!(explanation.contains("[1134464 bytes skipped]") && explanation.len() < 70_000);
}

#[test]
fn completion_offers_the_names_of_jobs() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml");
    let script = r#"source <("$0" completion bash); COMP_WORDS=("$0" job logs w) COMP_CWORD=3
        _mesos_with_job_names "$0" w logs; echo "${COMPREPLY[@]}""#;
    let mut bash = std::process::Command::new("bash");
    bash.args(["-c", script, env!("CARGO_BIN_EXE_mesos")]).env("MESOS_MASTER", cluster.master());
    assert_eq!(crate::harness::finish(&mut bash).stdout, "web\n");
    assert!(shell.output("completion zsh").contains(":_mesos_jobs'"));
    let report = shell.output("doctor --work-dir .");
    assert!(report.contains("job servers: 1") && !report.contains("security-"), "{report}");
    assert!(shell.exits("doctor --strict --work-dir .", 1).stdout.contains("security-privileges"));
}

#[test]
fn default_server_is_shown_and_an_impostor_is_never_contacted() {
    let Some(browser) = Browser::start() else { return };
    // The job server has its default port, so this test needs an address of its own.
    let port = free_port();
    let ip = format!("127.69.{}.{}", port >> 8, (port & 0xff).max(1));
    let (scratch, master) = (Scratch::new(), format!("{ip}:{port}"));
    let shell = Shell { scratch: &scratch, master: &master };
    let start = |name, words: String| Daemon::spawn(&scratch, name, shell.command(&words));
    let _master = start("master", format!("master --ip={ip} --port={port} --work_dir=master --profile=open"));
    let _server = start("server", format!("job serve --ip={ip} --work_dir=jobs"));
    until("the server", || std::net::TcpStream::connect((ip.as_str(), 5052)).ok());
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml --detach");

    until("the master", || std::net::TcpStream::connect(&master).ok());
    until("the subscription", || get(&master, "/job-servers").text().find("framework_id"));
    let trap = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = trap.local_addr().unwrap();
    let labels = json!({ "labels": [{ "key": "mesos.jobs" }] });
    let claim = json!({ "name": "Enter your password", "user": "nobody", "webui_url": format!("http://{address}/"), "labels": labels });
    let _impostor = Framework::subscribe(&master, claim);
    browser.open(&format!("http://{master}/#/jobs"));
    browser.shows("1 unverified framework claims");
    browser.shows("web\tdeploying");
    assert!(!browser.text().contains("Enter your password"));
    browser.open(&format!("http://{master}/#/"));
    browser.shows("The jobs of 1 of 2 job servers are not checked");
    assert!(shell.output("problems").contains("unchecked"));
    assert_eq!(browser.console_errors(), [""; 0]);

    assert_eq!(get_json(&master, &format!("/job-reads/{ip}:5052/jobs"))[0]["name"], "web");
    for (path, status) in [
        (format!("{address}/jobs"), 404),
        (format!("{ip}:5052/jobs/../flags"), 404),
        (format!("{ip}:5052/discovery"), 400),
    ] {
        assert_eq!(get(&master, &format!("/job-reads/{path}")).status, status, "{path}");
    }
    trap.set_nonblocking(true).unwrap();
    assert_eq!(trap.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}
