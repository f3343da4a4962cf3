//! A group with a main task: its init steps run first, and its sidecars stop last.

use std::collections::{BTreeSet, VecDeque};

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{TaskId, TaskState, TaskStatus};
use mesos_task_options::labels::{self, FAILED_MEMBER_LABEL};
use mesos_task_options::{Group, Member};

use super::files::Files;
use super::{DefaultExecutor, Task};
use crate::Driver;
use crate::task_options::OptionsError;

pub(super) struct Order {
    group: u64,
    pub(super) main: TaskId,
    /// The init steps that have not succeeded yet.
    init: VecDeque<Member>,
    sidecars: Vec<Member>,
    pub(super) files: Files,
    /// Why the main task is being killed, unless that was requested.
    failure: Option<Failure>,
    /// The terminal status of the main task. It waits for the others, because it releases volumes that they use.
    last_status: Option<TaskStatus>,
}

/// The early end of an init step or a sidecar.
struct Failure {
    member: String,
    message: String,
    reason: Option<i32>,
}

impl Failure {
    fn apply_to(self, status: &mut TaskStatus) {
        status.set_state(TaskState::TaskFailed);
        status.reason = self.reason.filter(|reason| *reason == Reason::ContainerLaunchFailed as i32);
        status.message = Some(self.message);
        status.labels = None;
        labels::add(&mut status.labels, FAILED_MEMBER_LABEL, &self.member);
    }
}

impl Order {
    fn failure_of(&self, status: &TaskStatus) -> Option<Failure> {
        let is_it = |member: &&Member| member.task_id == status.task_id.value;
        let (member, message) = match self.init.iter().find(is_it) {
            Some(step) => (step, format!("Init step '{}' failed", step.name)),
            None => {
                self.sidecars.iter().find(is_it).map(|it| (it, format!("Sidecar '{}' ended", it.name)))?
            }
        };
        let message = format!("{message}: {}", status.message());
        Some(Failure { member: member.name.clone(), message, reason: status.reason })
    }
}

impl DefaultExecutor {
    pub(super) fn is_ordered(&self, group: u64) -> bool {
        self.order.as_ref().is_some_and(|order| order.group == group)
    }

    pub(super) fn start_in_order(
        &mut self,
        driver: &Driver<Self>,
        main: &TaskId,
        group: Group,
        task_ids: &[TaskId],
    ) -> Result<(), OptionsError> {
        let members: Vec<_> =
            group.init.iter().chain(&group.sidecars).map(|it| it.task_id.as_str()).collect();
        let others: BTreeSet<_> =
            task_ids.iter().filter(|id| *id != main).map(|id| id.value.as_str()).collect();
        if members.len() != others.len() || BTreeSet::from_iter(members) != others {
            return Err(OptionsError::Members);
        }
        for sidecar in group.sidecars.iter().filter(|sidecar| sidecar.restarts_alone) {
            if let Some(task) = self.supervisor.tasks.get_mut(&TaskId::from(sidecar.task_id.as_str())) {
                task.life.enable_restarts();
            }
        }
        let files = self.prepare_files(driver, main, group.files, group.directories);
        self.order = Some(Order {
            group: self.groups_launched,
            main: main.clone(),
            init: group.init.into(),
            sidecars: group.sidecars,
            files,
            failure: None,
            last_status: None,
        });
        Ok(())
    }

    /// Launches the next init step, or else the main task and the sidecars.
    pub(super) fn launch_next(&mut self, driver: &Driver<Self>) {
        let Some(order) = &mut self.order else { return };
        let next: Vec<TaskId> = match order.init.front() {
            Some(step) => vec![step.task_id.as_str().into()],
            None => {
                order.files.record_start();
                let sidecars = order.sidecars.iter().map(|sidecar| sidecar.task_id.as_str().into());
                sidecars.chain([order.main.clone()]).collect()
            }
        };
        self.launch_containers(driver, &next);
    }

    /// Handles the terminal status of a task that has been removed.
    pub(super) fn ordered_task_ended(&mut self, driver: &Driver<Self>, task: &Task, mut status: TaskStatus) {
        let task_id = &task.info.task_id;
        let has_others =
            self.supervisor.tasks.values().any(|other| other.process.group == task.process.group);
        let Some(order) = &mut self.order else { return };
        let is_main_wanted =
            self.supervisor.tasks.get(&order.main).is_some_and(|main| !main.life.is_killed());
        let is_current_step = order.init.front().is_some_and(|step| step.task_id == task_id.value);
        if *task_id == order.main {
            if let Some(failure) = order.failure.take() {
                failure.apply_to(&mut status);
            }
            order.last_status = Some(status);
            if let Some(killing) = task.life.killing_status().filter(|_| has_others) {
                // The framework must not take the task for healthy while the sidecars stop.
                driver.update(killing);
            }
        } else if is_current_step && is_main_wanted && status.state() == TaskState::TaskFinished {
            order.init.pop_front();
            self.supervisor.send_terminal(driver, status);
            return self.launch_next(driver);
        } else {
            if is_main_wanted && order.failure.is_none() && !self.supervisor.shutting_down {
                order.failure = order.failure_of(&status);
            }
            self.supervisor.send_terminal(driver, status);
        }
        self.kill_group(driver, task.process.group, task_id);
        if self.supervisor.tasks.values().all(|other| other.process.group != task.process.group)
            && let Some(status) = self.order.as_mut().and_then(|order| order.last_status.take())
        {
            self.supervisor.send_terminal(driver, status);
        }
    }
}
