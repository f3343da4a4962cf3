//! Reading of configuration directories and checkpoints. All functions block.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// An error from reading or decoding a file or a directory.
#[derive(Debug, thiserror::Error)]
#[error("failed to read '{}'", path.display())]
pub(crate) struct ReadError {
    path: PathBuf,
    source: Box<dyn Error + Send + Sync>,
}

impl ReadError {
    pub(crate) fn new(path: &Path, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self { path: path.to_owned(), source: source.into() }
    }

    /// Returns whether the content is at fault, so that reading it again cannot help.
    pub(crate) fn is_invalid(&self) -> bool {
        !self.source.is::<io::Error>()
    }
}

/// Reads a JSON file, or returns `None` if it does not exist.
pub(crate) fn read_json<M: mesos_api::Message>(path: &Path) -> Result<Option<M>, ReadError> {
    let bytes = stout::fs::read_if_exists(path).map_err(|error| ReadError::new(path, error))?;
    let message = bytes.map(|bytes| mesos_api::json::from_slice(&bytes)).transpose();
    message.map_err(|error| ReadError::new(path, error))
}

/// Returns the paths in a directory, sorted by name.
pub(crate) fn list(directory: &Path) -> Result<Vec<PathBuf>, ReadError> {
    let paths: io::Result<Vec<_>> =
        fs::read_dir(directory).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    let mut paths = paths.map_err(|error| ReadError::new(directory, error))?;
    paths.sort();
    Ok(paths)
}
