//! The command and environment variables of a container.

use std::collections::BTreeMap;

use mesos_api::v1::CommandInfo;
use mesos_api::v1::container_info::docker_info::Network;
use mesos_api::v1::environment::{Variable, variable};
use mesos_linux_containerizer::ContainerConfig;
use serde_json::{Value, json};

use crate::Options;

const SHELL: &str = "/bin/sh";

/// Sets the container's command. Without a shell, `value` overrides the image's entrypoint and `arguments`
/// its command.
pub(crate) fn set(body: &mut Value, command: &CommandInfo) -> Result<(), String> {
    match (command.shell(), command.value()) {
        (true, "") => {
            return Err(
                "'value' is required for a shell command; set 'shell' to false to run the image's command"
                    .into(),
            );
        }
        (true, script) => {
            body["Entrypoint"] = json!([SHELL]);
            body["Cmd"] = json!(["-c", script]);
        }
        (false, program) => {
            if !program.is_empty() {
                body["Entrypoint"] = json!([program]);
            }
            if !command.arguments.is_empty() {
                body["Cmd"] = json!(command.arguments);
            }
        }
    }
    Ok(())
}

/// Returns the exec configuration of a check command. As in all checks, the first argument is the program
/// name.
pub(crate) fn check_config(command: &CommandInfo) -> Result<Value, String> {
    let words = match command.shell() {
        true => [SHELL, "-c", command.value()].map(str::to_owned).to_vec(),
        false => command.value.iter().chain(command.arguments.iter().skip(1)).cloned().collect(),
    };
    Ok(json!({ "Cmd": words, "Env": with_command_variables(BTreeMap::new(), command)? }))
}

/// Returns the container's environment variables as `NAME=value`. They override those of the image.
pub(super) fn environment(
    name: &str,
    config: &ContainerConfig,
    options: &Options,
) -> Result<Vec<String>, String> {
    let base = options.executor_environment.as_ref().unwrap_or(&options.inherited_environment);
    let mut variables = config.environment.clone();
    variables.retain(|name, value| {
        let is_base = base.get(name) == Some(value);
        let is_agent_variable = name.starts_with("MESOS_") || name.starts_with("LIBPROCESS_");
        match config.image_is_for_task {
            // The remaining variables were set by hooks.
            true => !is_base && !is_agent_variable,
            false => !is_base || is_agent_variable || options.executor_environment.is_some(),
        }
    });
    // The agent's address does not exist on another network.
    let docker = config.container.as_ref().and_then(|container| container.docker.as_ref());
    if docker.is_some_and(|docker| docker.network() != Network::Host)
        && variables.get("LIBPROCESS_IP") == options.inherited_environment.get("LIBPROCESS_IP")
    {
        variables.remove("LIBPROCESS_IP");
    }
    variables.insert("MESOS_SANDBOX".to_owned(), options.sandbox_directory.display().to_string());
    variables.insert("MESOS_CONTAINER_NAME".to_owned(), name.to_owned());
    with_command_variables(variables, &config.command)
}

fn with_command_variables(
    mut variables: BTreeMap<String, String>,
    command: &CommandInfo,
) -> Result<Vec<String>, String> {
    for variable in command.environment.iter().flat_map(|environment| &environment.variables) {
        let value = value(variable)
            .map_err(|problem| format!("variable '{}': {problem}", variable.name.escape_debug()))?;
        variables.insert(variable.name.clone(), value.to_owned());
    }
    Ok(variables.iter().map(|(name, value)| format!("{name}={value}")).collect())
}

fn value(variable: &Variable) -> Result<&str, &'static str> {
    let value = match (variable.r#type(), variable.secret.as_ref().and_then(|secret| secret.value.as_ref())) {
        (variable::Type::Secret, Some(secret)) => {
            str::from_utf8(&secret.data).map_err(|_| "the secret is not valid UTF-8")?
        }
        (variable::Type::Secret, None) => {
            return Err("the secret has no value and the agent has no --secret_resolver");
        }
        _ => variable.value(),
    };
    if variable.name.is_empty() || variable.name.contains(['=', '\0']) || value.contains('\0') {
        return Err(
            "the name must be non-empty and contain no '=' or NUL, and the value must contain no NUL",
        );
    }
    Ok(value)
}
