//! Where the command executor has its task run.

use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use mesos_api::v1::TaskInfo;
use mesos_api::v1::task_status::Reason;
use mesos_checks::Checks;
use nix::sys::signal::Signal;

use super::Child;
use crate::check_commands::Processes;
use crate::tasks;

/// What runs the task of a [`CommandExecutor`](super::CommandExecutor).
pub trait Runtime: Send + 'static {
    /// Starts the task, or says why that is not possible. `killed` is ready once the task is no longer wanted: what
    /// takes long may be given up then. A task that starts all the same is killed.
    fn start(
        &self,
        task: &TaskInfo,
        killed: BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, Result<Started, String>>;

    /// What the message about the end of the task calls it.
    fn subject(&self) -> &'static str {
        "Command"
    }

    /// The reason of a task that could not be started.
    fn failure_reason(&self) -> Option<Reason> {
        None
    }

    /// How long the task may take to end where no kill policy says it.
    fn grace_period(&self) -> Duration {
        tasks::KILL_GRACE_PERIOD
    }
}

/// Sends a signal to a task, or says why that is not possible.
pub type SendSignal = Box<dyn Fn(Signal) -> BoxFuture<'static, Result<(), String>> + Send>;

/// A task that runs.
pub struct Started {
    /// What it runs as, for the log: `process 7`.
    pub name: String,
    /// The `data` of its first `TASK_RUNNING`.
    pub data: Option<Vec<u8>>,
    /// Its checks, which nobody watches yet.
    pub checks: Checks,
    /// Ready when it has ended: its wait status, or why that is not known.
    pub ended: BoxFuture<'static, Result<i32, String>>,
    /// Called with SIGTERM to ask it to end, and with SIGKILL to make it.
    pub signal: SendSignal,
}

/// Runs the task as a child of the executor.
pub(super) struct AsChild {
    pub(super) sandbox: PathBuf,
}

impl Runtime for AsChild {
    fn start(
        &self,
        task: &TaskInfo,
        _: BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, Result<Started, String>> {
        let command = task.command.clone().unwrap_or_default();
        let environment = tasks::environment(&command);
        let started = Child::start(&command, &environment, &self.sandbox, Stdio::inherit());
        let runner = Processes { environment, directory: self.sandbox.clone() };
        let started = started.map(|(child, ended)| Started {
            name: format!("process {}", child.pid()),
            data: None,
            checks: Checks::new(task.check.as_ref(), task.health_check.as_ref(), runner),
            ended: ended.map(Ok).boxed(),
            signal: Box::new(move |signal| send(child, signal).boxed()),
        });
        std::future::ready(started).boxed()
    }
}

async fn send(child: Child, signal: Signal) -> Result<(), String> {
    let sent = tokio::task::spawn_blocking(move || child.signal(signal)).await;
    sent.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
}
