//! Helpers for commands that run to completion.

use std::io::Read;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use super::scratch::Scratch;
use super::wait::{TIMEOUT, until_within};

/// Returns a command for the binary under test. Its temporary files go to `scratch`, and it is isolated from
/// the user's settings.
pub(crate) fn mesos(scratch: &Scratch) -> Command {
    command(scratch, env!("CARGO_BIN_EXE_mesos"))
}

/// Like [`mesos`], but restores the default SIGHUP handling in case the tests run under nohup.
pub(crate) fn mesos_on_a_terminal(scratch: &Scratch) -> Command {
    let mut command = command(scratch, "env");
    command.args(["--default-signal=HUP", env!("CARGO_BIN_EXE_mesos")]);
    command
}

/// Like [`mesos`], but in a new session with its own controlling terminal.
pub(crate) fn mesos_in_a_session(scratch: &Scratch) -> Command {
    let mut command = command(scratch, "setsid");
    command.args(["--ctty", "--wait", env!("CARGO_BIN_EXE_mesos")]);
    command
}

/// Like [`mesos`], but with these limits on open files, as `SOFT:HARD`.
pub(crate) fn mesos_with_open_files(scratch: &Scratch, limits: &str) -> Command {
    let mut command = command(scratch, "prlimit");
    command.args([&format!("--nofile={limits}"), env!("CARGO_BIN_EXE_mesos")]);
    command
}

fn command(scratch: &Scratch, program: &str) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(|name| name.starts_with("MESOS_") || name.starts_with("LIBPROCESS_")) {
            command.env_remove(name);
        }
    }
    command.env("MESOS_CGROUPS_ROOT", scratch.cgroups_root());
    command.env("XDG_CONFIG_HOME", scratch.path()).env("XDG_STATE_HOME", scratch.join("state"));
    command.env("TMPDIR", scratch.temporary()).current_dir(scratch.path());
    command
}

/// The result of a finished command.
#[derive(Debug)]
pub(crate) struct Finished {
    /// The exit code, or `None` if the command was killed by a signal.
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// Runs a command to completion.
pub(crate) fn finish(command: &mut Command) -> Finished {
    finish_within(TIMEOUT, command)
}

/// Like [`finish`], with another timeout.
pub(crate) fn finish_within(timeout: Duration, command: &mut Command) -> Finished {
    command.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let child = command.spawn();
    let mut child = child.unwrap_or_else(|error| panic!("failed to start {command:?}: {error}"));
    let stdout = read(child.stdout.take().expect("a pipe"));
    let stderr = read(child.stderr.take().expect("a pipe"));
    let status = until_within(timeout, "a command to exit", || {
        child.try_wait().expect("failed to wait for the child")
    });
    let [stdout, stderr] = [stdout, stderr].map(|thread| thread.join().expect("a reader thread panicked"));
    Finished { code: status.code(), stdout, stderr }
}

fn read(mut pipe: impl Read + Send + 'static) -> thread::JoinHandle<String> {
    thread::spawn(move || {
        let mut bytes = Vec::new();
        pipe.read_to_end(&mut bytes).expect("failed to read from the pipe");
        String::from_utf8_lossy(&bytes).into_owned()
    })
}

/// Runs curl, or reports a skip and returns `None` if it is not installed.
pub(crate) fn curl(arguments: &[&str]) -> Option<Finished> {
    if Command::new("curl").arg("--version").output().is_err() {
        super::skip("curl is missing");
        return None;
    }
    let mut command = Command::new("curl");
    command.args(["--silent", "--show-error", "--max-time", "30", "--noproxy", "*"]).args(arguments);
    Some(finish(&mut command))
}
