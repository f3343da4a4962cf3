//! `namespaces/ipc`: gives a container private shared memory, semaphores and message queues.

use mesos_linux::namespaces::Namespace;

use super::{needs_mounts, of};
use crate::ContainerClass;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

struct Ipc;

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    needs_mounts(options)?;
    Ok(Box::new(Ipc))
}

impl Isolator for Ipc {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let (ContainerClass::Debug, Some(parent)) = (launch.config.class, launch.parent) {
            info.enter.push((Namespace::Ipc, of(Namespace::Ipc, parent)?));
            return Ok(());
        }
        info.create.push(Namespace::Ipc);
        if info.rootfs.is_none() {
            // POSIX shared memory is stored in `/dev/shm`. A container with its own root filesystem already
            // has a private one.
            let (kind, options) = ("tmpfs".into(), "mode=1777".into());
            info.mounts.push(Mount::Virtual { kind, to: RootedPath::new("/", "dev/shm"), options });
        }
        Ok(())
    }
}
