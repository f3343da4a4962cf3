//! What the master knows beyond its offers: all agents with their volumes, and the framework's tasks.
//!
//! Offers show only what is free at the moment. A decision that can harm, such as creating a volume or stopping a
//! task, also needs to know what exists.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use mesos_api::ext::v1::AgentDirectory;
use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};
use mesos_api::v1::TimeInfo;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::master::response::{GetAgents, GetState};
use mesos_job_api::spec::Spec;
use mesos_task_options::features::Feature;
use stout::Time;

use crate::conditions::Conditions;
use crate::fit::Attributes;
use crate::quota::Quotas;
use crate::scheduler::Effect;
use crate::shortage::Misfit;
use crate::step::Step;

/// The least time between two requests.
const REQUEST_INTERVAL: Duration = Duration::from_millis(250);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The age at which an instance that still waits asks for the agents again.
const AGE_MAX: Duration = Duration::from_secs(30);
/// How long the executors of a restarted agent may need to report what has happened during its absence.
const CATCH_UP_TIME: Duration = Duration::from_secs(4);
/// The time within which a master with default flags reports a lost agent, which takes up to 90 seconds, or a restarted
/// agent reports a lost task.
const LOSS_DETECTION_TIME: Duration = Duration::from_secs(120);
/// How often a master that refuses the inventory is asked again while that time must pass.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);
/// A longer time between two refusals starts it over, because a master that is suspended counts no missed pings.
const PROBE_GAP_MAX: Duration = Duration::from_secs(20);

/// The parts of the inventory to request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    /// The agents.
    Agents,
    /// Also the frameworks with this server's name and principal, and the IDs and states of their tasks.
    TaskIds,
    /// Also the details of those tasks.
    Everything,
}

/// The master's response.
#[derive(Clone, Debug)]
pub struct ClusterView {
    /// The registered agents, and the frameworks and tasks that the scope includes.
    pub state: GetState,
    /// The features of those agents, and the absent ones. Apache Mesos does not have it.
    pub directory: Option<AgentDirectory>,
}

/// Why the master has not returned an inventory.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InventoryError {
    /// No leading master has responded. Another attempt may succeed.
    #[error("{0}")]
    Unavailable(String),
    /// The master lacks the call, or denies it.
    #[error("{0}")]
    Unsupported(String),
    /// The master hides its state, and the request lacked the stream ID of a current subscription.
    #[error("the master shows its inventory only to a subscribed scheduler")]
    NeedsSubscription,
}

/// A request that has been sent.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sent {
    pub(crate) scope: Scope,
    pub(crate) at: Time,
}

#[derive(Debug)]
pub(crate) struct KnownAgent {
    pub(crate) hostname: String,
    pub(crate) address: String,
    /// Whether it accepts new tasks.
    pub(crate) is_active: bool,
    /// Whether the master cannot pass on a request to kill a task.
    pub(crate) is_disconnected: bool,
    pub(crate) attributes: Attributes,
}

/// An agent that the master knows of, and that is not registered.
#[derive(Debug)]
pub(crate) struct AbsentAgent {
    pub(crate) state: State,
    /// Empty if it is not known.
    pub(crate) hostname: String,
    pub(crate) since: Option<Time>,
}

/// A persistent volume on an agent. The order of the fields allows a search by role and ID.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct KnownVolume {
    role: String,
    id: String,
    agent: String,
}

#[derive(Debug, Default)]
pub(crate) struct Inventory {
    wanted: Option<Scope>,
    in_flight: Option<Sent>,
    /// Whether the response to that request must be ignored.
    is_cancelled: bool,
    next_request_at: Time,
    /// The failure of the latest request.
    error: Option<InventoryError>,
    /// When the latest request that failed was sent.
    failed_at: Time,
    /// When the first and the last request of the latest series of refusals were sent.
    refusals: Option<RangeInclusive<Time>>,
    /// When the agents were requested.
    read_at: Option<Time>,
    agents: BTreeMap<String, KnownAgent>,
    volumes: BTreeSet<KnownVolume>,
    absent_agents: BTreeMap<String, AbsentAgent>,
    /// The agents that are disconnected or expected. A master without a directory does not tell them from deactivated ones.
    out_of_contact: BTreeSet<String>,
    /// The agents that have just reconnected, and when their status updates can be expected to have arrived.
    catching_up: BTreeMap<String, Time>,
    /// The agents that are deactivated but not drained, whether or not they are registered.
    awaiting_drain: BTreeSet<String>,
    /// The features of the registered agents, as far as the master knows them. `None` if it does not list features.
    features: Option<BTreeMap<String, Option<BTreeSet<Feature>>>>,
    pub(crate) quotas: Quotas,
    pub(crate) conditions: Conditions,
    /// Whether the master's registry was restored a moment ago.
    may_lack_agents: bool,
    is_drain_locked: bool,
    /// When the latest drain that has received its verdict asked for it.
    drain_checked_at: Option<Time>,
    /// Whether the operator has decided not to wait for the absent agents.
    are_absent_agents_given_up: bool,
    /// A request waits for a list of agents from this time or later.
    required_since: Option<Time>,
    /// Whether volumes may exist that the log has lost.
    is_log_incomplete: bool,
}

/// Both times are on the master's clock. The agent may have reconnected just after `master_time` was read.
fn catch_up_time_left(agent: &Agent, master_time: TimeInfo) -> Option<Duration> {
    let reconnected_at = Time::from_nanos(agent.reregistered_time?.nanoseconds);
    let elapsed = Time::from_nanos(master_time.nanoseconds).checked_duration_since(reconnected_at);
    CATCH_UP_TIME.checked_sub(elapsed.unwrap_or_default())
}

impl Inventory {
    pub(crate) fn want(&mut self, scope: Scope) {
        let is_requested = self.in_flight.is_some_and(|sent| sent.scope >= scope);
        if !is_requested {
            self.wanted = self.wanted.max(Some(scope));
        }
    }

    /// Like [`want`](Self::want), but ignores the least time between two requests.
    pub(crate) fn want_at_once(&mut self, scope: Scope) {
        self.want(scope);
        self.next_request_at = Time::EPOCH;
    }

    /// Requests the agents until [`is_settled_since`](Self::is_settled_since) holds for this time.
    pub(crate) fn require_since(&mut self, now: Time) {
        self.required_since = self.required_since.max(Some(now));
    }

    /// Returns whether the agents have been read since a time, or cannot be read at the moment. A refusal is not
    /// retried by itself, so it answers only for the time before its request.
    pub(crate) fn is_settled_since(&self, since: Time) -> bool {
        match self.error {
            Some(InventoryError::Unavailable(_) | InventoryError::NeedsSubscription) => true,
            Some(InventoryError::Unsupported(_)) => self.failed_at >= since,
            None => self.is_read_since(since),
        }
    }

    /// Returns whether an agent that was lost at this time would be known to be: the agents have been read since, or a
    /// master that refuses them has run for long enough to report it as unreachable.
    pub(crate) fn shows_losses_before(&self, time: Time) -> bool {
        let has_lasted = |it: &RangeInclusive<Time>| time.max(*it.start()) + LOSS_DETECTION_TIME <= *it.end();
        self.is_read_since(time) || self.is_unsupported() && self.refusals.as_ref().is_some_and(has_lasted)
    }

    /// Returns whether a request is due for [`shows_losses_before`](Self::shows_losses_before), and otherwise sets a timer.
    pub(crate) fn is_probe_due(&self, step: &mut Step) -> bool {
        let due = self.failed_at + PROBE_INTERVAL;
        step.wake_at(due);
        due <= step.now || !self.is_unsupported()
    }

    /// Returns whether the latest request has succeeded, and was sent at this time or later.
    fn is_read_since(&self, since: Time) -> bool {
        self.error.is_none() && self.read_at.is_some_and(|read_at| read_at >= since)
    }

    /// Returns whether the quotas have never been read, although the master may have some.
    pub(crate) fn awaits_quotas(&self) -> bool {
        self.read_at.is_none() && !self.is_unsupported()
    }

    /// Returns whether the master could tell of conditions that have begun since the agents were read.
    pub(crate) fn has_outdated_conditions(&self, now: Time) -> bool {
        self.error.is_none() && self.features.is_some() && self.is_older_than(AGE_MAX, now)
    }

    /// Sends the wanted request, unless another is in flight or was too recent.
    pub(crate) fn request(&mut self, step: &mut Step) {
        self.required_since = self.required_since.filter(|since| !self.is_settled_since(*since));
        if self.required_since.is_some() {
            self.want_at_once(Scope::Agents);
        }
        let Some(scope) = self.wanted.filter(|_| self.in_flight.is_none()) else { return };
        if step.now < self.next_request_at {
            return step.wake_at(self.next_request_at);
        }
        self.wanted = None;
        self.in_flight = Some(Sent { scope, at: step.now });
        self.next_request_at = step.now + REQUEST_INTERVAL;
        step.effects.push(Effect::ReadInventory(scope));
    }

    /// Returns the request to which a response belongs. A cancelled one is repeated instead.
    pub(crate) fn take_request(&mut self) -> Option<Sent> {
        let sent = self.in_flight.take()?;
        if std::mem::take(&mut self.is_cancelled) {
            self.want_at_once(sent.scope);
            return None;
        }
        Some(sent)
    }

    pub(crate) fn has_request_from_before(&self, time: Time) -> bool {
        self.in_flight.is_some_and(|sent| sent.at < time)
    }

    pub(crate) fn cancel_request(&mut self) {
        self.is_cancelled = self.in_flight.is_some();
    }

    pub(crate) fn retry_later(&mut self, scope: Scope, now: Time) {
        self.want(scope);
        self.next_request_at = now + RETRY_DELAY;
    }

    pub(crate) fn record_error(&mut self, error: InventoryError, requested_at: Time) {
        if matches!(error, InventoryError::Unsupported(_)) {
            let series = self.refusals.take().filter(|series| requested_at <= *series.end() + PROBE_GAP_MAX);
            self.refusals = Some(series.map_or(requested_at, |series| *series.start())..=requested_at);
            self.conditions = Conditions::default();
        }
        self.error = Some(error);
        self.failed_at = requested_at;
    }

    pub(crate) fn record_agents(
        &mut self,
        response: GetAgents,
        directory: Option<AgentDirectory>,
        requested_at: Time,
    ) {
        self.error = None;
        self.read_at = Some(requested_at);
        self.agents.clear();
        self.volumes.clear();
        self.catching_up.clear();
        let master_time = directory.as_ref().and_then(|directory| directory.time);
        for agent in response.agents {
            if let Some(left) = master_time.and_then(|time| catch_up_time_left(&agent, time)) {
                let id = agent.agent_info.id.clone().unwrap_or_default().value;
                self.catching_up.insert(id, requested_at + left);
            }
            self.add_agent(agent);
        }
        self.absent_agents.clear();
        self.awaiting_drain.clear();
        self.out_of_contact.clear();
        self.features = None;
        self.quotas = Quotas::default();
        self.conditions = Conditions::default();
        self.may_lack_agents = false;
        self.is_drain_locked = false;
        if let Some(directory) = directory {
            self.record_directory(directory);
        }
        for info in response.recovered_agents {
            let expected = AbsentAgent { state: State::Expected, hostname: info.hostname, since: None };
            self.absent_agents.insert(info.id.unwrap_or_default().value, expected);
        }
    }

    /// The directory is a response of its own, so an agent may have registered or left in between.
    fn record_directory(&mut self, directory: AgentDirectory) {
        self.may_lack_agents = directory.may_be_incomplete();
        self.is_drain_locked = directory.drain_locked();
        self.quotas = directory.quota_usage.map(Quotas::from).unwrap_or_default();
        let features = self.features.insert(BTreeMap::new());
        for agent in directory.agents {
            let id = agent.agent_id.value.clone();
            self.conditions.record(&id, &agent.conditions);
            let is_disconnected = self.agents.get(&id).is_some_and(|known| known.is_disconnected);
            if is_disconnected || agent.state() == State::Expected {
                self.out_of_contact.insert(id.clone());
            }
            if agent.deactivated() && !agent.draining() {
                self.awaiting_drain.insert(id.clone());
            }
            if agent.state() == State::Registered {
                // It may return with another release.
                let is_known = agent.feature_source() != FeatureSource::None && !is_disconnected;
                features.insert(id.clone(), is_known.then(|| Feature::parse_all(&agent.features)));
            }
            if !self.agents.contains_key(&id) {
                let since = agent.since.map(|time| Time::from_nanos(time.nanoseconds));
                let hostname = agent.hostname().to_owned();
                self.absent_agents.insert(id, AbsentAgent { state: agent.state(), hostname, since });
            }
        }
    }

    /// Returns whether the features are recent enough for an instance that has been pending since then. An agent may
    /// have been replaced by Apache Mesos, which would ignore task options without an error.
    pub(crate) fn knows_features(&self, spec: &Spec, pending_since: Time, now: Time) -> bool {
        !(spec.needs_task_options() || spec.has_oci_images()) || self.is_current(pending_since, now)
    }

    pub(crate) fn check_features(&self, agent: &str, required: &BTreeSet<Feature>) -> Result<(), Misfit> {
        let Some(all) = self.features.as_ref().filter(|_| !required.is_empty() && !self.is_unsupported())
        else {
            // An agent of Apache Mesos would run the image as root, without an error.
            let is_unsafe = required.contains(&Feature::OciProcess);
            return if is_unsafe { Err(Misfit::Feature(Feature::OciProcess)) } else { Ok(()) };
        };
        match all.get(agent) {
            Some(Some(features)) => {
                required.difference(features).next().map_or(Ok(()), |it| Err(Misfit::Feature(*it)))
            }
            // The lack of any other feature fails the launch.
            Some(None)
                if ![Feature::TaskOptions, Feature::OciProcess].iter().any(|it| required.contains(it)) =>
            {
                Ok(())
            }
            Some(None) | None => Err(Misfit::FeaturesUnknown),
        }
    }

    /// Returns whether the features of every registered agent are known.
    pub(crate) fn knows_all_features(&self) -> bool {
        self.error.is_none() && self.features.as_ref().is_some_and(|all| all.values().all(Option::is_some))
    }

    /// Returns whether the master has a directory of agents, and it lacks this ID.
    pub(crate) fn denies_agent(&self, id: &str) -> bool {
        let is_complete = self.error.is_none() && self.features.is_some() && !self.may_lack_agents;
        is_complete && !self.agents.contains_key(id) && !self.absent_agents.contains_key(id)
    }

    fn add_agent(&mut self, agent: Agent) {
        let info = &agent.agent_info;
        let id = info.id.clone().unwrap_or_default().value;
        for resource in &agent.total_resources {
            let persistence = resource.disk.as_ref().and_then(|disk| disk.persistence.as_ref());
            if let (Some(volume), Some(reservation)) = (persistence, resource.reservations.last()) {
                let role = reservation.role().to_owned();
                self.volumes.insert(KnownVolume { role, id: volume.id.clone(), agent: id.clone() });
            }
        }
        let known = KnownAgent {
            hostname: info.hostname.clone(),
            address: ip_of_pid(agent.pid()).unwrap_or(&info.hostname).to_owned(),
            is_active: agent.active && !agent.deactivated(),
            is_disconnected: !agent.active && !agent.deactivated(),
            attributes: Attributes::new(&info.hostname, info.domain.as_ref(), &info.attributes),
        };
        self.agents.insert(id, known);
    }

    pub(crate) fn mark_log_incomplete(&mut self) {
        self.is_log_incomplete = true;
    }

    /// Makes the next decision ask again, because the master may have changed.
    pub(crate) fn forget_error(&mut self) {
        if self.needs_subscription() {
            self.next_request_at = Time::EPOCH;
        }
        self.error = None;
    }

    pub(crate) fn unavailability(&self) -> Option<&str> {
        match &self.error {
            Some(InventoryError::Unavailable(cause)) => Some(cause),
            Some(InventoryError::Unsupported(_) | InventoryError::NeedsSubscription) | None => None,
        }
    }

    pub(crate) fn needs_subscription(&self) -> bool {
        self.error == Some(InventoryError::NeedsSubscription)
    }

    pub(crate) fn is_unsupported(&self) -> bool {
        matches!(self.error, Some(InventoryError::Unsupported(_)))
    }

    /// Returns whether the agents were read recently and after `since`, or cannot be read at all.
    pub(crate) fn is_current(&self, since: Time, now: Time) -> bool {
        let is_recent =
            self.read_at.is_some_and(|read_at| read_at >= since) && !self.is_older_than(AGE_MAX, now);
        is_recent || self.is_unsupported()
    }

    pub(crate) fn is_older_than(&self, age: Duration, now: Time) -> bool {
        self.read_at.is_none_or(|read_at| read_at + age <= now)
    }

    pub(crate) fn wake_at_expiry(&self, step: &mut Step) {
        if let Some(read_at) = self.read_at {
            step.wake_at(read_at + AGE_MAX);
        }
    }

    /// Reads the agents at a time, and then whenever they expire.
    pub(crate) fn keep_current_from(&self, time: Time, step: &mut Step) {
        if step.now < time {
            step.wake_at(time);
        } else if self.is_current(time, step.now) {
            self.wake_at_expiry(step);
        } else {
            step.needs_agents = true;
        }
    }

    /// Keeps the agents no older than an interval.
    pub(crate) fn poll(&self, interval: Duration, step: &mut Step) {
        match self.read_at {
            Some(read_at) if step.now < read_at + interval => step.wake_at(read_at + interval),
            _ if self.is_unsupported() => step.wake_at(step.now + AGE_MAX),
            _ => step.needs_agents = true,
        }
    }

    pub(crate) fn agents(&self) -> impl Iterator<Item = (&String, &KnownAgent)> {
        self.agents.iter()
    }

    /// Returns whether a new master still waits for agents of its registry.
    pub(crate) fn has_expected_agents(&self) -> bool {
        self.absent_agents.values().any(|agent| agent.state == State::Expected)
    }

    pub(crate) fn absent_agents(&self) -> impl Iterator<Item = (&String, &AbsentAgent)> {
        self.absent_agents.iter()
    }

    pub(crate) fn absent_agent(&self, id: &str) -> Option<&AbsentAgent> {
        self.absent_agents.get(id)
    }

    pub(crate) fn may_lack_agents(&self) -> bool {
        self.may_lack_agents
    }

    pub(crate) fn record_drain_check(&mut self, asked_at: Time) {
        self.drain_checked_at = self.drain_checked_at.max(Some(asked_at));
    }

    /// Returns whether a drain holds the master's lock, or may do so because the master has not responded since its check.
    pub(crate) fn is_drain_locked(&self) -> bool {
        self.is_drain_locked && !self.is_unsupported() || self.predates_drain_check()
    }

    /// Returns whether the master has not responded since the latest drain asked for its verdict.
    pub(crate) fn predates_drain_check(&self) -> bool {
        self.read_at < self.drain_checked_at && !self.is_unsupported()
    }

    pub(crate) fn give_up_absent_agents(&mut self) {
        self.are_absent_agents_given_up = true;
    }

    pub(crate) fn may_lack_inherited_volumes(&self) -> bool {
        self.is_log_incomplete && !self.are_absent_agents_given_up && self.has_expected_agents()
    }

    pub(crate) fn agent(&self, id: &str) -> Option<&KnownAgent> {
        self.agents.get(id)
    }

    pub(crate) fn is_active(&self, id: &str) -> bool {
        self.agent(id).is_some_and(|agent| agent.is_active)
    }

    /// Returns whether the master is known to have no connection to an agent, registered or not.
    pub(crate) fn is_disconnected(&self, id: &str) -> bool {
        let is_listed =
            self.agent(id).map_or_else(|| self.absent_agents.contains_key(id), |it| it.is_disconnected);
        is_listed && !self.is_unsupported()
    }

    /// Returns whether an agent may have status updates that it cannot send at the moment.
    pub(crate) fn may_withhold_updates(&self, id: &str) -> bool {
        self.out_of_contact.contains(id) && !self.is_unsupported()
    }

    /// Returns whether an agent has reconnected so recently that its status updates may still be on their way.
    pub(crate) fn is_catching_up(&self, id: &str, now: Time) -> bool {
        self.catching_up.get(id).is_some_and(|end| now < *end)
    }

    /// Returns whether an agent is disconnected, and the master has not given it up yet.
    pub(crate) fn is_expected_back(&self, id: &str) -> bool {
        match self.agent(id) {
            Some(agent) => agent.is_disconnected,
            None => self.absent_agents.get(id).is_some_and(|agent| agent.state == State::Expected),
        }
    }

    /// Returns whether a migration may still be emptying an agent, because it is neither reactivated nor drained.
    pub(crate) fn may_await_drain(&self, id: &str) -> bool {
        self.awaiting_drain.contains(id) && !self.is_unsupported()
    }

    /// Returns an agent's hostname, or its ID if it is not registered.
    pub(crate) fn hostname<'a>(&'a self, id: &'a str) -> &'a str {
        self.agent(id).map_or(id, |agent| &agent.hostname)
    }

    /// Returns the agents that have a volume with this prefix in any role, if the log may have lost it.
    pub(crate) fn agents_with_inherited_volumes(&self, prefix: &str) -> Vec<&str> {
        if !self.is_log_incomplete {
            return Vec::new();
        }
        self.agents_with_volumes(prefix)
    }

    /// Returns the agents that have a volume with this prefix in any role.
    pub(crate) fn agents_with_volumes(&self, prefix: &str) -> Vec<&str> {
        let volumes = self.volume_roles().flat_map(|role| self.volumes_with_prefix(role, prefix));
        volumes.map(|(_, agent)| agent).collect()
    }

    /// Returns the agents that have this volume, unless the master now refuses to tell.
    pub(crate) fn agents_with_volume(&self, role: &str, id: &str) -> Vec<&str> {
        if self.is_unsupported() {
            return Vec::new();
        }
        self.volumes_with_prefix(role, id).filter(|(other, _)| *other == id).map(|(_, agent)| agent).collect()
    }

    pub(crate) fn volume_ids(&self) -> impl Iterator<Item = &str> {
        self.volumes.iter().map(|volume| volume.id.as_str())
    }

    /// Returns the roles that have volumes, without visiting each volume.
    fn volume_roles(&self) -> impl Iterator<Item = &str> {
        let first_of_next_role = |volume: &&KnownVolume| {
            let role = format!("{}\0", volume.role);
            self.volumes.range(KnownVolume { role, id: String::new(), agent: String::new() }..).next()
        };
        std::iter::successors(self.volumes.first(), first_of_next_role).map(|volume| volume.role.as_str())
    }

    /// Returns the roles that have a volume with this prefix, if the log may have lost it.
    pub(crate) fn roles_of_inherited_volumes(&self, prefix: &str) -> BTreeSet<&str> {
        if !self.is_log_incomplete {
            return BTreeSet::new();
        }
        self.volume_roles().filter(|role| self.has_volume_with_prefix(role, prefix)).collect()
    }

    pub(crate) fn has_volume_with_prefix(&self, role: &str, prefix: &str) -> bool {
        self.volumes_with_prefix(role, prefix).next().is_some()
    }

    /// Returns the ID and the agent of each of a role's volumes whose ID starts with `prefix`.
    pub(crate) fn volumes_with_prefix(&self, role: &str, prefix: &str) -> impl Iterator<Item = (&str, &str)> {
        let first = KnownVolume { role: role.to_owned(), id: prefix.to_owned(), agent: String::new() };
        let matching =
            self.volumes.range(first..).take_while(move |it| it.role == role && it.id.starts_with(prefix));
        matching.map(|volume| (volume.id.as_str(), volume.agent.as_str()))
    }
}

/// Returns the IP address in `ID@IP:PORT`.
fn ip_of_pid(pid: &str) -> Option<&str> {
    let (_, address) = pid.rsplit_once('@')?;
    let (ip, _) = address.rsplit_once(':')?;
    Some(ip.trim_matches(['[', ']']))
}
