//! `namespaces/pid`: a container sees only its own processes.

use mesos_linux::namespaces::{Children, Namespace};

use super::of;
use crate::ContainerClass;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

struct Pid {
    disallow_sharing: bool,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(Pid { disallow_sharing: options.disallow_sharing_agent_pid_namespace }))
}

impl Isolator for Pid {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let shares = launch.linux_info().is_some_and(|linux| linux.share_pid_namespace());
        match launch.parent {
            Some(parent) if shares || launch.config.class == ContainerClass::Debug => {
                info.children = Children::In(of(Namespace::Pid, parent)?);
            }
            None if shares && self.disallow_sharing => {
                return Err("sharing the agent's PID namespace is forbidden by \
                     --disallow_sharing_agent_pid_namespace"
                    .into());
            }
            None if shares => return Ok(()),
            _ => info.children = Children::New,
        }
        if info.has_mounts() && info.rootfs.is_none() {
            let (kind, options) = ("proc".into(), String::new());
            info.mounts.push(Mount::Virtual { kind, to: RootedPath::new("/", "proc"), options });
        }
        Ok(())
    }
}
