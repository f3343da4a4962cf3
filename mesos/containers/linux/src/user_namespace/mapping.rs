//! The ID mapping of a user namespace.

use std::{fmt, fs};

/// The user and group IDs of a user namespace, and those that they stand for outside it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IdMapping {
    users: Vec<Extent>,
    groups: Vec<Extent>,
}

/// A line of `uid_map` or `gid_map`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Extent {
    inside: u32,
    outside: u32,
    count: u32,
}

/// An ID that does not exist in a user namespace.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the {kind} ID {id} does not exist in the user namespace, which has {count} IDs: add subordinate IDs to \
     {file}, or choose another user"
)]
pub struct UnmappedId {
    kind: &'static str,
    id: u32,
    count: u64,
    file: &'static str,
}

impl IdMapping {
    /// Returns that of the calling process, or `None` if it has all IDs of the host.
    #[must_use]
    pub fn current() -> Option<Self> {
        let read = |name| fs::read_to_string(format!("/proc/self/{name}")).ok();
        Self::parse(&read("uid_map")?, &read("gid_map")?)
    }

    fn parse(users: &str, groups: &str) -> Option<Self> {
        let extent = |line: &str| {
            let mut numbers = line.split_whitespace().map_while(|number| number.parse().ok());
            Some(Extent { inside: numbers.next()?, outside: numbers.next()?, count: numbers.next()? })
        };
        let [users, groups] = [users, groups].map(|map| map.lines().filter_map(extent).collect::<Vec<_>>());
        (count(&users) < u64::from(u32::MAX)).then_some(Self { users, groups })
    }

    pub(super) fn user_count(&self) -> u64 {
        count(&self.users)
    }

    /// Checks that a process or a file can have these IDs.
    ///
    /// # Errors
    ///
    /// Returns the first that does not exist.
    pub fn require(&self, user: u32, groups: impl IntoIterator<Item = u32>) -> Result<(), UnmappedId> {
        let require = |extents: &[Extent], id: u32, kind, file| {
            let has_id = |extent: &Extent| id.checked_sub(extent.inside).is_some_and(|it| it < extent.count);
            match extents.iter().any(has_id) {
                true => Ok(()),
                false => Err(UnmappedId { kind, id, count: count(extents), file }),
            }
        };
        require(&self.users, user, "user", "/etc/subuid")?;
        groups.into_iter().try_for_each(|group| require(&self.groups, group, "group", "/etc/subgid"))
    }
}

fn count(extents: &[Extent]) -> u64 {
    extents.iter().map(|extent| u64::from(extent.count)).sum()
}

/// The image store records this text, so a change to it makes agents pull their images again.
impl fmt::Display for IdMapping {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [users, groups] = [&self.users, &self.groups].map(|extents| {
            let text = |Extent { inside, outside, count }: &Extent| format!("{inside}:{outside}:{count}");
            extents.iter().map(text).collect::<Vec<_>>().join(",")
        });
        write!(f, "uid={users} gid={groups}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn maps_tell_which_ids_exist() {
        let all = "   0   0 4294967295\n";
        assert_eq!(IdMapping::parse(all, all), None);
        let mapping = IdMapping::parse("0 1000 1\n  1 100000 65536\n", "0 50 1\n").unwrap();
        assert_eq!(mapping.to_string(), "uid=0:1000:1,1:100000:65536 gid=0:50:1");
        assert_eq!(mapping.require(65536, [0]), Ok(()));
        let error = |user, group| mapping.require(user, [0, group]).unwrap_err().to_string();
        assert!(error(65537, 0).starts_with("the user ID 65537 does not exist"));
        assert!(error(0, 1).starts_with("the group ID 1 does not exist"));
    }
}
