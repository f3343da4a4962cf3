//! The master's list of the states, releases and features of agents.

use std::time::Duration;

use anyhow::Context as _;
use libprocess::http::{HeaderMap, Method};
use mesos_api::ContentType;
use mesos_api::ext::v1::AgentDirectory;
use mesos_api::ext::v1::agent_directory::Agent;
use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};

use crate::api::{Api, NotFound};

const PATH: &str = "/master/api/ext/v1/scheduler/agents";

/// How often to ask again while the master infers the features of older agents.
const RETRIES: usize = 8;
const RETRY_DELAY: Duration = Duration::from_millis(250);

pub(crate) async fn fetch(master: &Api) -> anyhow::Result<AgentDirectory> {
    let sent = master.send_to_leader(Method::GET, PATH, &HeaderMap::new(), &[]).await;
    let (leader, response) = sent.map_err(|error| match error.is::<NotFound>() {
        true => {
            anyhow::anyhow!("the master does not list the features of agents: upgrade it to release 0.1.3")
        }
        false => error,
    })?;
    ContentType::Json.decode(&leader.read(response).await?).context("the master returned an invalid response")
}

/// Like [`fetch`], but waits a moment for the features that the master does not know yet.
pub(crate) async fn with_features(master: &Api) -> anyhow::Result<AgentDirectory> {
    let is_open =
        |agent: &Agent| agent.state() == State::Registered && agent.feature_source() == FeatureSource::None;
    let mut directory = fetch(master).await?;
    for _ in 0..RETRIES {
        if !directory.agents.iter().any(is_open) {
            break;
        }
        tokio::time::sleep(RETRY_DELAY).await;
        directory = fetch(master).await?;
    }
    Ok(directory)
}
