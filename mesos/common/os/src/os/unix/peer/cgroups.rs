//! Tells the cgroups of containers from others.
//!
//! An agent sets the sticky bit on the cgroup with which it tracks a container, so that any daemon on the machine can
//! recognize it, whatever the agent's flags are. A container engine names a cgroup after the container's ID.

use std::collections::VecDeque;
use std::fs;
use std::io;
use std::os::unix::fs::{DirEntryExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use super::holder::Holder;
use crate::Place;

const MARK: u32 = nix::libc::S_ISVTX;
const ENGINE_ID_LENGTH: usize = 64;

/// The directories that were last found by their IDs.
static RECENT: Mutex<VecDeque<PathBuf>> = Mutex::new(VecDeque::new());
const RECENT_MAX: usize = 16;

/// The hierarchy in which agents track containers: the freezer of version 1 if it is mounted, or else version 2.
#[derive(Debug, PartialEq, Eq)]
struct Hierarchy {
    is_unified: bool,
    mount_point: PathBuf,
    /// The cgroup that is mounted there.
    root: PathBuf,
}

/// Marks a cgroup as a container's.
///
/// # Errors
///
/// Fails if the directory is missing, or belongs to another user.
pub fn mark_container(cgroup: &Path) -> io::Result<()> {
    crate::set_mode(cgroup, cgroup.metadata()?.mode() | MARK)
}

/// Returns whether this process is in a container.
#[must_use]
pub fn is_in_container() -> bool {
    let own = Hierarchy::mounted().and_then(|hierarchy| Some((hierarchy, hierarchy.cgroup_of("self")?)));
    own.is_some_and(|(hierarchy, own)| !hierarchy.containers(&own, Path::new("")).is_empty())
}

/// Returns the place of a socket. Only version 2 records a socket's cgroup; otherwise its holder's counts.
pub(super) fn place(cgroup: Option<u64>, holder: impl FnOnce() -> Holder) -> Place {
    let Some(hierarchy) = Hierarchy::mounted() else { return Place::Hidden };
    let directory = match cgroup.filter(|_| hierarchy.is_unified) {
        Some(id) => hierarchy.find(id),
        None => match holder() {
            Holder::Process(pid) => hierarchy.cgroup_of(&pid.to_string()),
            Holder::Hidden => return Place::Hidden,
            Holder::Missing => None,
        },
    };
    let Some(directory) = directory else { return Place::Unknown };
    let containers = hierarchy.containers(&directory, &hierarchy.cgroup_of("self").unwrap_or_default());
    if containers.is_empty() { Place::Outside } else { Place::Containers(containers) }
}

impl Hierarchy {
    fn mounted() -> Option<&'static Self> {
        static MOUNTED: OnceLock<Option<Hierarchy>> = OnceLock::new();
        let read = || Self::parse(&String::from_utf8_lossy(&fs::read("/proc/self/mountinfo").ok()?));
        MOUNTED.get_or_init(read).as_ref()
    }

    fn parse(mounts: &str) -> Option<Self> {
        let all = mounts.lines().filter_map(|line| {
            let (mount, file_system) = line.split_once(" - ")?;
            let [_, _, _, root, mount_point, ..] = Vec::from_iter(mount.split(' '))[..] else { return None };
            let is_unified = match Vec::from_iter(file_system.split(' '))[..] {
                ["cgroup2", ..] => true,
                ["cgroup", _, options] if has_freezer(options) => false,
                _ => return None,
            };
            Some(Self { is_unified, mount_point: mount_point.into(), root: root.into() })
        });
        all.min_by_key(|hierarchy| hierarchy.is_unified)
    }

    /// Returns the directory of a process's cgroup, if it is in view.
    fn cgroup_of(&self, process: &str) -> Option<PathBuf> {
        let lines = fs::read(format!("/proc/{process}/cgroup")).ok()?;
        String::from_utf8_lossy(&lines).lines().find_map(|line| {
            let (controllers, path) = line.split_once(':')?.1.split_once(':')?;
            let is_this = if self.is_unified { controllers.is_empty() } else { has_freezer(controllers) };
            let below = Path::new(path).strip_prefix(&self.root).ok()?;
            (is_this && !below.starts_with("..")).then(|| self.mount_point.join(below))
        })
    }

    /// Returns the directory whose inode is `id`. The many cgroups of containers are searched last.
    fn find(&self, id: u64) -> Option<PathBuf> {
        let recent = || RECENT.lock().unwrap_or_else(PoisonError::into_inner);
        let has_id = |path: &PathBuf| path.metadata().is_ok_and(|metadata| metadata.ino() == id);
        let known = recent().clone();
        if let Some(found) = known.into_iter().chain([self.mount_point.clone()]).find(has_id) {
            return Some(found);
        }
        let mut unread = VecDeque::from([self.mount_point.clone()]);
        while let Some(directory) = unread.pop_front() {
            let entries = fs::read_dir(directory).into_iter().flatten().flatten();
            for entry in entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir())) {
                let path = entry.path();
                if entry.ino() == id {
                    let mut recent = recent();
                    recent.truncate(RECENT_MAX - 1);
                    recent.push_front(path.clone());
                    return Some(path);
                }
                if is_container(&path) { unread.push_back(path) } else { unread.push_front(path) }
            }
        }
        None
    }

    /// Returns the names of the containers around a cgroup that are not around `own` too, the outermost first.
    fn containers(&self, cgroup: &Path, own: &Path) -> Vec<String> {
        let around = cgroup.ancestors().take_while(|it| *it != self.mount_point && !own.starts_with(it));
        let names = around.filter(|it| is_container(it)).filter_map(Path::file_name);
        let mut names: Vec<String> = names.map(|name| name.to_string_lossy().into_owned()).collect();
        names.reverse();
        names
    }
}

fn has_freezer(list: &str) -> bool {
    list.split(',').any(|name| name == "freezer")
}

/// A cgroup that has just been removed may have had the mark.
fn is_container(cgroup: &Path) -> bool {
    let name = cgroup.file_name().unwrap_or_default().to_string_lossy();
    let id = name.trim_start_matches("docker-").trim_end_matches(".scope");
    id.len() == ENGINE_ID_LENGTH && id.bytes().all(|digit| digit.is_ascii_hexdigit())
        || !cgroup.metadata().is_ok_and(|metadata| metadata.mode() & MARK == 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn freezer_is_preferred_to_version_2() {
        let unified = "30 25 0:26 / /sys/fs/cgroup/unified rw shared:5 - cgroup2 cgroup2 rw\n";
        let freezer = "36 25 0:32 /outer /sys/fs/cgroup/freezer rw - cgroup cgroup rw,freezer\n";
        let other = "37 25 0:33 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n";
        let expected = Hierarchy {
            is_unified: false,
            mount_point: "/sys/fs/cgroup/freezer".into(),
            root: "/outer".into(),
        };
        assert_eq!(Hierarchy::parse(&[unified, other, freezer].concat()), Some(expected));
        assert!(Hierarchy::parse(&[other, unified].concat()).unwrap().is_unified);
        assert_eq!(Hierarchy::parse(other), None);
    }

    #[test]
    fn only_containers_that_this_process_is_outside_of_count() {
        let directory = tempfile::tempdir().unwrap();
        let path = |below: &str| directory.path().join(below);
        let engine = format!("system.slice/docker-{}.scope", "a1".repeat(32));
        for cgroup in ["mesos/one/mesos/nested/leaf", "mesos/two", "user.slice", &engine] {
            fs::create_dir_all(path(cgroup)).unwrap();
        }
        for cgroup in ["mesos/one", "mesos/one/mesos/nested", "mesos/two"] {
            mark_container(&path(cgroup)).unwrap();
        }
        let hierarchy =
            Hierarchy { is_unified: true, mount_point: directory.path().into(), root: "/".into() };
        let containers = |cgroup: &str, own: &str| hierarchy.containers(&path(cgroup), &path(own));
        assert_eq!(containers("mesos/one/mesos/nested/leaf", "user.slice"), ["one", "nested"]);
        assert_eq!(containers("mesos/one/mesos/nested/leaf", "mesos/one"), ["nested"]);
        assert_eq!(containers("mesos/two", "mesos/one"), ["two"]);
        assert_eq!(containers(&engine, "user.slice").len(), 1);
        assert!(
            containers("user.slice", "mesos/one").is_empty()
                && containers("mesos/one", "mesos/one").is_empty()
        );

        let leaf = path("mesos/one/mesos/nested/leaf");
        assert_eq!(hierarchy.find(leaf.metadata().unwrap().ino()), Some(leaf));
        assert_eq!(hierarchy.find(u64::MAX), None);
    }
}
