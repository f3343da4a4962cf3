//! From Mesos' messages to the engine's, and back. Nothing here reads a clock, a file or a socket.
//!
//! A container is put together as the JSON that the engine's documentation shows. An error is a sentence for the
//! framework, and names the field.

pub(crate) mod answers;
pub(crate) mod command;
mod limits;
mod network;
mod parameters;
mod volumes;

use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1::ContainerInfo;
use mesos_containerizer::ContainerConfig;
use mesos_images::{ImageName, Login, Source};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Options;
use crate::engine::Engine;
pub(crate) use limits::Limits;

/// What comes before the id in the name of a container, as in Mesos.
const NAME_PREFIX: &str = "mesos-";

/// The label that says whose a container is.
pub(crate) const OWNER_LABEL: &str = "org.apache.mesos.work_dir";

/// What the engine calls a container.
pub(crate) fn name(id: &str) -> String {
    format!("{NAME_PREFIX}{id}")
}

/// The instructions of a stand-in: all that it takes to run a container.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Plan {
    pub(crate) engine: Engine,
    pub(crate) name: String,
    pub(crate) sandbox: PathBuf,
    /// Where its persistent volumes are on the machine.
    pub(crate) volumes: Vec<PathBuf>,
    pub(crate) image: ImageName,
    pub(crate) force_pull: bool,
    /// The agent's own, for the registry of the image.
    pub(crate) login: Option<Login>,
    pub(crate) pull_timeout: Duration,
    pub(crate) stop_timeout: Duration,
    /// Whether the container is for a command task. The body has no command then: that comes with the task.
    pub(crate) for_task: bool,
    pub(crate) body: Value,
}

pub(crate) fn plan(id: &str, config: &ContainerConfig, options: &Options) -> Result<Plan, String> {
    let info = config.container.as_ref().ok_or("it has no ContainerInfo")?;
    let docker = info.docker.as_ref().ok_or("a container of type DOCKER needs 'docker'")?;
    refuse_unsupported(info, config)?;
    let image = ImageName::parse(&docker.image, &Source::default()).map_err(|error| error.to_string())?;
    let name = name(id);
    let mut body = json!({
        "Image": docker.image,
        "Hostname": info.hostname,
        "Env": command::environment(&name, config, options)?,
        "HostConfig": { "Privileged": docker.privileged() },
    });
    Limits::new(&config.resources, options.enable_cfs).add(&mut body, options.limit_swap);
    volumes::add(&mut body, info, config, &options.sandbox_directory)?;
    network::add(&mut body, info, docker, &config.resources)?;
    parameters::add(&mut body, &docker.parameters)?;
    // Last, so that no parameter hides the container from its agent.
    body["Labels"][OWNER_LABEL] = json!(options.work_dir.to_string_lossy());
    if !config.image_is_for_task {
        command::set(&mut body, &config.command)?;
    }
    Ok(Plan {
        engine: options.engine(),
        name,
        sandbox: config.directory.clone(),
        volumes: config.volumes.iter().map(|volume| volume.directory.clone()).collect(),
        force_pull: docker.force_pull_image(),
        login: options.credentials.login(image.registry()).cloned(),
        image,
        pull_timeout: options.pull_timeout,
        stop_timeout: options.stop_timeout,
        for_task: config.image_is_for_task,
        body: without_nulls(body),
    })
}

/// To pass over these would run something else than was asked for, perhaps with more rights.
fn refuse_unsupported(info: &ContainerInfo, config: &ContainerConfig) -> Result<(), String> {
    let linux = info.linux_info.as_ref().is_some_and(|linux| *linux != Default::default());
    let rlimits = info.rlimit_info.as_ref().is_some_and(|info| !info.rlimits.is_empty());
    let gpus = limits::sum(&config.resources, "gpus").is_some_and(|gpus| gpus > 0.0);
    let unsupported = [
        (linux, "'linux_info': use the parameters cap-add, cap-drop and pid"),
        (rlimits, "'rlimit_info': use the parameter ulimit"),
        (info.tty_info.is_some(), "'tty_info': use the type MESOS"),
        (gpus, "gpus: use the type MESOS"),
    ];
    match unsupported.iter().find(|(asked, _)| *asked) {
        Some((_, what)) => Err(format!("a Docker container cannot have {what}")),
        None => Ok(()),
    }
}

/// Removes the members that are not set, at any depth.
fn without_nulls(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(without_nulls).collect(),
        Value::Object(members) => {
            let set = members.into_iter().filter(|(_, member)| !member.is_null());
            set.map(|(name, member)| (name, without_nulls(member))).collect()
        }
        value => value,
    }
}

/// Adds to a list, which may not be there yet.
fn push(list: &mut Value, item: Value) {
    match list {
        Value::Array(items) => items.push(item),
        _ => *list = json!([item]),
    }
}

#[cfg(test)]
mod tests;
