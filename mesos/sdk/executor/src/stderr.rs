//! The executor's messages on stderr, which it shares with its tasks.

use std::io::{self, Write};

/// Writes a line to stderr in a single write. `eprintln!` uses several writes, which could interleave with a
/// task's output.
pub(crate) fn log_line(line: &str) {
    // There is nowhere to report a failure.
    let _ = io::stderr().write_all(format!("{line}\n").as_bytes());
}
