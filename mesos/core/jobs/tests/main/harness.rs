//! A scheduler with a model of the master, stepped one second at a time.
//!
//! A task's command selects its behavior: `fail` and `finish` end at once, `hang` never becomes healthy.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::FrameworkInfo;
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::{Attribute, Offer, TaskInfo, TaskState, TaskStatus, resource, value};
use mesos_jobs::view::Status;
use mesos_jobs::{Change, Effect, Event, Scheduler, Spec, State};
use mesos_resources::Resources;
use stout::Time;

pub(crate) struct Harness {
    pub(crate) scheduler: Scheduler,
    pub(crate) now: Time,
    /// The total resources by name. The first letter of a name is the agent's zone, and the hostname
    /// is the name without a trailing `+`.
    pub(crate) agents: BTreeMap<String, Resources>,
    pub(crate) tasks: BTreeMap<String, TaskInfo>,
    pub(crate) launches: Vec<(i64, TaskInfo)>,
    pub(crate) revived: BTreeSet<String>,
    pub(crate) log: Vec<Vec<u8>>,
}

impl Harness {
    /// Each agent has room for four default tasks.
    pub(crate) fn new(agents: &[&str]) -> Self {
        let resources = Resources::parse("cpus:0.4;mem:4096;disk:100;ports:[1000-1099]", "*").unwrap();
        Self {
            scheduler: Scheduler::new(State::default(), framework(), Time::EPOCH),
            now: Time::EPOCH,
            agents: agents.iter().map(|name| (name.to_string(), resources.clone())).collect(),
            tasks: BTreeMap::new(),
            launches: Vec::new(),
            revived: BTreeSet::new(),
            log: Vec::new(),
        }
    }

    /// Applies the job `job`, whose lines are separated by semicolons.
    pub(crate) fn apply(&mut self, lines: &str) -> &mut Self {
        self.change(Change::Apply(spec(lines).into()))
    }

    pub(crate) fn change(&mut self, change: Change) -> &mut Self {
        self.scheduler.change("job", change, &|_| true, self.now).unwrap();
        self
    }

    pub(crate) fn status(&self) -> Status {
        self.scheduler.status("job", &|_| true, self.now).unwrap()
    }

    pub(crate) fn reason(&self) -> String {
        self.status().instances.into_iter().find_map(|it| it.reason).unwrap_or_default()
    }

    /// Returns the agents of the running tasks, in the order of their instances.
    pub(crate) fn placement(&self) -> String {
        Vec::from_iter(self.tasks.values().map(|task| &*task.agent_id.value)).join(" ")
    }

    pub(crate) fn fail_over(&mut self, downtime: u64) -> &mut Self {
        let mut state = State::default();
        self.log.iter().for_each(|entry| state.replay(entry).unwrap());
        self.now += Duration::from_secs(downtime);
        self.scheduler = Scheduler::new(state, framework(), self.now);
        self
    }

    /// Returns the lowest number of healthy instances during that time.
    pub(crate) fn run(&mut self, seconds: u64) -> usize {
        let mut lowest = usize::MAX;
        for _ in 0..seconds {
            self.settle();
            self.offer();
            self.settle();
            lowest = lowest.min(self.scheduler.list(&|_| true).first().map_or(0, |job| job.healthy));
            self.now += Duration::from_secs(1);
        }
        lowest
    }

    pub(crate) fn report(&mut self, task: &str, state: TaskState) {
        if state != TaskState::TaskRunning && state != TaskState::TaskStarting {
            self.tasks.remove(task);
        }
        let status = TaskStatus { task_id: task.into(), state: state.into(), ..TaskStatus::default() };
        self.scheduler.handle(Event::Update(Box::new(status)), self.now);
    }

    fn offer(&mut self) {
        for (name, total) in &self.agents {
            let used = self
                .tasks
                .values()
                .filter(|task| task.agent_id.value == *name)
                .flat_map(|task| task.resources.clone());
            let zone = Attribute {
                name: "zone".into(),
                text: Some(value::Text { value: name[..1].into() }),
                ..Attribute::default()
            };
            let offer = self.revived.first().map(|role| Offer {
                id: name.as_str().into(),
                agent_id: name.as_str().into(),
                hostname: name.trim_end_matches('+').to_owned(),
                attributes: vec![zone],
                resources: (total - &Resources::from_protos(used).unwrap()).to_protos(),
                allocation_info: Some(resource::AllocationInfo { role: Some(role.clone()) }),
                ..Offer::default()
            });
            self.scheduler.handle(Event::Offers(offer.into_iter().collect()), self.now);
        }
    }

    fn settle(&mut self) {
        let output = self.scheduler.advance(self.now);
        if output.entry.is_empty() {
            return assert!(output.effects.is_empty());
        }
        self.log.push(output.entry.encode());
        for effect in output.effects {
            match effect {
                Effect::Connect(it) if it.roles.contains(&"denied".into()) => {
                    self.scheduler.handle(Event::Error("Not authorized".into()), self.now)
                }
                Effect::Connect(_) => self.scheduler.handle(Event::Subscribed("framework".into()), self.now),
                Effect::Call(call) => self.call(*call),
                Effect::Log(_) => {}
            }
        }
        self.settle();
    }

    fn call(&mut self, call: Call) {
        self.revived.extend(call.revive.unwrap_or_default().roles);
        self.revived.retain(|role| call.suppress.as_ref().is_none_or(|it| !it.roles.contains(role)));
        call.kill.iter().for_each(|kill| self.report(&kill.task_id.value, TaskState::TaskKilled));
        let accept = call.accept.unwrap_or_default();
        for operation in accept.operations {
            let total = self.agents.get_mut(&accept.offer_ids[0].value).unwrap();
            for volume in operation.create.unwrap_or_default().volumes {
                *total -= &Resources::parse(&format!("disk:{}", volume.scalar.unwrap().value), "*").unwrap();
                *total += Resources::from_protos([volume]).unwrap();
            }
            operation.launch.unwrap_or_default().task_infos.into_iter().for_each(|task| self.launch(task));
        }
    }

    fn launch(&mut self, task: TaskInfo) {
        self.tasks.insert(task.task_id.value.clone(), task.clone());
        let state = match task.command.as_ref().unwrap().value() {
            "fail" => TaskState::TaskFailed,
            "finish" => TaskState::TaskFinished,
            "hang" => TaskState::TaskStarting,
            _ => TaskState::TaskRunning,
        };
        self.report(&task.task_id.value, state);
        self.launches.push((self.now.as_secs(), task));
    }
}

pub(crate) fn spec(lines: &str) -> Spec {
    Spec::parse(&format!("name = 'job'\n{}", lines.replace("; ", "\n"))).unwrap()
}

fn framework() -> FrameworkInfo {
    FrameworkInfo { user: "nobody".into(), ..FrameworkInfo::default() }
}
