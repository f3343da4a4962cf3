//! Client for `/master/agent-conditions`: what agents report about their health.

use anyhow::Context as _;
use libprocess::http::{HeaderMap, Method};
use mesos_api::ContentType;
use mesos_api::ext::v1::agent_directory::Agent;
use mesos_api::ext::v1::{AgentCondition, AgentDirectory};

use crate::api::{Api, NotFound};

const PATH: &str = "/master/agent-conditions";

/// The conditions of all agents. All text is untrusted.
#[derive(Debug, Default)]
pub(crate) struct Conditions {
    /// The agents that have any, in the order of their IDs.
    agents: Vec<Agent>,
}

impl Conditions {
    /// Asks the leading master. A master without the endpoint knows of none.
    pub(crate) async fn fetch(master: &Api) -> anyhow::Result<Self> {
        let sent = master.identified().send_to_leader(Method::GET, PATH, &HeaderMap::new(), &[]).await;
        let (leader, response) = match sent {
            Err(error) if error.is::<NotFound>() => return Ok(Self::default()),
            sent => sent?,
        };
        let directory: AgentDirectory = ContentType::Json
            .decode(&leader.read(response).await?)
            .with_context(|| format!("the response of {} is invalid", leader.url(PATH)))?;
        Ok(Self::new(directory.agents))
    }

    pub(crate) fn new(mut agents: Vec<Agent>) -> Self {
        agents.sort_by(|one, other| one.agent_id.value.cmp(&other.agent_id.value));
        Self { agents }
    }

    /// Returns each condition with its agent.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Agent, &AgentCondition)> {
        self.agents.iter().flat_map(|agent| agent.conditions.iter().map(move |condition| (agent, condition)))
    }

    pub(crate) fn of(&self, id: &str) -> &[AgentCondition] {
        let position = self.agents.binary_search_by(|agent| agent.agent_id.value.as_str().cmp(id));
        position.map_or(&[], |position| &self.agents[position].conditions)
    }

    /// Returns a condition that keeps an agent from starting tasks.
    pub(crate) fn obstacle(&self, id: &str) -> Option<&AgentCondition> {
        self.of(id).iter().find(|condition| condition.prevents_launches())
    }
}

/// Describes a condition and its consequence.
pub(crate) fn describe(condition: &AgentCondition) -> String {
    match condition.prevents_launches() {
        true => format!("it gets no new tasks: {condition}"),
        false => condition.to_string(),
    }
}
