//! `mesos backup`.
//!
//! A backup is a directory with a manifest and a complete replica of each log. Restoring writes a log with one
//! entry on every machine: the copy's contents, with a mark that the cluster has outlived them.

mod access;
mod authority;
mod logs;
mod preview;
mod restore;
mod save;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use mesos_log::{StorageError, offline};
use serde::{Deserialize, Serialize};

use crate::args::backup::{Backup, Part};

const MANIFEST: &str = "backup.json";
const FORMAT: u32 = 1;

pub(super) async fn backup(command: Backup) -> Result<()> {
    match command {
        Backup::Save(args) => save::save(&args).await,
        Backup::Restore(args) => restore::restore(&args).await,
    }
}

#[derive(Serialize, Deserialize)]
struct Manifest {
    format: u32,
    /// The time of the backup, as an HTTP date.
    created: String,
    /// The version of the command that wrote it.
    version: String,
    /// The size of the entries of each log, by its directory.
    logs: BTreeMap<String, u64>,
    /// Whether the cluster was closed. Those of release 0.1.3, whose backups lack this, were not.
    #[serde(default)]
    closed: bool,
}

impl Part {
    /// Returns the name of the log's directory, in a backup and in a work directory.
    fn directory(self) -> &'static str {
        match self {
            Self::Registry => "replicated_log",
            Self::Jobs => mesos_job_server::LOG_DIRECTORY,
        }
    }

    fn describe(self) -> &'static str {
        match self {
            Self::Registry => "the registry",
            Self::Jobs => "the job log",
        }
    }
}

/// Renames a directory that a restore replaces, and returns its new name.
fn move_aside(directory: &Path) -> Result<PathBuf> {
    let mut names = (1..=u32::MAX).map(|number| directory.with_extension(format!("before-restore-{number}")));
    let unused = names.find(|name| !name.exists()).context("no name is free for the previous directory")?;
    std::fs::rename(directory, &unused)?;
    Ok(unused)
}

/// Reads a whole log, which verifies its checksums, and returns the size of its entries.
fn entry_bytes(log: &Path) -> Result<u64> {
    ensure!(log.is_dir(), "{} does not exist", log.display());
    let mut bytes = 0;
    let visited = offline::visit(log, None, None, |action| {
        if let Some(offline::Performed { value: offline::Value::Append(data), .. }) = &action.performed {
            bytes += data.len() as u64;
        }
        true
    });
    match visited {
        Ok(()) => Ok(bytes),
        // The error's own advice is to restore a backup.
        Err(StorageError::Damaged { .. }) => bail!("{} is corrupt; use another backup", log.display()),
        Err(error) => Err(error).with_context(|| format!("cannot read {}", log.display())),
    }
}
