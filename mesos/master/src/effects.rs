//! Execution of the cluster model's effects.

use std::time::Duration;

use futures::FutureExt;
use libprocess::{Context, Upid};
use mesos_access::{Action, Object, Subject};
use mesos_api::ContentType;
use mesos_api::v1::scheduler::Event;
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo};
use mesos_cluster::{
    ConnectionId, Effect, HEARTBEAT_INTERVAL_SECONDS, Input, Level, Observation, SchedulerEvent, ToAgent,
    Token,
};
use tracing::{info, warn};

use crate::authorization;
use crate::peers::Peer;
use crate::process::MasterProcess;

/// The interval between heartbeats on an event stream.
pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(HEARTBEAT_INTERVAL_SECONDS as u64);

impl MasterProcess {
    /// Performs one of the model's effects.
    pub(crate) fn perform(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Scheduler { to, event } => self.send_to_scheduler(cx, to, *event),
            Effect::WatchScheduler { framework, connection } => {
                self.watch_scheduler(cx, &framework, connection);
            }
            Effect::CloseScheduler(connection) => self.close_scheduler(connection),
            Effect::Agent { to, message } => self.send_to_agent(cx, to, &message),
            Effect::WatchAgent { agent, connection } => self.watch_agent(cx, agent, connection),
            Effect::ForgetAgent { agent, connection } => self.forget_agent(&agent, connection),
            Effect::Allocate(input) => self.allocation.apply(input),
            Effect::Registry { token, operation } => self.registry.write(cx, token, operation),
            Effect::Authorize { token, subject, auth_requests } => {
                self.authorize(cx, token, subject, auth_requests)
            }
            Effect::After(wait, timer) => {
                let due = move |master: &mut Self, cx: &mut Context<Self>| master.step(cx, Input::Due(timer));
                if wait.is_zero() {
                    cx.pid().tell(due);
                } else {
                    cx.delay(wait, due);
                }
            }
            Effect::Observe(observation) => {
                if let Observation::FrameworkRemoved(info) = &observation {
                    self.forget_principal(info);
                }
                self.subscribers.observe(observation);
            }
            Effect::Reply { request, result } => self.requests.complete(request.0, result),
            // The text includes names chosen by frameworks and agents. Replace control characters to prevent
            // log injection.
            Effect::Log(Level::Info, text) => info!("{}", text.replace(char::is_control, "\u{fffd}")),
            Effect::Log(Level::Warning, text) => warn!("{}", text.replace(char::is_control, "\u{fffd}")),
            Effect::Exit(reason) => self.exit(cx, reason),
        }
    }

    /// Queries the authorizer. A result that is ready immediately is applied in the current step.
    fn authorize(
        &mut self,
        cx: &mut Context<Self>,
        token: Token,
        subject: Subject,
        auth_requests: Vec<(Action, Object)>,
    ) {
        let mut decisions = authorization::authorize_all(&*self.authorizer, &subject, auth_requests).boxed();
        match (&mut decisions).now_or_never() {
            Some(allowed) => self.step(cx, Input::Authorized { token, allowed }),
            None => cx.run(decisions, move |master, cx, allowed| {
                master.step(cx, Input::Authorized { token, allowed });
            }),
        }
    }

    fn send_to_scheduler(&mut self, cx: &mut Context<Self>, to: ConnectionId, event: SchedulerEvent) {
        match self.peers.get(to) {
            Some(Peer::Stream(subscription)) => {
                let begins = matches!(event, SchedulerEvent::Subscribed { .. });
                // Ignore the result: a stream that cannot accept more events closes itself.
                match subscription.stream.content_type() {
                    ContentType::Json => subscription.stream.send(&event.into_event()),
                    ContentType::Protobuf => subscription.stream.send_record(event.into_protobuf_record()),
                };
                if begins {
                    self.send_heartbeat(cx, to);
                }
            }
            Some(Peer::Process { pid, .. }) => {
                let (name, bytes) = event.into_message();
                cx.send_raw(pid, name, bytes);
            }
            None => {}
        }
    }

    /// Sends a heartbeat now and then at every interval, until the stream closes.
    fn send_heartbeat(&mut self, cx: &mut Context<Self>, to: ConnectionId) {
        let Some(subscription) = self.peers.subscription(to) else { return };
        let heartbeat = Event::heartbeat();
        if subscription.stream.send(&heartbeat) {
            self.metrics.frameworks.record_heartbeat(&self.cluster, to);
            cx.delay(HEARTBEAT_INTERVAL, move |master, cx| master.send_heartbeat(cx, to));
        }
    }

    fn watch_scheduler(&mut self, cx: &mut Context<Self>, framework: &FrameworkId, connection: ConnectionId) {
        let driver = self.peers.watch_driver(connection);
        if let Some(pid) = &driver {
            cx.link(pid);
        }
        let framework = self.cluster.state().framework(framework);
        let principal = framework.and_then(|framework| framework.info.principal.as_deref());
        if let Some(driver) = &driver {
            self.throttle.subscribed(driver, principal);
        }
        if let Some(principal) = principal {
            self.metrics.subscribed(principal, driver.as_ref());
        }
    }

    /// Removes a principal's counters when its last framework is removed.
    fn forget_principal(&mut self, removed: &FrameworkInfo) {
        let Some(principal) = &removed.principal else { return };
        let mut others = self.cluster.state().frameworks.values();
        if !others.any(|framework| framework.info.principal.as_ref() == Some(principal)) {
            self.metrics.forget_principal(principal);
        }
    }

    fn close_scheduler(&mut self, connection: ConnectionId) {
        if let Some(subscription) = self.peers.subscription(connection) {
            subscription.stream.close();
        }
        self.peers.release(connection);
    }

    fn send_to_agent(&self, cx: &Context<Self>, to: ConnectionId, message: &ToAgent) {
        if let Some(Peer::Process { pid, .. }) = self.peers.get(to) {
            audit_launch(message, pid);
            let (name, mut bytes) = message.to_wire();
            if self.confirms_announcement(message) {
                let extension = mesos_api::ext::v1::ConfirmationExtension { accepts_conditions: Some(true) };
                bytes.extend(mesos_api::protobuf::encode(&extension));
            }
            cx.send_raw(pid, name, bytes);
        }
    }

    /// Returns whether a message confirms a registration that had an announcement.
    fn confirms_announcement(&self, message: &ToAgent) -> bool {
        let id = match message {
            ToAgent::Registered(message) => &message.slave_id,
            ToAgent::Reregistered(message) => &message.slave_id,
            _ => return false,
        };
        self.cluster.state().agent(id).is_some_and(|agent| agent.announcement.is_some())
    }

    fn watch_agent(&mut self, cx: &mut Context<Self>, agent: AgentId, connection: ConnectionId) {
        let known = || self.cluster.state().agent(&agent)?.peer.pid.parse::<Upid>().ok();
        let Some(pid) = self.peers.watch(connection, &agent, known) else { return };
        cx.link(&pid);
        if let Some(previous) = self.observers.watch(cx, &agent, pid, connection) {
            self.peers.unwatch(previous, &agent);
        }
    }

    fn forget_agent(&mut self, agent: &AgentId, connection: ConnectionId) {
        self.observers.forget(agent, connection);
        self.peers.unwatch(connection, agent);
    }
}

/// Writes an audit log entry for a launch, if the framework has a principal.
fn audit_launch(message: &ToAgent, agent: &Upid) {
    let (framework, tasks) = match message {
        ToAgent::RunTask(run) => (&run.framework, std::slice::from_ref(&run.task)),
        ToAgent::RunTaskGroup(run) => (&run.framework, run.task_group.tasks.as_slice()),
        _ => return,
    };
    let (Some(principal), Some(id)) = (framework.principal.as_deref(), &framework.id) else { return };
    for task in tasks {
        let object = format!("task {} of framework {id} on {}", task.task_id, agent.address());
        info!(target: mesos_daemon::requests::AUDIT, call = "LAUNCH", object, principal, outcome = "begun", "scheduler call");
    }
}
