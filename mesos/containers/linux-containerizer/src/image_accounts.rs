//! The users and groups in an image's `/etc/passwd` and `/etc/group`.

use std::fs::{self, File};
use std::path::Path;

use mesos_linux::mounts::{Missing, PathHandle};
use mesos_linux::process::Identity;
use serde::{Deserialize, Serialize};

const DATABASE_BYTES_MAX: u64 = 16 << 20;
/// The kernel's `NGROUPS_MAX`.
const GROUPS_MAX: usize = 65536;

/// The IDs of a process.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Ids {
    pub(crate) user: u32,
    pub(crate) group: u32,
    /// All its groups, including `group`.
    pub(crate) groups: Vec<u32>,
}

impl Ids {
    pub(crate) fn new(user: u32, group: u32) -> Self {
        Self { user, group, groups: vec![group] }
    }

    pub(crate) fn identity(&self) -> Identity {
        Identity { user: self.user.into(), group: self.group.into(), groups: Vec::new() }
            .with_groups(&self.groups)
    }
}

pub(crate) struct Accounts {
    users: String,
    groups: String,
}

impl Accounts {
    /// Reads both files. One that is missing or unreadable has no entries.
    pub(crate) fn of_image(rootfs: &Path) -> Self {
        let [users, groups] = ["etc/passwd", "etc/group"].map(|path| read(rootfs, path).unwrap_or_default());
        Self { users, groups }
    }

    /// Resolves `USER[:GROUP]`, where each part is a name or an ID. As in Docker, an unlisted ID has the group 0, and a
    /// group replaces all those of the user.
    pub(crate) fn resolve(&self, text: &str) -> Option<Ids> {
        let id = |database, key| {
            number(key).or_else(|| number(field(database, key, 2)?)).or((key == "root").then_some(0))
        };
        let (user, group) = text.split_once(':').unwrap_or((text, ""));
        let user = if user.is_empty() { "0" } else { user };
        if !group.is_empty() {
            return Some(Ids::new(id(&self.users, user)?, id(&self.groups, group)?));
        }
        let mut ids = Ids::new(id(&self.users, user)?, field(&self.users, user, 3).map_or(Some(0), number)?);
        if let Some(name) = field(&self.users, user, 0) {
            ids.groups.extend(self.groups_with_member(name).take(GROUPS_MAX - 1));
            ids.groups.sort_unstable();
            ids.groups.dedup();
        }
        Some(ids)
    }

    fn groups_with_member<'a>(&'a self, name: &'a str) -> impl Iterator<Item = u32> + 'a {
        self.groups.lines().filter_map(move |line| {
            let mut fields = line.trim_end().split(':').skip(2);
            let (id, members) = (fields.next()?, fields.next()?);
            number(id).filter(|_| members.split(',').any(|member| member == name))
        })
    }

    /// Returns a user's home directory, or `/` if the image has none for it.
    pub(crate) fn home(&self, user: u32) -> &str {
        let home = field(&self.users, &user.to_string(), 5);
        home.filter(|home| !home.is_empty() && !home.contains('\0')).unwrap_or("/")
    }
}

fn read(rootfs: &Path, path: &str) -> Option<String> {
    let file = PathHandle::within(File::open(rootfs).ok()?, path.as_ref(), Missing::Fail).ok()?;
    fs::metadata(file.path()).ok().filter(|file| file.is_file() && file.len() <= DATABASE_BYTES_MAX)?;
    // A comment field can be in any encoding.
    Some(String::from_utf8_lossy(&fs::read(file.path()).ok()?).into_owned())
}

fn number(text: &str) -> Option<u32> {
    text.parse().ok().filter(|id| *id != u32::MAX)
}

/// Returns a field of the entry that has this name or ID.
fn field<'a>(database: &'a str, key: &str, index: usize) -> Option<&'a str> {
    let matches = |line: &&str| line.split(':').step_by(2).take(2).any(|it| it == key);
    database.lines().find(matches)?.split(':').nth(index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_ids_are_resolved_in_the_image() {
        let accounts = Accounts {
            users: "web:x:101:102::/srv:/bin/sh\n".to_owned(),
            groups: "logs:x:7:\nshared:x:8:other,web\n".to_owned(),
        };
        for (user, expected) in [
            ("web", Some((101, 102, vec![8, 102]))),
            ("101", Some((101, 102, vec![8, 102]))),
            ("web:logs", Some((101, 7, vec![7]))),
            ("5:6", Some((5, 6, vec![6]))),
            ("5", Some((5, 0, vec![0]))),
            ("root", Some((0, 0, vec![0]))),
            ("", Some((0, 0, vec![0]))),
            ("x", None),
            ("web:none", None),
            ("4294967295", None),
        ] {
            assert_eq!(
                accounts.resolve(user).map(|ids| (ids.user, ids.group, ids.groups)),
                expected,
                "{user}"
            );
        }
        assert_eq!([accounts.home(101), accounts.home(5)], ["/srv", "/"]);
    }
}
