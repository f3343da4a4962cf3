//! `docker/seccomp`: gives a container with an image the system calls that it would have in Docker.

use std::sync::OnceLock;

use mesos_linux::capabilities::Capabilities;
use mesos_linux::seccomp::{Filters, Profile};

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct Seccomp {
    /// Whether `linux/seccomp` decides instead.
    is_replaced: bool,
    allows_unconfined: bool,
    filters: OnceLock<Filters>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(Seccomp {
        is_replaced: options.uses("linux/seccomp"),
        allows_unconfined: options.allow_unconfined_seccomp,
        filters: OnceLock::new(),
    }))
}

impl Isolator for Seccomp {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if self.is_replaced {
            return Ok(());
        }
        if launch.linux_info().and_then(|linux| linux.seccomp.as_ref()).is_some_and(|it| it.unconfined()) {
            return match self.allows_unconfined {
                true => Ok(()),
                false => Err("'seccomp.unconfined' is forbidden by --no-allow_unconfined_seccomp".into()),
            };
        }
        if let Some(target) = launch.debug_target()? {
            info.image_seccomp = target.into_workload_isolation().image_seccomp;
        } else if info.rootfs.is_some() {
            let compiled = self.filters.get().cloned();
            let filters = compiled.map_or_else(|| Profile::docker().compile(Capabilities::default()), Ok)?;
            info.image_seccomp = self.filters.get_or_init(|| filters).clone();
        }
        Ok(())
    }
}
