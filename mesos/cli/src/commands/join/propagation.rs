//! Waits until the daemons know a new member, so that its first command works.

use std::time::Duration;

use anyhow::Result;
use futures::StreamExt as _;
use libprocess::http::Method;
use mesos_api::v1::master::Call;
use mesos_daemon::security::sync::{STATUS_PATH, Status};
use tokio::time::{sleep, timeout};

use crate::api::{Api, NotFound, RequestError};
use crate::args::Master;
use crate::output::note;

/// How often a daemon of a small cluster asks the leader for the policy.
const POLICY_INTERVAL: Duration = Duration::from_secs(2);
/// A status describes a daemon's files, which it uses up to this much later.
const RELOAD_TIME: Duration = Duration::from_secs(1);
const WAIT_MAX: Duration = Duration::from_secs(15);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
const CONCURRENCY: usize = 32;

/// Waits until the daemons have at least this revision of the policy.
pub(super) async fn wait(masters: &Master, latest: u64) {
    if timeout(WAIT_MAX, wait_for_daemons(&Master { timeout: REQUEST_TIMEOUT, ..masters.clone() }, latest))
        .await
        .is_err()
    {
        note(
            "warning: not all daemons have confirmed the login yet; in a large cluster, that takes a minute",
        );
    }
    sleep(RELOAD_TIME).await;
}

/// For a member that may not ask the daemons.
pub(super) async fn wait_one_round() {
    sleep(POLICY_INTERVAL + RELOAD_TIME).await;
}

async fn wait_for_daemons(masters: &Master, latest: u64) {
    let agents = loop {
        match ask_leader(masters, latest).await {
            Ok(Some(found)) => break found,
            Ok(None) | Err(_) => sleep(RETRY_INTERVAL).await,
        }
    };
    let agents = futures::stream::iter(agents).for_each_concurrent(CONCURRENCY, |agent| async move {
        while is_behind(&agent, latest).await {
            sleep(RETRY_INTERVAL).await;
        }
    });
    // The addresses of the job servers are not known.
    tokio::join!(agents, sleep(POLICY_INTERVAL));
}

/// Returns the agents, once the leader has the revision.
async fn ask_leader(masters: &Master, latest: u64) -> Result<Option<Vec<Api>>> {
    let leader = Api::master(masters).await?.leader().await?;
    if revision(&leader).await? < latest {
        return Ok(None);
    }
    let listed = leader.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    let agents = listed.iter().filter(|agent| agent.active).filter_map(|agent| leader.agent(agent).ok());
    Ok(Some(agents.collect()))
}

/// Waiting does not help with an agent that is down or has not joined.
async fn is_behind(agent: &Api, latest: u64) -> bool {
    match revision(agent).await {
        Ok(revision) => revision < latest,
        Err(error) => {
            !error.is::<NotFound>() && !matches!(error.downcast_ref(), Some(RequestError::Unreachable(_)))
        }
    }
}

async fn revision(daemon: &Api) -> Result<u64> {
    Ok(serde_json::from_slice::<Status>(&daemon.endpoint(Method::GET, STATUS_PATH).await?)?.policy.revision)
}
