//! The command executor.

use std::time::Duration;

use futures::FutureExt;
use mesos_api::v1::executor::event;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ExecutorId, KillPolicy, TaskGroupInfo, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_checks::{Checked, Checks, Health};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::runtime::{ChildRuntime, Runtime, SendSignal, Started};
use crate::os::Signal;
use crate::stderr::log_line;
use crate::{Driver, Executor, Options, task_options, tasks};

/// Part of the shutdown grace period reserved for reporting the task's termination after it is killed.
const SHUTDOWN_MARGIN: Duration = Duration::from_secs(2);

/// An executor that runs a single command task.
pub struct CommandExecutor {
    executor_id: ExecutorId,
    runtime: Box<dyn Runtime>,
    shutdown_grace_period: Duration,
    wants_killing: bool,
    phase: Phase,
    connected: bool,
    shutting_down: bool,
    /// Whether the task was killed because of its `max_completion_time`.
    timed_out: bool,
    acknowledgement_wait_max: Duration,
}

enum Phase {
    Idle,
    Starting(Box<Starting>),
    Running(Box<Running>),
    /// The task has terminated. Holds the UUID of the terminal status update.
    Ended(Vec<u8>),
}

struct Starting {
    task: TaskInfo,
    /// Dropped to notify the runtime of a kill.
    wanted: Option<oneshot::Sender<()>>,
    /// The grace period of that kill.
    grace: Option<Duration>,
}

struct Running {
    task: TaskInfo,
    signal: SendSignal,
    checks: Checks,
    /// The time at which to escalate to SIGKILL, if a kill is in progress.
    force_at: Option<Instant>,
    /// The latest health check result, if any.
    healthy: Option<bool>,
    check_status: Option<mesos_api::v1::CheckStatusInfo>,
}

impl CommandExecutor {
    /// Creates a command executor that runs its task in the sandbox from `options`.
    pub fn new(options: &Options) -> Self {
        Self::with_runtime(options, ChildRuntime { sandbox: options.sandbox.clone() })
    }

    /// Creates a command executor that runs its task in `runtime`.
    pub fn with_runtime(options: &Options, runtime: impl Runtime) -> Self {
        Self {
            executor_id: options.executor_id.clone(),
            runtime: Box::new(runtime),
            shutdown_grace_period: options.shutdown_grace_period,
            wants_killing: false,
            phase: Phase::Idle,
            connected: false,
            shutting_down: false,
            timed_out: false,
            acknowledgement_wait_max: tasks::ACKNOWLEDGEMENT_WAIT_MAX,
        }
    }

    fn status(&self, task_id: &TaskId, state: TaskState) -> TaskStatus {
        tasks::status(&self.executor_id, task_id, state)
    }

    fn start(&mut self, driver: &Driver<Self>, task: TaskInfo) {
        let (wanted, killed) = oneshot::channel();
        let started = self.runtime.start(&task, killed.map(drop).boxed());
        self.phase = Phase::Starting(Box::new(Starting { task, wanted: Some(wanted), grace: None }));
        driver.run(started, Self::started);
    }

    fn started(&mut self, driver: &Driver<Self>, started: Result<Started, String>) {
        let Phase::Starting(starting) = &mut self.phase else { return };
        let (task, grace) = (std::mem::take(&mut starting.task), starting.grace);
        match started {
            Ok(started) => self.follow(driver, task, started),
            Err(problem) => {
                log_line(&problem);
                let (state, reason) = match grace {
                    Some(_) => (TaskState::TaskKilled, None),
                    None => (TaskState::TaskFailed, self.runtime.failure_reason().map(i32::from)),
                };
                let status = self.status(&task.task_id, state);
                self.send_terminal_update(driver, TaskStatus { message: Some(problem), reason, ..status });
            }
        }
        if let Some(grace) = grace {
            self.kill_task(driver, grace);
        }
    }

    /// Sends `TASK_RUNNING`, starts the checks and waits for the task to terminate.
    fn follow(&mut self, driver: &Driver<Self>, task: TaskInfo, started: Started) {
        let Started { name, data, checks, ended, signal } = started;
        log_line(&format!("Started task {} as {name}", task.task_id));
        let check_status = checks.first_check_status();
        driver.update(TaskStatus {
            check_status,
            data,
            ..self.status(&task.task_id, TaskState::TaskRunning)
        });
        driver.run(ended, Self::ended);
        if let Some(time) = tasks::max_completion_time(&task) {
            driver.after(time, Self::time_out);
        }
        if !self.connected {
            checks.pause();
        }
        let reporter = driver.clone();
        let report = move |checked| reporter.tell(|executor, driver| executor.checked(driver, checked));
        driver.run(checks.watch(report), |_, _, ()| ());
        let running = Running { task, signal, checks, force_at: None, healthy: None, check_status };
        self.phase = Phase::Running(Box::new(running));
    }

    fn time_out(&mut self, driver: &Driver<Self>) {
        if matches!(&self.phase, Phase::Running(running) if running.force_at.is_none()) {
            self.timed_out = true;
            self.kill_task(driver, Duration::ZERO);
        }
    }

    fn grace_period(&self, call: Option<&KillPolicy>, task: &TaskInfo) -> Duration {
        tasks::asked_grace_period(call, task.kill_policy.as_ref()).unwrap_or(self.runtime.grace_period())
    }

    /// Returns a status for the task that includes the latest check results.
    fn running_status(&self, running: &Running, state: TaskState) -> TaskStatus {
        TaskStatus {
            healthy: running.healthy,
            check_status: running.check_status,
            ..self.status(&running.task.task_id, state)
        }
    }

    fn checked(&mut self, driver: &Driver<Self>, checked: Checked) {
        let Phase::Running(running) = &mut self.phase else { return };
        if running.force_at.is_some() {
            return;
        }
        let (reason, message, kill) = match checked {
            Checked::Check(check_status) => {
                running.check_status = Some(check_status);
                (Reason::TaskCheckStatusUpdated, None, false)
            }
            Checked::Health(Health { healthy, kill, message }) => {
                running.healthy = Some(healthy);
                (Reason::TaskHealthCheckStatusUpdated, message, kill)
            }
        };
        let Phase::Running(running) = &self.phase else { return };
        let mut status = self.running_status(running, TaskState::TaskRunning);
        status.reason = Some(reason as i32);
        status.message = message;
        driver.update(status);
        if kill {
            log_line("Killing the task because it is unhealthy");
            let grace = self.grace_period(None, &running.task);
            self.kill_task(driver, grace);
        }
    }

    /// Sends SIGTERM now and SIGKILL after the grace period. A repeated kill can only shorten the grace
    /// period.
    fn kill_task(&mut self, driver: &Driver<Self>, grace: Duration) {
        if let Phase::Starting(starting) = &mut self.phase {
            drop(starting.wanted.take());
            starting.grace = Some(starting.grace.map_or(grace, |earlier| earlier.min(grace)));
        }
        let Phase::Running(running) = &mut self.phase else { return };
        let force_at = Instant::now() + grace;
        let earlier = running.force_at;
        if earlier.is_some_and(|earlier| earlier <= force_at) {
            return;
        }
        running.force_at = Some(force_at);
        if earlier.is_none() {
            running.checks.stop();
            let Phase::Running(running) = &self.phase else { return };
            if self.wants_killing && !self.timed_out {
                driver.update(self.running_status(running, TaskState::TaskKilling));
            }
            signal(driver, running, Signal::SIGTERM);
        }
        driver.after(grace, move |executor, driver| {
            if let Phase::Running(running) = &executor.phase
                && running.force_at == Some(force_at)
            {
                log_line(&format!("The task did not exit within {grace:?}: killing it"));
                signal(driver, running, Signal::SIGKILL);
            }
        });
    }

    fn ended(&mut self, driver: &Driver<Self>, wait_status: Result<i32, String>) {
        let Phase::Running(running) = &self.phase else { return };
        running.checks.stop();
        let state = match (&running.force_at, &wait_status) {
            (Some(_), _) => TaskState::TaskKilled,
            (None, Ok(0)) => TaskState::TaskFinished,
            (None, _) => TaskState::TaskFailed,
        };
        let known_status = wait_status.as_ref().ok().copied();
        let message = match wait_status {
            Ok(wait_status) => format!("{} {}", self.runtime.subject(), tasks::describe(wait_status)),
            Err(problem) => problem,
        };
        log_line(&message);
        let mut status = TaskStatus { message: Some(message), ..self.running_status(running, state) };
        task_options::add_exit_code(&running.task, known_status, &mut status);
        if self.timed_out {
            tasks::set_timed_out(&mut status);
        }
        self.send_terminal_update(driver, status);
    }

    /// Sends the terminal status update and waits a limited time for its acknowledgement.
    fn send_terminal_update(&mut self, driver: &Driver<Self>, status: TaskStatus) {
        self.phase = Phase::Ended(driver.update(status));
        self.stop_soon(driver);
    }

    fn stop_soon(&self, driver: &Driver<Self>) {
        let wait_max = match self.shutting_down {
            true => tasks::LAST_ACKNOWLEDGEMENT_WAIT_MAX,
            false => self.acknowledgement_wait_max,
        };
        driver.after(wait_max, |executor, driver| {
            // While disconnected, the terminal update is undelivered, so keep waiting. The driver shuts down
            // if that takes too long.
            if executor.connected || executor.shutting_down {
                driver.stop();
            } else {
                executor.stop_soon(driver);
            }
        });
    }
}

impl Executor for CommandExecutor {
    fn subscribed(&mut self, _driver: &Driver<Self>, subscribed: &event::Subscribed) {
        self.wants_killing = tasks::wants_killing(&subscribed.framework_info);
        self.connected = true;
        if let Phase::Running(running) = &self.phase {
            running.checks.resume();
        }
    }

    fn disconnected(&mut self, _driver: &Driver<Self>) {
        self.connected = false;
        // Results cannot be reported while disconnected.
        if let Phase::Running(running) = &self.phase {
            running.checks.pause();
        }
    }

    fn launch(&mut self, driver: &Driver<Self>, task: TaskInfo) {
        if !matches!(self.phase, Phase::Idle) || self.shutting_down {
            let message = Some("The command executor can run only one task".to_owned());
            driver.update(TaskStatus { message, ..self.status(&task.task_id, TaskState::TaskFailed) });
            return;
        }
        driver.update(self.status(&task.task_id, TaskState::TaskStarting));
        self.start(driver, task);
    }

    fn launch_group(&mut self, driver: &Driver<Self>, _group: TaskGroupInfo) {
        log_line("The command executor does not support task groups");
        self.shutdown(driver);
    }

    fn kill(&mut self, driver: &Driver<Self>, task_id: TaskId, kill_policy: Option<KillPolicy>) {
        let task = match &self.phase {
            Phase::Starting(starting) => &starting.task,
            Phase::Running(running) => &running.task,
            Phase::Idle | Phase::Ended(_) => return,
        };
        if task.task_id != task_id {
            log_line(&format!("Ignoring kill request for unknown task {task_id}"));
            return;
        }
        let grace = self.grace_period(kill_policy.as_ref(), task);
        self.kill_task(driver, grace);
    }

    fn acknowledged(&mut self, driver: &Driver<Self>, _task_id: &TaskId, uuid: &[u8]) {
        if matches!(&self.phase, Phase::Ended(last) if last == uuid) {
            driver.stop();
        }
    }

    fn error(&mut self, _driver: &Driver<Self>, message: &str) {
        log_line(message);
    }

    fn shutdown(&mut self, driver: &Driver<Self>) {
        self.shutting_down = true;
        match &self.phase {
            Phase::Idle => driver.stop(),
            Phase::Starting(_) | Phase::Running(_) => {
                self.kill_task(driver, self.shutdown_grace_period.saturating_sub(SHUTDOWN_MARGIN));
            }
            Phase::Ended(_) => self.stop_soon(driver),
        }
    }
}

fn signal<E: Executor>(driver: &Driver<E>, running: &Running, signal: Signal) {
    driver.run((running.signal)(signal), move |_, _, result| {
        if let Err(error) = result {
            log_line(&format!("Failed to send {signal} to the task: {error}"));
        }
    });
}

#[cfg(all(test, unix))]
mod tests;
