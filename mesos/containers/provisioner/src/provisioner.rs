//! The handle through which an agent speaks to its provisioner.

use std::collections::BTreeSet;
use std::path::PathBuf;

use libprocess::{Future, Node, Pid};
use mesos_api::v1::{ContainerId, Image};
use mesos_images::gc::Keeper;
use mesos_images::{Digest, ImageName, RuntimeConfig};
use stout::Time;

use crate::process::ProvisionerProcess;
use crate::{Options, StartError};

/// Makes root file systems for containers, and keeps the images that they are made of. Clones speak to the same
/// provisioner.
///
/// Futures fail with a [`ProvisionError`](crate::ProvisionError).
#[derive(Debug, Clone, PartialEq)]
pub struct Provisioner {
    pid: Pid<ProvisionerProcess>,
}

/// A root file system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Provisioned {
    /// Its directory.
    pub rootfs: PathBuf,
    /// What the image says about its containers.
    pub runtime: RuntimeConfig,
}

/// An image that is here.
#[derive(Debug, Clone, PartialEq)]
pub struct ImageSummary {
    /// Its name.
    pub name: ImageName,
    /// The digest of its manifest, where it has one.
    pub digest: Option<Digest>,
    /// The bytes of its layers, those that it shares with others included.
    pub bytes: u64,
    /// How many layers it has.
    pub layers: usize,
    /// When it came.
    pub pulled: Time,
    /// When a container was last made of it, or else when it came.
    pub last_used: Time,
    /// The containers that are made of it.
    pub containers: BTreeSet<String>,
}

/// What to remove.
#[derive(Debug, Clone, Default)]
pub struct Prune {
    /// Images that stay, beside those of `--image_gc_config`.
    pub excluded: BTreeSet<ImageName>,
    /// How many bytes are to become free; all that nobody needs if unset.
    pub wanted: Option<u64>,
    /// Only say what would be removed.
    pub dry_run: bool,
}

/// What was removed, and why the rest stays.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct PruneReport {
    /// Images that are gone, each with its bytes, those that it shared with others included.
    pub removed: Vec<(ImageName, u64)>,
    /// How many bytes are free, or will be soon.
    pub freed_bytes: u64,
    /// Images that stay, each with its bytes and the reasons.
    pub kept: Vec<(ImageName, u64, BTreeSet<Keeper>)>,
    /// Bytes of layers that stay although no image has them, with the reasons.
    pub held: Vec<(u64, BTreeSet<Keeper>)>,
}

impl Provisioner {
    /// Starts a provisioner on `node`. Nothing is removed before it was told which containers there are: see
    /// [`Provisioner::recover`].
    ///
    /// # Errors
    ///
    /// A directory cannot be used, or another agent uses it.
    pub async fn start(node: &Node, options: Options) -> Result<Self, StartError> {
        let directory = options.store_dir.clone();
        let opened = node.run_blocking(move || ProvisionerProcess::open(options)).await;
        match opened {
            Ok(opened) => Ok(Self { pid: node.spawn(opened?) }),
            Err(error) => Err(StartError { directory, cause: std::io::Error::other(error.to_string()) }),
        }
    }

    /// Removes the root file systems of all containers but these, and from then on unused images.
    pub fn recover(&self, living: Vec<ContainerId>) -> Future<()> {
        self.pid.ask_future(move |p, cx| p.recover(cx, &living))
    }

    /// Makes a root file system of an image for a container, which may have several. An image that is not here, or of
    /// which the caller wants the newest, is pulled; those who want the same at the same time share that.
    pub fn provision(&self, container: &ContainerId, image: Image) -> Future<Provisioned> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.provision(cx, &container, &image))
    }

    /// Removes all root file systems of a container, and of those nested in it; ready for an unknown one, too. What is
    /// being provisioned for it fails.
    pub fn destroy(&self, container: &ContainerId) -> Future<()> {
        let container = container.clone();
        self.pid.ask_future(move |p, cx| p.destroy(cx, &container))
    }

    /// The images that are here, by name.
    pub fn images(&self) -> Future<Vec<ImageSummary>> {
        self.pid.ask(|p, _cx| p.images())
    }

    /// Removes images that no container needs, and layers that no image needs. Ready when they are out of sight; their
    /// files go in the background.
    pub fn prune(&self, prune: Prune) -> Future<PruneReport> {
        self.pid.ask_future(move |p, cx| p.prune(cx, prune))
    }
}
