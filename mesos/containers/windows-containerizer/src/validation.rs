//! Rejects container settings that Windows does not support.

use mesos_api::v1::container_info::Type;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{ContainerInfo, LinuxInfo, Resource};
use mesos_containerizer_api::{ContainerClass, ContainerConfig, Id};

/// Returns an error that names the first unsupported setting.
pub(crate) fn check(id: &Id, config: &ContainerConfig) -> Result<(), String> {
    let has_volumes = config.container.as_ref().is_some_and(|container| !container.volumes.is_empty());
    let general = [
        (config.user.is_some() || !config.command.user().is_empty(), "'command.user'"),
        (!id.is_root() && !config.resources.is_empty(), "a nested container with its own resources"),
        (config.class == ContainerClass::Debug && has_volumes, "a debug container with its own volumes"),
    ];
    match config.container.iter().flat_map(linux_fields).chain(general).find(|(is_set, _)| *is_set) {
        Some((_, setting)) => Err(format!("{setting} is not supported on Windows")),
        None if config.command.value().is_empty() => Err("the command is empty".to_owned()),
        None => check_resources(&config.resources),
    }
}

pub(crate) fn check_resources(resources: &[Resource]) -> Result<(), String> {
    match resources.iter().filter_map(Resource::sandbox_volume).any(|volume| volume.mode() == Mode::Ro) {
        true => Err("a read-only persistent volume is not supported on Windows".to_owned()),
        false => Ok(()),
    }
}

fn linux_fields(container: &ContainerInfo) -> [(bool, &'static str); 8] {
    let linux = container.linux_info.clone().unwrap_or_default();
    let capabilities = [&linux.capability_info, &linux.effective_capabilities, &linux.bounding_capabilities];
    [
        (container.r#type() == Type::Docker, "a container of type DOCKER"),
        (container.mesos.iter().any(|mesos| mesos.image.is_some()), "'container.mesos.image'"),
        (container.rlimit_info.iter().any(|info| !info.rlimits.is_empty()), "'container.rlimit_info'"),
        (capabilities.iter().any(|set| set.is_some()), "setting capabilities in 'container.linux_info'"),
        (linux != LinuxInfo::default(), "'container.linux_info'"),
        (container.tty_info.is_some(), "'container.tty_info'"),
        (container.hostname.is_some(), "'container.hostname'"),
        (
            container.network_infos.iter().any(|network| network.name.is_some()),
            "a named network in 'container.network_infos'",
        ),
    ]
}
