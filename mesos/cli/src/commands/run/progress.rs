//! Progress messages of `mesos run`, printed to standard error.

use std::io::IsTerminal;

use mesos_api::v1::TaskId;

use crate::output::{note, paint};

#[derive(Clone)]
pub(super) struct Progress {
    task_id: TaskId,
    quiet: bool,
    /// The last deduplicated message.
    last_message: String,
}

impl Progress {
    pub(super) fn new(task_id: TaskId, quiet: bool) -> Self {
        Self { task_id, quiet, last_message: String::new() }
    }

    pub(super) fn is_quiet(&self) -> bool {
        self.quiet
    }

    /// Prints a message unless `--quiet` is set.
    pub(super) fn info(&self, text: &str) {
        if !self.quiet {
            self.warn(text);
        }
    }

    /// Like `info`, but skips consecutive duplicates.
    pub(super) fn info_once(&mut self, text: String) {
        if text != self.last_message {
            self.info(&text);
            self.last_message = text;
        }
    }

    /// Reports a wait that may be indefinite. The first such message is printed even with `--quiet`.
    pub(super) fn waiting(&mut self, text: String) {
        if self.quiet && self.last_message.is_empty() {
            self.warn(&text);
            self.last_message = text;
        } else {
            self.info_once(text);
        }
    }

    /// Prints a message, even with `--quiet`.
    pub(super) fn warn(&self, text: &str) {
        note(&paint(std::io::stderr().is_terminal(), "2", &format!("[{}] {text}", self.task_id)));
    }
}
