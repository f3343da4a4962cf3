//! The agent's registration and reregistration messages.

use mesos_api::internal::{RegisterSlaveMessage, ReregisterSlaveMessage, archive};
use mesos_api::v1::{self, Task, TaskState, agent_info};

use crate::Workload;
use crate::model::{Executor, ExecutorState, Framework, new_task};

/// The message with which an agent registers with the master.
#[derive(Debug, Clone, PartialEq)]
pub enum RegistrationMessage {
    /// The first registration of an agent that has no ID yet.
    Register(Box<RegisterSlaveMessage>),
    /// The reregistration of an agent that has an ID, including its executors and tasks.
    Reregister(Box<ReregisterSlaveMessage>),
}

impl Workload {
    /// Returns the agent's capabilities.
    pub fn capabilities(&self) -> Vec<agent_info::Capability> {
        use agent_info::capability::Type;
        let always = [
            Type::MultiRole,
            Type::HierarchicalRole,
            Type::ReservationRefinement,
            Type::ResizeVolume,
            Type::AgentDraining,
            Type::TaskResourceLimits,
        ];
        let providers = [Type::ResourceProvider, Type::AgentOperationFeedback];
        let providers = providers.into_iter().filter(|_| self.options.resource_providers);
        let all = always.into_iter().chain(providers);
        all.map(|capability| agent_info::Capability { r#type: Some(capability as i32) }).collect()
    }

    /// Builds the registration message for the current state.
    pub fn registration(&self, version: &str) -> RegistrationMessage {
        let uuid = v1::Uuid { value: self.resource_version.clone() };
        // Include resources that are still being committed, because the master is not notified of them later.
        let checkpointed_resources = self.target_resources().to_protos();
        if self.info.id.is_none() {
            return RegistrationMessage::Register(Box::new(RegisterSlaveMessage {
                slave: self.info.clone(),
                checkpointed_resources,
                version: Some(version.to_owned()),
                agent_capabilities: self.capabilities(),
                resource_version_uuid: Some(uuid),
            }));
        }
        let mut message = ReregisterSlaveMessage {
            slave: self.info.clone(),
            checkpointed_resources,
            version: Some(version.to_owned()),
            agent_capabilities: self.capabilities(),
            resource_version_uuid: Some(uuid),
            ..Default::default()
        };
        for framework in self.frameworks.values() {
            message.frameworks.push(framework.info.clone());
            let id = framework.id();
            let staging = |task| new_task(task, TaskState::TaskStaging, &id);
            message.tasks.extend(framework.pending_tasks().map(staging));
            for executor in framework.executors.values() {
                let terminal = executor.terminated.values();
                let terminal = terminal.filter(|task| !executor.completing.contains(&task.task_id.value));
                message.tasks.extend(executor.launched.values().chain(terminal).cloned());
                message.tasks.extend(executor.queued.iter().map(staging));
                // The master does not track generated command executors.
                if !executor.for_command_task && executor.state != ExecutorState::Terminated {
                    message.executor_infos.push(executor.info.clone());
                }
            }
        }
        message.completed_frameworks = self.completed.iter().map(|framework| archived(framework)).collect();
        RegistrationMessage::Reregister(Box::new(message))
    }
}

fn archived(framework: &Framework) -> archive::Framework {
    let over = |executor: &Executor| -> Vec<Task> {
        executor.terminated.values().chain(&executor.completed).cloned().collect()
    };
    archive::Framework {
        framework_info: framework.info.clone(),
        pid: framework.pid.clone(),
        tasks: framework.completed.iter().flat_map(|executor| over(executor)).collect(),
    }
}
