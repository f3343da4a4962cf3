//! Images for a user without root.
//!
//! The agent's whole process becomes root of a user namespace, where it can unpack, mount and remove images.
//! Containers without an image are forked from a zygote that stays outside, so they keep the user's own identity.
//! Another process stays there to run credential helpers.

use std::path::PathBuf;
use std::sync::OnceLock;
use std::{fs, io};

use mesos_linux::user_namespace::{self, NoSubordinateIds};
use mesos_provisioner::HelperRunner;

use crate::Helper;
use crate::launcher::Zygote;

/// Is 1 if only programs whose AppArmor profile allows it can use user namespaces, as on Ubuntu.
const APPARMOR_RESTRICTION: &str = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";

static OUTSIDE: OnceLock<Outside> = OnceLock::new();

struct Outside {
    user: String,
    zygote: Zygote,
    helper_runner: HelperRunner,
}

/// An error entering a user namespace.
#[derive(Debug, thiserror::Error)]
pub enum EnterError {
    /// The kernel does not allow it. The process is unchanged.
    #[error(transparent)]
    Forbidden(Forbidden),
    /// A later step has failed, and the process may have lost its identity.
    #[error("failed to enter a user namespace")]
    Failed(#[from] io::Error),
}

/// What forbids user namespaces, and how to allow them.
#[derive(Debug, thiserror::Error)]
pub enum Forbidden {
    /// AppArmor restricts them, and this program has no profile.
    #[error(
        "AppArmor forbids user namespaces for this program ({cause}): run as root, or allow them for it alone: \
         write 'abi <abi/4.0>, profile mesos \"{}\" flags=(unconfined) {{ userns, }}' to /etc/apparmor.d/mesos, \
         and run 'apparmor_parser -r /etc/apparmor.d/mesos' as root",
        program.display()
    )]
    AppArmor {
        /// The path of this program.
        program: PathBuf,
        /// The kernel's error.
        cause: io::Error,
    },
    /// A sysctl or a seccomp filter does.
    #[error(
        "the kernel forbids user namespaces ({0}): run as root, or set the sysctls user.max_user_namespaces=1024 \
         and, where it exists, kernel.unprivileged_userns_clone=1"
    )]
    Kernel(io::Error),
}

impl Forbidden {
    fn new(cause: io::Error, is_restricted_by_apparmor: bool) -> Self {
        if is_restricted_by_apparmor && cause.kind() == io::ErrorKind::PermissionDenied {
            let program = std::env::current_exe().unwrap_or_else(|_| "/usr/bin/mesos".into());
            return Self::AppArmor { program, cause };
        }
        Self::Kernel(cause)
    }
}

/// Makes this process root of a user namespace. If that has no other user, returns the reason. Must be called
/// before the process starts any threads.
///
/// # Errors
///
/// Fails if the kernel does not allow it.
pub fn enter(helper: &Helper) -> Result<Option<NoSubordinateIds>, EnterError> {
    user_namespace::check().map_err(|cause| {
        let is_restricted = fs::read_to_string(APPARMOR_RESTRICTION).is_ok_and(|value| value.trim() == "1");
        EnterError::Forbidden(Forbidden::new(cause, is_restricted))
    })?;
    let outside = Outside {
        user: mesos_os::user_name(),
        zygote: Zygote::start(helper, false)?,
        helper_runner: HelperRunner::start(&crate::puller(helper))?,
    };
    let only_root = user_namespace::enter()?;
    OUTSIDE.get_or_init(|| outside);
    Ok(only_root)
}

/// Returns the process that runs credential helpers as the user that this one had before [`enter`].
#[must_use]
pub fn helper_runner() -> Option<HelperRunner> {
    OUTSIDE.get().map(|outside| outside.helper_runner.clone())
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

#[cfg(test)]
mod tests {
    use nix::errno::Errno;

    use super::*;

    #[test]
    fn advice_fits_what_forbids_the_namespace() {
        let profile = format!("profile mesos \"{}\"", std::env::current_exe().unwrap().display());
        for (cause, is_restricted, expected) in [
            (Errno::EPERM, true, profile.as_str()),
            (Errno::EACCES, true, "{ userns, }"),
            (Errno::ENOSPC, true, "user.max_user_namespaces"),
            (Errno::EPERM, false, "kernel.unprivileged_userns_clone"),
        ] {
            let advice = Forbidden::new(cause.into(), is_restricted).to_string();
            assert!(advice.contains(expected) && !advice.contains("apparmor_restrict"), "{advice}");
        }
    }
}
