//! Tests of how commands exit when interrupted or killed.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::Value;

use super::call;
use super::local::{directories, in_scratch};
use super::run::assert_cleaned_up;
use crate::harness::{Cluster, Daemon, Scratch, finish, get_json, mesos, mesos_on_a_terminal, until};

/// A task that prints `started` and ignores SIGTERM and SIGINT.
const STUBBORN: &str = "trap '' TERM INT; echo started; while :; do sleep 0.2; done";

/// Starts the `STUBBORN` task with extra arguments and waits until it is running.
fn stubborn(scratch: &Scratch, arguments: &[&str]) -> Daemon {
    let mut command = mesos(scratch);
    command.args(["run", "--grace-period", "10mins", STUBBORN]).args(arguments);
    let mut run = Daemon::spawn(scratch, "run", command);
    run.until_printed("the task to print", |output| output.contains("started\n").then_some(()));
    run
}

fn until_logged(daemon: &Daemon, text: &str) {
    until(text, || daemon.log().contains(text).then_some(()));
}

/// The grace period is far longer than the test timeout.
#[test]
fn second_ctrl_c_stops_everything_immediately() {
    let scratch = Scratch::new();
    let mut run = stubborn(&scratch, &[]);
    run.signal(Signal::SIGINT);
    until_logged(&run, "TASK_KILLING");
    run.signal(Signal::SIGINT);
    assert_eq!(run.wait().code(), Some(130), "{}", run.log());
    assert_cleaned_up(&scratch);
}

#[test]
fn second_ctrl_c_stops_the_tasks_of_a_local_cluster_immediately() {
    let mut cluster = Cluster::local(1);
    let master = cluster.master().to_owned();
    let mut run = stubborn(&cluster.scratch, &["--master", &master]);
    // The framework is removed, and the agent waits for its executor.
    run.kill();
    let frameworks = || get_json(&master, "/frameworks")["completed_frameworks"].as_array().map(Vec::len);
    until("the framework to complete", || (frameworks() == Some(1)).then_some(()));
    let local = cluster.daemon();
    local.signal(Signal::SIGINT);
    local.signal(Signal::SIGTERM);
    assert_eq!(local.wait().code(), Some(0), "{}", local.log());
}

#[test]
fn hangup_stops_a_local_cluster_and_cleans_up() {
    for signal in [Signal::SIGHUP, Signal::SIGINT] {
        let scratch = Scratch::new();
        let mut command = in_scratch(&scratch, mesos_on_a_terminal(&scratch));
        command.args(["local", "--port=0"]);
        let mut local = Daemon::spawn(&scratch, "local", command);
        local.until_printed("'ready'", |output| output.contains("ready\n").then_some(()));
        local.signal(signal);
        assert_eq!(local.wait().code(), Some(0), "{}", local.log());
        assert_cleaned_up(&scratch);
    }
}

#[test]
fn startup_of_many_agents_can_be_interrupted() {
    let scratch = Scratch::new();
    let mut command = in_scratch(&scratch, mesos(&scratch));
    command.args(["local", "--port=0", "--agents=100", "--resources=cpus:1;mem:32"]);
    let mut local = Daemon::spawn(&scratch, "local", command);
    until("startup to begin", || directories(&scratch).pop());
    local.signal(Signal::SIGINT);
    assert_eq!(local.wait().code(), Some(0), "{}", local.log());
    assert_cleaned_up(&scratch);
}

#[test]
fn too_many_agents_are_rejected_with_the_limit() {
    let scratch = Scratch::new();
    let done = finish(in_scratch(&scratch, mesos(&scratch)).args(["local", "--port=0", "--agents=100000"]));
    assert_eq!((done.code, done.stdout.as_str()), (Some(1), ""), "{}", done.stderr);
    for part in ["100000 agents are too many", "can run with"] {
        assert!(done.stderr.contains(part), "{}", done.stderr);
    }
    assert_cleaned_up(&scratch);
}

#[test]
fn next_command_removes_the_directory_of_a_killed_one() {
    let scratch = Scratch::new();
    // Without a state directory, the cluster uses a temporary one.
    let mut command = mesos(&scratch);
    command.env("XDG_STATE_HOME", scratch.file("file", "")).args(["local", "--port=0"]);
    let mut local = Daemon::spawn(&scratch, "local", command);
    local.until_printed("'ready'", |output| output.contains("ready\n").then_some(()));
    assert!(local.log().contains("not safe for volumes"), "{}", local.log());
    let directories = || fs::read_dir(scratch.temporary()).unwrap().count();
    let next = || assert_eq!(call(&scratch, &["run", "true"]).code, Some(0));
    next();
    assert_eq!(directories(), 1, "a directory that is in use is kept");
    local.kill();
    next();
    assert_eq!(directories(), 0);
}

/// The command reports the task that it leaves running and how to stop it. The test then follows those
/// instructions.
#[test]
fn task_left_running_without_a_master_is_reported() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let master = cluster.master().to_owned();
    let mut run = stubborn(&cluster.scratch, &["-q", "--master", &master]);
    cluster.daemon().kill();
    run.signal(Signal::SIGINT);
    until_logged(&run, "the task will be killed once it is back");
    assert!(run.log().contains(&format!("the master at {master} is unavailable")), "{}", run.log());
    run.signal(Signal::SIGINT);
    assert_eq!(run.wait().code(), Some(130), "{}", run.log());
    let log = run.log();
    assert!(log.contains("the task is left running") && log.contains("it never does"), "{log}");
    let curl = log.split_once("curl -d ").expect("instructions for killing the task").1.trim();
    assert!(curl.ends_with(&format!(" http://{master}/master/teardown")), "{log}");
    let body = curl.split(' ').next().expect("a body");
    cluster.restart_master();
    cluster.until_agents(1);
    let torn_down = crate::harness::post(
        &master,
        "/master/teardown",
        "application/x-www-form-urlencoded",
        body.as_bytes(),
    );
    assert_eq!(torn_down.status, 200, "{}", torn_down.text());
}

/// The command sends the pending kill once it reconnects to the master.
#[test]
fn task_is_killed_after_the_master_restarts() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let master = cluster.master().to_owned();
    let mut command = mesos(&cluster.scratch);
    command.args(["run", "echo started; exec sleep 1000", "--master", &master]);
    let mut run = Daemon::spawn(&cluster.scratch, "run", command);
    run.until_printed("the task to print", |output| output.contains("started\n").then_some(()));
    cluster.daemon().kill();
    until_logged(&run, "waiting for a master");
    run.signal(Signal::SIGINT);
    until_logged(&run, "the task will be killed once it is back");
    // The master does not know the task until its agent reregisters.
    cluster.agent_daemon(0).signal(Signal::SIGSTOP);
    cluster.restart_master();
    let frameworks = || get_json(&master, "/frameworks")["frameworks"].as_array().map(Vec::len);
    until("the command to resubscribe", || (frameworks() == Some(1)).then_some(()));
    cluster.agent_daemon(0).signal(Signal::SIGCONT);
    assert_eq!(run.wait().code(), Some(130), "{}", run.log());
    assert_eq!(frameworks(), Some(0));
    // The task is stopped by the kill or, if the agent reregisters after the command exits, because its
    // framework has completed.
    until("the task to terminate", || {
        let containers: Value = get_json(cluster.agent(0), "/containers");
        containers.as_array().is_some_and(Vec::is_empty).then_some(())
    });
}
