//! One interface to Linux and Windows for what several crates need: files, links, host facts, signals and exit statuses.
//!
//! An *alias* is a link that Mesos reads itself, such as `runs/latest`. Unlike a [`symlink`], it can be created on any
//! file system and without privileges.

#![forbid(unsafe_code)]

mod exit_status;
mod os;
pub mod shortage;
mod signal;

pub use exit_status::ExitStatus;
pub use os::*;
pub use signal::Signal;

/// The size of a memory or a file system, in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Space {
    /// The capacity.
    pub total: u64,
    /// The part that is not in use.
    pub free: u64,
}

/// The size of a file system, and what is free on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Disk {
    /// The capacity in bytes.
    pub total: u64,
    /// The bytes that are not in use.
    pub free: u64,
    /// The free bytes that a user other than root may take.
    pub available: u64,
    /// The number of inodes, or zero if the file system has no fixed number.
    pub inodes: u64,
    /// The inodes that are not in use.
    pub inodes_free: u64,
}

/// Where a socket is, as seen from this process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// It is in no container that this process is not in as well.
    Outside,
    /// It is in these containers, named by their cgroups, the outermost first.
    Containers(Vec<String>),
    /// This process lacks the privileges to tell.
    Hidden,
    /// No process or cgroup in view has it.
    Unknown,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn alias_is_created_replaced_and_removed() {
        let directory = tempfile::tempdir().unwrap();
        let alias = directory.path().join("latest");
        for name in ["one", "twö"] {
            std::fs::create_dir(directory.path().join(name)).unwrap();
            set_alias(&directory.path().join(name), &alias).unwrap();
            assert!(read_alias(&alias).unwrap().ends_with(name));
        }
        remove_alias(&alias).unwrap();
        assert_eq!(read_alias(&alias).unwrap_err().kind(), std::io::ErrorKind::NotFound);
        assert_eq!(directory.path().read_dir().unwrap().count(), 2);
    }

    #[test]
    fn host_resources_are_detected() {
        let Disk { total, free, available, .. } = disk(&std::env::temp_dir()).unwrap();
        assert!(available <= free);
        for space in [memory().unwrap(), Space { total, free }] {
            assert!(space.total > 1 << 20 && space.free <= space.total, "{space:?}");
        }
        assert!(processors() >= Some(1) && hostname().is_some());
    }
}
