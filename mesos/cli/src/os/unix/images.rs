//! The privileges that images need.

use mesos_linux::cgroups::Hierarchies;
use mesos_linux_containerizer::Helper;
pub(crate) use mesos_linux_containerizer::IMAGES_AUTO as ISOLATOR;
pub(crate) use mesos_linux_containerizer::rootless::user as user_outside;
use mesos_linux_containerizer::rootless::{self, EnterError};
use nix::unistd::{AccessFlags, access, geteuid};

use crate::commands::ImageSupport;

/// Whether any settings make images work on this system.
pub(crate) const ARE_POSSIBLE: bool = true;

/// Enters a user namespace unless this process is root already. The first call must precede all threads.
pub(crate) fn prepare() -> anyhow::Result<ImageSupport> {
    if !geteuid().is_root() {
        match rootless::enter(&Helper::default()) {
            Err(error @ EnterError::Forbidden(_)) => return Ok(ImageSupport::Unavailable(error.to_string())),
            entered => entered?,
        }
    }
    let memory = Hierarchies::mounted().ok().and_then(|hierarchies| hierarchies.find("memory"));
    let unenforced = match memory {
        _ if rootless::user().is_some() => Some("that needs cgroups: run this command as root"),
        Some(memory) if access(&memory.path, AccessFlags::W_OK).is_ok() => None,
        _ => Some("no writable memory cgroup is mounted: mount one at /sys/fs/cgroup"),
    };
    Ok(ImageSupport::Available { unenforced })
}
