//! Calls from a scheduler to the master.

use libprocess::Context;
use mesos_api::v1::framework_info::capability;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{FrameworkInfo, TaskState, TaskStatus};
use tracing::warn;

use super::SchedulerEvent;
use super::process::SchedulerProcess;

pub(super) fn acknowledgement(status: &TaskStatus) -> Option<Call> {
    let (agent_id, task_id, uuid) = (status.agent_id.clone()?, status.task_id.clone(), status.uuid.clone()?);
    Some(Call::acknowledge(call::Acknowledge { agent_id, task_id, uuid }))
}

pub(super) fn fill_defaults(framework: &mut FrameworkInfo) {
    framework.id.take_if(|id| id.value.is_empty());
    if framework.user.is_empty() {
        framework.user = mesos_os::user_name();
    }
    if framework.hostname().is_empty() {
        framework.hostname = mesos_os::hostname();
    }
}

impl SchedulerProcess {
    pub(super) fn call(&mut self, cx: &Context<Self>, mut call: Call) {
        call.framework_id.clone_from(&self.config.framework.id);
        if let Some(update) = &mut call.update_framework {
            let info = &mut update.framework_info;
            fill_defaults(info);
            if info.id.is_some() && info.id != call.framework_id {
                return self.fail(cx, "An update cannot change the framework's ID".to_owned());
            }
            info.id.clone_from(&call.framework_id);
        }
        let has_settings = self.record_settings(&call);
        match self.master() {
            Some(master) => cx.send(master, &call),
            None if has_settings => self.has_unsent_settings = true,
            None => {
                warn!(kind = call.r#type().as_str_name(), "dropping call: the master is disconnected");
                self.report_lost_tasks(call, cx.now().as_secs_f64());
            }
        }
    }

    /// Keeps the settings of a call for later registrations. Returns whether it has any.
    fn record_settings(&mut self, call: &Call) -> bool {
        let config = &mut self.config;
        match (call.r#type(), &call.update_framework) {
            (call::Type::UpdateFramework, Some(update)) => {
                config.framework.clone_from(&update.framework_info);
                config.suppressed_roles.clone_from(&update.suppressed_roles);
                config.offer_constraints.clone_from(&update.offer_constraints);
            }
            (call::Type::Suppress, _) => {
                let named = call.suppress.as_ref().map_or(&[][..], |it| &it.roles);
                let own = mesos_resources::roles::of_framework(&config.framework).map(str::to_owned);
                let is_suppressed = |role: &String| {
                    named.is_empty() || named.contains(role) || config.suppressed_roles.contains(role)
                };
                config.suppressed_roles = own.filter(is_suppressed).collect();
            }
            (call::Type::Revive, _) => {
                let named = call.revive.as_ref().map_or(&[][..], |it| &it.roles);
                config.suppressed_roles.retain(|role| !named.is_empty() && !named.contains(role));
            }
            _ => return false,
        }
        true
    }

    pub(super) fn settings_call(&self) -> Call {
        let update = call::UpdateFramework {
            framework_info: self.config.framework.clone(),
            suppressed_roles: self.config.suppressed_roles.clone(),
            offer_constraints: self.config.offer_constraints.clone(),
        };
        Call::update_framework(update)
    }

    fn report_lost_tasks(&self, call: Call, timestamp: f64) {
        let mut capabilities = self.config.framework.capabilities.iter();
        let is_partition_aware = capabilities.any(|it| it.r#type() == capability::Type::PartitionAware);
        let state = if is_partition_aware { TaskState::TaskDropped } else { TaskState::TaskLost };
        for operation in call.accept.unwrap_or_default().operations {
            let grouped = operation.launch_group.unwrap_or_default().task_group.tasks;
            for task in operation.launch.unwrap_or_default().task_infos.into_iter().chain(grouped) {
                let status = TaskStatus {
                    task_id: task.task_id,
                    agent_id: Some(task.agent_id),
                    state: state as i32,
                    source: Some(Source::Master as i32),
                    reason: Some(Reason::MasterDisconnected as i32),
                    message: Some("Master disconnected".to_owned()),
                    timestamp: Some(timestamp),
                    ..TaskStatus::default()
                };
                self.lifecycle.push(SchedulerEvent::Update(Box::new(status)), None);
            }
        }
    }
}
