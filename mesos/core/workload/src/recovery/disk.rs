use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

/// The read-only file system interface that recovery uses.
pub trait Disk {
    /// Returns the content of a file, or `None` if it does not exist.
    ///
    /// # Errors
    ///
    /// Fails if the file exists but cannot be read.
    fn read(&self, path: &Path) -> io::Result<Option<Vec<u8>>>;

    /// Returns the sorted names of a directory's subdirectories, or an empty list if it does not exist.
    /// Symlinks and files are omitted.
    ///
    /// # Errors
    ///
    /// Fails if the directory exists but cannot be read.
    fn directories(&self, path: &Path) -> io::Result<Vec<String>>;

    /// Returns the last component of a symlink's target, or `None` if the link does not exist.
    ///
    /// # Errors
    ///
    /// Fails if the link cannot be read.
    fn link(&self, path: &Path) -> io::Result<Option<String>>;
}

/// An in-memory [`Disk`] for tests and tools.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemoryDisk {
    /// Files by path.
    pub files: BTreeMap<PathBuf, Vec<u8>>,
    /// Symlink targets, by link path.
    pub links: BTreeMap<PathBuf, PathBuf>,
}

impl Disk for MemoryDisk {
    fn read(&self, path: &Path) -> io::Result<Option<Vec<u8>>> {
        Ok(self.files.get(path).cloned())
    }

    fn directories(&self, path: &Path) -> io::Result<Vec<String>> {
        let below =
            self.files.keys().chain(self.links.keys()).filter_map(|file| file.strip_prefix(path).ok());
        let mut names: Vec<String> = below
            .filter(|rest| rest.components().count() > 1)
            .filter_map(|rest| rest.components().next())
            .map(|name| name.as_os_str().to_string_lossy().into_owned())
            .collect();
        names.sort_unstable();
        names.dedup();
        Ok(names)
    }

    fn link(&self, path: &Path) -> io::Result<Option<String>> {
        let name = |target: &PathBuf| target.file_name().map(|name| name.to_string_lossy().into_owned());
        Ok(self.links.get(path).and_then(name))
    }
}
