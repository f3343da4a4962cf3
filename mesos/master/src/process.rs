//! The actor around the model.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

use libprocess::Logging;
use libprocess::http::Client;
use libprocess::{Context, Future, Pid, Process, Promise, Upid};
use mesos_access::Subject;
use mesos_allocator::{Allocator, Output};
use mesos_api::v1::{AgentId, MasterInfo};
use mesos_auth::Authorizer;
use mesos_cluster::{
    Cluster, ConnectionId, Effect, Input, OperatorAction, OperatorError, Registry, RequestId,
};
use mesos_daemon::files::Files;
use mesos_daemon::history::History;
use mesos_registrar::Registrar;
use stout::Time;
use tracing::info;

use crate::clients::Clients;
use crate::components::StartAllocator;
use crate::election::Election;
use crate::maintenance::Statuses;
use crate::metrics::{Metrics, REMEMBERED};
use crate::observer::{Observer, Pinging};
use crate::peers::Peers;
use crate::reports::Readers;
use crate::subscribers::Subscribers;
use crate::throttle::Throttle;
use crate::view::{Identity, View};
use crate::whitelist::Whitelist;

/// The id of the master's process on its node.
pub(crate) const MASTER_ID: &str = "master";

/// For so many effects there is room from one step to the next.
const EFFECTS_KEPT: usize = 256;

/// The master's process: it holds the model, tells it what happens, and does what it says.
pub(crate) struct MasterProcess {
    pub(crate) identity: Arc<Identity>,
    pub(crate) cluster: Cluster,
    pub(crate) peers: Peers,
    pub(crate) clients: Clients,
    pub(crate) throttle: Throttle,
    pub(crate) subscribers: Subscribers,
    /// Who pings each agent, and over which of our connections.
    pub(crate) observers: HashMap<AgentId, Watched>,
    pub(crate) pinging: Pinging,
    pub(crate) allocator: AllocatorSlot,
    /// They read what agents say when they come back.
    pub(crate) readers: Readers,
    /// Reads the whitelist, if there is one.
    pub(crate) whitelist: Option<Pid<Whitelist>>,
    pub(crate) election: Election,
    /// The master that leads, as far as is known.
    pub(crate) leader: Option<Arc<MasterInfo>>,
    pub(crate) registrar: Registrar,
    pub(crate) authorizer: Arc<dyn Authorizer>,
    pub(crate) files: Files,
    pub(crate) logging: Logging,
    /// For what is read of agents.
    pub(crate) client: Client,
    pub(crate) metrics: Metrics,
    /// How the metrics were; there once the master has started.
    pub(crate) history: Option<History>,
    /// Operators that wait for the end of what they asked for.
    pub(crate) requests: HashMap<RequestId, Promise<Result<(), OperatorError>>>,
    /// Who waits for the allocator to tell what frameworks answered to inverse offers.
    pub(crate) status_requests: HashMap<u64, Promise<Statuses>>,
    pub(crate) next_request: u64,
    pub(crate) elected_time: Option<Time>,
    pub(crate) stream_bytes_max: usize,
    /// What readers get, until the next change.
    pub(crate) view: Option<Arc<View>>,
    /// The number of the last one.
    pub(crate) view_version: u64,
    /// What happened while effects were performed.
    pub(crate) happened: VecDeque<Input>,
    /// Empty between steps, which share its memory.
    pub(crate) effects: Vec<Effect>,
    pub(crate) stepping: bool,
    /// For whoever waits for the end.
    pub(crate) ended: Option<Promise<()>>,
}

/// The allocator, which is started by the process that it answers to.
pub(crate) enum AllocatorSlot {
    /// With its seed.
    Waiting(StartAllocator, u64),
    Started(Arc<dyn Allocator>),
    /// For the moment in which it is started.
    Empty,
}

/// An agent that is watched.
pub(crate) struct Watched {
    pub(crate) observer: Pid<Observer>,
    pub(crate) connection: ConnectionId,
}

impl Process for MasterProcess {
    const ID_PREFIX: &'static str = MASTER_ID;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        // First, so that a master that is alone leads before anybody asks.
        self.contend(cx);
        crate::v0::install(cx);
        crate::routes::install(cx);
        self.start_allocator(cx);
        self.readers = Readers::start(cx.node());
        self.metrics.start(cx);
        self.subscribers.start(cx, self.stream_bytes_max);
        self.history = Some(History::start(cx.node(), REMEMBERED));
        info!(id = %self.identity.info.id, pid = %cx.upid(), "the master started");
    }

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        self.clients.forget(pid);
        self.throttle.forget(pid);
        let Some(connection) = self.peers.find(pid) else { return };
        // The model knows which of the two it is, if any.
        self.step(cx, Input::SchedulerDisconnected(connection));
        self.step(cx, Input::AgentDisconnected(connection));
        self.tell_observers(connection);
        self.peers.exited(connection, |it| self.cluster.is_registering(it));
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        // In an order that does not depend on the hash, so that a simulation takes the same course each time.
        let mut observers: Vec<_> = self.observers.iter().collect();
        observers.sort_unstable_by_key(|(agent, _)| *agent);
        for (_, watched) in observers {
            watched.observer.terminate();
        }
        if let Some(whitelist) = &self.whitelist {
            whitelist.terminate();
        }
        self.readers.terminate();
        self.identity.scribe.terminate();
        self.subscribers.terminate();
        self.registrar.terminate();
        if let Some(history) = &self.history {
            history.stop();
        }
        if let Some(ended) = self.ended.take() {
            if self.stepping {
                ended.fail("it failed in the middle of a step: the log says where");
            } else {
                ended.set(());
            }
        }
    }
}

impl MasterProcess {
    /// Tells the model what happened and does what it says.
    ///
    /// What happens meanwhile, because an effect had its result at once, comes after.
    pub(crate) fn step(&mut self, cx: &mut Context<Self>, input: Input) {
        self.happened.push_back(input);
        if std::mem::replace(&mut self.stepping, true) {
            return;
        }
        let mut effects = std::mem::take(&mut self.effects);
        while let Some(input) = self.happened.pop_front() {
            self.view = None;
            self.cluster.apply(input, cx.now(), &mut effects);
            for effect in effects.drain(..) {
                self.perform(cx, effect);
            }
        }
        effects.shrink_to(EFFECTS_KEPT);
        self.effects = effects;
        self.stepping = false;
        self.peers.forget_released(|it| self.cluster.is_registering(it));
        self.metrics.count(self.cluster.counters());
    }

    fn start_allocator(&mut self, cx: &Context<Self>) {
        if let AllocatorSlot::Waiting(start, seed) =
            std::mem::replace(&mut self.allocator, AllocatorSlot::Empty)
        {
            let master = cx.pid();
            let sink = Box::new(move |output| {
                master.tell(move |master: &mut Self, cx| master.handle_allocator_output(cx, output));
            });
            let options = self.identity.flags.allocation(seed);
            let allocator = start(cx.node(), options, sink);
            if let Some(path) = &self.identity.flags.whitelist {
                let whitelist = Whitelist::new(path.clone(), Arc::clone(&allocator));
                self.whitelist = Some(cx.node().spawn(whitelist));
            }
            self.allocator = AllocatorSlot::Started(allocator);
        }
    }

    /// Passes offers and the allocator's other decisions to the model, and replies to their requesters.
    fn handle_allocator_output(&mut self, cx: &mut Context<Self>, output: Output) {
        match output {
            Output::InverseOfferStatuses { token, statuses } => {
                self.inverse_offer_statuses_received(token, statuses)
            }
            decision => self.step(cx, Input::Allocation(decision)),
        }
    }

    /// What there is now.
    pub(crate) fn view(&mut self) -> Arc<View> {
        let view = self.view.take().unwrap_or_else(|| {
            self.view_version += 1;
            let (identity, snapshot) = (Arc::clone(&self.identity), self.cluster.snapshot());
            let (leader, version) = (self.leader.clone(), self.view_version);
            Arc::new(View::new(identity, version, leader, self.elected_time, snapshot))
        });
        self.view = Some(Arc::clone(&view));
        view
    }

    /// Has the model carry out what an operator asks for.
    pub(crate) fn operate(
        &mut self,
        cx: &mut Context<Self>,
        subject: Subject,
        action: OperatorAction,
    ) -> Future<Result<(), OperatorError>> {
        if !self.cluster.is_recovered() {
            return Future::ready(Err(OperatorError::Unavailable(NOT_RECOVERED.to_owned())));
        }
        let request = RequestId(self.next_request);
        self.next_request += 1;
        let promise = Promise::new();
        let future = promise.future();
        self.requests.insert(request, promise);
        self.step(cx, Input::Operator { request, subject, action });
        future
    }

    /// Ends the master, and tells its owner why.
    pub(crate) fn exit(&mut self, cx: &mut Context<Self>, reason: String) {
        if let Some(ended) = self.ended.take() {
            ended.fail(reason.clone());
        }
        cx.fail(reason);
    }

    pub(crate) fn recovered(&mut self, cx: &mut Context<Self>, registry: Registry) {
        self.elected_time = Some(cx.now());
        info!("the registry is recovered; this master leads");
        self.step(cx, Input::Recovered(Box::new(registry)));
    }

    /// Tells the observers of a connection whether their agent is still connected.
    fn tell_observers(&self, connection: ConnectionId) {
        for agent in self.peers.watched(connection) {
            let Some(watched) = self.observers.get(agent) else { continue };
            let connected = self.cluster.state().agent(agent).is_some_and(|agent| agent.is_connected());
            watched.observer.tell(move |observer, _cx| observer.set_connected(connected));
        }
    }
}

/// What everybody is told who asks too early.
pub(crate) const NOT_RECOVERED: &str = "Master has not finished recovery";
