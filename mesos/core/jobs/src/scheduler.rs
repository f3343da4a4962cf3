//! The leader's state machine: events in, a log entry and effects out.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::time::Duration;

use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{
    AgentId, ExecutorId, Filters, FrameworkId, FrameworkInfo, InverseOffer, Offer, OfferId, TaskState,
    TaskStatus,
};
use mesos_job_api::Change;
use mesos_job_api::spec::Spec;
use stout::Time;

use crate::adoption::Found;
use crate::agenda::Agenda;
use crate::amounts::Amounts;
use crate::awaited::{Awaited, Hold};
use crate::discovery::Discovery;
use crate::duplicate_volumes::Watch;
use crate::files::Encoded;
use crate::inventory::{ClusterView, Inventory, InventoryError, Scope};
use crate::job::Job;
use crate::launch_outages::LaunchOutages;
use crate::offers::{Offers, is_imminent};
use crate::preliminary::{self, Preliminary};
use crate::purged::Purged;
use crate::quota::Charge;
use crate::reconciliation::Reconciliation;
use crate::recovery::Verification;
use crate::returning::ReturningTasks;
use crate::room::HeldRoom;
use crate::run::time_of;
use crate::state::{Entry, Identity, Record, State};
use crate::step::Step;
use crate::stranded::Stranded;
use crate::subscription::Subscription;
use crate::task::{Presence, TaskName};
use crate::update::Verdict;

/// Tasks keep running this long without any server.
const FAILOVER_TIMEOUT: Duration = Duration::from_hours(365 * 24);
const INVERSE_OFFER_FILTER: Filters = Filters { refuse_seconds: Some(60.0) };
/// How long a failover of the master may take before the states of the jobs count as unknown.
const DISCONNECTION_GRACE: Duration = Duration::from_secs(15);
/// The scheduler API has no error codes. Every version of Mesos reports a teardown with this text.
pub(crate) const REMOVED_ERROR: &str = "has been removed";

/// An event of the connection to the master.
#[derive(Clone, Debug)]
pub enum Event {
    /// The master accepted the subscription.
    Subscribed(FrameworkId),
    /// The leading master has this `HOST:PORT`.
    MasterLocated(String),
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
    /// A message from an executor.
    Message(ExecutorId, Vec<u8>),
    /// The response to [`Effect::ReadInventory`].
    Inventory(Result<Box<ClusterView>, InventoryError>),
    /// An agent reports which of its mapped ports do not work.
    DeadPorts(mesos_discovery::DeadPorts),
}

/// An action for the caller of [`Scheduler::advance`].
#[derive(Clone, Debug)]
pub enum Effect {
    /// Replace the connection to the master.
    Connect(Box<FrameworkInfo>),
    /// Send a call on it.
    Call(Box<Call>),
    /// Request the master's inventory, and report the outcome exactly once.
    ReadInventory(Scope),
    /// Log a message.
    Log(String),
    /// Log a warning.
    Warn(String),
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
    /// The jobs whose summaries may have changed.
    pub changed_jobs: Vec<String>,
    /// Publish this once the entry is durable.
    pub discovery: Discovery,
}

/// Whether the master responds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Contact {
    /// It does, or nothing needs it.
    Fine,
    /// It has not responded for a short time, as during a failover.
    Interrupted {
        since: Time,
    },
    Lost {
        since: Time,
    },
}

/// Decides which tasks to start and stop. It subscribes when the first job exists.
#[derive(Debug)]
pub struct Scheduler {
    pub(crate) state: State,
    pub(crate) agenda: Agenda,
    pub(crate) framework: FrameworkInfo,
    pub(crate) taken_over_at: Time,
    /// The identity in the latest entry.
    logged_identity: Identity,
    pub(crate) subscription: Subscription,
    /// The address of the latest leading master, for links to its web UI.
    pub(crate) master: Option<String>,
    pub(crate) contact: Contact,
    pub(crate) inventory: Inventory,
    pub(crate) verification: Verification,
    pub(crate) preliminary: Preliminary,
    /// Whether agents that may return were absent at the latest comparison, and no wait has dealt with them.
    pub(crate) were_agents_absent: bool,
    /// The agents that were registered at the latest comparison.
    pub(crate) compared_agents: BTreeSet<String>,
    /// Until when a request waits for the comparison.
    pub(crate) log_check_deadline: Time,
    pub(crate) awaited: Awaited,
    pub(crate) purged: Purged,
    pub(crate) volume_watch: Watch,
    pub(crate) stranded: Stranded,
    pub(crate) launch_outages: LaunchOutages,
    /// A serial number beyond those of all tasks from before the takeover, even if the log is behind.
    pub(crate) first_serial: u64,
    pub(crate) reconciliation: Reconciliation,
    pub(crate) returning_tasks: ReturningTasks,
    /// The inherited tasks that no job has adopted, by job name and serial number.
    pub(crate) unclaimed: BTreeMap<String, BTreeMap<u64, Found>>,
    /// The endpoints that have been sent to executors and are still current, by job.
    pub(crate) encoded_endpoints: BTreeMap<String, Encoded>,
    /// What each job keeps from the others.
    pub(crate) held_rooms: BTreeMap<String, Vec<HeldRoom>>,
    /// What the instances of each role have given up, and are about to need again.
    pub(crate) awaited_quota: BTreeMap<String, Amounts>,
    /// The launches since the inventory was read.
    pub(crate) quota_charges: Vec<Charge>,
    /// The roles whose offers may have been declined for lack of an inventory.
    pub(crate) roles_awaiting_agents: BTreeSet<String>,
    /// When each agent was first offered that the inventory does not list as active.
    pub(crate) unlisted_since: BTreeMap<String, Time>,
    /// Whether DNS records have changed that no entry shows.
    pub(crate) must_publish_all: bool,
    /// Each job whose file was applied by a caller who may manage its inherited tasks of this user.
    pub(crate) approved_claims: BTreeSet<(String, String)>,
    pub(crate) agents_with_dead_ports: BTreeSet<String>,
    /// The server's directory, while its disk is full.
    pub(crate) full_disk: Option<String>,
    /// Collects the effects of events until the next step.
    pub(crate) step: Step,
    offers: Vec<Offer>,
    /// The agents that have been offered during this subscription.
    offered_agents: BTreeSet<AgentId>,
}

impl Scheduler {
    /// Takes over a replayed state. `framework` provides the name, user, principal and URL.
    pub fn new(mut state: State, mut framework: FrameworkInfo, now: Time) -> Self {
        use capability::Type::{
            GpuResources, MultiRole, PartitionAware, ReservationRefinement, TaskKillingState,
        };
        let capabilities = [GpuResources, MultiRole, PartitionAware, ReservationRefinement, TaskKillingState];
        framework.capabilities = capabilities.map(|it| Capability { r#type: Some(it.into()) }).into();
        framework.checkpoint = Some(true);
        framework.failover_timeout = Some(FAILOVER_TIMEOUT.as_secs_f64());
        let mut agenda = Agenda::default();
        if state.identity.is_backup {
            state.identity.restored_at.get_or_insert(now.as_secs());
        }
        for (name, job) in &mut state.jobs {
            job.take_over(now);
            if let Some(restored_at) = state.identity.restored_at.filter(|_| !job.header.is_purged) {
                job.prepare_restored(state.identity.launches, time_of(restored_at), now);
            }
            agenda.record(name, job);
        }
        let mut inventory = Inventory::default();
        let is_waiting = state.identity.wait.is_some();
        let needs_details =
            state.identity.may_be_behind() || is_waiting || state.identity.late_predecessor.is_some();
        inventory.want(if needs_details { Scope::Everything } else { Scope::TaskIds });
        if state.identity.inherited_until > 0 {
            inventory.mark_log_incomplete();
        }
        let volume_watch = Watch::new((state.identity.may_be_behind() || is_waiting).then_some(now));
        let first_serial = state.identity.serial_beyond_lost_tasks(now);
        let mut purged = Purged::default();
        purged.watched_since = state.jobs.values().any(Job::is_purged_with_volumes).then_some(now);
        Self {
            awaited: Awaited::default(),
            purged,
            volume_watch,
            stranded: Stranded::default(),
            launch_outages: LaunchOutages::default(),
            first_serial,
            logged_identity: state.identity.clone(),
            state,
            agenda,
            framework,
            taken_over_at: now,
            subscription: Subscription::default(),
            master: None,
            contact: Contact::Fine,
            inventory,
            verification: Verification::Pending,
            preliminary: Preliminary::default(),
            were_agents_absent: false,
            compared_agents: BTreeSet::new(),
            log_check_deadline: Time::EPOCH,
            reconciliation: Reconciliation::default(),
            returning_tasks: ReturningTasks::new(),
            unclaimed: BTreeMap::new(),
            encoded_endpoints: BTreeMap::new(),
            held_rooms: BTreeMap::new(),
            awaited_quota: BTreeMap::new(),
            quota_charges: Vec::new(),
            roles_awaiting_agents: BTreeSet::new(),
            unlisted_since: BTreeMap::new(),
            must_publish_all: false,
            approved_claims: BTreeSet::new(),
            agents_with_dead_ports: BTreeSet::new(),
            full_disk: None,
            step: Step::default(),
            offers: Vec::new(),
            offered_agents: BTreeSet::new(),
        }
    }

    /// Records an event. Its effects come from the next [`advance`](Self::advance).
    pub fn handle(&mut self, event: Event, now: Time) {
        let Some(event) = self.filter_preliminary_event(event, now) else { return };
        match event {
            Event::Subscribed(id) => self.subscribed(id, now),
            Event::MasterLocated(address) => self.master = Some(address),
            Event::Disconnected(error) => self.subscription.disconnected(error),
            Event::CallFailed(error) => self.subscription.close(error, now),
            Event::Error(error) if error.contains(REMOVED_ERROR) => self.lose_framework(error, now),
            Event::Error(error) => self.subscription.rejected(error, now),
            Event::Offers(offers) => self.offers.extend(offers),
            Event::Rescinded(id) => self.offers.retain(|offer| offer.id != id),
            Event::InverseOffers(offers) => {
                for offer in offers {
                    self.evict(offer, now);
                }
            }
            Event::Update(status) => self.receive_update(*status, now),
            Event::Message(executor, data) => self.receive_report(&executor.value, &data, now),
            Event::Inventory(response) => self.receive_inventory(response, now),
            Event::DeadPorts(report) => self.set_dead_ports(&report, now),
        }
    }

    fn subscribed(&mut self, id: FrameworkId, now: Time) {
        self.step.log(format!("subscribed as framework {id}"));
        self.state.identity.framework_id = Some(id.value);
        self.offers.clear();
        self.offered_agents.clear();
        self.subscription.subscribed();
        self.reconciliation.restart(now);
        self.inventory.forget_error();
        self.agenda.wake_all(now);
        self.mark_tasks_unconfirmed(now);
        self.accept_returning_tasks(now);
        // The time without a master does not count as a wait for resources.
        for instance in self.state.jobs.values_mut().flat_map(|job| job.instances.values_mut()) {
            instance.renew_request();
        }
    }

    /// Records that the current master has reported no task yet, not even a missing one.
    pub(crate) fn mark_tasks_unconfirmed(&mut self, now: Time) {
        let instances = self.state.jobs.values_mut().flat_map(|job| job.instances.values_mut());
        for task in instances.flat_map(|instance| instance.all_tasks_mut()) {
            task.unconfirmed_since = Some(now);
            task.pending_kills.clear();
        }
    }

    pub(crate) fn update(&mut self, status: TaskStatus, now: Time) {
        if self.judge(&status, now) == Verdict::Kill && !self.is_held(&status.task_id.value) {
            self.step.kill(status.task_id.clone(), status.agent_id.clone());
        }
        if let TaskStatus { task_id, agent_id: Some(agent_id), uuid: Some(uuid), .. } = status {
            self.step.call(Call::acknowledge(call::Acknowledge { agent_id, task_id, uuid }));
        }
    }

    /// Returns whether a task must not be killed, because agents are awaited.
    fn is_held(&self, task: &str) -> bool {
        match TaskName::parse(task).and_then(|name| self.state.job(name.job)) {
            Some(job) => self.hold().applies_to(job),
            None => matches!(self.hold(), Hold::AllJobs { .. }),
        }
    }

    fn judge(&mut self, status: &TaskStatus, now: Time) -> Verdict {
        let Some(name) = TaskName::parse(&status.task_id.value) else {
            return if Presence::of(status) == Presence::Live { Verdict::Kill } else { Verdict::Accept };
        };
        let mut verdict = Verdict::Unknown;
        if let Some(job) = self.state.jobs.get_mut(name.job) {
            self.launch_outages.observe(job, name.key, status, now);
            job.record_digest(name, status, now);
            match name.member {
                None => verdict = job.update(name.key, status, now),
                Some(sidecar) => job.update_sidecar(name, sidecar, status, now),
            }
            job.record_pending_kill(name, status, now);
            self.agenda.wake(name.job, job.due);
            if job.header.is_purged {
                // The status may have settled a tentative pin.
                self.purged.mark_changed(name.job);
            }
        }
        match verdict {
            // The executor ends the other members of a group with its main task.
            _ if name.member.is_some() => Verdict::Accept,
            Verdict::Unknown => self.judge_unknown_task(name, status),
            verdict => verdict,
        }
    }

    /// Starts again as a new framework after a teardown, which has killed all tasks.
    fn lose_framework(&mut self, error: String, now: Time) {
        self.end_all_tasks(&error, now);
        self.state.identity.framework_id = None;
        self.subscription.close(error, now);
    }

    /// Records that no task runs any more, for a reason that the master cannot report.
    pub fn end_all_tasks(&mut self, cause: &str, now: Time) {
        let instances = self.state.jobs.values().flat_map(|job| job.instances.values());
        let tasks = instances.flat_map(|instance| instance.all_tasks());
        let ids: Vec<_> = tasks.map(|task| task.id.clone()).collect();
        for id in ids {
            let status = TaskStatus {
                task_id: id.into(),
                state: TaskState::TaskLost.into(),
                message: Some(cause.to_owned()),
                ..TaskStatus::default()
            };
            self.update(status, now);
        }
        self.unclaimed.clear();
        self.returning_tasks.clear();
        self.must_publish_all = true;
    }

    /// Moves services off an agent shortly before its maintenance.
    fn evict(&mut self, offer: InverseOffer, now: Time) {
        let accept = call::AcceptInverseOffers {
            inverse_offer_ids: vec![offer.id],
            filters: Some(INVERSE_OFFER_FILTER),
        };
        self.step.call(Call::accept_inverse_offers(accept));
        if let Some(agent) = offer.agent_id
            && is_imminent(&offer.unavailability, now)
        {
            for (name, job) in &mut self.state.jobs {
                job.evict(|id| id == agent.value, now);
                self.agenda.wake(name, job.due);
            }
        }
    }

    /// Makes all decisions that are due. Its cost is proportional to the affected jobs, so batch the events.
    pub fn advance(&mut self, now: Time) -> Output {
        self.claim_tasks(now);
        self.handle_delayed_updates(now);
        let mut step = Step { now, due: Time::MAX, ..take(&mut self.step) };
        step.is_disk_full = self.full_disk.is_some();
        step.is_log_verified = self.verification == Verification::Done;
        let was_preliminary = self.preliminary.is_open();
        self.connect(&mut step);
        step.is_subscribed = self.subscription.is_up();
        self.watch_contact(&mut step);
        self.reconciliation.advance(&self.state, &self.returning_tasks, &mut step);

        let mut offers = self.take_offers(&mut step);
        let mut entry = Entry::default();
        let advanced = self.advance_jobs(&mut offers, &mut entry, &mut step);
        self.advance_purged_jobs(&advanced, &mut entry, &mut step);
        self.poll_awaited_agents(&mut step);
        self.poll_for_duplicate_volumes(&mut step);
        self.poll_stranded_tasks(&mut step);
        self.track_unclaimed(&mut step);
        self.watch_delayed_updates(&mut step);
        self.announce_demand(&mut step);
        offers.respond(&mut step);
        self.deliver_endpoints(&advanced, &entry, &mut step);
        if self.should_request_inventory(now) {
            self.inventory.request(&mut step);
        }
        if was_preliminary || self.preliminary.is_open() {
            preliminary::withhold_calls(&mut step.effects);
        }

        let discovery = self.discovery(&entry);
        let has_new_identity = self.state.identity != self.logged_identity;
        if has_new_identity || !entry.is_empty() || !step.effects.is_empty() {
            self.logged_identity.clone_from(&self.state.identity);
            entry.0.push(Record::Identity(self.state.identity.clone()));
        }
        let due = step.due.min(self.agenda.earliest());
        Output { entry, effects: step.effects, due, changed_jobs: advanced, discovery }
    }

    /// Without jobs, a master that is absent, or that has rejected the subscription, is of no concern.
    fn should_request_inventory(&self, now: Time) -> bool {
        if self.agenda.has_jobs() || now < self.log_check_deadline {
            return true;
        }
        if self.inventory.needs_subscription() {
            return self.subscription.is_up() || self.preliminary.is_open();
        }
        self.inventory.unavailability().is_none() || self.purged.watched_since.is_some()
    }

    fn take_offers(&mut self, step: &mut Step) -> Offers {
        let mut offers = if step.is_subscribed { take(&mut self.offers) } else { Vec::new() };
        self.offers.clear();
        self.decline_late_agents(&mut offers, step);
        self.offered_agents.extend(offers.iter().map(|offer| offer.agent_id.clone()));
        Offers::new(offers, self.offered_agents.len(), step.now)
    }

    fn announce_demand(&mut self, step: &mut Step) {
        self.subscription.announce(&self.agenda.demand.latest_by_role(), step);
    }

    fn connect(&mut self, step: &mut Step) {
        if step.is_log_verified && self.agenda.has_jobs() {
            if self.preliminary.is_open() {
                self.subscription.replace_connection();
            }
            if let Some(roles) = self.subscription.next_request(&self.agenda.roles(), step.now) {
                self.end_preliminary_subscription();
                step.effects.push(Effect::Connect(Box::new(self.framework_with(roles))));
            }
        } else {
            self.connect_preliminarily(step);
        }
        self.subscription.set_timers(step);
    }

    pub(crate) fn framework_with(&self, roles: Vec<String>) -> FrameworkInfo {
        let id = self.state.identity.framework_id.clone().map(Into::into);
        FrameworkInfo { id, roles, ..self.framework.clone() }
    }

    fn watch_contact(&mut self, step: &mut Step) {
        let needs_master = self.agenda.has_jobs();
        let is_waiting = needs_master && (!step.is_log_verified || self.subscription.is_subscribing());
        let was_lost = self.disconnected_since().is_some();
        self.contact = match self.contact {
            _ if !is_waiting => Contact::Fine,
            Contact::Fine => Contact::Interrupted { since: step.now },
            Contact::Interrupted { since } if since + DISCONNECTION_GRACE <= step.now => {
                let cause = self.disconnection_cause();
                step.warn(format!("no contact with the master, so no task is started or replaced: {cause}"));
                Contact::Lost { since }
            }
            unchanged => unchanged,
        };
        if was_lost != self.disconnected_since().is_some() {
            // The state of every job depends on it.
            self.agenda.wake_all(step.now);
        }
        if let Contact::Interrupted { since } = self.contact {
            step.wake_at(since + DISCONNECTION_GRACE);
        }
    }

    pub(crate) fn disconnection_cause(&self) -> &str {
        self.subscription.error().or(self.inventory.unavailability()).unwrap_or("it has not responded")
    }

    /// Returns since when the master has not responded, if that is longer than its failover takes.
    pub fn disconnected_since(&self) -> Option<Time> {
        match self.contact {
            Contact::Lost { since } => Some(since),
            Contact::Fine | Contact::Interrupted { .. } => None,
        }
    }

    /// Requests a new list of agents if the verdict on a change depends on one, and returns whether it does. Wait for
    /// [`has_agents_since`](Self::has_agents_since) before the change.
    pub fn request_agents_for(&mut self, name: &str, change: &Change, now: Time) -> bool {
        let is_new_job = matches!(change, Change::Apply { .. }) && self.state.job(name).is_none();
        if is_new_job && self.may_have_missed_jobs() {
            self.inventory.want(Scope::Everything);
            self.inventory.require_since(now);
            return true;
        }
        let job = self.state.jobs.get(name);
        let has_canaries = job.is_some_and(|job| job.header.canaries.is_some());
        let must_know_connections = job.is_some_and(|job| match change {
            Change::Apply { spec, .. } if spec.count < job.spec().count => true,
            Change::Scale { count } => *count < job.spec().count,
            Change::Migrate { agents } => job.has_task_to_judge(|task| agents.contains(&task.agent)),
            Change::Apply { .. } | Change::Restart { .. } | Change::Promote {} => {
                job.has_task_to_judge(|_| true)
            }
            _ => false,
        });
        let is_needed = match change {
            _ if must_know_connections => true,
            _ if is_new_job && !self.state.identity.given_up_agents.is_empty() => true,
            Change::Apply { .. } | Change::Scale { .. } if has_canaries => true,
            Change::Apply { spec, .. } => {
                job.is_some_and(|job| job.header.is_purged || !spec.required_features().is_empty())
                    || self.may_exceed_share(spec, self.instances_with(spec))
            }
            Change::Scale { count } => job.is_some_and(|job| {
                let spec = Spec { count: *count, ..Spec::clone(job.spec()) };
                self.may_exceed_share(&spec, job.instances_with(&spec))
            }),
            Change::Run { .. } => {
                job.is_some_and(|job| self.may_exceed_share(job.spec(), job.instances_with_new_run()))
            }
            Change::Rollback { .. } | Change::Pin { .. } => job.is_some(),
            _ => false,
        };
        if is_needed {
            self.inventory.require_since(now);
        }
        is_needed
    }

    /// Returns whether the agents have been read since a time, or cannot be read at the moment.
    pub fn has_agents_since(&self, time: Time) -> bool {
        self.inventory.is_settled_since(time)
    }

    /// Returns an entry that replaces all entries up to that of the latest [`advance`](Self::advance).
    pub fn snapshot(&self) -> Entry {
        self.state.snapshot(self.state.identity.clone())
    }

    /// Returns a snapshot whose reader assumes that the cluster has moved on since.
    ///
    /// # Errors
    ///
    /// Fails unless the caller may change every job, because it contains their secrets.
    pub fn backup(&self, allowed: crate::Permission<'_>, now: Time) -> Result<Entry, crate::Error> {
        let mut specs =
            self.state.live_jobs().flat_map(|job: &Job| job.header.versions()).map(|version| &version.spec);
        if let Some(denied) = specs.find(|spec| !allowed(spec)) {
            return Err(crate::Error::Forbidden { subject: "all jobs".to_owned(), access: denied.access() });
        }
        Ok(self.state.to_backup(Some(now)))
    }
}
