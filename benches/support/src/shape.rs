//! Cluster sizes and the agents' reregistration messages.

use std::fmt;

use mesos_api::internal::{ReregisterSlaveMessage, archive};
use mesos_api::v1::{
    AgentId, AgentInfo, FrameworkId, FrameworkInfo, Label, Labels, Resource, Task, TaskId, TaskState,
    agent_info,
};
use stout::WireMessage;

use crate::resources::{allocated, resources};

/// The number of agents and the workload on each.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// The number of agents.
    pub agents: usize,
    /// The running workload.
    pub live: Frameworks,
    /// The completed workload.
    pub completed: Frameworks,
}

/// Frameworks per agent (the same ones on every agent) and tasks per framework on each agent.
#[derive(Clone, Copy, Debug)]
pub struct Frameworks {
    frameworks: usize,
    tasks: usize,
}

impl Shape {
    /// Creates a shape with `tasks` running tasks per framework and agent.
    pub const fn new(agents: usize, frameworks: usize, tasks: usize) -> Self {
        let completed = Frameworks { frameworks: 0, tasks: 0 };
        Self { agents, live: Frameworks { frameworks, tasks }, completed }
    }

    /// Adds completed frameworks and tasks, which agents retain and report.
    pub const fn with_completed(self, frameworks: usize, tasks: usize) -> Self {
        Self { completed: Frameworks { frameworks, tasks }, ..self }
    }

    /// Parses the output of [`Shape::arguments`].
    pub fn read(arguments: &[String]) -> Option<Self> {
        let mut numbers = arguments.iter().filter_map(|argument| argument.parse().ok());
        let mut next = || numbers.next();
        Some(Self::new(next()?, next()?, next()?).with_completed(next()?, next()?))
    }

    /// Returns the shape as command-line arguments.
    pub fn arguments(self) -> [String; 5] {
        let Self { agents, live, completed } = self;
        [agents, live.frameworks, live.tasks, completed.frameworks, completed.tasks]
            .map(|number| number.to_string())
    }

    /// Returns the number of running tasks.
    pub fn live_tasks(self) -> usize {
        self.agents * self.live.frameworks * self.live.tasks
    }

    /// Returns whether there are completed frameworks.
    pub fn has_completed(self) -> bool {
        self.completed.frameworks > 0
    }

    /// Returns the encoded reregistration messages of all agents.
    pub fn messages(self) -> impl Iterator<Item = Vec<u8>> {
        (0..self.agents).map(move |agent| self.message(agent))
    }

    /// Returns the encoded reregistration message of one agent.
    pub fn message(self, agent: usize) -> Vec<u8> {
        let id = AgentId { value: format!("6f2bb6b5-8f0c-4a35-9ef7-2f1c3b3d9a10-S{agent}") };
        let tasks = Tasks { agent: &id, number: agent as u64, resources: allocated("cpus:0.1;mem:5") };
        let frameworks = infos("running", self.live);
        let message = ReregisterSlaveMessage {
            slave: AgentInfo {
                hostname: format!("host-{agent}"),
                port: Some(5051),
                resources: resources("cpus:20;mem:10240"),
                id: Some(id.clone()),
                checkpoint: Some(true),
                ..AgentInfo::default()
            },
            tasks: frameworks
                .iter()
                .flat_map(|framework| tasks.of(framework, self.live.tasks, TaskState::TaskRunning))
                .collect(),
            completed_frameworks: infos("completed", self.completed)
                .into_iter()
                .map(|framework| archive::Framework {
                    tasks: tasks.of(&framework, self.completed.tasks, TaskState::TaskFinished),
                    framework_info: framework,
                    pid: None,
                })
                .collect(),
            frameworks,
            version: Some("1.5.2".to_owned()),
            agent_capabilities: capabilities(),
            ..ReregisterSlaveMessage::default()
        };
        message.encode_wire()
    }
}

/// Formats a shape as, for example, `2000x5x10+5x10`.
impl fmt::Display for Shape {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { agents, live, completed } = self;
        let mut name = format!("{agents}x{}x{}", live.frameworks, live.tasks);
        if self.has_completed() {
            name += &format!("+{}x{}", completed.frameworks, completed.tasks);
        }
        formatter.pad(&name)
    }
}

/// The tasks of one agent.
struct Tasks<'a> {
    agent: &'a AgentId,
    number: u64,
    resources: Vec<Resource>,
}

impl Tasks<'_> {
    fn of(&self, framework: &FrameworkInfo, count: usize, state: TaskState) -> Vec<Task> {
        (0..count).map(|number| self.task(framework, number as u64, state)).collect()
    }

    fn task(&self, framework: &FrameworkInfo, number: u64, state: TaskState) -> Task {
        // Most frameworks use random task IDs, so insertion order is unrelated to map order.
        let place = framework.name.bytes().fold(number, |sum, byte| sum * 31 + u64::from(byte));
        let agent = scattered(self.number);
        let id = format!("{:016x}-{agent:016x}", scattered(agent ^ place));
        let label = |number| Label { key: format!("key{number}"), value: Some(format!("value{number}")) };
        Task {
            name: "task".to_owned(),
            task_id: TaskId { value: id },
            framework_id: framework.id.clone().expect("the framework has no ID"),
            agent_id: self.agent.clone(),
            state: state as i32,
            resources: self.resources.clone(),
            labels: Some(Labels { labels: (0..10).map(label).collect() }),
            ..Task::default()
        }
    }
}

/// Maps each number to a distinct pseudorandom number.
fn scattered(number: u64) -> u64 {
    let number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    number ^ (number >> 31)
}

fn infos(kind: &str, frameworks: Frameworks) -> Vec<FrameworkInfo> {
    (0..frameworks.frameworks).map(|number| framework(format!("{kind}{number}"))).collect()
}

fn framework(name: String) -> FrameworkInfo {
    FrameworkInfo {
        user: "nobody".to_owned(),
        id: Some(FrameworkId { value: format!("6f2bb6b5-8f0c-4a35-9ef7-2f1c3b3d9a10-{name}") }),
        name,
        checkpoint: Some(true),
        ..FrameworkInfo::default()
    }
}

fn capabilities() -> Vec<agent_info::Capability> {
    use agent_info::capability::Type;
    let all = [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement];
    all.map(|capability| agent_info::Capability { r#type: Some(capability as i32) }).to_vec()
}
