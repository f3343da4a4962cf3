//! Keeps an executor of a closed agent from gaining privileges through a nested container.
//!
//! Its framework may be an owner of the cluster, so the ACLs are not enough. The executor gets what the framework has
//! asked for in its `ExecutorInfo` and its tasks.

use std::sync::Arc;

use mesos_api::redact;
use mesos_api::v1::{ContainerId, ContainerInfo};
use mesos_containerizer_api::{ContainerClass, ContainerConfig, UserPolicy};
use mesos_daemon::security::gate::Gate;
use mesos_workload::Executor;

use super::Incoming;

/// The users and containers that a framework has given to an executor.
pub(super) struct ExecutorLimits<'a>(&'a Executor);

impl<'a> ExecutorLimits<'a> {
    /// Returns the limits for the launch of a container, if an executor asks for it.
    pub(super) fn of(incoming: &'a Incoming, id: &ContainerId) -> Option<Self> {
        let is_executor = incoming.request.principal.as_ref().is_some_and(|it| it.value.is_none());
        let is_closed = Gate::of(incoming.agent.node()).is_some_and(|gate| gate.is_closed());
        incoming.view.owner(id).filter(|_| is_executor && is_closed).map(|(_, executor)| Self(executor))
    }

    /// Checks what the executor has asked for.
    pub(super) fn check(&self, config: &ContainerConfig) -> Result<(), String> {
        // The command executor launches none, and its task may have a user of its image.
        if self.0.for_command_task {
            return Err("A command task may not launch nested containers".to_owned());
        }
        if self.has_users_of_agent() {
            return Ok(());
        }
        if let Some(user) = config.command.user.as_ref().filter(|user| !self.users().contains(user)) {
            return Err(format!("Neither the executor nor one of its tasks has the user '{user}'"));
        }
        let capabilities = |container: &ContainerInfo| {
            let linux = container.linux_info.clone().unwrap_or_default();
            [linux.capability_info, linux.effective_capabilities, linux.bounding_capabilities]
        };
        let wanted = config.container.as_ref().map(capabilities).filter(|it| it.iter().any(Option::is_some));
        match wanted.is_none_or(|wanted| self.containers().any(|given| capabilities(given) == wanted)) {
            true => Ok(()),
            false => Err("Neither the executor nor one of its tasks has these capabilities".to_owned()),
        }
    }

    /// Limits the `USER` of an image that the framework has not named.
    pub(super) fn limit_image_user(&self, config: &mut ContainerConfig) {
        let image = |container: &ContainerInfo| redact::container(container).mesos?.image;
        let wanted = config.container.as_ref().and_then(image);
        let is_given = wanted.is_some() && self.containers().any(|given| image(given) == wanted);
        if is_given || self.has_users_of_agent() || config.class == ContainerClass::Debug {
            return;
        }
        let users = self.users();
        config.image_users = config.image_users.take().map(|policy| {
            UserPolicy(Arc::new(move |user| users.iter().any(|it| it == user) && policy.0(user)))
        });
    }

    /// Returns whether the executor can become any user that the agent can.
    fn has_users_of_agent(&self) -> bool {
        self.0.user.as_deref().is_none_or(|user| user == "root")
    }

    fn users(&self) -> Vec<String> {
        self.0.user.iter().chain(self.0.launched.values().flat_map(|task| &task.user)).cloned().collect()
    }

    fn containers(&self) -> impl Iterator<Item = &ContainerInfo> {
        self.0.info.container.iter().chain(self.0.launched.values().flat_map(|task| &task.container))
    }
}
