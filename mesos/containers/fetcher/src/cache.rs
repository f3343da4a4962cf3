//! Files that were fetched before.
//!
//! Each container fetches in processes of its own, which may be killed at any time. So the cache is nothing but a
//! directory: when a file was changed is when it was used, and a lock on it, which ends with its process, says that it is
//! in use. One that is under way is there already, with a suffix, for others to wait for.

mod directory;
mod eviction;
mod link;

use std::fs::{self, File, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::time::SystemTime;

use serde::{Deserialize, Serialize};

use directory::{Directory, Locked};
pub(crate) use link::Answer;
pub use link::CacheLink;

/// A cache that any number of processes of one user share. Others use it by a [`CacheLink`]. All methods block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cache {
    /// Where it is. Nothing there is touched but the directory `cached`.
    pub directory: PathBuf,
    /// How many bytes its files may have together, with those that are being written.
    pub size_max: u64,
}

enum Found {
    /// The file, which is not evicted while this lasts.
    Present(Locked),
    /// Whoever asked is to fetch it, and others wait for that.
    Missing(Claim),
    /// Waiting was in vain, and now yet another one fetches it.
    Contended,
}

impl Cache {
    /// Makes the directory, and removes all files that nobody is using. That must be done after a crash of the machine,
    /// since nothing is synced.
    ///
    /// # Errors
    ///
    /// When the directory cannot be written, or is open to another user.
    pub fn clear(&self) -> io::Result<()> {
        let directory = Directory::open(&self.directory)?;
        let _lock = directory.lock()?;
        let mut idle = directory.entries()?.into_iter().filter(|entry| directory::is_idle(&entry.path));
        idle.try_for_each(|entry| fs::remove_file(entry.path))
    }

    /// How many bytes are taken.
    ///
    /// # Errors
    ///
    /// When the directory cannot be read.
    pub fn size(&self) -> io::Result<u64> {
        Ok(Directory::open(&self.directory)?.entries()?.iter().map(|entry| entry.size).sum())
    }

    /// Waits for whoever fetches the same, but only once: else all who want a file that is too large, or whose server
    /// hangs, would take turns.
    fn find(&self, key: &str) -> io::Result<Found> {
        let directory = Directory::open(&self.directory)?;
        for may_wait in [true, false] {
            let lock = directory.lock()?;
            if let Ok(file) = File::open(directory.complete(key)) {
                file.set_modified(SystemTime::now())?;
                return Ok(Found::Present(Locked::shared(file)?));
            }
            let file =
                File::options().write(true).create(true).truncate(false).open(directory.partial(key))?;
            if let Some(file) = Locked::unless_taken(&file)? {
                // Somebody may have been killed while it wrote.
                file.set_len(0)?;
                let (key, size_max) = (key.to_owned(), self.size_max);
                return Ok(Found::Missing(Claim { directory, key, file, size_max, is_filled: false }));
            }
            drop(lock);
            if may_wait {
                Locked::shared(file)?;
            }
        }
        Ok(Found::Contended)
    }
}

/// The right to add one file.
struct Claim {
    directory: Directory,
    key: String,
    file: Locked,
    size_max: u64,
    is_filled: bool,
}

impl Claim {
    /// Makes room, and takes it. False if there can be none.
    fn reserve(&self, size: u64) -> io::Result<bool> {
        let _lock = self.directory.lock()?;
        let Some(room) = self.size_max.checked_sub(size) else { return Ok(false) };
        let Some(victims) = eviction::victims(self.directory.entries()?, room, directory::is_idle) else {
            return Ok(false);
        };
        victims.into_iter().try_for_each(fs::remove_file)?;
        self.file.set_len(size)?;
        Ok(true)
    }

    /// Writes as many bytes as were reserved, and lets others have them.
    fn fill(mut self, content: impl Read, mode: u32) -> io::Result<()> {
        copy_exactly(content, &*self.file, self.file.metadata()?.len())?;
        self.file.set_modified(SystemTime::now())?;
        self.file.set_permissions(Permissions::from_mode(mode & 0o777 | 0o600))?;
        let _lock = self.directory.lock()?;
        fs::rename(self.directory.partial(&self.key), self.directory.complete(&self.key))?;
        self.is_filled = true;
        self.file.unlock()
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        if !self.is_filled
            && let Ok(_lock) = self.directory.lock()
        {
            // What stays is the first to be evicted.
            let _ = fs::remove_file(self.directory.partial(&self.key));
        }
    }
}

fn copy_exactly(from: impl Read, mut to: impl io::Write, size: u64) -> io::Result<()> {
    if io::copy(&mut from.take(size), &mut to)? < size {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(())
}

#[cfg(test)]
mod tests;
