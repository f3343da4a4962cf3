//! File access for `rusty-leveldb` that syncs to disk, which its default does not.

use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use rusty_leveldb::env::{Env, FileLock, Logger, RandomAccess};
use rusty_leveldb::{PosixDiskEnv, Result};

#[derive(Default)]
pub(super) struct DurableEnv(PosixDiskEnv);

struct SyncedFile(File);

impl Write for SyncedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.sync_data()
    }
}

impl Drop for SyncedFile {
    fn drop(&mut self) {
        if let Err(error) = self.flush() {
            tracing::error!(%error, "failed to sync a LevelDB file");
        }
    }
}

fn sync_parent(path: &Path) -> Result<()> {
    Ok(path.parent().map_or(Ok(()), stout::fs::sync_dir)?)
}

fn open(path: &Path, options: &mut OpenOptions) -> Result<Box<dyn Write>> {
    let file = options.create(true).open(path)?;
    sync_parent(path)?;
    Ok(Box::new(SyncedFile(file)))
}

impl Env for DurableEnv {
    fn open_writable_file(&self, path: &Path) -> Result<Box<dyn Write>> {
        open(path, File::options().write(true).truncate(true))
    }

    fn open_appendable_file(&self, path: &Path) -> Result<Box<dyn Write>> {
        open(path, File::options().append(true))
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<()> {
        self.0.rename(from, to)?;
        sync_parent(to)
    }

    fn open_sequential_file(&self, path: &Path) -> Result<Box<dyn Read>> {
        self.0.open_sequential_file(path)
    }

    fn open_random_access_file(&self, path: &Path) -> Result<Box<dyn RandomAccess>> {
        self.0.open_random_access_file(path)
    }

    fn exists(&self, path: &Path) -> Result<bool> {
        self.0.exists(path)
    }

    fn children(&self, path: &Path) -> Result<Vec<PathBuf>> {
        self.0.children(path)
    }

    fn size_of(&self, path: &Path) -> Result<usize> {
        self.0.size_of(path)
    }

    fn delete(&self, path: &Path) -> Result<()> {
        self.0.delete(path)
    }

    fn mkdir(&self, path: &Path) -> Result<()> {
        self.0.mkdir(path)
    }

    fn rmdir(&self, path: &Path) -> Result<()> {
        self.0.rmdir(path)
    }

    fn lock(&self, path: &Path) -> Result<FileLock> {
        self.0.lock(path)
    }

    fn new_logger(&self, path: &Path) -> Result<Logger> {
        self.0.new_logger(path)
    }

    fn unlock(&self, lock: FileLock) -> Result<()> {
        self.0.unlock(lock)
    }

    fn micros(&self) -> u64 {
        self.0.micros()
    }

    fn sleep_for(&self, micros: u32) {
        self.0.sleep_for(micros);
    }
}
