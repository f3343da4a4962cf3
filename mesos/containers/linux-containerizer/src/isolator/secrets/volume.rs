//! `volume/secret`: files that contain a secret. They exist only in memory and are visible only to the
//! container. The launch description for its parent process, which includes the secret, stays in
//! `--runtime_dir` until the container terminates.

use std::path::Path;

use mesos_api::v1::volume::source::Type;
use mesos_containerizer_api::secrets::resolve;

use crate::isolation::IsolationOptions;
use crate::isolator::volumes::{place, volumes};
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, Mount};

struct VolumeSecret;

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    Ok(Box::new(VolumeSecret))
}

impl Isolator for VolumeSecret {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        for (index, volume) in volumes(launch) {
            let source = volume.source.as_ref().filter(|source| source.r#type() == Type::Secret);
            let Some(source) = source else { continue };
            let path = &volume.container_path;
            let failed = |problem: &dyn std::fmt::Display| format!("volume '{path}': {problem}");
            let secret = source.secret.as_ref().ok_or_else(|| failed(&"'secret' is required"))?;
            let data = resolve(secret).map_err(|problem| failed(&problem))?;
            let (to, make) = place(launch, info, Path::new(path))?;
            let user = launch.subject.record.user.clone();
            let staging = launch.subject.directory.path().to_owned();
            info.mounts.push(Mount::Secret { data, to, make, user, staging });
            info.volumes.insert(index);
        }
        Ok(())
    }
}
