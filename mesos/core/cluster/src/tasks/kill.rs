//! The KILL call.

use mesos_access::Object;
use mesos_api::ext::v1::call::KillTask;
use mesos_api::internal::KillTaskMessage;
use mesos_api::v1::scheduler::call::{Kill, reconcile};
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{FrameworkId, TaskId, TaskState};

use crate::OperatorError;
use crate::accounting::take_entry;
use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::step::Step;
use crate::support::id_map::IdSet;
use crate::tasks::status::MasterUpdate;

impl Cluster {
    pub(crate) fn kill(&mut self, id: &FrameworkId, kill: &Kill, cx: &mut Step<'_>) {
        self.counters.messages_kill_task += 1;
        if self.kill_pending(id, &kill.task_id, cx) {
            return;
        }
        let Some(task) = self.task(id, &kill.task_id) else {
            // Reconcile the unknown task instead.
            let requested =
                reconcile::Task { task_id: kill.task_id.clone(), agent_id: kill.agent_id.clone() };
            self.reconcile(id, vec![requested], cx);
            return;
        };
        let agent = task.agent_id().clone();
        if kill.agent_id.as_ref().is_some_and(|named| *named != agent) {
            cx.warn(format!(
                "ignoring kill of task '{}' of framework {id}: the task is on a different agent",
                kill.task_id
            ));
            return;
        }
        // Record the kill even if the agent appears connected, since a disconnection may not have been
        // detected yet.
        if let Some(agent) = self.agent_mut(&agent) {
            agent.killed_tasks.add(id.clone(), IdSet::of(kill.task_id.clone()));
        }
        if let Some(to) = self.connected_agent(&agent) {
            let message = KillTaskMessage {
                framework_id: id.clone(),
                task_id: kill.task_id.clone(),
                kill_policy: kill.kill_policy,
            };
            cx.send(to, ToAgent::KillTask(message));
        }
    }

    /// Kills a task that is awaiting authorization. Returns whether there was such a task.
    fn kill_pending(&mut self, id: &FrameworkId, task: &TaskId, cx: &mut Step<'_>) -> bool {
        let Some(framework) = self.framework_mut(id) else { return false };
        let Some(pending) = framework.pending_tasks.remove(task) else { return false };
        // If the task names the wrong agent, it is removed from the right one when the authorizer responds.
        if let Some(agent) = self.agent_mut(&pending.agent_id) {
            take_entry(&mut agent.pending_tasks, id, task);
        }
        let update = MasterUpdate {
            framework: id,
            agent: Some(&pending.agent_id),
            task,
            executor: None,
            state: TaskState::TaskKilled,
            reason: Reason::TaskKilledDuringLaunch,
            message: "Killed before delivery to the agent",
        }
        .update(cx);
        self.counters.count_terminal_state(id, TaskState::TaskKilled);
        self.counters.count_terminal_reason(
            TaskState::TaskKilled,
            Source::Master,
            Reason::TaskKilledDuringLaunch,
        );
        self.forward(id, update, None, cx);
        true
    }

    /// Validates an operator's kill, and returns the object to authorize.
    pub(crate) fn check_kill(&self, kill: &KillTask) -> Result<Object, OperatorError> {
        let KillTask { framework_id, task_id, kill_policy } = kill;
        if kill_policy.and_then(|policy| policy.grace_period).is_some_and(|period| period.nanoseconds < 0) {
            return Err(OperatorError::Invalid("The grace period must not be negative".to_owned()));
        }
        let task = self.task(framework_id, task_id).filter(|task| !task.state().is_terminal());
        let (framework, task) = self.framework(framework_id).zip(task).ok_or_else(|| {
            OperatorError::NotFound(format!(
                "Framework {framework_id} has no task '{task_id}' on a registered agent"
            ))
        })?;
        let principal = framework.info.principal.as_deref().map_or_else(Object::any, Object::of_value);
        Ok(principal
            .with_framework(framework.info.clone())
            .with_task(mesos_api::v1::Task::clone(&task.info())))
    }

    pub(crate) fn kill_by_operator(
        &mut self,
        kill: KillTask,
        principal: Option<String>,
        cx: &mut Step<'_>,
    ) -> Result<(), OperatorError> {
        self.check_kill(&kill)?;
        let KillTask { framework_id, task_id, kill_policy } = kill;
        self.operator_kills.insert((framework_id.clone(), task_id.clone()), principal.unwrap_or_default());
        self.kill(&framework_id, &Kill { task_id: task_id.clone(), agent_id: None, kill_policy }, cx);
        self.announce_kill(&framework_id, &task_id, cx);
        Ok(())
    }
}
