//! Crash-safe file operations.
//!
//! Every error keeps its [`io::ErrorKind`], and its message names the operation and the path. On a full disk,
//! the operations that write draw on a [`reserve`].

pub mod reserve;

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use crate::os;
use reserve::Reserve;

/// Atomically replaces a file's contents. After a crash the file has either the old or the new contents, and
/// on success the new contents are durable.
///
/// The bytes are written to a temporary file in the same directory, which is then renamed. On Unix, only the
/// owner can read the file.
///
/// # Errors
///
/// Returns an error if the directory does not exist or is not writable. The old contents are then intact,
/// unless only the final directory sync failed: in that case the new contents are visible, but a crash may
/// revert them.
pub fn write_atomic(path: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
    let path = path.as_ref();
    let length = bytes.len() as u64;
    let write = |(temporary, file): (PathBuf, File)| write_and_rename(file, &temporary, path, bytes);
    match create_temporary(path).and_then(write) {
        Err(error) if reserve::is_full(&error) => {
            let (reserve, temporary) = (Reserve::of(path).ok_or(error)?, temporary_path(path)?);
            match reserve.take_file(&temporary, length) {
                Some(spare) => write((temporary, spare)),
                None => reserve::retry(path, length, || create_temporary(path).and_then(write)),
            }
        }
        written => written,
    }?;
    sync_parent(path)
}

/// Removes the temporary file if it fails.
fn write_and_rename(mut file: File, temporary: &Path, path: &Path, bytes: &[u8]) -> io::Result<()> {
    let written = file.write_all(bytes).and_then(|()| file.sync_all());
    drop(file);
    written.map_err(with_context("write", temporary)).and_then(|()| replace(temporary, path)).inspect_err(
        |_| {
            // Report the original error, not a cleanup failure.
            let _ = fs::remove_file(temporary);
        },
    )
}

/// Renames `from` to `to`, which is atomically replaced if it exists. On Windows, waits up to two seconds for other
/// programs to close either file.
///
/// # Errors
///
/// Returns an error if the file cannot be renamed.
pub fn replace(from: &Path, to: &Path) -> io::Result<()> {
    reserve::retry(to, 0, || os::rename(from, to)).map_err(with_context("replace", to))
}

/// Creates a temporary file next to `path`. Retries if the name is taken, because a crashed process with the
/// same PID may have left the file behind.
fn create_temporary(path: &Path) -> io::Result<(PathBuf, File)> {
    loop {
        let temporary = temporary_path(path).map_err(with_context("find a temporary name for", path))?;
        match os::create_private(&temporary) {
            Ok(file) => return Ok((temporary, file)),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            Err(error) => return Err(with_context("create", &temporary)(error)),
        }
    }
}

/// Returns a name that is unique among all writers in this and other running processes.
fn temporary_path(path: &Path) -> io::Result<PathBuf> {
    static COUNTER: AtomicU64 = AtomicU64::new(0);
    let name = path.file_name().ok_or_else(|| io::Error::from(io::ErrorKind::InvalidInput))?;
    let counter = COUNTER.fetch_add(1, Ordering::Relaxed);
    let mut temporary = std::ffi::OsString::from(".");
    temporary.push(name);
    temporary.push(format!(".{}.{counter}.tmp", std::process::id()));
    Ok(path.with_file_name(temporary))
}

/// Appends bytes to a file, creating it if necessary, and syncs them to disk. The file must have one writer at
/// a time.
///
/// # Errors
///
/// Returns an error if the file cannot be created or written. A partial write is undone if the disk allows it.
/// A crash can leave one too, so readers must be able to detect a torn final record.
pub fn append(path: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
    let path = path.as_ref();
    let existed = path.exists();
    let append_or_undo = || {
        let mut file = OpenOptions::new().append(true).create(true).open(path)?;
        let length = file.metadata()?.len();
        file.write_all(bytes).and_then(|()| file.sync_data()).or_else(|error| {
            // Windows cannot truncate through a handle that appends.
            let undone = OpenOptions::new().write(true).open(path).and_then(|file| file.set_len(length));
            // Another attempt would follow the partial write, so the error must not pass for a full disk.
            undone.map_err(io::Error::other).and(Err(error))
        })
    };
    reserve::extend(path, bytes.len() as u64, append_or_undo).map_err(with_context("append to", path))?;
    if existed { Ok(()) } else { sync_parent(path) }
}

/// Reads a whole file, or returns `None` if it does not exist.
///
/// # Errors
///
/// Returns an error if the file exists but cannot be read.
pub fn read_if_exists(path: impl AsRef<Path>) -> io::Result<Option<Vec<u8>>> {
    let path = path.as_ref();
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(with_context("read", path)(error)),
    }
}

/// Reads a whole file as text, up to a limit of `size_max` bytes. A byte order mark is not part of the text.
///
/// # Errors
///
/// Returns an error if the file cannot be read, exceeds the limit, or is not UTF-8.
pub fn read_text(path: impl AsRef<Path>, size_max: u64) -> io::Result<String> {
    let path = path.as_ref();
    let read = || {
        let mut bytes = Vec::new();
        File::open(path)?.take(size_max.saturating_add(1)).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > size_max {
            return Err(io::Error::new(
                io::ErrorKind::FileTooLarge,
                format!("the file is larger than {size_max} bytes"),
            ));
        }
        let problem = match bytes.starts_with(b"\xff\xfe") || bytes.starts_with(b"\xfe\xff") {
            true => "the file is UTF-16; save it as UTF-8",
            false => "the file is not valid UTF-8",
        };
        if bytes.starts_with("\u{feff}".as_bytes()) {
            bytes.drain(..3);
        }
        String::from_utf8(bytes).map_err(|_| io::Error::new(io::ErrorKind::InvalidData, problem))
    };
    read().map_err(with_context("read", path))
}

/// Creates a directory and any missing parents, and syncs the new entries to disk.
///
/// # Errors
///
/// Returns an error if a directory cannot be created or a path component is a file.
pub fn create_dir_durable(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    if path.is_dir() {
        return Ok(());
    }
    if let Some(parent) = path.parent().filter(|parent| !parent.is_empty()) {
        create_dir_durable(parent)?;
    }
    let create = || match fs::create_dir(path) {
        Err(error) if reserve::is_full(&error) => {
            if Reserve::of(path).is_some_and(|it| it.take_directory(path)) { Ok(()) } else { Err(error) }
        }
        created => created,
    };
    match reserve::retry(path, 0, create) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists && path.is_dir() => Ok(()),
        Err(error) => Err(with_context("create directory", path)(error)),
        Ok(()) => sync_parent(path),
    }
}

/// Recursively removes a directory of any depth. Succeeds if it does not exist. Symbolic links are removed,
/// not followed.
///
/// # Errors
///
/// Returns an error if an entry cannot be removed. That includes a mount point, whose contents are left
/// untouched.
pub fn remove_dir(path: impl AsRef<Path>) -> io::Result<()> {
    ignore_not_found(path.as_ref(), "remove directory", |path| {
        if path.symlink_metadata()?.is_symlink() {
            return os::remove_file(path);
        }
        os::empty_dir(path)?;
        os::remove_empty_dir(path)
    })
}

/// Removes the contents of a directory like [`remove_dir`], but keeps the directory itself.
///
/// # Errors
///
/// Returns an error if an entry cannot be removed.
pub fn empty_dir(path: impl AsRef<Path>) -> io::Result<()> {
    ignore_not_found(path.as_ref(), "empty directory", os::empty_dir)
}

/// Removes a file. Succeeds if it does not exist.
///
/// # Errors
///
/// Returns an error if the file cannot be removed.
pub fn remove_file(path: impl AsRef<Path>) -> io::Result<()> {
    ignore_not_found(path.as_ref(), "remove", os::remove_file)
}

fn ignore_not_found(
    path: &Path,
    action: &'static str,
    run: impl Fn(&Path) -> io::Result<()>,
) -> io::Result<()> {
    match run(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(with_context(action, path)(error)),
        _ => Ok(()),
    }
}

/// Syncs a directory to disk, making creations, renames and removals in it durable.
///
/// # Errors
///
/// Returns an error if the directory does not exist or the sync fails.
pub fn sync_dir(path: impl AsRef<Path>) -> io::Result<()> {
    os::sync_dir(path.as_ref()).map_err(with_context("sync directory", path.as_ref()))
}

fn sync_parent(path: &Path) -> io::Result<()> {
    match path.parent() {
        Some(parent) if !parent.is_empty() => sync_dir(parent),
        _ => sync_dir("."),
    }
}

/// Returns a function that prefixes an error's message with the operation and path.
fn with_context(action: &'static str, path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("failed to {action} {}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_atomic_replaces_the_file_and_leaves_no_temporary_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state");
        write_atomic(&path, b"first and longer").unwrap();
        write_atomic(&path, b"second").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"second");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_failed_write_names_the_path_and_keeps_the_kind() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("no/such/dir/state");
        let error = write_atomic(&path, b"x").unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::NotFound);
        assert!(error.to_string().contains("no/such/dir"), "{error}");
        assert!(write_atomic("/", b"x").is_err());
    }

    #[test]
    fn a_failed_replacement_leaves_no_temporary_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state");
        fs::create_dir(&path).unwrap();
        write_atomic(&path, b"x").unwrap_err();
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    /// PIDs are often reused where there are few processes, such as in a container.
    #[test]
    fn stale_temporary_files_with_the_same_pid_are_skipped() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state");
        for counter in 0..1000 {
            fs::write(dir.path().join(format!(".state.{}.{counter}.tmp", std::process::id())), "old")
                .unwrap();
        }
        write_atomic(&path, b"new").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1001);
    }

    #[test]
    fn appends_are_concatenated() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("log");
        append(&path, b"a").unwrap();
        append(&path, b"b").unwrap();
        assert_eq!(read_if_exists(&path).unwrap().as_deref(), Some(&b"ab"[..]));
    }

    #[test]
    fn missing_path_is_read_and_removed_without_error() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("absent");
        assert_eq!(read_if_exists(&path).unwrap(), None);
        remove_file(&path).unwrap();
        remove_dir(&path).unwrap();
    }

    #[test]
    fn directories_are_created_with_their_parents() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a/b/c");
        create_dir_durable(&path).unwrap();
        create_dir_durable(&path).unwrap();
        assert!(path.is_dir());
        fs::write(path.join("file"), b"").unwrap();
        assert!(create_dir_durable(path.join("file/below")).is_err());
        remove_dir(dir.path().join("a")).unwrap();
        assert!(!path.exists());
    }

    #[cfg(unix)]
    #[test]
    fn very_deep_directory_tree_is_removed() {
        let dir = tempfile::tempdir().unwrap();
        let top = dir.path().join("top");
        fs::create_dir(&top).unwrap();
        // The path is too long to use directly, so build the tree from the bottom up.
        for level in 0..5_000 {
            let above = dir.path().join("above");
            fs::create_dir(&above).unwrap();
            fs::write(above.join("file"), b"").unwrap();
            fs::rename(&top, above.join(if level % 2 == 0 { "d" } else { ".removed-1" })).unwrap();
            fs::rename(&above, &top).unwrap();
        }
        fs::write(dir.path().join("kept"), b"").unwrap();
        #[cfg(unix)]
        std::os::unix::fs::symlink(dir.path(), top.join("link")).unwrap();
        empty_dir(&top).unwrap();
        assert_eq!(fs::read_dir(&top).unwrap().count(), 0);
        remove_dir(&top).unwrap();
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1, "a link is not followed");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn read_only_directories_are_removed_by_their_owner() {
        use std::os::unix::fs::PermissionsExt;
        // This applies to the test's thread only, and has no effect unless that runs as root.
        nix::unistd::setfsuid(65534.into());
        let dir = tempfile::tempdir().unwrap();
        let top = dir.path().join("top");
        fs::create_dir_all(top.join("a/b")).unwrap();
        fs::write(top.join("a/b/file"), "").unwrap();
        for (path, mode) in [("a/b", 0o000), ("a", 0o555), ("", 0o555)] {
            fs::set_permissions(top.join(path), fs::Permissions::from_mode(mode)).unwrap();
        }
        remove_dir(&top).unwrap();
        assert!(!top.exists());
        nix::unistd::setfsuid(nix::unistd::geteuid());
    }

    #[test]
    fn byte_order_mark_is_skipped_and_utf_16_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("text");
        fs::write(&path, "\u{feff}a").unwrap();
        assert_eq!(read_text(&path, 9).unwrap(), "a");
        fs::write(&path, b"\xff\xfea\0").unwrap();
        assert!(read_text(&path, 9).unwrap_err().to_string().contains("UTF-16"));
    }

    #[test]
    fn text_over_the_size_limit_is_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("text");
        fs::write(&path, "12345").unwrap();
        assert_eq!(read_text(&path, 5).unwrap(), "12345");
        assert_eq!(read_text(&path, 4).unwrap_err().kind(), io::ErrorKind::FileTooLarge);
    }
}
