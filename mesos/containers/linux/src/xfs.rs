//! XFS project quotas, with which the file system tracks and limits the disk usage of a project's files.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::Path;

use nix::dir::{Dir, Type};
use nix::errno::Errno;
use nix::fcntl::{OFlag, openat};
use nix::sys::stat::{Mode, fstat};
use nix::sys::statfs::{XFS_SUPER_MAGIC, fstatfs};

const PRJQUOTA: libc::c_int = 2;
const Q_XGETQSTAT: libc::c_int = 0x5805;
const FS_QUOTA_PDQ_ACCT: u16 = 1 << 4;
const FS_QUOTA_PDQ_ENFD: u16 = 1 << 5;
const FS_XFLAG_PROJINHERIT: u32 = 0x200;
/// The block size, in bytes, in which limits are specified.
const BLOCK: u64 = 1024;
/// Maximum recursion depth. Deeper files keep their current project.
const DEPTH_MAX: usize = 128;

/// The kernel's `struct fsxattr`.
#[repr(C)]
#[derive(Default)]
struct Attributes {
    flags: u32,
    extents: [u32; 2],
    project: u32,
    rest: [u32; 3],
}

/// The project quota mode of a file system.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quotas {
    /// Quotas are disabled.
    Off,
    /// Usage is tracked but not limited (mount option `pqnoenforce`).
    Counted,
    /// Usage is tracked and limits are enforced (mount option `prjquota`).
    Enforced,
}

/// The disk usage of a project.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Used {
    /// Bytes used on disk.
    pub bytes: u64,
    /// Number of files and directories.
    pub files: u64,
}

/// A directory on XFS, which also gives access to the project quotas of its file system.
#[derive(Debug)]
pub struct Directory(File);

impl Directory {
    /// Opens a directory.
    ///
    /// # Errors
    ///
    /// Fails if the directory does not exist or is not on XFS.
    pub fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        match fstatfs(&file)?.filesystem_type() {
            XFS_SUPER_MAGIC => Ok(Self(file)),
            _ => Err(io::Error::new(io::ErrorKind::Unsupported, "not on an XFS file system")),
        }
    }

    /// Returns the file system's quota mode. Reports `Off` before Linux 5.14, where this interface is
    /// unavailable.
    #[must_use]
    pub fn quotas(&self) -> Quotas {
        // `struct fs_quota_stat` is 80 bytes long, and its third and fourth bytes are the flags.
        let mut state = [0u16; 64];
        // SAFETY: `state` is large enough for the output of this command.
        match unsafe { self.control(Q_XGETQSTAT, 0, &mut state) } {
            Ok(()) if state[1] & FS_QUOTA_PDQ_ENFD != 0 => Quotas::Enforced,
            Ok(()) if state[1] & FS_QUOTA_PDQ_ACCT != 0 => Quotas::Counted,
            _ => Quotas::Off,
        }
    }

    /// Returns the directory's project ID, or 0 if it has none.
    ///
    /// # Errors
    ///
    /// Fails if the attributes cannot be read.
    pub fn project(&self) -> io::Result<u32> {
        Ok(attributes(&self.0)?.project)
    }

    /// Assigns the directory and its current and future contents to a project. Does not follow symlinks or
    /// cross into other file systems.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root.
    pub fn assign(&self, project: u32) -> io::Result<()> {
        assign(&self.0, project, fstat(&self.0)?.st_dev, 0)
    }

    /// Returns the usage of a project on this file system.
    ///
    /// # Errors
    ///
    /// Fails if quotas are disabled or the caller is not root.
    pub fn used(&self, project: u32) -> io::Result<Used> {
        let mut quota = no_quota();
        // SAFETY: `quota` is the structure that this command expects.
        match unsafe { self.control(libc::Q_GETQUOTA, project, &mut quota) } {
            Ok(()) => Ok(Used { bytes: quota.dqb_curspace, files: quota.dqb_curinodes }),
            Err(Errno::ENOENT) => Ok(Used::default()),
            Err(error) => Err(error.into()),
        }
    }

    /// Sets the limit of a project on this file system, in bytes. `None` means unlimited.
    ///
    /// # Errors
    ///
    /// Fails if quotas are disabled or the caller is not root.
    pub fn limit(&self, project: u32, bytes: Option<u64>) -> io::Result<()> {
        // The kernel treats 0 as unlimited.
        let blocks = bytes.map_or(0, |bytes| bytes.div_ceil(BLOCK).max(1));
        let mut quota = libc::dqblk { dqb_bhardlimit: blocks, dqb_valid: libc::QIF_BLIMITS, ..no_quota() };
        // SAFETY: `quota` is the structure that this command expects.
        Ok(unsafe { self.control(libc::Q_SETQUOTA, project, &mut quota) }?)
    }

    /// # Safety
    ///
    /// `data` must consist of plain integers and be at least as large as the data that the command reads or
    /// writes.
    unsafe fn control<T>(&self, command: libc::c_int, project: u32, data: &mut T) -> nix::Result<()> {
        let (command, data) = (libc::QCMD(command, PRJQUOTA), std::ptr::from_mut(data));
        // SAFETY: the descriptor is open, and the caller guarantees that `data` is valid.
        let result =
            unsafe { libc::syscall(libc::SYS_quotactl_fd, self.0.as_raw_fd(), command, project, data) };
        Errno::result(result).map(drop)
    }
}

fn no_quota() -> libc::dqblk {
    // SAFETY: all zeros is a valid `dqblk`, which consists of integers.
    unsafe { std::mem::zeroed() }
}

fn attributes(file: &File) -> nix::Result<Attributes> {
    let mut found = Attributes::default();
    let get = nix::request_code_read!(b'X', 31, size_of::<Attributes>());
    // SAFETY: the file is open, and `found` is the structure that `FS_IOC_FSGETXATTR` expects.
    Errno::result(unsafe { libc::ioctl(file.as_raw_fd(), get, &raw mut found) })?;
    Ok(found)
}

fn set_project(file: &File, project: u32, flags: u32) -> nix::Result<()> {
    let before = attributes(file)?;
    let wanted = Attributes { project, flags: before.flags | flags, ..before };
    let set = nix::request_code_write!(b'X', 32, size_of::<Attributes>());
    // SAFETY: the file is open, and `wanted` is the structure that `FS_IOC_FSSETXATTR` expects.
    Errno::result(unsafe { libc::ioctl(file.as_raw_fd(), set, &raw const wanted) }).map(drop)
}

fn assign(file: &File, project: u32, device: libc::dev_t, depth: usize) -> io::Result<()> {
    let found = fstat(file)?;
    match found.st_mode & libc::S_IFMT {
        _ if found.st_dev != device || depth > DEPTH_MAX => return Ok(()),
        libc::S_IFDIR => set_project(file, project, FS_XFLAG_PROJINHERIT)?,
        libc::S_IFREG => return Ok(set_project(file, project, 0)?),
        _ => return Ok(()),
    }
    let flags = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
    for entry in Dir::openat(file, ".", flags, Mode::empty())?.iter() {
        let entry = entry?;
        let uses_space = matches!(entry.file_type(), None | Some(Type::Directory | Type::File));
        if !uses_space || matches!(entry.file_name().to_bytes(), b"." | b"..") {
            continue;
        }
        match openat(file, entry.file_name(), flags, Mode::empty()) {
            // The entry was removed or replaced by another type of file.
            Err(Errno::ENOENT | Errno::ELOOP | Errno::ENXIO) => {}
            below => assign(&below?.into(), project, device, depth + 1)?,
        }
    }
    Ok(())
}
