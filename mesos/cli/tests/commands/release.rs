//! Tests of the release number in `/version` and `mesos version`.

use crate::doctor::mock::Mock;
use crate::harness::{Cluster, Scratch, Shell, Terminal, get_json, mesos_in_a_session};
use crate::jobs::serve;

const RELEASE: &str = env!("CARGO_PKG_VERSION");

fn on_a_terminal(scratch: &Scratch, master: &str) -> String {
    let mut command = mesos_in_a_session(scratch);
    command.args(["version", "--master", master]);
    Terminal::start(command, 24, 80).output()
}

#[test]
fn program_and_all_daemons_report_the_release() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = mesos_testing::free_port();
    let _server = serve(&shell, port, "");
    let job_server = format!("127.0.0.1:{port}");
    assert_eq!(shell.output("version --release"), format!("{RELEASE}\n"));
    assert_eq!(shell.json("version")["release"], RELEASE);
    for (flag, address) in
        [("--master", cluster.master()), ("--agent", cluster.agent(0)), ("--job-server", job_server.as_str())]
    {
        assert_eq!(get_json(address, "/version")["release"], RELEASE);
        let command = format!("version {flag} {address}");
        assert_eq!(shell.output(&command), "mesos 1.5.3\n");
        assert_eq!(shell.output(&format!("{command} --release")), format!("{RELEASE}\n"));
        assert_eq!(shell.json(&command)["release"], RELEASE);
    }
    for (flag, address, kind) in [
        ("--master", cluster.agent(0), "master"),
        ("--agent", cluster.master(), "agent"),
        ("--agent", job_server.as_str(), "agent"),
        ("--job-server", cluster.master(), "job server"),
    ] {
        shell.fails(&format!("version {flag} {address} --release"), &format!("is not a Mesos {kind}"));
    }
    assert!(shell.json(&format!("version --agent {}", cluster.master()))["release"].is_null());
    assert_eq!(
        on_a_terminal(&cluster.scratch, cluster.master()),
        format!("mesos 1.5.3\nrelease {RELEASE}\n")
    );
}

#[test]
fn release_is_that_of_the_daemon() {
    let scratch = Scratch::new();
    let master = Mock::healthy().with("/version", "release", "7.8.9").serve();
    let shell = Shell { scratch: &scratch, master: &master };
    assert_eq!(shell.output(&format!("version --master {master} --release")), "7.8.9\n");
}

#[test]
fn daemon_without_a_release_is_reported_as_older() {
    let scratch = Scratch::new();
    let master = Mock::healthy().serve();
    let shell = Shell { scratch: &scratch, master: &master };
    shell.fails(&format!("version --master {master} --release"), "it runs 0.1.2 or earlier");
    assert!(shell.json(&format!("version --master {master}"))["release"].is_null());
    assert!(on_a_terminal(&scratch, &master).contains("release 0.1.2 or earlier"));
}
