//! Tests of executors that use the v0 protocol.

use std::time::Duration;

use libprocess::{Context, Node, Pid, Process, Upid, WireMessage};
use mesos_agent::AgentFlags;
use mesos_api::internal::{
    ExecutorRegisteredMessage, ExecutorReregisteredMessage, KillTaskMessage, ReconnectExecutorMessage,
    RegisterExecutorMessage, ReregisterExecutorMessage, RunTaskMessage, ShutdownExecutorMessage,
    StatusUpdate, StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::v1::{AgentId, ExecutorId, FrameworkId, TaskId, TaskState, TaskStatus};
use tokio::sync::mpsc;

use crate::fixture::{Fixture, agent_pid, framework, run, run_task, task, tests};
use crate::master::Received;

tests![v0_executor_runs_a_task, v0_executor_reregisters_after_an_agent_crash];

#[derive(Debug, PartialEq, Clone)]
enum FromAgent {
    Registered,
    Reregistered,
    Reconnect(Upid),
    Run(String),
    Kill(String),
    Acknowledged(Vec<u8>),
    Shutdown,
}

struct V0Executor {
    sender: mpsc::UnboundedSender<FromAgent>,
}

impl Process for V0Executor {
    const ID_PREFIX: &'static str = "executor";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        fn on<M: WireMessage>(
            cx: &mut Context<V0Executor>,
            received: impl Fn(&Upid, M) -> FromAgent + Send + Sync + 'static,
        ) {
            cx.install(move |executor: &mut V0Executor, _cx, from, message: M| {
                let _ = executor.sender.send(received(from, message));
            });
        }
        on(cx, |_, _: ExecutorRegisteredMessage| FromAgent::Registered);
        on(cx, |_, _: ExecutorReregisteredMessage| FromAgent::Reregistered);
        on(cx, |from, _: ReconnectExecutorMessage| FromAgent::Reconnect(from.clone()));
        on(cx, |_, message: RunTaskMessage| FromAgent::Run(message.task.task_id.value));
        on(cx, |_, message: KillTaskMessage| FromAgent::Kill(message.task_id.value));
        on(cx, |_, message: StatusUpdateAcknowledgementMessage| FromAgent::Acknowledged(message.uuid));
        on(cx, |_, _: ShutdownExecutorMessage| FromAgent::Shutdown);
    }
}

struct ExecutorHandle {
    pid: Pid<V0Executor>,
    received: mpsc::UnboundedReceiver<FromAgent>,
}

fn framework_id() -> FrameworkId {
    FrameworkId { value: "F".into() }
}

impl ExecutorHandle {
    fn start(node: &Node) -> Self {
        let (sender, received) = mpsc::unbounded_channel();
        ExecutorHandle { pid: node.spawn(V0Executor { sender }), received }
    }

    fn send<M: WireMessage + Sync>(&self, agent: &Upid, message: M) {
        let agent = agent.clone();
        self.pid.tell(move |_executor, cx| cx.send(&agent, &message));
    }

    async fn next(&mut self) -> FromAgent {
        self.received.recv().await.unwrap()
    }

    fn update(&self, agent: &Upid, state: TaskState, number: u8) {
        let agent_id = AgentId { value: "S0".into() };
        let update = StatusUpdate {
            framework_id: framework_id(),
            executor_id: Some(ExecutorId { value: "e".into() }),
            slave_id: Some(agent_id.clone()),
            status: TaskStatus {
                task_id: TaskId { value: "t".into() },
                state: state as i32,
                agent_id: Some(agent_id),
                ..TaskStatus::default()
            },
            uuid: Some(vec![number; 16]),
            ..StatusUpdate::default()
        };
        self.send(agent, StatusUpdateMessage { update, pid: Some(self.pid.upid().to_string()) });
    }
}

/// Starts an agent with a registered v0 executor.
async fn started(
    fixture: &mut Fixture,
    node: &Node,
    checkpoint: bool,
) -> (mesos_agent::Agent, ExecutorHandle) {
    let agent = fixture.registered().await;
    let pid = agent_pid(&agent);
    fixture.master.send(&pid, run_task(framework(checkpoint), task("t", "e")));
    let mut v0_executor = ExecutorHandle::start(node);
    loop {
        let executor_id = ExecutorId { value: "e".into() };
        v0_executor.send(&pid, RegisterExecutorMessage { framework_id: framework_id(), executor_id });
        // An executor that the agent does not know yet is shut down, so retry.
        if v0_executor.next().await == FromAgent::Registered {
            break;
        }
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    assert_eq!(v0_executor.next().await, FromAgent::Run("t".into()));
    (agent, v0_executor)
}

fn v0_executor_runs_a_task() {
    run(|mut fixture| async move {
        let node = Node::builder().start().await.unwrap();
        let (agent, mut v0_executor) = started(&mut fixture, &node, false).await;
        let pid = agent_pid(&agent);
        v0_executor.update(&pid, TaskState::TaskRunning, 1);
        assert_eq!(v0_executor.next().await, FromAgent::Acknowledged(vec![1; 16]));
        let update = fixture.master.update().await;
        assert_eq!(update.status.executor_id.as_ref().unwrap().value, "e");
        fixture.master.acknowledge(&pid, &update);
        let kill = KillTaskMessage {
            framework_id: framework_id(),
            task_id: TaskId { value: "t".into() },
            kill_policy: None,
        };
        fixture.master.send(&pid, kill);
        assert_eq!(v0_executor.next().await, FromAgent::Kill("t".into()));
        v0_executor.update(&pid, TaskState::TaskKilled, 2);
        assert_eq!(v0_executor.next().await, FromAgent::Acknowledged(vec![2; 16]));
        assert_eq!(fixture.master.update().await.status.state(), TaskState::TaskKilled);
        agent.stop().await;
        node.shutdown().await;
    });
}

fn v0_executor_reregisters_after_an_agent_crash() {
    run(|mut fixture| async move {
        let node = Node::builder().start().await.unwrap();
        let (agent, mut v0_executor) = started(&mut fixture, &node, true).await;
        let pid = agent_pid(&agent);
        v0_executor.update(&pid, TaskState::TaskRunning, 1);
        assert_eq!(v0_executor.next().await, FromAgent::Acknowledged(vec![1; 16]));
        fixture.crash().await;
        let flags =
            AgentFlags { executor_reregistration_timeout: Some(Duration::from_secs(10)), ..fixture.flags() };
        let agent = fixture.agent(flags).await;
        let FromAgent::Reconnect(pid) = v0_executor.next().await else {
            panic!("the executor was not asked to reconnect")
        };
        let executor_id = ExecutorId { value: "e".into() };
        let (tasks, updates) = (Vec::new(), Vec::new());
        v0_executor.send(
            &pid,
            ReregisterExecutorMessage { executor_id, framework_id: framework_id(), tasks, updates },
        );
        assert_eq!(v0_executor.next().await, FromAgent::Reregistered);
        while !matches!(fixture.master.register().await, (_, Received::Reregister(_))) {}
        let update = fixture.master.update().await;
        assert_eq!(update.uuid, Some(vec![1; 16]), "the unacknowledged update is resent");
        agent.stop().await;
        node.shutdown().await;
    });
}
