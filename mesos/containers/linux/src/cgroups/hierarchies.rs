//! Discovery of the host's cgroup controllers and their mount points.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use serde::{Deserialize, Serialize};

use super::Cgroup;
use crate::KernelError;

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
        let path = Path::new("/proc/self/mounts");
        let text = fs::read_to_string(path).map_err(KernelError::at("read", path))?;
        Ok(Self::parse(&text))
    }

    fn parse(mounts: &str) -> Self {
        let mut found = Self::default();
        for line in mounts.lines() {
            let mut fields = line.split(' ').skip(1);
            let (Some(path), Some(kind), Some(options)) = (fields.next(), fields.next(), fields.next())
            else {
                continue;
            };
            // The kernel escapes field separators in octal.
            let path = PathBuf::from(path.replace("\\040", " "));
            match kind {
                "cgroup" => {
                    for option in options.split(',') {
                        found.v1.entry(option.to_owned()).or_insert_with(|| path.clone());
                    }
                }
                "cgroup2" if found.v2.is_none() => found.v2 = Some(path),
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
    let table = fs::read_to_string("/proc/cgroups").unwrap_or_default();
    table.lines().any(|line| {
        let mut fields = line.split_ascii_whitespace();
        fields.next() == Some(controller) && fields.next_back() == Some("1")
    })
}

impl Hierarchy {
    /// Creates a cgroup whose children can use `controller`. In v2, this enables the controller in every
    /// ancestor too.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects the change, for example because an ancestor contains other processes.
    pub fn prepare(&self, root: &Path, controller: &str) -> Result<(), KernelError> {
        let cgroup = Cgroup::new(self, root);
        cgroup.create()?;
        if self.version == Version::V1 {
            return Ok(());
        }
        let mut above: Vec<&Path> = root.ancestors().collect();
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
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn controllers_are_found_where_they_are_mounted() {
        let mounts = "tmpfs /sys/fs/cgroup tmpfs rw 0 0\n\
                      cgroup /sys/fs/cgroup/cpu,cpuacct cgroup rw,relatime,cpu,cpuacct 0 0\n\
                      cgroup /a\\040b cgroup rw,memory 0 0\n\
                      cgroup2 /nowhere/unified cgroup2 rw 0 0\n";
        let found = Hierarchies::parse(mounts);
        let path = |controller| found.find(controller).map(|hierarchy| hierarchy.path);
        assert_eq!(path("cpuacct"), Some("/sys/fs/cgroup/cpu,cpuacct".into()));
        assert_eq!(path("memory"), Some("/a b".into()));
        assert_eq!(path("pids"), None);
        assert_eq!(found.unified().unwrap().version, Version::V2);
    }

    #[test]
    fn v2_controller_is_enabled_in_every_ancestor() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_owned();
        fs::write(path.join("cgroup.controllers"), "cpu memory\n").unwrap();
        let hierarchies = Hierarchies { v1: BTreeMap::new(), v2: Some(path.clone()) };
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
}
