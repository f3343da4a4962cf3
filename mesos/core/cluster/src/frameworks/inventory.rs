//! What a scheduler needs to rebuild its own state: its frameworks with their tasks, and the agents with their volumes.

use mesos_api::v1::master::response::{
    GetAgents, GetFrameworks, GetState, GetTasks, get_agents, get_frameworks,
};

use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;
use crate::snapshot::Snapshot;

impl Snapshot {
    /// Returns the selected frameworks with their tasks, and all agents. An agent's `total_resources` has only its
    /// persistent volumes in the selected roles.
    pub fn inventory(
        &self,
        is_selected: &dyn Fn(&Framework) -> bool,
        has_role: &dyn Fn(&str) -> bool,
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
            tasks.pending_tasks.extend(framework.pending());
            tasks.tasks.extend(framework.tasks.values().map(|task| task.info().into_owned()));
            tasks
                .unreachable_tasks
                .extend(framework.unreachable_tasks.values().map(|task| task.info().into_owned()));
            tasks
                .completed_tasks
                .extend(framework.completed_tasks.values().map(|task| task.info().into_owned()));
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
        version: agent.version.clone(),
        pid: Some(agent.peer.pid.clone()),
        total_resources: volumes.map(|volume| volume.to_proto()).collect(),
        ..Default::default()
    }
}
