//! Tells a framework with [`KILL_PENDING_LABEL`] of a kill before the task's agent does.
//!
//! An agent that hangs or is disconnected reports nothing, so the framework would go on counting on the task.

use mesos_api::v1::{FrameworkId, TaskId};
use mesos_task_options::labels::{self, KILL_PENDING_LABEL};

use crate::cluster::Cluster;
use crate::snapshot::Snapshot;
use crate::step::Step;
use crate::tasks::reconcile::latest_update;
use crate::tasks::task::Task;

impl Snapshot {
    /// Returns whether a task is to be killed, and its framework has asked to know that.
    pub(crate) fn reports_pending_kill(&self, task: &Task) -> bool {
        let framework = self.framework(task.framework_id());
        if !framework.is_some_and(|it| labels::has(it.info.labels.as_ref(), KILL_PENDING_LABEL)) {
            return false;
        }
        let killed =
            self.agent(task.agent_id()).and_then(|agent| agent.killed_tasks.get(task.framework_id()));
        killed.is_some_and(|killed| killed.contains_key(task.id()))
    }
}

impl Cluster {
    /// Reports a kill that the framework has not requested itself.
    pub(crate) fn announce_kill(&self, framework: &FrameworkId, task: &TaskId, cx: &mut Step<'_>) {
        if let Some(task) = self.task(framework, task).filter(|task| self.state.reports_pending_kill(task)) {
            self.forward(framework, latest_update(&self.state, task, cx), None, cx);
        }
    }
}
