//! The switch to the user of a container.

use mesos_linux::capabilities::Capabilities;
use mesos_linux::process::Identity;
use mesos_linux::user_namespace::{self, IdMapping};
use nix::sys::prctl;
use nix::unistd::geteuid;

use super::{HelperError, confine};
use crate::launch_info::LaunchInfo;

/// A user that is resolved before the host's user database goes out of sight.
pub(super) enum User {
    /// The one that the helper runs as.
    Unchanged,
    Other {
        name: String,
        identity: Identity,
    },
    /// Root of the agent's user namespace, with these IDs in a namespace of its own.
    Apparent(u32, u32),
}

impl User {
    /// Returns the user of a command in a container that `owner` owns.
    pub(super) fn of_command(owner: Option<&str>, info: &LaunchInfo) -> Result<Self, HelperError> {
        if let Some((user, group)) = info.process.as_ref().and_then(|process| process.apparent_ids) {
            return Ok(Self::Apparent(user, group));
        }
        Ok(match Self::of_fetcher(owner, info)? {
            Self::Other { name, identity } => Self::Other { name, identity: info.identity(identity) },
            other => other,
        })
    }

    /// Returns the user that owns the sandbox.
    pub(super) fn of_fetcher(owner: Option<&str>, info: &LaunchInfo) -> Result<Self, HelperError> {
        if info.process.as_ref().is_some_and(|process| process.apparent_ids.is_some()) {
            return Ok(Self::Unchanged);
        }
        if let Some(identity) = info.process_identity() {
            return Ok(Self::Other { name: identity.user.to_string(), identity });
        }
        let Some(name) = owner else { return Ok(Self::Unchanged) };
        let failed = |source| HelperError::SwitchUser { name: name.to_owned(), source };
        let identity = Identity::of(name).map_err(|error| failed(error.into()))?;
        Ok(Self::Other {
            name: name.to_owned(),
            identity: identity.ok_or_else(|| failed("no such user".into()))?,
        })
    }

    /// Applies the limits that need privileges, and switches to this user.
    pub(super) fn assume_within(&self, info: &LaunchInfo) -> Result<(), HelperError> {
        if let Self::Apparent(user, group) = *self {
            // This resets the bounding set.
            user_namespace::map_own_ids(user, group)
                .map_err(HelperError::setup("create a user namespace"))?;
        }
        confine::limit(info)?;
        self.assume(info.effective_capabilities)
    }

    /// Switches to this user. If `capabilities` are to be set afterward, keeps the permitted set.
    pub(super) fn assume(&self, capabilities: Option<Capabilities>) -> Result<(), HelperError> {
        let Self::Other { name, identity } = self else { return Ok(()) };
        let failed = |source| HelperError::SwitchUser { name: name.clone(), source };
        if !geteuid().is_root() {
            return match identity.user == geteuid() {
                true => Ok(()),
                false => Err(failed("the agent is not running as root".into())),
            };
        }
        if capabilities.is_some() {
            prctl::set_keepcaps(true).map_err(|error| failed(error.desc().into()))?;
        }
        identity.assume().map_err(|error| {
            let groups = identity.groups.iter().chain([&identity.group]).map(|group| group.as_raw());
            match IdMapping::current().map(|mapping| mapping.require(identity.user.as_raw(), groups)) {
                Some(Err(unmapped)) => failed(unmapped.into()),
                Some(Ok(())) | None => failed(error.into()),
            }
        })
    }
}
