//! The default executor.

mod files;
mod order;
mod sidecars;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use futures::future::join_all;
use mesos_api::v1::agent::call::LaunchContainer;
use mesos_api::v1::executor::event;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{
    CheckStatusInfo, ContainerId, ContainerStatus, ExecutorId, KillPolicy, TaskGroupInfo, TaskId, TaskInfo,
    TaskState, TaskStatus,
};
use mesos_checks::{Checked, Checks, Health};
use mesos_os::Signal;
use mesos_task_options::TaskOptions;
use order::Order;
use sidecars::Restarts;
use uuid::Uuid;

use super::container;
use crate::check_commands::Nested;
use crate::nested::{Containers, Termination};
use crate::stderr::log_line;
use crate::task_options::{self, OptionsError, Requests};
use crate::{Driver, Executor, Options, tasks};

/// An executor that runs task groups as nested containers.
pub struct DefaultExecutor {
    executor_id: ExecutorId,
    sandbox: PathBuf,
    ip: String,
    containers: Containers,
    /// The executor's container ID, once the agent has sent it.
    container_id: Option<ContainerId>,
    wants_killing: bool,
    tasks: BTreeMap<TaskId, Task>,
    groups_launched: u64,
    /// The group that has a main task, if any.
    order: Option<Order>,
    /// The UUIDs of unacknowledged updates.
    unacknowledged: BTreeSet<Vec<u8>>,
    connected: bool,
    shutting_down: bool,
}

struct Task {
    info: TaskInfo,
    container_id: ContainerId,
    group: u64,
    stage: Stage,
    requests: Requests,
    /// The grace period of the kill in progress, if any.
    kill: Option<Duration>,
    /// Whether the task was killed because of its `max_completion_time`.
    timed_out: bool,
    checks: Option<Checks>,
    healthy: Option<bool>,
    check_status: Option<CheckStatusInfo>,
    /// Set for a sidecar that starts again when it exits.
    restarts: Option<Restarts>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// It waits for its group's files or init steps, or for its restart.
    Waiting,
    Launching,
    Launched,
}

impl DefaultExecutor {
    /// Creates a default executor for the sandbox and agent in `options`.
    pub fn new(options: &Options) -> Self {
        let host = options.agent_url.split("://").nth(1).unwrap_or_default();
        let host = host.split('/').next().unwrap_or_default();
        let ip = host.rsplit_once(':').map_or(host, |(ip, _)| ip).trim_matches(['[', ']']);
        Self {
            executor_id: options.executor_id.clone(),
            sandbox: options.sandbox.clone(),
            ip: std::env::var("MESOS_CONTAINER_IP").unwrap_or_else(|_| ip.to_owned()),
            containers: Containers::new(options),
            container_id: None,
            wants_killing: false,
            tasks: BTreeMap::new(),
            groups_launched: 0,
            order: None,
            unacknowledged: BTreeSet::new(),
            connected: false,
            shutting_down: false,
        }
    }

    fn checks(&self) -> impl Iterator<Item = &Checks> {
        self.tasks.values().filter_map(|task| task.checks.as_ref())
    }

    /// Returns a status with the fields common to all states.
    fn status(&self, task: &Task) -> TaskStatus {
        let mut status = tasks::status(&self.executor_id, &task.info.task_id, TaskState::TaskRunning);
        status.healthy = task.healthy;
        status.check_status = task.check_status;
        status.message = task.restarts.as_ref().and_then(Restarts::problem);
        let container_id = Some(task.container_id.clone());
        status.container_status = Some(ContainerStatus { container_id, ..ContainerStatus::default() });
        status
    }

    fn send(&mut self, driver: &Driver<Self>, status: TaskStatus) {
        self.unacknowledged.insert(driver.update(status));
    }

    /// Sends an update with the fields common to all states, as modified by `change`.
    fn update(&mut self, driver: &Driver<Self>, task_id: &TaskId, change: impl FnOnce(&mut TaskStatus)) {
        let Some(task) = self.tasks.get(task_id) else { return };
        let mut status = self.status(task);
        change(&mut status);
        self.send(driver, status);
    }

    fn update_state(&mut self, driver: &Driver<Self>, task_id: &TaskId, state: TaskState) {
        self.update(driver, task_id, |status| status.state = state as i32);
    }

    /// Registers the tasks of a group and returns their IDs.
    fn admit(&mut self, driver: &Driver<Self>, group: TaskGroupInfo, parent: &ContainerId) -> Vec<TaskId> {
        self.groups_launched += 1;
        let mut admitted = Vec::new();
        for info in group.tasks {
            let task_id = info.task_id.clone();
            if self.tasks.contains_key(&task_id) {
                log_line(&format!("Ignoring duplicate task {task_id}"));
                continue;
            }
            let container_id =
                ContainerId { value: Uuid::new_v4().to_string(), parent: Some(Box::new(parent.clone())) };
            let task = Task {
                info,
                container_id,
                group: self.groups_launched,
                stage: Stage::Waiting,
                requests: Requests::default(),
                kill: None,
                timed_out: false,
                checks: None,
                healthy: None,
                check_status: None,
                restarts: None,
            };
            self.tasks.insert(task_id.clone(), task);
            self.update_state(driver, &task_id, TaskState::TaskStarting);
            admitted.push(task_id);
        }
        admitted
    }

    /// Applies the options of a group's tasks, and starts those that come first.
    fn start_group(&mut self, driver: &Driver<Self>, task_ids: &[TaskId]) -> Result<(), OptionsError> {
        let mut main = None;
        for task_id in task_ids {
            let Some(task) = self.tasks.get_mut(task_id) else { continue };
            let options = TaskOptions::of(&task.info)?.unwrap_or_default();
            task.requests = Requests::of(&options)?;
            if let Some(group) = options.group {
                if main.is_some() || self.order.is_some() {
                    return Err(OptionsError::MisplacedGroup);
                }
                main = Some((task_id, group));
            }
        }
        match main {
            Some((main, group)) => self.start_in_order(driver, main, group, task_ids)?,
            None => self.launch_containers(driver, task_ids),
        }
        Ok(())
    }

    fn launch_containers(&mut self, driver: &Driver<Self>, task_ids: &[TaskId]) {
        let mut launches = Vec::new();
        for task_id in task_ids.iter().cloned() {
            let Some(task) = self.tasks.get_mut(&task_id) else { continue };
            task.stage = Stage::Launching;
            let containers = self.containers.clone();
            let launch = LaunchContainer {
                container_id: task.container_id.clone(),
                command: container::command(&task.info, &self.ip),
                container: container::container(&task.info),
                resources: container::resources(&task.info),
                limits: task.info.limits.clone(),
            };
            launches.push(async move { (task_id, containers.launch(launch).await) });
        }
        driver.run(join_all(launches), |executor, driver, results| executor.launched(driver, results));
    }

    /// Fails a task that has no container.
    fn fail(&mut self, driver: &Driver<Self>, task_id: &TaskId, problem: String) {
        self.send_terminal_update(driver, task_id, |status, _| {
            status.set_state(TaskState::TaskFailed);
            status.message = Some(problem);
        });
    }

    /// Handles the launch results of all containers in a group.
    fn launched(&mut self, driver: &Driver<Self>, results: Vec<(TaskId, Result<(), String>)>) {
        let mut failed = Vec::new();
        for (task_id, result) in results {
            match result {
                Ok(()) => self.task_launched(driver, &task_id),
                Err(problem) => failed.push((task_id, problem)),
            }
        }
        for (task_id, problem) in failed {
            log_line(&format!("Failed to launch the container of task {task_id}: {problem}"));
            if self.has_restarted(&task_id) && self.schedule_restart(driver, &task_id, &problem) {
                continue;
            }
            self.send_terminal_update(driver, &task_id, |status, killed| {
                let state = if killed { TaskState::TaskKilled } else { TaskState::TaskFailed };
                status.state = state as i32;
                status.reason = Some(Reason::ContainerLaunchFailed as i32);
                status.message = Some(problem);
            });
        }
    }

    fn task_launched(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        let Some(task) = self.tasks.get_mut(task_id) else { return };
        task.stage = Stage::Launched;
        let waited = task.container_id.clone();
        if let Err(error) = container::link(&self.sandbox, &task.info, &waited) {
            log_line(&format!("Failed to link the sandbox of task {task_id}: {error}"));
        }
        let containers = self.containers.clone();
        let id = task_id.clone();
        driver.run(async move { containers.wait(waited).await }, move |executor, driver, ended| {
            executor.ended(driver, &id, ended);
        });
        if let Some(grace) = task.kill {
            // The kill arrived during the launch, possibly before the agent knew the container, so send it
            // again.
            self.send_kill(driver, task_id, grace);
            return;
        }
        if let Some(time) = tasks::max_completion_time(&task.info) {
            let (id, group) = (task_id.clone(), task.group);
            driver.after(time, move |executor, driver| executor.time_out(driver, &id, group));
        }
        let command = task.info.command.clone().unwrap_or_default();
        let runner = Nested::new(self.containers.clone(), task.container_id.clone(), command);
        let checks = task.requests.checks(&task.info, runner);
        task.check_status = checks.first_check_status();
        if !self.connected {
            checks.pause();
        }
        let (reporter, id) = (driver.clone(), task_id.clone());
        let report = move |checked| {
            let id = id.clone();
            reporter.tell(move |executor, driver| executor.checked(driver, &id, checked));
        };
        driver.run(checks.watch(report), |_, _, ()| ());
        task.checks = Some(checks);
        self.update_state(driver, task_id, TaskState::TaskRunning);
        self.watch_restarted_sidecar(driver, task_id);
        self.allow_signals_after_start(driver, task_id);
    }

    /// The group identifies the task, because a later group may reuse its ID.
    fn time_out(&mut self, driver: &Driver<Self>, task_id: &TaskId, group: u64) {
        if let Some(task) = self.tasks.get_mut(task_id).filter(|it| it.group == group && it.kill.is_none()) {
            task.timed_out = true;
            task.kill = Some(Duration::ZERO);
            self.signal(driver, task_id, Signal::SIGKILL);
        }
    }

    fn checked(&mut self, driver: &Driver<Self>, task_id: &TaskId, checked: Checked) {
        let Some(task) = self.tasks.get_mut(task_id).filter(|task| task.kill.is_none()) else { return };
        match checked {
            Checked::Check(check_status) => {
                task.check_status = Some(check_status);
                self.update(driver, task_id, |status| {
                    status.reason = Some(Reason::TaskCheckStatusUpdated as i32);
                });
            }
            Checked::Health(Health { healthy, kill, message }) => {
                task.healthy = Some(healthy);
                self.update(driver, task_id, |status| {
                    status.reason = Some(Reason::TaskHealthCheckStatusUpdated as i32);
                    status.message = message;
                });
                if healthy {
                    self.allow_signals(driver, task_id);
                }
                if kill {
                    log_line(&format!("Killing task {task_id} because it is unhealthy"));
                    self.kill_task(driver, task_id, None);
                }
            }
        }
    }

    fn ended(&mut self, driver: &Driver<Self>, task_id: &TaskId, ended: Result<Option<Termination>, String>) {
        let Some(info) = self.tasks.get(task_id).map(|task| task.info.clone()) else { return };
        if let Ok(ended) = &ended {
            let mut status = TaskStatus::default();
            container::set_terminal_status(&mut status, ended.as_ref(), false);
            if self.schedule_restart(driver, task_id, status.message()) {
                return;
            }
        }
        self.send_terminal_update(driver, task_id, |status, killed| match ended {
            Ok(ended) => {
                container::set_terminal_status(status, ended.as_ref(), killed);
                task_options::add_exit_code(&info, ended.and_then(|ended| ended.exit_status), status);
            }
            Err(problem) => {
                status.state = TaskState::TaskFailed as i32;
                status.message = Some(format!("Failed to wait for the task's container: {problem}"));
            }
        });
    }

    /// Sends a task's terminal update. The closure fills in the status, given whether the task was killed.
    fn send_terminal_update(
        &mut self,
        driver: &Driver<Self>,
        task_id: &TaskId,
        fill_status: impl FnOnce(&mut TaskStatus, bool),
    ) {
        let Some(task) = self.tasks.remove(task_id) else { return };
        if let Some(checks) = &task.checks {
            checks.stop();
        }
        let mut status = self.status(&task);
        fill_status(&mut status, task.kill.is_some());
        if task.timed_out {
            tasks::set_timed_out(&mut status);
        }
        let state = status.state();
        log_line(&format!("Task {task_id}: {state:?}, {}", status.message()));
        if self.is_ordered(task.group) {
            self.ordered_task_ended(driver, &task, status);
        } else {
            self.send(driver, status);
            if state != TaskState::TaskFinished {
                self.kill_group(driver, task.group, task_id);
            }
        }
        self.stop_if_done(driver);
    }

    /// Kills the remaining tasks in a task's group.
    fn kill_group(&mut self, driver: &Driver<Self>, group: u64, task_id: &TaskId) {
        let others = self.tasks.iter().filter(|(_, other)| other.group == group && other.kill.is_none());
        for other in others.map(|(id, _)| id.clone()).collect::<Vec<_>>() {
            log_line(&format!("Killing task {other} because it is in the same group as {task_id}"));
            self.kill_task(driver, &other, None);
        }
    }

    /// Sends SIGTERM now and SIGKILL after the grace period. A repeated kill is ignored.
    fn kill_task(&mut self, driver: &Driver<Self>, task_id: &TaskId, policy: Option<&KillPolicy>) {
        let Some(task) = self.tasks.get_mut(task_id).filter(|task| task.kill.is_none()) else { return };
        let grace = tasks::grace_period(policy, task.info.kill_policy.as_ref());
        task.kill = Some(grace);
        let (stage, group) = (task.stage, task.group);
        if stage == Stage::Waiting {
            return self.send_terminal_update(driver, task_id, |status, _| {
                status.set_state(TaskState::TaskKilled);
                status.message = Some("The task was killed before it started".to_owned());
            });
        }
        if let Some(checks) = &task.checks {
            checks.stop();
        }
        if self.wants_killing {
            self.update_state(driver, task_id, TaskState::TaskKilling);
        }
        // A signal also cancels a container launch, which may be waiting for an image.
        self.send_kill(driver, task_id, grace);
        if stage == Stage::Launching {
            // The task's termination cannot be reported until all launches in its group have finished.
            self.kill_group(driver, group, task_id);
        }
    }

    fn send_kill(&mut self, driver: &Driver<Self>, task_id: &TaskId, grace: Duration) {
        self.signal(driver, task_id, Signal::SIGTERM);
        let task_id = task_id.clone();
        driver.after(grace, move |executor, driver| executor.signal(driver, &task_id, Signal::SIGKILL));
    }

    fn signal(&mut self, driver: &Driver<Self>, task_id: &TaskId, signal: Signal) {
        let Some(task) = self.tasks.get(task_id) else { return };
        let (containers, container_id) = (self.containers.clone(), task.container_id.clone());
        let task_id = task_id.clone();
        let kill = async move { containers.kill(container_id, signal.number()).await };
        driver.run(kill, move |_, driver, result| {
            let Err(error) = result else { return };
            log_line(&format!("Failed to send {signal} to task {task_id}: {error}"));
            if error.is_transient() {
                let again = Duration::from_secs(1);
                driver.after(again, move |executor, driver| executor.signal(driver, &task_id, signal));
            }
        });
    }

    fn stop_if_done(&self, driver: &Driver<Self>) {
        if !self.tasks.is_empty() {
            return;
        }
        if self.unacknowledged.is_empty() {
            driver.stop();
            return;
        }
        let wait_max = match self.shutting_down {
            true => tasks::LAST_ACKNOWLEDGEMENT_WAIT_MAX,
            false => tasks::ACKNOWLEDGEMENT_WAIT_MAX,
        };
        driver.after(wait_max, |executor, driver| {
            // Another group may have been launched in the meantime.
            if !executor.tasks.is_empty() {
                return;
            }
            // While disconnected, the terminal updates are undelivered, so keep waiting. The driver shuts
            // down if that takes too long.
            if executor.connected || executor.shutting_down {
                driver.stop();
            } else {
                executor.stop_if_done(driver);
            }
        });
    }
}

impl Executor for DefaultExecutor {
    fn subscribed(&mut self, _driver: &Driver<Self>, subscribed: &event::Subscribed) {
        self.wants_killing = tasks::wants_killing(&subscribed.framework_info);
        self.container_id.clone_from(&subscribed.container_id);
        self.connected = true;
        self.checks().for_each(Checks::resume);
    }

    fn disconnected(&mut self, _driver: &Driver<Self>) {
        self.connected = false;
        // Check commands run in nested containers, which require the agent.
        self.checks().for_each(Checks::pause);
    }

    fn launch(&mut self, driver: &Driver<Self>, _task: TaskInfo) {
        log_line("The default executor supports only task groups");
        self.shutdown(driver);
    }

    fn launch_group(&mut self, driver: &Driver<Self>, group: TaskGroupInfo) {
        let Some(parent) = self.container_id.clone().filter(|_| !self.shutting_down) else {
            log_line("Ignoring task group: no parent container is available");
            return;
        };
        let admitted = self.admit(driver, group, &parent);
        if let Err(error) = self.start_group(driver, &admitted)
            && let Some(first) = admitted.first()
        {
            self.fail(driver, first, error.to_string());
        }
    }

    fn message(&mut self, _driver: &Driver<Self>, data: Vec<u8>) {
        self.receive_message(&data);
    }

    fn kill(&mut self, driver: &Driver<Self>, task_id: TaskId, kill_policy: Option<KillPolicy>) {
        if !self.tasks.contains_key(&task_id) {
            log_line(&format!("Ignoring kill request for unknown task {task_id}"));
        }
        self.kill_task(driver, &task_id, kill_policy.as_ref());
    }

    fn acknowledged(&mut self, driver: &Driver<Self>, _task_id: &TaskId, uuid: &[u8]) {
        self.unacknowledged.remove(uuid);
        if self.groups_launched > 0 && self.unacknowledged.is_empty() {
            self.stop_if_done(driver);
        }
    }

    fn error(&mut self, _driver: &Driver<Self>, message: &str) {
        log_line(message);
    }

    fn shutdown(&mut self, driver: &Driver<Self>) {
        self.shutting_down = true;
        let task_ids: Vec<TaskId> = self.tasks.keys().cloned().collect();
        for task_id in task_ids {
            self.kill_task(driver, &task_id, None);
        }
        self.stop_if_done(driver);
    }
}

#[cfg(test)]
mod tests;
