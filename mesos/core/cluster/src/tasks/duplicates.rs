//! Tasks that return with their agent after the scheduler has used their IDs on another agent.
//!
//! The master can count only one task with an ID, so it kills the returning one. The scheduler gets none of its
//! updates, which it would take for those of the other task.

use std::sync::Arc;

use mesos_api::internal::{KillTaskMessage, StatusUpdate};
use mesos_api::v1::AgentId;

use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::step::Step;
use crate::tasks::acknowledge::send_acknowledgement;
use crate::tasks::task::Task;

impl Cluster {
    /// Finds the duplicates among the tasks that a registered agent reports again.
    pub(crate) fn review_duplicates(&mut self, id: &AgentId, reported: &[Arc<Task>]) {
        let Some(agent) = self.agent(id) else { return };
        let mut duplicates = Vec::new();
        for task in reported {
            let key = || (task.framework_id().clone(), task.id().clone());
            let is_duplicate = match self.task(task.framework_id(), task.id()) {
                Some(counted) => counted.agent_id() != id,
                None => agent.duplicate_tasks.contains(&key()),
            };
            if is_duplicate {
                duplicates.push(key());
            }
        }
        if let Some(agent) = self.agent_mut(id) {
            agent.duplicate_tasks = duplicates;
        }
    }

    pub(crate) fn kill_duplicates(&self, id: &AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.agent(id) else { return };
        for (framework_id, task_id) in agent.duplicate_tasks.iter().cloned() {
            cx.warn(format!(
                "killing task '{task_id}' of framework {framework_id} on agent {id}: another agent has a task with \
                 this ID"
            ));
            let message = KillTaskMessage { framework_id, task_id, kill_policy: None };
            cx.send(agent.peer.connection, ToAgent::KillTask(message));
        }
    }

    /// Acknowledges an update if it is that of a duplicate, and returns whether it was.
    pub(crate) fn absorb_update_of_duplicate(
        &mut self,
        id: &AgentId,
        update: &StatusUpdate,
        uuid: &[u8],
        cx: &mut Step<'_>,
    ) -> bool {
        let (framework, task) = (&update.framework_id, &update.status.task_id);
        let Some(agent) = self.agent(id) else { return false };
        let Some(position) = agent.duplicate_tasks.iter().position(|it| (&it.0, &it.1) == (framework, task))
        else {
            return false;
        };
        if self.task(framework, task).is_some_and(|counted| counted.agent_id() == id) {
            // The scheduler has used the ID a third time.
            return false;
        }
        send_acknowledgement(
            agent.peer.connection,
            id.clone(),
            framework.clone(),
            task.clone(),
            uuid.to_vec(),
            cx,
        );
        if let Some(agent) = self.agent_mut(id).filter(|_| update.status.state().is_terminal()) {
            agent.duplicate_tasks.remove(position);
        }
        true
    }
}
