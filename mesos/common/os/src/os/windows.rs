//! Windows. The shared items are documented in `unix.rs`.
//!
//! Files have no permission bits: they inherit the access control list of their directory.

#![allow(missing_docs)]

mod peer;

use std::fs::{self, File, Metadata};
use std::io;
use std::path::{Path, PathBuf};

pub use mesos_windows::command::shell;
pub use mesos_windows::fs::{canonicalize, file_index, link as symlink, make_private, set_modified};
use mesos_windows::host;
pub use peer::{LocalPeer, owner_credential_directories, owns_every_daemon};

use crate::{ExitStatus, Signal, Space};

/// Precedes the target in a text file that serves as an alias where links are not available.
const ALIAS_HEADER: &str = "mesos-link\n";

const ALIAS_SIZE_MAX: u64 = 128 << 10;

pub fn mode(_: &Metadata) -> u32 {
    0o600
}

pub fn set_mode(_: &Path, _mode: u32) -> io::Result<()> {
    Ok(())
}

pub fn set_file_mode(_: &File, _mode: u32) -> io::Result<()> {
    Ok(())
}

pub fn create_file(path: &Path, _mode: u32) -> io::Result<File> {
    File::create_new(path)
}

pub fn create_dir(path: &Path, _mode: u32) -> io::Result<()> {
    fs::create_dir(path)
}

pub fn create_alias(target: &Path, path: &Path) -> io::Result<()> {
    // The kind of a link depends on its target, which must therefore exist.
    fs::create_dir_all(path.with_file_name(target))?;
    match symlink(target, path) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
            stout::fs::write_atomic(path, format!("{ALIAS_HEADER}{}", target.display()).as_bytes())
        }
        linked => linked,
    }
}

/// A rename cannot replace a link to a directory. While the alias is missing, [`read_alias`] reads the new one.
pub fn set_alias(target: &Path, path: &Path) -> io::Result<()> {
    let new = path.with_added_extension("new");
    if path.symlink_metadata().is_err() && read(&new).is_ok() {
        stout::fs::replace(&new, path)?;
    }
    // An interrupted junction is an empty directory.
    let _ = fs::remove_dir(&new);
    stout::fs::remove_file(&new)?;
    create_alias(target, &new)?;
    stout::fs::remove_file(path)?;
    stout::fs::replace(&new, path)
}

pub fn read_alias(path: &Path) -> io::Result<PathBuf> {
    match read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            read(&path.with_added_extension("new")).or(Err(error))
        }
        target => target,
    }
}

fn read(path: &Path) -> io::Result<PathBuf> {
    if path.symlink_metadata()?.is_symlink() {
        return path.read_link();
    }
    let text = stout::fs::read_text(path, ALIAS_SIZE_MAX)?;
    let target = text.strip_prefix(ALIAS_HEADER).map(PathBuf::from);
    target.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "the file is not a link"))
}

pub fn remove_alias(path: &Path) -> io::Result<()> {
    stout::fs::remove_file(path.with_added_extension("new"))?;
    stout::fs::remove_file(path)
}

pub fn own_executable() -> PathBuf {
    std::env::current_exe().unwrap_or_else(|_| "mesos.exe".into())
}

pub fn hostname() -> Option<String> {
    host::name().ok()
}

pub fn static_host_names() -> Vec<String> {
    Vec::new()
}

pub fn user_name() -> String {
    std::env::var("USERNAME").unwrap_or_default()
}

pub fn processors() -> Option<usize> {
    usize::try_from(host::processors()).ok()
}

pub fn memory() -> Option<Space> {
    host::memory().ok().map(|(total, free)| Space { total, free })
}

pub fn disk(directory: &Path) -> io::Result<crate::Disk> {
    let (total, free) = host::disk(directory)?;
    Ok(crate::Disk { total, free, available: free, inodes: 0, inodes_free: 0 })
}

pub fn attainable_open_files() -> Option<u64> {
    None
}

pub fn raise_open_files() -> io::Result<()> {
    Ok(())
}

pub fn is_at_pid_limit_of(_container: &str) -> bool {
    false
}

pub fn open_files_max() -> Option<u64> {
    None
}

impl From<std::process::ExitStatus> for ExitStatus {
    /// Reports the two ways in which Mesos stops a process as the signals that they stand for.
    fn from(status: std::process::ExitStatus) -> Self {
        match status.code().unwrap_or(1).cast_unsigned() {
            mesos_windows::KILLED => Signal::SIGKILL.into(),
            mesos_windows::INTERRUPTED => Signal::SIGTERM.into(),
            code => Self::Exited(code),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupted_replacement_leaves_the_new_alias() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name| directory.path().join(name);
        create_alias(&path("one"), &path("latest.new")).unwrap();
        assert!(read_alias(&path("latest")).unwrap().ends_with("one"));
        set_alias(&path("two"), &path("latest")).unwrap();
        assert!(read_alias(&path("latest")).unwrap().ends_with("two"));
    }
}
