//! `volume/host_path`: mounts host files and directories into a container.

use std::path::{Component, Path, PathBuf};

use mesos_api::v1::Volume;
use mesos_api::v1::mount_propagation::Mode;
use mesos_api::v1::volume::source::Type;

use super::{bind, bind_from_sandbox, volumes};
use crate::ContainerError;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, RootedPath};

struct HostPath {
    /// The directories in which missing paths are created.
    creatable: Vec<PathBuf>,
    allowed: Vec<PathBuf>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let listed = options.host_path_volume_force_creation.iter().flat_map(std::env::split_paths);
    let creatable: Vec<_> = listed.filter(|path| path != Path::new("")).collect();
    if creatable.iter().any(|path| path.is_relative()) {
        return Err("--host_path_volume_force_creation must list absolute paths".into());
    }
    match options.uses("filesystem/linux") || options.uses("filesystem/shared") {
        true => Ok(Box::new(HostPath { creatable, allowed: options.allowed_host_paths.clone() })),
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

/// Returns a path relative to the first of `roots` that contains it.
fn below(roots: &[PathBuf], path: &str) -> Option<RootedPath> {
    let found =
        roots.iter().find_map(|root| Some(RootedPath::new(root, Path::new(path).strip_prefix(root).ok()?)));
    found.filter(|it| !it.path.components().any(|part| part == Component::ParentDir))
}

impl HostPath {
    fn source(&self, path: &str, privileged: bool) -> Result<RootedPath, BoxError> {
        let is_unrestricted = privileged || self.allowed.iter().any(|root| root == Path::new("/"));
        let allowed = match is_unrestricted || self.allowed.iter().any(|root| root == Path::new(path)) {
            true => RootedPath::at(path),
            // A symbolic link must not lead out of the allowed directory.
            false => below(&self.allowed, path).ok_or_else(|| {
                format!("volume source '{path}' is not in the agent's --allowed_host_paths")
            })?,
        };
        if Path::new(path).exists() {
            return Ok(allowed);
        }
        let created = self.create_directory(path)?;
        Ok(if is_unrestricted || !allowed.root.exists() { created } else { allowed })
    }

    /// Returns the source for a missing path, which is created when it is mounted.
    fn create_directory(&self, path: &str) -> Result<RootedPath, BoxError> {
        let source = below(&self.creatable, path);
        let source = source.ok_or_else(|| format!("volume source '{path}' does not exist on this host"))?;
        std::fs::create_dir_all(&source.root).map_err(ContainerError::file("create", path))?;
        Ok(source)
    }
}

impl Isolator for HostPath {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        for (index, volume) in volumes(launch).filter(|(_, volume)| volume.image.is_none()) {
            let Some(path) = host_path(volume)? else { continue };
            match Path::new(path).is_absolute() {
                true => bind(launch, info, volume, self.source(path, launch.config.privileged)?)?,
                false => bind_from_sandbox(launch, info, volume, &launch.subject.record, Path::new(path))?,
            }
            info.volumes.insert(index);
        }
        Ok(())
    }
}
