//! Launch reports from the init stage to the supervisor, and from the supervisor to the agent.

use std::io::{self, PipeReader, Read, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

use nix::unistd::dup2_stdout;

use super::{EXITED, FAILED, FETCHED};

/// Longer launch failure messages are truncated.
const SIZE_MAX: usize = 64 * 1024;

/// The init stage's report so far. It ends when the command is executed or the init stage exits.
pub(super) struct Report {
    /// `None` once the report has ended.
    pipe: Option<PipeReader>,
    text: Vec<u8>,
    /// Whether the agent was notified that the command is about to run.
    fetched: bool,
    /// The command's standard input, held open until the init stage has opened its own.
    stdin: Option<OwnedFd>,
}

/// The parsed result of a report.
pub(super) struct Outcome {
    /// Why the launch failed.
    pub(super) problem: Option<String>,
    /// The command's wait status, if the init stage is not itself the command.
    pub(super) status: Option<i32>,
}

impl Report {
    pub(super) fn new(pipe: PipeReader, stdin: Option<OwnedFd>) -> Self {
        Self { pipe: Some(pipe), text: Vec::new(), fetched: false, stdin }
    }

    /// Returns the pipe to poll, or `None` if the report has ended.
    pub(super) fn pipe(&self) -> Option<BorrowedFd<'_>> {
        self.pipe.as_ref().map(AsFd::as_fd)
    }

    /// Reads the available data and sends the launch result to the agent once it is known.
    pub(super) fn read(&mut self) {
        let Some(pipe) = &mut self.pipe else { return };
        let mut buffer = [0; 1024];
        let length = match pipe.read(&mut buffer) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return,
            length => length.unwrap_or(0),
        };
        self.text.extend_from_slice(buffer.get(..length).unwrap_or_default());
        if !self.fetched && self.text.starts_with(FETCHED.as_bytes()) {
            (self.fetched, self.stdin) = (true, None);
            self.text.drain(..FETCHED.len());
            report_to_agent(FETCHED);
        }
        if length == 0 || self.text.len() >= SIZE_MAX {
            (self.pipe, self.stdin) = (None, None);
            if let (false, Some(problem)) = (self.fetched, self.outcome().problem) {
                report_to_agent(&format!("{FAILED}{problem}"));
            }
        }
    }

    pub(super) fn outcome(&self) -> Outcome {
        let text = String::from_utf8_lossy(&self.text);
        let (problem, status) = match text.rsplit_once(EXITED) {
            Some((problem, status)) => (problem, status.parse().ok()),
            None => (&*text, None),
        };
        let problem = match problem {
            "" if self.fetched => None,
            "" => Some("the container was terminated before its command started".to_owned()),
            problem => Some(problem.to_owned()),
        };
        Outcome { problem, status }
    }
}

/// Sends the launch result, the last message to the agent. Errors are ignored because the agent may have
/// exited.
pub(super) fn report_to_agent(text: &str) {
    let mut stdout = io::stdout();
    let _ = stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush());
    if let Ok(null) = std::fs::OpenOptions::new().write(true).open("/dev/null") {
        let _ = dup2_stdout(&null);
    }
}
