//! Project quotas of XFS: the file system counts, and bounds, what all files of a project take.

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
/// Limits are told in blocks of so many bytes.
const BLOCK: u64 = 1024;
/// Files that lie deeper stay in the project that they have.
const DEPTH_MAX: usize = 128;

/// As the kernel has it: `struct fsxattr`.
#[repr(C)]
#[derive(Default)]
struct Attributes {
    flags: u32,
    extents: [u32; 2],
    project: u32,
    rest: [u32; 3],
}

/// What a file system does about projects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quotas {
    /// Nothing.
    Off,
    /// It counts what they take: the mount option `pqnoenforce`.
    Counted,
    /// It also refuses what is beyond their limits: `prjquota`.
    Enforced,
}

/// What a project takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Used {
    /// Bytes on the disk.
    pub bytes: u64,
    /// Files and directories.
    pub files: u64,
}

/// A directory on XFS, and by it the projects of its file system.
#[derive(Debug)]
pub struct Directory(File);

impl Directory {
    /// Opens a directory.
    ///
    /// # Errors
    ///
    /// It is not there, or not on XFS.
    pub fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        match fstatfs(&file)?.filesystem_type() {
            XFS_SUPER_MAGIC => Ok(Self(file)),
            _ => Err(io::Error::new(io::ErrorKind::Unsupported, "it is not on XFS")),
        }
    }

    /// What its file system does about projects. Before Linux 5.14 they cannot be reached this way, and count as off.
    #[must_use]
    pub fn quotas(&self) -> Quotas {
        // `struct fs_quota_stat` has 80 bytes, of which the third and the fourth are flags.
        let mut state = [0u16; 64];
        // SAFETY: there is room for what this command writes.
        match unsafe { self.control(Q_XGETQSTAT, 0, &mut state) } {
            Ok(()) if state[1] & FS_QUOTA_PDQ_ENFD != 0 => Quotas::Enforced,
            Ok(()) if state[1] & FS_QUOTA_PDQ_ACCT != 0 => Quotas::Counted,
            _ => Quotas::Off,
        }
    }

    /// The project that it is in; 0 is none.
    ///
    /// # Errors
    ///
    /// The kernel does not tell.
    pub fn project(&self) -> io::Result<u32> {
        Ok(attributes(&self.0)?.project)
    }

    /// Puts it into a project, with what is in it and what will be. No link is followed, and no other file system entered.
    ///
    /// # Errors
    ///
    /// It takes root.
    pub fn assign(&self, project: u32) -> io::Result<()> {
        assign(&self.0, project, fstat(&self.0)?.st_dev, 0)
    }

    /// What a project of its file system takes.
    ///
    /// # Errors
    ///
    /// Quotas are off, or it takes root.
    pub fn used(&self, project: u32) -> io::Result<Used> {
        let mut quota = no_quota();
        // SAFETY: the structure is the one of this command.
        match unsafe { self.control(libc::Q_GETQUOTA, project, &mut quota) } {
            Ok(()) => Ok(Used { bytes: quota.dqb_curspace, files: quota.dqb_curinodes }),
            Err(Errno::ENOENT) => Ok(Used::default()),
            Err(error) => Err(error.into()),
        }
    }

    /// Says how many bytes a project of its file system may take; `None` for any number.
    ///
    /// # Errors
    ///
    /// Quotas are off, or it takes root.
    pub fn limit(&self, project: u32, bytes: Option<u64>) -> io::Result<()> {
        // To the kernel, 0 is no limit.
        let blocks = bytes.map_or(0, |bytes| bytes.div_ceil(BLOCK).max(1));
        let mut quota = libc::dqblk { dqb_bhardlimit: blocks, dqb_valid: libc::QIF_BLIMITS, ..no_quota() };
        // SAFETY: the structure is the one of this command.
        Ok(unsafe { self.control(libc::Q_SETQUOTA, project, &mut quota) }?)
    }

    /// # Safety
    ///
    /// `data` must be plain numbers, and at least as large as what the command reads or writes.
    unsafe fn control<T>(&self, command: libc::c_int, project: u32, data: &mut T) -> nix::Result<()> {
        let (command, data) = (libc::QCMD(command, PRJQUOTA), std::ptr::from_mut(data));
        // SAFETY: the descriptor is open, and the caller answers for the data.
        let result =
            unsafe { libc::syscall(libc::SYS_quotactl_fd, self.0.as_raw_fd(), command, project, data) };
        Errno::result(result).map(drop)
    }
}

fn no_quota() -> libc::dqblk {
    // SAFETY: all zero is a valid `dqblk`, which is numbers.
    unsafe { std::mem::zeroed() }
}

fn attributes(file: &File) -> nix::Result<Attributes> {
    let mut found = Attributes::default();
    let get = nix::request_code_read!(b'X', 31, size_of::<Attributes>());
    // SAFETY: the file is open, and the structure is the one of `FS_IOC_FSGETXATTR`.
    Errno::result(unsafe { libc::ioctl(file.as_raw_fd(), get, &raw mut found) })?;
    Ok(found)
}

fn set_project(file: &File, project: u32, flags: u32) -> nix::Result<()> {
    let before = attributes(file)?;
    let wanted = Attributes { project, flags: before.flags | flags, ..before };
    let set = nix::request_code_write!(b'X', 32, size_of::<Attributes>());
    // SAFETY: the file is open, and the structure is the one of `FS_IOC_FSSETXATTR`.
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
        let takes_room = matches!(entry.file_type(), None | Some(Type::Directory | Type::File));
        if !takes_room || matches!(entry.file_name().to_bytes(), b"." | b"..") {
            continue;
        }
        match openat(file, entry.file_name(), flags, Mode::empty()) {
            // It has gone, or has become something else.
            Err(Errno::ENOENT | Errno::ELOOP | Errno::ENXIO) => {}
            below => assign(&below?.into(), project, device, depth + 1)?,
        }
    }
    Ok(())
}
