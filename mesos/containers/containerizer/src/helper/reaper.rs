//! Process 1 of a container that has processes to itself: ends with the command, and takes all others with it.
//!
//! A command could not be that itself: the kernel ignores most signals to process 1, and orphans would come to it.

use std::convert::Infallible;
use std::fs::File;
use std::os::fd::AsFd;

use mesos_linux::reaper::{Memory, Reaper};

use super::ENDED;
use super::stdin::Stdin;
use super::supervisor::block_signals;

/// Has another process go on, while this one waits for it and then reports how it ended; returns why there is none. Only the
/// other has `stdin` from then on: who writes it must notice when the command reads no more.
pub(super) fn split(
    report: &File,
    stdin: Stdin,
    memory: Memory,
    go_on: impl FnOnce(Stdin) -> Infallible,
) -> String {
    let signals = match block_signals() {
        Ok(signals) => signals,
        Err(error) => return format!("failed to block signals: {}", error.desc()),
    };
    let reaper =
        Reaper { signals, report: report.as_fd(), prefix: ENDED, given_away: stdin.descriptor(), memory };
    format!("failed to leave process 1 to itself: {}", reaper.start(|| go_on(stdin)))
}
