//! What the second stage tells the supervisor, and the supervisor the agent.

use std::io::{self, PipeReader, Read, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

use nix::unistd::dup2_stdout;

use super::{ENDED, FAILED, FETCHED};

/// A longer reason for a failed launch is cut.
const SIZE_MAX: usize = 64 * 1024;

/// What the second stage has said so far. It ends when the command runs, or with the second stage.
pub(super) struct Report {
    /// Until it has ended.
    pipe: Option<PipeReader>,
    text: Vec<u8>,
    /// Whether the agent was told that the command is about to run.
    fetched: bool,
    /// The standard input of the command, open until the second stage has its own.
    stdin: Option<OwnedFd>,
}

/// What it comes to.
pub(super) struct Outcome {
    /// Why the launch failed.
    pub(super) problem: Option<String>,
    /// How the command ended, if the second stage is not the command itself.
    pub(super) status: Option<i32>,
}

impl Report {
    pub(super) fn new(pipe: PipeReader, stdin: Option<OwnedFd>) -> Self {
        Self { pipe: Some(pipe), text: Vec::new(), fetched: false, stdin }
    }

    /// Where more will come, unless it has ended.
    pub(super) fn pipe(&self) -> Option<BorrowedFd<'_>> {
        self.pipe.as_ref().map(AsFd::as_fd)
    }

    /// Takes what has come, and tells the agent how the launch went once that is known.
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
            tell_agent(FETCHED);
        }
        if length == 0 || self.text.len() >= SIZE_MAX {
            (self.pipe, self.stdin) = (None, None);
            if let (false, Some(problem)) = (self.fetched, self.outcome().problem) {
                tell_agent(&format!("{FAILED}{problem}"));
            }
        }
    }

    pub(super) fn outcome(&self) -> Outcome {
        let text = String::from_utf8_lossy(&self.text);
        let (problem, status) = match text.rsplit_once(ENDED) {
            Some((problem, status)) => (problem, status.parse().ok()),
            None => (&*text, None),
        };
        let problem = match problem {
            "" if self.fetched => None,
            "" => Some("it was ended before its command could start".to_owned()),
            problem => Some(problem.to_owned()),
        };
        Outcome { problem, status }
    }
}

/// Says the one thing that an agent is told, which may have gone meanwhile.
pub(super) fn tell_agent(text: &str) {
    let mut stdout = io::stdout();
    let _ = stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush());
    if let Ok(null) = std::fs::OpenOptions::new().write(true).open("/dev/null") {
        let _ = dup2_stdout(&null);
    }
}
