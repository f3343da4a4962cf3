//! User namespaces, in which an unprivileged user is root.

use std::fs;
use std::io::{self, Write};
use std::process::{Child, Command, Stdio};
use std::sync::OnceLock;

use nix::errno::Errno;
use nix::sched::{CloneFlags, unshare};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::{User, getegid, geteuid};

use crate::process::{Forked, exit, fork};

/// The number of IDs that images use: 0 to 65535.
const IDS_OF_IMAGES: u32 = 1 << 16;

/// The IDs that exist in a process's user namespace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ids {
    /// All those of the host.
    Host,
    /// Root and a range of subordinate IDs.
    Subordinate,
    /// Only root.
    RootOnly,
}

impl Ids {
    /// Returns those of the calling process. The result is cached, so [`enter`] must come first.
    #[must_use]
    pub fn current() -> Self {
        static CURRENT: OnceLock<Ids> = OnceLock::new();
        *CURRENT.get_or_init(|| {
            fs::read_to_string("/proc/self/uid_map").map_or(Self::Host, |map| Self::of_map(&map))
        })
    }

    fn of_map(map: &str) -> Self {
        let counts = map.lines().filter_map(|line| line.split_whitespace().nth(2)?.parse::<u64>().ok());
        match counts.sum::<u64>() {
            0 | 1 => Self::RootOnly,
            count if count >= u64::from(u32::MAX) => Self::Host,
            _ => Self::Subordinate,
        }
    }
}

/// Checks in a child process that [`enter`] would give the privilege to mount. AppArmor can allow the namespace and
/// withhold its privileges, and a process cannot leave a user namespace.
///
/// # Errors
///
/// Fails if the kernel forbids it, or the process has more than one thread.
pub fn check() -> io::Result<()> {
    match fork()? {
        Forked::Child => {
            let entered = map_own_ids(0, 0).and_then(|()| Ok(unshare(CloneFlags::CLONE_NEWNS)?));
            exit(entered.map_or_else(|error| error.raw_os_error().unwrap_or(libc::EPERM), |()| 0))
        }
        Forked::Parent(child) => match waitpid(child, None)? {
            WaitStatus::Exited(_, 0) => Ok(()),
            WaitStatus::Exited(_, code) => Err(io::Error::from_raw_os_error(code)),
            _ => Err(Errno::EPERM.into()),
        },
    }
}

/// Makes the calling process root of a new user and mount namespace, with the user's subordinate IDs if it has any.
///
/// # Errors
///
/// Fails if the kernel forbids it, or the process has more than one thread.
pub fn enter() -> io::Result<()> {
    let (user, group) = (geteuid().as_raw(), getegid().as_raw());
    let mapper = start_mapper(user, group);
    unshare(CloneFlags::CLONE_NEWUSER)?;
    if let Some(mut mapper) = mapper {
        // The maps below show whether it has succeeded.
        let _ = mapper.stdin.take().map(|mut input| input.write_all(b"\n"));
        let _ = mapper.wait();
    }
    if fs::read("/proc/self/gid_map")?.is_empty() {
        write_group_map(0, group)?;
    }
    if fs::read("/proc/self/uid_map")?.is_empty() {
        fs::write("/proc/self/uid_map", format!("0 {user} 1"))?;
    }
    Ok(unshare(CloneFlags::CLONE_NEWNS)?)
}

/// Moves the calling process into a new user namespace whose only IDs are these, which stand for its current ones.
///
/// # Errors
///
/// Fails if the kernel forbids it, or the process has more than one thread.
pub fn map_own_ids(user: u32, group: u32) -> io::Result<()> {
    let (own_user, own_group) = (geteuid(), getegid());
    unshare(CloneFlags::CLONE_NEWUSER)?;
    write_group_map(group, own_group.as_raw())?;
    fs::write("/proc/self/uid_map", format!("{user} {own_user} 1"))
}

fn write_group_map(inside: u32, outside: u32) -> io::Result<()> {
    fs::write("/proc/self/setgroups", "deny")?;
    fs::write("/proc/self/gid_map", format!("{inside} {outside} 1"))
}

/// Starts a process that writes this one's maps once it has read a line. The setuid programs that do so work only
/// outside the namespace.
fn start_mapper(user: u32, group: u32) -> Option<Child> {
    let name = User::from_uid(user.into()).ok()??.name;
    let range = |file| subordinate_range(&fs::read_to_string(file).ok()?, &name, user);
    let (users, groups) = (range("/etc/subuid")?, range("/etc/subgid")?);
    let script = format!(
        "read -r line && newgidmap {pid} 0 {group} 1 1 {} {} && newuidmap {pid} 0 {user} 1 1 {} {}",
        groups.0,
        groups.1,
        users.0,
        users.1,
        pid = std::process::id()
    );
    Command::new("/bin/sh").args(["-c", &script]).stdin(Stdio::piped()).stderr(Stdio::null()).spawn().ok()
}

/// Returns the start and the size of a user's first range in subuid(5) or subgid(5) that is large enough for images.
fn subordinate_range(file: &str, name: &str, user: u32) -> Option<(u32, u32)> {
    file.lines().find_map(|line| {
        let [owner, start, count] = line.trim().split(':').collect::<Vec<_>>()[..] else { return None };
        let count = count.parse().ok().filter(|count| *count >= IDS_OF_IMAGES - 1)?;
        (owner == name || owner.parse() == Ok(user)).then_some((start.parse().ok()?, count))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_is_found_by_name_or_by_id() {
        let file = "# comment\nbob:100000:65536\nann:1:10\n1001:200000:65536\r\n";
        assert_eq!(subordinate_range(file, "bob", 1000), Some((100_000, 65536)));
        assert_eq!(subordinate_range(file, "ann", 1001), Some((200_000, 65536)));
        assert_eq!(subordinate_range(file, "eve", 1002), None);
    }

    #[test]
    fn map_tells_which_ids_exist() {
        let maps = ["   0   0 4294967295\n", "0 1000 1\n1 100000 65536\n", "0 1000 1\n"];
        assert_eq!(maps.map(Ids::of_map), [Ids::Host, Ids::Subordinate, Ids::RootOnly]);
    }
}
