//! Provisioner errors.

use std::error::Error;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use mesos_images::InvalidName;

/// An error provisioning a root file system or removing images.
///
/// The futures of [`Provisioner`](crate::Provisioner) fail with this type. Its text becomes the message of a
/// task's status, so it includes the source. Callers that wait for one operation share that source.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ProvisionError {
    /// The image name is invalid.
    #[error(transparent)]
    Name(#[from] InvalidName),
    /// The image type is unsupported, or its pull secret is invalid.
    #[error("cannot use the image: {0}")]
    Unsupported(String),
    /// The image could not be pulled.
    #[error("failed to pull image '{image}': {}", stout::error::chain(source))]
    Pull {
        /// The image.
        image: String,
        /// The cause.
        source: Arc<dyn Error + Send + Sync>,
    },
    /// The root file system could not be created.
    #[error("failed to create a root file system from image '{image}': {source}")]
    Rootfs {
        /// The image.
        image: String,
        /// The cause.
        source: io::Error,
    },
    /// The container was destroyed during provisioning.
    #[error("container {0} was destroyed while its image was being prepared")]
    Destroyed(String),
    /// The root file systems of a container could not be removed.
    #[error("failed to remove the root file systems of container {container}: {source}")]
    Destroy {
        /// The container.
        container: String,
        /// The cause.
        source: Arc<io::Error>,
    },
    /// The state of the previous agent could not be read or cleaned up.
    #[error("failed to recover the root file systems of containers: {0}")]
    Recover(#[source] io::Error),
    /// Images cannot be removed before it is known which ones are in use.
    #[error("failed to remove images: container recovery has not finished yet")]
    NotRecovered,
    /// Images could not be removed.
    #[error("failed to remove images: {0}")]
    Prune(#[source] io::Error),
}

/// An error starting the provisioner.
#[derive(Debug, thiserror::Error)]
#[error("failed to use {} for container images: {cause}", directory.display())]
pub struct StartError {
    /// The directory.
    pub directory: PathBuf,
    /// The underlying error.
    #[source]
    pub cause: io::Error,
}

/// Returns whether an error is due to a lack of blocks or inodes.
pub(crate) fn is_out_of_space(error: &(dyn Error + 'static)) -> bool {
    let causes = std::iter::successors(Some(error), |error| (*error).source());
    let mut kinds = causes.filter_map(|cause| cause.downcast_ref::<io::Error>()).map(io::Error::kind);
    kinds.any(|kind| matches!(kind, io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded))
}
