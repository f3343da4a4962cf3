//! The master's list of the states, releases and features of agents.

use std::time::Duration;

use anyhow::Context as _;
use libprocess::http::{HeaderMap, Method};
use mesos_api::ContentType;
use mesos_api::ext::v1::AgentDirectory;
use mesos_api::ext::v1::agent_directory::Agent;
use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};
use mesos_api::v1::AgentInfo;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::GetAgents;
use mesos_auth::Role;
use mesos_task_options::features::Settings;

use crate::api::Api;
use crate::commands::security::check::flags;

const PATH: &str = "/master/api/ext/v1/scheduler/agents";

/// The limits on reading the flags of the agents that announce no features.
const READ_AGENTS_MAX: usize = 50;
const READ_TIMEOUT: Duration = Duration::from_secs(4);

async fn listed_agents(master: &Api) -> anyhow::Result<GetAgents> {
    Ok(master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default())
}

pub(crate) async fn fetch(master: &Api) -> anyhow::Result<AgentDirectory> {
    // A master before release 0.1.3 does not have the route. Any other cause of the failure recurs below.
    let Ok((leader, response)) = master.send_to_leader(Method::GET, PATH, &HeaderMap::new(), &[]).await
    else {
        return Ok(without_features(listed_agents(master).await?));
    };
    ContentType::Json.decode(&leader.read(response).await?).context("the master returned an invalid response")
}

fn without_features(listed: GetAgents) -> AgentDirectory {
    let entry = |info: AgentInfo, state: State| {
        let mut agent = Agent::default();
        agent.agent_id = info.id.unwrap_or_default();
        agent.hostname = Some(info.hostname);
        agent.set_state(state);
        agent
    };
    let mut directory = AgentDirectory::default();
    directory
        .agents
        .extend(listed.agents.into_iter().map(|agent| entry(agent.agent_info, State::Registered)));
    directory.agents.extend(listed.recovered_agents.into_iter().map(|info| entry(info, State::Expected)));
    directory
}

/// Like [`fetch`], but reads the flags of the agents that announce nothing. The master has no credentials for agents,
/// and assumes the features that it cannot rule out.
pub(crate) async fn with_features(master: &Api) -> anyhow::Result<AgentDirectory> {
    let mut directory = fetch(master).await?;
    let is_silent = |agent: &Agent| {
        agent.state() == State::Registered && agent.feature_source() != FeatureSource::Announced
    };
    if !directory.agents.iter().any(is_silent) {
        return Ok(directory);
    }
    let listed = listed_agents(master).await?.agents;
    let silent = directory.agents.iter_mut().filter(|agent| is_silent(agent)).take(READ_AGENTS_MAX);
    let api_of = |agent: &Agent| {
        let listed = listed.iter().find(|it| it.agent_info.id.as_ref() == Some(&agent.agent_id));
        listed.and_then(|listed| master.agent(listed).ok())
    };
    let reads: Vec<_> = silent.filter_map(|agent| Some(infer(api_of(agent)?, agent))).collect();
    futures::future::join_all(reads).await;
    Ok(directory)
}

async fn infer(api: Api, agent: &mut Agent) {
    if let Ok(Ok(flags)) = tokio::time::timeout(READ_TIMEOUT, flags(Role::Agent, &api)).await {
        let features = Settings::of_flags(&flags.into()).features();
        agent.features = features.into_iter().map(|feature| feature.name().to_owned()).collect();
        agent.set_feature_source(FeatureSource::Inferred);
    }
}
