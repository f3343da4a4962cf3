//! `docker/runtime`: what an image says about its containers counts.

use mesos_provisioner::RuntimeConfig;

use crate::isolation::IsolationOptions;
use crate::isolator::{Isolator, Launch, Problem};
use crate::launch_info::LaunchInfo;

struct Runtime;

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    match options.uses("filesystem/linux") {
        true => Ok(Box::new(Runtime)),
        false => Err("it needs filesystem/linux: add that to --isolation".into()),
    }
}

impl Isolator for Runtime {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem> {
        if let Some(image) = &launch.config.image {
            // Whatever else sets one of its variables wins.
            let others = std::mem::take(&mut info.environment);
            info.environment = image.environment();
            info.environment.extend(others);
            info.image = Some(image.clone());
        }
        // The check of a task names its program as the task would.
        if let Some(image) = launch.looked_into()?.and_then(|spec| spec.into_work().image) {
            info.image = Some(RuntimeConfig { working_dir: image.working_dir, ..RuntimeConfig::default() });
        }
        Ok(())
    }
}
