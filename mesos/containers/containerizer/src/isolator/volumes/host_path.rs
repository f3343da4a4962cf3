//! `volume/host_path`: mounts host files and directories into a container.

use std::path::Path;

use mesos_api::v1::Volume;
use mesos_api::v1::mount_propagation::Mode;
use mesos_api::v1::volume::source::Type;

use super::{bind, bind_from_sandbox, volumes};
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, RootedPath};

struct HostPath;

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    match options.uses("filesystem/linux") || options.uses("filesystem/shared") {
        true => Ok(Box::new(HostPath)),
        false => Err("filesystem/linux is required: add it to --isolation".into()),
    }
}

/// Returns the host path if this is a host path volume.
fn host_path(volume: &Volume) -> Result<Option<&str>, BoxError> {
    let Some(source) = &volume.source else { return Ok(volume.host_path.as_deref()) };
    if source.r#type() != Type::HostPath {
        return Ok(None);
    }
    let host = source.host_path.as_ref().ok_or("'host_path' is required for a volume of type HOST_PATH")?;
    if host.mount_propagation.as_ref().is_some_and(|propagation| propagation.mode() == Mode::Bidirectional) {
        return Err(format!(
            "volume '{}': bidirectional mount propagation is not supported",
            volume.container_path
        )
        .into());
    }
    Ok(Some(&host.path))
}

impl Isolator for HostPath {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        for (index, volume) in volumes(launch).filter(|(_, volume)| volume.image.is_none()) {
            let Some(path) = host_path(volume)? else { continue };
            match Path::new(path).is_absolute() {
                true if Path::new(path).exists() => bind(launch, info, volume, RootedPath::at(path))?,
                true => return Err(format!("volume source '{path}' does not exist on this host").into()),
                false => bind_from_sandbox(launch, info, volume, &launch.subject.record, Path::new(path))?,
            }
            info.volumes.insert(index);
        }
        Ok(())
    }
}
