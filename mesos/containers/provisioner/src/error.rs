//! Provisioner errors.

use std::io;
use std::path::PathBuf;

use mesos_images::InvalidName;

/// An error provisioning a root file system or removing images.
///
/// The futures of [`Provisioner`](crate::Provisioner) fail with this type.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum ProvisionError {
    /// The image name is invalid.
    #[error(transparent)]
    Name(#[from] InvalidName),
    /// The image type is unsupported, or its pull secret is invalid.
    #[error("cannot use the image: {0}")]
    Unsupported(String),
    /// The image could not be pulled.
    #[error("failed to pull image '{image}': {problem}")]
    Pull {
        /// The image.
        image: String,
        /// The cause.
        problem: String,
    },
    /// The root file system could not be created.
    #[error("failed to create a root file system from image '{image}': {problem}")]
    Rootfs {
        /// The image.
        image: String,
        /// The cause.
        problem: String,
    },
    /// The container was destroyed during provisioning.
    #[error("container {0} was destroyed while its image was being prepared")]
    Destroyed(String),
    /// The root file systems of a container could not be removed.
    #[error("failed to remove the root file systems of container {container}: {problem}")]
    Destroy {
        /// The container.
        container: String,
        /// The cause.
        problem: String,
    },
    /// Images could not be removed.
    #[error("failed to remove images: {0}")]
    Prune(String),
}

/// An error starting the provisioner.
#[derive(Debug, thiserror::Error)]
#[error("failed to use {} for container images: {cause}", directory.display())]
pub struct StartError {
    /// The directory.
    pub directory: PathBuf,
    /// The underlying error.
    pub cause: io::Error,
}
