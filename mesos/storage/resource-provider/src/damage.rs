//! Records without which a provider or plugin cannot run.

use std::path::{Path, PathBuf};

/// A damaged record. Its provider or plugin changes nothing until the record is readable, and the rest of the agent
/// runs.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{}' is damaged ({cause}): restore it from a backup, or {remedy}", path.display())]
pub struct Damage {
    path: PathBuf,
    cause: String,
    /// What to do without a backup.
    remedy: String,
}

impl Damage {
    pub(crate) fn new(path: &Path, cause: &dyn std::error::Error, remedy: impl Into<String>) -> Self {
        Self { path: path.to_owned(), cause: stout::error::chain(cause), remedy: remedy.into() }
    }

    /// Returns the path of the record.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }
}
