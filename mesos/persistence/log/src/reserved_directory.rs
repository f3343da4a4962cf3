//! The disk of a real replica, which draws on the daemon's [reserve] when it is full.

use std::io;
use std::path::{Path, PathBuf};

use libprocess::disk::{Directory, Disk};
use stout::fs::reserve;

pub(crate) struct ReservedDirectory {
    root: PathBuf,
    directory: Directory,
}

impl ReservedDirectory {
    pub(crate) fn new(root: &Path) -> Self {
        Self { root: root.to_owned(), directory: Directory::new(root) }
    }
}

impl Disk for ReservedDirectory {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.directory.read(name)
    }

    fn read_at(&self, name: &str, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        self.directory.read_at(name, offset, length)
    }

    fn write(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        match self.directory.write(name, contents) {
            Err(error) if reserve::is_full(&error) => stout::fs::write_atomic(self.root.join(name), contents),
            written => written,
        }
    }

    fn append(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        libprocess::disk::check_name(name)?;
        stout::fs::append(self.root.join(name), contents)
    }

    fn write_at(&self, name: &str, offset: u64, contents: &[u8]) -> io::Result<()> {
        let write = || self.directory.write_at(name, offset, contents);
        reserve::extend(&self.root.join(name), contents.len() as u64, write)
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        // A second attempt could succeed although the data is lost.
        self.directory.sync(name)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        reserve::retry(&self.root, 0, || self.directory.rename(from, to))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.directory.remove(name)
    }

    fn sync_dir(&self, directory: &str) -> io::Result<()> {
        self.directory.sync_dir(directory)
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        self.directory.list(directory)
    }
}
