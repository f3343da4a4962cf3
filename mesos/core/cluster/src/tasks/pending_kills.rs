//! Tells a framework with [`KILL_PENDING_LABEL`] of a kill before the task's agent does.
//!
//! An agent that hangs or is disconnected reports nothing, so the framework would go on counting on the task.

use mesos_api::v1::{FrameworkId, TaskId, TaskStatus};
use mesos_task_options::labels::{self, KILL_PENDING_LABEL};

use crate::cluster::Cluster;
use crate::snapshot::Snapshot;
use crate::step::Step;
use crate::tasks::reconcile::latest_update;
use crate::tasks::task::Task;

impl Snapshot {
    /// Returns whether a task is to be killed, and its framework has asked to know that.
    fn reports_pending_kill(&self, task: &Task) -> bool {
        let framework = self.framework(task.framework_id());
        if !framework.is_some_and(|it| labels::has(it.info.labels.as_ref(), KILL_PENDING_LABEL)) {
            return false;
        }
        let Some(agent) = self.agent(task.agent_id()) else { return false };
        let killed = agent.killed_tasks.get(task.framework_id());
        // The tasks of an agent that returns are reported before its drain resumes.
        agent.draining().is_some() || killed.is_some_and(|killed| killed.contains_key(task.id()))
    }

    pub(crate) fn label_pending_kill(&self, task: &Task, status: &mut TaskStatus) {
        if self.reports_pending_kill(task) {
            labels::add(&mut status.labels, KILL_PENDING_LABEL, "");
        }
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
