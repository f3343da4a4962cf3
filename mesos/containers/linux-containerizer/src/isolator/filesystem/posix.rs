//! `filesystem/posix`: containers share the host filesystem, and volumes are symlinks in the sandbox.

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct Posix;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Posix))
}

impl Isolator for Posix {
    fn prepare(&self, launch: &Launch<'_>, _: &mut LaunchInfo) -> Result<(), BoxError> {
        match launch.config.rootfs {
            Some(_) => {
                Err("a container with its own root filesystem requires --isolation=filesystem/linux".into())
            }
            None => Ok(()),
        }
    }
}
