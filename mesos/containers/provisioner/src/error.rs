//! What can go wrong with an image.

use std::io;
use std::path::PathBuf;

use libprocess::FutureError;
use mesos_images::InvalidName;

/// Why there is no root file system, or why images cannot be removed.
///
/// The futures of [`Provisioner`](crate::Provisioner) fail with it: see [`ProvisionError::of`].
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum ProvisionError {
    /// The image has no valid name.
    #[error(transparent)]
    Name(#[from] InvalidName),
    /// The image is of another kind, or its pull secret cannot be used.
    #[error("this image cannot be used: {0}")]
    Unsupported(String),
    /// The image could not be got.
    #[error("failed to pull image '{image}': {problem}")]
    Pull {
        /// The image.
        image: String,
        /// Why.
        problem: String,
    },
    /// The root file system could not be made.
    #[error("failed to make a root file system of image '{image}': {problem}")]
    Rootfs {
        /// The image.
        image: String,
        /// Why.
        problem: String,
    },
    /// The container was destroyed meanwhile.
    #[error("container {0} was destroyed while its image was being prepared")]
    Destroyed(String),
    /// The root file systems of a container could not be removed.
    #[error("failed to remove the root file systems of container {container}: {problem}")]
    Destroy {
        /// The container.
        container: String,
        /// Why.
        problem: String,
    },
    /// Images cannot be removed.
    #[error("failed to remove images: {0}")]
    Prune(String),
}

impl ProvisionError {
    /// The error that a future of this crate failed with.
    pub fn of(error: &FutureError) -> Option<&Self> {
        match error {
            FutureError::Failed(failure) => failure.error().downcast_ref(),
            FutureError::Discarded | FutureError::Abandoned => None,
        }
    }
}

/// Why a provisioner could not be started.
#[derive(Debug, thiserror::Error)]
#[error("images cannot be kept in {}: {cause}", directory.display())]
pub struct StartError {
    /// The directory.
    pub directory: PathBuf,
    /// What was found.
    pub cause: io::Error,
}
