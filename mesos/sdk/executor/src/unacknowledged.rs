//! Tasks and updates that the agent may not have recorded, which are resent on resubscription.

use mesos_api::v1::executor::call::{Subscribe, Update};
use mesos_api::v1::{TaskId, TaskInfo, TaskStatus};

/// Unacknowledged tasks and updates, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Unacknowledged {
    tasks: Vec<TaskInfo>,
    updates: Vec<Update>,
}

impl Unacknowledged {
    pub(crate) fn launched(&mut self, task: &TaskInfo) {
        self.tasks.retain(|other| other.task_id != task.task_id);
        self.tasks.push(task.clone());
    }

    pub(crate) fn updated(&mut self, status: &TaskStatus) {
        self.updates.push(Update { status: status.clone() });
    }

    /// Records an acknowledgement, which implies that the agent has also recorded the update's task.
    pub(crate) fn acknowledged(&mut self, task_id: &TaskId, uuid: &[u8]) {
        self.tasks.retain(|task| task.task_id != *task_id);
        self.updates.retain(|update| update.status.uuid() != uuid);
    }

    /// Drops an update that the agent rejected permanently.
    pub(crate) fn refused(&mut self, uuid: &[u8]) {
        self.updates.retain(|update| update.status.uuid() != uuid);
    }

    pub(crate) fn subscribe(&self) -> Subscribe {
        Subscribe { unacknowledged_tasks: self.tasks.clone(), unacknowledged_updates: self.updates.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn task(id: &str) -> TaskInfo {
        TaskInfo { task_id: id.into(), ..Default::default() }
    }

    fn status(task: &str, uuid: u8) -> TaskStatus {
        TaskStatus { task_id: task.into(), uuid: Some(vec![uuid; 16]), ..Default::default() }
    }

    #[test]
    fn acknowledgement_confirms_its_update_and_its_task() {
        let mut unacknowledged = Unacknowledged::default();
        unacknowledged.launched(&task("a"));
        unacknowledged.launched(&task("b"));
        for update in [status("a", 1), status("b", 2), status("a", 3)] {
            unacknowledged.updated(&update);
        }
        unacknowledged.acknowledged(&"a".into(), &[1; 16]);
        let Subscribe { unacknowledged_tasks, unacknowledged_updates } = unacknowledged.subscribe();
        assert_eq!(unacknowledged_tasks, [task("b")]);
        assert_eq!(unacknowledged_updates, [status("b", 2), status("a", 3)].map(|status| Update { status }));
        unacknowledged.refused(&[2; 16]);
        unacknowledged.acknowledged(&"a".into(), &[9; 16]);
        assert_eq!(unacknowledged.subscribe().unacknowledged_updates, [Update { status: status("a", 3) }]);
    }
}
