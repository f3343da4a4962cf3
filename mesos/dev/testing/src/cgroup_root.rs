//! A parent cgroup for the containers of one test.

use std::fs;
use std::path::Path;

/// A value for `--cgroups_root` that no other test uses.
///
/// An agent destroys the cgroups under its root that it does not know, so agents of concurrent tests must
/// not share one. On drop, the empty cgroups whose names start with this name are removed.
#[derive(Debug)]
pub struct CgroupRoot {
    name: String,
}

impl CgroupRoot {
    /// Derives the name from a test's temporary directory.
    ///
    /// # Panics
    ///
    /// Panics if `directory` has no name.
    #[must_use]
    pub fn of(directory: &Path) -> Self {
        let name = directory.file_name().expect("the directory has a name");
        Self { name: name.to_string_lossy().replace('.', "_") }
    }

    /// Returns the name.
    #[must_use]
    pub fn name(&self) -> String {
        self.name.clone()
    }

    fn remove_from(&self, hierarchy: &Path) {
        for cgroup in fs::read_dir(hierarchy).into_iter().flatten().flatten() {
            if cgroup.file_name().to_string_lossy().starts_with(&self.name) {
                remove(&cgroup.path());
            }
        }
    }
}

impl Drop for CgroupRoot {
    fn drop(&mut self) {
        // With cgroups v2 the mount point is the hierarchy. With v1 each of its subdirectories is one.
        let mount_point = Path::new("/sys/fs/cgroup");
        self.remove_from(mount_point);
        for hierarchy in fs::read_dir(mount_point).into_iter().flatten().flatten() {
            self.remove_from(&hierarchy.path());
        }
    }
}

/// Removes a cgroup and its descendants, unless they contain processes.
fn remove(cgroup: &Path) {
    for child in fs::read_dir(cgroup).into_iter().flatten().flatten() {
        if child.file_type().is_ok_and(|kind| kind.is_dir()) {
            remove(&child.path());
        }
    }
    let _ = fs::remove_dir(cgroup);
}
