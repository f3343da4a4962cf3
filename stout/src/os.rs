//! Platform-specific code.

use std::io;
use std::path::Path;

#[cfg(unix)]
mod empty;
#[cfg(unix)]
pub(crate) use empty::empty_dir;

/// Removes the contents of a directory.
#[cfg(not(unix))]
pub(crate) fn empty_dir(path: &Path) -> io::Result<()> {
    for entry in std::fs::read_dir(path)? {
        let entry = entry?;
        match entry.file_type()?.is_dir() {
            true => std::fs::remove_dir_all(entry.path())?,
            false => std::fs::remove_file(entry.path())?,
        }
    }
    Ok(())
}

/// Syncs a directory's entries to disk.
#[cfg(unix)]
pub(crate) fn sync_dir(path: &Path) -> io::Result<()> {
    std::fs::File::open(path)?.sync_all()
}

/// Does nothing: Windows has no directory handle to flush, and its journal orders renames.
#[cfg(not(unix))]
pub(crate) fn sync_dir(_path: &Path) -> io::Result<()> {
    Ok(())
}

/// Lowers the scheduling priority of the current thread, for background work. The change cannot be undone,
/// and threads that it spawns inherit it. It does nothing on platforms other than Linux, where it would apply
/// to the whole process.
pub fn lower_priority() {
    /// Between the default of 0 and the maximum of 19.
    #[cfg(target_os = "linux")]
    const NICENESS: i32 = 10;
    // Best effort: the thread still works at its old priority.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::setpriority_process(None, NICENESS);
}

#[deprecated(note = "use `lower_priority`")]
#[doc(hidden)]
pub fn give_way() {
    lower_priority();
}
