//! Which controllers this machine has, and where.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use serde::{Deserialize, Serialize};

use super::Cgroup;
use crate::KernelError;

/// The version of the kernel's interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Version {
    /// A hierarchy for each controller.
    V1,
    /// One hierarchy for all controllers.
    V2,
}

/// A tree of cgroups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hierarchy {
    /// Its version.
    pub version: Version,
    /// Where it is mounted.
    pub path: PathBuf,
}

/// The hierarchies that are mounted.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Hierarchies {
    /// Those of version 1, by each of their mount options, which name the controllers.
    v1: BTreeMap<String, PathBuf>,
    v2: Option<PathBuf>,
}

impl Hierarchies {
    /// Those of this machine.
    ///
    /// # Errors
    ///
    /// `/proc` cannot be read.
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
            // The kernel writes what would end a field as octal numbers.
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

    /// Each of them, once.
    #[must_use]
    pub fn all(&self) -> Vec<Hierarchy> {
        let paths: std::collections::BTreeSet<&PathBuf> = self.v1.values().collect();
        let v1 = paths.into_iter().map(|path| Hierarchy { path: path.clone(), version: Version::V1 });
        v1.chain(self.unified()).collect()
    }

    /// The hierarchy in which a controller is: its own, or that of version 2 if it is offered there.
    #[must_use]
    pub fn find(&self, controller: &str) -> Option<Hierarchy> {
        if let Some(path) = self.v1.get(controller) {
            return Some(Hierarchy { version: Version::V1, path: path.clone() });
        }
        let unified = self.unified()?;
        let offered = fs::read_to_string(unified.path.join("cgroup.controllers")).unwrap_or_default();
        offered.split_ascii_whitespace().any(|offer| offer == controller).then_some(unified)
    }

    /// The hierarchy of version 2.
    #[must_use]
    pub fn unified(&self) -> Option<Hierarchy> {
        self.v2.clone().map(|path| Hierarchy { version: Version::V2, path })
    }

    /// Finds a controller, and mounts it below `base` if the kernel has it and nobody uses it yet.
    ///
    /// # Errors
    ///
    /// The kernel refuses the mount. `None` if it does not have the controller at all.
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

/// Whether the kernel has a controller, and it is not switched off.
fn offered(controller: &str) -> bool {
    let table = fs::read_to_string("/proc/cgroups").unwrap_or_default();
    table.lines().any(|line| {
        let mut fields = line.split_ascii_whitespace();
        fields.next() == Some(controller) && fields.next_back() == Some("1")
    })
}

impl Hierarchy {
    /// Makes a cgroup whose children can use a controller. Version 2 wants that to be said all the way down.
    ///
    /// # Errors
    ///
    /// The kernel refuses, such as when processes of others are in the way.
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
    fn controllers_of_version_2_are_switched_on_from_the_top() {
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
