//! The default executor.

mod files;
mod order;

use std::path::PathBuf;

use futures::future::join_all;
use mesos_api::v1::agent::call::LaunchContainer;
use mesos_api::v1::executor::event;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ContainerId, KillPolicy, TaskGroupInfo, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_os::Signal;
use mesos_task_options::TaskOptions;
use mesos_task_options::lifecycle::{self, Exit, Input};
use order::Order;
use uuid::Uuid;

use super::container;
use crate::check_commands::Nested;
use crate::nested::Containers;
use crate::stderr::log_line;
use crate::supervisor::{self, Supervised, Supervisor};
use crate::task_options::{OptionsError, Requests};
use crate::{Driver, Executor, Options, tasks};

/// An executor that runs task groups as nested containers.
pub struct DefaultExecutor {
    supervisor: Supervisor<Process>,
    sandbox: PathBuf,
    ip: String,
    containers: Containers,
    /// The executor's container ID, once the agent has sent it.
    container_id: Option<ContainerId>,
    groups_launched: u64,
    /// The group that has a main task, if any.
    order: Option<Order>,
}

type Task = supervisor::Task<Process>;

pub(crate) struct Process {
    container_id: ContainerId,
    /// The container before the latest restart, which is kept for its output.
    previous: Option<ContainerId>,
    group: u64,
    requests: Requests,
}

fn new_container_id(parent: Option<Box<ContainerId>>) -> ContainerId {
    ContainerId { value: Uuid::new_v4().to_string(), parent }
}

impl DefaultExecutor {
    /// Creates a default executor for the sandbox and agent in `options`.
    pub fn new(options: &Options) -> Self {
        let host = options.agent_url.split("://").nth(1).unwrap_or_default();
        let host = host.split('/').next().unwrap_or_default();
        let ip = host.rsplit_once(':').map_or(host, |(ip, _)| ip).trim_matches(['[', ']']);
        Self {
            supervisor: Supervisor::new(options),
            sandbox: options.sandbox.clone(),
            ip: std::env::var("MESOS_CONTAINER_IP").unwrap_or_else(|_| ip.to_owned()),
            containers: Containers::new(options),
            container_id: None,
            groups_launched: 0,
            order: None,
        }
    }

    /// Registers the tasks of a group and returns their IDs.
    fn admit(&mut self, driver: &Driver<Self>, group: TaskGroupInfo, parent: &ContainerId) -> Vec<TaskId> {
        self.groups_launched += 1;
        let mut admitted = Vec::new();
        for info in group.tasks {
            if self.supervisor.tasks.contains_key(&info.task_id) {
                log_line(&format!("Ignoring duplicate task {}", info.task_id));
                continue;
            }
            admitted.push(info.task_id.clone());
            let process = Process {
                container_id: new_container_id(Some(Box::new(parent.clone()))),
                previous: None,
                group: self.groups_launched,
                requests: Requests::default(),
            };
            let mut task = self.supervisor.new_task(info, tasks::KILL_GRACE_PERIOD, process);
            task.life.set_container(task.process.container_id.clone());
            self.supervisor.admit(driver, task);
        }
        admitted
    }

    /// Applies the options of a group's tasks, and starts those that come first.
    fn start_group(&mut self, driver: &Driver<Self>, task_ids: &[TaskId]) -> Result<(), OptionsError> {
        let mut main = None;
        for task_id in task_ids {
            let Some(task) = self.supervisor.tasks.get_mut(task_id) else { continue };
            let options = TaskOptions::of(&task.info)?.unwrap_or_default();
            task.process.requests = Requests::of(&options)?;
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
            self.step(driver, &task_id, Input::Starting);
            let Some(task) = self.supervisor.tasks.get(&task_id) else { continue };
            let containers = self.containers.clone();
            let launch = LaunchContainer {
                container_id: task.process.container_id.clone(),
                command: container::command(&task.info, &self.ip),
                container: container::container(&task.info),
                resources: container::resources(&task.info),
                limits: task.info.limits.clone(),
            };
            launches.push(async move { (task_id, containers.launch(launch).await) });
        }
        driver.run(join_all(launches), |executor, driver, results| executor.launched(driver, results));
    }

    /// Handles the launch results of all containers in a group.
    fn launched(&mut self, driver: &Driver<Self>, results: Vec<(TaskId, Result<(), String>)>) {
        let mut failed = Vec::new();
        for (task_id, result) in results {
            match result {
                Ok(()) => self.follow(driver, &task_id),
                Err(message) => failed.push((task_id, message)),
            }
        }
        let failure_reason = Some(Reason::ContainerLaunchFailed);
        for (task_id, message) in failed {
            log_line(&format!("Failed to launch the container of task {task_id}: {message}"));
            self.step(driver, &task_id, Input::Exited(Exit { message, failure_reason, ..Exit::default() }));
        }
    }

    fn follow(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        let Some(task) = self.supervisor.tasks.get(task_id) else { return };
        let container_id = task.process.container_id.clone();
        if let Err(error) = container::link(&self.sandbox, &task.info, &container_id) {
            log_line(&format!("Failed to link the sandbox of task {task_id}: {error}"));
        }
        let command = task.info.command.clone().unwrap_or_default();
        let runner = Nested::new(self.containers.clone(), container_id.clone(), command);
        let checks = task.process.requests.checks(&task.info, runner);
        self.started(driver, task_id, checks, None);
        self.allow_signals_after_start(driver, task_id);
        let (containers, task_id) = (self.containers.clone(), task_id.clone());
        driver.run(async move { containers.wait(container_id).await }, move |executor, driver, ended| {
            let input = match ended {
                Ok(ended) => Input::Exited(container::exit(ended)),
                Err(problem) => Input::Abandon(format!("Failed to wait for the task's container: {problem}")),
            };
            executor.step(driver, &task_id, input);
        });
    }

    /// Returns a task of a group that is not being killed.
    fn next_to_kill(&self, group: u64) -> Option<TaskId> {
        let mut tasks = self.supervisor.tasks.iter();
        tasks
            .find(|(_, task)| task.process.group == group && !task.life.is_killed())
            .map(|(id, _)| id.clone())
    }

    /// Kills the remaining tasks in a task's group.
    fn kill_group(&mut self, driver: &Driver<Self>, group: u64, task_id: &TaskId) {
        while let Some(other) = self.next_to_kill(group) {
            log_line(&format!("Killing task {other} because it is in the same group as {task_id}"));
            self.step(driver, &other, Input::Kill(None));
        }
    }

    /// Signals a task's container, and calls `lost` if another attempt may succeed where this one has failed.
    fn send_signal(
        &self,
        driver: &Driver<Self>,
        task_id: &TaskId,
        signal: Signal,
        lost: impl FnOnce(&mut Self, &Driver<Self>, &TaskId) + Send + 'static,
    ) {
        let Some(task) = self.supervisor.tasks.get(task_id) else { return };
        let (containers, container_id) = (self.containers.clone(), task.process.container_id.clone());
        let task_id = task_id.clone();
        let kill = async move { containers.kill(container_id, signal.number()).await };
        driver.run(kill, move |executor, driver, result| {
            let Err(error) = result else { return };
            // The log must not grow for as long as the agent is away.
            if executor.supervisor.connected {
                log_line(&format!("Failed to send {signal} to task {task_id}: {error}"));
            }
            if error.is_transient() {
                lost(executor, driver, &task_id);
            }
        });
    }
}

impl Supervised for DefaultExecutor {
    type Process = Process;

    fn supervisor(&mut self) -> &mut Supervisor<Process> {
        &mut self.supervisor
    }

    /// A signal also cancels the launch of a container, which may be waiting for an image.
    fn signal(&mut self, driver: &Driver<Self>, task_id: &TaskId, signal: lifecycle::Signal) {
        let number = match signal {
            lifecycle::Signal::Stop => Signal::SIGTERM,
            lifecycle::Signal::Kill => Signal::SIGKILL,
        };
        self.send_signal(driver, task_id, number, move |executor, driver, task_id| {
            executor.step(driver, task_id, Input::SignalLost(signal));
        });
        if let Some(task) = self.supervisor.tasks.get(task_id).filter(|task| task.life.is_starting()) {
            // The task's termination cannot be reported until all launches in its group have finished.
            self.kill_group(driver, task.process.group, task_id);
        }
    }

    fn ended(&mut self, driver: &Driver<Self>, task: &Task, status: TaskStatus) {
        let (task_id, state) = (&task.info.task_id, status.state());
        log_line(&format!("Task {task_id}: {state:?}, {}", status.message()));
        if self.is_ordered(task.process.group) {
            return self.ordered_task_ended(driver, task, status);
        }
        self.supervisor.send_terminal(driver, status);
        if state != TaskState::TaskFinished {
            self.kill_group(driver, task.process.group, task_id);
        }
    }

    fn restart(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        let Some(task) = self.supervisor.tasks.get_mut(task_id) else { return };
        let next = new_container_id(task.process.container_id.parent.clone());
        task.life.set_container(next.clone());
        let ended = std::mem::replace(&mut task.process.container_id, next);
        if let Some(oldest) = task.process.previous.replace(ended) {
            let containers = self.containers.clone();
            // If this fails, the container is removed with the executor's.
            driver.run(async move { containers.remove(oldest).await }, |_, _, _| ());
        }
        self.launch_containers(driver, std::slice::from_ref(task_id));
    }

    fn became_healthy(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        self.allow_signals(driver, task_id);
    }
}

impl Executor for DefaultExecutor {
    fn subscribed(&mut self, _driver: &Driver<Self>, subscribed: &event::Subscribed) {
        self.container_id.clone_from(&subscribed.container_id);
        self.supervisor.subscribed(subscribed);
    }

    fn disconnected(&mut self, _driver: &Driver<Self>) {
        self.supervisor.disconnected();
    }

    fn launch(&mut self, driver: &Driver<Self>, _task: TaskInfo) {
        log_line("The default executor supports only task groups");
        self.shutdown(driver);
    }

    fn launch_group(&mut self, driver: &Driver<Self>, group: TaskGroupInfo) {
        let Some(parent) = self.container_id.clone().filter(|_| !self.supervisor.shutting_down) else {
            log_line("Ignoring task group: no parent container is available");
            return;
        };
        let admitted = self.admit(driver, group, &parent);
        if let Err(error) = self.start_group(driver, &admitted)
            && let Some(first) = admitted.first()
        {
            self.step(driver, first, Input::Abandon(error.to_string()));
        }
    }

    fn message(&mut self, _driver: &Driver<Self>, data: Vec<u8>) {
        self.receive_message(&data);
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
        self.shut_down(driver, None);
    }
}

#[cfg(test)]
mod tests;
