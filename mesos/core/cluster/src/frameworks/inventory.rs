//! What a scheduler needs to rebuild its own state: its frameworks with their tasks, and the agents with their volumes.

use mesos_api::v1;
use mesos_api::v1::master::response::{
    GetAgents, GetFrameworks, GetState, GetTasks, get_agents, get_frameworks,
};

use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;
use crate::snapshot::Snapshot;
use crate::tasks::task::Task;

/// How much an inventory says about each task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskDetail {
    /// Its own ID, those of its framework and agent, and its state.
    Ids,
    /// Everything that the master knows.
    Full,
}

impl TaskDetail {
    fn of(self, task: &Task) -> v1::Task {
        match self {
            Self::Ids => v1::Task {
                task_id: task.id().clone(),
                framework_id: task.framework_id().clone(),
                agent_id: task.agent_id().clone(),
                state: task.state().into(),
                ..v1::Task::default()
            },
            Self::Full => task.info().into_owned(),
        }
    }

    fn of_pending(self, task: v1::Task) -> v1::Task {
        match self {
            Self::Ids => {
                let v1::Task { task_id, framework_id, agent_id, state, .. } = task;
                v1::Task { task_id, framework_id, agent_id, state, ..v1::Task::default() }
            }
            Self::Full => task,
        }
    }
}

impl Snapshot {
    /// Returns the selected frameworks with their tasks, and all agents. An agent's `total_resources` has only its
    /// persistent volumes in the selected roles. Only a connected agent is `deactivated`, so that a scheduler can tell
    /// whether a kill would reach it.
    pub fn inventory(
        &self,
        is_selected: &dyn Fn(&Framework) -> bool,
        has_role: &dyn Fn(&str) -> bool,
        detail: TaskDetail,
    ) -> GetState {
        let mut frameworks = GetFrameworks::default();
        let mut tasks = GetTasks::default();
        for framework in self.frameworks.values().filter(|framework| is_selected(framework)) {
            frameworks.frameworks.push(get_frameworks::Framework {
                framework_info: (*framework.info).clone(),
                active: framework.is_active(),
                connected: framework.is_connected(),
                recovered: framework.is_recovered(),
                ..Default::default()
            });
            tasks.pending_tasks.extend(framework.pending().map(|task| detail.of_pending(task)));
            tasks.tasks.extend(framework.tasks.values().map(|task| detail.of(task)));
            tasks.unreachable_tasks.extend(framework.unreachable_tasks.values().map(|task| detail.of(task)));
            tasks.completed_tasks.extend(framework.completed_tasks.values().map(|task| detail.of(task)));
        }
        let agents = GetAgents {
            agents: self.agents.values().map(|agent| describe(agent, has_role)).collect(),
            recovered_agents: self.recovered_agents.values().map(|info| (**info).clone()).collect(),
        };
        GetState {
            get_tasks: Some(tasks),
            get_executors: None,
            get_frameworks: Some(frameworks),
            get_agents: Some(agents),
        }
    }
}

fn describe(agent: &Agent, has_role: &dyn Fn(&str) -> bool) -> get_agents::Agent {
    let volumes = agent.total.iter().filter(|resource| {
        let role = resource.reservations().last().map(|reservation| reservation.role());
        resource.persistence_id().is_some() && role.is_some_and(has_role)
    });
    get_agents::Agent {
        agent_info: mesos_api::v1::AgentInfo { resources: Vec::new(), ..(*agent.info).clone() },
        active: agent.is_active(),
        deactivated: (agent.is_connected() && agent.deactivation.is_some()).then_some(true),
        version: agent.version.clone(),
        reregistered_time: agent.reregistered_time.map(|time| v1::TimeInfo { nanoseconds: time.as_nanos() }),
        pid: Some(agent.peer.pid.clone()),
        total_resources: volumes.map(|volume| volume.to_proto()).collect(),
        ..Default::default()
    }
}
