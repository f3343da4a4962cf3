//! Durable file storage behind a trait that tests can replace with a simulated disk.
//!
//! An actor that takes a [`Disk`] instead of a path can use a real [`Directory`] in production and, in a
//! simulation, a disk that loses unsynced data in a crash. The trait has only the operations that matter for
//! durability:
//!
//! * Data that was [written](Disk::write) or [appended](Disk::append) survives a crash once the file is
//!   [synced](Disk::sync).
//! * The creation, renaming or removal of a file survives a crash once its [directory is
//!   synced](Disk::sync_dir). A [rename](Disk::rename) is atomic.
//!
//! Names are relative paths separated by `/`, and directories are created on demand. All operations block;
//! where that matters, call them from [`Context::run_blocking`](crate::Context::run_blocking).

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Component, Path, PathBuf};

/// A file store with explicit durability.
///
/// ```
/// use libprocess::disk::{Directory, Disk};
///
/// # fn main() -> std::io::Result<()> {
/// # let directory = tempfile::tempdir()?;
/// let disk = Directory::new(directory.path());
/// disk.replace("meta/epoch", b"7")?;
/// assert_eq!(disk.read("meta/epoch")?, b"7");
/// disk.append("log", b"one\n")?;
/// disk.sync("log")?;
/// disk.sync_dir("")?; // Otherwise a crash may lose the new file.
/// assert_eq!(disk.list("")?, ["log", "meta"]);
/// # Ok(()) }
/// ```
pub trait Disk: Send + Sync + 'static {
    /// Reads the contents of a file.
    ///
    /// # Errors
    ///
    /// Like every operation of this trait, fails on an I/O error or if the name is empty, absolute or
    /// has a `..` component.
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;

    /// Reads exactly `length` bytes of a file, starting at `offset`.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`]. Returns [`io::ErrorKind::UnexpectedEof`] if the file is too short.
    fn read_at(&self, name: &str, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let contents = self.read(name)?;
        let rest = usize::try_from(offset).ok().and_then(|offset| contents.get(offset..));
        let part = rest.and_then(|rest| rest.get(..length)).ok_or(io::ErrorKind::UnexpectedEof)?;
        Ok(part.to_vec())
    }

    /// Creates or overwrites a file.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn write(&self, name: &str, contents: &[u8]) -> io::Result<()>;

    /// Appends to a file, creating it if it does not exist.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn append(&self, name: &str, contents: &[u8]) -> io::Result<()>;

    /// Overwrites part of a file, extending it if necessary. Any gap reads as zeros.
    ///
    /// Syncing is faster if the file has not grown. Until the file is synced, a crash may leave any mix of
    /// old and new bytes.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist, or if the disk fails or is full.
    fn write_at(&self, name: &str, offset: u64, contents: &[u8]) -> io::Result<()>;

    /// Makes the contents of a file durable.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`]. After a failure, earlier writes may be lost even if a later call succeeds.
    fn sync(&self, name: &str) -> io::Result<()>;

    /// Renames a file, replacing `to` if it exists.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;

    /// Removes a file.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn remove(&self, name: &str) -> io::Result<()>;

    /// Makes the entries of a directory durable. An empty name refers to the root.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn sync_dir(&self, directory: &str) -> io::Result<()>;

    /// Returns the sorted names of the files and subdirectories in a directory. An empty name refers to the
    /// root. A missing directory is treated as empty.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn list(&self, directory: &str) -> io::Result<Vec<String>>;

    /// Replaces a file atomically and durably. After a crash, it has either the old or the new contents.
    ///
    /// # Errors
    ///
    /// See [`Disk::read`].
    fn replace(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        let new = format!("{name}.new");
        self.write(&new, contents)?;
        self.sync(&new)?;
        self.rename(&new, name)?;
        self.sync_dir(parent(name))
    }
}

/// Returns the directory part of a file name.
pub fn parent(name: &str) -> &str {
    name.rsplit_once('/').map_or("", |(directory, _)| directory)
}

/// Validates a file name. Every [`Disk`] implementation must apply this check.
///
/// # Errors
///
/// Returns [`io::ErrorKind::InvalidInput`] if the name is empty or absolute, or has a component that is empty
/// or special, such as `..`.
pub fn check_name(name: &str) -> io::Result<()> {
    let plain = |part: &str| matches!(part, "" | "." | "..") || part.contains(['\\', '\0']);
    let path_is_plain = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
    if name.split('/').any(plain) || !path_is_plain {
        let text = format!("invalid file name '{name}': expected a relative path without '..'");
        return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
    }
    Ok(())
}

/// A [`Disk`] backed by a directory of the local file system.
#[derive(Debug, Clone)]
pub struct Directory {
    root: PathBuf,
}

impl Directory {
    /// Creates a disk rooted at `root`. The directory is created on the first write.
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into() }
    }

    fn path(&self, name: &str) -> io::Result<PathBuf> {
        check_name(name)?;
        Ok(self.root.join(name))
    }

    fn directory(&self, name: &str) -> io::Result<PathBuf> {
        if name.is_empty() { Ok(self.root.clone()) } else { self.path(name) }
    }

    /// Runs `act`. If the parent directory of `path` is missing, creates it durably and retries.
    fn in_parent<T>(&self, path: &Path, act: impl Fn() -> io::Result<T>) -> io::Result<T> {
        match act() {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                make_dirs(path.parent().unwrap_or(&self.root))?;
                act()
            }
            result => result,
        }
    }
}

/// Durably creates a directory and its missing ancestors.
fn make_dirs(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    let above = path.parent().filter(|above| !above.is_empty()).unwrap_or(Path::new("."));
    make_dirs(above)?;
    match fs::create_dir(path) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
        _ => {}
    }
    sync_directory(above)
}

fn sync_directory(path: &Path) -> io::Result<()> {
    // On other platforms a directory cannot be opened, and its entries are durable without a sync.
    if cfg!(unix) { File::open(path)?.sync_all() } else { Ok(()) }
}

impl Disk for Directory {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        fs::read(self.path(name)?)
    }

    fn read_at(&self, name: &str, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let mut file = File::open(self.path(name)?)?;
        file.seek(SeekFrom::Start(offset))?;
        let mut part = vec![0; length];
        file.read_exact(&mut part)?;
        Ok(part)
    }

    fn write(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        let path = self.path(name)?;
        self.in_parent(&path, || fs::write(&path, contents))
    }

    fn append(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        let path = self.path(name)?;
        let mut file = self.in_parent(&path, || OpenOptions::new().append(true).create(true).open(&path))?;
        file.write_all(contents)
    }

    fn write_at(&self, name: &str, offset: u64, contents: &[u8]) -> io::Result<()> {
        let mut file = OpenOptions::new().write(true).open(self.path(name)?)?;
        file.seek(SeekFrom::Start(offset))?;
        file.write_all(contents)
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        // `sync_data` covers the file's length. It skips the modification time, which would cost a second
        // write.
        OpenOptions::new().append(true).open(self.path(name)?)?.sync_data()
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let (from, to) = (self.path(from)?, self.path(to)?);
        if from.is_dir() {
            return Err(io::Error::new(io::ErrorKind::IsADirectory, "cannot rename a directory"));
        }
        match fs::rename(&from, &to) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && from.exists() => {
                make_dirs(to.parent().unwrap_or(&self.root))?;
                fs::rename(&from, &to)
            }
            result => result,
        }
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.path(name)?)
    }

    fn sync_dir(&self, directory: &str) -> io::Result<()> {
        sync_directory(&self.directory(directory)?)
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        let entries = match fs::read_dir(self.directory(directory)?) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?,
        };
        // Skip names that are not valid UTF-8: this interface cannot refer to them.
        let names = entries.map(|entry| Ok(entry?.file_name().into_string().ok()));
        let names: io::Result<Vec<Option<String>>> = names.collect();
        let mut names: Vec<String> = names?.into_iter().flatten().collect();
        names.sort_unstable();
        Ok(names)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_names_are_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Directory::new(directory.path().join("root"));
        for name in ["", "/etc/passwd", "../a", "a/../b", "a//b", "a/", "./a", "a\\b", "a\0"] {
            for result in [disk.write(name, b"x"), disk.rename("a", name), disk.read(name).map(drop)] {
                assert_eq!(result.unwrap_err().kind(), io::ErrorKind::InvalidInput, "{name:?}");
            }
        }
        assert!(!directory.path().join("a").exists());
    }

    #[test]
    fn directories_are_created_on_demand() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Directory::new(directory.path().join("deep/root"));
        assert_eq!(disk.list("").unwrap(), Vec::<String>::new());
        disk.append("a/b/one", b"1").unwrap();
        disk.append("a/b/one", b"2").unwrap();
        disk.sync("a/b/one").unwrap();
        disk.rename("a/b/one", "c/two").unwrap();
        disk.sync_dir("c").unwrap();
        assert_eq!(disk.read("c/two").unwrap(), b"12");
        assert_eq!(disk.read_at("c/two", 1, 1).unwrap(), b"2");
        assert_eq!(disk.read_at("c/two", 1, 2).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
        assert_eq!(disk.list("a/b").unwrap(), Vec::<String>::new());
        disk.write("c/two", b"x").unwrap();
        disk.replace("c/three", b"3").unwrap();
        assert_eq!(disk.list("c").unwrap(), ["three", "two"]);
        disk.remove("c/two").unwrap();
        assert_eq!(disk.read("c/two").unwrap_err().kind(), io::ErrorKind::NotFound);
        assert!(disk.rename("a", "z").is_err());
    }
}
