//! The user of a process. The IDs in an image are also those of the host, so they need the same permission.

use mesos_api::oci::User;
use mesos_containerizer_api::UserPolicy;
use mesos_linux::process::Identity;
use nix::unistd::{self, getegid, geteuid};

use crate::image_accounts::{Accounts, Ids};
use crate::isolator::{BoxError, Launch};
use crate::{rootless, sandbox};

/// The owner of a container whose user the host lacks.
const SUBSTITUTE: &str = "nobody";

/// Returns the account that owns a container with [`ProcessOptions`](mesos_api::oci::ProcessOptions) in place of
/// `user`, if the agent cannot use that one.
#[must_use]
pub fn owner_for(user: &str) -> Option<&'static str> {
    match rootless::user() {
        Some(own) => (own != user).then_some(own),
        None => matches!(unistd::User::from_name(user), Ok(None)).then_some(SUBSTITUTE),
    }
}

pub(super) fn choose(
    launch: &Launch<'_>,
    user: &User,
    of_image: Option<&str>,
    accounts: &Accounts,
) -> Result<Ids, BoxError> {
    let name = match (user, &launch.config.user_without_account) {
        (User::Named(name), _) | (User::OfCommand, Some(name)) => name,
        (User::OfImage, _) => of_image.unwrap_or("root"),
        _ => return of_host(launch),
    };
    let ids = accounts.resolve(name).ok_or_else(|| match user {
        User::OfCommand => format!("user '{name}' exists neither on the host nor in the image"),
        _ => format!("user '{name}' does not exist in the image"),
    })?;
    // The master has authorized only that name.
    if *user == User::OfCommand && ids.user == 0 && rootless::user().is_none() {
        return Err(format!("user '{name}' is root in the image: name the user 'root'").into());
    }
    let text = format!(
        "the agent's run_tasks does not allow the image's user '{name}' ({}:{})",
        ids.user, ids.group
    );
    Ok(permitted(launch, ids)?.ok_or(text)?)
}

/// Returns the IDs of the container's authorized user.
fn of_host(launch: &Launch<'_>) -> Result<Ids, BoxError> {
    let Some(name) = launch.config.user.as_deref().filter(|_| rootless::is_privileged()) else {
        return Ok(Ids::new(geteuid().as_raw(), getegid().as_raw()));
    };
    let Identity { user, group, groups } =
        Identity::of(name)?.ok_or_else(|| format!("user '{name}' does not exist"))?;
    Ok(Ids {
        user: user.as_raw(),
        group: group.as_raw(),
        groups: groups.into_iter().map(|it| it.as_raw()).collect(),
    })
}

/// Returns the IDs without the groups that the launch may not use, or `None` if it may not use the user.
pub(super) fn permitted(launch: &Launch<'_>, ids: Ids) -> Result<Option<Ids>, BoxError> {
    let Some(UserPolicy(allows)) = &launch.config.image_users else { return Ok(Some(ids)) };
    let name = unistd::User::from_uid(ids.user.into())?.map(|found| found.name);
    let own_group = sandbox::owner(launch.subject.record.user.as_deref())?.map(|(_, group)| group.as_raw());
    Ok(restrict(ids, name.as_deref(), own_group, &**allows))
}

/// `name` is the host's name for the user, and `own_group` the group of the container's owner.
fn restrict(
    mut ids: Ids,
    name: Option<&str>,
    own_group: Option<u32>,
    allows: &dyn Fn(&str) -> bool,
) -> Option<Ids> {
    let user = ids.user;
    let allows_group = |group: &u32| allows("root") || allows(&format!("{user}:{group}"));
    let is_allowed = match name {
        _ if user == 0 => allows("root"),
        // A policy that allows all users but a named one must not allow that user's number.
        Some(name) => allows(name),
        None => allows(&user.to_string()) || allows(&format!("{user}:{}", ids.group)),
    };
    if !is_allowed {
        return None;
    }
    ids.groups.retain(allows_group);
    if !allows_group(&ids.group) {
        ids.group = own_group?;
        ids.groups.push(ids.group);
    }
    Some(ids)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_id_needs_a_permission() {
        let restricted = |user, name, allowed: &[&str]| {
            let ids = Ids { user, group: 9, groups: vec![0, 9] };
            restrict(ids, name, Some(7), &|it| allowed.contains(&it)).map(|ids| (ids.group, ids.groups))
        };
        assert_eq!(restricted(0, Some("root"), &["0", "0:9"]), None);
        assert_eq!(restricted(0, Some("root"), &["root"]), Some((9, vec![0, 9])));
        assert_eq!(restricted(5, Some("bob"), &["root", "5", "5:9"]), None);
        assert_eq!(restricted(5, None, &["5:9"]), Some((9, vec![9])));
        assert_eq!(restricted(5, None, &["5"]), Some((7, vec![7])));
        assert_eq!(restricted(5, None, &["6"]), None);
    }
}
