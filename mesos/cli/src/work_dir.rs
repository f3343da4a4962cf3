//! Locks the agent's work directory. A second agent in it would treat the first one's containers as orphans.

use std::fs::{File, TryLockError};
use std::path::Path;

use anyhow::{Context as _, bail};

/// Locks a work directory until the returned file is closed or this process exits.
pub(crate) fn lock(directory: &Path) -> anyhow::Result<File> {
    let _watch = crate::slow_disk::Watch::of(directory);
    let path = directory.join("agent.lock");
    let failed = || format!("cannot lock '{}' in --work_dir", path.display());
    if let Err(error) = stout::fs::create_dir_durable(directory) {
        let is_full = stout::fs::reserve::is_full(&error);
        return Err(error).context(if is_full {
            "the disk of --work_dir is full"
        } else {
            "invalid flag --work_dir"
        });
    }
    match crate::os::lock_file(&path) {
        Ok(file) => Ok(file),
        Err(TryLockError::WouldBlock) => bail!(
            "another agent is running in '{}': stop it, or give this agent its own --work_dir and \
             --runtime_dir",
            directory.display()
        ),
        Err(TryLockError::Error(error)) => Err(error).with_context(failed),
    }
}
