//! Control groups, v1 and v2.
//!
//! In cgroups v1 each controller has its own [`Hierarchy`], and in v2 all controllers share one. A [`Cgroup`]
//! is a directory in a hierarchy, and its control files hold its limits and statistics.

mod bpf;
mod destroy;
mod devices;
mod hierarchies;
mod notifications;

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

pub use destroy::DestroyError;
pub use devices::{DeviceKind, DeviceRule};
pub use hierarchies::{Hierarchies, Hierarchy, Version};
pub use notifications::{Listener, Notifications};
use serde::{Deserialize, Serialize};

use crate::KernelError;

/// A control group, which may not exist yet.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cgroup {
    path: PathBuf,
    version: Version,
}

impl Cgroup {
    /// Returns the cgroup at a relative path in `hierarchy`.
    #[must_use]
    pub fn new(hierarchy: &Hierarchy, name: impl AsRef<Path>) -> Self {
        Self { path: hierarchy.path.join(name), version: hierarchy.version }
    }

    /// Returns the cgroup's directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the version of the cgroup's hierarchy.
    #[must_use]
    pub fn version(&self) -> Version {
        self.version
    }

    /// Returns whether the cgroup exists.
    #[must_use]
    pub fn exists(&self) -> bool {
        self.path.is_dir()
    }

    /// Creates the cgroup and any missing ancestors. Idempotent.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects the operation, for example because of missing privileges.
    pub fn create(&self) -> Result<(), KernelError> {
        match fs::create_dir(&self.path) {
            Ok(()) => self.inherit_cpuset(),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let parent = self.path.parent().filter(|parent| !parent.is_empty());
                let Some(parent) = parent else {
                    return Err(KernelError::at("create cgroup", &self.path)(error));
                };
                Self { path: parent.to_owned(), version: self.version }.create()?;
                match fs::create_dir(&self.path) {
                    // A concurrent caller may have created it in the meantime.
                    Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
                        Err(KernelError::at("create cgroup", &self.path)(error))
                    }
                    _ => self.inherit_cpuset(),
                }
            }
            Err(error) => Err(KernelError::at("create cgroup", &self.path)(error)),
        }
    }

    /// Marks the cgroup as a container's, so that no daemon takes its processes for those of its owner.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn mark_as_container(&self) -> Result<(), KernelError> {
        mesos_os::mark_container(&self.path).map_err(KernelError::at("mark cgroup", &self.path))
    }

    /// Like [`create`](Self::create), for a cgroup that must accept children. An earlier process may have left it
    /// behind, so its existence does not show that.
    ///
    /// # Errors
    ///
    /// Also fails if the cgroup is read-only.
    pub fn create_as_parent(&self) -> Result<(), KernelError> {
        self.create()?;
        nix::unistd::access(&self.path, nix::unistd::AccessFlags::W_OK)
            .map_err(KernelError::at("create cgroups in", &self.path))
    }

    /// Copies the parent's cpuset. A new v1 cgroup has no CPUs or memory nodes, and accepts no processes
    /// until it does.
    fn inherit_cpuset(&self) -> Result<(), KernelError> {
        if self.version == Version::V2 || !self.has("cpuset.cpus") {
            return Ok(());
        }
        let Some(parent) = self.path.parent() else { return Ok(()) };
        let parent = Self { path: parent.to_owned(), version: self.version };
        for file in ["cpuset.cpus", "cpuset.mems"] {
            if self.read(file)?.trim().is_empty() {
                self.write(file, parent.read(file)?.trim())?;
            }
        }
        Ok(())
    }

    /// Returns the processes in this cgroup, excluding those in descendants.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn processes(&self) -> Result<Vec<u32>, KernelError> {
        let text = self.read("cgroup.procs")?;
        Ok(text.lines().filter_map(|line| line.trim().parse().ok()).collect())
    }

    /// Returns the number of threads in this cgroup, excluding those in descendants.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn threads(&self) -> Result<usize, KernelError> {
        let file = if self.version == Version::V1 { "tasks" } else { "cgroup.threads" };
        Ok(self.read(file)?.lines().count())
    }

    /// Moves a process into this cgroup.
    ///
    /// # Errors
    ///
    /// Fails if the process does not exist or the cgroup does not accept processes.
    pub fn add(&self, pid: u32) -> Result<(), KernelError> {
        self.write("cgroup.procs", pid)
    }

    /// Returns the direct children of this cgroup.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn children(&self) -> Result<Vec<Self>, KernelError> {
        let mut children = Vec::new();
        for entry in fs::read_dir(&self.path).map_err(KernelError::at("list cgroup", &self.path))? {
            let entry = entry.map_err(KernelError::at("list cgroup", &self.path))?;
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                children.push(Self { path: entry.path(), version: self.version });
            }
        }
        Ok(children)
    }

    /// Returns the child with this name, which may not exist.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        Self { path: self.path.join(name), version: self.version }
    }

    /// Returns this cgroup and all its descendants, skipping any that are removed concurrently.
    #[must_use]
    pub fn subtree(&self) -> Vec<Self> {
        let below = self.children().unwrap_or_default();
        std::iter::once(self.clone()).chain(below.iter().flat_map(Self::subtree)).collect()
    }

    /// Returns whether a control file exists. The available files depend on the kernel.
    #[must_use]
    pub fn has(&self, file: &str) -> bool {
        self.path.join(file).exists()
    }

    /// Reads a control file.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist.
    pub fn read(&self, file: &str) -> Result<String, KernelError> {
        let path = self.path.join(file);
        // Control files do not report their size. `take` stops std from querying it and from starting with
        // tiny reads.
        let mut text = String::with_capacity(2048);
        let read = fs::File::open(&path).and_then(|file| file.take(u64::MAX).read_to_string(&mut text));
        read.map(|_| text).map_err(KernelError::at("read", &path))
    }

    /// Reads a control file that contains one number. `max` is returned as `u64::MAX`.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist or does not contain a number.
    pub fn read_number(&self, file: &str) -> Result<u64, KernelError> {
        let text = self.read(file)?;
        match text.trim() {
            "max" => Ok(u64::MAX),
            text => text.parse().map_err(|_| {
                let cause = io::Error::new(io::ErrorKind::InvalidData, format!("'{text}' is not a number"));
                KernelError::at("read", &self.path.join(file))(cause)
            }),
        }
    }

    /// Reads a control file of `name value` lines.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist.
    pub fn read_values(&self, file: &str) -> Result<BTreeMap<String, u64>, KernelError> {
        let text = self.read(file)?;
        let pair = |line: &str| {
            let (name, value) = line.split_once(' ')?;
            Some((name.to_owned(), value.trim().parse().ok()?))
        };
        Ok(text.lines().filter_map(pair).collect())
    }

    /// Writes a value to a control file.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist or the kernel rejects the value.
    pub fn write(&self, file: &str, value: impl Display) -> Result<(), KernelError> {
        let path = self.path.join(file);
        // Use a single write, as the kernel requires, and never create the file.
        let written = fs::OpenOptions::new()
            .write(true)
            .open(&path)
            .and_then(|mut file| io::Write::write_all(&mut file, value.to_string().as_bytes()));
        written.map_err(KernelError::at("write", &path))
    }
}

/// Moves the calling process, which must be single-threaded, into the cgroup at `directory`.
///
/// # Errors
///
/// Fails if the cgroup does not exist or does not accept processes.
pub fn join(directory: &Path) -> Result<(), KernelError> {
    let cgroup = Cgroup { path: directory.to_owned(), version: Version::V1 };
    // Pid 0 means the writer. Moving a whole process blocks all forks on the host and takes milliseconds,
    // whereas v1 can move a single thread without that cost.
    match cgroup.write("tasks", 0) {
        Err(error) if error.is_not_found() => cgroup.write("cgroup.procs", 0),
        joined => joined,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cgroup(files: &[(&str, &str)]) -> (tempfile::TempDir, Cgroup) {
        let directory = tempfile::tempdir().unwrap();
        let hierarchy = Hierarchy { version: Version::V2, path: directory.path().to_owned() };
        let cgroup = Cgroup::new(&hierarchy, "a/b");
        cgroup.create().unwrap();
        for (name, text) in files {
            fs::write(cgroup.path().join(name), text).unwrap();
        }
        (directory, cgroup)
    }

    #[test]
    fn control_files_are_parsed_in_the_kernel_format() {
        let files = [("pids.max", "max\n"), ("cpu.stat", "nr_periods 3\nodd\nuser_usec 7\n"), ("x", "y\n")];
        let (_directory, cgroup) = cgroup(&files);
        assert_eq!(cgroup.read_number("pids.max").unwrap(), u64::MAX);
        let values = cgroup.read_values("cpu.stat").unwrap();
        assert_eq!(values, [("nr_periods".to_owned(), 3), ("user_usec".to_owned(), 7)].into());
        let error = cgroup.read_number("x").unwrap_err().to_string();
        assert!(error.ends_with("/a/b/x: 'y' is not a number"), "{error}");
    }

    #[test]
    fn write_does_not_create_a_missing_control_file() {
        let (_directory, cgroup) = cgroup(&[]);
        let error = cgroup.write("memory.max", 5).unwrap_err();
        assert!(error.is_not_found() && !cgroup.has("memory.max"), "{error}");
    }
}
