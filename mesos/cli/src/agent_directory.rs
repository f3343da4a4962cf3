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
use tokio::time::{Instant, sleep};

use crate::api::Api;

const PATH: &str = "/master/api/ext/v1/scheduler/agents";

/// How long the master gets to infer the features of agents.
const INFERENCE_TIMEOUT: Duration = Duration::from_secs(4);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub(crate) async fn fetch(master: &Api) -> anyhow::Result<AgentDirectory> {
    match request(master).await? {
        Some(directory) => Ok(directory),
        None => without_features(master).await,
    }
}

/// Returns `None` if the request fails, as it does with Apache Mesos. Any other cause recurs in the operator API.
async fn request(master: &Api) -> anyhow::Result<Option<AgentDirectory>> {
    let Ok((leader, response)) = master.send_to_leader(Method::GET, PATH, &HeaderMap::new(), &[]).await
    else {
        return Ok(None);
    };
    let directory = ContentType::Json.decode(&leader.read(response).await?);
    directory.map(Some).context("the master returned an invalid response")
}

async fn without_features(master: &Api) -> anyhow::Result<AgentDirectory> {
    let listed = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default();
    let entry = |info: AgentInfo, state: State| {
        let mut agent = Agent {
            agent_id: info.id.unwrap_or_default(),
            hostname: Some(info.hostname),
            ..Agent::default()
        };
        agent.set_state(state);
        agent
    };
    let mut directory = AgentDirectory::default();
    directory
        .agents
        .extend(listed.agents.into_iter().map(|agent| entry(agent.agent_info, State::Registered)));
    directory.agents.extend(listed.recovered_agents.into_iter().map(|info| entry(info, State::Expected)));
    Ok(directory)
}

/// Like [`fetch`], but gives the master time to infer the features of the agents that announce none.
pub(crate) async fn with_features(master: &Api) -> anyhow::Result<AgentDirectory> {
    let deadline = Instant::now() + INFERENCE_TIMEOUT;
    let is_pending =
        |agent: &Agent| agent.state() == State::Registered && agent.feature_source() == FeatureSource::None;
    while let Some(directory) = request(master).await? {
        if !directory.agents.iter().any(is_pending) || Instant::now() >= deadline {
            return Ok(directory);
        }
        sleep(POLL_INTERVAL).await;
    }
    without_features(master).await
}
