//! Detection of advertised addresses that accept connections, but belong to another program.

use std::net::SocketAddr;
use std::time::Duration;

use libprocess::{Context, TaskHandle, Upid};
use mesos_api::internal::PingSlaveMessage;
use mesos_api::v1::AgentId;

use super::failures::Cause;
use super::{Registration, WAITING_MAX};
use crate::process::MasterProcess;

/// An agent that has not responded by then is admitted, since no other agent has responded either.
const PONG_TIMEOUT: Duration = Duration::from_secs(2);

/// A ping that shows which agent listens at a loopback address.
pub(super) struct Check {
    hostname: Option<String>,
    registrations: Vec<Registration>,
    timeout: TaskHandle,
}

/// Returns whether an agent may be on another machine, although its address leads to this one. An agent here
/// would then receive the other's ID, and exit.
pub(super) fn is_ambiguous(agent: &Upid, master: SocketAddr) -> bool {
    agent.address().ip().is_loopback() && !master.ip().is_loopback()
}

impl MasterProcess {
    /// Pings a loopback address before the agent that advertises it is admitted.
    pub(super) fn identify(
        &mut self,
        cx: &mut Context<Self>,
        agent: Upid,
        hostname: Option<String>,
        registrations: Vec<Registration>,
    ) {
        if let Some(check) = self.reachability.identifying.get_mut(&agent) {
            check.registrations.extend(registrations);
            return check.registrations.truncate(WAITING_MAX);
        }
        cx.send(&agent, &PingSlaveMessage { connected: true });
        let silent = agent.clone();
        let timeout = cx.spawn_timer(PONG_TIMEOUT, move |master, cx| master.identified(cx, &silent, &silent));
        self.reachability.identifying.insert(agent, Check { hostname, registrations, timeout });
    }

    /// Handles the response to such a ping. Its sender listens on the same port.
    pub(crate) fn pong(&mut self, cx: &mut Context<Self>, from: &Upid) {
        let mut pinged = self.reachability.identifying.keys();
        let agent = match self.reachability.identifying.contains_key(from) {
            true => Some(from),
            false => pinged.find(|agent| agent.address().port() == from.address().port()),
        };
        if let Some(agent) = agent.cloned() {
            self.identified(cx, &agent, from);
        }
    }

    fn identified(&mut self, cx: &mut Context<Self>, agent: &Upid, listener: &Upid) {
        let Some(Check { hostname, registrations, timeout }) = self.reachability.identifying.remove(agent)
        else {
            return;
        };
        timeout.cancel();
        if listener == agent {
            return self.reached(cx, agent, hostname, registrations);
        }
        self.connection_failed(
            cx,
            agent.clone(),
            hostname,
            Cause::OtherAgent(listener.address().to_string()),
        );
    }

    /// Returns the hostname of a connected agent that has the same PID as a registering one, but another name.
    pub(super) fn other_agent_at(&self, pid: &Upid, hostname: Option<&str>) -> Option<String> {
        let known = self.connected_hostname(pid)?;
        (known != hostname?).then(|| known.to_owned())
    }

    /// Returns the hostname of the connected agent with this PID.
    pub(crate) fn connected_hostname(&self, pid: &Upid) -> Option<&str> {
        let mut agents =
            self.peers.watched(self.peers.find(pid)?).filter_map(|id| self.cluster.state().agent(id));
        agents.find(|agent| agent.is_connected()).map(|agent| agent.info.hostname.as_str())
    }

    /// Records that a new agent's connection closed, or a ping timed out, before its first pong.
    pub(crate) fn never_responded(&mut self, cx: &mut Context<Self>, id: &AgentId, pid: Upid) {
        let hostname = self.cluster.state().agent(id).map(|agent| agent.info.hostname.clone());
        self.connection_failed(cx, pid, hostname, Cause::NotAnAgent);
    }
}
