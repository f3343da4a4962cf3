//! Drains of agents that are not registered, whose tasks the master does not know.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use mesos_api::ext::v1::response::list_absent_agents::agent::State;
use mesos_api::v1::AgentId;
use mesos_api::v1::master::Call;

use crate::api::{Api, Refused};
use crate::commands::agent_name::{absent_agents, unregistered};
use crate::output::{note, plain};

/// Long enough for a working agent to find a new master, without holding up the drain of a broken one.
const REREGISTRATION_WAIT_MAX: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Gives the agents that a new master expects some time to report their tasks.
pub(super) async fn await_reregistration(master: &Api, agents: &[AgentId], limit: Duration) -> Result<()> {
    if !any_is_expected(master, agents).await? {
        return Ok(());
    }
    note("waiting for the agents to reregister with the new master");
    let deadline = Instant::now() + limit.min(REREGISTRATION_WAIT_MAX);
    while Instant::now() < deadline && any_is_expected(master, agents).await? {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

async fn any_is_expected(master: &Api, agents: &[AgentId]) -> Result<bool> {
    let known = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default();
    Ok(known.recovered_agents.iter().filter_map(|info| info.id.as_ref()).any(|id| agents.contains(id)))
}

/// Returns the agents that are not registered but can return, unless the master cannot tell, as Apache Mesos cannot.
async fn may_return(master: &Api) -> Result<Option<Vec<AgentId>>> {
    let absent = match absent_agents(master).await {
        Err(error) if error.is::<Refused>() => return Ok(None),
        absent => absent?,
    };
    let returning = absent.into_iter().filter(|agent| agent.state() != State::Gone);
    Ok(Some(returning.map(|agent| agent.agent_id).collect()))
}

/// Fails for an agent that the master would refuse to drain.
pub(super) async fn require_known(master: &Api, agents: &[AgentId]) -> Result<()> {
    // An agent that reregisters between the two requests is in both lists.
    let Some(absent) = may_return(master).await? else { return Ok(()) };
    match unregistered(master, agents).await?.iter().find(|id| !absent.contains(id)) {
        Some(id) => bail!("agent '{id}' not found; name an agent that is not registered by its full ID"),
        None => Ok(()),
    }
}

/// Fails if one of the agents, which are not registered, is only absent.
pub(super) async fn require_gone(master: &Api, agents: &[AgentId]) -> Result<()> {
    match may_return(master).await?.unwrap_or_default().iter().find(|id| agents.contains(id)) {
        Some(id) => {
            bail!("agent '{id}' is not registered, and not gone yet: draining resumes when it reregisters")
        }
        None => Ok(()),
    }
}

/// Warns of each of the agents that is not registered.
pub(super) fn warn(unregistered: &[AgentId]) {
    for id in unregistered {
        note(&plain(&format!(
            "warning: agent {id} is not registered, so the master cannot list its tasks; the drain kills those that \
             it has when it returns, unless you reactivate it first"
        )));
    }
}
