//! The v0 protocol: messages from the master, schedulers and executors.

use libprocess::{Context, Upid};
use mesos_api::ext::v1::{VolumeAdmittedMessage, VolumesClaimedMessage};
use mesos_api::internal::DrainSlaveMessage;
use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, CheckpointResourcesMessage,
    ExecutorRegisteredMessage, ExecutorToFrameworkMessage, FrameworkToExecutorMessage, KillTaskMessage,
    PingSlaveMessage, ReconcileOperationsMessage, RegisterExecutorMessage, ReregisterExecutorMessage,
    RunTaskGroupMessage, RunTaskMessage, ShutdownExecutorMessage, ShutdownFrameworkMessage, ShutdownMessage,
    SlaveRegisteredMessage, SlaveReregisteredMessage, StatusUpdate, StatusUpdateAcknowledgementMessage,
    StatusUpdateMessage, UpdateFrameworkMessage,
};
use mesos_api::v1::{ExecutorId, FrameworkId, executor};
use mesos_daemon::security::gate::Gate;
use mesos_updates::{TaskKey, Uuid};
use mesos_workload::registration::{self, Confirmation};
use mesos_workload::{Input, Link, Phase, Subscription};
use tracing::{info, warn};

use crate::effects::send_to;
use crate::health::Confirmed;
use crate::process::AgentProcess;

/// Installs all message handlers.
pub(crate) fn install(cx: &mut Context<AgentProcess>) {
    cx.install(|agent, cx, from, confirmed: Confirmed<SlaveRegisteredMessage>| {
        let Confirmed { message, accepts_conditions } = confirmed;
        agent.resume_conditions(cx, from, &message.slave_id, accepts_conditions);
        agent.confirmed(cx, from, Confirmation::new(message.slave_id, message.connection, Vec::new()));
    });
    cx.install(|agent, cx, from, confirmed: Confirmed<SlaveReregisteredMessage>| {
        let Confirmed { message, accepts_conditions } = confirmed;
        agent.resume_conditions(cx, from, &message.slave_id, accepts_conditions);
        let confirmation = Confirmation::new(message.slave_id, message.connection, message.reconciliations);
        agent.confirmed(cx, from, confirmation);
    });
    cx.install(|agent, cx, from, message: PingSlaveMessage| agent.pinged(cx, from, message.connected));
    cx.install(|agent, cx, from, message: ShutdownMessage| agent.handle_shutdown(cx, from, message));
    cx.install(|agent, cx, from, message: VolumesClaimedMessage| agent.volumes_claimed(cx, from, message));
    cx.install(|agent, _cx, from, message: VolumeAdmittedMessage| agent.volume_admitted(from, message));
    install_from_master(cx);
    install_from_executors(cx);
    // Schedulers can also send this directly, because offers include the agent's address.
    cx.install(|agent, cx, from, message: FrameworkToExecutorMessage| {
        let (framework, executor, data) = (message.framework_id, message.executor_id, message.data);
        if agent.may_speak_for(&framework, from) {
            agent.step(cx, Input::FrameworkMessage { framework, executor, data });
        }
    });
    cx.install(|agent, cx, from, message: StatusUpdateAcknowledgementMessage| {
        if agent.may_speak_for(&message.framework_id, from) {
            agent.acknowledged(cx, from, message);
        }
    });
}

fn install_from_master(cx: &mut Context<AgentProcess>) {
    cx.install(|agent, cx, from, mut message: RunTaskMessage| {
        #[allow(deprecated)] // Older masters set this field.
        let id = message.framework_id.take();
        message.framework.id = message.framework.id.or(id);
        agent.handle_master_message(cx, from, || Input::RunTask {
            framework: Box::new(message.framework),
            pid: some_pid(message.pid),
            task: Box::new(message.task),
            launch_executor: message.launch_executor,
            versions: message.resource_version_uuids,
        });
    });
    cx.install(|agent, cx, from, message: RunTaskGroupMessage| {
        agent.handle_master_message(cx, from, || Input::RunTaskGroup {
            framework: Box::new(message.framework),
            executor: Box::new(message.executor),
            tasks: message.task_group.tasks,
            launch_executor: message.launch_executor,
            versions: message.resource_version_uuids,
        });
    });
    cx.install(|agent, cx, from, message: KillTaskMessage| {
        agent.handle_master_message(cx, from, || Input::KillTask {
            framework: message.framework_id,
            task: message.task_id,
            kill_policy: message.kill_policy,
        });
    });
    cx.install(|agent, cx, from, message: DrainSlaveMessage| {
        agent.handle_master_message(cx, from, || Input::Drain(message.config));
    });
    cx.install(|agent, cx, from, message: ShutdownExecutorMessage| {
        let (Some(framework), Some(executor)) = (message.framework_id, message.executor_id) else { return };
        agent.handle_master_message(cx, from, || Input::ShutdownExecutor { framework, executor });
    });
    cx.install(|agent, cx, from, message: ShutdownFrameworkMessage| {
        agent.handle_master_message(cx, from, || Input::ShutdownFramework(message.framework_id));
    });
    cx.install(|agent, cx, from, message: UpdateFrameworkMessage| {
        agent.handle_master_message(cx, from, || Input::UpdateFramework {
            framework: message.framework_id,
            info: message.framework_info.map(Box::new),
            pid: some_pid(message.pid),
        });
    });
    cx.install(|agent, cx, from, message: CheckpointResourcesMessage| {
        agent.handle_master_message(cx, from, || Input::CheckpointResources(message.resources));
    });
    cx.install(|agent, cx, from, message: ApplyOperationMessage| {
        agent.handle_master_message(cx, from, || Input::ApplyOperation(Box::new(message)));
    });
    cx.install(|agent, cx, from, message: AcknowledgeOperationStatusMessage| {
        agent.handle_master_message(cx, from, || Input::AcknowledgeOperation(message));
    });
    cx.install(|agent, cx, from, message: ReconcileOperationsMessage| {
        agent.handle_master_message(cx, from, || Input::ReconcileOperations(message));
    });
}

fn install_from_executors(cx: &mut Context<AgentProcess>) {
    cx.install(|agent, cx, from, message: RegisterExecutorMessage| {
        agent.handle_executor_registration(
            cx,
            from,
            message.framework_id,
            message.executor_id,
            Subscription::Register,
        );
    });
    cx.install(|agent, cx, from, message: ReregisterExecutorMessage| {
        let kind = Subscription::Reregister { tasks: message.tasks, updates: message.updates };
        agent.handle_executor_registration(cx, from, message.framework_id, message.executor_id, kind);
    });
    cx.install(|agent, cx, from, message: StatusUpdateMessage| {
        agent.handle_executor_update(cx, from, message.update)
    });
    cx.install(|agent, cx, from, message: ExecutorToFrameworkMessage| {
        let (framework, data) = (message.framework_id, message.data);
        if let Some(executor) = agent.executor_at(&framework, from) {
            agent.step(cx, Input::ExecutorMessage { framework, executor, data });
        }
    });
}

/// Returns the PID unless it is empty or invalid. HTTP schedulers have an empty PID.
fn some_pid(pid: Option<String>) -> Option<String> {
    pid.filter(|pid| pid.parse::<Upid>().is_ok_and(|pid| !pid.is_nobody()))
}

impl AgentProcess {
    /// Handles a message from the master, ignoring it unless the sender is the leader.
    fn handle_master_message(&mut self, cx: &mut Context<Self>, from: &Upid, input: impl FnOnce() -> Input) {
        if self.is_leader(from) {
            self.step_registration(cx, registration::Input::Message(Box::new(input())));
        }
    }

    pub(crate) fn is_leader(&self, from: &Upid) -> bool {
        let is_leader = self.leader.as_ref().is_some_and(|leader| leader.pid == *from);
        if !is_leader {
            let leader = self.leader.as_ref().map(|leader| leader.pid.to_string());
            warn!(
                %from, leader,
                "ignoring a message that is not from the leading master; if the sender is the leader, put its \
                 address in --master"
            );
        }
        is_leader
    }

    fn acknowledged(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: StatusUpdateAcknowledgementMessage,
    ) {
        // Older schedulers send acknowledgements directly to the agent.
        if from.id().starts_with("master")
            && (self.workload.phase() != Phase::Running || !self.is_leader(from))
        {
            return;
        }
        match Uuid::from_slice(&message.uuid) {
            Ok(uuid) => {
                let (framework, task) = (message.framework_id, message.task_id);
                self.updates.acknowledge(TaskKey::new(&framework, &task), uuid);
                self.step(cx, Input::Acknowledging { framework, task, uuid });
            }
            Err(error) => warn!(%from, %error, "ignoring an acknowledgement with an invalid UUID"),
        }
    }

    /// Handles the registration or reregistration of a v0 executor. Its PID is checkpointed before the agent
    /// responds.
    fn handle_executor_registration(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        framework: FrameworkId,
        executor: ExecutorId,
        kind: Subscription,
    ) {
        info!(%framework, %executor, %from, "received an executor registration");
        if self
            .workload
            .executor(&framework, &executor)
            .is_some_and(|it| !self.setup.identity.senders.may_act_as(from, it))
        {
            return;
        }
        if let Some(gate) = Gate::of(cx.node()) {
            gate.expect_plain(from.address());
        }
        cx.link(from);
        let link = Link::Pid(from.to_string());
        let Some(file) = self.workload.subscription_file(&framework, &executor, &link) else {
            self.step(cx, Input::Subscribe { framework, executor, link, kind });
            return;
        };
        cx.spawn(self.checkpoints.store(file), move |agent, cx, _| {
            agent.step(cx, Input::Subscribe { framework, executor, link, kind });
        });
    }

    /// Handles a status update from a v0 executor.
    fn handle_executor_update(&mut self, cx: &mut Context<Self>, from: &Upid, update: StatusUpdate) {
        if let Some(executor) = self.executor_at(&update.framework_id, from) {
            self.step(cx, Input::Update { update: Box::new(update), executor });
        }
    }

    /// Returns the executor whose PID is `from`. Other processes may not send messages on an executor's
    /// behalf.
    fn executor_at(&self, framework: &FrameworkId, from: &Upid) -> Option<ExecutorId> {
        let link = Link::Pid(from.to_string());
        let framework_here = self.workload.framework(framework);
        let found =
            framework_here.and_then(|it| it.executors.values().find(|executor| executor.link == link));
        if found.is_none() {
            warn!(%from, %framework, "ignoring a message that is not from an executor of the framework");
        }
        found
            .filter(|it| self.setup.identity.senders.may_act_as(from, it))
            .map(|executor| executor.info.executor_id.clone())
    }

    /// Returns whether to accept a message that a scheduler can also send directly.
    fn may_speak_for(&self, framework: &FrameworkId, from: &Upid) -> bool {
        let is_scheduler =
            || self.workload.framework(framework).is_some_and(|it| it.pid == Some(from.to_string()));
        self.setup.identity.credential.is_none() || is_scheduler() || self.is_leader(from)
    }
}

/// Sends an event to a v0 executor as the equivalent v0 message.
pub(crate) fn send_event(
    agent: &AgentProcess,
    cx: &Context<AgentProcess>,
    pid: &str,
    framework: &FrameworkId,
    event: &executor::Event,
) {
    use executor::event::Type;
    let slave_id = || agent.workload.info().id.clone().unwrap_or_default();
    match event.r#type() {
        Type::Subscribed => {
            let Some(subscribed) = &event.subscribed else { return };
            send_to(
                cx,
                pid,
                &ExecutorRegisteredMessage {
                    executor_info: subscribed.executor_info.clone(),
                    framework_id: framework.clone(),
                    framework_info: subscribed.framework_info.clone(),
                    slave_id: slave_id(),
                    slave_info: subscribed.agent_info.clone(),
                },
            );
        }
        Type::Launch => {
            let (Some(launch), Some(known)) = (&event.launch, agent.workload.framework(framework)) else {
                return;
            };
            send_to(
                cx,
                pid,
                &RunTaskMessage {
                    framework: known.info.clone(),
                    task: launch.task.clone(),
                    // Older executors require this field.
                    pid: Some(known.pid.clone().unwrap_or_default()),
                    ..Default::default()
                },
            );
        }
        Type::Kill => {
            let Some(kill) = &event.kill else { return };
            send_to(
                cx,
                pid,
                &KillTaskMessage {
                    framework_id: framework.clone(),
                    task_id: kill.task_id.clone(),
                    kill_policy: kill.kill_policy,
                },
            );
        }
        Type::Acknowledged => {
            let Some(acknowledged) = &event.acknowledged else { return };
            send_to(
                cx,
                pid,
                &StatusUpdateAcknowledgementMessage {
                    slave_id: slave_id(),
                    framework_id: framework.clone(),
                    task_id: acknowledged.task_id.clone(),
                    uuid: acknowledged.uuid.clone(),
                },
            );
        }
        Type::Message => {
            let Some(message) = &event.message else { return };
            let executor = agent.workload.framework(framework).and_then(|framework| {
                let reached =
                    framework.executors.values().find(|executor| executor.link == Link::Pid(pid.to_owned()));
                reached.map(|executor| executor.info.executor_id.clone())
            });
            send_to(
                cx,
                pid,
                &FrameworkToExecutorMessage {
                    slave_id: slave_id(),
                    framework_id: framework.clone(),
                    executor_id: executor.unwrap_or_default(),
                    data: message.data.clone(),
                },
            );
        }
        Type::Shutdown => send_to(cx, pid, &ShutdownExecutorMessage::default()),
        Type::LaunchGroup | Type::Error | Type::Heartbeat | Type::Unknown => {
            warn!(pid, kind = event.r#type().as_str_name(), "dropping an event that has no v0 equivalent");
        }
    }
}
