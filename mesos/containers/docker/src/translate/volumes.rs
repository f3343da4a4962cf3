//! The mounts of a container: its sandbox, persistent volumes and requested volumes.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use mesos_api::v1::volume::source::{Type, sandbox_path};
use mesos_api::v1::volume::{Mode, Source};
use mesos_api::v1::{ContainerInfo, Parameter, Volume, mount_propagation};
use mesos_linux_containerizer::ContainerConfig;
use serde_json::{Value, json};

use super::push;

/// Adds the mounts to `body`. `sandbox` is the path of the sandbox inside the container.
pub(super) fn add(
    body: &mut Value,
    info: &ContainerInfo,
    config: &ContainerConfig,
    sandbox: &Path,
) -> Result<(), String> {
    let mut mount_at = |target: &Path, mut mount: Value| {
        mount["Target"] = json!(target.to_string_lossy());
        push(&mut body["HostConfig"]["Mounts"], mount);
    };
    mount_at(sandbox, bind(&config.directory));
    for volume in &config.volumes {
        mount_at(&sandbox.join(&volume.path), sandbox_mount(&volume.path, config)?);
    }
    let driver = default_driver(info);
    for volume in &info.volumes {
        let mount = mount(volume, driver, config);
        let mut mount = mount.map_err(|problem| format!("volume '{}': {problem}", volume.container_path))?;
        if volume.mode() == Mode::Ro {
            mount["ReadOnly"] = json!(true);
        }
        mount_at(&sandbox.join(&volume.container_path), mount);
    }
    Ok(())
}

#[allow(deprecated, reason = "frameworks still send it")]
fn default_driver(info: &ContainerInfo) -> Option<&str> {
    info.docker.as_ref()?.volume_driver.as_deref()
}

fn mount(volume: &Volume, driver: Option<&str>, config: &ContainerConfig) -> Result<Value, String> {
    match (&volume.source, &volume.host_path) {
        _ if volume.image.is_some() => Err("image volumes are not supported for Docker containers".into()),
        (Some(source), _) => source_mount(source, driver, config),
        (None, Some(name)) if driver.is_some() && Path::new(name).is_relative() => {
            Ok(driver_mount(name, driver, &[]))
        }
        (None, Some(path)) => host_mount(Path::new(path), config),
        (None, None) => Ok(json!({ "Type": "volume" })),
    }
}

fn source_mount(source: &Source, driver: Option<&str>, config: &ContainerConfig) -> Result<Value, String> {
    match (source.r#type(), source) {
        (Type::DockerVolume, Source { docker_volume: Some(volume), .. }) => {
            let options = volume.driver_options.as_ref().map_or(&[][..], |options| &options.parameter);
            Ok(driver_mount(&volume.name, volume.driver.as_deref().or(driver), options))
        }
        (Type::HostPath, Source { host_path: Some(host), .. }) => {
            let mut mount = host_mount(Path::new(&host.path), config)?;
            let propagation = match host.mount_propagation.unwrap_or_default().mode() {
                mount_propagation::Mode::Bidirectional => "rshared",
                mount_propagation::Mode::HostToContainer => "rslave",
                mount_propagation::Mode::Unknown => return Ok(mount),
            };
            mount["BindOptions"]["Propagation"] = json!(propagation);
            Ok(mount)
        }
        (Type::SandboxPath, Source { sandbox_path: Some(own), .. })
            if own.r#type() != sandbox_path::Type::Parent =>
        {
            sandbox_mount(Path::new(&own.path), config)
        }
        _ => Err("its source must be a DOCKER_VOLUME, a HOST_PATH, or a SANDBOX_PATH of type SELF".into()),
    }
}

fn host_mount(path: &Path, config: &ContainerConfig) -> Result<Value, String> {
    if path.is_absolute() { Ok(bind(path)) } else { sandbox_mount(path, config) }
}

/// Returns a bind mount of a sandbox path. A path inside a persistent volume resolves to the volume's host
/// directory.
fn sandbox_mount(path: &Path, config: &ContainerConfig) -> Result<Value, String> {
    if !path.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir)) {
        return Err(format!("'{}' is not within the sandbox", path.display()));
    }
    let path = config.directory.join(path);
    // Search in reverse, because volumes can be nested.
    for volume in config.volumes.iter().rev() {
        let Ok(rest) = path.strip_prefix(config.directory.join(&volume.path)) else { continue };
        let mut mount = bind(&volume.directory.join(rest));
        let mut given =
            config.resources.iter().filter_map(|resource| resource.disk.as_ref()?.volume.as_ref());
        if given.any(|given| Path::new(&given.container_path) == volume.path && given.mode() == Mode::Ro) {
            mount["ReadOnly"] = json!(true);
        }
        return Ok(mount);
    }
    Ok(bind(&path))
}

fn bind(source: &Path) -> Value {
    let source: PathBuf = source.components().collect();
    json!({ "Type": "bind", "Source": source.to_string_lossy() })
}

fn driver_mount(name: &str, driver: Option<&str>, options: &[Parameter]) -> Value {
    let options: BTreeMap<_, _> = options.iter().map(|option| (&option.key, &option.value)).collect();
    json!({ "Type": "volume", "Source": name, "VolumeOptions": { "DriverConfig": { "Name": driver, "Options": options } } })
}
