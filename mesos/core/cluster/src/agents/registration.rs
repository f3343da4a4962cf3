//! Registration of new agents.

use std::sync::Arc;

use imbl::OrdMap;
use mesos_access::{Action, Object, Subject};
use mesos_api::internal::{
    MasterSlaveConnection, RegisterSlaveMessage, ShutdownMessage, SlaveRegisteredMessage,
};
use mesos_api::v1::machine_info::Mode;
use mesos_api::v1::{AgentId, AgentInfo, Unavailability, maintenance};
use mesos_registry::Operation;
use mesos_resources::{Resources, apply_checkpointed, format};

use crate::agents::agent::{Agent, AgentState, Machine};
use crate::agents::announcement::Announcement;
use crate::agents::removal::RemovalReason;
use crate::capabilities::AgentCapabilities;
use crate::cluster::Cluster;
use crate::connection::{AgentPeer, ConnectionId};
use crate::effect::{Effect, ToAgent};
use crate::pending::{PendingAuthorization, Write};
use crate::resource_limits::Claim;
use crate::snapshot::MachineState;
use crate::step::Step;
use crate::support::id_map::IdSet;
use crate::support::text;
use crate::validation;

/// A registration in progress.
#[derive(Debug)]
pub(crate) struct Registration {
    pub(crate) peer: AgentPeer,
    pub(crate) principal: Option<String>,
    pub(crate) message: Box<RegisterSlaveMessage>,
    pub(crate) announcement: Option<Announcement>,
}

/// The reason for rejecting an agent.
pub(crate) enum Rejection {
    /// The agent is sent a shutdown message.
    ShutDown(String),
    /// The agent gets no response and will retry.
    Ignore(String),
}

impl Cluster {
    pub(crate) fn register_agent(&mut self, mut registration: Registration, cx: &mut Step<'_>) {
        let Registration { peer, principal, message, .. } = &mut registration;
        self.counters.messages_register_slave += 1;
        if let Err(error) = validation::agent::register(message) {
            cx.warn(format!("dropping registration of agent at {}: {error}", peer.pid));
            return;
        }
        if !self.registering.insert(peer.connection) {
            return; // A registration is already in progress.
        }
        format::upgrade_all(&mut message.slave);
        format::upgrade_all(&mut message.checkpointed_resources);
        let subject = Subject::maybe_named(principal.clone());
        let auth_requests = vec![(Action::RegisterAgent, Object::any())];
        self.authorize(subject, auth_requests, PendingAuthorization::Register(registration), cx);
    }

    pub(crate) fn registration_authorized(
        &mut self,
        mut registration: Registration,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let Registration { peer, message, .. } = &registration;
        let validated = match allowed {
            true => self.check_admission(peer, &message.slave, message.version()),
            false => Err(Rejection::Ignore(format!(
                "not authorized to register as agent {}",
                text::principal(registration.principal.as_deref())
            ))),
        };
        let validated = validated.and_then(|()| {
            let known = self.agent_connections.get(&peer.connection);
            self.claims.check(known, &Claim::of(&message.slave)).map_err(Rejection::ShutDown)
        });
        if let Err(rejection) = validated {
            self.reject_agent(peer, rejection, cx);
            self.registering.remove(&registration.peer.connection);
            return;
        }
        if let Some(id) = self.agent_connections.get(&peer.connection).cloned() {
            if let Some(to) = self.connected_agent(&id) {
                // The agent did not receive the first response.
                self.send_registered(&id, to, cx);
                self.registering.remove(&peer.connection);
                return;
            }
            // The agent lost its ID before the master removed it.
            let cause = "a new agent registered at the same address";
            self.remove_agent(&id, cause, RemovalReason::Registered, cx);
        }
        let id = self.unused_agent_id();
        cx.info(format!("registering agent at {} ({}) as {id}", peer.pid, message.slave.hostname));
        registration.message.slave.id = Some(id);
        let operation = Operation::AdmitAgent(Arc::new(registration.message.slave.clone()));
        self.write(operation, Write::Admit(registration), cx);
    }

    /// Returns an agent ID that is not in the registry. A collision requires an earlier master with the same
    /// ID, and would make the new agent inherit the old agent's state, such as being marked gone.
    fn unused_agent_id(&mut self) -> AgentId {
        loop {
            let id = self.ids.agent();
            if !self.knows_agent(&id) && !self.state.gone_agents.contains_key(&id) {
                return id;
            }
        }
    }

    /// Checks whether an agent may register or reregister. The checks are in order of precedence.
    pub(crate) fn check_admission(
        &self,
        peer: &AgentPeer,
        info: &AgentInfo,
        version: &str,
    ) -> Result<(), Rejection> {
        let machine = Machine { hostname: info.hostname.to_lowercase(), ip: peer.ip.clone() };
        if self.state.machines.get(&machine).is_some_and(|machine| machine.is_down()) {
            return Err(Rejection::ShutDown("Machine is `DOWN`".to_owned()));
        }
        validation::agent::version(version).map_err(Rejection::Ignore)?;
        if info.domain.is_some() && self.options.master_info.domain.is_none() {
            return Err(Rejection::Ignore(
                "the agent has a domain configured, but the master does not".to_owned(),
            ));
        }
        if self.options.require_agent_domain && info.domain.is_none() {
            return Err(Rejection::Ignore(
                "the agent has no domain configured, but the master requires one".to_owned(),
            ));
        }
        Ok(())
    }

    pub(crate) fn reject_agent(&self, peer: &AgentPeer, rejection: Rejection, cx: &mut Step<'_>) {
        let (Rejection::ShutDown(text) | Rejection::Ignore(text)) = &rejection;
        cx.warn(format!("rejecting agent at {}: {text}", peer.pid));
        if let Rejection::ShutDown(text) = rejection {
            let message = ShutdownMessage { message: Some(text) };
            cx.send(peer.connection, ToAgent::Shutdown(message));
        }
    }

    pub(crate) fn admitted(
        &mut self,
        registration: Registration,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        let Registration { peer, message, announcement, .. } = registration;
        self.registering.remove(&peer.connection);
        if let Err(error) = result {
            cx.warn(format!("ignoring registration of agent at {}: {error}", peer.pid));
            return;
        }
        let RegisterSlaveMessage {
            slave,
            checkpointed_resources,
            version,
            agent_capabilities,
            resource_version_uuid,
        } = *message;
        let parts = AgentParts {
            info: Arc::new(slave),
            peer,
            version: version.unwrap_or_default(),
            capabilities: AgentCapabilities::new(&agent_capabilities),
            checkpointed: checkpointed_resources,
            resource_version: resource_version_uuid.map(|uuid| uuid.value),
            announcement: announcement.map(Arc::new),
        };
        let agent = match self.make_agent(parts, cx) {
            Ok(agent) => agent,
            Err((peer, error)) => {
                self.reject_agent(&peer, Rejection::ShutDown(error), cx);
                return;
            }
        };
        // Other agents may have registered during the registry write.
        if let Err(error) = self.claims.raise(&agent.id, &Claim::of(&agent.info)) {
            self.reject_agent(&agent.peer, Rejection::ShutDown(error), cx);
            return;
        }
        let (id, connection) = (agent.id.clone(), agent.peer.connection);
        self.counters.slave_registrations += 1;
        self.insert_agent(agent);
        self.announce_agent(&id, cx);
        self.send_registered(&id, connection, cx);
    }

    /// Builds an agent from its reported state. Fails if its checkpointed resources are incompatible with its
    /// configured resources.
    pub(crate) fn make_agent(
        &mut self,
        parts: AgentParts,
        cx: &Step<'_>,
    ) -> Result<Agent, (AgentPeer, String)> {
        let AgentParts { info, peer, version, capabilities, checkpointed, resource_version, announcement } =
            parts;
        let total = match totals(&info, &checkpointed) {
            Ok(total) => total,
            Err(error) => return Err((peer, error)),
        };
        let Some(id) = info.id.clone() else { return Err((peer, "Agent ID is missing".to_owned())) };
        let deactivation = self.state.deactivated_agents.get(&id).copied();
        Ok(Agent {
            id,
            deactivation,
            machine: Machine { hostname: info.hostname.to_lowercase(), ip: peer.ip.clone() },
            info,
            peer: Arc::new(peer),
            state: AgentState::Connected,
            version,
            capabilities,
            announcement,
            registered_time: cx.now,
            reregistered_time: None,
            total: total.total,
            checkpointed: total.checkpointed,
            used: Default::default(),
            offered: Resources::new(),
            tasks: Default::default(),
            pending_tasks: Default::default(),
            executors: Default::default(),
            killed_tasks: Default::default(),
            offers: Default::default(),
            inverse_offers: Default::default(),
            operations: Default::default(),
            resource_version,
            resource_providers: Default::default(),
            accepting: Default::default(),
            agent_fields: None,
            destroyed_volumes: Default::default(),
            duplicate_tasks: Vec::new(),
            vacating: Vec::new(),
            epoch: 0,
        })
    }

    /// Adds an agent to the cluster state.
    pub(crate) fn insert_agent(&mut self, agent: Agent) {
        let id = Arc::new(agent.id.clone());
        self.agent_connections.insert(agent.peer.connection, agent.id.clone());
        let machine = self.state.machines.entry(agent.machine.clone()).or_default();
        Arc::make_mut(machine).agents += IdSet::of(Arc::clone(&id));
        self.state.unreachable_agents.remove(&*id);
        self.state.recovered_agents.remove(&id);
        self.update_drain_tracking(&id);
        self.state.agents.insert(id, Arc::new(agent));
    }

    /// Notifies the master actor, the allocator and event subscribers of a newly inserted agent.
    pub(crate) fn announce_agent(&self, id: &mesos_api::v1::AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.state.agents.get(id) else { return };
        cx.push(Effect::WatchAgent { agent: id.clone(), connection: agent.peer.connection });
        cx.allocate(mesos_allocation::Input::AddAgent {
            id: id.clone(),
            info: agent.description(),
            capabilities: agent.capabilities.to_proto(),
            unavailability: self.unavailability(&agent.machine),
            total: agent.total.clone(),
            used: agent.used.iter().map(|(framework, used)| (framework.clone(), used.clone())).collect(),
        });
        if !agent.is_offerable() {
            cx.allocate(mesos_allocation::Input::DeactivateAgent(id.clone()));
        }
        cx.observe(crate::operator::observation::Observation::AgentAdded(Arc::clone(agent)));
    }

    /// Returns the machine's scheduled unavailability.
    pub(crate) fn unavailability(&self, machine: &Machine) -> Option<Unavailability> {
        unavailability(&self.state.schedules, &self.state.machines, machine)
    }

    /// Returns the ping timeout to send to an agent.
    pub(crate) fn connection_info(&self) -> Option<MasterSlaveConnection> {
        let total = self.options.total_ping_timeout();
        Some(MasterSlaveConnection { total_ping_timeout_seconds: Some(total.as_secs_f64()) })
    }

    fn send_registered(&self, id: &mesos_api::v1::AgentId, to: ConnectionId, cx: &mut Step<'_>) {
        let message = SlaveRegisteredMessage { slave_id: id.clone(), connection: self.connection_info() };
        cx.send(to, ToAgent::Registered(message));
    }
}

/// Returns a machine's scheduled unavailability. This is a free function for callers that have borrowed
/// another part of the state.
pub(crate) fn unavailability(
    schedules: &[maintenance::Schedule],
    machines: &OrdMap<Machine, Arc<MachineState>>,
    machine: &Machine,
) -> Option<Unavailability> {
    // Most clusters have no maintenance schedule, so skip the lookup.
    if schedules.is_empty() { None } else { machines.get(machine)?.info.unavailability }
}

/// The state that an agent reports about itself.
pub(crate) struct AgentParts {
    pub(crate) info: Arc<AgentInfo>,
    pub(crate) peer: AgentPeer,
    pub(crate) version: String,
    pub(crate) capabilities: AgentCapabilities,
    pub(crate) checkpointed: Vec<mesos_api::v1::Resource>,
    pub(crate) resource_version: Option<Vec<u8>>,
    pub(crate) announcement: Option<Arc<Announcement>>,
}

/// An agent's total resources and the checkpointed subset.
pub(crate) struct Totals {
    pub(crate) total: Resources,
    pub(crate) checkpointed: Resources,
}

pub(crate) fn totals(info: &AgentInfo, checkpointed: &[mesos_api::v1::Resource]) -> Result<Totals, String> {
    let text = |error: mesos_resources::ResourceError| error.to_string();
    let mut configured = Resources::from_protos(info.resources.iter().cloned()).map_err(text)?;
    configured.unallocate();
    let checkpointed = Resources::from_protos(checkpointed.iter().cloned()).map_err(text)?;
    let total = apply_checkpointed(&configured, &checkpointed).map_err(text)?;
    Ok(Totals { total, checkpointed })
}

impl crate::snapshot::MachineState {
    /// Returns whether the machine is down for maintenance, so that no agent may run on it.
    #[must_use]
    pub fn is_down(&self) -> bool {
        self.info.mode.is_some() && self.info.mode() == Mode::Down
    }
}
