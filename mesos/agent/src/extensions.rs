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

/// Sets an environment variable, overriding any variable of the same name in the command.
fn set(config: &mut ContainerConfig, variable: Variable) {
    let is_oci_task = config.image_is_for_task && ProcessOptions::of(&config.command).is_some();
    let own = &mut config.command.environment.get_or_insert_default().variables;
    // The task's own variable wins, as it does in a task group.
    if is_oci_task && own.iter().any(|own| own.name == variable.name) {
        return;
    }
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
}
