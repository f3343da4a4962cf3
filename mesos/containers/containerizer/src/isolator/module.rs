//! Isolators implemented by operator-provided modules.

use std::path::Path;

use mesos_modules::wire::{CleanupRequest, Container, PrepareRequest, UpdateRequest};
use mesos_modules::{Extension, Request};
use tokio::runtime::Handle;

use super::volumes::place;
use super::{Isolator, Launch, Problem, Subject};
use crate::ContainerClass;
use crate::launch_info::{LaunchInfo, Mount, Within};

struct Module(Extension<dyn mesos_modules::Isolator>);

pub(crate) fn create(extension: Extension<dyn mesos_modules::Isolator>) -> Box<dyn Isolator> {
    Box::new(Module(extension))
}

/// Describes a container for a module request.
pub(crate) fn told(subject: &Subject) -> Option<Container> {
    Some(Container {
        id: subject.id.to_string(),
        sandbox: subject.record.directory.display().to_string(),
        user: subject.record.user.clone().unwrap_or_default(),
        resources: subject.record.resources.iter().cloned().collect(),
    })
}

/// Blocks on a future, which isolators are allowed to do.
pub(crate) fn wait<T>(answer: impl Future<Output = T>) -> Result<T, Problem> {
    Ok(Handle::try_current()?.block_on(answer))
}

impl Isolator for Module {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem> {
        let request = PrepareRequest {
            container: told(launch.subject),
            command: Some(Box::new(launch.config.command.clone())),
            info: launch.config.container.clone().map(Box::new),
        };
        let given = self.0.settle(wait(self.0.service.prepare(Request::new(request)))?)?;
        for variable in given.environment.unwrap_or_default().variables {
            info.environment.insert(variable.name, variable.value.unwrap_or_default());
        }
        if launch.config.class == ContainerClass::Debug {
            // A debug container shares its parent's mounts.
            return Ok(());
        }
        if !given.mounts.is_empty() && !info.has_mounts() {
            let module = &self.0.module;
            return Err(
                format!("the mounts of module '{module}' require --isolation=filesystem/linux").into()
            );
        }
        for mount in given.mounts {
            if !Path::new(&mount.source).is_absolute() || !Path::new(&mount.source).exists() {
                let module = &self.0.module;
                let text = format!(
                    "mount source '{}' of module '{module}' is not an existing absolute path on this \
                         host",
                    mount.source
                );
                return Err(text.into());
            }
            let (to, make) = place(launch, info, Path::new(&mount.target))?;
            let from = Within::at(mount.source);
            info.mounts.push(Mount::Bind { from, to, read_only: mount.read_only, make });
        }
        Ok(())
    }

    fn update(&self, subject: &Subject) -> Result<(), Problem> {
        let request = UpdateRequest { container: told(subject) };
        Ok(self.0.settle(wait(self.0.service.update(Request::new(request)))?).map(drop)?)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), Problem> {
        let request = CleanupRequest { container: told(subject) };
        Ok(self.0.settle(wait(self.0.service.cleanup(Request::new(request)))?).map(drop)?)
    }
}
