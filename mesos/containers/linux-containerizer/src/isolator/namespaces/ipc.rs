//! `namespaces/ipc`: gives a container private shared memory, semaphores and message queues.

use mesos_api::v1::linux_info::IpcMode;
use mesos_linux::namespaces::Namespace;
use stout::Bytes;

use super::of;
use crate::ContainerClass;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

struct Ipc {
    default_shm_size: Option<Bytes>,
    disallow_sharing: bool,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(Ipc {
        default_shm_size: options.default_container_shm_size,
        disallow_sharing: options.disallow_sharing_agent_ipc_namespace,
    }))
}

impl Isolator for Ipc {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let (ContainerClass::Debug, Some(parent)) = (launch.config.class, launch.parent) {
            info.enter.push((Namespace::Ipc, of(Namespace::Ipc, parent)?));
            return Ok(());
        }
        let mode = launch.linux_info().map_or(IpcMode::Unknown, |linux| linux.ipc_mode());
        let megabytes = launch.linux_info().and_then(|linux| linux.shm_size);
        if megabytes.is_some_and(|size| size == 0 || mode != IpcMode::Private) {
            return Err("'shm_size' must be positive, and requires the 'ipc_mode' PRIVATE".into());
        }
        let to = RootedPath::new(info.root(), "dev/shm");
        match (mode, launch.parent) {
            (IpcMode::ShareParent, Some(parent)) => {
                info.enter.push((Namespace::Ipc, of(Namespace::Ipc, parent)?));
                info.shared_memory_of = Some(of(Namespace::Mount, parent)?);
            }
            (IpcMode::ShareParent, None) if self.disallow_sharing => {
                return Err(
                    "the 'ipc_mode' SHARE_PARENT is forbidden by --disallow_sharing_agent_ipc_namespace"
                        .into(),
                );
            }
            (IpcMode::ShareParent, None) => {
                set_shared_memory(
                    info,
                    Mount::Bind { from: RootedPath::at("/dev/shm"), to, read_only: false, make: true },
                );
            }
            (IpcMode::Private | IpcMode::Unknown, _) => {
                info.create.push(Namespace::Ipc);
                let size =
                    megabytes.map(|it| u64::from(it) << 20).or(self.default_shm_size.map(Bytes::bytes));
                let options = size.map_or("mode=1777".to_owned(), |size| format!("mode=1777,size={size}"));
                set_shared_memory(info, Mount::Virtual { kind: "tmpfs".into(), to, options });
            }
        }
        Ok(())
    }
}

/// Adds the mount of `/dev/shm`, or replaces the one that comes with a root filesystem.
fn set_shared_memory(info: &mut LaunchInfo, mount: Mount) {
    let is_default =
        |it: &&mut Mount| matches!(it, Mount::Virtual { to, .. } if to.path.ends_with("dev/shm"));
    match info.mounts.iter_mut().find(is_default) {
        Some(default) => *default = mount,
        None => info.mounts.push(mount),
    }
}
