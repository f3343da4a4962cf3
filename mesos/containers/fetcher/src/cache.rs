//! The fetcher cache.
//!
//! Each container fetches in its own processes, which can be killed at any time, so all cache state lives in
//! one directory. A file's modification time records its last use, and a file lock, which is released when
//! its process exits, marks it as in use. A download in flight already has a file, with a suffix, that other
//! processes can wait on.

mod directory;
mod eviction;
mod link;

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::PathBuf;
use std::time::SystemTime;

use directory::{Directory, Locked};
pub use link::CacheLink;
pub(crate) use link::CacheResponse;
use serde::{Deserialize, Serialize};

/// A cache shared by any number of processes of one user. Other users access it through a [`CacheLink`]. All
/// methods block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cache {
    /// The parent directory of the cache. Only its subdirectory `cached` is modified.
    pub directory: PathBuf,
    /// Maximum total size of the cached files in bytes, including those being written.
    pub size_max: u64,
}

enum Lookup {
    /// The file is cached. It cannot be evicted while this lock is held.
    Present(Locked),
    /// The caller must fetch the file, and other processes wait for it.
    Missing(Claim),
    /// The fetch that the caller waited for did not fill the cache, and another process is now fetching the
    /// file.
    Contended,
}

impl Cache {
    /// Creates the directory and removes all files that are not in use. This is required after a host crash,
    /// because cache files are never synced to disk.
    ///
    /// # Errors
    ///
    /// Fails if the directory is not writable or is accessible to another user.
    pub fn clear(&self) -> io::Result<()> {
        let directory = Directory::open(&self.directory)?;
        let _lock = directory.lock()?;
        let mut idle = directory.entries()?.into_iter().filter(|entry| directory::is_idle(&entry.path));
        idle.try_for_each(|entry| fs::remove_file(entry.path))
    }

    /// Returns the total size of the cached files in bytes.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be read.
    pub fn size(&self) -> io::Result<u64> {
        Ok(Directory::open(&self.directory)?.entries()?.iter().map(|entry| entry.size).sum())
    }

    /// Looks up `key`, waiting at most once for a concurrent fetch of the same file. Waiting repeatedly would
    /// serialize all fetches of a file that is too large to cache or whose server hangs.
    fn find(&self, key: &str) -> io::Result<Lookup> {
        let directory = Directory::open(&self.directory)?;
        for may_wait in [true, false] {
            let lock = directory.lock()?;
            if let Ok(file) = File::options().read(true).write(true).open(directory.complete(key)) {
                file.set_modified(SystemTime::now())?;
                return Ok(Lookup::Present(Locked::shared(file)?));
            }
            let file =
                File::options().write(true).create(true).truncate(false).open(directory.partial(key))?;
            if let Some(file) = Locked::try_exclusive(&file)? {
                // A previous writer may have been killed and left partial content.
                file.set_len(0)?;
                let (key, size_max) = (key.to_owned(), self.size_max);
                return Ok(Lookup::Missing(Claim { directory, key, file, size_max, is_filled: false }));
            }
            drop(lock);
            if may_wait {
                Locked::shared(file)?;
            }
        }
        Ok(Lookup::Contended)
    }
}

/// The exclusive right to add one file to the cache.
struct Claim {
    directory: Directory,
    key: String,
    file: Locked,
    size_max: u64,
    is_filled: bool,
}

impl Claim {
    /// Reserves `size` bytes, evicting files as needed. Returns `false` if not enough space can be freed.
    fn reserve(&self, size: u64) -> io::Result<bool> {
        let _lock = self.directory.lock()?;
        let Some(capacity) = self.size_max.checked_sub(size) else { return Ok(false) };
        let Some(victims) = eviction::victims(self.directory.entries()?, capacity, directory::is_idle) else {
            return Ok(false);
        };
        victims.into_iter().try_for_each(fs::remove_file)?;
        self.file.set_len(size)?;
        Ok(true)
    }

    /// Writes the reserved number of bytes and publishes the file.
    fn fill(mut self, content: impl Read, mode: u32) -> io::Result<()> {
        copy_exactly(content, &*self.file, self.file.metadata()?.len())?;
        self.file.set_modified(SystemTime::now())?;
        mesos_os::set_file_mode(&self.file, mode & 0o777 | 0o600)?;
        let _lock = self.directory.lock()?;
        fs::rename(self.directory.partial(&self.key), self.directory.complete(&self.key))?;
        self.is_filled = true;
        // Release the file before the directory. If this fails, closing the file releases it.
        let _ = self.file.unlock();
        Ok(())
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        if !self.is_filled
            && let Ok(_lock) = self.directory.lock()
        {
            // If this fails, the partial file is the first to be evicted.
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
