//! Simulated agents that register their resources, respond to pings and report each task as running.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::{Context, Node, Pid, Process, Upid, WireMessage};
use mesos_api::ext::v1::{AgentAnnouncement, RegistrationExtension};
use mesos_api::internal::{
    ExecutorToFrameworkMessage, FrameworkToExecutorMessage, RunTaskGroupMessage, RunTaskMessage,
    StatusUpdate, StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::internal::{PingSlaveMessage, PongSlaveMessage, RegisterSlaveMessage, SlaveRegisteredMessage};
use mesos_api::v1::{AgentInfo, Attribute, agent_info, value};
use mesos_api::v1::{FrameworkInfo, TaskInfo, TaskState, TaskStatus};
use mesos_resources::Resources;
use mesos_task_options::features::Feature;
use tokio::sync::Semaphore;

/// Interval at which the master pings an agent, starting at its registration.
pub const PING_INTERVAL: Duration = Duration::from_secs(15);

const RETRY_INTERVAL: Duration = Duration::from_secs(1);

const RESOURCES: &str = "cpus:24;mem:4096;disk:4096;ports:[31000-32000]";

/// Handles a framework's message to an executor, and returns the response.
pub type Executor = Box<dyn FnMut(&[u8]) -> Vec<u8> + Send>;

/// What the agents have in common.
#[derive(Default)]
struct Shared {
    /// The agent and the first update of each task.
    tasks: HashMap<String, (Pid<Agent>, StatusUpdateMessage)>,
    executor: Option<Executor>,
    health_reports: u128,
}

/// Agents that share one node.
pub struct Agents {
    node: Node,
    master: Upid,
    count: usize,
    /// Holds one permit per registered agent.
    registered: Arc<Semaphore>,
    shared: Arc<Mutex<Shared>>,
}

impl Agents {
    /// Starts the node, without agents.
    pub async fn start(master: &str) -> Self {
        let node = Node::builder().simplex().start().await.expect("failed to start a node on loopback");
        let master = format!("master@{master}").parse().expect("invalid master address");
        Self { node, master, count: 0, registered: Arc::new(Semaphore::new(0)), shared: Arc::default() }
    }

    /// Registers agents until there are `count`, spread across `over` so that the master does not ping them
    /// all at once.
    pub async fn grow(&mut self, count: usize, over: Duration) {
        let added = count - self.count;
        for number in self.count..count {
            let (master, registered) = (self.master.clone(), Arc::clone(&self.registered));
            self.node.spawn(Agent {
                master,
                number,
                registered: Some(registered),
                shared: Arc::clone(&self.shared),
            });
            tokio::time::sleep(over / added as u32).await;
        }
        let all = self.registered.acquire_many(added as u32).await.expect("the semaphore is never closed");
        all.forget();
        self.count = count;
    }

    /// Sets what stands in for all executors.
    pub fn set_executor(&self, executor: Executor) {
        self.shared.lock().expect("an agent has panicked").executor = Some(executor);
    }

    /// Reports the result of a task's health check.
    pub fn set_health(&self, task: &str, is_healthy: bool) {
        let mut shared = self.shared.lock().expect("an agent has panicked");
        let (agent, mut message) = shared.tasks[task].clone();
        shared.health_reports += 1;
        // The master takes an update with the previous UUID for a retry.
        let uuid = Some(shared.health_reports.to_be_bytes().to_vec());
        message.update.uuid.clone_from(&uuid);
        message.update.status.uuid = uuid;
        message.update.status.healthy = Some(is_healthy);
        agent.tell(move |agent, cx| cx.send(&agent.master, &message));
    }

    /// Stops all agents.
    pub async fn stop(self) {
        self.node.shutdown().await;
    }
}

struct Agent {
    master: Upid,
    number: usize,
    /// Receives a permit when the agent is registered.
    registered: Option<Arc<Semaphore>>,
    shared: Arc<Mutex<Shared>>,
}

impl Process for Agent {
    const ID_PREFIX: &'static str = "slave";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|agent, _cx, _from, _: SlaveRegisteredMessage| {
            if let Some(registered) = agent.registered.take() {
                registered.add_permits(1);
            }
        });
        cx.install(|_agent, cx, from, _: PingSlaveMessage| cx.send(from, &PongSlaveMessage {}));
        cx.install(|agent, cx, _from, run: RunTaskMessage| agent.run(cx, &run.framework, run.task));
        cx.install(|agent, cx, _from, run: RunTaskGroupMessage| {
            for task in run.task_group.tasks {
                agent.run(cx, &run.framework, task);
            }
        });
        cx.install(|agent, cx, from, message: FrameworkToExecutorMessage| {
            let FrameworkToExecutorMessage { slave_id, framework_id, executor_id, data } = message;
            if let Some(executor) = &mut agent.shared.lock().expect("an agent has panicked").executor {
                cx.send(
                    from,
                    &ExecutorToFrameworkMessage {
                        slave_id,
                        framework_id,
                        executor_id,
                        data: executor(&data),
                    },
                );
            }
        });
        cx.install(|_agent, _cx, _from, _: StatusUpdateAcknowledgementMessage| {});
        cx.link(&self.master);
        self.register(cx);
    }
}

impl Agent {
    fn run(&self, cx: &mut Context<Self>, framework: &FrameworkInfo, task: TaskInfo) {
        let id = task.task_id.value.clone();
        let message = running(framework, task, cx.upid());
        cx.send(&self.master, &message);
        self.shared.lock().expect("an agent has panicked").tasks.insert(id, (cx.pid().clone(), message));
    }

    /// Registers with retries, because a master that has just started ignores registrations.
    fn register(&mut self, cx: &mut Context<Self>) {
        if self.registered.is_some() {
            cx.send_raw(
                &self.master,
                RegisterSlaveMessage::wire_name(),
                announced(&registration(self.number)),
            );
            cx.delay(RETRY_INTERVAL, Self::register);
        }
    }
}

/// Encodes a registration with all features, without which a job with files is not placed on the agent.
fn announced(registration: &RegisterSlaveMessage) -> Vec<u8> {
    let announcement = AgentAnnouncement {
        release: Some(mesos_daemon::version::RELEASE.to_owned()),
        features: Feature::ALL.map(|feature| feature.name().to_owned()).to_vec(),
        ..AgentAnnouncement::default()
    };
    let extension = RegistrationExtension { announcement: Some(announcement) };
    let mut bytes = registration.encode_wire();
    bytes.extend(mesos_api::protobuf::encode(&extension));
    bytes
}

fn registration(number: usize) -> RegisterSlaveMessage {
    use agent_info::capability::Type;
    let text = |name: &str, text: String| Attribute {
        name: name.into(),
        r#type: value::Type::Text as i32,
        text: Some(value::Text { value: text }),
        ..Default::default()
    };
    let capability = |r#type: Type| agent_info::Capability { r#type: Some(r#type as i32) };
    RegisterSlaveMessage {
        slave: AgentInfo {
            hostname: format!("agent-{number}.example.net"),
            resources: Resources::parse(RESOURCES, "*").expect("invalid resource string").to_protos(),
            attributes: vec![text("rack", format!("r{}", number / 40)), text("zone", "eu-1b".into())],
            ..Default::default()
        },
        version: Some("1.5.2".into()),
        agent_capabilities: [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement]
            .map(capability)
            .to_vec(),
        ..Default::default()
    }
}

fn running(framework: &FrameworkInfo, task: TaskInfo, agent: &Upid) -> StatusUpdateMessage {
    let (agent_id, uuid) = (Some(task.agent_id), Some(vec![1; 16]));
    let status = TaskStatus {
        task_id: task.task_id,
        state: TaskState::TaskRunning.into(),
        agent_id: agent_id.clone(),
        uuid: uuid.clone(),
        ..Default::default()
    };
    let update = StatusUpdate {
        framework_id: framework.id.clone().unwrap_or_default(),
        slave_id: agent_id,
        status,
        uuid,
        ..Default::default()
    };
    StatusUpdateMessage { update, pid: Some(agent.to_string()) }
}
