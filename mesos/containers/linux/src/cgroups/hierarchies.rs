//! Discovery of the host's cgroup controllers and their mount points.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use procfs_core::{CGroupControllers, FromRead};
use serde::{Deserialize, Serialize};

use super::Cgroup;
use crate::KernelError;
use crate::mounts::table;

/// The extended attributes that systemd 251 and later set on a delegated cgroup.
const DELEGATED: [&str; 2] = ["trusted.delegate", "user.delegate"];

/// The version of the cgroup interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Version {
    /// One hierarchy per controller.
    V1,
    /// One hierarchy for all controllers.
    V2,
}

/// A tree of cgroups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hierarchy {
    /// The cgroup version.
    pub version: Version,
    /// The mount point.
    pub path: PathBuf,
}

/// The mounted cgroup hierarchies.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Hierarchies {
    /// The v1 mount points, keyed by each of their mount options, which include the controller names.
    v1: BTreeMap<String, PathBuf>,
    v2: Option<PathBuf>,
}

impl Hierarchies {
    /// Returns the hierarchies mounted on this host.
    ///
    /// # Errors
    ///
    /// Fails if `/proc` cannot be read.
    pub fn mounted() -> Result<Self, KernelError> {
        let mounts = fs::read(table::TABLE).map_err(KernelError::at("read", Path::new(table::TABLE)))?;
        Ok(Self::parse(&mounts))
    }

    /// Returns the hierarchies of a host that has only version 2, mounted at `path`.
    #[must_use]
    pub fn of_unified(path: &Path) -> Self {
        Self { v1: BTreeMap::new(), v2: Some(path.to_owned()) }
    }

    fn parse(mounts: &[u8]) -> Self {
        let mut found = Self::default();
        for mount in table::parse(mounts) {
            match mount.fs_type.as_str() {
                "cgroup" => {
                    for (name, value) in mount.super_options {
                        let option = value.map(|value| format!("{name}={value}")).unwrap_or(name);
                        found.v1.entry(option).or_insert_with(|| mount.mount_point.clone());
                    }
                }
                "cgroup2" if found.v2.is_none() => found.v2 = Some(mount.mount_point),
                _ => {}
            }
        }
        found
    }

    /// Returns all hierarchies, without duplicates.
    #[must_use]
    pub fn all(&self) -> Vec<Hierarchy> {
        let paths: std::collections::BTreeSet<&PathBuf> = self.v1.values().collect();
        let v1 = paths.into_iter().map(|path| Hierarchy { path: path.clone(), version: Version::V1 });
        v1.chain(self.unified()).collect()
    }

    /// Returns a controller's v1 hierarchy, or else the v2 hierarchy if the controller is available there.
    #[must_use]
    pub fn find(&self, controller: &str) -> Option<Hierarchy> {
        if let Some(path) = self.v1.get(controller) {
            return Some(Hierarchy { version: Version::V1, path: path.clone() });
        }
        let unified = self.unified()?;
        let offered = fs::read_to_string(unified.path.join("cgroup.controllers")).unwrap_or_default();
        offered.split_ascii_whitespace().any(|offer| offer == controller).then_some(unified)
    }

    /// Returns the v2 hierarchy, if it is mounted.
    #[must_use]
    pub fn unified(&self) -> Option<Hierarchy> {
        self.v2.clone().map(|path| Hierarchy { version: Version::V2, path })
    }

    /// Returns a controller's hierarchy, mounting it under `base` if it is not mounted yet. Returns `None` if
    /// the kernel does not have the controller.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects the mount.
    pub fn find_or_mount(&mut self, controller: &str, base: &Path) -> Result<Option<Hierarchy>, KernelError> {
        if let Some(found) = self.find(controller) {
            return Ok(Some(found));
        }
        if !offered(controller) {
            return Ok(None);
        }
        let path = base.join(controller);
        fs::create_dir_all(&path).map_err(KernelError::at("create", &path))?;
        mount(Some("cgroup"), &path, Some("cgroup"), MsFlags::empty(), Some(controller))
            .map_err(KernelError::at("mount the cgroup hierarchy", &path))?;
        self.v1.insert(controller.to_owned(), path.clone());
        Ok(Some(Hierarchy { version: Version::V1, path }))
    }
}

/// Returns whether the kernel has the controller and it is enabled.
fn offered(controller: &str) -> bool {
    CGroupControllers::from_file("/proc/cgroups")
        .is_ok_and(|table| table.0.iter().any(|row| row.name == controller && row.enabled))
}

impl Hierarchy {
    /// Creates a cgroup whose children can use `controller`. In v2, this enables the controller in every
    /// ancestor too, except those above a cgroup that systemd has delegated.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects the change, for example because an ancestor contains other processes.
    pub fn prepare(&self, root: &Path, controller: &str) -> Result<(), KernelError> {
        let cgroup = Cgroup::new(self, root);
        cgroup.create_as_parent()?;
        if self.version == Version::V1 {
            return Ok(());
        }
        let top = self.delegated_ancestor(root).unwrap_or(Path::new(""));
        if !self.may_use(root, controller) {
            let cause =
                std::io::Error::other(format!("systemd has not delegated the controller '{controller}'"));
            return Err(KernelError::at("enable a controller in", &self.path.join(top))(cause));
        }
        let mut above: Vec<&Path> = root.ancestors().filter(|path| path.starts_with(top)).collect();
        above.reverse();
        for path in above {
            let cgroup = Cgroup::new(self, path);
            let enabled = cgroup.read("cgroup.subtree_control")?;
            if !enabled.split_ascii_whitespace().any(|enabled| enabled == controller) {
                cgroup.write("cgroup.subtree_control", format_args!("+{controller}"))?;
            }
        }
        Ok(())
    }

    /// Returns whether a controller of this hierarchy can be enabled for the cgroup `root`.
    #[must_use]
    pub fn may_use(&self, root: &Path, controller: &str) -> bool {
        let Some(delegated) = self.delegated_ancestor(root) else { return true };
        let offered = Cgroup::new(self, delegated).read("cgroup.controllers").unwrap_or_default();
        offered.split_ascii_whitespace().any(|offer| offer == controller)
    }

    /// Returns the nearest v2 cgroup at or above `cgroup` that systemd has marked as delegated. Only systemd
    /// may write to the cgroups above it.
    fn delegated_ancestor<'a>(&self, cgroup: &'a Path) -> Option<&'a Path> {
        if self.version == Version::V1 {
            return None;
        }
        cgroup.ancestors().find(|ancestor| {
            let mut value = [0];
            let path = self.path.join(ancestor);
            DELEGATED
                .iter()
                .any(|name| rustix::fs::getxattr(&path, *name, &mut value) == Ok(1) && value == *b"1")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn controllers_are_found_where_they_are_mounted() {
        let mounts = b"2 1 0:2 / /sys/fs/cgroup rw - tmpfs tmpfs rw\n\
                       3 2 0:3 / /sys/fs/cgroup/cpu,cpuacct rw,relatime - cgroup cgroup rw,cpu,cpuacct\n\
                       4 1 0:4 / /a\\040b rw - cgroup cgroup rw,memory\n\
                       5 1 0:5 / /\xff rw - tmpfs tmpfs rw\n\
                       6 2 0:6 / /sys/fs/cgroup/systemd rw - cgroup cgroup rw,name=systemd\n\
                       7 1 0:7 / /nowhere/unified rw - cgroup2 cgroup2 rw\n";
        let found = Hierarchies::parse(mounts);
        let path = |controller| found.find(controller).map(|hierarchy| hierarchy.path);
        assert_eq!(path("cpuacct"), Some("/sys/fs/cgroup/cpu,cpuacct".into()));
        assert_eq!(path("memory"), Some("/a b".into()));
        assert_eq!(path("name=systemd"), Some("/sys/fs/cgroup/systemd".into()));
        assert_eq!(path("pids"), None);
        assert_eq!(found.unified().unwrap().version, Version::V2);
    }

    #[test]
    fn v2_controller_is_enabled_in_every_ancestor() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_owned();
        fs::write(path.join("cgroup.controllers"), "cpu memory\n").unwrap();
        let hierarchies = Hierarchies::of_unified(&path);
        let hierarchy = hierarchies.find("memory").unwrap();
        assert_eq!((hierarchy.version, hierarchies.find("io")), (Version::V2, None));
        fs::create_dir_all(path.join("mesos/x")).unwrap();
        for cgroup in ["", "mesos", "mesos/x"] {
            fs::write(path.join(cgroup).join("cgroup.subtree_control"), "").unwrap();
        }
        hierarchy.prepare(Path::new("mesos/x"), "memory").unwrap();
        for cgroup in ["", "mesos", "mesos/x"] {
            let text = fs::read_to_string(path.join(cgroup).join("cgroup.subtree_control")).unwrap();
            assert_eq!(text, "+memory", "{cgroup}");
        }
    }

    #[test]
    fn cgroups_above_a_delegated_one_are_not_written() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_owned();
        let hierarchy = Hierarchy { version: Version::V2, path: path.clone() };
        let cgroups = ["", "a.slice", "a.slice/b.service", "a.slice/b.service/tasks"];
        fs::create_dir_all(path.join(cgroups[3])).unwrap();
        for cgroup in cgroups {
            fs::write(path.join(cgroup).join("cgroup.subtree_control"), "").unwrap();
        }
        fs::write(path.join(cgroups[2]).join("cgroup.controllers"), "cpu memory\n").unwrap();
        let marked =
            rustix::fs::setxattr(path.join(cgroups[2]), DELEGATED[1], b"1", rustix::fs::XattrFlags::empty());
        if marked.is_err() {
            return stout::testing::skip("the temporary directory has no extended attributes");
        }

        let error = hierarchy.prepare(Path::new(cgroups[3]), "hugetlb").unwrap_err().to_string();
        assert!(error.ends_with("b.service: systemd has not delegated the controller 'hugetlb'"), "{error}");
        hierarchy.prepare(Path::new(cgroups[3]), "memory").unwrap();
        let enabled =
            cgroups.map(|it| fs::read_to_string(path.join(it).join("cgroup.subtree_control")).unwrap());
        assert_eq!(enabled, ["", "", "+memory", "+memory"]);
    }
}
