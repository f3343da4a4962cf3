//! Runs a program of the host to its end, with a timeout.

use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use crate::launcher::DEFAULT_PATH;

/// The interval between checks for the program's exit.
const INTERVAL: Duration = Duration::from_millis(2);

/// Longer output is truncated.
const OUTPUT_SIZE_MAX: u64 = 4 << 20;

/// What happens to a program's standard error.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Errors {
    Discard,
    AddToOutput,
}

/// Returns the path of a program in `PATH`, or else in the default search path.
pub(crate) fn find(name: &str) -> Option<PathBuf> {
    let own = std::env::var_os("PATH").unwrap_or_default();
    let directories = std::env::split_paths(&own).chain(std::env::split_paths(DEFAULT_PATH));
    directories.map(|directory| directory.join(name)).find(|path| path.is_absolute() && path.is_file())
}

/// Returns the program's status and output.
pub(crate) fn run(
    mut command: Command,
    input: String,
    errors: Errors,
    timeout: Duration,
) -> io::Result<(ExitStatus, Vec<u8>)> {
    let (reader, writer) = io::pipe()?;
    command.stderr(match errors {
        Errors::Discard => Stdio::null(),
        Errors::AddToOutput => writer.try_clone()?.into(),
    });
    let mut child = command.stdin(Stdio::piped()).stdout(writer).spawn()?;
    // The command holds the pipe open.
    drop(command);
    let stdin = child.stdin.take();
    // Ignore write errors: a program that does not read its input reports its own failure.
    thread::Builder::new().spawn(move || stdin.map(|mut stdin| stdin.write_all(input.as_bytes())))?;
    let (sender, receiver) = mpsc::channel();
    thread::Builder::new().spawn(move || {
        let mut output = Vec::new();
        let read = reader.take(OUTPUT_SIZE_MAX).read_to_end(&mut output);
        // The receiver is dropped after a timeout.
        let _ = sender.send(read.map(|_| output));
    })?;
    let started = Instant::now();
    let status = loop {
        match child.try_wait()? {
            Some(status) => break status,
            None if started.elapsed() >= timeout => {
                let _ = child.kill();
                let _ = child.wait();
                return Err(io::Error::other(format!(
                    "it timed out after {}",
                    stout::duration::format(timeout)
                )));
            }
            None => thread::sleep(INTERVAL),
        }
    };
    // A process that the program left running may hold its output open.
    let output = receiver.recv_timeout(timeout.saturating_sub(started.elapsed()));
    let output = output.map_err(|_| io::Error::other("timed out waiting for the end of its output"))??;
    Ok((status, output))
}

/// Returns the output of a program that must succeed. The error has its status and output.
pub(crate) fn output(command: Command, input: String, timeout: Duration) -> io::Result<String> {
    let (status, output) = run(command, input, Errors::AddToOutput, timeout)?;
    let output = String::from_utf8_lossy(&output);
    match status.success() {
        true => Ok(output.into_owned()),
        false => Err(io::Error::other(format!("{status}: {:.1000}", output.trim()))),
    }
}
