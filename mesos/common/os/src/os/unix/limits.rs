//! The limits on open files and processes.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::{fs, io};

use nix::sys::resource::{Resource, getrlimit, setrlimit};

/// A hard limit can be a billion, and some programs that a daemon starts walk all possible descriptors.
const RAISED_OPEN_FILES_MAX: u64 = 1 << 20;

/// A cgroup with fewer free process IDs than this counts as full.
const FREE_PIDS_MIN: u64 = 4;

static INHERITED_OPEN_FILES: OnceLock<u64> = OnceLock::new();

/// Returns the limit on open files that [`raise_open_files`] results in, if there is one.
pub fn attainable_open_files() -> Option<u64> {
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).ok()?;
    Some(soft.max(hard.min(RAISED_OPEN_FILES_MAX)))
}

/// Raises this process's soft limit on open files toward its hard limit.
pub fn raise_open_files() -> io::Result<()> {
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE)?;
    INHERITED_OPEN_FILES.get_or_init(|| soft);
    Ok(setrlimit(Resource::RLIMIT_NOFILE, attainable_open_files().unwrap_or(soft), hard)?)
}

/// Returns the soft limit on open files that this process was started with, if it has one.
pub fn inherited_open_files() -> Option<u64> {
    INHERITED_OPEN_FILES.get().copied().or_else(super::open_files_max)
}

/// Returns whether this process is in the container with this ID, and that has reached its own limit of processes.
pub fn is_at_pid_limit_of(container: &str) -> bool {
    let memberships = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    pids_cgroups(&memberships, container).any(|cgroup| {
        let number = |name| fs::read_to_string(cgroup.join(name)).ok()?.trim().parse::<u64>().ok();
        number("pids.current").zip(number("pids.max")).is_some_and(|(used, max)| used + FREE_PIDS_MIN > max)
    })
}

/// Returns the directories that may hold a container's limit, from the lines of `/proc/self/cgroup`.
fn pids_cgroups(memberships: &str, container: &str) -> impl Iterator<Item = PathBuf> {
    memberships.lines().filter_map(move |line| {
        let (controllers, path) = line.split_once(':')?.1.split_once(":/")?;
        let own = Path::new(path).ancestors().find(|cgroup| cgroup.ends_with(container))?;
        ["", "pids"].contains(&controllers).then(|| Path::new("/sys/fs/cgroup").join(controllers).join(own))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_cgroup_of_the_container_has_its_limit() {
        for (memberships, expected) in [
            ("3:cpu:/mesos/c1\n2:pids:/mesos/c1\n0::/\n", Some("/sys/fs/cgroup/pids/mesos/c1")),
            ("0::/mesos/c1/leaf\n", Some("/sys/fs/cgroup/mesos/c1")),
            ("3:cpu:/mesos/c1\n2:pids:/system.slice/agent\n", None),
        ] {
            let found: Vec<_> = pids_cgroups(memberships, "c1").collect();
            assert_eq!(found, Vec::from_iter(expected.map(PathBuf::from)), "{memberships}");
        }
    }
}
