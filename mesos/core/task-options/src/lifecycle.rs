//! The life of a task under a bundled executor: its checks, time limit, kills, restarts and status updates.
//!
//! A [`Lifecycle`] turns each [`Input`] into [`Effect`]s. Its executor only starts and signals a process.
//!
//! * A kill sends the stop signal, and SIGKILL after the grace period. Another kill can only shorten that.
//! * The first cause of a kill determines the terminal state, whatever the exit code is.
//! * A task has exactly one terminal status, and no effect after it.

use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{
    CheckStatusInfo, ContainerId, ContainerStatus, DurationInfo, ExecutorId, KillPolicy, TaskInfo,
    TaskResourceLimitation, TaskState, TaskStatus,
};
use stout::{Backoff, Time};

use crate::labels::{self, EXIT_CODE_LABEL, GRACEFUL_TIMEOUT_LABEL, OPTIONS_LABEL};

/// The time after which a lost signal is sent again.
const RESEND_DELAY: Duration = Duration::from_secs(1);
const RESTART_DELAY: Duration = Duration::from_secs(1);
const RESTART_DELAY_MAX: Duration = Duration::from_secs(30);
/// How long a restarted task must run to count as healthy.
const RECOVERY_TIME: Duration = Duration::from_secs(10);

/// Something that has happened to a task.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// The executor has begun to start its process.
    Starting,
    /// Its process runs.
    Started {
        /// The `data` of the first `TASK_RUNNING` update.
        data: Option<Vec<u8>>,
        /// The status of its check before the first result.
        check_status: Option<CheckStatusInfo>,
    },
    /// The result of its check has changed.
    Checked(CheckStatusInfo),
    /// Its health check has passed.
    Healthy,
    /// Its health check has failed.
    Unhealthy {
        /// The cause.
        message: Option<String>,
        /// Whether that was one failure too many.
        is_fatal: bool,
    },
    /// It is to be killed, with this grace period or else its own.
    Kill(Option<Duration>),
    /// A signal did not reach it, for a reason that may pass.
    SignalLost(Signal),
    /// Its process has ended, or has failed to start.
    Exited(Exit),
    /// The executor cannot run or follow it, for this reason.
    Abandon(String),
    /// The time of an [`Effect::WakeAt`] has come. An early or repeated one is harmless.
    Wake,
}

/// How a process has ended.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exit {
    /// Whether it has exited with 0.
    pub is_success: bool,
    /// The exit code as a shell would report it, if that is known.
    pub code: Option<i32>,
    /// The message of the status.
    pub message: String,
    /// The reason of the status if the task has failed by itself.
    pub failure_reason: Option<Reason>,
    /// The agent's verdict, which takes precedence because the agent knows about resource limitations.
    pub verdict: Verdict,
}

/// The fields of a terminal status that the agent has determined.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Verdict {
    /// The `state`.
    pub state: Option<i32>,
    /// The `reason`.
    pub reason: Option<i32>,
    /// The `limitation`.
    pub limitation: Option<TaskResourceLimitation>,
}

/// A step of a kill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// SIGTERM, or the stop signal of the task's image.
    Stop,
    /// SIGKILL.
    Kill,
}

/// Something that the executor must do.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Send a status update that is not terminal.
    Update(TaskStatus),
    /// Start the checks.
    StartChecks,
    /// Stop the checks.
    StopChecks,
    /// Signal the process. If it is still starting, cancel that.
    Signal(Signal),
    /// Start the process again.
    Restart,
    /// Apply [`Input::Wake`] at this time.
    WakeAt(Time),
    /// Write a line to the executor's log.
    Log(String),
    /// Send the terminal status update.
    End(TaskStatus),
}

/// The state of one task.
#[derive(Debug)]
pub struct Lifecycle {
    /// The fields that all statuses have: the IDs and the latest results of the checks.
    common: TaskStatus,
    reports_killing: bool,
    reports_exit_code: bool,
    grace_period: Duration,
    time_limit: Option<TimeLimit>,
    /// Set if the task starts again when it exits.
    restarts: Option<Restarts>,
    phase: Phase,
    kill: Option<Kill>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// It waits for its turn in its group.
    Waiting,
    Starting,
    Running,
    /// It runs after a restart, and counts as healthy from this time.
    Recovering(Time),
    /// It has exited, and starts again at this time.
    BackingOff(Time),
    Ended,
}

#[derive(Debug)]
struct TimeLimit {
    length: Duration,
    is_graceful: bool,
    /// Set at the first start.
    expires_at: Option<Time>,
}

#[derive(Debug, Default)]
struct Restarts {
    /// The number of exits since the task last recovered, and the message of the latest.
    failures: u32,
    cause: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cause {
    /// A call, a shutdown, its health check or the end of its group.
    Request,
    TimeLimit {
        is_graceful: bool,
    },
}

/// A kill in progress.
#[derive(Debug)]
struct Kill {
    cause: Cause,
    grace_period: Duration,
    /// The next signal and its time, unless SIGKILL has been sent.
    next: Option<(Signal, Time)>,
    has_escalated: bool,
}

/// Returns the grace period that a policy specifies, if any.
pub fn grace_period(policy: Option<&KillPolicy>) -> Option<Duration> {
    policy?.grace_period.map(duration)
}

fn duration(info: DurationInfo) -> Duration {
    Duration::from_nanos(u64::try_from(info.nanoseconds).unwrap_or(0))
}

impl Lifecycle {
    /// Creates the state of a task that has not started. `reports_killing` says whether its framework
    /// supports `TASK_KILLING`.
    pub fn new(
        task: &TaskInfo,
        executor_id: &ExecutorId,
        reports_killing: bool,
        default_grace_period: Duration,
    ) -> Self {
        let has_label = |key| labels::has(task.labels.as_ref(), key);
        Self {
            common: TaskStatus {
                task_id: task.task_id.clone(),
                executor_id: Some(executor_id.clone()),
                ..TaskStatus::default()
            },
            reports_killing,
            reports_exit_code: has_label(OPTIONS_LABEL),
            grace_period: grace_period(task.kill_policy.as_ref()).unwrap_or(default_grace_period),
            time_limit: task.max_completion_time.map(|length| TimeLimit {
                length: duration(length),
                is_graceful: has_label(GRACEFUL_TIMEOUT_LABEL),
                expires_at: None,
            }),
            restarts: None,
            phase: Phase::Waiting,
            kill: None,
        }
    }

    /// Makes the task start again whenever it exits. It stays `TASK_RUNNING`, and is unhealthy until it has
    /// run for a while.
    pub fn enable_restarts(&mut self) {
        self.restarts = Some(Restarts::default());
    }

    /// Sets the container that further statuses name.
    pub fn set_container(&mut self, id: ContainerId) {
        self.common.container_status =
            Some(ContainerStatus { container_id: Some(id), ..ContainerStatus::default() });
    }

    /// Returns whether its process is being started.
    pub fn is_starting(&self) -> bool {
        self.phase == Phase::Starting
    }

    /// Returns whether its process runs and is not being killed.
    pub fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Running | Phase::Recovering(_)) && !self.is_killed()
    }

    /// Returns whether a kill has begun.
    pub fn is_killed(&self) -> bool {
        self.kill.is_some()
    }

    /// Returns a status with the latest results of the checks.
    pub fn status(&self, state: TaskState) -> TaskStatus {
        let message = self.restarts.as_ref().and_then(|restarts| restarts.cause.clone());
        TaskStatus { state: state.into(), message, ..self.common.clone() }
    }

    /// Returns the `TASK_KILLING` status, if the framework supports it.
    pub fn killing_status(&self) -> Option<TaskStatus> {
        self.reports_killing.then(|| self.status(TaskState::TaskKilling))
    }

    /// Applies an input. One that does not fit the task's state, such as a late result of a check, is ignored.
    pub fn apply(&mut self, input: Input, now: Time) -> Vec<Effect> {
        let mut effects = Vec::new();
        let out = &mut effects;
        match (input, self.phase) {
            (_, Phase::Ended) => {}
            (Input::Starting, Phase::Waiting) => self.phase = Phase::Starting,
            (Input::Started { data, check_status }, Phase::Starting) => {
                self.started(data, check_status, now, out);
            }
            (Input::Checked(check_status), _) if self.is_running() => {
                self.common.check_status = Some(check_status);
                let reason = Some(Reason::TaskCheckStatusUpdated.into());
                out.push(Effect::Update(TaskStatus { reason, ..self.status(TaskState::TaskRunning) }));
            }
            (Input::Healthy, _) if self.is_running() => self.report_health(true, None, out),
            (Input::Unhealthy { message, is_fatal }, _) if self.is_running() => {
                self.report_health(false, message, out);
                if is_fatal {
                    let id = &self.common.task_id;
                    out.push(Effect::Log(format!("Killing task {id} because it is unhealthy")));
                    self.kill(Cause::Request, None, now, out);
                }
            }
            (Input::Kill(grace_period), _) => self.kill(Cause::Request, grace_period, now, out),
            (Input::SignalLost(signal), _) => self.signal_lost(signal, now, out),
            (Input::Exited(exit), Phase::Starting | Phase::Running | Phase::Recovering(_)) => {
                self.exited(exit, now, out);
            }
            (Input::Abandon(message), _) => {
                let verdict = Verdict { state: Some(TaskState::TaskFailed.into()), ..Verdict::default() };
                self.end(Exit { message, verdict, ..Exit::default() }, out);
            }
            (Input::Wake, _) => self.wake(now, out),
            (Input::Starting | Input::Started { .. } | Input::Exited(_), _) => {}
            (Input::Checked(_) | Input::Healthy | Input::Unhealthy { .. }, _) => {}
        }
        effects
    }

    fn has_failed_before(&self) -> bool {
        self.restarts.as_ref().is_some_and(|restarts| restarts.failures > 0)
    }

    fn started(
        &mut self,
        data: Option<Vec<u8>>,
        check_status: Option<CheckStatusInfo>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        self.phase = Phase::Running;
        if let Some(kill) = &mut self.kill {
            // The signals so far may have come before the process existed.
            return kill.send(Signal::Stop, now, out);
        }
        self.common.check_status = check_status;
        out.push(Effect::Update(TaskStatus { data, ..self.status(TaskState::TaskRunning) }));
        out.push(Effect::StartChecks);
        if let Some(limit) = self.time_limit.as_mut().filter(|limit| limit.expires_at.is_none()) {
            limit.expires_at = Some(wake_at(now + limit.length, out));
        }
        if self.has_failed_before() {
            self.phase = Phase::Recovering(wake_at(now + RECOVERY_TIME, out));
        }
    }

    fn report_health(&mut self, is_healthy: bool, message: Option<String>, out: &mut Vec<Effect>) {
        self.common.healthy = Some(is_healthy);
        let reason = Some(Reason::TaskHealthCheckStatusUpdated.into());
        out.push(Effect::Update(TaskStatus { reason, message, ..self.status(TaskState::TaskRunning) }));
    }

    fn kill(&mut self, cause: Cause, grace_period: Option<Duration>, now: Time, out: &mut Vec<Effect>) {
        let grace_period = grace_period.unwrap_or(self.grace_period);
        if let Some(kill) = &mut self.kill {
            return kill.shorten(grace_period, now, out);
        }
        self.stop_checks(out);
        let mut kill = Kill { cause, grace_period, next: None, has_escalated: false };
        if matches!(self.phase, Phase::Waiting | Phase::BackingOff(_)) {
            self.kill = Some(kill);
            let message = "The task was killed before it started".to_owned();
            return self.end(Exit { message, ..Exit::default() }, out);
        }
        if cause != (Cause::TimeLimit { is_graceful: false }) {
            out.extend(self.killing_status().map(Effect::Update));
        }
        kill.send(Signal::Stop, now, out);
        self.kill = Some(kill);
    }

    /// The grace period counts from a stop signal that arrives, so an absent agent does not use it up.
    fn signal_lost(&mut self, signal: Signal, now: Time, out: &mut Vec<Effect>) {
        if let Some(kill) = &mut self.kill
            && (signal == Signal::Stop || kill.next.is_none())
        {
            kill.next = Some((signal, wake_at(now + RESEND_DELAY, out)));
        }
    }

    fn wake(&mut self, now: Time, out: &mut Vec<Effect>) {
        if let Some(kill) = &mut self.kill {
            if let Some((signal, _)) = kill.next.filter(|(_, at)| *at <= now) {
                kill.send(signal, now, out);
            }
            return;
        }
        if let Some(TimeLimit { is_graceful, expires_at: Some(at), .. }) = self.time_limit
            && at <= now
        {
            let grace_period = (!is_graceful).then_some(Duration::ZERO);
            return self.kill(Cause::TimeLimit { is_graceful }, grace_period, now, out);
        }
        match self.phase {
            Phase::BackingOff(at) if at <= now => {
                self.phase = Phase::Starting;
                out.push(Effect::Restart);
            }
            Phase::Recovering(at) if at <= now => {
                self.phase = Phase::Running;
                self.restarts = Some(Restarts::default());
                self.common.healthy = Some(true);
                out.push(Effect::Update(self.status(TaskState::TaskRunning)));
            }
            _ => {}
        }
    }

    fn exited(&mut self, exit: Exit, now: Time, out: &mut Vec<Effect>) {
        // A task that has never started is probably invalid.
        let may_restart = self.is_running() || !self.is_killed() && self.has_failed_before();
        let Some(restarts) = self.restarts.as_mut().filter(|_| may_restart) else {
            return self.end(exit, out);
        };
        restarts.failures = restarts.failures.saturating_add(1);
        let delay = Backoff::new(RESTART_DELAY, RESTART_DELAY_MAX).nth(restarts.failures);
        let (id, cause) = (&self.common.task_id, restarts.cause.insert(exit.message));
        out.push(Effect::Log(format!("Task {id} starts again in {delay:?}: {cause}")));
        self.stop_checks(out);
        self.phase = Phase::BackingOff(wake_at(now + delay, out));
        self.common.healthy = Some(false);
        out.push(Effect::Update(self.status(TaskState::TaskRunning)));
    }

    fn stop_checks(&self, out: &mut Vec<Effect>) {
        if self.is_running() {
            out.push(Effect::StopChecks);
        }
    }

    fn end(&mut self, exit: Exit, out: &mut Vec<Effect>) {
        self.stop_checks(out);
        self.phase = Phase::Ended;
        let Exit { is_success, code, mut message, failure_reason, verdict } = exit;
        let cause = self.kill.as_ref().map(|kill| kill.cause);
        let (state, reason) = match cause {
            Some(_) => (TaskState::TaskKilled, None),
            None if is_success => (TaskState::TaskFinished, None),
            None => (TaskState::TaskFailed, failure_reason),
        };
        let mut status = TaskStatus {
            state: verdict.state.unwrap_or(state.into()),
            reason: verdict.reason.or(reason.map(i32::from)),
            limitation: verdict.limitation,
            ..self.common.clone()
        };
        if let Some(Cause::TimeLimit { .. }) = cause {
            status.set_state(TaskState::TaskFailed);
            status.set_reason(Reason::MaxCompletionTimeReached);
            message = format!("The task exceeded its max_completion_time: {message}");
        }
        status.message = Some(message);
        if let Some(code) = code.filter(|_| self.reports_exit_code) {
            labels::add(&mut status.labels, EXIT_CODE_LABEL, &code.to_string());
        }
        out.push(Effect::End(status));
    }
}

impl Kill {
    fn send(&mut self, signal: Signal, now: Time, out: &mut Vec<Effect>) {
        let grace_period = self.grace_period;
        if signal == Signal::Kill && !std::mem::replace(&mut self.has_escalated, true) {
            out.push(Effect::Log(format!("The task did not exit within {grace_period:?}: killing it")));
        }
        out.push(Effect::Signal(signal));
        self.next = (signal == Signal::Stop).then(|| (Signal::Kill, wake_at(now + grace_period, out)));
    }

    fn shorten(&mut self, grace_period: Duration, now: Time, out: &mut Vec<Effect>) {
        self.grace_period = self.grace_period.min(grace_period);
        if let Some((Signal::Kill, at)) = &mut self.next
            && now + grace_period < *at
        {
            *at = wake_at(now + grace_period, out);
        }
    }
}

fn wake_at(time: Time, out: &mut Vec<Effect>) -> Time {
    out.push(Effect::WakeAt(time));
    time
}

#[cfg(test)]
mod tests;
