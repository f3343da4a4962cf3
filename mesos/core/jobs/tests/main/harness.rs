//! A scheduler with a model of the master, stepped one second at a time.

mod master;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(crate) use master::{Condition, Model, Observation};
use mesos_api::v1::{FrameworkInfo, Label, Labels, TaskInfo, TaskState};
use mesos_discovery::{Directory, Update};
use mesos_job_api::view::{JobState, Status, Summary};
use mesos_job_api::{Change, Spec};
use mesos_jobs::{Discovery, Effect, Error, Event, FRAMEWORK_LABEL, Permission, Scheduler, State};
use stout::Time;

/// More steps than this in one instant are a busy loop.
const STEPS_MAX: usize = 200;

pub(crate) struct Harness {
    pub(crate) scheduler: Scheduler,
    pub(crate) cluster: Model,
    pub(crate) log: Vec<Vec<u8>>,
    /// An agent's copy of the DNS records.
    pub(crate) directory: Directory,
    /// The jobs that steps have looked at.
    pub(crate) advanced: BTreeSet<String>,
    /// When the scheduler has asked to advance. Like the server, the harness does not advance it more often.
    due: Time,
}

/// Checks the cluster after each call of the scheduler.
pub(crate) type Observer<'a> = &'a mut dyn FnMut(&Harness, Option<Observation>);

impl Harness {
    /// Each agent has room for four default tasks.
    pub(crate) fn new(agents: &[&str]) -> Self {
        Self {
            scheduler: Scheduler::new(State::default(), framework(), Time::EPOCH),
            cluster: Model::new(agents),
            log: Vec::new(),
            directory: Directory::default(),
            advanced: BTreeSet::new(),
            due: Time::EPOCH,
        }
    }

    pub(crate) fn now(&self) -> Time {
        self.cluster.now
    }

    /// Applies the job `job`, whose lines are separated by semicolons.
    pub(crate) fn apply(&mut self, lines: &str) -> &mut Self {
        self.change(Change::apply(spec(lines)))
    }

    pub(crate) fn apply_named(&mut self, name: &str, lines: &str) -> &mut Self {
        self.try_change(name, Change::apply(named_spec(name, lines))).unwrap();
        self
    }

    /// Returns why a job file is refused.
    pub(crate) fn refusal(&mut self, name: &str, lines: &str) -> Error {
        self.try_change(name, Change::apply(named_spec(name, lines))).unwrap_err()
    }

    /// Returns the commands of the running tasks, in the order of their IDs.
    pub(crate) fn commands(&self) -> String {
        Vec::from_iter(self.cluster.tasks.values().map(|task| task.command())).join(" ")
    }

    pub(crate) fn change(&mut self, change: Change) -> &mut Self {
        self.try_change("job", change).unwrap();
        self
    }

    pub(crate) fn try_change(&mut self, name: &str, change: Change) -> Result<(), Error> {
        self.submit(name, change, &|_| true)
    }

    fn submit(&mut self, name: &str, change: Change, allowed: Permission<'_>) -> Result<(), Error> {
        let now = self.now();
        self.request(|it| it.wake().scheduler.change(name, change.clone(), allowed, now).map(drop))
    }

    /// Like the server, tries again if the verdict needs a response that the master can give at once.
    pub(crate) fn request<T>(&mut self, attempt: impl Fn(&mut Self) -> Result<T, Error>) -> Result<T, Error> {
        match attempt(self) {
            Err(Error::LogNotChecked(_)) => {
                self.wake().settle(&mut |_, _| {});
                attempt(self)
            }
            outcome => outcome,
        }
    }

    /// Applies a job as a member of the team that has this user.
    pub(crate) fn apply_as(&mut self, user: &str, name: &str, lines: &str) -> Result<(), Error> {
        let change = Change::apply(named_spec(name, &format!("user = '{user}'; {lines}")));
        self.submit(name, change, &|spec| spec.user.as_deref() == Some(user))
    }

    pub(crate) fn status(&self) -> Status {
        self.scheduler.status("job", &|_| true, self.now()).unwrap()
    }

    pub(crate) fn summary(&self) -> Summary {
        self.status().summary
    }

    pub(crate) fn state(&self) -> JobState {
        self.summary().state
    }

    pub(crate) fn reason(&self) -> String {
        self.status().instances.into_iter().find_map(|it| it.reason).unwrap_or_default()
    }

    pub(crate) fn error(&self) -> String {
        self.summary().rollout.error.unwrap_or_default()
    }

    /// Returns the IDs of the tasks that really run.
    pub(crate) fn tasks(&self) -> Vec<String> {
        self.cluster.tasks.keys().cloned().collect()
    }

    /// Returns the agents of the running tasks, in the order of their instances.
    pub(crate) fn placement(&self) -> String {
        Vec::from_iter(self.cluster.tasks.values().map(|task| &*task.info.agent_id.value)).join(" ")
    }

    pub(crate) fn launches(&self) -> Vec<&TaskInfo> {
        self.cluster.launches.iter().map(|(_, task)| task).collect()
    }

    pub(crate) fn launch_times(&self) -> Vec<i64> {
        self.cluster.launches.iter().map(|(time, _)| *time).collect()
    }

    /// Returns the agent and the persistence ID of every volume.
    pub(crate) fn volumes(&self) -> BTreeSet<String> {
        let agents: &BTreeMap<_, _> = &self.cluster.agents;
        let of_agents = agents.iter().flat_map(|(name, total)| {
            total.iter().filter_map(move |resource| Some(format!("{name}/{}", resource.persistence_id()?)))
        });
        of_agents.collect()
    }

    pub(crate) fn set(&mut self, agent: &str, condition: Condition) -> &mut Self {
        self.cluster.set_condition(agent, condition);
        self
    }

    pub(crate) fn end_task(&mut self, task: &str, state: TaskState) -> &mut Self {
        self.cluster.end_task(task, state, None);
        self
    }

    /// Makes the next tick advance the scheduler.
    pub(crate) fn wake(&mut self) -> &mut Self {
        self.due = self.now();
        self
    }

    /// Makes the next offers arrive before the response to any request that is due.
    pub(crate) fn offer_at_once(&mut self) -> &mut Self {
        self.cluster.offer();
        self
    }

    /// Does what the server does before a change.
    pub(crate) fn prepare_change(&mut self, change: &Change) -> &mut Self {
        self.due = self.now();
        self.scheduler.request_agents_for("job", change, self.due);
        self
    }

    /// Does what the server does before it judges a file with this role, and returns how many seconds that has taken.
    pub(crate) fn wait_for_log_check(&mut self, role: &str) -> u64 {
        self.due = self.now();
        self.scheduler.request_log_check(&spec(&format!("command = 'serve'; role = '{role}'")));
        let mut seconds = 0;
        while !self.scheduler.is_log_check_settled(role) {
            assert!(seconds < 20, "the comparison does not end");
            self.run(1);
            seconds += 1;
        }
        seconds
    }

    /// Does what the server does before its verdict on a drain.
    pub(crate) fn prepare_drain(&mut self, agents: &[String]) -> &mut Self {
        self.due = self.now();
        self.scheduler.request_agents_for_drain(agents, self.due);
        self
    }

    pub(crate) fn send(&mut self, event: Event) -> &mut Self {
        self.cluster.events.push_back(event);
        self
    }

    /// Replaces the server with one that has replayed the log.
    pub(crate) fn fail_over(&mut self, downtime: u64) -> &mut Self {
        let mut state = State::default();
        for entry in &self.log {
            state.replay(entry).unwrap();
        }
        self.cluster.disconnect_scheduler();
        self.cluster.now += Duration::from_secs(downtime);
        self.scheduler = Scheduler::new(state, framework(), self.now());
        self.due = self.now();
        self
    }

    /// Stores what has changed, and then replaces the server.
    pub(crate) fn fail_over_after_a_step(&mut self) -> &mut Self {
        self.due = self.now();
        self.run(1);
        self.fail_over(1)
    }

    pub(crate) fn backup(&self) -> Vec<Vec<u8>> {
        vec![self.scheduler.backup(&|_| true, self.now()).unwrap().encode()]
    }

    /// Replaces the server with one that has this log, and lets it read the inventory.
    pub(crate) fn restore(&mut self, log: Vec<Vec<u8>>) -> &mut Self {
        self.log = log;
        self.fail_over(1).run(1);
        self
    }

    /// Returns the lowest number of healthy instances during that time.
    pub(crate) fn run(&mut self, seconds: u64) -> usize {
        let mut lowest = usize::MAX;
        for _ in 0..seconds {
            self.tick(&mut |_, _| {});
            lowest = lowest.min(self.scheduler.list(&|_| true).first().map_or(0, |job| job.healthy));
        }
        lowest
    }

    /// Runs one second.
    pub(crate) fn tick(&mut self, observe: Observer<'_>) {
        self.cluster.run_tasks();
        self.settle(observe);
        self.cluster.offer();
        self.settle(observe);
        self.cluster.now += Duration::from_secs(1);
    }

    fn settle(&mut self, observe: Observer<'_>) {
        for _ in 0..STEPS_MAX {
            let now = self.now();
            if self.cluster.events.is_empty() && now < self.due {
                return;
            }
            while let Some(event) = self.cluster.events.pop_front() {
                self.scheduler.handle(event, now);
            }
            let output = self.scheduler.advance(now);
            self.due = output.due;
            self.advanced.extend(output.changed_jobs);
            self.publish(output.discovery);
            if output.entry.is_empty() {
                assert!(output.effects.is_empty(), "effects without a log entry");
            } else {
                self.log.push(output.entry.encode());
            }
            observe(self, None);
            for effect in output.effects {
                self.perform(effect, observe);
            }
        }
        panic!("the scheduler does not come to rest");
    }

    fn publish(&mut self, discovery: Discovery) {
        let (is_complete, instances) = match discovery {
            Discovery::Unverified => return,
            Discovery::Changes(instances) => (false, instances),
            Discovery::All(instances) => (true, instances),
        };
        Update { position: String::new(), is_complete, instances }.apply_to(&mut self.directory);
    }

    fn perform(&mut self, effect: Effect, observe: Observer<'_>) {
        match effect {
            Effect::Connect(framework) => self.cluster.connect(*framework),
            Effect::ReadInventory(scope) => self.cluster.send_inventory(scope),
            Effect::Call(call) => {
                for observation in self.cluster.observations(&call) {
                    observe(self, Some(observation));
                }
                self.cluster.call(*call);
            }
            Effect::Log(_) | Effect::Warn(_) => {}
        }
    }
}

pub(crate) fn spec(lines: &str) -> Spec {
    named_spec("job", lines)
}

pub(crate) fn named_spec(name: &str, lines: &str) -> Spec {
    Spec::parse(&format!("name = '{name}'\n{}", lines.replace("; ", "\n"))).unwrap()
}

fn framework() -> FrameworkInfo {
    let labels = Labels { labels: vec![Label { key: FRAMEWORK_LABEL.to_owned(), value: None }] };
    FrameworkInfo { user: "nobody".into(), labels: Some(labels), ..FrameworkInfo::default() }
}
