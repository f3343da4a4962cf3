//! Long-running child processes.

use std::fs::{self, File, OpenOptions};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::Pid;

use super::scratch::Scratch;
use super::wait::{POLL_INTERVAL, TIMEOUT, until};

/// Timeout for a daemon to exit after SIGTERM.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// A child in its own process group, stopped when this is dropped.
pub(crate) struct Daemon {
    child: Child,
    output: PathBuf,
    log: PathBuf,
    exited: bool,
}

impl Daemon {
    /// Starts `mesos` with `arguments`. Its output and log go to `<name>.out` and `<name>.log` in `scratch`.
    pub(crate) fn start(scratch: &Scratch, name: &str, arguments: &[String]) -> Self {
        let mut command = super::mesos(scratch);
        command.args(arguments);
        Self::spawn(scratch, name, command)
    }

    /// Like [`Self::start`], for any command.
    pub(crate) fn spawn(scratch: &Scratch, name: &str, mut command: Command) -> Self {
        let output = scratch.path().join(format!("{name}.out"));
        let log = scratch.path().join(format!("{name}.log"));
        let stdout = File::create(&output).expect("a file for the output");
        // A restarted daemon appends to its previous log.
        let stderr = OpenOptions::new().create(true).append(true).open(&log).expect("a file for the log");
        // The agents of one test do not share a root either. A `--cgroups_root` flag takes precedence.
        command.env("MESOS_CGROUPS_ROOT", format!("{}-{name}", scratch.cgroups_root()));
        command.process_group(0).stdin(Stdio::null()).stdout(stdout).stderr(stderr);
        let child = command.spawn();
        let child = child.unwrap_or_else(|error| panic!("failed to start {command:?}: {error}"));
        Self { child, output, log, exited: false }
    }

    pub(crate) fn pid(&self) -> Pid {
        Pid::from_raw(i32::try_from(self.child.id()).expect("a process id"))
    }

    /// Returns its standard output so far.
    pub(crate) fn output(&self) -> String {
        fs::read_to_string(&self.output).unwrap_or_default()
    }

    /// Returns its log, including earlier runs under the same name.
    pub(crate) fn log(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.log).unwrap_or_default()).into_owned()
    }

    /// Returns whether it is still running.
    pub(crate) fn is_running(&mut self) -> bool {
        self.status().is_none()
    }

    /// Returns its exit status if it has exited.
    pub(crate) fn status(&mut self) -> Option<ExitStatus> {
        let status = self.child.try_wait().expect("failed to wait for the child");
        self.exited |= status.is_some();
        status
    }

    /// Waits for it to exit.
    pub(crate) fn wait(&mut self) -> ExitStatus {
        until("a program to exit", || self.status())
    }

    /// Sends it a signal.
    pub(crate) fn signal(&self, signal: Signal) {
        kill(self.pid(), signal).expect("failed to signal the child");
    }

    /// Kills the daemon but not its children.
    pub(crate) fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        self.wait();
    }

    /// Waits until `found` returns a value for the daemon's output.
    #[track_caller]
    pub(crate) fn until_printed<T>(&mut self, what: &str, mut found: impl FnMut(&str) -> Option<T>) -> T {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let exited = self.status();
            let output = self.output();
            if let Some(value) = found(&output) {
                return value;
            }
            let fail =
                |why: &str| panic!("waiting for {what}, but {why}; it printed:\n{output}\n{}", self.log());
            if let Some(status) = exited {
                fail(&format!("it exited with {status}"));
            }
            if Instant::now() > deadline {
                fail("timed out");
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        if !self.exited {
            let _ = kill(self.pid(), Signal::SIGTERM);
            let deadline = Instant::now() + STOP_TIMEOUT;
            while self.is_running() && Instant::now() < deadline {
                std::thread::sleep(Duration::from_millis(5));
            }
            if self.is_running() {
                let _ = killpg(self.pid(), Signal::SIGKILL);
                let _ = self.child.wait();
                eprintln!("a daemon had to be killed: {}", self.log.display());
            }
        }
        let log = self.log();
        if !std::thread::panicking() {
            assert!(!log.contains("panicked at"), "{}: {log}", self.log.display());
        } else {
            let lines: Vec<_> = log.lines().collect();
            let end = lines[lines.len().saturating_sub(60)..].join("\n");
            eprintln!("the end of {}:\n{end}\n", self.log.display());
        }
    }
}
