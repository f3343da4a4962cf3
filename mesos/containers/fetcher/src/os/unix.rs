//! Linux.

mod hadoop;

use std::ffi::OsStr;
use std::fs::{DirBuilder, File};
use std::io;
use std::net::Shutdown;
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};
pub(crate) use std::os::unix::net::UnixStream as Channel;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

pub(crate) use hadoop::{HadoopError, copy as copy_with_hadoop};
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;
use nix::unistd::{geteuid, mkfifo};
use openssl::ssl::SslContextBuilder;

use crate::archive::ArchiveError;

/// Ends a connection that is about to be dropped. The socket may have another descriptor, such as stdin.
pub(crate) fn disconnect(channel: &Channel) {
    let _ = channel.shutdown(Shutdown::Both);
}

/// Creates a directory private to this user. Returns the path to use for it and the file that serves as its lock.
///
/// It is opened once, because it may be somewhere that others can rename it, such as `/tmp`.
pub(crate) fn open_cache_directory(path: &Path) -> io::Result<(PathBuf, File)> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW;
    let file = File::options().read(true).custom_flags(flags.bits()).open(path)?;
    let metadata = file.metadata()?;
    if metadata.uid() != geteuid().as_raw() || metadata.mode() & 0o077 != 0 {
        return Err(io::Error::other(format!("{} is accessible to another user", path.display())));
    }
    Ok((format!("/proc/self/fd/{}", file.as_raw_fd()).into(), file))
}

/// Loads the system's root certificates, whose location a bundled OpenSSL does not know. Some systems have none.
pub(crate) fn trust_system(tls: &mut SslContextBuilder) {
    if let Some(file) = openssl_probe::probe().cert_file {
        let _ = tls.set_ca_file(file);
    }
}

/// Converts the name of an archive entry, or returns the reason that no file can have it.
pub(crate) fn entry_path(name: &[u8]) -> Result<PathBuf, &'static str> {
    Ok(OsStr::from_bytes(name).into())
}

/// Returns a file name in the form in which its suffix is compared.
pub(crate) fn fold_case(name: &[u8]) -> Vec<u8> {
    name.to_vec()
}

/// Removes a file so that its name can be used at once, even if the file is open.
pub(crate) fn remove_file(path: &Path) -> io::Result<()> {
    std::fs::remove_file(path)
}

/// Sets the user and group of a file or link. Only root can, so for other users it does nothing.
pub(crate) fn set_owner(path: &Path, (user, group): (u32, u32)) -> io::Result<()> {
    if !geteuid().is_root() {
        return Ok(());
    }
    match std::os::unix::fs::lchown(path, Some(user), Some(group)) {
        // The user namespace lacks these IDs.
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
        changed => changed,
    }
}

pub(crate) fn create_fifo(path: &Path) -> io::Result<()> {
    Ok(mkfifo(path, Mode::S_IRUSR)?)
}

/// Creates the symbolic links of one archive.
pub(crate) struct Links;

impl Links {
    pub(crate) fn new() -> Self {
        Self
    }

    pub(crate) fn create(
        &mut self,
        target: &[u8],
        path: &Path,
        modified: Option<SystemTime>,
    ) -> io::Result<()> {
        mesos_os::symlink(OsStr::from_bytes(target).as_ref(), path)?;
        modified.map_or(Ok(()), |time| mesos_os::set_modified(path, time))
    }

    /// Called after the last entry. No link is deferred here.
    pub(crate) fn finish(&mut self, _root: &Path) -> Result<(), ArchiveError> {
        Ok(())
    }
}
