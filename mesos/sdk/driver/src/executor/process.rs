//! The executor driver's actor.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use libprocess::{Context, Process, TaskHandle, Upid};
use mesos_api::internal::{
    ExecutorRegisteredMessage, ExecutorReregisteredMessage, ExecutorToFrameworkMessage,
    FrameworkToExecutorMessage, KillTaskMessage, ReconnectExecutorMessage, RegisterExecutorMessage,
    ReregisterExecutorMessage, RunTaskMessage, ShutdownExecutorMessage, StatusUpdate,
    StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::v1::{TaskId, TaskInfo, TaskState, TaskStatus};
use nix::sys::signal::{Signal, killpg};
use tracing::{info, warn};

use super::{ExecutorConfig, ExecutorEvent};
use crate::lifecycle::Lifecycle;

pub(super) struct ExecutorProcess {
    config: ExecutorConfig,
    lifecycle: Arc<Lifecycle<ExecutorEvent>>,
    phase: Phase,
    /// The tasks without an acknowledged update.
    tasks: BTreeMap<TaskId, TaskInfo>,
    /// The unacknowledged updates, oldest first.
    updates: VecDeque<StatusUpdate>,
}

enum Phase {
    Registering,
    Connected,
    /// The agent is lost, and the recovery timeout is running.
    Recovering(TaskHandle),
    ShuttingDown,
}

impl Process for ExecutorProcess {
    const ID_PREFIX: &'static str = "executor";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|process, _, _, message: ExecutorRegisteredMessage| {
            process.connected(ExecutorEvent::Registered(Box::new(message)))
        });
        cx.install(|process, _, _, message: ExecutorReregisteredMessage| {
            process.connected(ExecutorEvent::Reregistered(message.slave_info))
        });
        cx.install(|process, cx, from, _: ReconnectExecutorMessage| process.reregister(cx, from));
        cx.install(|process, _, _, RunTaskMessage { task, .. }| {
            process.tasks.insert(task.task_id.clone(), task.clone());
            process.deliver(ExecutorEvent::Launch(Box::new(task)));
        });
        cx.install(|process, _, _, message: KillTaskMessage| {
            process.deliver(ExecutorEvent::Kill(message.task_id))
        });
        cx.install(|process, _, _, message: FrameworkToExecutorMessage| {
            process.deliver(ExecutorEvent::Message(message.data))
        });
        cx.install(|process, _, _, message: StatusUpdateAcknowledgementMessage| {
            process.tasks.remove(&message.task_id);
            if let Some(index) = process.updates.iter().position(|update| update.uuid() == message.uuid) {
                process.updates.remove(index);
            }
        });
        cx.install(|process, cx, _, _: ShutdownExecutorMessage| process.shut_down(cx));
        let ExecutorConfig { agent, framework_id, executor_id, .. } = self.config.clone();
        cx.link(&agent);
        cx.send(&agent, &RegisterExecutorMessage { framework_id, executor_id });
    }

    fn exited(&mut self, cx: &mut Context<Self>, _: &Upid) {
        match (&self.phase, self.config.recovery_timeout) {
            (Phase::Connected, Some(timeout)) => {
                warn!(?timeout, "lost the connection to the agent; waiting for it to restart");
                let expired = cx.node().clock().sleep(timeout);
                self.phase = Phase::Recovering(cx.spawn(expired, |process, cx, _| process.shut_down(cx)));
            }
            (Phase::Recovering(_), _) => {}
            _ => self.shut_down(cx),
        }
    }
}

impl ExecutorProcess {
    pub(super) fn new(config: ExecutorConfig, lifecycle: Arc<Lifecycle<ExecutorEvent>>) -> Self {
        Self {
            config,
            lifecycle,
            phase: Phase::Registering,
            tasks: BTreeMap::new(),
            updates: VecDeque::new(),
        }
    }

    fn deliver(&self, event: ExecutorEvent) {
        if !matches!(self.phase, Phase::ShuttingDown) {
            self.lifecycle.push(event, None);
        }
    }

    fn connected(&mut self, event: ExecutorEvent) {
        match &self.phase {
            Phase::ShuttingDown => return,
            Phase::Recovering(timeout) => timeout.cancel(),
            Phase::Registering | Phase::Connected => {}
        }
        info!(agent = %self.config.agent, "registered with the agent");
        self.phase = Phase::Connected;
        self.deliver(event);
    }

    fn reregister(&mut self, cx: &mut Context<Self>, agent: &Upid) {
        self.config.agent = agent.clone();
        let ExecutorConfig { framework_id, executor_id, .. } = self.config.clone();
        let (tasks, updates) = (self.tasks.values().cloned().collect(), self.updates.clone().into());
        // The connection to the previous agent may be half-open.
        cx.relink(agent);
        cx.send(agent, &ReregisterExecutorMessage { executor_id, framework_id, tasks, updates });
    }

    fn shut_down(&mut self, cx: &Context<Self>) {
        if matches!(self.phase, Phase::ShuttingDown) {
            return;
        }
        info!("shutting down the executor");
        self.deliver(ExecutorEvent::Shutdown);
        self.phase = Phase::ShuttingDown;
        if let Some(grace) = self.config.shutdown_grace_period {
            // This timer belongs to the node, so stopping the driver does not cancel it.
            cx.node().clock().sleep(grace).on_any(move |elapsed| {
                if elapsed.is_ok() {
                    warn!(?grace, "the executor did not exit in time; killing its process group");
                    let _ = killpg(nix::unistd::getpgrp(), Signal::SIGKILL);
                }
            });
        }
    }

    pub(super) fn send_update(&mut self, cx: &Context<Self>, mut status: TaskStatus) {
        if status.state() == TaskState::TaskStaging {
            return self.lifecycle.fail("An executor cannot send TASK_STAGING".to_owned());
        }
        let ExecutorConfig { agent, agent_id, framework_id, executor_id, .. } = self.config.clone();
        let (timestamp, uuid) = (cx.now().as_secs_f64(), Some(uuid::Uuid::new_v4().as_bytes().to_vec()));
        (status.timestamp, status.uuid, status.agent_id) =
            (Some(timestamp), uuid.clone(), Some(agent_id.clone()));
        let update = StatusUpdate {
            framework_id,
            executor_id: Some(executor_id),
            slave_id: Some(agent_id),
            status,
            timestamp,
            uuid,
            latest_state: None,
        };
        self.updates.push_back(update.clone());
        cx.send(&agent, &StatusUpdateMessage { update, pid: Some(cx.upid().to_string()) });
    }

    pub(super) fn send_message(&self, cx: &Context<Self>, data: Vec<u8>) {
        let ExecutorConfig { agent, agent_id: slave_id, framework_id, executor_id, .. } = self.config.clone();
        cx.send(&agent, &ExecutorToFrameworkMessage { slave_id, framework_id, executor_id, data });
    }
}
