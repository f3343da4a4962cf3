//! Windows. The items are documented in `unix.rs` and its modules.

pub(crate) mod images;
pub(crate) mod inspection;
mod installer;

use std::fs::{File, TryLockError};
use std::io::IsTerminal as _;
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, bail};
pub(crate) use mesos_windows::console as terminal;
use mesos_windows::service;
use tokio::signal::windows::{CtrlBreak, CtrlC, CtrlClose, ctrl_break, ctrl_c, ctrl_close};

use crate::args::csi::CsiPlugin;
use crate::output;
use crate::temporary::LOCK;

pub(crate) const HOME_VARIABLE: &str = "USERPROFILE";

/// A new file inherits the permissions of its directory.
pub(crate) fn copy_owner(_model: &Path, _path: &Path) -> std::io::Result<()> {
    Ok(())
}

/// Detects only a console, of which a process has at most one.
pub(crate) fn streams_are_merged() -> bool {
    std::io::stdout().is_terminal() && std::io::stderr().is_terminal()
}

pub(crate) const AGENT_ABOUT: &str = "Run an agent, which runs the tasks that frameworks launch on it. Ctrl-C stops the \
     agent and kills its tasks. Ctrl-Break, in place of SIGUSR1, also removes it from the cluster. \
     'mesos agent service install FLAGS' sets it up as a Windows service, whose command line has --service. Flags for features of Linux are rejected.";

const RESIZE_POLL_INTERVAL: Duration = Duration::from_millis(250);

pub(crate) type Backing = String;
pub(crate) type PublishBy = String;

pub(crate) fn start(mut arguments: Vec<String>, run: fn(Vec<String>) -> ExitCode) -> ExitCode {
    let is_agent = arguments.get(1).is_some_and(|command| command == "agent");
    if is_agent && arguments.get(2).is_some_and(|word| word == "service") {
        return installer::main(&arguments[3..]);
    }
    if !is_agent || arguments.extract_if(.., |argument| argument == "--service").count() == 0 {
        terminal::enable_escape_sequences();
        return run(arguments);
    }
    let served = service::run(move || run(arguments.clone()));
    let served = served.context("--service works only in the command line of a Windows service");
    served.map_or_else(|error| output::failure(&error), |()| ExitCode::SUCCESS)
}

/// A listener for Ctrl-C, the closing of the console and the stopping of the service.
pub(crate) struct Interrupts(CtrlC, CtrlClose);

impl Interrupts {
    pub(crate) fn listen() -> anyhow::Result<Self> {
        ctrl_c().and_then(|interrupt| Ok(Self(interrupt, ctrl_close()?))).context("cannot listen for Ctrl-C")
    }

    pub(crate) async fn next(&mut self) {
        tokio::select! {
            _ = self.0.recv() => {}
            _ = self.1.recv() => {}
            () = service::stop_requested() => {}
        }
    }
}

pub(crate) use quit_events as leave_events;

/// Windows has no such request.
pub(crate) struct EvacuateEvents;

impl EvacuateEvents {
    pub(crate) async fn recv(&mut self) {
        std::future::pending().await
    }
}

pub(crate) fn evacuate_events() -> anyhow::Result<EvacuateEvents> {
    Ok(EvacuateEvents)
}

pub(crate) fn quit_events() -> anyhow::Result<CtrlBreak> {
    ctrl_break().context("cannot listen for Ctrl-Break")
}

/// Polls the size, because resize events arrive mixed with the input.
pub(crate) struct ResizeEvents(Option<(u32, u32)>);

impl ResizeEvents {
    pub(crate) async fn recv(&mut self) {
        while terminal::size() == self.0 {
            tokio::time::sleep(RESIZE_POLL_INTERVAL).await;
        }
        self.0 = terminal::size();
    }
}

pub(crate) fn resize_events() -> anyhow::Result<ResizeEvents> {
    Ok(ResizeEvents(terminal::size()))
}

pub(crate) fn lock_file(path: &Path) -> Result<File, TryLockError> {
    let file =
        File::options().create(true).write(true).truncate(false).open(path).map_err(TryLockError::Error)?;
    file.try_lock().map(|()| file)
}

pub(crate) fn remove_if_abandoned(path: &Path) {
    if File::open(path.join(LOCK)).is_ok_and(|lock| lock.try_lock().is_ok()) {
        let _ = stout::fs::remove_dir(path);
    }
}

pub(crate) async fn csi_plugin(_: CsiPlugin) -> anyhow::Result<()> {
    bail!("the CSI plugin is not supported on Windows")
}

/// Files inherit the permissions of their directory instead.
pub(crate) fn use_standard_umask() {}
