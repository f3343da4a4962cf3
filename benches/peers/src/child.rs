//! Measurements in a separate process, of this program or of its build for another release.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitCode, Stdio};

/// An executable of this benchmark.
pub(crate) struct Program(PathBuf);

impl Program {
    pub(crate) fn current() -> Self {
        Self(std::env::current_exe().expect("failed to find the current executable"))
    }

    pub(crate) fn at(path: &str) -> Result<Self, String> {
        // Cargo runs a benchmark in its package's directory, and not in the user's.
        let hint = if Path::new(path).is_relative() { "; use an absolute path" } else { "" };
        match std::fs::canonicalize(path) {
            Ok(path) if path.is_file() => Ok(Self(path)),
            Ok(_) => Err(format!("'{path}' is not a file")),
            Err(error) => Err(format!("cannot open '{path}': {error}{hint}")),
        }
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.0);
        command.args(arguments);
        command
    }

    pub(crate) fn figures(&self, arguments: &[&str]) -> Vec<f64> {
        figures(&mut self.command(arguments))
    }
}

/// Runs a command and parses the numbers on the last line that it prints.
pub(crate) fn figures(command: &mut Command) -> Vec<f64> {
    let output = command.stderr(Stdio::inherit()).output();
    let output = output.unwrap_or_else(|error| panic!("failed to start {command:?}: {error}"));
    let printed = String::from_utf8_lossy(&output.stdout);
    let parse = |line: &str| line.split_whitespace().map(str::parse).collect();
    match printed.lines().last().map(parse) {
        Some(Ok(figures)) if output.status.success() => figures,
        _ => panic!("{command:?} exited with {} and printed '{printed}'", output.status),
    }
}

/// A server in a child process, killed when this handle is dropped.
pub(crate) struct Server {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    pub(crate) address: String,
}

impl Server {
    pub(crate) fn start(program: &Program, arguments: &[&str]) -> Self {
        let mut child = program
            .command(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("failed to start the child process");
        let input = child.stdin.take().expect("stdin is piped");
        let output = BufReader::new(child.stdout.take().expect("stdout is piped"));
        let mut server = Self { child, input, output, address: String::new() };
        server.address = server.line();
        assert!(!server.address.is_empty(), "{arguments:?} exited without an address");
        server
    }

    /// Returns the server's CPU time so far.
    pub(crate) fn cpu_ns(&mut self) -> u64 {
        writeln!(self.input, "cpu").expect("failed to write to the server");
        self.line().parse().expect("the server did not print a number")
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.output.read_line(&mut line).expect("failed to read from the server");
        line.trim().to_owned()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Errors only mean that the process has already exited.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Prints the server's address, then its CPU time for each line of input until standard input is closed.
pub(crate) fn report_cpu_time(address: impl std::fmt::Display) -> ExitCode {
    println!("{address}");
    for line in std::io::stdin().lines() {
        if line.is_err() {
            break;
        }
        println!("{}", crate::measure::cpu_ns());
    }
    ExitCode::SUCCESS
}
