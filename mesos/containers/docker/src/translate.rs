//! Translation between Mesos messages and the Docker Engine API. This module does no I/O and reads no clock.
//!
//! A container's configuration is built as the JSON shown in the engine's documentation. Errors are messages
//! for the framework that name the offending field.

pub(crate) mod command;
pub(crate) mod gpus;
mod limits;
mod network;
mod parameters;
pub(crate) mod responses;
mod volumes;

use std::path::PathBuf;
use std::time::Duration;

pub(crate) use limits::Limits;
use mesos_api::v1::ContainerInfo;
use mesos_api::v1::resource::disk_info;
use mesos_api::v1::volume::source;
use mesos_images::{ImageName, Login, Source};
use mesos_linux_containerizer::ContainerConfig;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Options;
use crate::engine::Engine;

/// Prefix of the ID in a Docker container's name, as in Mesos.
const NAME_PREFIX: &str = "mesos-";

/// The label that identifies the agent that owns a container.
pub(crate) const OWNER_LABEL: &str = "org.apache.mesos.work_dir";

/// Returns the Docker name of the container with this ID.
pub(crate) fn name(id: &str) -> String {
    format!("{NAME_PREFIX}{id}")
}

/// Everything that a proxy process needs to run a container.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Plan {
    pub(crate) engine: Engine,
    pub(crate) name: String,
    pub(crate) sandbox: PathBuf,
    /// Host paths of the container's persistent volumes.
    pub(crate) volumes: Vec<PathBuf>,
    pub(crate) image: ImageName,
    pub(crate) force_pull: bool,
    /// The agent's credentials for the image's registry.
    pub(crate) login: Option<Login>,
    pub(crate) pull_timeout: Duration,
    pub(crate) stop_timeout: Duration,
    /// Whether the container runs a command task. If so, `body` has no command, because it arrives with the
    /// task.
    pub(crate) for_task: bool,
    pub(crate) body: Value,
}

pub(crate) fn plan(id: &str, config: &ContainerConfig, options: &Options) -> Result<Plan, String> {
    let info = config.container.as_ref().ok_or("a ContainerInfo is required")?;
    let docker = info.docker.as_ref().ok_or("'docker' is required for a container of type DOCKER")?;
    reject_unsupported(info, config)?;
    if !options.isolates_gpus && limits::sum(&config.resources, "gpus").is_some_and(|gpus| gpus > 0.0) {
        return Err("gpus require --isolation=cgroups/devices,gpu/nvidia".to_owned());
    }
    let image = ImageName::parse(&docker.image, &Source::default()).map_err(|error| error.to_string())?;
    let name = name(id);
    let mut body = json!({
        "Image": docker.image,
        "Hostname": info.hostname,
        "Env": command::environment(&name, config, options)?,
        "HostConfig": { "Privileged": docker.privileged() },
    });
    Limits::new(&config.resources, config.limits, options.enable_cfs).add(&mut body, options.limit_swap);
    volumes::add(&mut body, info, config, &options.sandbox_directory)?;
    network::add(&mut body, info, docker, &config.resources)?;
    parameters::add(&mut body, &docker.parameters)?;
    limits::yield_to(&mut body, &docker.parameters);
    network::add_default_dns(&mut body, docker.network(), &options.default_dns);
    // Set last, so that no parameter can hide the container from its agent.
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

/// Rejects unsupported fields. Ignoring them would run something other than what was requested, possibly with
/// more privileges.
fn reject_unsupported(info: &ContainerInfo, config: &ContainerConfig) -> Result<(), String> {
    let linux = info.linux_info.as_ref().is_some_and(|linux| *linux != Default::default());
    let rlimits = info.rlimit_info.as_ref().is_some_and(|info| !info.rlimits.is_empty());
    let mut disks = config.resources.iter().filter_map(|resource| resource.disk.as_ref()?.source.as_ref());
    let block = disks.any(|disk| disk.r#type() == disk_info::source::Type::Block);
    let mut sources = info.volumes.iter().filter_map(|volume| volume.source.as_ref());
    let csi = sources.any(|source| source.r#type() == source::Type::CsiVolume || source.csi_volume.is_some());
    let unsupported = [
        (block, "BLOCK disks: use a container of type MESOS"),
        (csi, "volumes of type CSI_VOLUME: use a container of type MESOS"),
        (linux, "'linux_info': use the parameters cap-add, cap-drop and pid"),
        (rlimits, "'rlimit_info': use the parameter ulimit"),
        (info.tty_info.is_some(), "'tty_info': use a container of type MESOS"),
    ];
    match unsupported.iter().find(|(asked, _)| *asked) {
        Some((_, what)) => Err(format!("Docker containers do not support {what}")),
        None => Ok(()),
    }
}

/// Recursively removes null members.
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

/// Appends `item` to `list`, creating the list if necessary.
fn push(list: &mut Value, item: Value) {
    match list {
        Value::Array(items) => items.push(item),
        _ => *list = json!([item]),
    }
}

#[cfg(test)]
mod tests;
