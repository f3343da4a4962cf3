//! Handlers for the v0 messages of scheduler drivers and agents.

use std::sync::Arc;

use libprocess::{Context, Upid, WireMessage};
use mesos_api::ext::v1::{
    AdmitVolumeMessage, AgentConditionsMessage, ClaimVolumesMessage, VolumeAdmittedMessage,
    VolumesClaimedMessage,
};
use mesos_api::internal::{
    AuthenticateMessage, DeactivateFrameworkMessage, ExecutorToFrameworkMessage, ExitedExecutorMessage,
    FrameworkErrorMessage, FrameworkToExecutorMessage, KillTaskMessage, LaunchTasksMessage, PongSlaveMessage,
    ReconcileTasksMessage, RegisterFrameworkMessage, RegisterSlaveMessage, ReregisterFrameworkMessage,
    ReregisterSlaveMessage, ResourceRequestMessage, ReviveOffersMessage, ShutdownMessage,
    StatusUpdateAcknowledgementMessage, StatusUpdateMessage, SubmitSchedulerRequest, SubmitSchedulerResponse,
    UnregisterFrameworkMessage, UnregisterSlaveMessage, UpdateOperationStatusMessage, UpdateSlaveMessage,
};
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkId, FrameworkInfo, offer};
use mesos_cluster::{AgentPeer, Announcement, FromAgent, Input, SchedulerPeer, Subscribe, validation};
use tracing::{info, warn};

use crate::metrics::Received;
use crate::peers::UNKNOWN_CONNECTION;
use crate::process::MasterProcess;
use crate::reachability::PortCheck;
use crate::security;

/// A `RegisterSlaveMessage` with what the agent has appended to it.
struct Registration {
    message: RegisterSlaveMessage,
    announcement: Option<Announcement>,
}

impl WireMessage for Registration {
    fn wire_name() -> &'static str {
        RegisterSlaveMessage::wire_name()
    }

    fn encode_wire(&self) -> Vec<u8> {
        self.message.encode_wire()
    }

    fn decode_wire(bytes: &[u8]) -> Result<Self, String> {
        Ok(Self {
            message: RegisterSlaveMessage::decode_wire(bytes)?,
            announcement: Announcement::read(bytes)?,
        })
    }
}

/// Installs the handlers for all messages that the master accepts.
pub(crate) fn install(cx: &mut Context<MasterProcess>) {
    on(cx, |master, cx, from, message: AuthenticateMessage| master.authenticate(cx, from, &message));
    install_scheduler_messages(cx);
    install_agent_registration(cx);
    install_agent_reports(cx);
    install_volume_claims(cx);
}

fn install_scheduler_messages(cx: &mut Context<MasterProcess>) {
    on(cx, |master, cx, from, call: Call| master.receive(cx, from, call));
    on(cx, |master, cx, from, message: RegisterFrameworkMessage| {
        master.register_framework(cx, from, message.framework);
    });
    on(cx, |master, cx, from, message: ReregisterFrameworkMessage| {
        master.reregister_framework(cx, from, message);
    });
    on(cx, |master, cx, from, message: UnregisterFrameworkMessage| {
        master.call(cx, from, message.framework_id, Call::teardown());
    });
    on(cx, |master, cx, from, message: DeactivateFrameworkMessage| {
        let from = master.peers.find(from).unwrap_or(UNKNOWN_CONNECTION);
        master.step(cx, Input::DeactivateFramework { from, framework: message.framework_id });
    });
    on(cx, |master, cx, from, message: ResourceRequestMessage| {
        let request = call::Request { requests: message.requests };
        master.call(cx, from, message.framework_id, Call::request(request));
    });
    on(cx, |master, cx, from, message: LaunchTasksMessage| master.launch_tasks(cx, from, message));
    on(cx, |master, cx, from, message: ReviveOffersMessage| {
        let revive = call::Revive { roles: message.roles };
        master.call(cx, from, message.framework_id, Call::revive(revive));
    });
    on(cx, |master, cx, from, message: KillTaskMessage| {
        let kill = call::Kill { task_id: message.task_id, agent_id: None, kill_policy: message.kill_policy };
        master.call(cx, from, message.framework_id, Call::kill(kill));
    });
    on(cx, |master, cx, from, message: StatusUpdateAcknowledgementMessage| {
        let acknowledge =
            call::Acknowledge { agent_id: message.slave_id, task_id: message.task_id, uuid: message.uuid };
        master.call(cx, from, message.framework_id, Call::acknowledge(acknowledge));
    });
    on(cx, |master, cx, from, message: FrameworkToExecutorMessage| {
        let (agent_id, executor_id) = (message.slave_id, message.executor_id);
        let to_executor = call::Message { agent_id, executor_id, data: message.data };
        master.call(cx, from, message.framework_id, Call::message(to_executor));
    });
    on(cx, |master, cx, from, message: ReconcileTasksMessage| master.reconcile_tasks(cx, from, message));
    on(cx, |_master, cx, from, _: SubmitSchedulerRequest| {
        cx.send(from, &SubmitSchedulerResponse { okay: false });
    });
}

fn install_agent_registration(cx: &mut Context<MasterProcess>) {
    on(cx, |master, cx, from, Registration { message, announcement }| {
        if let Err(message) = security::check_hostname(cx.node(), from, &message.slave.hostname) {
            return cx.send(from, &ShutdownMessage { message: Some(message) });
        }
        // The model would give a connected agent's ID to a new agent on a rebooted machine. The old connection
        // reveals that case, by breaking.
        if master.connected_hostname(from).is_none() {
            master.renew_connection(cx, from);
        }
        let hostname = Some(message.slave.hostname.clone());
        master.handle_agent_registration(
            cx,
            from,
            hostname,
            PortCheck::BeforeAdmission,
            |peer, principal| Input::RegisterAgent {
                peer,
                principal,
                message: Box::new(message),
                announcement,
            },
        );
    });
    cx.install(|master: &mut MasterProcess, cx, from, _: PongSlaveMessage| master.pong(cx, from));
    cx.install_raw(ReregisterSlaveMessage::wire_name(), |master, cx, from, message| {
        if master.accepts_messages() {
            master.queue_reregistration(cx, from, message);
        }
    });
    on(cx, |master, cx, from, message: UnregisterSlaveMessage| {
        master.agent_message(cx, from, FromAgent::Unregister(message));
    });
}

fn install_agent_reports(cx: &mut Context<MasterProcess>) {
    on(cx, |master, cx, from, message: UpdateSlaveMessage| {
        master.agent_message(cx, from, FromAgent::Update(message));
    });
    on(cx, |master, cx, from, message: StatusUpdateMessage| {
        master.agent_message(cx, from, FromAgent::StatusUpdate(message));
    });
    on(cx, |master, cx, from, message: ExecutorToFrameworkMessage| {
        master.agent_message(cx, from, FromAgent::ExecutorMessage(message));
    });
    on(cx, |master, cx, from, message: ExitedExecutorMessage| {
        master.agent_message(cx, from, FromAgent::ExecutorExited(message));
    });
    on(cx, |master, cx, from, message: UpdateOperationStatusMessage| {
        master.agent_message(cx, from, FromAgent::OperationUpdate(message));
    });
    on(cx, |master, cx, from, message: AgentConditionsMessage| {
        master.agent_message(cx, from, FromAgent::Conditions(message));
    });
}

fn install_volume_claims(cx: &mut Context<MasterProcess>) {
    cx.install(|master: &mut MasterProcess, cx, from, message: ClaimVolumesMessage| match message.owner {
        // Confirm support even before recovery, because the registration that follows may be accepted.
        None => {
            master.renew_connection(cx, from);
            cx.send(from, &VolumesClaimedMessage { request: message.request, ..Default::default() });
        }
        Some(_) if master.accepts_messages() => {
            master.agent_message(cx, from, FromAgent::ClaimVolumes(message))
        }
        Some(_) => {}
    });
    cx.install(|master: &mut MasterProcess, cx, from, message: AdmitVolumeMessage| match message.request {
        0 => cx.send(from, &VolumeAdmittedMessage::default()),
        _ if master.accepts_messages() => master.agent_message(cx, from, FromAgent::AdmitVolume(message)),
        _ => {}
    });
}

/// Installs a handler that counts received and processed messages. A master that is not the recovered leader
/// drops messages without replying, and the sender discovers the leader on its own.
fn on<M: WireMessage>(
    cx: &mut Context<MasterProcess>,
    handler: impl Fn(&mut MasterProcess, &mut Context<MasterProcess>, &Upid, M) + Send + Sync + 'static,
) {
    let handler = Arc::new(handler);
    cx.install(move |master: &mut MasterProcess, cx, from, message: M| {
        if !master.accepts_messages() {
            return;
        }
        let received = master.metrics.principals().received(from);
        let processed = move || received.into_iter().for_each(Received::processed);
        match master.throttle.permit(from) {
            Ok(None) => {
                handler(master, cx, from, message);
                processed();
            }
            Ok(Some(permit)) => {
                let (handler, sender) = (Arc::clone(&handler), from.clone());
                master.after_permit(cx, from, permit, move |master, cx| {
                    handler(master, cx, &sender, message);
                    processed();
                });
            }
            Err(over) => {
                let (name, capacity) = (M::wire_name(), over.waiting_max);
                refuse(cx, from, &format!("Message {name} dropped: capacity({capacity}) exceeded"));
            }
        }
    });
}

impl MasterProcess {
    /// Returns whether incoming messages are processed. If not, counts the message as dropped.
    fn accepts_messages(&mut self) -> bool {
        let recovered = self.cluster.is_recovered();
        if !recovered {
            self.cluster.drop_message();
            self.metrics.count(self.cluster.counters());
        }
        recovered
    }

    fn subject_of_driver(&self, node: &libprocess::Node, driver: &Upid) -> mesos_access::Subject {
        let principal = self.clients.principal(node, driver);
        principal.map_or_else(|| crate::security::anonymous_scheduler(node), mesos_access::Subject::named)
    }

    /// Handles a call from a driver.
    fn receive(&mut self, cx: &mut Context<Self>, from: &Upid, mut call: Call) {
        crate::scheduler_api::record_groups(&self.subject_of_driver(cx.node(), from), &mut call);
        if let Err(error) = validation::call::call(&call, None) {
            warn!(%from, %error, "dropping invalid scheduler call");
            return;
        }
        match (call.r#type(), call.subscribe) {
            (call::Type::Subscribe, Some(subscribe)) => {
                let force = subscribe.force.unwrap_or(false);
                self.subscribe_driver(cx, from, subscribe, force);
            }
            (_, subscribe) => {
                let from = self.peers.find(from).unwrap_or(UNKNOWN_CONNECTION);
                self.step(cx, Input::Call { from, call: Box::new(Call { subscribe, ..call }) });
            }
        }
    }

    /// Handles a legacy message by converting it to the equivalent call.
    fn call(&mut self, cx: &mut Context<Self>, from: &Upid, framework: FrameworkId, call: Call) {
        self.receive(cx, from, Call { framework_id: Some(framework), ..call });
    }

    fn register_framework(&mut self, cx: &mut Context<Self>, from: &Upid, framework_info: FrameworkInfo) {
        if has_id(&framework_info) {
            refuse(cx, from, "Registering with 'id' already set");
            return;
        }
        let subscribe = call::Subscribe { framework_info, ..call::Subscribe::default() };
        self.subscribe_driver(cx, from, subscribe, false);
    }

    fn reregister_framework(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: ReregisterFrameworkMessage,
    ) {
        if !has_id(&message.framework) {
            refuse(cx, from, "Re-registering without an 'id'");
            return;
        }
        let subscribe = call::Subscribe { framework_info: message.framework, ..call::Subscribe::default() };
        self.subscribe_driver(cx, from, subscribe, message.failover);
    }

    fn subscribe_driver(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        subscribe: call::Subscribe,
        force: bool,
    ) {
        if from.is_nobody() {
            return;
        }
        let driver = from.clone();
        self.after_authentication(cx, from, move |master, cx| {
            let principal = master.clients.principal(cx.node(), &driver);
            if principal.is_none() && master.identity.flags.authenticate_frameworks {
                refuse(cx, &driver, &format!("Framework at {driver} is not authenticated"));
                return;
            }
            let (connection, pid) = (master.peers.of_process(&driver), driver.to_string());
            let peer = SchedulerPeer::Pid { connection, pid };
            let mut subscribe = Box::new(subscribe);
            if mesos_daemon::security::is_guarded(cx.node()) && subscribe.framework_info.principal.is_none() {
                // A member's framework without a principal would pass for an owner's.
                subscribe.framework_info.principal.clone_from(&principal);
            }
            master.subject_of_driver(cx.node(), &driver).record_groups(&mut subscribe.framework_info);
            let subscribe = Subscribe { peer, principal, subscribe, force };
            master.step(cx, Input::Subscribe(subscribe));
        });
    }

    /// Launches tasks, or declines the offers if there are no tasks.
    fn launch_tasks(&mut self, cx: &mut Context<Self>, from: &Upid, message: LaunchTasksMessage) {
        let LaunchTasksMessage { framework_id, tasks, filters, offer_ids } = message;
        let filters = Some(filters);
        if tasks.is_empty() {
            let decline = call::Decline { offer_ids, filters };
            self.call(cx, from, framework_id, Call::decline(decline));
            return;
        }
        let launch = offer::Operation::launch(offer::operation::Launch { task_infos: tasks });
        let accept = call::Accept { offer_ids, operations: vec![launch], filters };
        self.call(cx, from, framework_id, Call::accept(accept));
    }

    fn reconcile_tasks(&mut self, cx: &mut Context<Self>, from: &Upid, message: ReconcileTasksMessage) {
        let tasks = message.statuses.into_iter();
        let tasks =
            tasks.map(|status| call::reconcile::Task { task_id: status.task_id, agent_id: status.agent_id });
        let reconcile = call::Reconcile { tasks: tasks.collect() };
        self.call(cx, from, message.framework_id, Call::reconcile(reconcile));
    }

    fn agent_message(&mut self, cx: &mut Context<Self>, from: &Upid, message: FromAgent) {
        let from = self.peers.find(from).unwrap_or(UNKNOWN_CONNECTION);
        self.step(cx, Input::Agent { from, message: Box::new(message) });
    }

    /// Handles an agent's registration or reregistration.
    pub(crate) fn handle_agent_registration(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        hostname: Option<String>,
        port_check: PortCheck,
        input: impl FnOnce(AgentPeer, Option<String>) -> Input + Send + 'static,
    ) {
        // A sender without an address cannot register.
        if from.is_nobody() {
            return;
        }
        let agent = from.clone();
        self.after_authentication(cx, from, move |master, cx| {
            master.after_connecting(cx, &agent.clone(), hostname, port_check, move |master, cx| {
                master.register_agent(cx, &agent, input);
            });
        });
    }

    fn register_agent(
        &mut self,
        cx: &mut Context<Self>,
        agent: &Upid,
        input: impl FnOnce(AgentPeer, Option<String>) -> Input,
    ) {
        // The earlier link may have broken already, and the agent's exit must be detected in any case.
        cx.link(agent);
        let connection = self.peers.of_process(agent);
        let principal = self.clients.principal(cx.node(), agent);
        if principal.is_none() && self.identity.flags.authenticate_agents {
            warn!(%agent, "rejecting unauthenticated agent");
            cx.send(agent, &ShutdownMessage { message: Some("Agent is not authenticated".to_owned()) });
            return;
        }
        let peer = AgentPeer { connection, pid: agent.to_string(), ip: agent.address().ip().to_string() };
        self.step(cx, input(peer, principal));
    }
}

fn has_id(info: &FrameworkInfo) -> bool {
    info.id.as_ref().is_some_and(|id| !id.value.is_empty())
}

fn refuse(cx: &Context<MasterProcess>, from: &Upid, reason: &str) {
    info!(%from, reason, "rejecting framework registration");
    cx.send(from, &FrameworkErrorMessage { message: reason.to_owned() });
}
