//! Isolators that mount volumes into a container.

pub(super) mod csi;
pub(crate) mod groups;
pub(super) mod host_path;
pub(super) mod image;
pub(super) mod sandbox_path;

use std::path::Path;

use mesos_api::v1::Volume;
use mesos_api::v1::volume::Mode;

use super::{BoxError, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::runtime::Record;

/// Returns a container's volumes with their indexes.
pub(super) fn volumes<'a>(launch: &Launch<'a>) -> impl Iterator<Item = (usize, &'a Volume)> {
    launch.config.container.iter().flat_map(|container| &container.volumes).enumerate()
}

/// Returns a volume's mount point, given an absolute path or one relative to the sandbox, and whether to
/// create it if it is missing.
pub(super) fn place(
    launch: &Launch<'_>,
    info: &LaunchInfo,
    path: &Path,
) -> Result<(RootedPath, bool), BoxError> {
    let failed = |problem: &str| Err(format!("volume '{}': {problem}", path.display()).into());
    if path.file_name().is_none() {
        return failed("invalid mount point");
    }
    let has_root = info.rootfs.is_some();
    if !has_root && path.is_absolute() && !path.exists() {
        // Creating it would modify the host filesystem.
        return failed("the mount point does not exist on this host");
    }
    Ok(match (path.is_absolute(), &info.sandbox) {
        (true, _) => (RootedPath::new(info.root(), path), has_root),
        (false, Some(sandbox)) => (RootedPath::new(info.root(), sandbox.join(path)), true),
        (false, None) => (RootedPath::new(&launch.subject.record.directory, path), true),
    })
}

/// Adds a bind mount for a volume, private to the container.
pub(super) fn bind(
    launch: &Launch<'_>,
    info: &mut LaunchInfo,
    volume: &Volume,
    from: RootedPath,
) -> Result<(), BoxError> {
    let (to, make) = place(launch, info, Path::new(&volume.container_path))?;
    info.mounts.push(Mount::Bind { from, to, read_only: volume.mode() == Mode::Ro, make });
    Ok(())
}

/// If a sandbox path is inside a persistent volume, returns its location and whether the volume is read-only.
pub(crate) fn persistent(owner: &Record, path: &Path) -> Option<(RootedPath, bool)> {
    let path = owner.directory.join(path);
    // Search in reverse, because volumes can be nested.
    owner.volumes.iter().rev().find_map(|volume| {
        let rest = path.strip_prefix(owner.directory.join(&volume.path)).ok()?;
        // The volume itself may be a device, which has no paths below it.
        let place = match rest.is_empty() {
            true => RootedPath::at(&volume.directory),
            false => RootedPath::new(&volume.directory, rest),
        };
        Some((place, owner.is_read_only(volume)))
    })
}

/// Mounts a path from the sandbox of `owner`. Symlinks created by its user cannot escape that sandbox.
fn bind_from_sandbox(
    launch: &Launch<'_>,
    info: &mut LaunchInfo,
    volume: &Volume,
    owner: &Record,
    path: &Path,
) -> Result<(), BoxError> {
    let (from, read_only) =
        persistent(owner, path).unwrap_or_else(|| (RootedPath::new(&owner.directory, path), false));
    let mode = if read_only { Mode::Ro } else { volume.mode() };
    bind(launch, info, &Volume { mode: mode as i32, ..volume.clone() }, from)
}

/// Returns whether a path is relative and has no `..` components.
fn is_below(path: &Path) -> bool {
    use std::path::Component::{CurDir, Normal};
    path.components().all(|part| matches!(part, Normal(_) | CurDir))
}
