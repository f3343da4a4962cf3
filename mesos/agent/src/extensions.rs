//! Applies hooks and secret resolvers to containers before launch.

use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::{ContainerId, ExecutorInfo, FrameworkInfo};
use mesos_containerizer_api::ContainerConfig;

use crate::process::Setup;

/// The environment variable that holds an executor's authentication token.
const TOKEN: &str = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

impl Setup {
    /// Adds the hooks' environment variables and the authentication token to an executor, then resolves its
    /// secrets.
    pub(crate) async fn extend_executor(
        &self,
        config: &mut ContainerConfig,
        container: &ContainerId,
        executor: &ExecutorInfo,
        framework: &FrameworkInfo,
    ) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        self.host_files.add_to(config);
        if !self.extensions.hooks.is_empty() {
            let added = self.extensions.hooks.decorate_executor(executor, framework).await?;
            added.into_iter().for_each(|variable| set(config, variable));
        }
        if let Some(token) = self.identity.token(container, executor)? {
            config.environment.insert(TOKEN.to_owned(), token);
        }
        Ok(self.resolve_secrets(config).await?)
    }

    /// Replaces secret references with their values. Without a secret resolver the references remain, and
    /// isolators reject them.
    pub(crate) async fn resolve_secrets(&self, config: &mut ContainerConfig) -> Result<(), String> {
        match &self.extensions.secrets {
            Some(secrets) => secrets.resolve(&mut config.command, config.container.as_mut()).await,
            None => Ok(()),
        }
    }
}

/// Sets an environment variable, overriding any variable of the same name in the command.
fn set(config: &mut ContainerConfig, variable: Variable) {
    let own = &mut config.command.environment.get_or_insert_default().variables;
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
