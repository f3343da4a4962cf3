//! Control groups of both versions.
//!
//! In version 1 each controller has a [`Hierarchy`] of its own, in version 2 all share one. A [`Cgroup`] is a
//! directory in it; what it bounds and measures is in its files.

mod bpf;
mod destroy;
mod devices;
mod hierarchies;
mod notices;

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

pub use destroy::Stuck;
pub use devices::{DeviceKind, DeviceRule};
pub use hierarchies::{Hierarchies, Hierarchy, Version};
pub use notices::{Listener, Notices};
use serde::{Deserialize, Serialize};

use crate::KernelError;

/// One control group, which may or may not be there.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cgroup {
    path: PathBuf,
    version: Version,
}

impl Cgroup {
    /// The cgroup at a relative path in a hierarchy.
    #[must_use]
    pub fn new(hierarchy: &Hierarchy, name: impl AsRef<Path>) -> Self {
        Self { path: hierarchy.path.join(name), version: hierarchy.version }
    }

    /// Its directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The version of its hierarchy.
    #[must_use]
    pub fn version(&self) -> Version {
        self.version
    }

    /// Whether it is there.
    #[must_use]
    pub fn exists(&self) -> bool {
        self.path.is_dir()
    }

    /// Makes it, and those above it. Done already is as good.
    ///
    /// # Errors
    ///
    /// The kernel refuses, such as for want of rights.
    pub fn create(&self) -> Result<(), KernelError> {
        match fs::create_dir(&self.path) {
            Ok(()) => self.inherit_cpuset(),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let parent = self.path.parent().filter(|parent| !parent.as_os_str().is_empty());
                let Some(parent) = parent else {
                    return Err(KernelError::at("create cgroup", &self.path)(error));
                };
                Self { path: parent.to_owned(), version: self.version }.create()?;
                match fs::create_dir(&self.path) {
                    // Two who make cgroups below it may both have found it missing.
                    Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
                        Err(KernelError::at("create cgroup", &self.path)(error))
                    }
                    _ => self.inherit_cpuset(),
                }
            }
            Err(error) => Err(KernelError::at("create cgroup", &self.path)(error)),
        }
    }

    /// In version 1 a new cgroup has no processors and no memory, and takes no process before it does.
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

    /// The processes in it, not those in cgroups below.
    ///
    /// # Errors
    ///
    /// It is not there.
    pub fn processes(&self) -> Result<Vec<u32>, KernelError> {
        let text = self.read("cgroup.procs")?;
        Ok(text.lines().filter_map(|line| line.trim().parse().ok()).collect())
    }

    /// How many threads are in it, not in cgroups below.
    ///
    /// # Errors
    ///
    /// It is not there.
    pub fn threads(&self) -> Result<usize, KernelError> {
        let file = if self.version == Version::V1 { "tasks" } else { "cgroup.threads" };
        Ok(self.read(file)?.lines().count())
    }

    /// Moves a process into it.
    ///
    /// # Errors
    ///
    /// There is no such process, or the cgroup takes none.
    pub fn add(&self, pid: u32) -> Result<(), KernelError> {
        self.write("cgroup.procs", pid)
    }

    /// The cgroups right below it.
    ///
    /// # Errors
    ///
    /// It is not there.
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

    /// The cgroup of a name right below it, which may not be there.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        Self { path: self.path.join(name), version: self.version }
    }

    /// Itself and all cgroups below it, but for those that go meanwhile.
    #[must_use]
    pub fn family(&self) -> Vec<Self> {
        let below = self.children().unwrap_or_default();
        std::iter::once(self.clone()).chain(below.iter().flat_map(Self::family)).collect()
    }

    /// Whether it has a file of this name: what kernels offer differs.
    #[must_use]
    pub fn has(&self, file: &str) -> bool {
        self.path.join(file).exists()
    }

    /// The text of a file.
    ///
    /// # Errors
    ///
    /// There is no such file.
    pub fn read(&self, file: &str) -> Result<String, KernelError> {
        let path = self.path.join(file);
        // These files do not tell their length: `take` keeps std from asking, and from beginning with tiny reads.
        let mut text = String::with_capacity(2048);
        let read = fs::File::open(&path).and_then(|file| file.take(u64::MAX).read_to_string(&mut text));
        read.map(|_| text).map_err(KernelError::at("read", &path))
    }

    /// The number in a file; "max" is the largest there is.
    ///
    /// # Errors
    ///
    /// There is no such file, or no number in it.
    pub fn read_number(&self, file: &str) -> Result<u64, KernelError> {
        let text = self.read(file)?;
        match text.trim() {
            "max" => Ok(u64::MAX),
            text => text.parse().map_err(|_| {
                let cause = io::Error::new(io::ErrorKind::InvalidData, format!("'{text}' is no number"));
                KernelError::at("read", &self.path.join(file))(cause)
            }),
        }
    }

    /// The numbers of a file whose lines are names and numbers.
    ///
    /// # Errors
    ///
    /// There is no such file.
    pub fn read_values(&self, file: &str) -> Result<BTreeMap<String, u64>, KernelError> {
        let text = self.read(file)?;
        let pair = |line: &str| {
            let (name, value) = line.split_once(' ')?;
            Some((name.to_owned(), value.trim().parse().ok()?))
        };
        Ok(text.lines().filter_map(pair).collect())
    }

    /// Writes a value into a file.
    ///
    /// # Errors
    ///
    /// There is no such file, or the kernel does not take the value.
    pub fn write(&self, file: &str, value: impl Display) -> Result<(), KernelError> {
        let path = self.path.join(file);
        // In one piece, as the kernel wants it, and without making a file where there is none.
        let written = fs::OpenOptions::new()
            .write(true)
            .open(&path)
            .and_then(|mut file| io::Write::write_all(&mut file, value.to_string().as_bytes()));
        written.map_err(KernelError::at("write", &path))
    }
}

/// Moves the calling process, which has one thread, into the cgroup of this directory.
///
/// # Errors
///
/// The cgroup is not there, or takes no process.
pub fn join(directory: &Path) -> Result<(), KernelError> {
    let cgroup = Cgroup { path: directory.to_owned(), version: Version::V1 };
    // To the kernel, 0 is who writes. To move a whole process it holds up all forks of the machine, which takes
    // milliseconds; version 1 can move a thread without that.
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
    fn files_are_read_as_the_kernel_writes_them() {
        let files = [("pids.max", "max\n"), ("cpu.stat", "nr_periods 3\nodd\nuser_usec 7\n"), ("x", "y\n")];
        let (_directory, cgroup) = cgroup(&files);
        assert_eq!(cgroup.read_number("pids.max").unwrap(), u64::MAX);
        let values = cgroup.read_values("cpu.stat").unwrap();
        assert_eq!(values, [("nr_periods".to_owned(), 3), ("user_usec".to_owned(), 7)].into());
        let error = cgroup.read_number("x").unwrap_err().to_string();
        assert!(error.ends_with("/a/b/x: 'y' is no number"), "{error}");
    }

    #[test]
    fn no_file_is_made_where_the_kernel_has_none() {
        let (_directory, cgroup) = cgroup(&[]);
        let error = cgroup.write("memory.max", 5).unwrap_err();
        assert!(error.is_not_found() && !cgroup.has("memory.max"), "{error}");
    }
}
