//! Prepares the container of an executor for its launch.

use mesos_api::oci::ProcessOptions;
use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::{ContainerId, ExecutorInfo, FrameworkInfo};
use mesos_containerizer_api::ContainerConfig;

use crate::launcher::Launcher;
use crate::process::Setup;

/// The environment variable that holds an executor's authentication token.
const TOKEN: &str = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

impl Setup {
    /// Checks an executor's user, adds the hooks' environment variables and the authentication token, then
    /// resolves its secrets.
    pub(crate) async fn extend_executor(
        &self,
        config: &mut ContainerConfig,
        container: &ContainerId,
        executor: &ExecutorInfo,
        framework: &FrameworkInfo,
        launcher: &Launcher,
    ) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        // The task was authorized, but a hook may have changed it since.
        if let Some(user) = config.user.as_deref().filter(|_| self.flags.access.is_secure()) {
            launcher.check_user(self, user).await?;
        }
        self.host_files.add_to(config);
        if !self.extensions.hooks.is_empty() {
            let added = self.extensions.hooks.decorate_executor(executor, framework).await?;
            added.into_iter().for_each(|variable| set(config, variable));
        }
        if let Some(token) = self.identity.token(container, executor)? {
            config.environment.insert(TOKEN.to_owned(), token);
        }
        let user = config.user.clone();
        Ok(launcher.prepare(self, config, user).await?)
    }
}

/// Returns whether a command task's own variable takes precedence over a hook's, as it does in a task group.
fn takes_precedence(config: &ContainerConfig, own: &Variable) -> bool {
    // The command executor sets a task's plain variables again, but cannot resolve its secrets.
    let is_set_by_agent =
        own.r#type() == variable::Type::Secret || ProcessOptions::of(&config.command).is_some();
    config.image_is_for_task && is_set_by_agent
}

/// Sets an environment variable, overriding an executor's variable of the same name.
fn set(config: &mut ContainerConfig, variable: Variable) {
    let mut own = config.command.environment.iter().flat_map(|environment| &environment.variables);
    if own.any(|own| own.name == variable.name && takes_precedence(config, own)) {
        return;
    }
    let own = &mut config.command.environment.get_or_insert_default().variables;
    config.hook_variables.insert(variable.name.clone());
    own.retain(|own| own.name != variable.name);
    match variable.r#type() {
        variable::Type::Secret => own.push(variable),
        _ => drop(config.environment.insert(variable.name, variable.value.unwrap_or_default())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hook_variable_overrides_the_command_variable() {
        let variable = |name: &str, value: &str| {
            let (name, value) = (name.to_owned(), Some(value.to_owned()));
            Variable { name, value, ..Variable::default() }
        };
        let mut config = ContainerConfig::new(Default::default(), "/sandbox");
        config.command.environment.get_or_insert_default().variables =
            vec![variable("A", "own"), variable("B", "own")];
        set(&mut config, variable("A", "hook"));
        let own = config.command.environment.unwrap().variables;
        assert_eq!(own.iter().map(|variable| variable.name.as_str()).collect::<Vec<_>>(), ["B"]);
        assert_eq!(config.environment["A"], "hook");
    }

    #[test]
    fn secret_of_a_command_task_overrides_the_hook_variable() {
        let hook = Variable { name: "A".to_owned(), value: Some("hook".to_owned()), ..Variable::default() };
        let mut secret = Variable { name: "A".to_owned(), ..Variable::default() };
        secret.set_type(variable::Type::Secret);
        let mut config = ContainerConfig::new(Default::default(), "/sandbox");
        config.image_is_for_task = true;
        config.command.environment.get_or_insert_default().variables = vec![secret.clone()];
        set(&mut config, hook);
        assert_eq!(config.command.environment.unwrap().variables, [secret]);
        assert!(config.environment.is_empty());
    }
}
