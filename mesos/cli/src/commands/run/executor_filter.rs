//! Filters the command executor's own messages out of the sandbox's `stderr`.
//!
//! They are not output of the command, and `mesos run` reports the same information itself. Their text is
//! derived from the task, except for the final line: that is attributed to the executor only if nothing
//! follows it and it matches the message of the terminal status update.

use std::time::Duration;

use mesos_api::v1::TaskId;

/// Prefixes of the executor's final line.
const ENDS: [&str; 2] = ["Command exited with status ", "Command terminated with signal "];

/// Minimum length of a partial prefix match for the text to be held back until more arrives.
const BEGIN_BYTES_MIN: usize = 12;

/// Maximum length of a line after its known prefix.
const REST_BYTES_MAX: usize = 4096; // a path

/// A streaming filter that removes the executor's lines.
pub(super) struct ExecutorFilter {
    /// Prefixes of lines that are the executor's regardless of their position.
    lines: Vec<String>,
    /// Text held back because it may be an executor line, or the start of one.
    held: Vec<u8>,
}

enum Fit {
    No,
    /// The text matches so far, but is incomplete.
    Begins,
    /// A complete line of this many bytes matches.
    Whole(usize),
}

impl ExecutorFilter {
    /// Creates a filter for a task that fetches `uris`.
    pub(super) fn new(task: &TaskId, uris: &[String], grace_period: Duration) -> Self {
        let mut lines = vec![
            format!("Started task {task} as process "),
            format!("The task did not exit within {grace_period:?}: killing it"),
        ];
        for uri in uris.iter().map(|uri| mesos_api::redact::uri(uri)) {
            lines.extend([format!("Fetching '{uri}'"), format!("Fetched '{uri}' to ")]);
        }
        Self { lines, held: Vec::new() }
    }

    /// Returns the next chunk without the executor's lines.
    pub(super) fn pass(&mut self, piece: Vec<u8>) -> Vec<u8> {
        let mut text = std::mem::take(&mut self.held);
        text.extend(piece);
        let (mut passed, mut rest) = (Vec::with_capacity(text.len()), text.as_slice());
        while let Some(at) = rest.iter().position(|byte| b"STCF".contains(byte)) {
            let (before, from) = rest.split_at(at);
            passed.extend_from_slice(before);
            rest = match self.fit(from) {
                Fit::Whole(length) => from.get(length..).unwrap_or_default(),
                Fit::Begins => {
                    self.held = from.to_vec();
                    return passed;
                }
                Fit::No => {
                    passed.extend(from.first());
                    from.get(1..).unwrap_or_default()
                }
            };
        }
        passed.extend_from_slice(rest);
        passed
    }

    /// Returns the held-back text, unless it is the executor's termination message.
    pub(super) fn finish(self, message: &str) -> Vec<u8> {
        let line = self.held.trim_suffix(b"\n");
        if line == message.as_bytes() { Vec::new() } else { self.held }
    }

    fn fit(&self, text: &[u8]) -> Fit {
        let ends = ENDS.iter().map(|begin| match fit(begin, text) {
            Fit::Whole(length) if length < text.len() => Fit::No,
            Fit::Whole(_) => Fit::Begins,
            other => other,
        });
        let lines = self.lines.iter().map(|begin| fit(begin, text));
        lines.chain(ends).find(|fit| !matches!(fit, Fit::No)).unwrap_or(Fit::No)
    }
}

/// Matches the start of `text` against a line with the prefix `begin`.
fn fit(begin: &str, text: &[u8]) -> Fit {
    let begin = begin.as_bytes();
    let Some(rest) = text.strip_prefix(begin) else {
        let begins = text.len() >= BEGIN_BYTES_MIN && begin.starts_with(text);
        return if begins { Fit::Begins } else { Fit::No };
    };
    match rest.iter().take(REST_BYTES_MAX + 1).position(|byte| *byte == b'\n') {
        Some(length) => Fit::Whole(begin.len() + length + 1),
        None if rest.len() <= REST_BYTES_MAX => Fit::Begins,
        None => Fit::No,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const END: &str = "Command exited with status 3";

    /// Checks the filter's output for each chunk, followed by its output at the end.
    fn check(pieces: &[&str], message: &str, expected: &[&str]) {
        let mut filter =
            ExecutorFilter::new(&"t-1".into(), &["file:///a".to_owned()], Duration::from_secs(3));
        let mut passed: Vec<_> = pieces.iter().map(|piece| filter.pass(piece.as_bytes().to_vec())).collect();
        passed.push(filter.finish(message));
        let passed: Vec<_> = passed.into_iter().map(|bytes| String::from_utf8(bytes).unwrap()).collect();
        assert_eq!(passed, expected, "{pieces:?}");
    }

    #[test]
    fn executor_lines_are_removed() {
        check(
            &["Started task t-1 as process 12\nerr\n", "Command exited with status 3\n"],
            END,
            &["err\n", "", ""],
        );
        check(&["Started task t-1", " as process 1", "2\na\n"], END, &["", "", "a\n", ""]);
        let late =
            "no end\nThe task did not exit within 3s: killing it\nCommand terminated with signal Killed\n";
        check(&[late], "Command terminated with signal Killed", &["no end\n", ""]);
        check(
            &["Fetching 'file:///a'\nFetched 'file:///a' to '/s/a'\nStarted task t-1 as process 12\nF\n"],
            END,
            &["F\n", ""],
        );
        check(&["no line endCommand exited with status 3", "\n"], END, &["no line end", "", ""]);
    }

    #[test]
    fn command_lines_are_kept() {
        check(&["Fetching 'file:///b'\n"], END, &["Fetching 'file:///b'\n", ""]);
        check(&["Started task t-2 as process 12\n"], END, &["Started task t-2 as process 12\n", ""]);
        check(&["Command exited with status 3\nno\n"], END, &["Command exited with status 3\nno\n", ""]);
        let twice = "Command exited with status 3\nCommand exited with status 3\n";
        check(&[twice], END, &["Command exited with status 3\n", ""]);
        check(&["Command exited with status 4\n"], END, &["", "Command exited with status 4\n"]);
        check(&["Command: ", "Command", "?"], END, &["Command: ", "Command", "?", ""]);
    }
}
