//! A mock agent or driver: a process on its own node that collects the messages it receives.

use libprocess::{Clock, Context, Node, Pid, Process, Upid, WireMessage};
use mesos_api::internal::{
    PingSlaveMessage, PongSlaveMessage, RegisterSlaveMessage, SlaveRegisteredMessage, StatusUpdate,
    StatusUpdateMessage, SubmitSchedulerRequest, SubmitSchedulerResponse,
};
use mesos_api::v1::{AgentInfo, TaskState, TaskStatus, agent_info, task_status};
use mesos_resources::Resources;
use mesos_testing::wire;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use crate::fixture::{Fixture, TIMEOUT};

/// The messages that agents and drivers receive.
const MESSAGES: [&str; 22] = [
    "mesos.ext.v1.VolumesClaimedMessage",
    "mesos.internal.SlaveRegisteredMessage",
    "mesos.internal.SlaveReregisteredMessage",
    "mesos.internal.RunTaskMessage",
    "mesos.internal.RunTaskGroupMessage",
    "mesos.internal.KillTaskMessage",
    "mesos.internal.ShutdownExecutorMessage",
    "mesos.internal.ShutdownFrameworkMessage",
    "mesos.internal.UpdateFrameworkMessage",
    "mesos.internal.CheckpointResourcesMessage",
    "mesos.internal.StatusUpdateAcknowledgementMessage",
    "mesos.internal.ShutdownMessage",
    "mesos.internal.FrameworkToExecutorMessage",
    "mesos.internal.FrameworkRegisteredMessage",
    "mesos.internal.FrameworkReregisteredMessage",
    "mesos.internal.ResourceOffersMessage",
    "mesos.internal.RescindResourceOfferMessage",
    "mesos.internal.StatusUpdateMessage",
    "mesos.internal.LostSlaveMessage",
    "mesos.internal.FrameworkErrorMessage",
    "mesos.internal.SubmitSchedulerResponse",
    "mesos.internal.ExecutorToFrameworkMessage",
];

struct PeerProcess {
    messages: mpsc::UnboundedSender<(&'static str, Vec<u8>)>,
    pings: mpsc::UnboundedSender<bool>,
    responds_to_pings: bool,
}

impl Process for PeerProcess {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        for name in MESSAGES {
            cx.install_raw(name, move |peer, _cx, _from, body| {
                let _ = peer.messages.send((name, body.to_vec()));
            });
        }
        cx.install(|peer, cx, from, ping: PingSlaveMessage| {
            let _ = peer.pings.send(ping.connected);
            if peer.responds_to_pings {
                cx.send(from, &PongSlaveMessage {});
            }
        });
    }
}

/// The test's handle to a mock agent or driver.
pub(crate) struct Peer {
    pub(crate) node: Node,
    pid: Pid<PeerProcess>,
    master: Upid,
    messages: mpsc::UnboundedReceiver<(&'static str, Vec<u8>)>,
    pub(crate) pings: mpsc::UnboundedReceiver<bool>,
}

impl Peer {
    pub(crate) async fn start(fixture: &Fixture, id: &str) -> Self {
        let node = Node::builder().clock(Clock::system()).start().await.unwrap();
        let (messages, received) = mpsc::unbounded_channel();
        let (pings, pinged) = mpsc::unbounded_channel();
        let process = PeerProcess { messages, pings, responds_to_pings: true };
        let pid = node.spawn_as(id, process).unwrap();
        Self { node, pid, master: fixture.master.upid().clone(), messages: received, pings: pinged }
    }

    /// Starts an agent and registers it.
    pub(crate) async fn agent(fixture: &Fixture, resources: &str) -> (Self, String) {
        let mut agent = Self::start(fixture, "slave(1)").await;
        agent.send(register(resources));
        let registered: SlaveRegisteredMessage = agent.expect().await;
        (agent, registered.slave_id.value)
    }

    pub(crate) fn upid(&self) -> &Upid {
        self.pid.upid()
    }

    /// Sends a message to the master.
    pub(crate) fn send<M: WireMessage>(&self, message: M) {
        let master = self.master.clone();
        self.pid.tell(move |_, cx| {
            cx.link(&master);
            cx.send(&master, &message);
        });
    }

    /// Sends a message to the master with the bytes of an extension appended.
    pub(crate) fn send_extended<M: WireMessage>(&self, message: &M, extension: Vec<u8>) {
        let (master, body) = (self.master.clone(), [message.encode_wire(), extension].concat());
        self.pid.tell(move |_, cx| {
            cx.link(&master);
            cx.send_raw(&master, M::wire_name(), body);
        });
    }

    /// Sends a message to the master, encoded from the wire format tables.
    pub(crate) fn send_encoded(&self, name: &str, message: &Value) {
        let (master, name) = (self.master.clone(), format!("mesos.internal.{name}Message"));
        let body = wire::encode(&name, message);
        self.pid.tell(move |_, cx| {
            cx.link(&master);
            cx.send_raw(&master, &name, body);
        });
    }

    /// Returns the next message with this name, decoded with the wire format tables. Skipped messages must be
    /// decodable and must not be shutdown or kill messages.
    pub(crate) async fn receive_decoded(&mut self, wanted: &str) -> Value {
        loop {
            let message = tokio::time::timeout(TIMEOUT, self.messages.recv()).await;
            let (name, body) = message.unwrap_or_else(|_| panic!("timed out waiting for {wanted}")).unwrap();
            let message = wire::decode(name, &body);
            if name == format!("mesos.internal.{wanted}Message") {
                return message;
            }
            assert!(!name.contains("Shutdown") && !name.contains("Kill"), "{name}: {message}");
        }
    }

    pub(crate) fn ignore_pings(&self) {
        self.pid.tell(|peer, _| peer.responds_to_pings = false);
    }

    /// Sends a request to the master and waits for the response, which guarantees that earlier messages have
    /// arrived.
    pub(crate) async fn round_trip(&mut self, _rig: &Fixture) {
        self.send(SubmitSchedulerRequest { name: String::new() });
        let _: SubmitSchedulerResponse = self.expect().await;
    }

    /// Returns the next message, which must have type `M`.
    pub(crate) async fn expect<M: WireMessage>(&mut self) -> M {
        M::decode_wire(&self.expect_bytes::<M>().await).unwrap()
    }

    /// Like [`expect`](Self::expect), but returns the encoded message.
    pub(crate) async fn expect_bytes<M: WireMessage>(&mut self) -> Vec<u8> {
        let message = tokio::time::timeout(TIMEOUT, self.messages.recv()).await;
        let (name, body) =
            message.unwrap_or_else(|_| panic!("timed out waiting for {}", M::wire_name())).unwrap();
        assert_eq!(name, M::wire_name());
        body
    }
}

/// Returns the registration message of a new agent with these resources.
pub(crate) fn register(resources: &str) -> RegisterSlaveMessage {
    use agent_info::capability::Type;
    let resources = Resources::parse(resources, "*").unwrap();
    let capability = |r#type: Type| agent_info::Capability { r#type: Some(r#type as i32) };
    RegisterSlaveMessage {
        slave: AgentInfo {
            hostname: "host1".to_owned(),
            resources: resources.to_protos(),
            ..AgentInfo::default()
        },
        version: Some("1.5.3".to_owned()),
        agent_capabilities: [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement]
            .map(capability)
            .to_vec(),
        ..RegisterSlaveMessage::default()
    }
}

/// Returns a command task for the offer's agent.
pub(crate) fn task(id: &str, offer: &Value, cpus: f64) -> Value {
    json!({
        "name": id,
        "task_id": {"value": id},
        "agent_id": offer["agent_id"],
        "resources": [
            {"name": "cpus", "type": "SCALAR", "scalar": {"value": cpus}},
            {"name": "mem", "type": "SCALAR", "scalar": {"value": 64.0}},
        ],
        "command": {"value": "sleep 1"},
    })
}

/// Returns a `TASK_RUNNING` status update from an agent.
pub(crate) fn running(agent: &Peer, agent_id: &str, framework: &str, task: &str) -> StatusUpdateMessage {
    update(agent, agent_id, framework, task, TaskState::TaskRunning)
}

/// Returns a status update with the given state from an agent.
pub(crate) fn update(
    agent: &Peer,
    agent_id: &str,
    framework: &str,
    task: &str,
    state: TaskState,
) -> StatusUpdateMessage {
    let uuid = vec![state as u8; 16];
    let status = TaskStatus {
        task_id: task.into(),
        state: state as i32,
        source: Some(task_status::Source::Executor as i32),
        agent_id: Some(agent_id.into()),
        uuid: Some(uuid.clone()),
        timestamp: Some(1.0),
        ..TaskStatus::default()
    };
    let update = StatusUpdate {
        framework_id: framework.into(),
        executor_id: None,
        slave_id: Some(agent_id.into()),
        latest_state: Some(status.state),
        status,
        timestamp: 1.0,
        uuid: Some(uuid),
    };
    StatusUpdateMessage { update, pid: Some(agent.upid().to_string()) }
}
