//! A v0 protocol executor that runs in a model container and behaves like Mesos' executor driver.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Process, Upid};
use mesos_api::internal::{
    ExecutorRegisteredMessage, ExecutorReregisteredMessage, KillTaskMessage, ReconnectExecutorMessage,
    RegisterExecutorMessage, ReregisterExecutorMessage, RunTaskMessage, ShutdownExecutorMessage,
    StatusUpdate, StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::v1::{AgentId, ExecutorId, FrameworkId, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_linux_containerizer::Termination;

use crate::containers::Machine;
use crate::ledger::SharedLedger;

/// How long an executor waits for its agent to recover.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(15 * 60);

/// How long an idle executor waits before exiting.
const IDLE_MAX: Duration = Duration::from_secs(1);

/// A task's behavior, which its scheduler encodes in the task's data.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Plan {
    /// The run time in seconds, or `None` to run until killed.
    pub(crate) seconds: Option<u8>,
    pub(crate) fails: bool,
}

impl Plan {
    pub(crate) fn to_data(self) -> Vec<u8> {
        vec![self.seconds.unwrap_or(u8::MAX), u8::from(self.fails)]
    }

    fn of(task: &TaskInfo) -> Self {
        match task.data.as_deref() {
            Some([seconds, fails]) => {
                Self { seconds: Some(*seconds).filter(|seconds| *seconds != u8::MAX), fails: *fails == 1 }
            }
            None => match task.command.as_ref().map(|command| command.value()) {
                Some("finish") => Self { seconds: Some(4), fails: false },
                Some("fail") => Self { seconds: Some(1), fails: true },
                _ => Self { seconds: None, fails: false },
            },
            other => panic!("{} has no valid plan in its data: {other:?}", task.task_id),
        }
    }
}

pub(crate) struct Executor {
    machine: Arc<Machine>,
    container: String,
    ledger: SharedLedger,
    agent: Upid,
    agent_id: AgentId,
    framework: FrameworkId,
    id: ExecutorId,
    checkpoint: bool,
    connected: bool,
    running: BTreeSet<String>,
    /// Tasks for which the agent has not acknowledged any update.
    tasks: BTreeMap<String, TaskInfo>,
    /// Updates that the agent has not acknowledged.
    updates: Vec<StatusUpdate>,
    /// Counter for update UUIDs.
    count: u64,
}

impl Executor {
    pub(crate) fn new(
        machine: Arc<Machine>,
        container: &str,
        environment: &BTreeMap<String, String>,
        ledger: SharedLedger,
    ) -> Self {
        let get = |name: &str| environment[name].as_str();
        Self {
            machine,
            container: container.to_owned(),
            ledger,
            agent: get("MESOS_SLAVE_PID").parse().expect("the address of an agent"),
            agent_id: get("MESOS_SLAVE_ID").into(),
            framework: get("MESOS_FRAMEWORK_ID").into(),
            id: get("MESOS_EXECUTOR_ID").into(),
            checkpoint: get("MESOS_CHECKPOINT") == "1",
            connected: false,
            running: BTreeSet::new(),
            tasks: BTreeMap::new(),
            updates: Vec::new(),
            count: 0,
        }
    }

    fn run_task(&mut self, cx: &mut Context<Self>, task: TaskInfo) {
        let id = task.task_id.clone();
        let plan = Plan::of(&task);
        self.ledger.lock().begin(&id.value);
        self.machine.set_task(&self.container, Some(id.value.clone()));
        self.running.insert(id.value.clone());
        self.tasks.insert(id.value.clone(), task);
        self.send_update(cx, &id, TaskState::TaskRunning);
        if let Some(seconds) = plan.seconds {
            let end = if plan.fails { TaskState::TaskFailed } else { TaskState::TaskFinished };
            cx.delay(Duration::from_secs(seconds.into()), move |executor, cx| {
                executor.end_task(cx, &id, end)
            });
        }
    }

    fn end_task(&mut self, cx: &mut Context<Self>, id: &TaskId, state: TaskState) {
        if self.running.remove(&id.value) {
            self.machine.set_task(&self.container, None);
            self.send_update(cx, id, state);
        }
    }

    fn send_update(&mut self, cx: &mut Context<Self>, id: &TaskId, state: TaskState) {
        self.count += 1;
        let update = StatusUpdate {
            framework_id: self.framework.clone(),
            executor_id: Some(self.id.clone()),
            slave_id: Some(self.agent_id.clone()),
            status: TaskStatus {
                task_id: id.clone(),
                state: state as i32,
                agent_id: Some(self.agent_id.clone()),
                ..TaskStatus::default()
            },
            timestamp: cx.now().as_secs_f64(),
            uuid: Some(self.uuid()),
            latest_state: None,
        };
        self.ledger.lock().record_update(&update);
        self.updates.push(update.clone());
        cx.send(&self.agent, &StatusUpdateMessage { update, pid: Some(cx.upid().to_string()) });
    }

    /// Returns an update UUID made from the container's random ID and the counter.
    fn uuid(&self) -> Vec<u8> {
        let digits: Vec<u8> = self.container.bytes().filter(u8::is_ascii_hexdigit).take(16).collect();
        let container = u64::from_str_radix(&String::from_utf8_lossy(&digits), 16).expect("a UUID");
        [container.to_be_bytes(), self.count.to_be_bytes()].concat()
    }

    /// Handles the agent's acknowledgement of an update.
    fn accepted(&mut self, cx: &mut Context<Self>, task: &str, uuid: &[u8]) {
        self.ledger.lock().accept(task, uuid);
        self.updates.retain(|update| update.uuid.as_deref() != Some(uuid));
        self.tasks.remove(task);
        cx.delay(IDLE_MAX, |executor, cx| {
            if executor.running.is_empty() && executor.updates.is_empty() {
                executor.exit(cx);
            }
        });
    }

    fn exit(&mut self, cx: &mut Context<Self>) {
        self.machine.ended(&self.container, Termination { status: Some(0), ..Termination::default() });
        cx.terminate();
    }

    fn reregister(&mut self, cx: &mut Context<Self>, agent: &Upid) {
        self.agent = agent.clone();
        cx.link(agent);
        let message = ReregisterExecutorMessage {
            executor_id: self.id.clone(),
            framework_id: self.framework.clone(),
            tasks: self.tasks.values().cloned().collect(),
            updates: self.updates.clone(),
        };
        cx.send(agent, &message);
    }
}

impl Process for Executor {
    const ID_PREFIX: &'static str = "executor";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|executor, _cx, _from, _: ExecutorRegisteredMessage| executor.connected = true);
        cx.install(|executor, _cx, _from, _: ExecutorReregisteredMessage| executor.connected = true);
        cx.install(|executor, cx, from, _: ReconnectExecutorMessage| executor.reregister(cx, from));
        cx.install(|executor, cx, _from, message: RunTaskMessage| executor.run_task(cx, message.task));
        cx.install(|executor, cx, _from, message: KillTaskMessage| {
            executor.end_task(cx, &message.task_id, TaskState::TaskKilled);
        });
        cx.install(|executor, cx, _from, message: StatusUpdateAcknowledgementMessage| {
            executor.accepted(cx, &message.task_id.value, &message.uuid);
        });
        cx.install(|executor, cx, _from, _: ShutdownExecutorMessage| executor.exit(cx));
        cx.link(&self.agent);
        let message =
            RegisterExecutorMessage { framework_id: self.framework.clone(), executor_id: self.id.clone() };
        cx.send(&self.agent, &message);
    }

    fn exited(&mut self, cx: &mut Context<Self>, _agent: &Upid) {
        if !(self.checkpoint && std::mem::take(&mut self.connected)) {
            return self.exit(cx);
        }
        cx.delay(RECOVERY_TIMEOUT, |executor, cx| {
            if !executor.connected {
                executor.exit(cx);
            }
        });
    }
}
