//! The agent's handle to the provisioner.

use std::collections::BTreeSet;
use std::path::PathBuf;

use libprocess::{Future, Node, Pid};
use mesos_api::v1::{ContainerId, Image};
use mesos_images::gc::KeepReason;
use mesos_images::{Digest, ImageName, RuntimeConfig};
use stout::Time;

use crate::process::ProvisionerProcess;
use crate::{Options, StartError};

/// Creates root file systems for containers and manages the images behind them. Clones refer to the same
/// provisioner.
///
/// Futures fail with a [`ProvisionError`](crate::ProvisionError).
#[derive(Debug, Clone, PartialEq)]
pub struct Provisioner {
    pid: Pid<ProvisionerProcess>,
}

/// A provisioned root file system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Provisioned {
    /// The root directory.
    pub rootfs: PathBuf,
    /// The image's runtime configuration.
    pub runtime: RuntimeConfig,
}

/// A summary of a stored image.
#[derive(Debug, Clone, PartialEq)]
pub struct ImageSummary {
    /// The image's name.
    pub name: ImageName,
    /// The digest of the image's manifest, if it has one.
    pub digest: Option<Digest>,
    /// Total size of the layers in bytes, including those shared with other images.
    pub bytes: u64,
    /// Number of layers.
    pub layers: usize,
    /// When the image was pulled.
    pub pulled: Time,
    /// When a container was last created from the image, or else when it was pulled.
    pub last_used: Time,
    /// The containers that use the image.
    pub containers: BTreeSet<String>,
}

/// Options for [`Provisioner::prune`].
#[derive(Debug, Clone, Default)]
pub struct Prune {
    /// Images to keep, in addition to those excluded by `--image_gc_config`.
    pub excluded: BTreeSet<ImageName>,
    /// Number of bytes to free. If unset, all unused images are removed.
    pub wanted: Option<u64>,
    /// Whether to only report what would be removed.
    pub dry_run: bool,
}

/// The result of a prune: the removed images, and the reasons for keeping the rest.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct PruneReport {
    /// The removed images and their sizes in bytes, including shared layers.
    pub removed: Vec<(ImageName, u64)>,
    /// Number of bytes freed, including files still being deleted.
    pub freed_bytes: u64,
    /// The retained images, with their sizes and the reasons for keeping them.
    pub kept: Vec<(ImageName, u64, BTreeSet<KeepReason>)>,
    /// The sizes of retained layers that belong to no image, with the reasons for keeping them.
    pub held: Vec<(u64, BTreeSet<KeepReason>)>,
}

impl Provisioner {
    /// Starts a provisioner on `node`. Nothing is removed until [`Provisioner::recover`] has been called.
    ///
    /// # Errors
    ///
    /// Fails if a directory is unusable or another agent is using it.
    pub async fn start(node: &Node, options: Options) -> Result<Self, StartError> {
        let directory = options.store_dir.clone();
        let opened = node.run_blocking(move || ProvisionerProcess::open(options)).await;
        match opened {
            Ok(opened) => Ok(Self { pid: node.spawn(opened?) }),
            Err(error) => Err(StartError { directory, cause: std::io::Error::other(error.to_string()) }),
        }
    }

    /// Removes the root file systems of all containers not in `living`, and enables the removal of unused
    /// images.
    pub fn recover(&self, living: Vec<ContainerId>) -> Future<()> {
        self.pid.ask_future(move |p, cx| p.recover(cx, &living))
    }

    /// Creates a root file system from `image` for a container, which can have several. The image is pulled
    /// if it is not stored or if `cached` is false. Concurrent requests for the same image share one pull.
    pub fn provision(&self, container: &ContainerId, image: Image) -> Future<Provisioned> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.provision(cx, &container, &image))
    }

    /// Removes all root file systems of a container and its nested containers, and fails any provisioning in
    /// flight for them. Succeeds for an unknown container.
    pub fn destroy(&self, container: &ContainerId) -> Future<()> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.destroy(cx, &container))
    }

    /// Returns the stored images, sorted by name.
    pub fn images(&self) -> Future<Vec<ImageSummary>> {
        self.pid.ask(|p, _cx| p.images())
    }

    /// Removes images that no container uses and layers that no image uses. Resolves once they are out of the
    /// store. Their files are deleted in the background.
    pub fn prune(&self, prune: Prune) -> Future<PruneReport> {
        self.pid.ask_future(move |p, cx| p.prune(cx, prune))
    }
}
