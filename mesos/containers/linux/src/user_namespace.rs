//! User namespaces, in which an unprivileged user is root.

mod mapping;
mod subordinate;

use std::fs;
use std::io;
use std::sync::OnceLock;

pub use mapping::{IdMapping, UnmappedId};
use nix::errno::Errno;
use nix::sched::{CloneFlags, unshare};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::{getegid, geteuid};
use subordinate::Mapper;
pub use subordinate::NoSubordinateIds;

use crate::process::{Forked, exit, fork};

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
        *CURRENT.get_or_init(|| match IdMapping::current() {
            None => Self::Host,
            Some(mapping) if mapping.user_count() > 1 => Self::Subordinate,
            Some(_) => Self::RootOnly,
        })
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

/// Makes the calling process root of a new user and mount namespace, with the user's subordinate IDs. If the
/// namespace has only root, returns the reason.
///
/// # Errors
///
/// Fails if the kernel forbids it, or the process has more than one thread.
pub fn enter() -> io::Result<Option<NoSubordinateIds>> {
    let (user, group) = (geteuid().as_raw(), getegid().as_raw());
    let mapper = Mapper::start(user, group);
    mesos_os::keep_recognizing_root();
    unshare(CloneFlags::CLONE_NEWUSER)?;
    let mapped = mapper.and_then(Mapper::write_maps);
    if fs::read("/proc/self/gid_map")?.is_empty() {
        write_group_map(0, group)?;
    }
    if fs::read("/proc/self/uid_map")?.is_empty() {
        fs::write("/proc/self/uid_map", format!("0 {user} 1"))?;
    }
    unshare(CloneFlags::CLONE_NEWNS)?;
    Ok(mapped.err())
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
