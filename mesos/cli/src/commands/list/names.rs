//! Names for the agents and frameworks that a table refers to.

use std::collections::HashMap;

use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::GetFrameworks;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{AgentId, FrameworkId};

use crate::api::Api;
use crate::commands::agent_name::agents;
use crate::output::plain;
use crate::short_id::ShortIds;

/// Names by ID. An agent or framework without one is shown by its whole ID.
#[derive(Default)]
pub(in crate::commands) struct Names {
    agents: HashMap<String, String>,
    frameworks: HashMap<String, String>,
}

impl Names {
    pub(in crate::commands) async fn fetch(master: &Api) -> anyhow::Result<Self> {
        let (agents, frameworks) =
            tokio::try_join!(agents(master), master.call_master(Call::get_frameworks()))?;
        let frameworks = framework_names(frameworks.get_frameworks.unwrap_or_default());
        Ok(Self { agents: agent_names(&agents), frameworks })
    }

    /// Returns the agent's hostname, or its short ID if several agents have that hostname.
    pub(in crate::commands) fn agent(&self, id: &AgentId) -> String {
        plain(self.agents.get(&id.value).unwrap_or(&id.value))
    }

    pub(in crate::commands) fn framework(&self, id: &FrameworkId) -> String {
        plain(self.frameworks.get(&id.value).unwrap_or(&id.value))
    }
}

pub(super) fn agent_id(agent: &Agent) -> &str {
    agent.agent_info.id.as_ref().map_or("", |id| &id.value)
}

fn agent_names(agents: &[Agent]) -> HashMap<String, String> {
    let ids = ShortIds::new(agents.iter().map(agent_id));
    let mut per_host = HashMap::<&str, usize>::new();
    for agent in agents {
        *per_host.entry(&agent.agent_info.hostname).or_default() += 1;
    }
    let name = |agent: &Agent| match per_host.get(agent.agent_info.hostname.as_str()) {
        Some(1) => agent.agent_info.hostname.clone(),
        _ => ids.get(agent_id(agent)),
    };
    agents.iter().map(|agent| (agent_id(agent).to_owned(), name(agent))).collect()
}

fn framework_names(response: GetFrameworks) -> HashMap<String, String> {
    let all = response.frameworks.into_iter().chain(response.completed_frameworks);
    let named = all.map(|framework| framework.framework_info).filter(|info| !info.name.is_empty());
    named.filter_map(|info| Some((info.id?.value, info.name))).collect()
}
