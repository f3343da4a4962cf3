//! `linux/seccomp`: restricts a container's system calls.

use std::path::{Component, Path, PathBuf};

use mesos_api::v1::SeccompInfo;
use mesos_linux::capabilities::Capabilities;
use mesos_linux::seccomp::{Filters, Profile};

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

/// Far larger than any real profile.
const PROFILE_SIZE_MAX: u64 = 1 << 20;

struct Seccomp {
    directory: PathBuf,
    allows_unconfined: bool,
    default_profile: Option<Profile>,
    /// The capabilities of containers that have no bounding set of their own.
    default_capabilities: Capabilities,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let default_path = options.seccomp_profile.as_deref();
    let directory = options.seccomp_config_dir.as_deref().or(default_path.and_then(Path::parent));
    let directory = directory
        .ok_or("a profile is required: set --seccomp_config_dir, and --seccomp_profile_name for a default")?;
    let default_capabilities = Capabilities::bounding()?;
    let default_profile = default_path.map(|path| read(path, default_capabilities)).transpose()?;
    if default_profile.as_ref().is_some_and(Profile::depends_on_capabilities)
        && !options.uses("linux/capabilities")
    {
        tracing::warn!(
            "the seccomp profile allows more to a process with capabilities, and every container counts as having \
             all; add linux/capabilities to --isolation and set --bounding_capabilities"
        );
    }
    Ok(Box::new(Seccomp {
        directory: directory.to_owned(),
        allows_unconfined: options.allow_unconfined_seccomp,
        default_profile,
        default_capabilities,
    }))
}

/// A profile that cannot be read, parsed or compiled.
#[derive(Debug, thiserror::Error)]
#[error("profile {}", path.display())]
struct InvalidProfile {
    path: PathBuf,
    source: BoxError,
}

/// Reads a profile and checks that it compiles.
fn read(path: &Path, capabilities: Capabilities) -> Result<Profile, InvalidProfile> {
    if path == Path::new("builtin") || path.ends_with("builtin") && !path.exists() {
        return Ok(Profile::builtin());
    }
    let invalid = |source| InvalidProfile { path: path.to_owned(), source };
    let text = stout::fs::read_text(path, PROFILE_SIZE_MAX).map_err(|error| invalid(error.into()))?;
    let profile: Profile = serde_json::from_str(&text).map_err(|error| invalid(error.into()))?;
    profile.compile(capabilities).map_err(|error| invalid(error.into()))?;
    let unknown = profile.unknown_calls();
    if !unknown.is_empty() {
        tracing::warn!(path = %path.display(), ?unknown, "the seccomp profile names system calls that are not known");
    }
    Ok(profile)
}

impl Seccomp {
    fn requested(&self, request: &SeccompInfo, capabilities: Capabilities) -> Result<Filters, BoxError> {
        match (request.profile_name.as_deref().map(Path::new), request.unconfined()) {
            (None, true) if self.allows_unconfined => Ok(Filters::default()),
            (None, true) => Err("'seccomp.unconfined' is forbidden by --no-allow_unconfined_seccomp".into()),
            (Some(_), false) if self.directory.is_empty() => {
                Err("'seccomp.profile_name' requires --seccomp_config_dir".into())
            }
            (Some(name), false) if name.components().all(|part| matches!(part, Component::Normal(_))) => {
                Ok(read(&self.directory.join(name), capabilities)?.compile(capabilities)?)
            }
            (Some(_), false) => Err("'seccomp.profile_name' must be a file in --seccomp_config_dir".into()),
            _ => Err("'seccomp' must set exactly one of 'profile_name' and 'unconfined'".into()),
        }
    }
}

impl Isolator for Seccomp {
    /// Runs after `linux/capabilities`, because a profile's rules can depend on capabilities.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let capabilities = info.bounding_capabilities.unwrap_or(self.default_capabilities);
        if let Some(request) = launch.linux_info().and_then(|linux| linux.seccomp.as_ref()) {
            info.seccomp = self.requested(request, capabilities)?;
        } else if let Some(target) = launch.debug_target()? {
            info.seccomp = target.into_workload_isolation().seccomp;
        } else if let Some(profile) = &self.default_profile {
            info.seccomp = profile.compile(capabilities)?;
        }
        Ok(())
    }
}
