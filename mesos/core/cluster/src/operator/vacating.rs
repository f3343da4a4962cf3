//! Records which frameworks have killed their own tasks on a deactivated agent.
//!
//! Such a framework may still be starting the replacements, so an empty agent does not prove that its work has moved.

use std::sync::Arc;

use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo, TaskState};

use crate::agents::agent::Agent;
use crate::agents::report::CompletedFramework;
use crate::cluster::Cluster;
use crate::snapshot::Snapshot;

impl Agent {
    fn is_deactivated_without_drain(&self) -> bool {
        self.deactivation.is_some_and(|it| it.drain.is_none())
    }

    fn add_vacating(&mut self, info: Arc<FrameworkInfo>) {
        if self.vacating.iter().all(|known| known.id != info.id) {
            self.vacating.push(info);
        }
    }

    /// Rebuilds the record from the agent's report. The registry lacks the time of the deactivation, so earlier kills
    /// count too. So does each running framework, because the report omits its completed tasks.
    pub(crate) fn recover_vacating(
        &mut self,
        running: &[Arc<FrameworkInfo>],
        completed: &[CompletedFramework],
    ) {
        if !self.is_deactivated_without_drain() {
            return;
        }
        self.vacating = running.to_vec();
        let has_killed = |framework: &&CompletedFramework| {
            framework.tasks().iter().any(|task| task.state() == TaskState::TaskKilled)
        };
        for info in completed.iter().filter(has_killed).filter_map(CompletedFramework::info) {
            self.add_vacating(Arc::new(info));
        }
    }
}

impl Cluster {
    /// Updates an agent's record after a kill, or after a change of its deactivation.
    pub(crate) fn track_vacating(&mut self, id: &AgentId) {
        let Some(agent) = self.agent_mut(id) else { return };
        if !agent.is_deactivated_without_drain() {
            agent.vacating.clear();
            return;
        }
        let killing: Vec<_> = agent.killed_tasks.keys().cloned().collect();
        for framework in killing {
            let Some(info) = self.framework(&framework).map(|it| Arc::clone(&it.info)) else { continue };
            if let Some(agent) = self.agent_mut(id) {
                agent.add_vacating(info);
            }
        }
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
