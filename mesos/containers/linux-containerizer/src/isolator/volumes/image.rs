//! `volume/image`: mounts an image's filesystem into a container.

use super::{bind, volumes};
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, RootedPath};

struct Image;

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(Image))
}

impl Isolator for Image {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        for (index, volume) in volumes(launch).filter(|(_, volume)| volume.image.is_some()) {
            let rootfs = launch.config.image_volumes.get(&index);
            let path = &volume.container_path;
            let rootfs = rootfs.ok_or_else(|| format!("volume '{path}': its image was not provisioned"))?;
            bind(launch, info, volume, RootedPath::at(rootfs))?;
            info.volumes.insert(index);
        }
        Ok(())
    }
}
