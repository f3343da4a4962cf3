//! Process 1 of a container that has processes to itself: ends with the command, and takes all others with it.
//!
//! A command could not be that itself: the kernel ignores most signals to process 1, and orphans would come to it.

use std::fs::File;
use std::io::Write;

use mesos_linux::process::{Forked, exit, fork};

use super::ENDED;
use super::stdin::Stdin;
use super::supervisor::{block_signals, take_signal};

/// Goes on as another process, while this one waits for it and then reports how it ended. Only the other has `stdin`
/// from then on: who writes it must notice when the command reads no more.
pub(super) fn split(report: &mut File, stdin: Stdin) -> Result<Stdin, String> {
    let signals = block_signals().map_err(|error| format!("failed to block signals: {}", error.desc()))?;
    let forked = fork().map_err(|error| format!("failed to leave process 1 to itself: {error}"))?;
    let Forked::Parent(command) = forked else { return Ok(stdin) };
    drop(stdin);
    let status = loop {
        if let Some(status) = signals.wait().ok().and_then(|signal| take_signal(command, signal)) {
            break status;
        }
    };
    let _ = report.write_all(format!("{ENDED}{status}").as_bytes());
    // Whatever else this process holds belongs to its other half.
    exit(0)
}
