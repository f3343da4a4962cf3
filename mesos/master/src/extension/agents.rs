//! The `LIST_ABSENT_AGENTS` call.

use mesos_api::ext::v1::response::ListAbsentAgents;
use mesos_api::ext::v1::response::list_absent_agents::Agent;
use mesos_api::ext::v1::response::list_absent_agents::agent::State;
use mesos_api::v1::AgentId;
use mesos_cluster::Snapshot;
use stout::Time;

/// Returns all agents that the master knows of but that are not currently registered.
pub(super) fn absent(snapshot: &Snapshot) -> ListAbsentAgents {
    let agent = |id: &AgentId, state: State, since: Option<&Time>| Agent {
        agent_id: id.clone(),
        state: Some(state as i32),
        since: since.map(|time| time.as_secs_f64()),
        hostname: snapshot.recovered_agents.get(id).map(|info| info.hostname.clone()),
    };
    let expected = snapshot.recovered_agents.keys().map(|id| agent(id, State::Expected, None));
    let unreachable = snapshot.unreachable_agents.iter();
    let unreachable = unreachable.map(|(id, since)| agent(id, State::Unreachable, Some(since)));
    let gone = snapshot.gone_agents.iter().map(|(id, since)| agent(id, State::Gone, Some(since)));
    ListAbsentAgents { agents: expected.chain(unreachable).chain(gone).collect() }
}
