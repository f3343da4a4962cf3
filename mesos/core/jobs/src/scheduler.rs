//! The leader's state machine: events in, a log entry and effects out.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::time::Duration;

use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{self};
use mesos_api::v1::{
    AgentId, Filters, FrameworkId, FrameworkInfo, InverseOffer, Offer, OfferId, TaskId, TaskState, TaskStatus,
};
use stout::Time;

use crate::fit::is_imminent;
use crate::instance::{Key, Task};
use crate::job::{Goal, Job};
use crate::placement::Offers;
use crate::spec::Kind;
use crate::state::{Entry, Record, State};
use crate::subscription::Subscription;
use crate::update::is_live;

const RECONCILIATION_INTERVAL: Duration = Duration::from_secs(60);
/// Tasks keep running this long without any server.
const FAILOVER_TIMEOUT: Duration = Duration::from_hours(365 * 24);
const INVERSE_OFFER_FILTER: Filters = Filters { refuse_seconds: Some(60.0) };

/// An event of the connection to the master.
#[derive(Clone, Debug)]
pub enum Event {
    /// The master accepted the subscription.
    Subscribed(FrameworkId),
    /// The connection is down, and reconnects by itself.
    Disconnected(String),
    /// A call may have been lost.
    CallFailed(String),
    /// The master rejected or ended the subscription.
    Error(String),
    /// Resources are offered.
    Offers(Vec<Offer>),
    /// An offer is withdrawn.
    Rescinded(OfferId),
    /// Agents are scheduled for maintenance.
    InverseOffers(Vec<InverseOffer>),
    /// A task's status.
    Update(Box<TaskStatus>),
}

/// An action for the caller of [`Scheduler::advance`].
#[derive(Clone, Debug)]
pub enum Effect {
    /// Replace the connection to the master.
    Connect(Box<FrameworkInfo>),
    /// Send a call on it.
    Call(Box<Call>),
    /// Log a message.
    Log(String),
}

/// The result of [`Scheduler::advance`].
#[derive(Debug)]
pub struct Output {
    /// Append this before any effect. It is never empty if there are effects, so a deposed leader cannot act.
    pub entry: Entry,
    /// The effects, in order.
    pub effects: Vec<Effect>,
    /// When to advance again if nothing happens.
    pub due: Time,
}

/// Collects effects, and the earliest time that a decision is waiting for.
#[derive(Debug, Default)]
pub(crate) struct Step {
    pub(crate) now: Time,
    pub(crate) due: Time,
    pub(crate) is_subscribed: bool,
    effects: Vec<Effect>,
}

impl Step {
    /// Returns whether a time has come, and otherwise requests a step at that time.
    pub(crate) fn has_reached(&mut self, time: Time) -> bool {
        if time > self.now {
            self.due = self.due.min(time);
        }
        time <= self.now
    }

    pub(crate) fn call(&mut self, call: Call) {
        self.effects.push(Effect::Call(Box::new(call)));
    }

    pub(crate) fn kill(&mut self, task_id: TaskId, agent_id: Option<AgentId>) {
        self.call(Call::kill(call::Kill { task_id, agent_id, kill_policy: None }));
    }

    pub(crate) fn log(&mut self, message: String) {
        self.effects.push(Effect::Log(message));
    }
}

/// Decides which tasks to start and stop. It subscribes when the first job exists.
#[derive(Debug)]
pub struct Scheduler {
    pub(crate) state: State,
    pub(crate) framework: FrameworkInfo,
    pub(crate) subscription: Subscription,
    offers: Vec<Offer>,
    known_agents: BTreeSet<AgentId>,
    reconcile_at: Time,
    step: Step,
}

impl Scheduler {
    /// Takes over a replayed state. `framework` provides the name, user, principal and URL.
    pub fn new(mut state: State, mut framework: FrameworkInfo, now: Time) -> Self {
        use capability::Type::{
            GpuResources, MultiRole, PartitionAware, ReservationRefinement, TaskKillingState,
        };
        let capabilities = [GpuResources, MultiRole, PartitionAware, ReservationRefinement, TaskKillingState];
        framework.capabilities = capabilities.map(|it| Capability { r#type: Some(it.into()) }).into();
        (framework.checkpoint, framework.failover_timeout) =
            (Some(true), Some(FAILOVER_TIMEOUT.as_secs_f64()));
        for job in state.jobs.values_mut() {
            (job.due, job.progress) = (now, (0, now));
            job.instances.values_mut().flat_map(|it| &mut it.tasks).for_each(|task| task.since = now);
        }
        Self {
            state,
            framework,
            subscription: Subscription::default(),
            offers: Vec::new(),
            known_agents: BTreeSet::new(),
            reconcile_at: now,
            step: Step::default(),
        }
    }

    /// Records an event. Its effects come from the next [`advance`](Self::advance).
    pub fn handle(&mut self, event: Event, now: Time) {
        match event {
            Event::Subscribed(id) => {
                self.step.log(format!("subscribed as framework {id}"));
                (self.state.identity.framework_id, self.reconcile_at) = (Some(id.value), now);
                self.offers.clear();
                self.known_agents.clear();
                self.subscription.subscribed();
                for job in self.state.jobs.values_mut() {
                    job.due = now;
                    job.instances
                        .values_mut()
                        .flat_map(|it| &mut it.pending_since)
                        .for_each(|since| *since = now);
                }
            }
            Event::Disconnected(error) => self.subscription.disconnected(error),
            Event::CallFailed(error) => self.subscription.close(error, now),
            Event::Error(error) if error.contains("has been removed") => self.lose_framework(error, now),
            Event::Error(error) => self.subscription.rejected(error, now),
            Event::Offers(offers) => self.offers.extend(offers),
            Event::Rescinded(id) => self.offers.retain(|offer| offer.id != id),
            Event::InverseOffers(offers) => offers.into_iter().for_each(|offer| self.evict(offer, now)),
            Event::Update(status) => self.update(*status, now),
        }
    }

    fn update(&mut self, status: TaskStatus, now: Time) {
        let job = Key::of(&status).and_then(|(name, key)| Some((self.state.jobs.get_mut(name)?, key)));
        if !job.is_some_and(|(job, key)| job.update(key, &status, now)) && is_live(&status) {
            self.step.kill(status.task_id.clone(), status.agent_id.clone());
        }
        if let TaskStatus { task_id, agent_id: Some(agent_id), uuid: Some(uuid), .. } = status {
            let acknowledge = call::Acknowledge { agent_id, task_id, uuid };
            self.step.call(Call::acknowledge(acknowledge));
        }
    }

    /// Starts again as a new framework after a teardown, which has killed all tasks.
    fn lose_framework(&mut self, error: String, now: Time) {
        let lost = TaskStatus {
            state: TaskState::TaskLost.into(),
            message: Some(error.clone()),
            ..TaskStatus::default()
        };
        for id in Vec::from_iter(self.state.jobs.values().flat_map(Job::tasks).map(|task| task.id.clone())) {
            self.update(TaskStatus { task_id: id.into(), ..lost.clone() }, now);
        }
        self.state.identity.framework_id = None;
        self.subscription.close(error, now);
    }

    /// Moves services off an agent shortly before its maintenance, unless their volumes are there.
    fn evict(&mut self, offer: InverseOffer, now: Time) {
        let inverse_offer_ids = vec![offer.id];
        let accept_inverse_offers =
            call::AcceptInverseOffers { inverse_offer_ids, filters: Some(INVERSE_OFFER_FILTER) };
        self.step.call(Call::accept_inverse_offers(accept_inverse_offers));
        let Some(agent) = offer.agent_id.filter(|_| is_imminent(&offer.unavailability, now)) else { return };
        for job in self.state.jobs.values_mut().filter(|job| job.spec().kind == Kind::Service) {
            for instance in job.instances.values_mut() {
                for task in
                    instance.tasks.iter_mut().filter(|it| it.agent == agent.value && it.volumes.is_empty())
                {
                    (task.is_evicted, instance.is_changed, job.due) = (true, true, now);
                }
            }
        }
    }

    /// Makes all decisions that are due. Its cost is proportional to the affected jobs, so batch the events.
    pub fn advance(&mut self, now: Time) -> Output {
        let (mut step, mut entry) = (Step { now, due: Time::MAX, ..take(&mut self.step) }, Entry::default());
        self.connect(&mut step);
        step.is_subscribed = self.subscription.is_up;
        self.reconcile(&mut step);
        self.known_agents.extend(self.offers.iter().map(|offer| offer.agent_id.clone()));
        let offers = take(&mut self.offers).into_iter().filter(|_| step.is_subscribed);
        let mut offers = Offers::new(offers, self.known_agents.len(), self.framework.principal.clone(), now);
        let mut due = step.due;
        self.state.jobs.retain(|name, job| {
            if job.due <= now || !job.demand.is_empty() && !offers.is_empty() {
                step.due = Time::MAX;
                job.advance(&mut step);
                job.place(&mut offers, &mut self.state.identity.launches, &mut step);
                job.due = step.due;
                entry.add_changes(name, job);
            }
            due = due.min(job.due);
            let is_removed = job.header.goal == Goal::Remove && job.tasks().next().is_none();
            entry.0.extend(is_removed.then(|| Record::Removed(name.clone())));
            !is_removed
        });
        let mut demand = BTreeMap::new();
        for (role, since) in self.state.jobs.values().flat_map(|job| &job.demand) {
            demand.entry(role).and_modify(|latest: &mut Time| *latest = *since.max(latest)).or_insert(*since);
        }
        self.subscription.announce(&demand, &mut step);
        offers.respond(&mut step);
        if !entry.is_empty() || !step.effects.is_empty() {
            entry.0.push(Record::Identity(self.state.identity.clone()));
        }
        Output { entry, effects: step.effects, due }
    }

    /// Returns an entry that replaces all entries up to that of the latest [`advance`](Self::advance).
    pub fn snapshot(&self) -> Entry {
        self.state.snapshot()
    }

    fn connect(&mut self, step: &mut Step) {
        let versions = self.state.jobs.values().flat_map(|job| job.header.versions_in_use());
        if let Some(roles) = self.subscription.next_request(&versions.map(|it| &it.spec.role).collect(), step)
        {
            let id = self.state.identity.framework_id.clone().map(Into::into);
            step.effects.push(Effect::Connect(Box::new(FrameworkInfo {
                id,
                roles,
                ..self.framework.clone()
            })));
        }
    }

    /// Asks for the known tasks, to find lost ones, and for all tasks, to find those that were given up.
    fn reconcile(&mut self, step: &mut Step) {
        if !step.is_subscribed || !step.has_reached(self.reconcile_at) {
            return;
        }
        self.reconcile_at = step.now + RECONCILIATION_INTERVAL;
        step.due = step.due.min(self.reconcile_at);
        let named = |task: &Task| call::reconcile::Task {
            task_id: task.id.as_str().into(),
            agent_id: Some(task.agent.as_str().into()),
        };
        for tasks in [self.state.jobs.values().flat_map(Job::tasks).map(named).collect(), Vec::new()] {
            step.call(Call::reconcile(call::Reconcile { tasks }));
        }
    }
}
