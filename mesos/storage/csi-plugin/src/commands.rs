//! Programs of the system that do the work: they know more about file systems than we would.

use std::ffi::OsStr;
use std::io::ErrorKind;
use std::process::{Command, Stdio};

use libprocess_grpc::Status;

/// The longest text of a failed program that is passed on.
const TEXT_MAX: usize = 1000;

/// Runs a program to its end, and gives what it writes.
pub(crate) fn run<S: AsRef<OsStr>>(
    program: &str,
    arguments: impl IntoIterator<Item = S>,
) -> Result<String, Status> {
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::null()).env("LC_ALL", "C");
    let output = command.output().map_err(|error| match error.kind() {
        ErrorKind::NotFound => {
            Status::failed_precondition(format!("the program '{program}' is not installed, and is needed"))
        }
        _ => Status::internal(format!("cannot run '{program}': {error}")),
    })?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned());
    }
    let text = String::from_utf8_lossy(&output.stderr);
    let text: String = text.trim().chars().take(TEXT_MAX).collect();
    Err(Status::internal(format!("'{program}' failed ({}): {text}", output.status)))
}
