//! Windows. The items are documented in `unix.rs`.

use std::fs::{File, TryLockError};
use std::io;

pub(crate) use tempfile::tempdir as private_directory;

pub(crate) fn is_locked(file: &File) -> io::Result<bool> {
    match file.try_lock_shared() {
        Ok(()) => Ok(false),
        Err(TryLockError::WouldBlock) => Ok(true),
        Err(TryLockError::Error(error)) => Err(error),
    }
}
