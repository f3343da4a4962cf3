//! The `USER` of an image. Its IDs are also those of the host, so they need the same permission as any user.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

use mesos_containerizer_api::UserPolicy;
use mesos_linux::mounts::{Missing, PathHandle};
use nix::unistd::User;
use tracing::info;

use crate::isolator::{BoxError, Launch};
use crate::sandbox;

const DATABASE_BYTES_MAX: u64 = 16 << 20;

/// Returns the IDs to run as, unless they are root's or not allowed, and makes the sandbox and volumes writable for them.
pub(super) fn prepare(launch: &Launch<'_>, user: &str) -> Result<Option<(u32, u32)>, BoxError> {
    let Some(rootfs) = launch.config.rootfs.as_ref().filter(|_| !user.is_empty()) else { return Ok(None) };
    let [users, groups] = ["etc/passwd", "etc/group"].map(|path| read(rootfs, path).unwrap_or_default());
    let ids = resolve(user, &users, &groups)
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

fn read(rootfs: &Path, path: &str) -> Option<String> {
    let file = PathHandle::within(File::open(rootfs).ok()?, path.as_ref(), Missing::Fail).ok()?;
    fs::metadata(file.path()).ok().filter(fs::Metadata::is_file)?;
    stout::fs::read_text(file.path(), DATABASE_BYTES_MAX).ok()
}

/// Returns a field of the entry that has this name or ID.
fn field<'a>(database: &'a str, key: &str, index: usize) -> Option<&'a str> {
    let matches = |line: &&str| line.split(':').step_by(2).take(2).any(|it| it == key);
    database.lines().find(matches)?.split(':').nth(index)
}

/// Resolves `USER[:GROUP]`, where each part is a name or an ID. As in Docker, an unlisted ID has the group 0.
fn resolve(text: &str, users: &str, groups: &str) -> Option<(u32, u32)> {
    let number = |text: &str| text.parse().ok().filter(|id| *id != u32::MAX);
    let id = |database, key| {
        number(key).or_else(|| number(field(database, key, 2)?)).or((key == "root").then_some(0))
    };
    match text.split_once(':').unwrap_or((text, "")) {
        (user, "") => Some((id(users, user)?, field(users, user, 3).map_or(Some(0), number)?)),
        (user, group) => Some((id(users, user)?, id(groups, group)?)),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn names_and_ids_are_resolved_in_the_image() {
        for (user, expected) in [
            ("web", Some((101, 102))),
            ("101", Some((101, 102))),
            ("web:logs", Some((101, 7))),
            ("5:6", Some((5, 6))),
            ("5", Some((5, 0))),
            ("root", Some((0, 0))),
            ("x", None),
            ("web:none", None),
            ("4294967295", None),
        ] {
            assert_eq!(super::resolve(user, "web:x:101:102::/:/bin/sh\n", "logs:x:7:\n"), expected, "{user}");
        }
    }
}
