//! Isolators that show a container files from elsewhere.

pub(super) mod host_path;
pub(super) mod image;
pub(super) mod sandbox_path;

use std::path::Path;

use mesos_api::v1::Volume;
use mesos_api::v1::volume::Mode;

use super::{Launch, Problem};
use crate::launch_info::{LaunchInfo, Mount, Within};
use crate::runtime::Record;

/// The volumes of a container, each with its place among them.
pub(super) fn volumes<'a>(launch: &Launch<'a>) -> impl Iterator<Item = (usize, &'a Volume)> {
    launch.config.container.iter().flat_map(|container| &container.volumes).enumerate()
}

/// Where the container sees a volume: at an absolute path, or at one in its sandbox. And whether the place is made if
/// it is missing.
pub(super) fn place(launch: &Launch<'_>, info: &LaunchInfo, path: &Path) -> Result<(Within, bool), Problem> {
    let failed = |problem: &str| Err(format!("volume '{}': {problem}", path.display()).into());
    if path.file_name().is_none() {
        return failed("this is no place for a volume");
    }
    let has_root = info.rootfs.is_some();
    if !has_root && path.is_absolute() && !path.exists() {
        // It would be made on the machine itself.
        return failed("there is no such path on this machine");
    }
    Ok(match (path.is_absolute(), &info.sandbox) {
        (true, _) => (Within::new(info.root(), path), has_root),
        (false, Some(sandbox)) => (Within::new(info.root(), sandbox.join(path)), true),
        (false, None) => (Within::new(&launch.subject.record.directory, path), true),
    })
}

/// Mounts a volume for the container alone.
pub(super) fn bind(
    launch: &Launch<'_>,
    info: &mut LaunchInfo,
    volume: &Volume,
    from: Within,
) -> Result<(), Problem> {
    let (to, make) = place(launch, info, Path::new(&volume.container_path))?;
    info.mounts.push(Mount::Bind { from, to, read_only: volume.mode() == Mode::Ro, make });
    Ok(())
}

/// Where a path of a sandbox is if it lies in a persistent volume, and whether that may only be read.
pub(super) fn persistent(owner: &Record, path: &Path) -> Option<(Within, bool)> {
    let path = owner.directory.join(path);
    // From the end, since one may lie in another.
    owner.volumes.iter().rev().find_map(|volume| {
        let rest = path.strip_prefix(owner.directory.join(&volume.path)).ok()?;
        Some((Within::new(&volume.directory, rest), owner.is_read_only(volume)))
    })
}

/// Mounts what `owner` sees at a path in its sandbox. No link of its user leads out of that.
fn bind_from_sandbox(
    launch: &Launch<'_>,
    info: &mut LaunchInfo,
    volume: &Volume,
    owner: &Record,
    path: &Path,
) -> Result<(), Problem> {
    let (from, read_only) =
        persistent(owner, path).unwrap_or_else(|| (Within::new(&owner.directory, path), false));
    let mode = if read_only { Mode::Ro } else { volume.mode() };
    bind(launch, info, &Volume { mode: mode as i32, ..volume.clone() }, from)
}

/// Whether a path goes up nowhere and begins nowhere but here.
fn is_below(path: &Path) -> bool {
    use std::path::Component::{CurDir, Normal};
    path.components().all(|part| matches!(part, Normal(_) | CurDir))
}
