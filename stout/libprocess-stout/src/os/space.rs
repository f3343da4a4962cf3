//! The space on a file system. Only Linux is supported, and elsewhere every function fails.

/// The total and the available amount of blocks or inodes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Supply {
    pub(crate) total: u64,
    /// The part that an unprivileged user can take.
    pub(crate) available: u64,
}

/// The size and the free part of a file system.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Space {
    pub(crate) bytes: Supply,
    /// `None` if the file system has no fixed number of inodes.
    pub(crate) inodes: Option<Supply>,
}

#[cfg(target_os = "linux")]
mod system {
    use std::fs::{DirBuilder, File, Metadata};
    use std::io;
    use std::os::unix::fs::{DirBuilderExt, MetadataExt};
    use std::path::Path;

    use nix::errno::Errno;
    use nix::fcntl::{FallocateFlags, fallocate};

    use super::{Space, Supply};

    #[allow(clippy::useless_conversion, reason = "the types are narrower on 32-bit systems")]
    pub(crate) fn measure(path: &Path) -> io::Result<Space> {
        let found = nix::sys::statvfs::statvfs(path)?;
        if found.blocks() == 0 {
            return Err(io::ErrorKind::Unsupported.into());
        }
        let bytes = |blocks| u64::from(blocks).saturating_mul(found.fragment_size().into());
        let inodes = Supply { total: found.files().into(), available: found.files_available().into() };
        Ok(Space {
            bytes: Supply { total: bytes(found.blocks()), available: bytes(found.blocks_available()) },
            inodes: (inodes.total > 0).then_some(inodes),
        })
    }

    /// Allocates blocks to a file without changing its length. Does nothing if the file system cannot.
    pub(crate) fn allocate(file: &File, offset: u64, length: u64) -> io::Result<()> {
        let signed = |number: u64| number.try_into().map_err(|_| io::ErrorKind::FileTooLarge);
        match fallocate(file, FallocateFlags::FALLOC_FL_KEEP_SIZE, signed(offset)?, signed(length)?) {
            Ok(()) | Err(Errno::EOPNOTSUPP | Errno::ENOSYS) => Ok(()),
            Err(errno) => Err(errno.into()),
        }
    }

    /// Returns the bytes that a file occupies, including those beyond its end.
    pub(crate) fn allocated(metadata: &Metadata) -> u64 {
        metadata.blocks() * 512
    }

    /// Creates a directory that only its owner can enter, unless it exists.
    pub(crate) fn create_private_dir(path: &Path) -> io::Result<()> {
        DirBuilder::new().recursive(true).mode(0o700).create(path)
    }
}

#[cfg(not(target_os = "linux"))]
mod system {
    use std::fs::{File, Metadata};
    use std::io::{self, ErrorKind};
    use std::path::Path;

    pub(crate) fn measure(_path: &Path) -> io::Result<super::Space> {
        Err(ErrorKind::Unsupported.into())
    }

    pub(crate) fn allocate(_file: &File, _offset: u64, _length: u64) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }

    pub(crate) fn allocated(metadata: &Metadata) -> u64 {
        metadata.len()
    }

    pub(crate) fn create_private_dir(_path: &Path) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }
}

pub(crate) use system::{allocate, allocated, create_private_dir, measure};
