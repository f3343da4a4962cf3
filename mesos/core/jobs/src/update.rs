//! The effect of a status update on a job.

use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{TaskState, TaskStatus};
use stout::{Backoff, Time};

use crate::instance::{Exit, Key, Outcome, Phase, Task};
use crate::job::{Job, RolloutState};
use crate::spec::Kind;

/// How long a service's task must be healthy for earlier failures to be forgotten.
const RECOVERY_TIME: Duration = Duration::from_secs(60);
const MESSAGE_BYTES_MAX: usize = 400;

/// Returns whether a task may be running on a reachable agent. An unreachable task is given up, and killed if
/// it returns.
pub(crate) fn is_live(status: &TaskStatus) -> bool {
    use TaskState::{TaskKilling, TaskRunning, TaskStaging, TaskStarting};
    matches!(status.state(), TaskStaging | TaskStarting | TaskRunning | TaskKilling)
}

enum Cause {
    /// The task never started, so another attempt cannot repeat its work.
    NotStarted,
    /// Its agent was lost or drained, or an operator killed it.
    External,
    /// It ended by itself, or failed its health check.
    Own,
}

fn cause(task: &Task, status: &TaskStatus) -> Cause {
    match status.state() {
        TaskState::TaskDropped if task.phase == Phase::Staging => Cause::NotStarted,
        // An agent keeps a task until its updates are acknowledged, so this one never received the launch.
        TaskState::TaskGone if task.phase == Phase::Staging && status.reason() == Reason::Reconciliation => {
            Cause::NotStarted
        }
        TaskState::TaskFinished | TaskState::TaskFailed | TaskState::TaskError => Cause::Own,
        TaskState::TaskKilled if status.healthy == Some(false) => Cause::Own,
        _ => Cause::External,
    }
}

fn describe(status: &TaskStatus) -> String {
    let message = match (status.state(), status.healthy, status.reason()) {
        (TaskState::TaskKilled, Some(false), _) => "the health check failed",
        (_, _, Reason::MaxCompletionTimeReached) => "the timeout expired",
        (_, _, Reason::AgentDraining) => "the agent was drained",
        _ => status.message(),
    };
    let text = format!(
        "{}: {}",
        status.state().as_str_name(),
        &message[..message.floor_char_boundary(MESSAGE_BYTES_MAX)]
    );
    text.trim_end_matches([':', ' ']).to_owned()
}

impl Job {
    /// Applies a status update, and returns whether the task should keep running.
    pub(crate) fn update(&mut self, key: Key, status: &TaskStatus, now: Time) -> bool {
        let is_service = self.spec().kind == Kind::Service;
        let Some(instance) = self.instances.get_mut(&key) else { return false };
        let Some(position) = instance.tasks.iter().position(|task| task.id == status.task_id.value) else {
            return false;
        };
        let task = &mut instance.tasks[position];
        if is_service
            && task.is_healthy()
            && task.since + RECOVERY_TIME <= now
            && task.revision == self.header.current.revision
        {
            instance.failures = 0;
        }
        if !is_live(status) {
            let task = instance.tasks.remove(position);
            self.end_task(key, &task, status, now);
            return false;
        }
        let phase = match (status.state(), status.healthy) {
            _ if task.is_stopping() => {
                return task.phase == Phase::Draining || status.state() == TaskState::TaskKilling;
            }
            (TaskState::TaskKilling, _) | (_, Some(false)) => Phase::Unhealthy,
            (TaskState::TaskRunning, healthy) if healthy.is_some() || !task.has_health_check => {
                Phase::Healthy
            }
            (TaskState::TaskStarting | TaskState::TaskRunning, _) if task.phase == Phase::Staging => {
                Phase::Starting
            }
            _ => task.phase,
        };
        if phase != task.phase {
            (task.phase, task.since, instance.is_changed, self.due) = (phase, now, true, now);
            let volumes = task.volumes.clone();
            self.record_volumes(key.index, volumes);
        }
        true
    }

    fn record_volumes(&mut self, index: u32, volumes: Vec<String>) {
        if let Some(instance) = self.instances.get_mut(&Key::permanent(index))
            && let Some(pin) = &mut instance.pin
        {
            pin.used.extend(volumes);
            instance.is_changed = true;
        }
    }

    fn end_task(&mut self, key: Key, task: &Task, status: &TaskStatus, now: Time) {
        let Some(instance) = self.instances.get_mut(&key) else { return };
        let version = self.header.version_for(key.run);
        let (restart, is_service) = (version.spec.restart, version.spec.kind == Kind::Service);
        (instance.is_changed, self.due) = (true, now);
        if !task.is_stopping() || instance.tasks.is_empty() {
            instance.last_exit = Some(Exit { task: task.id.clone(), message: describe(status) });
        }
        match cause(task, status) {
            _ if !task.is_current(version.revision) => {}
            Cause::NotStarted => instance.retry_at = Some(now + restart.delay.0),
            Cause::External if is_service => {}
            _ if !is_service && status.state() == TaskState::TaskFinished => {
                (instance.outcome, instance.failures) = (Some(Outcome::Succeeded), 0);
            }
            Cause::External | Cause::Own => {
                instance.failures = instance.failures.saturating_add(1);
                if instance.failures <= restart.retries.unwrap_or(if is_service { u32::MAX } else { 0 }) {
                    instance.retry_at =
                        Some(now + Backoff::new(restart.delay.0, restart.max_delay.0).nth(instance.failures));
                } else {
                    instance.outcome = Some(Outcome::Failed);
                }
                if self.header.rollout.state == RolloutState::InProgress {
                    self.header.rollout.failures += 1;
                    self.is_changed = true;
                }
            }
        }
    }
}
