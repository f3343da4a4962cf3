//! Tests of large output and closed output pipes.

use std::fs;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

use super::run::assert_cleaned_up;
use crate::harness::{
    Cluster, Finished, Framework, Scratch, Shell, TIMEOUT, command_task, finish, finish_within,
    framework_info, mesos, until,
};

/// The shell's exit status for a program killed by SIGPIPE.
const SIGPIPE_STATUS: Option<i32> = Some(141);

/// Runs `mesos` with a closed pipe as its standard output.
fn run_with_closed_stdout(scratch: &Scratch, arguments: &[&str]) -> Finished {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut command = super::local::in_scratch(scratch, mesos(scratch));
    command.args(arguments).process_group(0).stdin(Stdio::null()).stdout(writer).stderr(Stdio::piped());
    let child = command.spawn().expect("failed to start the command under test");
    let output = child.wait_with_output().expect("failed to wait for the child");
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    Finished { code: output.status.code(), stdout: String::new(), stderr }
}

#[test]
fn command_exits_quietly_on_a_broken_pipe() {
    let cluster = Cluster::local(1);
    let master = cluster.master();
    let mut framework = Framework::subscribe(master, framework_info("unread"));
    framework.run(|offer| command_task("unread-1", offer, "seq 1 1000; sleep 1000"));
    let has_printed = || {
        let cat = finish(mesos(&cluster.scratch).args(["cat", "--master", master, "unread-1"]));
        cat.stdout.ends_with("\n1000\n").then_some(())
    };
    until("the task to print", has_printed);
    for arguments in [
        &["agents", "--master", master][..],
        &["agents", "--json", "--master", master],
        &["frameworks", "--master", master],
        &["tasks", "--all", "--master", master],
        &["tasks", "--json", "--master", master],
        &["ls", "--master", master, "unread-1"],
        &["ls", "--json", "--master", master, "unread-1"],
        &["cat", "--master", master, "unread-1"],
        &["tail", "--master", master, "unread-1"],
        &["tail", "-f", "--master", master, "unread-1"],
        &["version"],
        &["version", "--json"],
        &["version", "--master", master],
        &["api", "descriptors"],
        &["master", "--help"],
        &["local", "--version"],
        &["local", "--port=0"],
    ] {
        let done = run_with_closed_stdout(&cluster.scratch, arguments);
        assert_eq!(done.code, SIGPIPE_STATUS, "{arguments:?}: {}", done.stderr);
        let problem = ["error", "panicked"].iter().any(|word| done.stderr.contains(word));
        assert!(!problem, "{arguments:?}: {}", done.stderr);
    }
    // The argument parser prints these and ignores write errors.
    for arguments in [&["help"][..], &["help", "run"], &["tasks", "--help"]] {
        let done = run_with_closed_stdout(&cluster.scratch, arguments);
        assert_eq!((done.code, done.stderr.as_str()), (Some(0), ""), "{arguments:?}");
    }
}

#[test]
fn run_kills_the_task_on_a_broken_pipe() {
    let scratch = Scratch::new();
    let run = run_with_closed_stdout(&scratch, &["run", "yes"]);
    assert_eq!(run.code, SIGPIPE_STATUS, "{}", run.stderr);
    assert!(run.stderr.contains("TASK_KILLED"), "{}", run.stderr);
    assert_cleaned_up(&scratch);
}

#[test]
fn failure_to_write_output_is_an_error() {
    let scratch = Scratch::new();
    for task in ["echo x", "echo x; sleep 1000", "exit 3; echo x"] {
        let full = fs::OpenOptions::new().write(true).open("/dev/full").expect("/dev/full");
        let mut command = mesos(&scratch);
        command.args(["run", "-q", task]).process_group(0).stdin(Stdio::null()).stdout(full);
        let done = command.stderr(Stdio::piped()).output().expect("failed to start the command under test");
        let stderr = String::from_utf8_lossy(&done.stderr);
        if task.starts_with("exit") {
            assert_eq!(done.status.code(), Some(3), "{stderr}");
            continue;
        }
        assert_eq!(done.status.code(), Some(1), "{task}: {stderr}");
        assert_eq!(stderr.matches("No space left on device").count(), 1, "{task}: {stderr}");
    }
    assert_cleaned_up(&scratch);
}

/// Runs a shell script with the command under test as `$MESOS` and returns its output.
fn shell(scratch: &Scratch, script: &str) -> String {
    let mut command = Command::new("bash");
    command.args(["-c", script]).env("MESOS", env!("CARGO_BIN_EXE_mesos"));
    // Some scripts pass hundreds of megabytes through a debug build.
    let done = finish_within(5 * TIMEOUT, command.env("TMPDIR", scratch.temporary()));
    assert_eq!(done.code, Some(0), "{}", done.stderr);
    done.stdout
}

/// With the default size limit, the output file would fill up twice, possibly before the first poll.
#[test]
fn large_task_output_is_complete() {
    let scratch = Scratch::new();
    let digest = shell(&scratch, "set -o pipefail; $MESOS run -q 'seq 1 27000000' | cksum");
    assert_eq!(digest, shell(&scratch, "seq 1 27000000 | cksum"));
    assert_cleaned_up(&scratch);
}

/// The output file fills up once, so no timing can lose any of it.
#[test]
fn output_is_complete_across_a_rotation() {
    let cluster = Cluster::local(1);
    let script =
        format!("set -o pipefail; $MESOS run -q --master {} 'seq 1 14000000' | cksum", cluster.master());
    assert_eq!(shell(&cluster.scratch, &script), shell(&cluster.scratch, "seq 1 14000000 | cksum"));
}

/// The agent keeps no rotated file, and the task fills many at once.
#[test]
fn run_fails_if_output_is_lost() {
    let flags = [
        "--container_logger=org_apache_mesos_LogrotateContainerLogger",
        r#"--modules={"libraries": [{"modules": [{"name": "org_apache_mesos_LogrotateContainerLogger",
            "parameters": [{"key": "max_stdout_size", "value": "4KB"},
                           {"key": "logrotate_stdout_options", "value": "rotate 0"}]}]}]}"#,
    ];
    let cluster = Cluster::separate(1, &[], &flags);
    let run = Shell::of(&cluster).exits("run -q 'head -c 1000000 /dev/zero'", 1);
    assert!(run.stderr.contains("bytes of stdout were rotated away"), "{}", run.stderr);
}

#[test]
fn end_of_the_output_is_not_truncated() {
    let cluster = Cluster::local(1);
    let script = format!("$MESOS run -q --master {} 'seq 1 200000' | tail -1", cluster.master());
    for _ in 0..5 {
        assert_eq!(shell(&cluster.scratch, &script), "200000\n");
    }
}

#[test]
fn cat_and_tail_print_the_requested_part_of_a_long_file() {
    let cluster = Cluster::local(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("long"));
    framework.run(|offer| command_task("long-1", offer, "seq 1 600000 > 'a file'; touch done; sleep 1000"));
    let look = |script: &str| {
        let script = script.replace("MASTER", &format!("--master {}", cluster.master()));
        shell(&cluster.scratch, &format!("set -o pipefail; {script}"))
    };
    until("the file", || look("$MESOS ls MASTER long-1").contains("done\n").then_some(()));
    let lines = |script: &str| shell(&cluster.scratch, script);
    assert_eq!(look("$MESOS cat MASTER long-1 'a file' | cksum"), lines("seq 1 600000 | cksum"));
    let tail = "$MESOS tail MASTER -n 400000 long-1 'a file' | cksum";
    assert_eq!(look(tail), lines("seq 200001 600000 | cksum"));
    let all = "$MESOS tail MASTER -n 700000 long-1 'a file' | cksum";
    assert_eq!(look(all), lines("seq 1 600000 | cksum"));
}
