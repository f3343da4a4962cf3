//! A task's output precedes its final status.

use std::fs::{self, File};
use std::process::Stdio;

use super::call;
use crate::harness::{Cluster, Scratch, mesos, until};

/// Runs `mesos` with both streams in one file, like `>FILE 2>&1`, and returns the lines.
fn merged_lines(scratch: &Scratch, arguments: &[&str]) -> Vec<String> {
    let path = scratch.join("merged");
    let file = File::create(&path).unwrap();
    let mut command = mesos(scratch);
    command.args(arguments).stdin(Stdio::null()).stdout(file.try_clone().unwrap()).stderr(file);
    let mut child = command.spawn().unwrap();
    until("the command to exit", || child.try_wait().unwrap());
    fs::read_to_string(path).unwrap().lines().map(str::to_owned).collect()
}

/// Asserts that `output` is a whole line, that the last line has `status`, and that no line is empty.
#[track_caller]
fn assert_order(lines: &[String], output: &str, status: &str) {
    let (last, earlier) = lines.split_last().expect("some output");
    assert!(last.contains(status), "{lines:#?}");
    assert!(earlier.iter().any(|line| line == output), "{lines:#?}");
    assert!(!earlier.iter().any(String::is_empty), "{lines:#?}");
}

#[test]
fn final_status_is_last_on_an_embedded_cluster() {
    let lines = merged_lines(&Scratch::new(), &["run", "echo hello from Mesos"]);
    assert_order(&lines, "hello from Mesos", "TASK_FINISHED");
}

#[test]
fn final_status_is_last_on_an_existing_cluster() {
    let cluster = Cluster::local(1);
    for (command, status) in [
        ("echo text", "TASK_FINISHED"),
        ("printf text", "TASK_FINISHED"),
        ("echo text; exit 3", "TASK_FAILED"),
        // The executor writes to the same file when it has started the command.
        ("sleep 0.2; printf text >&2; exit 3", "TASK_FAILED"),
    ] {
        let lines = merged_lines(&cluster.scratch, &["run", "--master", cluster.master(), command]);
        assert_order(&lines, "text", status);
    }
}

#[test]
fn separate_streams_get_no_additional_newline() {
    let run = call(&Scratch::new(), &["run", "printf text"]);
    assert_eq!(run.stdout, "text");
    assert!(!run.stderr.lines().any(str::is_empty), "{run:?}");
}

#[test]
fn result_of_a_job_follows_the_output_of_all_its_tasks() {
    let cluster = Cluster::local(1);
    let job = "name = 'pair'\nkind = 'batch'\nmanual = true\ncount = 2\ncommand = 'printf @'\n";
    let file = cluster.scratch.file("pair.toml", job);
    let applied = call(&cluster.scratch, &["job", "apply", "--master", cluster.master(), &file]);
    assert_eq!(applied.code, Some(0), "{applied:?}");
    let lines = merged_lines(&cluster.scratch, &["job", "run", "--master", cluster.master(), "pair"]);
    let (last, earlier) = lines.split_last().expect("some output");
    assert_eq!(last, "pair: run 1 succeeded", "{lines:#?}");
    assert_eq!(earlier.concat().matches('@').count(), 2, "{lines:#?}");
}
