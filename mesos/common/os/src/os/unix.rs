//! Linux.

mod limits;
mod peer;
mod process_list;

use std::fs::{self, DirBuilder, File, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

use nix::fcntl::AT_FDCWD;
use nix::sys::resource::{Resource, getrlimit};
use nix::sys::stat::{UtimensatFlags, utimensat};
use nix::sys::time::TimeSpec;
use nix::unistd::{User, geteuid};

pub use limits::{attainable_open_files, inherited_open_files, is_at_pid_limit_of, raise_open_files};
pub use peer::{
    LocalPeer, is_in_container, keep_recognizing_root, mark_container, owner_credential_directories,
    owns_every_daemon,
};
pub use process_list::ProcessList;

use crate::Space;

/// Returns a file's permission bits.
pub fn mode(metadata: &Metadata) -> u32 {
    metadata.mode()
}

/// Sets the permission bits of a path.
pub fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    fs::set_permissions(path, Permissions::from_mode(mode))
}

/// Keeps other users out of a directory, and out of the files that will be created in it.
pub fn make_private(directory: &Path) -> io::Result<()> {
    set_mode(directory, 0o700)
}

/// Sets the permission bits of an open file.
pub fn set_file_mode(file: &File, mode: u32) -> io::Result<()> {
    file.set_permissions(Permissions::from_mode(mode))
}

/// Creates a file that must not exist yet.
pub fn create_file(path: &Path, mode: u32) -> io::Result<File> {
    File::options().write(true).create_new(true).mode(mode).open(path)
}

/// Creates a directory that must not exist yet.
pub fn create_dir(path: &Path, mode: u32) -> io::Result<()> {
    DirBuilder::new().mode(mode).create(path)
}

/// Sets the modification time of a file, directory or link.
pub fn set_modified(path: &Path, time: SystemTime) -> io::Result<()> {
    let time = match time.duration_since(SystemTime::UNIX_EPOCH) {
        Ok(after) => TimeSpec::from(after),
        Err(before) => TimeSpec::new(-before.duration().as_secs().cast_signed().max(0), 0),
    };
    Ok(utimensat(AT_FDCWD, path, &TimeSpec::UTIME_OMIT, &time, UtimensatFlags::NoFollowSymlink)?)
}

/// Returns the number that identifies a file, directory or link on its file system.
pub fn file_index(path: &Path) -> io::Result<u64> {
    Ok(path.symlink_metadata()?.ino())
}

/// Returns the absolute path without links, in a form that other programs accept.
pub fn canonicalize(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize()
}

/// Creates a link that any program can follow.
pub fn symlink(target: &Path, path: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(target, path)
}

/// Creates an alias that must not exist yet.
pub fn create_alias(target: &Path, path: &Path) -> io::Result<()> {
    symlink(target, path)
}

/// Creates or atomically replaces an alias, using the name with `.new` appended.
pub fn set_alias(target: &Path, path: &Path) -> io::Result<()> {
    let new = path.with_added_extension("new");
    stout::fs::remove_file(&new)?;
    create_alias(target, &new)?;
    fs::rename(new, path)
}

/// Returns the target of an alias.
pub fn read_alias(path: &Path) -> io::Result<PathBuf> {
    path.read_link()
}

/// Reverses [`set_alias`]. Succeeds if the alias does not exist.
pub fn remove_alias(path: &Path) -> io::Result<()> {
    stout::fs::remove_file(path)
}

/// Returns a command that runs `text` in the shell.
pub fn shell(text: &str) -> Command {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", text]);
    shell
}

/// Returns the path of the running executable. It stays valid if the file is replaced.
pub fn own_executable() -> PathBuf {
    "/proc/self/exe".into()
}

/// Returns the host's name.
pub fn hostname() -> Option<String> {
    nix::unistd::gethostname().ok()?.into_string().ok().filter(|name| !name.is_empty())
}

/// Returns the host names that this machine's administrator has defined, which no name server can redirect.
pub fn static_host_names() -> Vec<String> {
    let text = fs::read_to_string("/etc/hosts").unwrap_or_default();
    let entries = text.lines().map(|line| line.split('#').next().unwrap_or_default());
    entries.flat_map(|entry| entry.split_whitespace().skip(1)).map(str::to_owned).collect()
}

/// Returns the name of the effective user, or the UID if it has no name.
pub fn user_name() -> String {
    User::from_uid(geteuid()).ok().flatten().map_or_else(|| geteuid().to_string(), |user| user.name)
}

/// Returns the number of processors that this process can use.
pub fn processors() -> Option<usize> {
    std::thread::available_parallelism().ok().map(usize::from)
}

/// Returns the size of the physical memory.
pub fn memory() -> Option<Space> {
    parse_meminfo(&fs::read_to_string("/proc/meminfo").ok()?)
}

fn parse_meminfo(text: &str) -> Option<Space> {
    let field = |name| {
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()?.checked_mul(1024)
    };
    let total = field("MemTotal:")?;
    Some(Space { total, free: field("MemAvailable:").unwrap_or(total) })
}

/// Returns the size of the file system that contains a directory.
pub fn disk(directory: &Path) -> io::Result<crate::Disk> {
    let stat = nix::sys::statvfs::statvfs(directory)?;
    let bytes = |blocks: u64| blocks.saturating_mul(stat.fragment_size());
    Ok(crate::Disk {
        total: bytes(stat.blocks()),
        free: bytes(stat.blocks_free()),
        available: bytes(stat.blocks_available()),
        inodes: stat.files(),
        inodes_free: stat.files_free(),
    })
}

/// Returns this process's limit on open files, if it has one.
pub fn open_files_max() -> Option<u64> {
    getrlimit(Resource::RLIMIT_NOFILE).ok().map(|(soft, _)| soft)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meminfo_is_parsed() {
        assert_eq!(
            parse_meminfo("MemTotal: 9 kB\nMemAvailable:    2 kB\n"),
            Some(Space { total: 9216, free: 2048 })
        );
        assert_eq!(parse_meminfo("nothing"), None);
    }

    #[test]
    fn signals_match_the_system() {
        for signal in nix::sys::signal::Signal::iterator() {
            assert_eq!(crate::Signal::new(signal as i32).unwrap().to_string(), signal.as_str());
        }
    }
}
