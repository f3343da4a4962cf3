//! Tests that `mesos run` and `mesos execute` explain long waits, and limit the wait for a kill.

use std::os::unix::process::CommandExt as _;
use std::process::Stdio;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::bad_servers::stalling;
use crate::harness::{Cluster, Daemon, Scratch, Shell, get_json, mesos, until};

const EXECUTE: &str = "execute --name=job --resources=cpus:0.1;mem:32";

fn start(scratch: &Scratch, master: &str, name: &str, line: &str) -> Daemon {
    Daemon::spawn(scratch, name, Shell { scratch, master }.command(line))
}

fn until_logged(daemon: &Daemon, text: &str) {
    until(text, || daemon.log().contains(text).then_some(()));
}

/// Waits until the master has `count` tasks in a state.
fn until_tasks(cluster: &Cluster, state: &str, count: usize) {
    until(state, || {
        let tasks = get_json(cluster.master(), "/tasks");
        let found = tasks["tasks"].as_array()?.iter().filter(|task| task["state"] == state);
        (found.count() == count).then_some(())
    });
}

#[test]
fn waits_for_the_master_and_for_an_agent_are_explained_unless_quiet() {
    let cluster = Cluster::separate(0, &[], &[]);
    let (scratch, master, stalled) = (&cluster.scratch, cluster.master(), stalling(""));
    let mut quiet = start(scratch, master, "quiet", &format!("run -q --master {master} true"));
    // The others start later, so this one has waited longer than they have.
    until("the quiet command to subscribe", || {
        get_json(master, "/frameworks")["frameworks"].get(0).map(drop)
    });
    let run = start(scratch, master, "run", &format!("run --master {master} true"));
    let execute = start(scratch, master, "execute", &format!("{EXECUTE} --command=true"));
    let connecting = start(scratch, master, "connecting", &format!("run --master {stalled} true"));
    for command in [&run, &execute] {
        until_logged(command, "waiting for an offer: no agent is registered with the master");
    }
    until_logged(&connecting, &format!("waiting for the master at {stalled} to respond"));
    quiet.signal(Signal::SIGTERM);
    assert_eq!(quiet.wait().code(), Some(130));
    assert_eq!(quiet.log(), "");
}

#[test]
fn task_that_stages_on_a_stopped_agent_is_explained_and_abandoned_after_sigterm() {
    let mut cluster = Cluster::separate(1, &["--agent_ping_timeout=10mins"], &["--hostname=node1"]);
    cluster.agent_daemon(0).signal(Signal::SIGSTOP);
    let (scratch, master) = (&cluster.scratch, cluster.master());
    let run = format!("run --master {master} --grace-period 0secs --kill-timeout 1ms true");
    let task = r#"{"name":"job","task_id":{"value":"job"},"command":{"value":"true"},
        "resources":[{"name":"cpus","type":"SCALAR","scalar":{"value":0.1}}],
        "kill_policy":{"grace_period":{"nanoseconds":0}}}"#;
    let execute = format!("execute --kill_timeout=1ms --task '{task}'");
    let commands = [start(scratch, master, "run", &run), start(scratch, master, "execute", &execute)];
    for mut command in commands {
        until_logged(&command, "waiting for the task to start: agent node1 (");
        assert!(command.log().contains(") does not respond at http://"), "{}", command.log());
        command.signal(Signal::SIGTERM);
        assert_eq!(command.wait().code(), Some(130), "{}", command.log());
        assert!(command.log().contains("may still be running on agent"), "{}", command.log());
    }
    cluster.agent_daemon(0).signal(Signal::SIGCONT);
}

#[test]
fn kill_on_a_stopped_agent_is_explained_and_its_timeout_is_reported_even_if_quiet() {
    let mut cluster = Cluster::separate(1, &["--agent_ping_timeout=10mins"], &["--hostname=node1"]);
    let run = |name: &str, flags: &str| {
        let line = format!("run --master {} --grace-period 0secs {flags} 'sleep 1000'", cluster.master());
        start(&cluster.scratch, cluster.master(), name, &line)
    };
    let mut patient = run("patient", "--kill-timeout 10mins");
    let mut quiet = run("quiet", "--quiet --kill-timeout 1ms");
    until_tasks(&cluster, "TASK_RUNNING", 2);
    cluster.agent_daemon(0).signal(Signal::SIGSTOP);
    patient.signal(Signal::SIGTERM);
    quiet.signal(Signal::SIGINT);
    assert_eq!(quiet.wait().code(), Some(130), "{}", quiet.log());
    assert!(quiet.log().contains("the task may still be running on agent"), "{}", quiet.log());
    until_logged(&patient, "waiting for the task to be killed: agent node1 (");
    cluster.agent_daemon(0).signal(Signal::SIGCONT);
    assert_eq!(patient.wait().code(), Some(130), "{}", patient.log());
    assert!(patient.log().contains("TASK_KILLED"), "{}", patient.log());
    assert!(!patient.log().contains("may still be running"), "{}", patient.log());
    cluster.until_no_containers(0);
}

#[test]
fn run_exits_after_sigterm_although_its_output_is_not_read() {
    let scratch = Scratch::new();
    let marker = scratch.path().join("written");
    let task = format!("seq 100000; touch {}; exec sleep 1000", marker.display());
    let mut command = mesos(&scratch);
    command.args(["run", "-q", "--grace-period=0secs", "--kill-timeout=1secs", &task]);
    command.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut run = command.spawn().expect("failed to start the command under test");
    until("the task to write more than a pipe holds", || marker.exists().then_some(()));
    kill(Pid::from_raw(run.id().cast_signed()), Signal::SIGTERM).expect("failed to signal the child");
    let status = until("the command to exit", || run.try_wait().expect("failed to wait for the child"));
    assert_eq!(status.code(), Some(130));
}
