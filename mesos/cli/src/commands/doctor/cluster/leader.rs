//! What the leading master knows about the cluster.

use std::net::SocketAddr;
use std::time::SystemTime;

use anyhow::Context as _;
use libprocess::Upid;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;

use crate::address::Address;
use crate::agent_conditions::Conditions;
use crate::api::{Api, RequestError};
use crate::args::{Doctor, Master};
use crate::commands::doctor::{Fact, reason, within};
use crate::connection_failures::{self, ConnectionFailure};
use crate::leader::Leader;

/// The number of timeouts that the queries may take together, including waiting for an election.
const TIMEOUTS_MAX: u32 = 4;

/// The leading master's view of the cluster.
pub(crate) struct LeaderView {
    /// The address at which this command reached the leader.
    pub(super) reached_at: Address,
    /// The address that the leader advertises.
    pub(crate) address: SocketAddr,
    pub(crate) agents: Vec<ListedAgent>,
    /// The hostnames of the agents in the registry that have not reregistered with this leader.
    pub(crate) recovered_agents: Vec<String>,
    pub(crate) connection_failures: Fact<Vec<ConnectionFailure>>,
    pub(crate) conditions: Fact<Conditions>,
    pub(crate) queried_at: SystemTime,
    /// Whether it is that of `mesos local`, which has a job server on its port.
    pub(crate) is_local: bool,
}

/// A registered agent.
pub(crate) struct ListedAgent {
    pub(crate) id: String,
    pub(crate) hostname: String,
    /// `None` if the master reports an invalid PID.
    pub(crate) address: Option<SocketAddr>,
    /// Whether it is inactive although no operator has deactivated it.
    pub(crate) is_disconnected: bool,
}

/// Why there is no [`LeaderView`].
pub(crate) enum LeaderError {
    Unauthorized(String),
    Unavailable(String),
}

impl LeaderView {
    pub(super) async fn gather(master: &Leader, args: &Doctor) -> Result<Self, LeaderError> {
        let master = Master { master: master.clone(), timeout: args.timeout, login: args.login.clone() };
        let view = within(args.timeout.saturating_mul(TIMEOUTS_MAX), Self::query(&master)).await;
        view.map_err(|error| match error.downcast_ref() {
            Some(RequestError::Unauthorized(_)) => LeaderError::Unauthorized(reason(error)),
            _ => LeaderError::Unavailable(reason(error)),
        })
    }

    async fn query(master: &Master) -> anyhow::Result<Self> {
        let api = Api::master(master).await?.leader().await?;
        let info = api.call_master(Call::get_master()).await?.get_master.and_then(|it| it.master_info);
        let address = info.and_then(|info| address_of(info.pid()));
        let agents = api.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default();
        Ok(Self {
            reached_at: api.url("").parse().map_err(anyhow::Error::msg)?,
            address: address.context("the leading master does not report a valid PID")?,
            agents: agents.agents.iter().map(ListedAgent::new).collect(),
            recovered_agents: agents.recovered_agents.into_iter().map(|info| info.hostname).collect(),
            connection_failures: connection_failures::fetch(&api).await.map_err(reason),
            conditions: Conditions::fetch(&api).await.map_err(reason),
            queried_at: SystemTime::now(),
            is_local: api.probe(&api.url("/jobs/health")).await == Some(libprocess::http::StatusCode::OK),
        })
    }
}

impl ListedAgent {
    fn new(agent: &Agent) -> Self {
        Self {
            id: agent.agent_info.id.clone().unwrap_or_default().value,
            hostname: agent.agent_info.hostname.clone(),
            address: address_of(agent.pid()),
            is_disconnected: !agent.active && !agent.deactivated() && agent.drain_info.is_none(),
        }
    }

    /// Returns the subject of the agent's findings.
    pub(crate) fn name(&self) -> String {
        match self.address {
            Some(address) => format!("agent {address} ({})", self.hostname),
            None => format!("agent {}", self.hostname),
        }
    }
}

/// Returns the address in a PID.
pub(super) fn address_of(pid: &str) -> Option<SocketAddr> {
    pid.parse::<Upid>().ok().map(|pid| pid.address())
}
