//! Provisions a container's images: its root filesystem, runtime configuration and image volumes.

use std::collections::BTreeMap;
use std::path::PathBuf;

use libprocess::FutureError;
use mesos_api::v1;
use mesos_provisioner::{Provisioner, Puller, RuntimeConfig};

use crate::{ContainerClass, ContainerConfig, ContainerError, Helper, PULL};

/// The images of a container, each with the index of its volume, or `None` for the root filesystem.
pub(crate) type ImageRequests = Vec<(Option<usize>, v1::Image)>;

/// The provisioned images of a container.
#[derive(Debug, Clone, Default)]
pub(crate) struct Images {
    pub(crate) rootfs: Option<PathBuf>,
    pub(crate) runtime: Option<RuntimeConfig>,
    pub(crate) volumes: BTreeMap<usize, PathBuf>,
}

/// Returns the command that pulls images. The helper program also serves as the puller.
#[must_use]
pub fn puller(helper: &Helper) -> Puller {
    let arguments = helper.arguments.iter().cloned().chain([PULL.to_owned()]).collect();
    Puller { program: helper.program.clone(), arguments }
}

pub(crate) fn wanted(config: &ContainerConfig) -> ImageRequests {
    // A debug container uses its parent's root filesystem.
    let Some(container) = config.container.as_ref().filter(|_| config.class != ContainerClass::Debug) else {
        return Vec::new();
    };
    let own = container.mesos.iter().filter_map(|mesos| Some((None, mesos.image.clone()?)));
    let volumes = container.volumes.iter().enumerate();
    own.chain(volumes.filter_map(|(index, volume)| Some((Some(index), volume.image.clone()?)))).collect()
}

/// Provisions a root filesystem for each image.
pub(crate) async fn provision(
    provisioner: Provisioner,
    id: v1::ContainerId,
    wanted: ImageRequests,
    is_oci_process: bool,
) -> Result<Images, ContainerError> {
    let provision = if is_oci_process { Provisioner::provision_oci } else { Provisioner::provision };
    let made: Vec<_> =
        wanted.into_iter().map(|(purpose, image)| (purpose, provision(&provisioner, &id, image))).collect();
    let mut images = Images::default();
    for (purpose, made) in made {
        let failed = |source: FutureError| ContainerError::Image { id: id.value.clone(), source };
        let made = made.await.map_err(failed)?;
        match purpose {
            Some(index) => drop(images.volumes.insert(index, made.rootfs)),
            None => (images.rootfs, images.runtime) = (Some(made.rootfs), Some(made.runtime)),
        }
    }
    Ok(images)
}
