//! Windows. The items are documented in `unix.rs` and its modules.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use mesos_api::v1::CommandInfo;
use mesos_os::ExitStatus;
pub use mesos_os::Signal;
use mesos_windows::command::Spec;
use mesos_windows::{Console, Job, console};

use crate::command::{Streams, TOKEN};

/// There is nothing to gain: tasks run as the agent's user, who can read the key that signs tokens.
pub(crate) fn hide_memory() -> io::Result<()> {
    Ok(())
}

/// A process and its descendants, in a job that is nested in the container's.
#[derive(Debug, Clone)]
pub(crate) struct Child {
    pid: u32,
    job: Arc<Job>,
    signaled: Arc<AtomicBool>,
}

impl Child {
    pub(crate) fn start(
        info: &CommandInfo,
        environment: &BTreeMap<String, String>,
        directory: &Path,
        streams: Streams,
    ) -> Result<(Self, impl Future<Output = i32> + Send + use<>), String> {
        if info.value().is_empty() {
            return Err("The task has no command".to_owned());
        }
        let inherited = std::env::vars_os().filter(|(name, _)| !name.eq_ignore_ascii_case(TOKEN));
        // Among names that differ only in case, the command's last one wins.
        let ordered = info.environment.iter().flat_map(|environment| &environment.variables);
        let own = environment
            .iter()
            .chain(ordered.filter_map(|variable| environment.get_key_value(&variable.name)));
        let environment: Vec<_> =
            inherited.chain(own.map(|(name, value)| (name.into(), value.into()))).collect();
        let spec = Spec {
            value: info.value(),
            shell: info.shell.unwrap_or(true),
            arguments: &info.arguments,
            environment: &environment,
            directory,
        };
        let failed = |error| format!("Failed to exec '{}': {error}", spec.program());
        let (job, mut command) = (Job::new().map_err(failed)?, spec.command().map_err(failed)?);
        command.stdin(Stdio::null()).stdout(if streams == Streams::None {
            Stdio::null()
        } else {
            Stdio::inherit()
        });
        let mut process = mesos_windows::spawn(command, Console::Shared, [&job]).map_err(failed)?;
        let child =
            Self { pid: process.id().unwrap_or_default(), job: Arc::new(job), signaled: Arc::default() };
        let tree = child.clone();
        let ended = async move {
            let status = process.wait().await.map_or(ExitStatus::Exited(1), ExitStatus::from);
            if tree.signaled.load(Ordering::Relaxed) {
                tree.job.wait().await;
            }
            status.wait_status()
        };
        Ok((child, ended))
    }

    pub(crate) fn pid(&self) -> u32 {
        self.pid
    }

    /// The job already includes them.
    pub(crate) fn adopt_orphans(&self) -> io::Result<()> {
        Ok(())
    }

    pub(crate) fn signal(&self, signal: Signal) -> io::Result<()> {
        self.signaled.store(true, Ordering::Relaxed);
        if signal == Signal::SIGKILL {
            return self.job.kill();
        }
        let mut pids = self.job.pids()?;
        pids.sort_by_key(|pid| *pid != self.pid);
        console::interrupt_others(&pids)
    }
}
