//! The `USER` of an image. Its IDs are also those of the host, so they need the same permission as any user.

use std::fs::{File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};

use mesos_containerizer_api::UserPolicy;
use nix::unistd::User;
use tracing::info;

use crate::image_accounts::Accounts;
use crate::isolator::{BoxError, Launch};
use crate::sandbox;

/// Returns the IDs to run as, unless they are root's or not allowed, and makes the sandbox and volumes writable for them.
pub(super) fn prepare(launch: &Launch<'_>, user: &str) -> Result<Option<(u32, u32)>, BoxError> {
    let Some(rootfs) = launch.config.rootfs.as_ref().filter(|_| !user.is_empty()) else { return Ok(None) };
    let ids = Accounts::of_image(rootfs)
        .resolve(user)
        .map(|ids| (ids.user, ids.group))
        .ok_or_else(|| format!("the image's USER '{user}' does not exist in it"))?;
    let Some(ids) = allowed(launch, ids)?.filter(|(user, _)| *user != 0) else { return Ok(None) };
    let volumes = launch
        .config
        .volumes
        .iter()
        .filter(|it| !launch.subject.record.is_read_only(it))
        .map(|it| &it.directory);
    for path in volumes.filter(|path| path.is_dir()).chain([&launch.subject.record.directory]) {
        let directory = File::from(sandbox::open_directory(path)?);
        directory.set_permissions(Permissions::from_mode(directory.metadata()?.mode() | 0o070))?;
    }
    Ok(Some(ids))
}

/// Returns the IDs that the launch may use instead of `ids`, or `None` if it keeps its own user. Without a permission
/// for the image's group, it keeps its own group.
pub(super) fn allowed(
    launch: &Launch<'_>,
    (user, group): (u32, u32),
) -> Result<Option<(u32, u32)>, BoxError> {
    let Some(UserPolicy(allows)) = &launch.config.image_users else { return Ok(Some((user, group))) };
    let name = User::from_uid(user.into())?.map(|found| found.name);
    // A policy that allows all users but a named one must not allow that user's number.
    if allows(&format!("{user}:{group}")) && name.as_deref().is_none_or(|name| allows(name)) {
        return Ok(Some((user, group)));
    }
    if !allows(&name.unwrap_or_else(|| user.to_string())) {
        info!(container = %launch.subject.id, user, "ignoring the image's USER, which run_tasks does not allow");
        return Ok(None);
    }
    let own = sandbox::owner(launch.subject.record.user.as_deref())?;
    Ok(own.map(|(_, group)| (user, group.as_raw())))
}
