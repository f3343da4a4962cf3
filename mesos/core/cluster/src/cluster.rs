//! [`Cluster`], the entry point of the model.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use mesos_allocation::Output;
use mesos_api::v1::TaskState;
use mesos_api::v1::{AgentId, FrameworkId, MasterInfo, TaskId};
use stout::Time;

use crate::agents::agent::Agent;
use crate::agents::registration::Registration;
use crate::agents::removal::UnreachableTasks;
use crate::agents::transition::{RemovalQueue, Transition};
use crate::connection::{ConnectionId, Token};
use crate::counters::Counters;
use crate::effect::Effect;
use crate::frameworks::framework::Framework;
use crate::frameworks::owners::Owners;
use crate::input::{FromAgent, Input, Timer};
use crate::offers::overdue::OverdueCheck;
use crate::operations::replay::UnconfirmedDestroys;
use crate::operator::drain::Draining;
use crate::options::Options;
use crate::pending::{PendingAllocatorCall, PendingAuthorization, Write};
use crate::resource_limits::Claims;
use crate::snapshot::Snapshot;
use crate::step::Step;
use crate::support::ids::Ids;
use crate::tasks::task::Task;
use crate::volume_admission::Admissions;
use crate::volume_owners::ClaimIndex;

/// The master's state machine, which holds all of its state and makes all of its decisions.
///
/// The cost of an input depends on the data that it affects (a framework's offers, an agent's tasks), not on
/// the size of the cluster. The exception is a lost agent, which is reported to every connected framework.
#[derive(Debug)]
pub struct Cluster {
    pub(crate) options: Options,
    pub(crate) state: Snapshot,
    pub(crate) counters: Counters,
    pub(crate) ids: Ids,
    pub(crate) recovered: bool,
    /// The number of agents in the registry when this master was elected.
    pub(crate) agents_in_registry: usize,
    /// The framework for each connection. A driver's entry is kept while it is disconnected.
    pub(crate) schedulers: BTreeMap<ConnectionId, FrameworkId>,
    /// Connections whose subscription is awaiting authorization.
    pub(crate) subscribing: BTreeSet<ConnectionId>,
    /// The agent for each connection.
    pub(crate) agent_connections: BTreeMap<ConnectionId, AgentId>,
    /// Large resource amounts, tracked to keep resource sums within their limits.
    pub(crate) claims: Claims,
    /// Connections of agents that are being admitted.
    pub(crate) registering: BTreeSet<ConnectionId>,
    /// Agent transitions in progress.
    pub(crate) transitions: HashMap<AgentId, Transition>,
    pub(crate) removals: RemovalQueue,
    /// The tasks that agents had when they became unreachable.
    pub(crate) unreachable_tasks_by_agent: BTreeMap<AgentId, UnreachableTasks>,
    pub(crate) draining: Draining,
    pub(crate) overdue_check: OverdueCheck,
    /// The principal of the operator who has killed each task.
    pub(crate) operator_kills: BTreeMap<(FrameworkId, mesos_api::v1::TaskId), String>,
    pub(crate) authorizations: BTreeMap<Token, PendingAuthorization>,
    pub(crate) writes: BTreeMap<Token, Write>,
    pub(crate) allocator_calls: BTreeMap<Token, PendingAllocatorCall>,
    /// Operations whose framework has been unknown since the failover, as a map from UUID to agent.
    pub(crate) awaited_operations: BTreeMap<FrameworkId, BTreeMap<Vec<u8>, AgentId>>,
    /// Whether those frameworks still have time to resubscribe.
    pub(crate) awaits_frameworks: bool,
    pub(crate) volume_claims: ClaimIndex,
    pub(crate) volume_admissions: Admissions,
    pub(crate) unconfirmed_destroys: UnconfirmedDestroys,
    pub(crate) hostname_exemptions: BTreeMap<AgentId, mesos_api::ext::v1::HostnameExemption>,
    pub(crate) owners: Owners,
    pub(crate) observes_reported_tasks: bool,
}

impl Cluster {
    /// Creates a cluster that has not yet recovered its registry.
    #[must_use]
    pub fn new(options: Options) -> Self {
        Self {
            state: Snapshot::new(&options),
            counters: Counters::default(),
            ids: Ids::new(options.master_info.id.clone(), options.seed),
            recovered: false,
            agents_in_registry: 0,
            schedulers: BTreeMap::new(),
            subscribing: BTreeSet::new(),
            agent_connections: BTreeMap::new(),
            claims: Claims::default(),
            registering: BTreeSet::new(),
            transitions: HashMap::new(),
            removals: RemovalQueue::new(options.agent_removal_rate),
            unreachable_tasks_by_agent: BTreeMap::new(),
            draining: Draining::default(),
            overdue_check: OverdueCheck::default(),
            operator_kills: BTreeMap::new(),
            authorizations: BTreeMap::new(),
            writes: BTreeMap::new(),
            allocator_calls: BTreeMap::new(),
            awaited_operations: BTreeMap::new(),
            awaits_frameworks: true,
            volume_claims: ClaimIndex::default(),
            volume_admissions: Admissions::default(),
            unconfirmed_destroys: UnconfirmedDestroys::default(),
            hostname_exemptions: BTreeMap::new(),
            owners: Owners::default(),
            observes_reported_tasks: true,
            options,
        }
    }

    /// Sets whether each task that a reregistering agent reports causes an [`Observation`](crate::Observation), as it
    /// does by default. A master without subscribers has no use for them.
    pub fn observe_reported_tasks(&mut self, is_wanted: bool) {
        self.observes_reported_tasks = is_wanted;
    }

    /// Applies an input and appends the resulting effects to `out`, in order.
    ///
    /// No input from a scheduler, an agent or an operator can make this fail. Invalid input is dropped,
    /// counted and, where useful, logged.
    pub fn apply(&mut self, input: Input, now: Time, out: &mut Vec<Effect>) {
        let mut step = Step::new(now, out);
        let cx = &mut step;
        if !self.recovered && !matches!(input, Input::Recovered(_)) {
            self.drop_message();
            return;
        }
        match input {
            Input::Recovered(registry) => self.recover(*registry, cx),
            Input::Subscribe(subscribe) => self.subscribe(subscribe, cx),
            Input::Call { from, call } => self.call(from, *call, cx),
            Input::UpdateFramework { from, request, update } => {
                self.request_framework_update(from, Some(request), update, cx)
            }
            Input::DeactivateFramework { from, framework } => {
                self.deactivate_by_message(from, &framework, cx);
            }
            Input::SchedulerDisconnected(connection) => self.scheduler_disconnected(connection, cx),
            Input::RegisterAgent { peer, principal, message, announcement } => {
                self.register_agent(Registration { peer, principal, message, announcement }, cx);
            }
            Input::ReregisterAgent { peer, principal, report } => {
                self.reregister_agent(peer, principal, report, cx);
            }
            Input::Agent { from, message } => self.agent_message(from, *message, cx),
            Input::AgentDisconnected(connection) => self.agent_disconnected(connection, cx),
            Input::PingsTimedOut(agent) => self.pings_timed_out(agent, cx),
            Input::PongReceived(agent) => self.pong_received(&agent),
            Input::Authorized { token, allowed } => self.authorized(token, &allowed, cx),
            Input::RegistryDone { token, result } => self.registry_done(token, result, cx),
            Input::Allocation(output) => self.allocation(output, cx),
            Input::Due(timer) => self.due(timer, cx),
            Input::Operator { request, subject, action } => self.operator(request, subject, action, cx),
        }
        self.release_subscriptions(cx);
        self.advance_drains(cx);
        self.store_unconfirmed_destroys(None, cx);
    }

    /// Counts a message that was dropped because it arrived before recovery.
    pub fn drop_message(&mut self) {
        self.counters.dropped_messages += 1;
    }

    /// Returns a copy-on-write snapshot of the current state.
    #[must_use]
    pub fn snapshot(&self) -> Arc<Snapshot> {
        Arc::new(self.state.clone())
    }

    /// Returns a reference to the current state.
    #[must_use]
    pub fn state(&self) -> &Snapshot {
        &self.state
    }

    /// Returns the counters.
    #[must_use]
    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// Returns the changes in each framework's task counts since the previous call.
    pub fn take_task_deltas(&mut self) -> BTreeMap<FrameworkId, BTreeMap<TaskState, i64>> {
        std::mem::take(&mut self.counters.task_deltas)
    }

    /// Returns the framework that a scheduler connection belongs to.
    #[must_use]
    pub fn framework_of(&self, connection: ConnectionId) -> Option<&FrameworkId> {
        self.schedulers.get(&connection)
    }

    /// Returns whether a new agent on this connection is waiting for the authorizer or the registrar.
    #[must_use]
    pub fn is_registering(&self, connection: ConnectionId) -> bool {
        self.registering.contains(&connection)
    }

    /// Returns the configuration.
    #[must_use]
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// Returns whether the registry has been recovered.
    #[must_use]
    pub fn is_recovered(&self) -> bool {
        self.recovered
    }

    pub(crate) fn master_info(&self) -> Box<MasterInfo> {
        Box::new(self.options.master_info.clone())
    }

    pub(crate) fn framework(&self, id: &FrameworkId) -> Option<&Framework> {
        self.state.frameworks.get(id).map(|framework| &**framework)
    }

    pub(crate) fn framework_mut(&mut self, id: &FrameworkId) -> Option<&mut Framework> {
        self.state.frameworks.get_mut(id).map(Arc::make_mut)
    }

    pub(crate) fn agent(&self, id: &AgentId) -> Option<&Agent> {
        self.state.agents.get(id).map(|agent| &**agent)
    }

    pub(crate) fn agent_mut(&mut self, id: &AgentId) -> Option<&mut Agent> {
        self.draining.touch(id);
        self.state.agents.get_mut(id).map(Arc::make_mut)
    }

    pub(crate) fn task(&self, framework: &FrameworkId, task: &TaskId) -> Option<&Arc<Task>> {
        self.framework(framework)?.tasks.get(task)
    }

    pub(crate) fn task_mut(&mut self, framework: &FrameworkId, task: &TaskId) -> Option<&mut Task> {
        self.framework_mut(framework)?.tasks.get_mut(task).map(Arc::make_mut)
    }

    /// Returns an agent's connection, if the agent is connected.
    pub(crate) fn connected_agent(&self, id: &AgentId) -> Option<ConnectionId> {
        self.agent(id).filter(|agent| agent.is_connected()).map(|agent| agent.peer.connection)
    }

    /// Returns the connection to a framework's scheduler, if it is connected.
    pub(crate) fn connected_framework(&self, id: &FrameworkId) -> Option<ConnectionId> {
        self.framework(id).and_then(Framework::connection)
    }

    fn agent_message(&mut self, from: ConnectionId, message: FromAgent, cx: &mut Step<'_>) {
        match message {
            FromAgent::Unregister(message) => self.unregister_agent(from, &message, cx),
            FromAgent::Update(message) => self.update_agent(from, message, cx),
            FromAgent::StatusUpdate(message) => self.status_update(from, message, cx),
            FromAgent::ExecutorMessage(message) => self.executor_message(from, message, cx),
            FromAgent::ExecutorExited(message) => self.executor_exited(from, message, cx),
            FromAgent::OperationUpdate(message) => self.operation_update(from, message, cx),
            FromAgent::ClaimVolumes(message) => self.claim_volumes(from, message, cx),
            FromAgent::AdmitVolume(message) => self.admit_volume(from, message, cx),
            FromAgent::Conditions(message) => self.update_conditions(from, message, cx),
        }
    }

    fn allocation(&mut self, output: Output, cx: &mut Step<'_>) {
        match output {
            Output::Offers { framework, offers } => self.offer(&framework, offers, cx),
            Output::Rescind { framework, agents } => self.rescind_overdue_offers(&framework, &agents, cx),
            Output::InverseOffers { framework, agents } => self.inverse_offer(&framework, agents, cx),
            Output::Available { token, result } => {
                self.handle_allocator_response(Token(token), result.map_err(|error| error.to_string()), cx);
            }
            // The master actor requests these and handles the response itself.
            Output::InverseOfferStatuses { .. } => {}
        }
    }

    fn due(&mut self, timer: Timer, cx: &mut Step<'_>) {
        match timer {
            Timer::OfferExpired(offer) => self.offer_expired(&offer, cx),
            Timer::OverdueOffers => self.check_overdue_offers(cx),
            Timer::FrameworkFailover { framework, epoch } => self.failover_expired(&framework, epoch, cx),
            Timer::DisconnectedDriver { framework, epoch } => {
                self.send_disconnected_error(framework, epoch, cx)
            }
            Timer::AgentReregistration { agent, epoch } => self.reregistration_expired(agent, epoch, cx),
            Timer::RecoveredAgents => self.recovered_agents_expired(cx),
            Timer::UnknownAgents => self.state.may_lack_agents = false,
            Timer::RemovalPermit => self.removal_permit(cx),
            Timer::RegistryGc => self.registry_gc(cx),
            Timer::Reconcile(reconciliation) => self.reconcile_batch(reconciliation, cx),
        }
    }
}
