//! Converts command-line arguments to `CommandInfo` and `ContainerInfo`.

use mesos_api::v1::command_info::Uri;
use mesos_api::v1::environment::Variable;
use mesos_api::v1::{CommandInfo, ContainerInfo, Environment, Image, container_info, image};

/// Builds a `CommandInfo` for a shell command, or otherwise for a program and its arguments.
pub(super) fn command_info(
    shell: Option<String>,
    program: Vec<String>,
    variables: Vec<(String, String)>,
    user: Option<String>,
) -> CommandInfo {
    let variable = |(name, value)| Variable { name, value: Some(value), ..Variable::default() };
    let variables: Vec<_> = variables.into_iter().map(variable).collect();
    CommandInfo {
        shell: Some(shell.is_some()),
        value: shell.or_else(|| program.first().cloned()),
        arguments: program,
        environment: (!variables.is_empty()).then_some(Environment { variables }),
        user,
        ..CommandInfo::default()
    }
}

/// Builds a `MESOS` container that uses a Docker image.
pub(super) fn image_container(image: &str) -> ContainerInfo {
    let docker = image::Docker { name: image.to_owned(), ..Default::default() };
    let image = Image { r#type: image::Type::Docker as i32, docker: Some(docker), ..Default::default() };
    ContainerInfo {
        r#type: container_info::Type::Mesos as i32,
        mesos: Some(container_info::MesosInfo { image: Some(image) }),
        ..Default::default()
    }
}

/// Builds the URIs to fetch before a command runs.
pub(super) fn uris(values: Vec<String>) -> Vec<Uri> {
    values.into_iter().map(|value| Uri { value, ..Uri::default() }).collect()
}
