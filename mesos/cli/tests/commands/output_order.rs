//! A task's output precedes its final status, and does not delay the handling of Ctrl-C.

use std::fs::{self, File};
use std::io::{PipeReader, Read as _};
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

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

/// The output of the task in [`start_flood`], which is many times the capacity of a pipe.
const FLOOD_BYTES: usize = 4_000_000;

/// The time that a slow reader takes for each page.
const READ_INTERVAL: Duration = Duration::from_millis(20);

/// Starts `mesos run` with both streams in one pipe. Its task writes to the file descriptor `stream`, and creates
/// the file `marker` when it is killed.
fn start_flood(cluster: &Cluster, stream: u8, marker: &str) -> (Child, PipeReader) {
    let script = format!(
        "trap 'touch {marker}; exit' TERM; yes | head -c {FLOOD_BYTES} >flood; sleep 0.2; cat flood >&{stream}; \
         sleep 1000 & wait"
    );
    let (reader, writer) = std::io::pipe().unwrap();
    let mut command = mesos(&cluster.scratch);
    command.args(["run", "--master", cluster.master(), "--kill-timeout=5mins", &script]);
    command.stdin(Stdio::null()).stdout(writer.try_clone().unwrap()).stderr(writer);
    (command.spawn().unwrap(), reader)
}

fn read_slowly_until(reader: &mut PipeReader, is_complete: impl Fn(&str) -> bool) -> String {
    let mut buffer = [0; 4096];
    let mut printed = String::new();
    while !is_complete(&printed) {
        std::thread::sleep(READ_INTERVAL);
        let count = reader.read(&mut buffer).unwrap();
        assert!(count > 0, "the command has exited");
        printed.push_str(std::str::from_utf8(&buffer[..count]).unwrap());
    }
    printed
}

#[test]
fn ctrl_c_kills_the_task_and_is_reported_ahead_of_unread_output() {
    let cluster = Cluster::local(1);
    for stream in [1, 2] {
        let marker = cluster.scratch.join(&format!("killed-{stream}"));
        let (mut child, mut reader) = start_flood(&cluster, stream, &marker);
        read_slowly_until(&mut reader, |text| text.len() > FLOOD_BYTES / 20 && text.contains("TASK_RUNNING"));
        kill(Pid::from_raw(child.id().cast_signed()), Signal::SIGINT).unwrap();
        until("the task to be killed while nothing reads", || Path::new(&marker).exists().then_some(()));

        let ahead = read_slowly_until(&mut reader, |text| text.contains("killing the task")).len();
        assert!(ahead < FLOOD_BYTES / 4, "the message waited for {ahead} bytes");
        let rest = std::io::read_to_string(reader).unwrap();
        assert_eq!(child.wait().unwrap().code(), Some(130));
        assert!(rest.lines().last().unwrap().contains("TASK_KILLED"));
    }
}
