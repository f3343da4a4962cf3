//! Protection of an executable against modification by containers.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};

use nix::fcntl::{FcntlArg, SealFlag, fcntl};
use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::sys::statvfs::{FsFlags, fstatvfs};

use crate::mounts::{PathHandle, Tree};

const SELF_EXE: &str = "/proc/self/exe";

/// A handle for executing a program without exposing its file to writes.
///
/// `/proc/<pid>/exe` refers to a program's file regardless of the process's root. Root in a container can
/// keep that file open and overwrite it once the program exits (CVE-2019-5736).
#[derive(Debug)]
pub struct Sealed(File);

impl Sealed {
    /// Opens the program through a read-only mount, falling back to a sealed in-memory copy.
    ///
    /// # Errors
    ///
    /// Fails if the program cannot be read or there is not enough memory.
    pub fn of(program: &Path) -> io::Result<Self> {
        Self::mounted(program).or_else(|_| Self::copied(program))
    }

    /// Returns whether the running program was executed from a sealed or read-only file.
    ///
    /// # Errors
    ///
    /// Fails if the executable cannot be read.
    pub fn is_running() -> io::Result<bool> {
        let own = File::open(SELF_EXE)?;
        let seals = SealFlag::from_bits_truncate(fcntl(&own, FcntlArg::F_GET_SEALS).unwrap_or(0));
        Ok(seals.contains(SealFlag::F_SEAL_WRITE) || fstatvfs(&own)?.flags().contains(FsFlags::ST_RDONLY))
    }

    /// Returns a path that this process and its children can execute while the handle is open.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}", self.0.as_raw_fd()))
    }

    /// Opens the program through a detached read-only mount. Once the tree is dropped, the mount is in no
    /// namespace, so not even root can make it writable.
    fn mounted(program: &Path) -> io::Result<Self> {
        let tree = Tree::of(&PathHandle::at(program).map_err(io::Error::other)?)?;
        tree.make_read_only()?;
        File::open(tree.place().path()).map(Self)
    }

    fn copied(program: &Path) -> io::Result<Self> {
        let mut copy =
            File::from(memfd_create("mesos", MFdFlags::MFD_CLOEXEC | MFdFlags::MFD_ALLOW_SEALING)?);
        io::copy(&mut File::open(program)?, &mut copy)?;
        let seals =
            SealFlag::F_SEAL_SEAL | SealFlag::F_SEAL_SHRINK | SealFlag::F_SEAL_GROW | SealFlag::F_SEAL_WRITE;
        fcntl(&copy, FcntlArg::F_ADD_SEALS(seals))?;
        Ok(Self(copy))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copy_runs_and_cannot_be_written() {
        let copy = Sealed::copied(SELF_EXE.as_ref()).unwrap();
        assert_eq!(std::fs::write(copy.path(), "x").unwrap_err().kind(), io::ErrorKind::PermissionDenied);
        assert!(std::process::Command::new(copy.path()).arg("--list").output().unwrap().status.success());
    }
}
