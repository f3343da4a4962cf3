//! Records which frameworks had a task with [`STOPS_FIRST_LABEL`] on an agent when it was deactivated.
//!
//! Such a task ends before its successor starts, so an empty agent does not prove that its work has moved.

use std::sync::Arc;

use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo};
use mesos_task_options::labels::{self, STOPS_FIRST_LABEL};

use crate::agents::agent::Agent;
use crate::agents::report::CompletedFramework;
use crate::cluster::Cluster;
use crate::snapshot::Snapshot;
use crate::tasks::task::Task;

fn stops_first(task: &Task) -> bool {
    labels::has(task.info().labels.as_ref(), STOPS_FIRST_LABEL)
}

impl Cluster {
    /// Updates an agent's record after its deactivation has changed, or after it has been readmitted with a report of
    /// `completed` frameworks. All of their tasks count, because the registry lacks the time of the deactivation.
    pub(crate) fn track_vacating(&mut self, id: &AgentId, completed: &[CompletedFramework]) {
        let Some(agent) = self.agent(id) else { return };
        let mut vacating = Vec::new();
        if agent.deactivation.is_some_and(|it| it.drain.is_none()) {
            vacating.clone_from(&agent.vacating);
            vacating.extend(self.frameworks_that_stop_first(agent));
            let departed = completed.iter().filter(|framework| framework.tasks().iter().any(stops_first));
            vacating.extend(departed.filter_map(CompletedFramework::info).map(Arc::new));
            vacating.sort_by(|one, other| one.id.cmp(&other.id));
            vacating.dedup_by(|one, other| one.id == other.id);
        }
        if let Some(agent) = self.agent_mut(id) {
            agent.vacating = vacating;
        }
    }

    fn frameworks_that_stop_first(&self, agent: &Agent) -> Vec<Arc<FrameworkInfo>> {
        let mut found = Vec::new();
        for (framework, tasks) in agent.tasks.iter() {
            if tasks.keys().any(|id| self.task(framework, id).is_some_and(|task| stops_first(task))) {
                found.extend(self.framework(framework).map(|it| Arc::clone(&it.info)));
            }
        }
        found
    }
}

impl Snapshot {
    /// Returns the frameworks that may be moving work off an agent that is deactivated but not drained. They include
    /// those that have not yet subscribed to this master.
    pub fn vacating_frameworks(&self, agent: &AgentId) -> impl Iterator<Item = &Arc<FrameworkInfo>> {
        let has_completed = |id: &FrameworkId| self.completed_frameworks.contains(id);
        let recorded = self.agent(agent).into_iter().flat_map(|agent| &agent.vacating);
        recorded.filter(move |info| !info.id.as_ref().is_some_and(has_completed))
    }
}
