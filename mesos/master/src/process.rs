//! The actor that wraps the cluster model.

use std::sync::Arc;

use libprocess::Logging;
use libprocess::http::Client;
use libprocess::{Context, Future, Process, Promise, Upid};
use mesos_access::Subject;
use mesos_auth::Authorizer;
use mesos_cluster::{Cluster, ConnectionId, Input, OperatorAction, OperatorError, Registry, RequestId};
use mesos_coordination::Election;
use mesos_daemon::files::Files;
use mesos_daemon::history::History;
use tracing::info;

use crate::allocation::Allocation;
use crate::clients::Clients;
use crate::endpoints::drain_lock::DrainLock;
use crate::metrics::{HISTORY_METRICS, Metrics};
use crate::observers::Observers;
use crate::peers::Peers;
use crate::reachability::Reachability;
use crate::registry_writer::RegistryWriter;
use crate::replies::Replies;
use crate::reregistration::Decoders;
use crate::steps::Steps;
use crate::subscribers::Subscribers;
use crate::throttle::Throttle;
use crate::view::{Identity, View};
use crate::views::Views;

/// The process ID of the master actor.
pub(crate) const MASTER_ID: &str = "master";

/// The master actor. It owns the cluster model, feeds it inputs and performs its effects.
pub(crate) struct MasterProcess {
    pub(crate) identity: Arc<Identity>,
    pub(crate) cluster: Cluster,
    pub(crate) peers: Peers,
    pub(crate) reachability: Reachability,
    pub(crate) clients: Clients,
    pub(crate) throttle: Throttle,
    pub(crate) subscribers: Subscribers,
    pub(crate) observers: Observers,
    pub(crate) allocation: Allocation,
    /// The actors that decode agents' reregistration messages.
    pub(crate) decoders: Decoders,
    pub(crate) election: Election,
    pub(crate) registry: RegistryWriter,
    pub(crate) authorizer: Arc<dyn Authorizer>,
    pub(crate) files: Files,
    pub(crate) logging: Logging,
    /// The HTTP client for requests proxied to agents.
    pub(crate) client: Client,
    pub(crate) drain_lock: DrainLock,
    pub(crate) feature_inference: crate::feature_inference::FeatureInference,
    pub(crate) metrics: Metrics,
    /// The metrics history. Set once the master has started.
    pub(crate) history: Option<History>,
    /// The operator requests in flight.
    pub(crate) requests: Replies<Result<(), OperatorError>>,
    pub(crate) stream_bytes_max: usize,
    pub(crate) views: Views,
    pub(crate) steps: Steps,
    /// Completed when the master terminates.
    pub(crate) terminated: Option<Promise<()>>,
}

impl Process for MasterProcess {
    const ID_PREFIX: &'static str = MASTER_ID;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        // Contend first, so that a standalone master is the leader before the first request arrives.
        self.contend(cx);
        crate::v0::install(cx);
        crate::routes::install(cx, self.identity.flags.access.oidc_issuer.is_some());
        self.watch_unreachable_senders(cx);
        self.allocation.start(cx, &self.identity.flags);
        self.decoders = Decoders::start(cx.node());
        self.metrics.start(cx, &self.identity.flags);
        self.subscribers.start(cx, self.stream_bytes_max);
        self.history = Some(History::start(cx.node(), HISTORY_METRICS));
        info!(id = %self.identity.info.id, pid = %cx.upid(), "master started");
    }

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        self.clients.forget(pid);
        self.throttle.forget(pid);
        self.reachability.forget(pid);
        let Some(connection) = self.peers.find(pid) else { return };
        // The model determines whether the peer was a scheduler, an agent or neither.
        self.step(cx, Input::SchedulerDisconnected(connection));
        self.step(cx, Input::AgentDisconnected(connection));
        self.notify_observers(connection);
        self.peers.exited(connection, |it| self.cluster.is_registering(it));
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.observers.terminate();
        self.allocation.terminate_whitelist();
        self.decoders.terminate();
        self.identity.renderer.terminate();
        self.subscribers.terminate();
        self.registry.terminate();
        if let Some(history) = &self.history {
            history.stop();
        }
        if let Some(terminated) = self.terminated.take() {
            if self.steps.is_running() {
                terminated.fail("failed while processing an event; see the log for details");
            } else {
                terminated.set(());
            }
        }
    }
}

impl MasterProcess {
    /// Applies an input to the model and performs the resulting effects.
    ///
    /// If an effect completes synchronously, the input that it produces is queued and applied afterward.
    pub(crate) fn step(&mut self, cx: &mut Context<Self>, input: Input) {
        let Some(mut effects) = self.steps.begin(input) else { return };
        while let Some(input) = self.steps.next_input() {
            self.views.invalidate();
            self.metrics.frameworks.record_input(&self.cluster, &input);
            self.cluster.observe_reported_tasks(self.subscribers.is_any_open());
            self.cluster.apply(input, cx.now(), &mut effects);
            for effect in effects.drain(..) {
                self.metrics.frameworks.record_effect(&self.cluster, &effect);
                self.perform(cx, effect);
            }
        }
        self.steps.end(effects);
        self.peers.forget_released(|it| self.cluster.is_registering(it));
        self.metrics.count(self.cluster.counters());
        self.metrics.frameworks.record_tasks(&mut self.cluster);
    }

    /// Returns the current view, creating it if necessary.
    pub(crate) fn view(&mut self) -> Arc<View> {
        self.views.current(&self.identity, &self.cluster)
    }

    /// Submits an operator action to the model.
    pub(crate) fn operate(
        &mut self,
        cx: &mut Context<Self>,
        subject: Subject,
        action: OperatorAction,
    ) -> Future<Result<(), OperatorError>> {
        self.request(cx, |request| Input::Operator { request, subject, action })
    }

    /// Applies an input to which the model replies.
    pub(crate) fn request(
        &mut self,
        cx: &mut Context<Self>,
        input: impl FnOnce(RequestId) -> Input,
    ) -> Future<Result<(), OperatorError>> {
        if !self.cluster.is_recovered() {
            return Future::ready(Err(OperatorError::Unavailable(NOT_RECOVERED.to_owned())));
        }
        let (token, reply) = self.requests.add();
        self.step(cx, input(RequestId(token)));
        reply
    }

    /// Terminates the master and reports `reason` to its owner.
    pub(crate) fn exit(&mut self, cx: &mut Context<Self>, reason: String) {
        if let Some(terminated) = self.terminated.take() {
            terminated.fail(reason.clone());
        }
        cx.fail(reason);
    }

    pub(crate) fn recovered(&mut self, cx: &mut Context<Self>, registry: Registry) {
        self.views.set_elected_time(cx.now());
        info!("recovered the registry; serving as the leading master");
        self.step(cx, Input::Recovered(Box::new(registry)));
    }

    /// Notifies the observers of a connection whether their agent is still connected.
    fn notify_observers(&self, connection: ConnectionId) {
        for agent in self.peers.watched(connection) {
            let Some(observer) = self.observers.get(agent) else { continue };
            let connected = self.cluster.state().agent(agent).is_some_and(|agent| agent.is_connected());
            observer.tell(move |observer, _cx| observer.link_broke(connected));
        }
    }
}

/// The error for requests that arrive before recovery completes.
pub(crate) const NOT_RECOVERED: &str = "Master has not finished recovery";
