//! The destination directory of an extraction, and the checks that confine entries to it.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::{self, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt, symlink};
use std::path::{Component, Path, PathBuf};
use std::time::SystemTime;

use super::{ArchiveError, ArchiveLimits};

const COPY_BUFFER_SIZE: usize = 64 * 1024;

/// Creates archive entries, confined to one directory.
pub(super) struct Destination {
    root: PathBuf,
    limits: ArchiveLimits,
    entries: u64,
    bytes: u64,
    /// Directory modes. They are applied last, because entries cannot be created in a read-only directory.
    modes: Vec<(PathBuf, u32)>,
}

impl Destination {
    /// Uses `directory` as given, without resolving it, so that a path relative to the working directory
    /// still refers to the same directory if its absolute path is replaced.
    pub(super) fn new(directory: &Path, limits: ArchiveLimits) -> Self {
        Self { root: directory.to_owned(), limits, entries: 0, bytes: 0, modes: Vec::new() }
    }

    pub(super) fn directory(&mut self, name: &[u8], mode: Option<u32>) -> Result<(), ArchiveError> {
        self.count()?;
        let Some(path) = self.place(name)? else { return Ok(()) };
        if !path.is_dir() {
            remove_file(&path)?;
            DirBuilder::new().mode(0o755).create(&path).map_err(write_error(&path))?;
        }
        if let Some(mode) = mode {
            self.modes.push((path, mode & 0o777));
        }
        Ok(())
    }

    pub(super) fn file(
        &mut self,
        name: &[u8],
        content: &mut dyn Read,
        mode: u32,
        modified: Option<SystemTime>,
    ) -> Result<(), ArchiveError> {
        self.count()?;
        let path = self.clear_path(name)?;
        let mut file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)
            .map_err(write_error(&path))?;
        self.copy(content, &mut file, &path)?;
        file.set_permissions(Permissions::from_mode(mode & 0o777)).map_err(write_error(&path))?;
        if let Some(modified) = modified {
            file.set_modified(modified).map_err(write_error(&path))?;
        }
        Ok(())
    }

    pub(super) fn symlink(&mut self, name: &[u8], target: &[u8]) -> Result<(), ArchiveError> {
        self.count()?;
        if target.is_empty() || target.contains(&0) {
            return Err(rejected(name, "the link target is empty or invalid"));
        }
        let path = self.clear_path(name)?;
        symlink(OsStr::from_bytes(target), &path).map_err(write_error(&path))
    }

    /// Creates a hard link to a previously extracted entry.
    pub(super) fn hard_link(&mut self, name: &[u8], target: &[u8]) -> Result<(), ArchiveError> {
        self.count()?;
        let path = self.place(name)?.ok_or_else(|| rejected(name, "the path has no file name"))?;
        let target =
            self.place(target)?.ok_or_else(|| rejected(name, "the link target is empty or invalid"))?;
        if path == target {
            return Ok(());
        }
        if !target.symlink_metadata().is_ok_and(|found| !found.is_dir()) {
            return Err(rejected(name, "the hard link target is not a file in the archive"));
        }
        remove_file(&path)?;
        fs::hard_link(&target, &path).map_err(write_error(&path))
    }

    /// Applies the directory modes, deepest first.
    pub(super) fn finish(mut self) -> Result<(), ArchiveError> {
        while let Some((path, mode)) = self.modes.pop() {
            // A later entry may have replaced the directory.
            if path.symlink_metadata().is_ok_and(|found| found.is_dir()) {
                fs::set_permissions(&path, Permissions::from_mode(mode)).map_err(write_error(&path))?;
            }
        }
        Ok(())
    }

    /// Returns the path for a file entry, after removing any existing file there.
    pub(super) fn clear_path(&self, name: &[u8]) -> Result<PathBuf, ArchiveError> {
        let path = self.place(name)?.ok_or_else(|| rejected(name, "the path has no file name"))?;
        remove_file(&path)?;
        Ok(path)
    }

    /// Returns the path for an entry, after creating its parent directories. Returns `None` for the root
    /// itself.
    fn place(&self, name: &[u8]) -> Result<Option<PathBuf>, ArchiveError> {
        if name.contains(&0) {
            return Err(rejected(name, "the path contains a NUL byte"));
        }
        let mut path = self.root.clone();
        let mut components = Path::new(OsStr::from_bytes(name)).components().peekable();
        let mut named = false;
        while let Some(component) = components.next() {
            match component {
                Component::CurDir => continue,
                Component::Normal(part) => path.push(part),
                Component::ParentDir => return Err(rejected(name, "the path contains '..'")),
                Component::RootDir | Component::Prefix(_) => {
                    return Err(rejected(name, "the path is absolute"));
                }
            }
            named = true;
            if components.peek().is_some() {
                self.enter(name, &path)?;
            }
        }
        Ok(named.then_some(path))
    }

    /// Ensures that `path` is a directory inside the root, creating it if necessary.
    fn enter(&self, name: &[u8], path: &Path) -> Result<(), ArchiveError> {
        match path.symlink_metadata() {
            Ok(found) if found.is_dir() => Ok(()),
            Ok(found) if found.is_symlink() => match (path.canonicalize(), self.root.canonicalize()) {
                (Ok(real), Ok(root)) if real.starts_with(&root) && real.is_dir() => Ok(()),
                _ => Err(rejected(
                    name,
                    "the path passes through a symbolic link that does not point to a directory inside \
                     the destination",
                )),
            },
            Ok(_) => Err(rejected(name, "a parent in the path is not a directory")),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                DirBuilder::new().mode(0o755).create(path).map_err(write_error(path))
            }
            Err(error) => Err(write_error(path)(error)),
        }
    }

    fn copy(&mut self, content: &mut dyn Read, file: &mut File, path: &Path) -> Result<(), ArchiveError> {
        let mut buffer = vec![0; COPY_BUFFER_SIZE];
        loop {
            let count = match content.read(&mut buffer) {
                Ok(0) => return Ok(()),
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(ArchiveError::Corrupt(error.to_string())),
            };
            self.bytes = self.bytes.saturating_add(count as u64);
            if self.bytes > self.limits.bytes_max {
                return Err(ArchiveError::TooLarge(format!("{} bytes", self.limits.bytes_max)));
            }
            let read = buffer.get(..count).unwrap_or_default();
            file.write_all(read).map_err(write_error(path))?;
        }
    }

    fn count(&mut self) -> Result<(), ArchiveError> {
        self.entries += 1;
        if self.entries > self.limits.entries_max {
            return Err(ArchiveError::TooLarge(format!("{} entries", self.limits.entries_max)));
        }
        Ok(())
    }
}

pub(super) fn rejected(name: &[u8], problem: &'static str) -> ArchiveError {
    ArchiveError::Rejected { entry: String::from_utf8_lossy(name).into_owned(), problem }
}

/// Removes any existing file at `path`, without following symbolic links.
fn remove_file(path: &Path) -> Result<(), ArchiveError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(write_error(path)(error)),
        Ok(()) | Err(_) => Ok(()),
    }
}

fn write_error(path: &Path) -> impl FnOnce(io::Error) -> ArchiveError {
    let path = path.to_owned();
    move |cause| ArchiveError::Write { path, cause }
}
