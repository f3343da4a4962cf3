//! The destination directory of an extraction, and the checks that confine entries to it.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Component, Path, PathBuf};
use std::time::SystemTime;

use mesos_archive::CopyError;

use super::{ArchiveError, ArchiveLimits};
use crate::os;

const COPY_BUFFER_SIZE: usize = 64 * 1024;

const PERMISSION_BITS: u32 = 0o777;
/// With the sticky and setgid bits, which on a directory grant no privileges.
const SHARED_DIRECTORY_BITS: u32 = 0o3777;

/// The metadata that is restored from an archive.
#[derive(Clone, Copy)]
pub(super) struct Attributes {
    pub(super) mode: u32,
    pub(super) modified: Option<SystemTime>,
    /// The user and group IDs.
    pub(super) owner: Option<(u32, u32)>,
}

impl Attributes {
    fn apply(self, path: &Path) -> Result<(), ArchiveError> {
        self.apply_with(path, PERMISSION_BITS)
    }

    fn apply_with(self, path: &Path, kept_bits: u32) -> Result<(), ArchiveError> {
        self.apply_owner(path)?;
        mesos_os::set_mode(path, self.mode & kept_bits).map_err(write_error(path))?;
        let Some(modified) = self.modified else { return Ok(()) };
        mesos_os::set_modified(path, modified).map_err(write_error(path))
    }

    fn apply_owner(self, path: &Path) -> Result<(), ArchiveError> {
        self.owner.map_or(Ok(()), |owner| os::set_owner(path, owner).map_err(write_error(path)))
    }
}

/// Creates archive entries, confined to one directory.
pub(super) struct Destination {
    root: PathBuf,
    limits: ArchiveLimits,
    entries: u64,
    bytes: u64,
    /// Directory attributes are applied last: creating an entry changes the time, and needs write access.
    directories: Vec<(Vec<u8>, Attributes)>,
    links: os::Links,
    /// Whether owners, the sticky and setgid bits of directories, and the attributes of the root are restored.
    pub(super) restores: bool,
    root_attributes: Option<Attributes>,
}

impl Destination {
    /// Uses `directory` as given, without resolving it, so that a path relative to the working directory
    /// still refers to the same directory if its absolute path is replaced.
    pub(super) fn new(directory: &Path, limits: ArchiveLimits) -> Self {
        Self {
            root: directory.to_owned(),
            limits,
            entries: 0,
            bytes: 0,
            directories: Vec::new(),
            links: os::Links::new(),
            restores: false,
            root_attributes: None,
        }
    }

    pub(super) fn restoring(self) -> Self {
        Self { restores: true, ..self }
    }

    pub(super) fn directory(&mut self, name: &[u8], attributes: Attributes) -> Result<(), ArchiveError> {
        self.count()?;
        let Some(path) = self.place(name)? else {
            self.root_attributes = self.restores.then_some(attributes);
            return Ok(());
        };
        if !path.is_dir() {
            remove_file(&path)?;
            mesos_os::create_dir(&path, 0o755).map_err(write_error(&path))?;
        }
        self.directories.push((name.to_vec(), attributes));
        Ok(())
    }

    /// Creates a file from a stream of unknown length.
    pub(super) fn file(
        &mut self,
        name: &[u8],
        content: &mut dyn Read,
        attributes: Attributes,
    ) -> Result<(), ArchiveError> {
        let (mut file, path) = self.create(name)?;
        self.copy(content, &mut file, &path)?;
        // On Windows, closing a file can update its modification time.
        drop(file);
        attributes.apply(&path)
    }

    /// Creates a file whose size was passed to [`Self::count_bytes`].
    pub(super) fn counted_file(
        &mut self,
        name: &[u8],
        write: impl FnOnce(&mut File) -> Result<(), CopyError>,
        attributes: Attributes,
    ) -> Result<(), ArchiveError> {
        let (mut file, path) = self.create(name)?;
        write(&mut file).map_err(|error| match error {
            CopyError::Read(cause) => super::corrupt(cause),
            CopyError::Write(cause) => write_error(&path)(cause),
        })?;
        drop(file);
        attributes.apply(&path)
    }

    fn create(&mut self, name: &[u8]) -> Result<(File, PathBuf), ArchiveError> {
        self.count()?;
        let path = self.clear_path(name)?;
        let file = mesos_os::create_file(&path, 0o600);
        Ok((file.map_err(write_error(&path))?, path))
    }

    pub(super) fn fifo(&mut self, name: &[u8], attributes: Attributes) -> Result<(), ArchiveError> {
        self.count()?;
        let path = self.clear_path(name)?;
        os::create_fifo(&path).map_err(write_error(&path))?;
        attributes.apply(&path)
    }

    pub(super) fn symlink(
        &mut self,
        name: &[u8],
        target: &[u8],
        attributes: Attributes,
    ) -> Result<(), ArchiveError> {
        self.count()?;
        if target.is_empty() || target.contains(&0) {
            return Err(rejected(name, "the link target is empty or invalid"));
        }
        let path = self.clear_path(name)?;
        self.links.create(target, &path, attributes.modified).map_err(write_error(&path))?;
        attributes.apply_owner(&path)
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

    /// Creates any deferred links, and applies the directory attributes, deepest first.
    pub(super) fn finish(mut self) -> Result<(), ArchiveError> {
        self.links.finish(&self.root)?;
        let kept_bits = if self.restores { SHARED_DIRECTORY_BITS } else { PERMISSION_BITS };
        while let Some((name, attributes)) = self.directories.pop() {
            // A later entry may have replaced the directory, or a symbolic link on the way to it.
            if let Ok(Some(path)) = self.place(&name)
                && path.symlink_metadata().is_ok_and(|found| found.is_dir())
            {
                attributes.apply_with(&path, kept_bits)?;
            }
        }
        self.root_attributes.map_or(Ok(()), |attributes| attributes.apply_with(&self.root, kept_bits))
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
        let relative = os::entry_path(name).map_err(|problem| rejected(name, problem))?;
        let mut components = relative.components().peekable();
        let mut named = false;
        while let Some(component) = components.next() {
            match component {
                Component::CurDir | Component::RootDir | Component::Prefix(_) => continue,
                Component::Normal(part) => path.push(part),
                Component::ParentDir => return Err(rejected(name, "the path contains '..'")),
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
            Ok(found) if found.is_symlink() => {
                match (mesos_os::canonicalize(path), mesos_os::canonicalize(&self.root)) {
                    (Ok(real), Ok(root)) if real.starts_with(&root) && real.is_dir() => Ok(()),
                    _ => Err(rejected(
                        name,
                        "the path passes through a symbolic link that does not point to a directory inside \
                     the destination",
                    )),
                }
            }
            Ok(_) => Err(rejected(name, "a parent in the path is not a directory")),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                mesos_os::create_dir(path, 0o755).map_err(write_error(path))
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
                Err(error) => return Err(super::corrupt(error)),
            };
            self.count_bytes(count as u64)?;
            let read = buffer.get(..count).unwrap_or_default();
            file.write_all(read).map_err(write_error(path))?;
        }
    }

    pub(super) fn count_bytes(&mut self, count: u64) -> Result<(), ArchiveError> {
        self.bytes = self.bytes.saturating_add(count);
        if self.bytes > self.limits.bytes_max {
            return Err(ArchiveError::TooLarge(format!("{} bytes", self.limits.bytes_max)));
        }
        Ok(())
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
    match crate::os::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(write_error(path)(error)),
        Ok(()) | Err(_) => Ok(()),
    }
}

fn write_error(path: &Path) -> impl FnOnce(io::Error) -> ArchiveError {
    move |source| ArchiveError::Write { path: path.to_owned(), source }
}
