//! Verification that a published volume is still mounted.
//!
//! A mount can vanish without a reboot, for example when a FUSE daemon is killed. Its path then leads to the
//! agent's own disk, and a plugin that trusts its own records does not notice. The paths that were mount points
//! or links after a volume was published are therefore recorded, and must still be before each use. All
//! functions block.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use tracing::warn;

use super::{DiskError, Layout};
use crate::os::{Found, detach_disconnected, inspect};

/// The result of checking a volume whose record says that it is published.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Health {
    /// The target is mounted as it was when the volume was published.
    Mounted,
    /// The plugin publishes without mounting, so there is nothing to verify.
    Unverifiable,
    /// The volume must be published from scratch, for this reason.
    Lost(String),
}

/// The paths of one volume.
pub(super) struct Mounts {
    target: PathBuf,
    staging: PathBuf,
    /// Whether the plugin stages volumes. Otherwise an earlier version of it may still have staged this one.
    has_staging: bool,
    record: PathBuf,
    lost_and_found: PathBuf,
}

impl Mounts {
    pub(super) fn new(layout: &Layout, id: &str, has_staging: bool) -> Self {
        Self {
            target: layout.target(id),
            staging: layout.staging(id),
            has_staging,
            record: layout.mount_record(id),
            lost_and_found: layout.lost_and_found(id),
        }
    }

    fn all_paths(&self) -> impl Iterator<Item = (&'static str, &Path)> {
        [("target", self.target.as_path()), ("staging", self.staging.as_path())].into_iter()
    }

    /// Returns the paths that this version of the plugin uses.
    fn paths(&self) -> impl Iterator<Item = (&'static str, &Path)> {
        self.all_paths().filter(|(name, _)| *name != "staging" || self.has_staging)
    }

    /// Returns whether the plugin stages volumes, but has not staged this one. The volume's record does not show
    /// that, because it also passes through the steps that an earlier version of the plugin lacked.
    pub(super) fn needs_staging(&self) -> bool {
        self.has_staging && inspect(&self.staging) == Found::Missing
    }

    /// Returns the names of the paths that were mounted, or `None` if that was never recorded.
    fn recorded(&self) -> Option<String> {
        fs::read_to_string(&self.record).ok()
    }

    fn problem(&self, recorded: &str) -> Option<String> {
        self.paths().find_map(|(name, path)| match inspect(path) {
            Found::Broken(errno) => Some(format!("'{}' is not accessible: {errno}", path.display())),
            Found::Missing if name == "target" => Some(format!("'{}' does not exist", path.display())),
            Found::Missing | Found::Plain if recorded.contains(name) => {
                Some(format!("'{}' is no longer mounted", path.display()))
            }
            _ => None,
        })
    }

    pub(super) fn health(&self) -> Health {
        let recorded = self.recorded();
        match (self.problem(recorded.as_deref().unwrap_or_default()), inspect(&self.target)) {
            (Some(problem), _) => Health::Lost(problem),
            (None, Found::Mounted) => Health::Mounted,
            // Without a record, an empty directory may be all that is left of a mount.
            _ if recorded.is_none() && is_empty_directory(&self.target) => {
                Health::Lost(format!("nothing is mounted at '{}'", self.target.display()))
            }
            _ => Health::Unverifiable,
        }
    }

    /// Checks a volume that the plugin has just published, and records its mounts.
    pub(super) fn verify(&self) -> Result<(), DiskError> {
        let recorded = self.recorded();
        if let Some(problem) = self.problem(recorded.as_deref().unwrap_or_default()) {
            return Err(DiskError::NotMounted { problem });
        }
        // A later version of the plugin may need the staging mount again, and must notice its loss.
        let mounted = self.all_paths().filter(|(_, path)| inspect(path) == Found::Mounted);
        let now: String = mounted.flat_map(|(name, _)| [name, "\n"]).collect();
        if recorded.as_ref() == Some(&now) {
            return Ok(());
        }
        if now.is_empty() {
            warn!(
                target = %self.target.display(),
                "the CSI plugin published a volume without a mount that the agent can see; its data may be on the agent's own disk"
            );
        }
        let written = stout::fs::write_atomic(&self.record, now.as_bytes());
        written.map_err(|source| DiskError::Io { action: "write", path: self.record.clone(), source })
    }

    /// Prepares lost mounts for unpublishing, which many plugins cannot do otherwise. A mount whose FUSE daemon
    /// has exited is detached, and files that were written in place of a mount are moved aside.
    pub(super) fn clear_remains(&self) -> Result<(), DiskError> {
        let recorded = self.recorded().unwrap_or_default();
        for (name, path) in self.paths() {
            detach_disconnected(path);
            if recorded.contains(name)
                && inspect(path) == Found::Plain
                && path.is_dir()
                && !is_empty_directory(path)
            {
                let moved = self.move_aside(path);
                let to = moved.map_err(|source| DiskError::MoveAside { path: path.to_owned(), source })?;
                warn!(from = %path.display(), to = %to.display(), "moved files that were written while a volume was not mounted");
            }
        }
        Ok(())
    }

    fn move_aside(&self, path: &Path) -> io::Result<PathBuf> {
        fs::create_dir_all(&self.lost_and_found)?;
        let to = self.lost_and_found.join(format!("{:08x}", rand::random::<u32>()));
        fs::rename(path, &to)?;
        fs::create_dir(path)?;
        Ok(to)
    }
}

fn is_empty_directory(path: &Path) -> bool {
    fs::read_dir(path).is_ok_and(|mut entries| entries.next().is_none())
}
