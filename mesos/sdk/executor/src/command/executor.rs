//! The command executor.

use std::time::Duration;

use futures::FutureExt;
use mesos_api::v1::executor::event;
use mesos_api::v1::{KillPolicy, TaskGroupInfo, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_task_options::lifecycle::{self, Exit, Input};
use tokio::sync::oneshot;

use super::runtime::{ChildRuntime, Runtime, SendSignal, Started};
use crate::os::Signal;
use crate::stderr::log_line;
use crate::supervisor::{Supervised, Supervisor, Task};
use crate::{Driver, Executor, Options, tasks};

/// Part of the shutdown grace period reserved for reporting the task's termination after it is killed.
const SHUTDOWN_MARGIN: Duration = Duration::from_secs(2);

/// An executor that runs a single command task.
pub struct CommandExecutor {
    supervisor: Supervisor<Process>,
    runtime: Box<dyn Runtime>,
    shutdown_grace_period: Duration,
    has_launched: bool,
}

pub(crate) enum Process {
    /// The sender is dropped to notify the runtime of a kill.
    Starting(Option<oneshot::Sender<()>>),
    Running(SendSignal),
}

impl CommandExecutor {
    /// Creates a command executor that runs its task in the sandbox from `options`.
    pub fn new(options: &Options) -> Self {
        Self::with_runtime(options, ChildRuntime { sandbox: options.sandbox.clone() })
    }

    /// Creates a command executor that runs its task in `runtime`.
    pub fn with_runtime(options: &Options, runtime: impl Runtime) -> Self {
        Self {
            supervisor: Supervisor::new(options),
            runtime: Box::new(runtime),
            shutdown_grace_period: options.shutdown_grace_period,
            has_launched: false,
        }
    }

    fn follow(&mut self, driver: &Driver<Self>, task_id: TaskId, started: Started) {
        let Some(task) = self.supervisor.tasks.get_mut(&task_id) else { return };
        let Started { name, data, checks, ended, signal } = started;
        log_line(&format!("Started task {task_id} as {name}"));
        task.process = Process::Running(signal);
        self.started(driver, &task_id, checks, data);
        driver.run(ended, move |executor, driver, ended| {
            let exit = match ended {
                Ok(wait_status) => tasks::exit(executor.runtime.subject(), wait_status),
                Err(message) => Exit { message, ..Exit::default() },
            };
            executor.step(driver, &task_id, Input::Exited(exit));
        });
    }
}

impl Supervised for CommandExecutor {
    type Process = Process;

    fn supervisor(&mut self) -> &mut Supervisor<Process> {
        &mut self.supervisor
    }

    fn signal(&mut self, driver: &Driver<Self>, task_id: &TaskId, signal: lifecycle::Signal) {
        let Some(task) = self.supervisor.tasks.get_mut(task_id) else { return };
        let signal = match signal {
            lifecycle::Signal::Stop => Signal::SIGTERM,
            lifecycle::Signal::Kill => Signal::SIGKILL,
        };
        match &mut task.process {
            Process::Starting(wanted) => *wanted = None,
            Process::Running(send) => driver.run(send(signal), move |_, _, result| {
                if let Err(error) = result {
                    log_line(&format!("Failed to send {signal} to the task: {error}"));
                }
            }),
        }
    }

    fn ended(&mut self, driver: &Driver<Self>, _: &Task<Process>, status: TaskStatus) {
        log_line(status.message());
        self.supervisor.send_terminal(driver, status);
    }
}

impl Executor for CommandExecutor {
    fn subscribed(&mut self, _driver: &Driver<Self>, subscribed: &event::Subscribed) {
        self.supervisor.subscribed(subscribed);
    }

    fn disconnected(&mut self, _driver: &Driver<Self>) {
        self.supervisor.disconnected();
    }

    fn launch(&mut self, driver: &Driver<Self>, task: TaskInfo) {
        let task_id = task.task_id.clone();
        if std::mem::replace(&mut self.has_launched, true) || self.supervisor.shutting_down {
            driver.update(TaskStatus {
                task_id,
                executor_id: Some(self.supervisor.executor_id.clone()),
                state: TaskState::TaskFailed.into(),
                message: Some("The command executor can run only one task".to_owned()),
                ..TaskStatus::default()
            });
            return;
        }
        let (wanted, killed) = oneshot::channel();
        let started = self.runtime.start(&task, killed.map(drop).boxed());
        let process = Process::Starting(Some(wanted));
        let task = self.supervisor.new_task(task, self.runtime.grace_period(), process);
        self.supervisor.admit(driver, task);
        self.step(driver, &task_id, Input::Starting);
        driver.run(started, move |executor, driver, started| match started {
            Ok(started) => executor.follow(driver, task_id, started),
            Err(message) => {
                let failure_reason = executor.runtime.failure_reason();
                executor.step(
                    driver,
                    &task_id,
                    Input::Exited(Exit { message, failure_reason, ..Exit::default() }),
                );
            }
        });
    }

    fn launch_group(&mut self, driver: &Driver<Self>, _group: TaskGroupInfo) {
        log_line("The command executor does not support task groups");
        self.shutdown(driver);
    }

    fn kill(&mut self, driver: &Driver<Self>, task_id: TaskId, kill_policy: Option<KillPolicy>) {
        self.kill_requested(driver, &task_id, kill_policy.as_ref());
    }

    fn acknowledged(&mut self, driver: &Driver<Self>, _task_id: &TaskId, uuid: &[u8]) {
        self.update_acknowledged(driver, uuid);
    }

    fn error(&mut self, _driver: &Driver<Self>, message: &str) {
        log_line(message);
    }

    fn shutdown(&mut self, driver: &Driver<Self>) {
        self.shut_down(driver, Some(self.shutdown_grace_period.saturating_sub(SHUTDOWN_MARGIN)));
    }
}

#[cfg(all(test, unix))]
mod tests;
