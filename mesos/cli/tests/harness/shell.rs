//! Command lines that run against one master.

use std::process::Command;

use serde_json::Value;

use super::{Cluster, Finished, Scratch, finish, mesos};

/// Runs commands that find their master through the environment.
pub(crate) struct Shell<'a> {
    pub(crate) scratch: &'a Scratch,
    pub(crate) master: &'a str,
}

impl<'a> Shell<'a> {
    pub(crate) fn of(cluster: &'a Cluster) -> Self {
        Self { scratch: &cluster.scratch, master: cluster.master() }
    }

    /// Builds a command from words separated by spaces. A final argument may be in single quotes.
    pub(crate) fn command(&self, line: &str) -> Command {
        let (words, quoted) =
            line.split_once(" '").map_or((line, None), |(words, rest)| (words, rest.strip_suffix('\'')));
        let mut command = mesos(self.scratch);
        command.env("MESOS_MASTER", self.master).args(words.split(' ')).args(quoted);
        command
    }

    #[track_caller]
    pub(crate) fn exits(&self, line: &str, code: i32) -> Finished {
        let done = finish(&mut self.command(line));
        assert_eq!(done.code, Some(code), "{line}: {done:?}");
        done
    }

    #[track_caller]
    pub(crate) fn output(&self, line: &str) -> String {
        self.exits(line, 0).stdout
    }

    #[track_caller]
    pub(crate) fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.output(&format!("{line} --json"))).expect("JSON")
    }

    /// Returns the rows of a table without its header, with single spaces between the cells.
    #[track_caller]
    pub(crate) fn rows(&self, line: &str) -> Vec<String> {
        self.output(line)
            .lines()
            .skip(1)
            .map(|row| row.split_whitespace().collect::<Vec<_>>().join(" "))
            .collect()
    }

    #[track_caller]
    pub(crate) fn fails(&self, line: &str, part: &str) {
        let done = self.exits(line, 1);
        assert!(done.stderr.contains(part), "{line}: expected '{part}' in: {}", done.stderr);
    }
}
