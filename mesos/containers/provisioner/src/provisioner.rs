//! The agent's handle to the provisioner.

use std::path::PathBuf;

use libprocess::{Future, Node, Pid};
use mesos_api::v1::{ContainerId, Image};
use mesos_images::{ImageSummary, Prune, PruneReport, RuntimeConfig};

use crate::process::{ProvisionerProcess, Rules};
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
            Err(error) => Err(StartError { directory, cause: std::io::Error::other(error) }),
        }
    }

    /// Removes the root file systems of all containers not in `living`, and enables the removal of unused
    /// images.
    pub fn recover(&self, living: Vec<ContainerId>) -> Future<()> {
        self.pid.ask_future(move |p, cx| p.recover(cx, &living))
    }

    /// Creates a root file system from `image` for a container, which can have several. The image is pulled
    /// if it is not stored or if `cached` is false. Concurrent requests for the same image share one pull.
    ///
    /// An image that needed the credentials in `image` is private: the store serves it only to requests with a
    /// login that the registry has accepted for it.
    pub fn provision(&self, container: &ContainerId, image: Image) -> Future<Provisioned> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.provision(cx, &container, &image, Rules::Mesos))
    }

    /// Like [`provision`](Self::provision), for a container with [`ProcessOptions`](mesos_api::oci::ProcessOptions).
    /// It pulls an image again if the store lacks a part of its configuration.
    pub fn provision_oci(&self, container: &ContainerId, image: Image) -> Future<Provisioned> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.provision(cx, &container, &image, Rules::Oci))
    }

    /// Removes all root file systems of a container and its nested containers, and fails any provisioning in
    /// flight for them. Succeeds for an unknown container.
    pub fn destroy(&self, container: &ContainerId) -> Future<()> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.destroy(cx, &container))
    }

    /// Returns the digest that a recent container's image name stood for, if it has one image and that is from a
    /// registry.
    pub fn digest_of(&self, container: &ContainerId) -> Future<Option<String>> {
        let container = container.clone();
        self.pid.ask(move |p, _cx| p.digest_of(&container))
    }

    /// Returns the stored images, sorted by name.
    pub fn images(&self) -> Future<Vec<ImageSummary>> {
        self.pid.ask(|p, _cx| p.images())
    }

    /// Returns the directories that hold what a container has written to its images. Only overlays have them.
    pub fn written_layers(&self, container: &ContainerId) -> Future<Vec<PathBuf>> {
        let container = container.clone();
        self.pid.ask(move |p, _cx| p.written_layers(&container))
    }

    /// Removes the unused image that was used least recently. Resolves once its files are deleted, to `false` if
    /// there is none.
    pub fn remove_oldest(&self) -> Future<bool> {
        self.pid.ask_future(|p, cx| p.free(cx, Some(1)))
    }

    /// Sets what is tried first when a pull needs room.
    pub fn before_making_room(&self, remove_other_garbage: impl Fn() -> Future<()> + Send + 'static) {
        self.pid.tell(|p, _cx| p.remove_other_garbage = Box::new(remove_other_garbage));
    }

    /// Removes images that no container uses and layers that no image uses. Resolves once they are out of the
    /// store. Their files are deleted in the background.
    pub fn prune(&self, prune: Prune) -> Future<PruneReport> {
        self.pid.ask_future(move |p, cx| p.prune(cx, prune))
    }
}
