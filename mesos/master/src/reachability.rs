//! The master's connections to agents: an agent is admitted only once the master's messages reach it.
//!
//! Under the secure profile, they use the agent's own connection. Clients still need the agent's port, so the master
//! probes that.

mod failures;
mod identity;

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::time::Duration;

use failures::{Cause, Failures};
use futures::FutureExt;
use libprocess::{Context, FutureError, Upid};
use mesos_api::internal::PingSlaveMessage;
use mesos_api::v1::AgentId;
use stout::Time;
use tracing::{info, warn};

use crate::process::MasterProcess;

/// An agent that starts to register this long after its last new connection gets another one.
const CONNECTION_AGE_MIN: Duration = Duration::from_secs(5);

/// The timeout of a probe of an address that failed, and the delay before the next one.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// The maximum number of registrations that wait for one connection. The agent repeats any that is dropped.
const WAITING_MAX: usize = 10;

/// The process ID of an agent that has a node to itself.
const AGENT_ID: &str = "slave(1)";

type Registration = Box<dyn FnOnce(&mut MasterProcess, &mut Context<MasterProcess>) + Send>;

/// When the master probes the port of an agent whose own connection it uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PortCheck {
    /// A new agent is not admitted until its port works.
    BeforeAdmission,
    /// A failover does not wait for the probes.
    AfterAdmission,
}

#[derive(Default)]
pub(crate) struct Reachability {
    /// When the master last asked for a new connection to each agent, until that connection breaks.
    connected_at: HashMap<Upid, Time>,
    /// The registrations of each agent whose connection is not yet established.
    waiting: HashMap<Upid, Vec<Registration>>,
    /// The agents with a loopback address whose registrations wait for a pong.
    identifying: BTreeMap<Upid, identity::Check>,
    pub(crate) failures: Failures,
}

impl Reachability {
    pub(crate) fn forget(&mut self, agent: &Upid) {
        self.connected_at.remove(agent);
    }
}

impl MasterProcess {
    /// Records the senders that peer authentication rejects because it cannot connect to them.
    pub(crate) fn watch_unreachable_senders(&self, cx: &Context<Self>) {
        let Some(policy) = cx.node().access_policy() else { return };
        let master = cx.pid().downgrade();
        policy.watch_unreachable(Box::new(move |sender, cause| {
            let Some(master) = master.upgrade() else { return };
            let (sender, cause) = (sender.clone(), cause.to_owned());
            master
                .tell(move |master, cx| master.connection_failed(cx, sender, None, Cause::Connection(cause)));
        }));
    }

    /// Replaces the connection to a known agent that registers again. After a network partition, TCP would
    /// delay the response on the old connection by up to two minutes.
    pub(crate) fn renew_connection(&mut self, cx: &mut Context<Self>, agent: &Upid) {
        let Some(connected_at) = self.reachability.connected_at.get_mut(agent) else { return };
        if cx.now() < *connected_at + CONNECTION_AGE_MIN {
            return;
        }
        *connected_at = cx.now();
        // The agent replaces a connection that it has opened.
        if !cx.node().uses_incoming_connection(agent.address()) {
            cx.relink(agent);
        }
        // Messages on the old connection may be lost. Until the agent has reregistered, which reconciles its
        // state, pings ask it to do so.
        let Some(connection) = self.peers.find(agent) else { return };
        for observer in self.peers.watched(connection).filter_map(|id| self.observers.get(id)) {
            observer.tell(|observer, _cx| observer.request_reregistration());
        }
    }

    /// Continues a registration once the connection to the agent is established, or records the failure.
    pub(crate) fn after_connecting(
        &mut self,
        cx: &mut Context<Self>,
        agent: &Upid,
        hostname: Option<String>,
        port_check: PortCheck,
        registration: impl FnOnce(&mut Self, &mut Context<Self>) + Send + 'static,
    ) {
        self.reachability.connected_at.entry(agent.clone()).or_insert(cx.now());
        cx.link(agent);
        let waiting = self.reachability.waiting.entry(agent.clone()).or_default();
        if waiting.len() < WAITING_MAX {
            waiting.push(Box::new(registration));
        }
        if waiting.len() > 1 {
            return;
        }
        let agent = agent.clone();
        let address = agent.address();
        let mut connected = match (cx.node().uses_incoming_connection(address), port_check) {
            (true, PortCheck::BeforeAdmission) => cx.node().probe(address, PROBE_TIMEOUT),
            (true, PortCheck::AfterAdmission) => {
                // The probe follows the registration, because reaching an agent clears its earlier failure.
                let (agent, hostname) = (agent.clone(), hostname.clone());
                waiting.push(Box::new(move |master, cx| master.probe_port(cx, agent, hostname)));
                cx.node().connected(address)
            }
            (false, _) => cx.node().connected(address),
        };
        match (&mut connected).now_or_never() {
            Some(outcome) => self.connection_settled(cx, agent, hostname, outcome),
            None => {
                cx.spawn(connected, |master, cx, outcome| {
                    master.connection_settled(cx, agent, hostname, outcome)
                });
            }
        }
    }

    fn connection_settled(
        &mut self,
        cx: &mut Context<Self>,
        agent: Upid,
        hostname: Option<String>,
        outcome: Result<(), FutureError>,
    ) {
        let registrations = self.reachability.waiting.remove(&agent).unwrap_or_default();
        if let Err(cause) = outcome {
            return self.connection_failed(cx, agent, hostname, Cause::Connection(cause.to_string()));
        }
        if identity::is_ambiguous(&agent, cx.node().address()) {
            return self.identify(cx, agent, hostname, registrations);
        }
        self.reached(cx, &agent, hostname, registrations);
    }

    /// Continues the registrations of an agent that the master's messages reach.
    fn reached(
        &mut self,
        cx: &mut Context<Self>,
        agent: &Upid,
        hostname: Option<String>,
        registrations: Vec<Registration>,
    ) {
        match self.other_agent_at(agent, hostname.as_deref()) {
            // The model still decides, because that agent's machine may just have been replaced.
            Some(other) => self.connection_failed(cx, agent.clone(), hostname, Cause::OtherAgent(other)),
            None => self.reachability.failures.resolve(agent.address(), hostname.as_deref()),
        }
        for registration in registrations {
            registration(self, cx);
        }
    }

    /// Records a failure if a registered agent does not accept a new connection.
    pub(crate) fn probe_agent(&mut self, cx: &mut Context<Self>, id: &AgentId) {
        let Some(agent) = self.cluster.state().agent(id) else { return };
        let Ok(pid) = agent.peer.pid.parse::<Upid>() else { return };
        self.probe_port(cx, pid, Some(agent.info.hostname.clone()));
    }

    fn probe_port(&mut self, cx: &mut Context<Self>, pid: Upid, hostname: Option<String>) {
        cx.spawn(cx.node().probe(pid.address(), PROBE_TIMEOUT), move |master, cx, outcome| {
            if let Err(cause) = outcome {
                master.connection_failed(cx, pid, hostname, Cause::Connection(cause.to_string()));
            }
        });
    }

    /// Records a failure if no connection to a client can be established.
    pub(crate) fn check_connection(&mut self, cx: &mut Context<Self>, client: Upid) {
        let connected = cx.node().connected(client.address());
        cx.spawn(connected, move |master, cx, outcome| {
            if let Err(cause) = outcome {
                master.connection_failed(cx, client, None, Cause::Connection(cause.to_string()));
            }
        });
    }

    fn connection_failed(
        &mut self,
        cx: &mut Context<Self>,
        peer: Upid,
        hostname: Option<String>,
        cause: Cause,
    ) {
        let address = peer.address();
        let Some(new) = self.reachability.failures.record(peer, hostname, cause, cx.now()) else { return };
        warn!(
            peer = %new.peer, hostname = new.hostname, %address, cause = %new.cause, fix = new.fix(),
            "cannot connect to a peer at the address that it advertises"
        );
        self.probe_failed_address(cx, address);
    }

    /// Probes an address until it works or its failure is forgotten.
    fn probe_failed_address(&mut self, cx: &mut Context<Self>, address: SocketAddr) {
        cx.spawn_timer(PROBE_TIMEOUT, move |master, cx| {
            match master.reachability.failures.current(address, cx.now()) {
                Some(Cause::Connection(_)) => {}
                // A probe would succeed, so this only waits for the failure to expire.
                Some(Cause::OtherAgent(_) | Cause::NotAnAgent) => {
                    return master.probe_failed_address(cx, address);
                }
                None => return,
            }
            let probed = cx.node().probe(address, PROBE_TIMEOUT);
            cx.spawn(probed, move |master, cx, outcome| match outcome {
                Ok(()) => master.confirm_repair(cx, address),
                Err(_) => {
                    // An admitted agent makes no further attempts that would keep the failure current.
                    if cx.node().uses_incoming_connection(address) {
                        master.reachability.failures.renew(address, cx.now());
                    }
                    master.probe_failed_address(cx, address);
                }
            });
        });
    }

    /// Completes a successful probe with a real connection, whose TLS handshake may still fail.
    fn confirm_repair(&mut self, cx: &mut Context<Self>, address: SocketAddr) {
        let connected = cx.node().connected(address);
        cx.spawn(connected, move |master, cx, outcome| {
            if outcome.is_err() {
                return master.probe_failed_address(cx, address);
            }
            if master.reachability.failures.remove(address) {
                info!(%address, "the peer is reachable again");
                // This ends the agent's backoff, which can be a minute by now.
                cx.send(&Upid::new(AGENT_ID, address), &PingSlaveMessage { connected: false });
            }
        });
    }
}
