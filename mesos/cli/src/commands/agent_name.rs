//! Resolves agent names given on the command line.

use std::collections::BTreeSet;

use anyhow::bail;
use libprocess::Upid;
use mesos_api::ext::v1 as ext;
use mesos_api::ext::v1::response::list_absent_agents;
use mesos_api::v1::AgentId;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;

use crate::api::Api;
use crate::short_id::is_id_or_short;

/// Returns the registered agents.
pub(super) async fn agents(master: &Api) -> anyhow::Result<Vec<Agent>> {
    Ok(master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents)
}

/// Returns the agents that the master knows of, and that are not registered.
pub(super) async fn absent_agents(master: &Api) -> anyhow::Result<Vec<list_absent_agents::Agent>> {
    let list = ext::Call { r#type: Some(ext::call::Type::ListAbsentAgents.into()), ..ext::Call::default() };
    Ok(master.call_extension(&list).await?.list_absent_agents.unwrap_or_default().agents)
}

/// Returns those of the `selected` agents that are not registered.
pub(super) async fn unregistered(master: &Api, selected: &[AgentId]) -> anyhow::Result<Vec<AgentId>> {
    let registered: BTreeSet<_> =
        agents(master).await?.into_iter().filter_map(|it| it.agent_info.id).collect();
    Ok(selected.iter().filter(|id| !registered.contains(id)).cloned().collect())
}

/// Returns whether `name` is the agent's hostname, IP address, ID, short ID or a prefix of its ID.
pub(super) fn matches_name(agent: &Agent, name: &str) -> bool {
    let id = agent.agent_info.id.as_ref().map_or("", |id| &id.value);
    // Agent IDs end in a sequence number: `...-S1` is a full ID, not a prefix of `...-S10`.
    let is_whole = name.rsplit_once("-S").is_some_and(|(_, number)| number.parse::<u64>().is_ok());
    agent.agent_info.hostname.eq_ignore_ascii_case(name)
        || ip(agent).as_deref() == Some(name)
        || if is_whole { is_id_or_short(name, id) } else { id.starts_with(name) }
}

/// Returns the ID of the agent that matches `name`. If no registered agent matches, `name` is taken as a full
/// ID.
pub(super) fn find(name: &str, agents: &[Agent]) -> anyhow::Result<AgentId> {
    let found = agents.iter().filter(|agent| matches_name(agent, name));
    let found: Vec<AgentId> = found.filter_map(|agent| agent.agent_info.id.clone()).collect();
    match found.as_slice() {
        [id] => Ok(id.clone()),
        // The master may still know the agent from an earlier registration.
        [] => Ok(name.into()),
        several => {
            let several: Vec<_> = several.iter().map(ToString::to_string).collect();
            bail!("'{name}' matches several agents: {}", several.join(", "))
        }
    }
}

/// Returns the IP address in the agent's PID, as reported by the master.
pub(super) fn ip(agent: &Agent) -> Option<String> {
    Some(agent.pid().parse::<Upid>().ok()?.address().ip().to_string())
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Builds a registered agent.
    pub(in crate::commands) fn agent(id: &str, hostname: &str, address: &str) -> Agent {
        let mut agent = Agent { pid: Some(format!("slave(1)@{address}")), ..Default::default() };
        agent.agent_info.id = Some(id.into());
        agent.agent_info.hostname = hostname.to_owned();
        agent
    }

    #[test]
    fn agent_matches_by_hostname_address_or_id() {
        let agent = agent("8a1f-S10", "Host", "[::1]:5051");
        for name in ["host", "::1", "8a", "8a1f-S", "8a1f-S10"] {
            assert!(matches_name(&agent, name), "{name}");
        }
        for name in ["hos", "8a1f-S1", "8a1f-S100"] {
            assert!(!matches_name(&agent, name), "{name}");
        }
    }
}
