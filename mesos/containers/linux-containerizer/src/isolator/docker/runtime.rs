//! `docker/runtime`: applies an image's runtime configuration to its containers.

use mesos_provisioner::RuntimeConfig;

use super::user;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct Runtime {
    ignored: bool,
    uses_image_user: bool,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(Runtime { ignored: options.docker_ignore_runtime, uses_image_user: options.use_image_user }))
}

impl Isolator for Runtime {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let Some(image) = launch.config.image.as_ref().filter(|_| !self.ignored) {
            // Variables from any other source override the image's.
            let others = std::mem::take(&mut info.environment);
            info.environment = image.environment();
            info.environment.extend(others);
            info.image = Some(image.clone());
            let names_user = launch.config.command.user.is_some() || launch.process.is_some();
            if self.uses_image_user && !names_user && !launch.config.privileged {
                info.image_user = user::prepare(launch, image.user.as_deref().unwrap_or_default())?;
            }
        }
        // A task's check must resolve its program the same way as the task.
        if let Some(target) = launch.debug_target()?.map(|spec| spec.into_workload_isolation())
            && let Some(image) = target.image
        {
            let inherits = launch.config.command.user.is_none() && target.process.is_none();
            let inherited = target.image_user.filter(|_| inherits);
            info.image_user = inherited.map(|ids| user::allowed(launch, ids)).transpose()?.flatten();
            info.image = Some(RuntimeConfig { working_dir: image.working_dir, ..RuntimeConfig::default() });
        }
        Ok(())
    }
}
