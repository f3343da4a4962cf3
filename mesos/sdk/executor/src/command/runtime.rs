//! Runtimes in which the command executor runs its task.

use std::path::PathBuf;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use mesos_api::v1::TaskInfo;
use mesos_api::v1::task_status::Reason;
use mesos_checks::Checks;

use super::Streams;
use crate::check_commands::Processes;
use crate::os::{Child, Signal};
use crate::task_options::Requests;
use crate::tasks;

/// The mechanism that runs the task of a [`CommandExecutor`](super::CommandExecutor).
pub trait Runtime: Send + 'static {
    /// Starts the task, or returns an error message. `killed` completes when the task is killed, at which
    /// point slow steps may be canceled. A task that starts anyway is then killed.
    fn start(
        &self,
        task: &TaskInfo,
        killed: BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, Result<Started, String>>;

    /// Returns the word for the task in its termination message.
    fn subject(&self) -> &'static str {
        "Command"
    }

    /// Returns the status reason for a task that failed to start.
    fn failure_reason(&self) -> Option<Reason> {
        None
    }

    /// Returns the kill grace period to use when no kill policy sets one.
    fn grace_period(&self) -> Duration {
        tasks::KILL_GRACE_PERIOD
    }
}

/// A function that sends a signal to a task, or returns an error message.
pub type SendSignal = Box<dyn Fn(Signal) -> BoxFuture<'static, Result<(), String>> + Send>;

/// A running task.
pub struct Started {
    /// A description for the log, such as `process 7`.
    pub name: String,
    /// The `data` of the first `TASK_RUNNING` update.
    pub data: Option<Vec<u8>>,
    /// The task's checks, not yet started.
    pub checks: Checks,
    /// Resolves when the task terminates, to its wait status or the reason that the status is unknown.
    pub ended: BoxFuture<'static, Result<i32, String>>,
    /// Called with SIGTERM to request termination, and with SIGKILL to force it.
    pub signal: SendSignal,
}

/// A runtime that runs the task as a child process of the executor.
pub(super) struct ChildRuntime {
    pub(super) sandbox: PathBuf,
}

impl Runtime for ChildRuntime {
    fn start(
        &self,
        task: &TaskInfo,
        _: BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, Result<Started, String>> {
        let requests = match Requests::of_single_task(task) {
            Ok(requests) => requests,
            Err(error) => return std::future::ready(Err(error.to_string())).boxed(),
        };
        let command = task.command.clone().unwrap_or_default();
        let environment = tasks::environment(&command);
        let has_terminal = task.container.as_ref().is_some_and(|container| container.tty_info.is_some());
        let streams = if has_terminal { Streams::Terminal } else { Streams::Output };
        let started = Child::start(&command, &environment, &self.sandbox, streams);
        let runner = Processes { environment, directory: self.sandbox.clone() };
        let started = started.map(|(child, ended)| Started {
            name: format!("process {}", child.pid()),
            data: None,
            checks: requests.checks(task, runner),
            ended: ended.map(Ok).boxed(),
            signal: Box::new(move |signal| std::future::ready(send(&child, signal)).boxed()),
        });
        std::future::ready(started).boxed()
    }
}

/// Signals on the executor's own thread. It shares the task's limit of processes, so it may not get another.
fn send(child: &Child, signal: Signal) -> Result<(), String> {
    let adopted = child.adopt_orphans();
    child.signal(signal).and(adopted).map_err(|error| error.to_string())
}
