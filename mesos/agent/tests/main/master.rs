//! A fake master that sends messages for the test and records the ones it receives.

use libprocess::{Context, Node, Pid, Process, Upid, WireMessage};
use mesos_api::ext::v1::{AgentCondition, AgentConditionsMessage};
use mesos_api::internal::{
    ExecutorToFrameworkMessage, ExitedExecutorMessage, MasterSlaveConnection, PongSlaveMessage,
    RegisterSlaveMessage, ReregisterSlaveMessage, SlaveRegisteredMessage, SlaveReregisteredMessage,
    StatusUpdate, StatusUpdateAcknowledgementMessage, StatusUpdateMessage, UnregisterSlaveMessage,
};
use mesos_api::v1::AgentId;
use tokio::sync::mpsc;

use crate::fixture::AGENT_ID;

/// A message from an agent to the master.
#[derive(Debug)]
pub(crate) enum Received {
    Register(RegisterSlaveMessage),
    Reregister(ReregisterSlaveMessage),
    Unregister(String),
    Update(StatusUpdate),
    Exited(ExitedExecutorMessage),
    Message(ExecutorToFrameworkMessage),
    Pong,
    Conditions(Vec<AgentCondition>),
}

pub(crate) struct Master {
    pub(crate) pid: Pid<MasterProcess>,
    pub(crate) received: mpsc::UnboundedReceiver<(Upid, Received)>,
}

pub(crate) struct MasterProcess {
    sender: mpsc::UnboundedSender<(Upid, Received)>,
}

impl Process for MasterProcess {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        fn on<M: WireMessage>(
            cx: &mut Context<MasterProcess>,
            received: impl Fn(M) -> Received + Send + Sync + 'static,
        ) {
            cx.install(move |master: &mut MasterProcess, _cx, from, message: M| {
                let _ = master.sender.send((from.clone(), received(message)));
            });
        }
        on(cx, Received::Register);
        on(cx, Received::Reregister);
        on(cx, |message: UnregisterSlaveMessage| Received::Unregister(message.slave_id.value));
        on(cx, |message: StatusUpdateMessage| Received::Update(message.update));
        on(cx, Received::Exited);
        on(cx, Received::Message);
        on(cx, |message: AgentConditionsMessage| Received::Conditions(message.conditions));
        on(cx, |_: PongSlaveMessage| Received::Pong);
    }
}

impl Master {
    pub(crate) fn start(node: &Node) -> Self {
        let (sender, received) = mpsc::unbounded_channel();
        Master { pid: node.spawn_as("master", MasterProcess { sender }).unwrap(), received }
    }

    /// Returns the next message of any kind.
    pub(crate) async fn next(&mut self) -> (Upid, Received) {
        self.received.recv().await.expect("the master is running")
    }

    /// Sends a message to an agent.
    pub(crate) fn send<M: WireMessage + Sync>(&self, agent: &Upid, message: M) {
        let agent = agent.clone();
        self.pid.tell(move |_master, cx| cx.send(&agent, &message));
    }

    /// Waits for an agent to register or reregister, and admits it.
    pub(crate) async fn register(&mut self) -> (Upid, Received) {
        loop {
            let (agent, received) = self.next().await;
            if self.admit(&agent, &received) {
                return (agent, received);
            }
        }
    }

    /// Admits the agent if the message is a registration or reregistration. Returns whether it was.
    pub(crate) fn admit(&self, agent: &Upid, received: &Received) -> bool {
        let connection = Some(MasterSlaveConnection { total_ping_timeout_seconds: Some(75.0) });
        let slave_id = AgentId { value: AGENT_ID.into() };
        match received {
            Received::Register(_) => self.send(agent, SlaveRegisteredMessage { slave_id, connection }),
            Received::Reregister(_) => {
                let reconciliations = Vec::new();
                self.send(agent, SlaveReregisteredMessage { slave_id, connection, reconciliations });
            }
            _ => return false,
        }
        true
    }

    /// Returns the next status update, skipping other messages.
    pub(crate) async fn update(&mut self) -> StatusUpdate {
        loop {
            if let (_, Received::Update(update)) = self.next().await {
                return update;
            }
        }
    }

    /// Acknowledges a status update on behalf of its framework.
    pub(crate) fn acknowledge(&self, agent: &Upid, update: &StatusUpdate) {
        self.send(
            agent,
            StatusUpdateAcknowledgementMessage {
                slave_id: AgentId { value: AGENT_ID.into() },
                framework_id: update.framework_id.clone(),
                task_id: update.status.task_id.clone(),
                uuid: update.uuid.clone().unwrap_or_default(),
            },
        );
    }
}
