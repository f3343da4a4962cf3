//! Images for a user without root.
//!
//! The agent's whole process becomes root of a user namespace, where it can unpack, mount and remove images.
//! Containers without an image are forked from a zygote that stays outside, so they keep the user's own identity.

use std::io;
use std::sync::OnceLock;

use mesos_linux::user_namespace;

use crate::Helper;
use crate::launcher::Zygote;

static OUTSIDE: OnceLock<Outside> = OnceLock::new();

struct Outside {
    user: String,
    zygote: Zygote,
}

/// An error entering a user namespace.
#[derive(Debug, thiserror::Error)]
pub enum EnterError {
    /// The kernel does not allow it. The process is unchanged.
    #[error(
        "the kernel forbids user namespaces ({0}): run as root, or set the sysctls user.max_user_namespaces=1024 and, \
         where they exist, kernel.unprivileged_userns_clone=1 and kernel.apparmor_restrict_unprivileged_userns=0"
    )]
    Forbidden(io::Error),
    /// A later step has failed, and the process may have lost its identity.
    #[error("failed to enter a user namespace")]
    Failed(#[from] io::Error),
}

/// Makes this process root of a user namespace. Must be called before it starts any threads.
///
/// # Errors
///
/// Fails if the kernel does not allow it.
pub fn enter(helper: &Helper) -> Result<(), EnterError> {
    user_namespace::check().map_err(EnterError::Forbidden)?;
    let outside = Outside { user: mesos_os::user_name(), zygote: Zygote::start(helper, false)? };
    user_namespace::enter()?;
    OUTSIDE.get_or_init(|| outside);
    Ok(())
}

/// Returns the user that this process had before [`enter`].
#[must_use]
pub fn user() -> Option<&'static str> {
    OUTSIDE.get().map(|outside| outside.user.as_str())
}

pub(crate) fn zygote() -> Option<&'static Zygote> {
    OUTSIDE.get().map(|outside| &outside.zygote)
}

/// Returns whether the agent can act as the host's users.
pub(crate) fn is_privileged() -> bool {
    nix::unistd::geteuid().is_root() && user().is_none()
}
