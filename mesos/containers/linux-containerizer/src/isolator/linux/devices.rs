//! `linux/devices`: adds the `--allowed_devices` to containers that have their own root filesystem.

use std::path::PathBuf;

use crate::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

struct Devices(Vec<PathBuf>);

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    let mut paths = Vec::new();
    for allowed in options.allowed_devices.iter().flat_map(|list| &list.allowed_devices) {
        let path = PathBuf::from(allowed.device.path());
        if !(path.is_absolute() && path.exists()) {
            return Err(format!("--allowed_devices: '{}' does not exist", path.display()).into());
        }
        // The container sees the host's node, so only a cgroup can restrict its access.
        if !(options.uses("cgroups/devices") || allowed.access.read() && allowed.access.write()) {
            return Err(format!("cgroups/devices is required to restrict '{}'", path.display()).into());
        }
        paths.push(path);
    }
    Ok(Box::new(Devices(paths)))
}

impl Isolator for Devices {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let Some(rootfs) = &launch.config.rootfs else { return Ok(()) };
        for path in &self.0 {
            let (from, to) = (RootedPath::at(path), RootedPath::new(rootfs, path));
            info.mounts.push(Mount::Bind { from, to, read_only: false, make: true });
        }
        Ok(())
    }
}
