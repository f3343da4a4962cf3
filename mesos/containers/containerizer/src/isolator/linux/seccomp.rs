//! `linux/seccomp`: restricts a container's system calls.

use mesos_linux::capabilities::Capabilities;
use mesos_linux::seccomp::Profile;

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

/// Far larger than any real profile.
const PROFILE_SIZE_MAX: u64 = 1 << 20;

struct Seccomp {
    profile: Profile,
    /// The capabilities of containers that have no bounding set of their own.
    default_capabilities: Capabilities,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let path = options
        .seccomp_profile
        .as_ref()
        .ok_or("a profile is required: set --seccomp_config_dir and --seccomp_profile_name")?;
    let invalid = |problem: String| format!("profile {}: {problem}", path.display());
    let text = stout::fs::read_text(path, PROFILE_SIZE_MAX).map_err(|error| invalid(error.to_string()))?;
    let profile: Profile = serde_json::from_str(&text).map_err(|error| invalid(error.to_string()))?;
    let default_capabilities = Capabilities::bounding()?;
    profile.compile(default_capabilities).map_err(invalid)?;
    Ok(Box::new(Seccomp { profile, default_capabilities }))
}

impl Isolator for Seccomp {
    /// Runs after `linux/capabilities`, because a profile's rules can depend on capabilities.
    fn prepare(&self, _: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        info.seccomp =
            self.profile.compile(info.bounding_capabilities.unwrap_or(self.default_capabilities))?;
        Ok(())
    }
}
