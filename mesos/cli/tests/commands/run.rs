//! Tests of `mesos run`.

use std::fs;

use nix::sys::signal::Signal;

use super::call;
use crate::harness::{
    Cluster, Daemon, Scratch, Shell, finish, get_json, mesos, mesos_on_a_terminal, processes_of, until,
};

/// Asserts that the command left no processes or files behind.
#[track_caller]
pub(super) fn assert_cleaned_up(scratch: &Scratch) {
    let left: Vec<_> =
        fs::read_dir(scratch.temporary()).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(left.is_empty(), "{left:?}");
    assert_eq!(super::local::directories(scratch).first(), None);
    let processes = processes_of(scratch.path());
    let command =
        |pid| fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap_or_default().replace('\0', " ");
    assert!(processes.is_empty(), "{:?}", processes.iter().map(command).collect::<Vec<_>>());
}

#[test]
fn run_prints_the_output_of_the_command() {
    let scratch = Scratch::new();
    let run = call(&scratch, &["run", "echo hello from Mesos"]);
    assert_eq!((run.code, run.stdout.as_str()), (Some(0), "hello from Mesos\n"), "{}", run.stderr);
    assert_cleaned_up(&scratch);
}

#[test]
fn run_uses_the_configured_master_unless_it_is_told_to_run_locally() {
    let cluster = Cluster::local(1);
    let completed = || get_json(cluster.master(), "/frameworks")["completed_frameworks"].clone();
    let shell = Shell::of(&cluster);
    assert_eq!(shell.output("run --local 'echo here'"), "here\n");
    assert_eq!(completed(), serde_json::json!([]));

    shell.output("run true");
    let config = cluster.scratch.file("config.toml", &format!("master = '{}'", cluster.master()));
    let run = finish(mesos(&cluster.scratch).env("MESOS_CONFIG", config).args(["run", "true"]));
    assert_eq!(run.code, Some(0), "{run:?}");
    let framework = until("both frameworks to complete", || completed().get(1).cloned());
    assert_eq!(framework["checkpoint"], true);
    assert_eq!(framework["completed_tasks"][0]["limits"]["mem"], "Infinity");
}

#[test]
fn run_keeps_stdout_and_stderr_separate() {
    let scratch = Scratch::new();
    let run = call(&scratch, &["run", "--quiet", "echo out; echo err >&2"]);
    assert_eq!((run.code, run.stdout.as_str()), (Some(0), "out\n"), "{}", run.stderr);
    // The executor's own output must not appear.
    assert_eq!(run.stderr, "err\n");
    assert_cleaned_up(&scratch);
}

#[test]
fn flags_may_follow_the_command() {
    let scratch = Scratch::new();
    let run = call(&scratch, &["run", "echo a; echo $B", "--quiet", "--env", "B=b"]);
    assert_eq!((run.code, run.stdout.as_str(), run.stderr.as_str()), (Some(0), "a\nb\n", ""));
}

#[test]
fn run_reports_the_amounts_when_its_local_cluster_is_too_small() {
    let scratch = Scratch::new();
    for resources in ["cpus:9999", "foo:1"] {
        let run = call(&scratch, &["run", "--quiet", "--resources", resources, "true"]);
        assert_eq!((run.code, run.stdout.as_str()), (Some(1), ""), "{}", run.stderr);
        for part in ["the task needs ", resources, "but a local cluster on this machine has ", "disk:"] {
            assert!(run.stderr.contains(part), "{}", run.stderr);
        }
    }
    assert_cleaned_up(&scratch);
}

#[test]
fn run_reports_available_resources_while_it_waits() {
    let cluster = Cluster::local(1);
    for quiet in [&["--quiet"][..], &[]] {
        let mut command = mesos(&cluster.scratch);
        command.args(["run", "--master", cluster.master(), "--resources", "cpus:9999", "true"]).args(quiet);
        let name = format!("run-{}", quiet.len());
        let mut run = Daemon::spawn(&cluster.scratch, &name, command);
        let expected = "needs cpus:9999; mem:32, but the offer has cpus:2; ";
        until("the available resources to be reported", || run.log().contains(expected).then_some(()));
        run.signal(Signal::SIGINT);
        assert_eq!(run.wait().code(), Some(130), "{}", run.log());
        assert_eq!(run.log().lines().count(), 1, "{}", run.log());
    }
}

#[test]
fn run_exits_with_the_status_of_the_command() {
    let scratch = Scratch::new();
    let run = call(&scratch, &["run", "exit 7"]);
    assert_eq!(run.code, Some(7), "{}", run.stderr);
    assert_cleaned_up(&scratch);
}

#[test]
fn run_fails_for_a_nonexistent_command() {
    let cluster = Cluster::local(1);
    let shell = call(&cluster.scratch, &["run", "--master", cluster.master(), "no-such-command"]);
    assert_eq!(shell.code, Some(127), "{}", shell.stderr);
    assert!(shell.stderr.contains("no-such-command"), "{}", shell.stderr);
    let program =
        call(&cluster.scratch, &["run", "--master", cluster.master(), "--", "/no/such/program", "argument"]);
    assert!(program.code.is_some_and(|code| code != 0), "{program:?}");
    assert!(program.stderr.contains("TASK_FAILED"), "{}", program.stderr);
    assert!(program.stderr.contains("/no/such/program"), "{}", program.stderr);
}

#[test]
fn command_after_dashes_runs_without_a_shell() {
    let cluster = Cluster::local(1);
    let run = call(&cluster.scratch, &["run", "--master", cluster.master(), "--", "echo", "$HOME", "a  b"]);
    assert_eq!((run.code, run.stdout.as_str()), (Some(0), "$HOME a  b\n"), "{}", run.stderr);
}

#[test]
fn variables_and_resources_reach_the_command() {
    let cluster = Cluster::local(1);
    let arguments =
        ["run", "--master", cluster.master(), "--env", "NAME=a value", "--resources", "cpus:0.5;mem:64"];
    let run = call(&cluster.scratch, &[&arguments[..], &["echo $NAME"]].concat());
    assert_eq!((run.code, run.stdout.as_str()), (Some(0), "a value\n"), "{}", run.stderr);
}

#[test]
fn ctrl_c_or_hangup_kills_the_command_and_cleans_up() {
    for signal in [Signal::SIGINT, Signal::SIGHUP] {
        let scratch = Scratch::new();
        let mut command = mesos_on_a_terminal(&scratch);
        // The task prints the marker itself, which proves that it is running.
        command.args(["run", "--grace-period", "1secs", "echo started; sleep 1000"]);
        let mut run = Daemon::spawn(&scratch, "run", command);
        run.until_printed("the task to print", |output| output.contains("started\n").then_some(()));
        run.signal(signal);
        assert_eq!(run.wait().code(), Some(130), "{}", run.log());
        assert!(run.log().contains("TASK_KILLED"), "{}", run.log());
        assert_cleaned_up(&scratch);
    }
}

#[test]
fn daemonized_child_of_the_command_is_killed() {
    let scratch = Scratch::new();
    let run = call(&scratch, &["run", "setsid sleep 1000 & echo forked"]);
    assert_eq!((run.code, run.stdout.as_str()), (Some(0), "forked\n"), "{}", run.stderr);
    until("the forked process to exit", || processes_of(scratch.path()).is_empty().then_some(()));
}

#[test]
fn uri_is_fetched_into_the_sandbox() {
    let cluster = Cluster::local(1);
    let path = cluster.scratch.file("data.txt", "fetched\n");
    for uri in [path.clone(), format!("file://{path}")] {
        let run =
            call(&cluster.scratch, &["run", "--master", cluster.master(), "--uri", &uri, "cat data.txt"]);
        assert_eq!((run.code, run.stdout.as_str()), (Some(0), "fetched\n"), "{uri}: {}", run.stderr);
    }
    let absent = cluster.scratch.join("absent");
    let run = call(&cluster.scratch, &["run", "--master", cluster.master(), "--uri", &absent, "true"]);
    assert!(run.code.is_some_and(|code| code != 0), "{run:?}");
    assert!(run.stderr.contains("TASK_FAILED") && run.stderr.contains(&absent), "{}", run.stderr);
}

#[test]
fn run_as_a_nonexistent_user_fails_and_names_the_user() {
    let cluster = Cluster::local(1);
    let run =
        call(&cluster.scratch, &["run", "--master", cluster.master(), "--user", "no-such-user", "true"]);
    assert!(run.code.is_some_and(|code| code != 0), "{run:?}");
    assert!(run.stderr.contains("no-such-user"), "{}", run.stderr);
}
