//! A program, in a form that can be shown to those who would change it.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};

use nix::fcntl::{FcntlArg, SealFlag, fcntl};
use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::sys::statvfs::{FsFlags, fstatvfs};

use crate::mounts::{Place, Tree};

const OWN: &str = "/proc/self/exe";

/// A way to execute a program by which nobody can write to its file.
///
/// `/proc/<pid>/exe` leads to the file of a program whatever the root of the process is. Root in a container can hold on
/// to it, and write to it once it runs no more (CVE-2019-5736).
#[derive(Debug)]
pub struct Sealed(File);

impl Sealed {
    /// The program on a read-only mount, or else a copy of it in memory.
    ///
    /// # Errors
    ///
    /// The program cannot be read, or there is no memory.
    pub fn of(program: &Path) -> io::Result<Self> {
        Self::mounted(program).or_else(|_| Self::copied(program))
    }

    /// Whether the running program was executed in such a way.
    ///
    /// # Errors
    ///
    /// It cannot be read.
    pub fn is_running() -> io::Result<bool> {
        let own = File::open(OWN)?;
        let seals = SealFlag::from_bits_truncate(fcntl(&own, FcntlArg::F_GET_SEALS).unwrap_or(0));
        Ok(seals.contains(SealFlag::F_SEAL_WRITE) || fstatvfs(&own)?.flags().contains(FsFlags::ST_RDONLY))
    }

    /// A path by which this process and its children can execute it while this lives.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}", self.0.as_raw_fd()))
    }

    /// Once the tree is dropped its mount is in no namespace, so that not even root can make it writable again.
    fn mounted(program: &Path) -> io::Result<Self> {
        let tree = Tree::of(&Place::at(program).map_err(io::Error::other)?)?;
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
        let copy = Sealed::copied(OWN.as_ref()).unwrap();
        assert_eq!(std::fs::write(copy.path(), "x").unwrap_err().kind(), io::ErrorKind::PermissionDenied);
        assert!(std::process::Command::new(copy.path()).arg("--list").output().unwrap().status.success());
    }
}
