//! `volume/sandbox_path`: exposes part of a container's own sandbox, or its parent's, at another path.

use std::path::Path;

use mesos_api::v1::volume::Mode;
use mesos_api::v1::volume::source::{SandboxPath, Type, sandbox_path};

use super::{bind_from_sandbox, is_below, volumes};
use crate::isolation::IsolationOptions;
use crate::isolator::InputError;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;
use crate::runtime::Record;
use crate::sandbox;

struct Sandboxes;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Sandboxes))
}

/// Returns the record of the container whose sandbox holds the volume.
fn origin<'a>(launch: &Launch<'a>, source: &SandboxPath) -> Result<&'a Record, BoxError> {
    if !is_below(Path::new(&source.path)) {
        return Err(
            format!("volume source '{}' must be a relative path within the sandbox", source.path).into()
        );
    }
    match (source.r#type(), launch.parent) {
        (sandbox_path::Type::Self_, _) => Ok(&launch.subject.record),
        (sandbox_path::Type::Parent, Some(parent)) => Ok(&parent.record),
        _ => Err(format!(
            "volume source '{}' must have type SELF, or PARENT in a nested container",
            source.path
        )
        .into()),
    }
}

impl Isolator for Sandboxes {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        for (index, volume) in volumes(launch) {
            let source = volume.source.as_ref().filter(|source| source.r#type() == Type::SandboxPath);
            let Some(source) = source.and_then(|source| source.sandbox_path.as_ref()) else { continue };
            let from = origin(launch, source)?;
            if info.has_mounts() {
                bind_from_sandbox(launch, info, volume, from, Path::new(&source.path))?;
            } else if volume.mode() == Mode::Ro {
                let path = &volume.container_path;
                return Err(format!(
                    "volume '{path}': read-only volumes require --isolation=filesystem/linux"
                )
                .into());
            } else {
                let path = Path::new(&volume.container_path);
                let user = launch.subject.record.user.as_deref();
                sandbox::link(
                    &launch.subject.record.directory,
                    path,
                    &from.directory.join(&source.path),
                    user,
                )
                .map_err(|error| InputError::volume(volume, error))?;
            }
            info.volumes.insert(index);
        }
        Ok(())
    }
}
