//! Re-executes this program to take a measurement in a separate process.

use std::process::{Command, Stdio};

pub(crate) fn command(arguments: &[&str]) -> Command {
    let program = std::env::current_exe().expect("failed to find the current executable");
    let mut command = Command::new(program);
    command.args(arguments);
    command
}

/// Runs the child and parses the line of numbers that it prints.
pub(crate) fn figures(arguments: &[&str]) -> Vec<f64> {
    let output =
        command(arguments).stderr(Stdio::inherit()).output().expect("failed to start the child process");
    let printed = String::from_utf8_lossy(&output.stdout);
    let figures: Result<Vec<_>, _> = printed.split_whitespace().map(str::parse).collect();
    match figures {
        Ok(figures) if output.status.success() => figures,
        _ => panic!("{arguments:?} exited with {} and printed '{printed}'", output.status),
    }
}
