//! Windows. The items are documented in `unix.rs`.

use std::fs::{self, File};
use std::io;
use std::os::windows::fs::FileTypeExt;
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use crate::path::Style;

pub(crate) const PATH_STYLE: Style = Style::Windows;

const ERROR_ACCESS_DENIED: i32 = 5;
const ERROR_SHARING_VIOLATION: i32 = 32;
const ERROR_DIR_NOT_EMPTY: i32 = 145;
const ERROR_DELETE_PENDING: i32 = 303;

pub(crate) fn empty_dir(path: &Path) -> io::Result<()> {
    // An entry that another thread is removing fails with errors that depend on the file system.
    static REMOVAL: Mutex<()> = Mutex::new(());
    let _removal = REMOVAL.lock();
    // A verbatim path also reaches entries that are named like devices.
    let root = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let mut pending = vec![(root.clone(), false)];
    while let Some((directory, is_empty)) = pending.pop() {
        if is_empty {
            ignore_missing(remove_empty_dir(&directory))?;
            continue;
        }
        if directory != root {
            pending.push((directory.clone(), true));
        }
        let entries = retry(|| fs::read_dir(&directory)?.collect::<io::Result<Vec<_>>>());
        for entry in ignore_missing(entries)? {
            match entry.file_type()?.is_dir() {
                true => pending.push((entry.path(), false)),
                false => ignore_missing(remove_file(&entry.path()))?,
            }
        }
    }
    Ok(())
}

/// Another thread may be removing the same tree.
fn ignore_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    result
        .or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(T::default()) } else { Err(error) })
}

pub(crate) fn remove_empty_dir(path: &Path) -> io::Result<()> {
    retry(|| make_writable(path).and_then(|()| fs::remove_dir(path)))
}

/// NTFS journals changes to directories in order, and [`rename`] flushes that journal.
pub(crate) fn sync_dir(path: &Path) -> io::Result<()> {
    path.metadata().map(drop)
}

/// The file inherits the access control list of its directory.
pub(crate) fn create_private(path: &Path) -> io::Result<File> {
    File::create_new(path)
}

pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    retry(|| fs::rename(from, to))?;
    // Flushing a file also commits its new name. A directory cannot be opened this way.
    File::options().write(true).open(to).map_or(Ok(()), |file| file.sync_all())
}

pub(crate) fn remove_file(path: &Path) -> io::Result<()> {
    let kind = retry(|| path.symlink_metadata())?.file_type();
    if kind.is_dir() {
        return Err(io::ErrorKind::IsADirectory.into());
    }
    retry(|| make_writable(path))?;
    retry(|| if kind.is_symlink_dir() { fs::remove_dir(path) } else { fs::remove_file(path) })
}

/// Clears the read-only attribute, which prevents removal.
fn make_writable(path: &Path) -> io::Result<()> {
    let metadata = path.symlink_metadata()?;
    let mut permissions = metadata.permissions();
    if metadata.is_symlink() || !permissions.readonly() {
        return Ok(());
    }
    #[allow(clippy::permissions_set_readonly_false)] // the lint is about Unix
    permissions.set_readonly(false);
    fs::set_permissions(path, permissions)
}

/// Retries for two seconds while another program, such as a virus scanner, has the file open. A removed file stays
/// in its directory until then.
fn retry<T>(operation: impl Fn() -> io::Result<T>) -> io::Result<T> {
    for attempt in 0..11 {
        match operation() {
            Err(error)
                if matches!(
                    error.raw_os_error(),
                    Some(
                        ERROR_ACCESS_DENIED
                            | ERROR_SHARING_VIOLATION
                            | ERROR_DIR_NOT_EMPTY
                            | ERROR_DELETE_PENDING
                    )
                ) =>
            {
                std::thread::sleep(Duration::from_millis(1 << attempt));
            }
            result => return result,
        }
    }
    operation()
}

#[cfg(test)]
mod tests {
    use std::os::windows::fs::OpenOptionsExt;

    use super::*;

    #[test]
    fn atomic_write_waits_for_a_reader_that_does_not_share_the_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state");
        fs::write(&path, "old").unwrap();
        let reader = File::options().read(true).share_mode(1).open(&path).unwrap();
        assert!(crate::fs::write_atomic(&path, b"new").is_err());
        assert_eq!(fs::read(&path).unwrap(), b"old");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
        std::thread::spawn(move || {
            std::thread::sleep(Duration::from_millis(50));
            drop(reader);
        });
        crate::fs::write_atomic(&path, b"new").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
    }

    #[test]
    fn overlapping_trees_are_removed_concurrently() {
        let directory = tempfile::tempdir().unwrap();
        let (outer, inner) = (directory.path().join("a"), directory.path().join("a/b"));
        (0..100).for_each(|number| fs::create_dir_all(inner.join(format!("{number}/c"))).unwrap());
        std::thread::scope(|scope| {
            scope.spawn(|| crate::fs::remove_dir(&inner));
            crate::fs::remove_dir(&outer).unwrap();
        });
        assert!(!outer.exists());
    }

    #[test]
    fn read_only_files_and_long_paths_are_removed() {
        let directory = tempfile::tempdir().unwrap();
        let top = directory.path().join("top");
        let deep = top.join("a".repeat(200)).join("b".repeat(200));
        crate::fs::create_dir_durable(&deep).unwrap();
        crate::fs::write_atomic(deep.join("file"), b"").unwrap();
        let mut permissions = deep.join("file").metadata().unwrap().permissions();
        permissions.set_readonly(true);
        fs::set_permissions(deep.join("file"), permissions).unwrap();
        crate::fs::remove_dir(&top).unwrap();
        assert!(!top.exists());
    }
}
