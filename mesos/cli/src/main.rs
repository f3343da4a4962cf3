//! The `mesos` command: one binary for operators, daemons and their helpers.
//!
//! `mesos COMMAND` does one thing; `mesos help` lists them. Started under the name of one of Mesos'
//! own programs (`mesos-master`, `mesos-cat` and others), it is that program.

#![forbid(unsafe_code)]

mod address;
mod api;
mod args;
mod attach;
mod commands;
mod config;
mod daemon;
mod follow;
mod interrupt;
mod leader;
mod names;
mod output;
mod sandbox;
mod temporary;
mod terminal;
mod work_dir;

use std::process::ExitCode;
use std::time::Duration;

/// So long work on threads may take to end.
const WORK_WAIT_MAX: Duration = Duration::from_secs(1);

#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    if let Some(code) = mesos_local::helpers::dispatch() {
        return code;
    }
    let arguments = std::env::args_os().map(|argument| argument.to_string_lossy().into_owned()).collect();
    let arguments = names::meant(arguments);
    if let Some(code) = daemon::dispatch(&arguments) {
        return code;
    }
    let parsed = args::Args::read(arguments);
    let mut directory = None;
    match runtime().and_then(|runtime| {
        let code = runtime.block_on(commands::perform(parsed.command, &mut directory));
        // Output that nobody takes must not keep the program; but what is written to the directory must have ended
        // before that goes.
        let wait_max = if directory.is_some() { WORK_WAIT_MAX } else { Duration::from_millis(100) };
        runtime.shutdown_timeout(wait_max);
        code
    }) {
        Ok(code) => code,
        Err(error) => output::failure(&error),
    }
}

fn runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    use anyhow::Context as _;
    tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .context("cannot start the threads that everything here runs on")
}
