//! Simulated agents that register their resources, respond to pings and report each task as running.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Node, Process, Upid};
use mesos_api::internal::{PingSlaveMessage, PongSlaveMessage, RegisterSlaveMessage, SlaveRegisteredMessage};
use mesos_api::internal::{
    RunTaskMessage, StatusUpdate, StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::v1::{AgentInfo, Attribute, agent_info, value};
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_resources::Resources;
use tokio::sync::Semaphore;

/// Interval at which the master pings an agent, starting at its registration.
pub const PING_INTERVAL: Duration = Duration::from_secs(15);

const RETRY_INTERVAL: Duration = Duration::from_secs(1);

const RESOURCES: &str = "cpus:24;mem:4096;disk:4096;ports:[31000-32000]";

/// Agents that share one node.
pub struct Agents {
    node: Node,
    master: Upid,
    count: usize,
    /// Holds one permit per registered agent.
    registered: Arc<Semaphore>,
}

impl Agents {
    /// Starts the node, without agents.
    pub async fn start(master: &str) -> Self {
        let node = Node::builder().start().await.expect("failed to start a node on loopback");
        let master = format!("master@{master}").parse().expect("invalid master address");
        Self { node, master, count: 0, registered: Arc::new(Semaphore::new(0)) }
    }

    /// Registers agents until there are `count`, spread across `over` so that the master does not ping them
    /// all at once.
    pub async fn grow(&mut self, count: usize, over: Duration) {
        let added = count - self.count;
        for number in self.count..count {
            let (master, registered) = (self.master.clone(), Arc::clone(&self.registered));
            self.node.spawn(Agent { master, number, registered: Some(registered) });
            tokio::time::sleep(over / added as u32).await;
        }
        let all = self.registered.acquire_many(added as u32).await.expect("the semaphore is never closed");
        all.forget();
        self.count = count;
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
        cx.install(|_agent, cx, from, run: RunTaskMessage| cx.send(from, &running(run, cx.upid())));
        cx.install(|_agent, _cx, _from, _: StatusUpdateAcknowledgementMessage| {});
        cx.link(&self.master);
        self.register(cx);
    }
}

impl Agent {
    /// Registers with retries, because a master that has just started ignores registrations.
    fn register(&mut self, cx: &mut Context<Self>) {
        if self.registered.is_some() {
            cx.send(&self.master, &registration(self.number));
            cx.delay(RETRY_INTERVAL, Self::register);
        }
    }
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

/// Returns the only update of a task.
fn running(RunTaskMessage { framework, task, .. }: RunTaskMessage, agent: &Upid) -> StatusUpdateMessage {
    let (agent_id, uuid) = (Some(task.agent_id), Some(vec![1; 16]));
    let status = TaskStatus {
        task_id: task.task_id,
        state: TaskState::TaskRunning.into(),
        agent_id: agent_id.clone(),
        uuid: uuid.clone(),
        ..Default::default()
    };
    let update = StatusUpdate {
        framework_id: framework.id.unwrap_or_default(),
        slave_id: agent_id,
        status,
        uuid,
        ..Default::default()
    };
    StatusUpdateMessage { update, pid: Some(agent.to_string()) }
}
