//! Tests of the default work directory of `mesos local`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use mesos_testing::free_port;
use nix::sys::signal::Signal;

use crate::harness::{Daemon, Scratch, Shell, mesos, until};

/// Makes `mesos local` put its default work directory into `scratch`.
pub(super) fn in_scratch(scratch: &Scratch, mut command: Command) -> Command {
    command.env("XDG_STATE_HOME", scratch.join("state"));
    command
}

/// Returns the default work directories that exist.
pub(super) fn directories(scratch: &Scratch) -> Vec<PathBuf> {
    let entries = fs::read_dir(scratch.join("state/mesos/local")).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).filter(|path| path.is_dir()).collect()
}

fn start(scratch: &Scratch, name: &str, port: u16) -> Daemon {
    let mut command = in_scratch(scratch, mesos(scratch));
    command.args(["local", &format!("--port={port}")]);
    let mut local = Daemon::spawn(scratch, name, command);
    local.until_printed("'ready'", |output| output.find("ready\n"));
    local
}

fn stop(local: &mut Daemon) {
    local.signal(Signal::SIGINT);
    assert_eq!(local.wait().code(), Some(0), "{}", local.log());
}

#[test]
fn next_cluster_removes_the_directory_of_a_killed_one() {
    let scratch = Scratch::new();
    let mut first = start(&scratch, "first", 0);
    let mut second = start(&scratch, "second", 0);
    assert_eq!(directories(&scratch).len(), 2, "each has its own");
    first.kill();
    second.kill();
    stop(&mut start(&scratch, "third", 0));
    assert_eq!(directories(&scratch).len(), 0);
}

#[test]
fn job_finds_its_volume_after_its_cluster_was_stopped_or_killed() {
    let (scratch, port) = (Scratch::new(), free_port());
    let shell = Shell { scratch: &scratch, master: &format!("127.0.0.1:{port}") };
    let starts = scratch.join(&format!("state/mesos/local/{port}/agent-1/volumes/roles/db/db.0.data/starts"));
    let until_started = |count: usize| {
        until("the job to write", || {
            fs::read_to_string(&starts).ok().filter(|it| it.lines().count() == count)
        })
    };
    let mut local = start(&scratch, "first", port);
    scratch.file(
        "db.toml",
        "name = 'db'\nrole = 'db'\nvolumes = [{ path = 'data', size = 8 }]\n\
         command = 'echo >>data/starts; exec sleep 600'",
    );
    shell.output("job apply db.toml --detach");
    until_started(1);
    stop(&mut local);
    assert!(local.log().contains("note: keeping "), "{}", local.log());

    let mut local = start(&scratch, "second", port);
    until_started(2);
    local.kill();

    let mut local = start(&scratch, "third", port);
    assert!(local.log().contains("note: resuming the cluster in "), "{}", local.log());
    until_started(3);
    stop(&mut local);
}
