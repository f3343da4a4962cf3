//! The model of the master and its agents.
//!
//! A task's command selects its behavior: `fail` and `finish` end at once, `crash` and `work` do so after six seconds,
//! `hang` never becomes healthy, `unpullable` cannot be launched, and the master denies `denied`. Of a task group, only the
//! main task is modeled.

mod checks;
mod quota;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};
use mesos_api::ext::v1::{AgentCondition, AgentDirectory, agent_directory};
use mesos_api::v1::master::response::{
    GetAgents, GetFrameworks, GetState, GetTasks, get_agents, get_frameworks,
};
use mesos_api::v1::offer::operation::LaunchGroup;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{
    AgentInfo, Attribute, Filters, FrameworkInfo, Labels, Offer, Task, TaskInfo, TaskState, TaskStatus,
    TimeInfo, resource, value,
};
use mesos_jobs::{ClusterView, Event, InventoryError, Scope};
use mesos_resources::Resources;
use mesos_task_options::features::Feature;
use mesos_task_options::labels::{self, IMAGE_DIGEST_LABEL};
use mesos_task_options::messages::Service;
use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::SliceRandom;
use stout::Time;

const RUN_TIME: Duration = Duration::from_secs(6);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Condition {
    #[default]
    Normal,
    /// It runs its tasks, and is not offered.
    Deactivated,
    /// It runs its tasks, and has lost its connection a moment ago.
    Disconnected,
    /// Launches fail.
    DiskFull,
    /// It reports that it cannot start tasks, and is not offered.
    Unhealthy,
    /// It reports disk pressure.
    UnderPressure,
    /// Its authorizer denies launches.
    Denying,
    /// It runs its tasks, and the master has given it up.
    Unreachable,
    /// It runs its tasks, and has not registered with a new master, which has it in its registry.
    Absent,
    /// It runs its tasks, and the master has lost its registry.
    Unknown,
}

impl Condition {
    pub(crate) fn is_registered(self) -> bool {
        !matches!(self, Self::Unreachable | Self::Absent | Self::Unknown)
    }

    fn is_connected(self) -> bool {
        self.is_registered() && self != Self::Disconnected
    }
}

/// A call that is about to take effect.
pub(crate) enum Observation {
    Kill(String),
    Launch(Box<TaskInfo>),
}

pub(crate) struct Running {
    pub(crate) info: TaskInfo,
    role: String,
    resources: Resources,
    started: Time,
    /// Whether its health or readiness check fails.
    is_lapsing: bool,
    /// When it ends, if it is being killed.
    killed_at: Option<Time>,
    /// Whether the master has a kill that the agent has not received.
    is_kill_pending: bool,
    /// What its executor has received.
    hashes: BTreeMap<String, u64>,
}

impl Running {
    pub(crate) fn command(&self) -> &str {
        self.info.command.as_ref().unwrap().value()
    }

    pub(crate) fn is_healthy(&self) -> bool {
        self.command() != "hang" && !self.is_lapsing && self.killed_at.is_none()
    }

    fn state(&self) -> TaskState {
        match self.command() {
            _ if self.killed_at.is_some() => TaskState::TaskKilling,
            "download" => TaskState::TaskStaging,
            "hang" => TaskState::TaskStarting,
            _ => TaskState::TaskRunning,
        }
    }
}

/// The master's clock is an hour ahead of the job server's.
fn on_master_clock(time: Time) -> TimeInfo {
    TimeInfo { nanoseconds: (time + Duration::from_hours(1)).as_nanos() }
}

#[derive(Default)]
pub(crate) struct Model {
    pub(crate) now: Time,
    /// The total resources by name. The first letter of a name is the agent's zone, and the hostname is the name
    /// without a trailing `+`.
    pub(crate) agents: BTreeMap<String, Resources>,
    /// What is appended to every hostname.
    pub(crate) hostname_suffix: &'static str,
    conditions: BTreeMap<String, Condition>,
    reconnections: BTreeMap<String, Time>,
    pub(crate) tasks: BTreeMap<String, Running>,
    /// The tasks of an earlier job server's framework, which the master knows only from their agents.
    pub(crate) stranded_tasks: Vec<TaskInfo>,
    /// The terminated tasks that the master remembers.
    completed: Vec<(TaskInfo, TaskState)>,
    /// Whether its inventory has the statuses of the tasks.
    pub(crate) lists_statuses: bool,
    /// The updates of each task that this master has seen.
    statuses: BTreeMap<String, Vec<TaskStatus>>,
    /// The final state and the time of every task that has ended.
    pub(crate) ends: BTreeMap<String, (TaskState, Time)>,
    /// The agents that stay deactivated while they are away.
    deactivated: BTreeSet<String>,
    /// The agents whose drain has begun, until they are reactivated.
    drained: BTreeSet<String>,
    /// Whether it is older than release 0.1.3.
    pub(crate) lacks_directory: bool,
    pub(crate) launches: Vec<(i64, TaskInfo)>,
    pub(crate) groups: Vec<LaunchGroup>,
    /// The messages to executors.
    pub(crate) messages: Vec<(String, Service)>,
    /// The digest of each tag.
    pub(crate) registry: BTreeMap<String, String>,
    pub(crate) revived: BTreeSet<String>,
    /// The declined resources by agent and role, and when they are offered again.
    filters: BTreeMap<(String, String), (Resources, Time)>,
    /// The resources of each outstanding offer.
    offered: BTreeMap<String, Resources>,
    /// The tasks and quotas with which there was last nothing to offer. This only saves time.
    without_offers: Option<(usize, usize, BTreeMap<String, u32>, u32)>,
    framework: Option<FrameworkInfo>,
    pub(crate) frameworks_created: usize,
    /// The framework of a connection that follows the master.
    connection: Option<FrameworkInfo>,
    pub(crate) is_subscribed: bool,
    pub(crate) is_down: bool,
    /// The roles with which a subscription is rejected.
    pub(crate) denied_roles: BTreeSet<String>,
    /// Whether a subscription without roles is rejected.
    pub(crate) requires_role: bool,
    /// Whether the master's authorizer denies all launches.
    pub(crate) denies_launches: bool,
    /// The commands that have become like `unpullable`.
    pub(crate) unpullable_commands: BTreeSet<String>,
    /// Whether the master lacks the inventory, like Apache Mesos.
    pub(crate) lacks_inventory: bool,
    /// Whether the master shows the inventory only to a subscribed scheduler.
    pub(crate) hides_state: bool,
    /// Set from such a subscription until its first call. A server ignores the events of a preliminary one, and the
    /// model does not repeat them, so it sends none in that time.
    awaits_first_call: bool,
    /// Whether requests for the inventory fail, although the subscription works.
    pub(crate) fails_inventory: bool,
    /// Whether the update is lost with which the master rejects a task for its volumes.
    pub(crate) loses_rejections: bool,
    /// Whether no update about a live task reaches the server.
    pub(crate) loses_updates: bool,
    /// Whether requests for the inventory get no response.
    pub(crate) ignores_inventory: bool,
    /// Whether the master lists no framework, as a new one that has not heard of any task.
    pub(crate) is_framework_hidden: bool,
    /// The features that each agent lacks.
    pub(crate) missing_features: BTreeMap<String, Feature>,
    /// Until when the master says that its restored registry may lack agents.
    pub(crate) incomplete_until: Time,
    pub(crate) is_drain_locked: bool,
    pub(crate) inventory_requests: Vec<Scope>,
    /// Whether statuses have the results of checks, and executors confirm their messages.
    pub(crate) has_executors: bool,
    /// Since when the checks of each job fail.
    outages: BTreeMap<String, Time>,
    /// How long a task takes to end after a kill.
    pub(crate) kill_delay: Duration,
    /// The limit of each role, in tenths of a CPU.
    pub(crate) limits: BTreeMap<String, u32>,
    /// What is guaranteed to a role that runs nothing, in the same unit.
    pub(crate) idle_guarantee: u32,
    /// The terminal updates that wait for a subscription or for their agent.
    undelivered: Vec<TaskStatus>,
    pub(crate) events: VecDeque<Event>,
}

impl Model {
    pub(crate) fn new(agents: &[&str]) -> Self {
        let resources = Resources::parse("cpus:0.4;mem:4096;disk:100;ports:[1000-1099]", "*").unwrap();
        let agents = agents.iter().map(|name| (name.to_string(), resources.clone())).collect();
        Self { now: Time::EPOCH, agents, ..Self::default() }
    }

    pub(crate) fn condition(&self, agent: &str) -> Condition {
        self.conditions.get(agent).copied().unwrap_or_default()
    }

    /// Returns the tasks on registered agents.
    pub(crate) fn visible_tasks(&self) -> impl Iterator<Item = &Running> {
        self.tasks.values().filter(|task| self.condition(&task.info.agent_id.value).is_registered())
    }

    pub(crate) fn tasks_on(&self, agent: &str) -> Vec<String> {
        let tasks = self.tasks.iter().filter(|(_, task)| task.info.agent_id.value == agent);
        tasks.map(|(id, _)| id.clone()).collect()
    }

    pub(crate) fn set_condition(&mut self, agent: &str, condition: Condition) {
        let before = self.conditions.insert(agent.to_owned(), condition).unwrap_or_default();
        if condition == Condition::Normal {
            self.deactivated.remove(agent);
            self.drained.remove(agent);
        } else if condition == Condition::Deactivated {
            self.deactivated.insert(agent.to_owned());
        }
        if condition.is_connected() && !before.is_connected() {
            self.reconnections.insert(agent.to_owned(), self.now);
        }
        self.filters.retain(|(filtered, _), _| filtered != agent);
        self.without_offers = None;
        let has_returned =
            condition.is_registered() && matches!(before, Condition::Unreachable | Condition::Unknown);
        for id in self.tasks_on(agent) {
            if condition == Condition::Unreachable {
                self.send_status(&id, agent, TaskState::TaskUnreachable, None);
            } else if has_returned {
                let reason = self.tasks[&id].is_kill_pending.then_some(Reason::AgentReregistered);
                self.send_status(&id, agent, self.tasks[&id].state(), reason);
            }
        }
    }

    /// Elects a new master, which has forgotten the terminated tasks.
    pub(crate) fn fail_over(&mut self) {
        self.tasks.values_mut().for_each(|task| task.is_kill_pending = false);
        self.completed.clear();
        self.statuses.clear();
        self.end_subscription();
        self.events.push_back(Event::Disconnected("no master".to_owned()));
    }

    /// Makes the running tasks look like those of a release without this label.
    pub(crate) fn remove_label(&mut self, key: &str) {
        for labels in self.tasks.values_mut().filter_map(|task| task.info.labels.as_mut()) {
            labels.labels.retain(|label| label.key != key);
        }
    }

    /// Elects a new master, for which the running tasks belong to another framework than that of the next server.
    pub(crate) fn strand_tasks(&mut self) {
        self.fail_over();
        self.framework = None;
        self.stranded_tasks = std::mem::take(&mut self.tasks).into_values().map(|task| task.info).collect();
    }

    pub(super) fn disconnect_scheduler(&mut self) {
        self.connection = None;
        self.end_subscription();
        // Terminal updates are sent again until they are acknowledged.
        for event in std::mem::take(&mut self.events) {
            if let Event::Update(status) = event
                && status.state().is_terminal()
            {
                self.undelivered.push(*status);
            }
        }
    }

    fn end_subscription(&mut self) {
        self.is_subscribed = false;
        self.awaits_first_call = false;
    }

    fn has_subscription(&self) -> bool {
        self.is_subscribed || self.awaits_first_call
    }

    pub(super) fn connect(&mut self, framework: FrameworkInfo) {
        self.end_subscription();
        self.connection = Some(framework);
        self.subscribe();
    }

    fn subscribe(&mut self) {
        let Some(mut framework) =
            self.connection.clone().filter(|_| !self.is_down && !self.has_subscription())
        else {
            return;
        };
        let lacks_role = self.requires_role && framework.roles.is_empty();
        if lacks_role || framework.roles.iter().any(|role| self.denied_roles.contains(role)) {
            self.connection = None;
            return self.events.push_back(Event::Error("Not authorized".into()));
        }
        self.awaits_first_call = self.hides_state;
        if framework.failover_timeout.is_none() {
            return self.events.push_back(Event::Subscribed("temporary".into()));
        }
        self.frameworks_created += usize::from(framework.id.is_none());
        let id = framework.id.get_or_insert_with(|| "framework".into()).clone();
        self.revived = framework.roles.iter().cloned().collect();
        self.filters.clear();
        self.framework = Some(framework.clone());
        self.connection = Some(framework);
        self.is_subscribed = !self.awaits_first_call;
        self.events.push_back(Event::Subscribed(id));
    }

    fn digest_label(&self, task: &str) -> Option<Labels> {
        let info = &self.tasks.get(task)?.info;
        let image = info.container.as_ref()?.mesos.as_ref()?.image.as_ref()?.docker.as_ref()?;
        let digest = self
            .registry
            .get(&image.name)
            .filter(|_| labels::has(info.labels.as_ref(), IMAGE_DIGEST_LABEL))?;
        let mut label = None;
        labels::add(&mut label, IMAGE_DIGEST_LABEL, digest);
        label
    }

    fn send_status(&mut self, task: &str, agent: &str, state: TaskState, reason: Option<Reason>) {
        let mut status = TaskStatus {
            task_id: task.into(),
            labels: self.digest_label(task).filter(|_| reason.is_none()),
            agent_id: Some(agent.into()),
            state: state.into(),
            reason: reason.map(Into::into),
            ..TaskStatus::default()
        };
        if reason == Some(Reason::TaskUnauthorized) {
            let is_from_agent = self.condition(agent) == Condition::Denying;
            status.set_source(if is_from_agent { Source::Agent } else { Source::Master });
        }
        if matches!(reason, Some(Reason::Reconciliation | Reason::AgentReregistered))
            && self.tasks.get(task).is_some_and(|it| it.is_kill_pending)
        {
            labels::add(&mut status.labels, labels::KILL_PENDING_LABEL, "");
        }
        self.add_check_results(&mut status);
        if self.lists_statuses && reason != Some(Reason::Reconciliation) {
            let recorded = TaskStatus { timestamp: Some(self.now.as_secs() as f64), ..status.clone() };
            self.statuses.entry(task.to_owned()).or_default().push(recorded);
        }
        let is_from_agent = state.is_terminal() && reason != Some(Reason::Reconciliation);
        if is_from_agent && (!self.is_subscribed || !self.condition(agent).is_registered()) {
            self.undelivered.push(status);
        } else if self.is_subscribed && !self.loses_updates {
            self.events.push_back(Event::Update(Box::new(status)));
        }
    }

    pub(crate) fn end_task(&mut self, id: &str, state: TaskState, reason: Option<Reason>) {
        let Some(Running { info, .. }) = self.tasks.remove(id) else { return };
        self.ends.insert(id.to_owned(), (state, self.now));
        self.send_status(id, &info.agent_id.value, state, reason);
        self.completed.push((info, state));
    }

    /// Kills an agent's tasks as a drain does, but the agent does not respond.
    pub(crate) fn kill_without_effect(&mut self, agent: &str) {
        for id in self.tasks_on(agent) {
            self.tasks.get_mut(&id).unwrap().is_kill_pending = true;
            self.send_status(&id, agent, self.tasks[&id].state(), Some(Reason::Reconciliation));
        }
    }

    /// Kills an agent's tasks as a drain does. They end after `kill_delay`, which must not be zero.
    pub(crate) fn begin_drain(&mut self, agent: &str) {
        self.drained.insert(agent.to_owned());
        for id in self.tasks_on(agent) {
            self.kill(&id);
            self.send_status(&id, agent, TaskState::TaskKilling, None);
        }
    }

    /// Ends an agent's tasks without any update, as when its machine is destroyed.
    pub(crate) fn destroy_tasks(&mut self, agent: &str) {
        for id in self.tasks_on(agent) {
            self.tasks.remove(&id);
            self.ends.insert(id, (TaskState::TaskGone, self.now));
        }
    }

    pub(super) fn run_tasks(&mut self) {
        self.subscribe();
        for status in std::mem::take(&mut self.undelivered) {
            let agent = status.agent_id.clone().unwrap_or_default().value;
            self.send_status(
                &status.task_id.value,
                &agent,
                status.state(),
                status.reason.map(|_| status.reason()),
            );
        }
        self.end_stopped_tasks();
        let due = self.tasks.iter().filter(|(_, task)| task.started + RUN_TIME <= self.now);
        let ends: Vec<_> = due
            .filter_map(|(id, task)| match task.command() {
                "crash" => Some((id.clone(), TaskState::TaskFailed)),
                "work" => Some((id.clone(), TaskState::TaskFinished)),
                _ => None,
            })
            .collect();
        for (id, state) in ends {
            self.end_task(&id, state, None);
        }
    }

    pub(crate) fn free(&self, agent: &str, role: &str) -> Resources {
        let tasks = self.tasks.values().filter(|task| task.info.agent_id.value == agent);
        let mut free = self.agents[agent].reservable_to(role);
        tasks.for_each(|task| free -= &task.resources);
        free
    }

    /// Offers each agent to one role. The roles take turns, and a full agent is not offered.
    pub(super) fn offer(&mut self) {
        let situation = (self.launches.len(), self.ends.len(), self.limits.clone(), self.idle_guarantee);
        let is_filtered = |agent: &String, role: &String| {
            self.filters.get(&(agent.clone(), role.clone())).is_some_and(|(_, until)| self.now < *until)
        };
        let are_all_filtered =
            self.agents.keys().all(|agent| self.revived.iter().all(|role| is_filtered(agent, role)));
        if self.has_executors && are_all_filtered && self.without_offers.as_ref() == Some(&situation) {
            return;
        }
        let mut roles: Vec<_> = self.revived.iter().filter(|_| self.is_subscribed).collect();
        let turn = self.now.as_secs() as usize % roles.len().max(1);
        roles.rotate_left(turn);
        let mut offers = Vec::new();
        let mut agents = Vec::from_iter(self.agents.keys());
        if self.has_quota() {
            // Like the allocator, it gives what a quota allows to any agent first.
            agents.shuffle(&mut Xoshiro256PlusPlus::seed_from_u64(self.now.as_secs() as u64));
        }
        for agent in agents {
            let condition = self.condition(agent);
            if !condition.is_connected() || matches!(condition, Condition::Deactivated | Condition::Unhealthy)
            {
                continue;
            }
            let is_wanted = |role: &&&String| {
                let free = self.offerable(agent, role, &offers);
                let filter = self.filters.get(&(agent.clone(), role.to_string()));
                let is_filtered =
                    filter.is_some_and(|(declined, until)| self.now < *until && declined.contains(&free));
                !is_filtered && free.iter().any(|resource| resource.name().as_str() == "mem")
            };
            let offer = roles.iter().find(is_wanted).map(|role| Offer {
                id: format!("{agent} {role}").into(),
                agent_id: agent.as_str().into(),
                hostname: hostname(agent) + self.hostname_suffix,
                attributes: attributes(agent),
                resources: self.offerable(agent, role, &offers).to_protos(),
                allocation_info: Some(resource::AllocationInfo { role: Some(role.to_string()) }),
                ..Offer::default()
            });
            offers.extend(offer);
        }
        self.without_offers = offers.is_empty().then_some(situation);
        for offer in &offers {
            self.offered
                .insert(offer.id.value.clone(), Resources::from_protos(offer.resources.clone()).unwrap());
        }
        if !offers.is_empty() {
            self.events.push_back(Event::Offers(offers));
        }
    }

    fn filter(&mut self, offer: &str, filters: Option<Filters>) {
        let until = self.now + Duration::from_secs_f64(filters.unwrap().refuse_seconds());
        let (agent, role) = offer.split_once(' ').unwrap();
        let offered = self.offered.remove(offer).unwrap_or_else(|| self.free(agent, role));
        // What an accepted offer leaves is less than what is free, if a quota has reduced it.
        let free = self.free(agent, role);
        let declined = &free - &(&free - &offered);
        self.filters.insert((agent.to_owned(), role.to_owned()), (declined, until));
    }

    /// Only a server without an inventory may try that. Its launches then fail.
    fn creates_existing_volume(&self, accept: &call::Accept) -> bool {
        let (agent, _) = accept.offer_ids[0].value.split_once(' ').unwrap();
        let mut created = accept.operations.iter().flat_map(|it| &it.create).flat_map(|it| &it.volumes);
        self.lacks_inventory && created.any(|volume| has_volume(&self.agents[agent], volume))
    }

    pub(super) fn observations(&self, call: &Call) -> Vec<Observation> {
        let operations = call.accept.iter().flat_map(|accept| &accept.operations);
        let groups = operations.clone().flat_map(|it| &it.launch_group).map(|it| &it.task_group.tasks[0]);
        let tasks = operations.flat_map(|it| &it.launch).flat_map(|launch| &launch.task_infos).chain(groups);
        let is_rejected = call.accept.as_ref().is_some_and(|accept| self.creates_existing_volume(accept));
        let launches = tasks.filter(|_| !is_rejected).map(|task| Observation::Launch(Box::new(task.clone())));
        let kills = call.kill.iter().map(|kill| Observation::Kill(kill.task_id.value.clone()));
        launches.chain(kills).filter(|_| self.has_subscription()).collect()
    }

    pub(super) fn call(&mut self, call: Call) {
        self.is_subscribed |= std::mem::take(&mut self.awaits_first_call);
        if !self.is_subscribed {
            return;
        }
        for role in call.revive.unwrap_or_default().roles {
            self.filters.retain(|(_, filtered), _| *filtered != role);
            self.revived.insert(role);
        }
        for role in call.suppress.unwrap_or_default().roles {
            self.revived.remove(&role);
        }
        let decline = call.decline.unwrap_or_default();
        for offer in decline.offer_ids {
            self.filter(&offer.value, decline.filters);
        }
        if let Some(kill) = call.kill {
            let agent = kill.agent_id.unwrap_or_default().value;
            if self.condition(&agent).is_registered() {
                self.kill(&kill.task_id.value);
            }
        }
        if let Some(message) = call.message {
            self.deliver(message.executor_id.value, &message.data);
        }
        if let Some(reconcile) = call.reconcile {
            self.reconcile(reconcile);
        }
        if let Some(accept) = call.accept {
            self.accept(accept);
        }
    }

    fn reconcile(&mut self, reconcile: call::Reconcile) {
        let mut asked: Vec<_> =
            reconcile.tasks.into_iter().map(|it| (it.task_id, it.agent_id.unwrap())).collect();
        if asked.is_empty() {
            asked.extend(self.visible_tasks().map(|it| (it.info.task_id.clone(), it.info.agent_id.clone())));
        }
        for (task, agent) in asked {
            let is_unacknowledged = self.undelivered.iter().any(|status| status.task_id == task);
            let state = match self.condition(&agent.value) {
                Condition::Absent => continue,
                Condition::Unreachable => TaskState::TaskUnreachable,
                Condition::Unknown => TaskState::TaskUnknown,
                _ if is_unacknowledged => continue,
                _ => self.tasks.get(&task.value).map_or(TaskState::TaskGone, Running::state),
            };
            self.send_status(&task.value, &agent.value, state, Some(Reason::Reconciliation));
        }
    }

    fn accept(&mut self, accept: call::Accept) {
        let offer = &accept.offer_ids[0].value;
        let (agent, role) = offer.split_once(' ').unwrap();
        let mut tasks = Vec::new();
        let has_duplicate_volume = self.creates_existing_volume(&accept);
        for operation in accept.operations {
            let total = self.agents.get_mut(agent).unwrap();
            for volume in operation.create.unwrap_or_default().volumes {
                if has_duplicate_volume && has_volume(total, &volume) {
                    continue;
                }
                *total -= &Resources::parse(&format!("disk:{}", volume.scalar.unwrap().value), "*").unwrap();
                *total += Resources::from_protos([volume]).unwrap();
            }
            tasks.extend(operation.launch.unwrap_or_default().task_infos);
            if let Some(group) = operation.launch_group {
                let mut main = group.task_group.tasks[0].clone();
                let others = group.task_group.tasks[1..].iter().flat_map(|task| &task.resources);
                main.resources.extend(others.chain(&group.executor.resources).cloned());
                tasks.push(main);
                self.groups.push(group);
            }
        }
        for info in &tasks {
            let id = info.task_id.value.clone();
            assert!(!self.tasks.contains_key(&id) && !self.ends.contains_key(&id), "{id} was launched twice");
            let is_lapsing = self.fails_checks(info);
            let task = Running {
                info: info.clone(),
                role: role.to_owned(),
                resources: Resources::from_protos(info.resources.clone()).unwrap(),
                started: self.now,
                is_lapsing,
                killed_at: None,
                is_kill_pending: false,
                hashes: BTreeMap::new(),
            };
            self.tasks.insert(id, task);
        }
        self.filter(offer, accept.filters);
        for info in tasks {
            if has_duplicate_volume && self.loses_rejections {
                self.tasks.remove(&info.task_id.value);
                continue;
            }
            if has_duplicate_volume {
                self.end_task(&info.task_id.value, TaskState::TaskError, Some(Reason::TaskInvalid));
                continue;
            }
            self.start(&info.task_id.value, agent);
            self.launches.push((self.now.as_secs(), info));
        }
    }

    fn start(&mut self, id: &str, agent: &str) {
        let command = self.tasks[id].command().to_owned();
        if self.denies_launches || command == "denied" || self.condition(agent) == Condition::Denying {
            return self.end_task(id, TaskState::TaskError, Some(Reason::TaskUnauthorized));
        }
        let is_unpullable = command == "unpullable" || self.unpullable_commands.contains(&command);
        if is_unpullable || self.condition(agent) == Condition::DiskFull {
            return self.end_task(id, TaskState::TaskFailed, Some(Reason::ContainerLaunchFailed));
        }
        if command == "download" {
            return;
        }
        self.send_status(id, agent, TaskState::TaskStarting, None);
        match &*command {
            "fail" => self.end_task(id, TaskState::TaskFailed, None),
            "finish" => self.end_task(id, TaskState::TaskFinished, None),
            _ => self.send_status(id, agent, self.tasks[id].state(), None),
        }
    }

    pub(crate) fn send_inventory(&mut self, scope: Scope) {
        self.inventory_requests.push(scope);
        if self.ignores_inventory {
            return;
        }
        let response = if self.is_down || self.fails_inventory {
            Err(InventoryError::Unavailable("no master".to_owned()))
        } else if self.hides_state && !self.has_subscription() {
            Err(InventoryError::NeedsSubscription)
        } else if self.lacks_inventory {
            Err(InventoryError::Unsupported("404".to_owned()))
        } else {
            Ok(Box::new(ClusterView {
                state: self.inventory(scope),
                directory: (!self.lacks_directory).then(|| self.directory()),
            }))
        };
        self.events.push_back(Event::Inventory(response));
    }

    fn directory(&self) -> AgentDirectory {
        let mut directory = AgentDirectory {
            quota_usage: self.quota_usage(),
            may_be_incomplete: Some(self.now < self.incomplete_until),
            drain_locked: Some(self.is_drain_locked),
            time: Some(on_master_clock(self.now)),
            ..AgentDirectory::default()
        };
        for name in self.agents.keys() {
            let mut agent = agent_directory::Agent {
                agent_id: name.as_str().into(),
                ..agent_directory::Agent::default()
            };
            agent.set_state(match self.condition(name) {
                Condition::Unknown => continue,
                Condition::Absent => State::Expected,
                Condition::Unreachable => State::Unreachable,
                _ => State::Registered,
            });
            let reported = match self.condition(name) {
                Condition::Unhealthy => Some(Kind::DiskStalled),
                Condition::UnderPressure => Some(Kind::DiskPressure),
                _ => None,
            };
            agent.conditions.extend(reported.map(|kind| AgentCondition {
                kind: Some(kind.into()),
                prevents_launches: Some(kind == Kind::DiskStalled),
                ..AgentCondition::default()
            }));
            agent.deactivated = self.deactivated.contains(name).then_some(true);
            agent.draining = self.drained.contains(name).then_some(true);
            let features = Feature::ALL.into_iter().filter(|it| self.missing_features.get(name) != Some(it));
            agent.features = features.map(|feature| feature.name().to_owned()).collect();
            agent.set_feature_source(FeatureSource::Announced);
            directory.agents.push(agent);
        }
        directory
    }

    fn inventory(&self, scope: Scope) -> GetState {
        let listed = |info: &TaskInfo, state: TaskState| match scope {
            Scope::Everything => {
                let statuses = self.statuses.get(&info.task_id.value).cloned().unwrap_or_default();
                Task { statuses, ..listed(info, state) }
            }
            Scope::Agents | Scope::TaskIds => {
                let Task { task_id, framework_id, agent_id, state, .. } = listed(info, state);
                Task { task_id, framework_id, agent_id, state, ..Task::default() }
            }
        };
        let mut agents = GetAgents::default();
        for (name, total) in &self.agents {
            let id = Some(name.as_str().into());
            let info = AgentInfo {
                id,
                hostname: hostname(name) + self.hostname_suffix,
                attributes: attributes(name),
                ..AgentInfo::default()
            };
            match self.condition(name) {
                Condition::Absent => agents.recovered_agents.push(info),
                Condition::Unreachable | Condition::Unknown => {}
                condition => agents.agents.push(get_agents::Agent {
                    agent_info: info,
                    active: !matches!(condition, Condition::Deactivated | Condition::Disconnected),
                    deactivated: (condition == Condition::Deactivated && !self.lacks_directory)
                        .then_some(true),
                    total_resources: total.to_protos(),
                    reregistered_time: self.reconnections.get(name).copied().map(on_master_clock),
                    ..Default::default()
                }),
            }
        }
        let mut tasks = GetTasks::default();
        for task in self.tasks.values().filter(|_| scope != Scope::Agents) {
            match self.condition(&task.info.agent_id.value) {
                Condition::Absent | Condition::Unknown => {}
                Condition::Unreachable => {
                    tasks.unreachable_tasks.push(listed(&task.info, TaskState::TaskUnreachable))
                }
                _ => tasks.tasks.push(listed(&task.info, task.state())),
            }
        }
        let completed = self.completed.iter().filter(|_| scope != Scope::Agents);
        tasks.completed_tasks.extend(completed.map(|(info, state)| listed(info, *state)));
        let framework = self.framework.clone().filter(|_| !self.is_framework_hidden).map(|framework_info| {
            get_frameworks::Framework { framework_info, connected: self.is_subscribed, ..Default::default() }
        });
        let mut frameworks =
            GetFrameworks { frameworks: framework.into_iter().collect(), ..Default::default() };
        let is_visible = |task: &&TaskInfo| self.condition(&task.agent_id.value).is_registered();
        let stranded: Vec<_> = self.stranded_tasks.iter().filter(is_visible).collect();
        if !stranded.is_empty() {
            let framework_info = FrameworkInfo { id: Some("earlier".into()), ..super::framework() };
            frameworks.frameworks.push(get_frameworks::Framework { framework_info, ..Default::default() });
        }
        for info in stranded {
            tasks.tasks.push(Task { framework_id: "earlier".into(), ..listed(info, TaskState::TaskRunning) });
        }
        GetState {
            get_agents: Some(agents),
            get_tasks: Some(tasks),
            get_frameworks: Some(frameworks),
            get_executors: None,
        }
    }
}

fn hostname(agent: &str) -> String {
    agent.trim_end_matches('+').to_owned()
}

fn attributes(agent: &str) -> Vec<Attribute> {
    vec![Attribute {
        name: "zone".into(),
        text: Some(value::Text { value: agent[..1].into() }),
        ..Attribute::default()
    }]
}

fn listed(info: &TaskInfo, state: TaskState) -> Task {
    Task {
        task_id: info.task_id.clone(),
        framework_id: "framework".into(),
        agent_id: info.agent_id.clone(),
        state: state.into(),
        resources: info.resources.clone(),
        labels: info.labels.clone(),
        discovery: info.discovery.clone(),
        user: info.command.as_ref().and_then(|command| command.user.clone()),
        ..Task::default()
    }
}

fn has_volume(total: &Resources, volume: &mesos_api::v1::Resource) -> bool {
    let id = &volume.disk.as_ref().unwrap().persistence.as_ref().unwrap().id;
    total.iter().any(|it| it.persistence_id() == Some(id))
}
