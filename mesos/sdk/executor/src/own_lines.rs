//! What an executor says in the error output that it shares with its tasks.

use std::io::{self, Write};

/// Writes a line at once: in pieces, as `eprintln!` does it, what a task prints could come between them.
pub(crate) fn say(line: &str) {
    // There is nowhere left to say that this failed.
    let _ = io::stderr().write_all(format!("{line}\n").as_bytes());
}
