//! Isolators implemented by operator-provided modules.

use std::path::Path;
use std::sync::Arc;

use mesos_modules::wire::{CleanupRequest, Container, PrepareRequest, UpdateRequest};
use mesos_modules::{Extension, Request};
use tokio::runtime::Handle;

use super::volumes::place;
use super::{BoxError, Isolator, Launch, Subject};
use crate::ContainerClass;
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

struct Module(Extension<dyn mesos_modules::Isolator>);

pub(crate) fn create(extension: Extension<dyn mesos_modules::Isolator>) -> Box<dyn Isolator> {
    Box::new(Module(extension))
}

/// Describes a container for a module request.
pub(crate) fn describe_container(subject: &Subject) -> Option<Container> {
    Some(Container {
        id: subject.id.to_string(),
        sandbox: subject.record.directory.display().to_string(),
        user: subject.record.user.clone().unwrap_or_default(),
        resources: subject.record.resources.iter().cloned().collect(),
    })
}

/// Runs a future as a task and blocks until it completes. Fails if the runtime shuts down first.
///
/// Polling the future on this thread instead would panic if it used a timer during the shutdown.
pub(crate) fn wait<T: Send + 'static>(
    future: impl Future<Output = T> + Send + 'static,
) -> Result<T, BoxError> {
    let runtime = Handle::try_current()?;
    Ok(runtime.block_on(runtime.spawn(future))?)
}

impl Isolator for Module {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let request = PrepareRequest {
            container: describe_container(launch.subject),
            command: Some(Box::new(launch.config.command.clone())),
            info: launch.config.container.clone().map(Box::new),
        };
        let service = Arc::clone(&self.0.service);
        let response = wait(async move { service.prepare(Request::new(request)).await })?;
        let response = self.0.apply_failure_policy(response)?;
        for variable in response.environment.unwrap_or_default().variables {
            info.environment.insert(variable.name, variable.value.unwrap_or_default());
        }
        if launch.config.class == ContainerClass::Debug {
            // A debug container shares its parent's mounts.
            return Ok(());
        }
        if !response.mounts.is_empty() && !info.has_mounts() {
            let module = &self.0.module;
            return Err(
                format!("the mounts of module '{module}' require --isolation=filesystem/linux").into()
            );
        }
        for mount in response.mounts {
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
            let from = RootedPath::at(mount.source);
            info.mounts.push(Mount::Bind { from, to, read_only: mount.read_only, make });
        }
        Ok(())
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        let request = UpdateRequest { container: describe_container(subject) };
        let service = Arc::clone(&self.0.service);
        let response = wait(async move { service.update(Request::new(request)).await })?;
        Ok(self.0.apply_failure_policy(response).map(drop)?)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        let request = CleanupRequest { container: describe_container(subject) };
        let service = Arc::clone(&self.0.service);
        let response = wait(async move { service.cleanup(Request::new(request)).await })?;
        Ok(self.0.apply_failure_policy(response).map(drop)?)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::wait;

    #[test]
    fn runtime_shutdown_fails_a_wait_for_a_timer() {
        let runtime = tokio::runtime::Runtime::new().unwrap();
        let (started_sender, started) = mpsc::channel();
        let (failed_sender, failed) = mpsc::channel();
        runtime.spawn_blocking(move || {
            let waited = wait(async move {
                started_sender.send(()).unwrap();
                tokio::time::sleep(Duration::from_secs(3600)).await;
            });
            failed_sender.send(waited.is_err()).unwrap();
        });
        started.recv().unwrap();
        drop(runtime);
        assert_eq!(failed.recv(), Ok(true));
    }
}
