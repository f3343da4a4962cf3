//! Sidecars that start again in a new container when they exit, while their task stays `TASK_RUNNING`.

use std::time::Duration;

use mesos_api::v1::{ContainerId, TaskId, TaskState};
use stout::Backoff;
use uuid::Uuid;

use super::{DefaultExecutor, Stage};
use crate::Driver;
use crate::stderr::log_line;

const DELAY: Duration = Duration::from_secs(1);
const DELAY_MAX: Duration = Duration::from_secs(30);
/// How long a sidecar must run again to count as healthy.
const RECOVERY_TIME: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct Restarts {
    /// The number of exits since it last recovered, and the cause of the latest.
    failures: u32,
    cause: String,
    /// The container before the current one, which is kept for its output.
    previous: Option<ContainerId>,
}

impl Restarts {
    pub(super) fn problem(&self) -> Option<String> {
        (self.failures > 0).then(|| self.cause.clone())
    }
}

impl DefaultExecutor {
    pub(super) fn has_restarted(&self, task_id: &TaskId) -> bool {
        self.tasks
            .get(task_id)
            .and_then(|task| task.restarts.as_ref())
            .is_some_and(|it| it.previous.is_some())
    }

    /// Returns whether the task, whose container has ended, starts again.
    pub(super) fn schedule_restart(&mut self, driver: &Driver<Self>, task_id: &TaskId, cause: &str) -> bool {
        let Some(task) = self.tasks.get_mut(task_id).filter(|task| task.kill.is_none()) else { return false };
        let Some(restarts) = &mut task.restarts else { return false };
        restarts.failures = restarts.failures.saturating_add(1);
        cause.clone_into(&mut restarts.cause);
        let delay = Backoff::new(DELAY, DELAY_MAX).nth(restarts.failures);
        log_line(&format!("Task {task_id} starts again in {delay:?}: {cause}"));
        task.stage = Stage::Waiting;
        task.healthy = Some(false);
        if let Some(checks) = task.checks.take() {
            checks.stop();
        }
        self.update_state(driver, task_id, TaskState::TaskRunning);
        let task_id = task_id.clone();
        driver.after(delay, move |executor, driver| executor.restart(driver, &task_id));
        true
    }

    fn restart(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        let Some(task) = self.tasks.get_mut(task_id) else { return };
        let Some(restarts) = &mut task.restarts else { return };
        let next =
            ContainerId { value: Uuid::new_v4().to_string(), parent: task.container_id.parent.clone() };
        if let Some(oldest) = restarts.previous.replace(std::mem::replace(&mut task.container_id, next)) {
            let containers = self.containers.clone();
            // If this fails, the container is removed with the executor's.
            driver.run(async move { containers.remove(oldest).await }, |_, _, _| ());
        }
        self.launch_containers(driver, std::slice::from_ref(task_id));
    }

    /// Reports a restarted sidecar as healthy if it keeps running.
    pub(super) fn watch_restarted_sidecar(&self, driver: &Driver<Self>, task_id: &TaskId) {
        let Some(task) = self.tasks.get(task_id).filter(|_| self.has_restarted(task_id)) else { return };
        let (task_id, container_id) = (task_id.clone(), task.container_id.clone());
        driver.after(RECOVERY_TIME, move |executor, driver| {
            let Some(task) = executor.tasks.get_mut(&task_id) else { return };
            let is_running = task.container_id == container_id && task.stage == Stage::Launched;
            if let Some(restarts) = task.restarts.as_mut().filter(|_| is_running && task.kill.is_none()) {
                restarts.failures = 0;
                task.healthy = Some(true);
                executor.update_state(driver, &task_id, TaskState::TaskRunning);
            }
        });
    }
}
