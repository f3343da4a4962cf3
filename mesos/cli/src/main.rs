//! The `mesos` command: a single binary for the operator CLI, the daemons and their helper processes.
//!
//! `mesos help` lists the subcommands. When invoked under the name of an Apache Mesos program
//! (`mesos-master`, `mesos-cat` and others), it acts as that program.

#![forbid(unsafe_code)]

mod address;
mod agent_conditions;
mod agent_directory;
mod aliases;
mod api;
mod args;
mod attach;
mod commands;
mod config;
mod connection_failures;
mod daemon;
mod follow;
mod leader;
mod local_master;
mod os;
mod output;
mod release;
mod sandbox;
mod short_id;
mod slow_disk;
mod stored_login;
mod temporary;
mod transport;
mod work_dir;

use std::process::ExitCode;
use std::time::Duration;

use commands::ImageSupport;

/// Maximum time to wait for blocking tasks when the runtime shuts down.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    if let Some(code) = mesos_local::helpers::dispatch() {
        return code;
    }
    let arguments = std::env::args_os().map(|argument| argument.to_string_lossy().into_owned()).collect();
    os::start(aliases::expand(arguments), run)
}

fn run(arguments: Vec<String>) -> ExitCode {
    if let Some(code) = daemon::dispatch(&arguments) {
        return code;
    }
    let parsed = args::Args::read(aliases::accept_docker_flags(arguments));
    if let args::Command::Run(args::Run { image: Some(_), master: None, .. }) = &parsed.command {
        match os::images::prepare() {
            Ok(ImageSupport::Available) => {}
            Ok(ImageSupport::Unavailable(reason)) => {
                return output::failure(&anyhow::anyhow!("cannot run an image: {reason}"));
            }
            Err(error) => return output::failure(&error),
        }
    }
    let mut directory = None;
    match runtime().and_then(|runtime| {
        let code = runtime.block_on(commands::perform(parsed.command, &mut directory));
        // A blocked write to the output must not prevent exit, but writes to the temporary directory must
        // finish before it is removed.
        let timeout = if directory.is_some() { SHUTDOWN_TIMEOUT } else { Duration::from_millis(100) };
        runtime.shutdown_timeout(timeout);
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
        .context("failed to start the async runtime")
}
