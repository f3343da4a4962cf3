//! Execution of the system utilities to which the plugin delegates file system work.

use std::ffi::OsStr;
use std::io::ErrorKind;
use std::process::{Command, Stdio};

use libprocess_grpc::Status;

/// The limit on the length of a failed command's output in an error message.
const TEXT_MAX: usize = 1000;

/// Runs a program to completion and returns its standard output.
pub(crate) fn run<S: AsRef<OsStr>>(
    program: &str,
    arguments: impl IntoIterator<Item = S>,
) -> Result<String, Status> {
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::null()).env("LC_ALL", "C");
    let output = command.output().map_err(|error| match error.kind() {
        ErrorKind::NotFound => {
            Status::failed_precondition(format!("required program '{program}' is not installed"))
        }
        _ => Status::internal(format!("failed to run '{program}': {error}")),
    })?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned());
    }
    let text = String::from_utf8_lossy(&output.stderr);
    let text: String = text.trim().chars().take(TEXT_MAX).collect();
    Err(Status::internal(format!("'{program}' failed ({}): {text}", output.status)))
}
