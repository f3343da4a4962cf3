//! Runs part of a benchmark in a child process, so that it can be measured separately.

use std::fmt::Display;
use std::io::{BufRead, BufReader, Read};
use std::process::{ChildStdout, Command, ExitCode, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// A child process that re-executes this program. It is killed when this handle is dropped.
#[derive(Debug)]
pub struct Child {
    process: std::process::Child,
    output: BufReader<ChildStdout>,
}

impl Child {
    /// Starts this program with arguments that make it call [`serve`].
    ///
    /// # Panics
    ///
    /// Panics if the process cannot be started.
    pub fn start<A: Display>(arguments: impl IntoIterator<Item = A>) -> Self {
        let program = std::env::current_exe().expect("failed to find the current executable");
        let mut process = Command::new(program)
            .args(arguments.into_iter().map(|argument| argument.to_string()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("failed to start the child process");
        let output = BufReader::new(process.stdout.take().expect("stdout is piped"));
        Self { process, output }
    }

    /// Returns the next line of the child's output, blocking until there is one.
    ///
    /// # Panics
    ///
    /// Panics if the child exits first.
    pub fn line(&mut self) -> String {
        let mut line = String::new();
        let length = self.output.read_line(&mut line).expect("failed to read from the child process");
        assert_ne!(length, 0, "the child process exited early");
        line.trim().to_owned()
    }

    /// Sends a signal to the child.
    ///
    /// # Panics
    ///
    /// Panics if the child has exited.
    pub fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.process.id() as i32), signal).expect("the child process has exited");
    }

    /// Returns the child's user and system CPU time so far, across all threads.
    ///
    /// # Panics
    ///
    /// Panics if the child has exited.
    pub fn cpu(&self) -> Duration {
        crate::usage::cpu(self.process.id()).expect("the child process has exited")
    }

    /// Returns the child's peak memory in MiB.
    ///
    /// # Panics
    ///
    /// Panics if the child has exited.
    pub fn peak_memory(&self) -> f64 {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.process.id()));
        let status = status.expect("the child process has exited");
        let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
        let kilobytes = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<f64>().ok());
        kilobytes.expect("the process status has no VmHWM") / 1024.0
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        // Errors only mean that the process has already exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Runs the child side: awaits `start` and keeps its result alive until standard input is closed.
///
/// # Panics
///
/// Panics if the runtime cannot be started.
pub fn serve<T>(start: impl Future<Output = T>) -> ExitCode {
    let runtime = tokio::runtime::Runtime::new().expect("failed to start the runtime");
    let _running = runtime.block_on(start);
    // Treat a read error as end of input.
    let _ = std::io::stdin().read_to_end(&mut Vec::new());
    ExitCode::SUCCESS
}
