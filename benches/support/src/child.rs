//! A part of a benchmark in a process of its own, so that it is measured apart from the rest.

use std::fmt::Display;
use std::io::{BufRead, BufReader, Read};
use std::process::{ChildStdout, Command, ExitCode, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::time::ClockId;
use nix::unistd::Pid;

/// This program once more. The process ends with this handle.
#[derive(Debug)]
pub struct Child {
    process: std::process::Child,
    output: BufReader<ChildStdout>,
}

impl Child {
    /// Starts this program with arguments that have it call [`serve`].
    ///
    /// # Panics
    ///
    /// It cannot be started.
    pub fn start<A: Display>(arguments: impl IntoIterator<Item = A>) -> Self {
        let program = std::env::current_exe().expect("this program has a path");
        let mut process = Command::new(program)
            .args(arguments.into_iter().map(|argument| argument.to_string()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("this program starts");
        let output = BufReader::new(process.stdout.take().expect("it is piped"));
        Self { process, output }
    }

    /// Waits for the next line that it prints.
    ///
    /// # Panics
    ///
    /// It has ended without one.
    pub fn line(&mut self) -> String {
        let mut line = String::new();
        let length = self.output.read_line(&mut line).expect("the other process prints text");
        assert_ne!(length, 0, "the other process has ended early");
        line.trim().to_owned()
    }

    /// Sends it a signal.
    ///
    /// # Panics
    ///
    /// It has ended.
    pub fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.process.id() as i32), signal).expect("the other process lives");
    }

    /// The processor time that it took so far, of all threads and in the kernel too.
    ///
    /// # Panics
    ///
    /// It has ended.
    pub fn cpu(&self) -> Duration {
        let pid = Pid::from_raw(self.process.id() as i32);
        let clock = ClockId::pid_cpu_clock_id(pid).expect("the other process lives");
        clock.now().expect("the other process lives").into()
    }

    /// The most memory that it has held at a time, in MiB.
    ///
    /// # Panics
    ///
    /// It has ended.
    pub fn memory_max(&self) -> f64 {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.process.id()));
        let status = status.expect("the other process lives");
        let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
        let kilobytes = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<f64>().ok());
        kilobytes.expect("the kernel tells the memory of a process") / 1024.0
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        // It is gone already, or goes now.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Is such a process: runs a future, and keeps what it returns until standard input ends.
///
/// # Panics
///
/// There can be no threads.
pub fn serve<T>(start: impl Future<Output = T>) -> ExitCode {
    let runtime = tokio::runtime::Runtime::new().expect("threads can be started");
    let _running = runtime.block_on(start);
    // An error is an end, too.
    let _ = std::io::stdin().read_to_end(&mut Vec::new());
    ExitCode::SUCCESS
}
