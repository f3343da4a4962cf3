//! The privileges that images need.

use mesos_linux_containerizer::Helper;
pub(crate) use mesos_linux_containerizer::rootless::user as user_outside;
use mesos_linux_containerizer::rootless::{self, EnterError};
use nix::unistd::geteuid;

use crate::commands::ImageSupport;
use crate::output::note;

/// Whether any settings make images work on this system.
pub(crate) const ARE_POSSIBLE: bool = true;

/// Enters a user namespace unless this process is root already. The first call must precede all threads.
pub(crate) fn prepare() -> anyhow::Result<ImageSupport> {
    if !geteuid().is_root() {
        match rootless::enter(&Helper::default()) {
            Err(error @ EnterError::Forbidden(_)) => return Ok(ImageSupport::Unavailable(error.to_string())),
            Err(error) => return Err(error.into()),
            Ok(Some(reason)) => note(&format!("note: one user owns all files of an image, because {reason}")),
            Ok(None) => {}
        }
    }
    Ok(ImageSupport::Available)
}
