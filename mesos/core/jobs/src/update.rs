//! The effect of a status update on a job.

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::view::EventKind;
use mesos_job_api::{FailedTask, RolloutState};
use mesos_task_options::labels::{self, EXIT_CODE_LABEL, FAILED_MEMBER_LABEL};
use stout::{Backoff, Time};

use crate::events::StoredEvent;
use crate::instance::{Exit, Key, Outcome, Wait};
use crate::job::Job;
use crate::task::{Phase, Presence, Task, TaskName, has_passed};

const MESSAGE_BYTES_MAX: usize = 400;

/// What a job wants of a task about which it has received a status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// Nothing: the task may keep running, or has ended.
    Accept,
    Kill,
    /// The job does not know the task.
    Unknown,
}

/// Why a task ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// It never reached its agent, so another attempt cannot repeat its work.
    NotStarted,
    /// Its agent could not start it.
    LaunchFailed,
    /// Its agent was lost or drained, or an operator killed it.
    External,
    /// It exited with 0.
    Finished,
    /// It exited with an error, was invalid, or failed its health check.
    Failed,
}

impl Cause {
    pub(crate) fn of(task: &Task, status: &TaskStatus) -> Self {
        let is_staging = task.phase == Phase::Staging;
        let reason = status.reason.map(|_| status.reason());
        match (status.state(), reason) {
            (TaskState::TaskKilled, _) if status.healthy == Some(false) => Self::Failed,
            (TaskState::TaskKilled, _) => Self::External,
            (
                _,
                Some(
                    Reason::ContainerLaunchFailed
                    | Reason::ContainerUpdateFailed
                    | Reason::ExecutorRegistrationTimeout,
                ),
            ) if is_staging => Self::LaunchFailed,
            (TaskState::TaskDropped, _) if is_staging => Self::NotStarted,
            // An agent keeps a task until its updates are acknowledged, so this one never received the launch.
            (TaskState::TaskGone, Some(Reason::Reconciliation)) if is_staging => Self::NotStarted,
            (TaskState::TaskFinished, _) => Self::Finished,
            (TaskState::TaskFailed | TaskState::TaskError, _) => Self::Failed,
            _ => Self::External,
        }
    }
}

pub(crate) fn truncated(message: &str) -> &str {
    &message[..message.floor_char_boundary(MESSAGE_BYTES_MAX)]
}

/// Returns the first paragraph of a message. After it, an out-of-memory kill has the kernel's statistics.
fn summary(status: &TaskStatus) -> &str {
    truncated(status.message().split("\n\n").next().unwrap_or_default())
}

fn kind_of_end(task: &Task, status: &TaskStatus, is_service: bool) -> EventKind {
    match (Presence::of(status), status.state()) {
        (Presence::Missing, _) => EventKind::Unreachable,
        (_, TaskState::TaskKilled) if status.healthy != Some(false) || task.is_stopping() => {
            EventKind::Killed
        }
        (_, TaskState::TaskFinished) if !is_service || task.is_stopping() => EventKind::Finished,
        _ => EventKind::Failed,
    }
}

/// Returns the event for a task that has just entered its phase.
fn event_of_phase(task: &Task, earlier: Phase, status: &TaskStatus, now: Time) -> Option<StoredEvent> {
    let problem = match (earlier, task.phase) {
        (_, Phase::Healthy) => return Some(StoredEvent::new(EventKind::Healthy, task, "", now)),
        (_, Phase::Unhealthy) if status.healthy == Some(false) => {
            task.health_error.as_deref().unwrap_or("the health check is failing")
        }
        (Phase::Healthy, Phase::Starting) => "the readiness check is not passing",
        _ => return None,
    };
    Some(StoredEvent::new(EventKind::Unhealthy, task, problem, now).with_output(task, None))
}

/// Returns whether a task has ended without its executor's last updates, which may have changed its health.
fn is_gone_without_report(status: &TaskStatus) -> bool {
    matches!(status.state(), TaskState::TaskGone | TaskState::TaskGoneByOperator | TaskState::TaskLost)
}

/// Returns how a task ended.
fn describe(task: &Task, status: &TaskStatus) -> String {
    let message = match (status.state(), status.healthy, status.reason()) {
        (TaskState::TaskKilled, Some(false), _) => {
            format!("the health check failed: {}", task.health_error.as_deref().unwrap_or_default())
        }
        (_, _, Reason::MaxCompletionTimeReached) => "the timeout expired".to_owned(),
        (_, _, Reason::AgentDraining) => "the agent was drained".to_owned(),
        (TaskState::TaskKilled, ..) if !task.is_stopping() => match status.killed_by() {
            Some("") => "killed by an operator".to_owned(),
            Some(principal) => format!("killed by {}", truncated(principal)),
            None => summary(status).to_owned(),
        },
        _ => summary(status).to_owned(),
    };
    let text = format!("{}: {message}", status.state().as_str_name());
    text.trim_end_matches([':', ' ']).to_owned()
}

impl Job {
    pub(crate) fn update(&mut self, key: Key, status: &TaskStatus, now: Time) -> Verdict {
        self.review_tentative_pin(key.index, status, now);
        if let Some(verdict) = self.update_missing_task(key, status, now) {
            return verdict;
        }
        let Some(instance) = self.instances.get_mut(&key) else { return Verdict::Unknown };
        let Some(position) = instance.tasks.iter().position(|task| task.id == status.task_id.value) else {
            return Verdict::Unknown;
        };
        match Presence::of(status) {
            Presence::Live => return self.update_live_task(key, position, status, now),
            Presence::Missing => {
                let task = instance.edit().tasks.remove(position);
                self.review_evidence_after_loss(&task, now);
                self.lose_task(key, task, status, now);
            }
            Presence::Terminated => {
                let task = instance.edit().tasks.remove(position);
                if is_gone_without_report(status) {
                    self.review_evidence_after_loss(&task, now);
                }
                self.record_exit(key, &task, status, now);
                self.apply_restart_policy(key, &task, Cause::of(&task, status), now);
            }
        }
        Verdict::Accept
    }

    fn update_live_task(&mut self, key: Key, position: usize, status: &TaskStatus, now: Time) -> Verdict {
        let Some(instance) = self.instances.get_mut(&key) else { return Verdict::Unknown };
        let Some(task) = instance.tasks_mut().nth(position) else { return Verdict::Unknown };
        if task.unconfirmed_since.take().is_some() {
            self.due = now;
        }
        if status.reason() == Reason::TaskHealthCheckStatusUpdated {
            task.health_error = status.message.as_deref().map(|message| truncated(message).to_owned());
        }
        if let Some(check) = &status.check_status {
            task.is_ready = has_passed(check);
        }
        if task.phase == Phase::Killing && status.state() != TaskState::TaskKilling {
            // The first request may have been lost.
            return Verdict::Kill;
        }
        if status.state() == TaskState::TaskKilling && !task.is_being_killed && !task.is_stopping() {
            task.edit().is_being_killed = true;
        }
        let dying = (status.state() == TaskState::TaskKilling).then(|| task.clone());
        let phase = task.phase_after(status);
        if phase != task.phase {
            let earlier = task.phase;
            task.enter(phase, now);
            self.due = now;
            let task = task.clone();
            if let Some(event) = event_of_phase(&task, earlier, status, now) {
                instance.record(event);
            }
            self.record_start(key, &task);
        }
        if let Some(task) = dying {
            self.keep_room_of_lost_task(key, &task, true);
            self.due = now;
        }
        Verdict::Accept
    }

    /// Records whether a sidecar that restarts alone keeps running.
    pub(crate) fn update_sidecar(
        &mut self,
        name: TaskName<'_>,
        sidecar: &str,
        status: &TaskStatus,
        now: Time,
    ) {
        let Some(is_healthy) = status.healthy.filter(|_| status.state() == TaskState::TaskRunning) else {
            return;
        };
        let Some(instance) = self.instances.get_mut(&name.key) else { return };
        let id = name.id();
        let Some(task) = instance.tasks_mut().find(|task| task.id == id) else { return };
        let is_known = self
            .header
            .spec_of(task.revision)
            .is_some_and(|spec| spec.members().any(|it| it.name == sidecar));
        if is_healthy == task.failing_sidecars.contains_key(sidecar) {
            let failing = &mut task.edit().failing_sidecars;
            if is_healthy {
                failing.remove(sidecar);
            } else if is_known {
                failing.insert(sidecar.to_owned(), summary(status).to_owned());
                let message = format!("sidecar '{sidecar}' is restarting: {}", summary(status));
                let event = StoredEvent::new(EventKind::Unhealthy, task, &message, now);
                let event = event.with_output(task, Some(sidecar.to_owned()));
                instance.record(event);
            }
            self.due = now;
        }
    }

    /// Records what follows from a task's start on its agent.
    fn record_start(&mut self, key: Key, task: &Task) {
        self.launch_failures.record_success(&task.agent);
        if self.has_pulled_image(task) {
            self.pulled_on.insert(task.agent.clone());
        }
        if let Some(owner) = self.instances.get_mut(&Key::permanent(key.index))
            && owner.pin.is_some()
            && let Some(pin) = &mut owner.edit().pin
        {
            pin.used.extend(task.volumes.iter().cloned());
        }
    }

    pub(crate) fn record_exit(&mut self, key: Key, task: &Task, status: &TaskStatus, now: Time) {
        self.keep_room_of_lost_task(key, task, Presence::of(status) == Presence::Terminated);
        let kind = kind_of_end(task, status, self.is_service());
        let Some(instance) = self.instances.get_mut(&key) else { return };
        instance.renew_request();
        self.due = now;
        let mut message = describe(task, status);
        if kind == EventKind::Failed && status.state() == TaskState::TaskFinished {
            message += r#"; a service must keep running, so give a command that ends kind = "batch""#;
        }
        let label = |key| labels::value(status.labels.as_ref(), key);
        let failed_member = label(FAILED_MEMBER_LABEL).map(|name| truncated(name).to_owned());
        instance.record(StoredEvent::new(kind, task, &message, now).with_output(task, failed_member.clone()));
        // The end of a replaced task must not hide that of a failed one.
        if !task.is_stopping() || instance.tasks.is_empty() {
            let code = label(EXIT_CODE_LABEL).and_then(|code| code.parse().ok());
            instance.edit().last_exit = Some(Exit { code, failed_member, ..Exit::new(task, message) });
        }
    }

    /// Decides whether and when an instance gets another task after one has ended.
    pub(crate) fn apply_restart_policy(&mut self, key: Key, task: &Task, cause: Cause, now: Time) {
        if !task.is_current(self.version_of(key).revision) {
            return;
        }
        match cause {
            Cause::NotStarted => self.delay_next_task(key, 1, now),
            Cause::LaunchFailed => self.handle_launch_failure(key, task, now),
            Cause::External if self.is_service() => {}
            Cause::Finished if !self.is_service() => {
                let Some(instance) = self.instances.get_mut(&key) else { return };
                instance.edit().outcome = Some(Outcome::Succeeded);
                instance.edit().failures = 0;
            }
            Cause::External | Cause::Finished | Cause::Failed => {
                if let Some(instance) = self.instances.get_mut(&key).filter(|_| task.is_healthy()) {
                    instance.last_uptime = now.checked_duration_since(task.since).unwrap_or_default();
                }
                self.note_failed_task(key, task, cause);
                self.count_failure(key, now);
            }
        }
    }

    fn handle_launch_failure(&mut self, key: Key, task: &Task, now: Time) {
        self.launch_failures.record(&task.agent, now);
        self.note_failed_task(key, task, Cause::LaunchFailed);
        let has_no_alternative = task.is_last_resort || self.launch_failures.are_widespread();
        // A run must end, but a service whose version starts elsewhere waits for its agent to recover.
        let waits_for_agent = self.is_service() && self.has_started_revision(task.revision);
        if has_no_alternative && !waits_for_agent {
            self.count_failure(key, now);
        } else {
            self.delay_next_task(key, self.launch_failures.count(&task.agent), now);
        }
    }

    fn has_started_revision(&self, revision: u64) -> bool {
        let has_started = |task: &Task| task.revision == revision && task.phase != Phase::Staging;
        self.header.is_revision_stable() || self.tasks().any(has_started)
    }

    fn is_part_of_rollout(&self, key: Key) -> bool {
        let is_updated = !self.is_service() || self.version_of(key).number == self.header.current.number;
        self.header.rollout.state == RolloutState::InProgress && is_updated
    }

    fn note_failed_task(&mut self, key: Key, task: &Task, cause: Cause) {
        let exit = self.instances.get(&key).and_then(|instance| instance.last_exit.as_ref());
        let is_awaited = self.is_service() || self.awaited_run() == Some(key.run);
        let container = exit.and_then(|exit| exit.failed_member.clone());
        if self.is_part_of_rollout(key) && is_awaited {
            self.header.edit().rollout.failed_task = Some(FailedTask {
                instance: key.index,
                task_id: task.id.clone(),
                has_started: cause != Cause::LaunchFailed
                    && (task.phase != Phase::Staging || container.is_some()),
                container,
                message: exit.map(|exit| exit.message.clone()).unwrap_or_default(),
            });
        }
    }

    /// Counts a failure against the instance's retries, the rollout and the version.
    fn count_failure(&mut self, key: Key, now: Time) {
        let default_retries = if self.is_service() { u32::MAX } else { 0 };
        let retries = self.version_of(key).spec.restart.retries.unwrap_or(default_retries);
        let Some(instance) = self.instances.get_mut(&key) else { return };
        instance.edit().failures = instance.failures.saturating_add(1);
        let failures = instance.failures;
        if failures > retries {
            instance.edit().outcome = Some(Outcome::Failed);
        } else {
            self.delay_next_task(key, failures, now);
        }
        if self.is_part_of_rollout(key) {
            self.header.edit().rollout.failures += 1;
        }
        if self.is_service() && failures >= self.spec().update.max_failures {
            self.revoke_unproven_version();
        }
    }

    /// Keeps a version that crashes soon after each start from being the target of a rollback.
    fn revoke_unproven_version(&mut self) {
        let current = &self.header.current;
        let has_fallback =
            self.header.last_stable().is_some_and(|stable| stable.revision != current.revision);
        if current.is_stable && current.is_unproven && has_fallback {
            self.header.edit().current.is_stable = false;
        }
    }

    fn delay_next_task(&mut self, key: Key, attempt: u32, now: Time) {
        let restart = self.version_of(key).spec.restart;
        let delay = Backoff::new(restart.delay.0, restart.max_delay.0).nth(attempt);
        if let Some(instance) = self.instances.get_mut(&key) {
            instance.wait = Wait::Backoff { until: now + delay };
        }
    }
}
