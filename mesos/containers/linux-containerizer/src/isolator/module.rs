//! Isolators implemented by operator-provided modules.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use mesos_containerizer_api::Id;
use mesos_modules::wire::{CleanupRequest, Container, PrepareRequest, UpdateRequest};
use mesos_modules::{CallError, Code, Extension, OnFailure, Request};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};
use tokio::runtime::Handle;

use super::pending_cleanups::{PendingCleanups, Releaser};
use super::volumes::place;
use super::{BoxError, Isolator, Launch, Subject};
use crate::ContainerClass;
use crate::isolation::IsolationOptions;
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::runtime::{ContainerDir, Record, Resources, RuntimeDir};

/// The characters of a module's name that are percent-encoded in file names.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');

struct Module {
    extension: Extension<dyn mesos_modules::Isolator>,
    cleanups: PendingCleanups<Cleaner>,
}

struct Cleaner(Extension<dyn mesos_modules::Isolator>);

pub(crate) fn create(
    options: &IsolationOptions,
    extension: Extension<dyn mesos_modules::Isolator>,
) -> Box<dyn Isolator> {
    let kind = format!("module_{}", utf8_percent_encode(&extension.module, ENCODED));
    Box::new(Module { cleanups: PendingCleanups::new(options, &kind, Cleaner(extension.clone())), extension })
}

/// What a module is told about a container. It is kept until the module has cleaned up.
#[derive(Serialize, Deserialize)]
struct Description {
    sandbox: PathBuf,
    user: Option<String>,
    resources: Resources,
}

impl Description {
    fn of(Subject { record, .. }: &Subject) -> Self {
        Self {
            sandbox: record.directory.clone(),
            user: record.user.clone(),
            resources: record.resources.clone(),
        }
    }

    fn to_wire(&self, id: &Id) -> Option<Container> {
        Some(Container {
            id: id.to_string(),
            sandbox: self.sandbox.display().to_string(),
            user: self.user.clone().unwrap_or_default(),
            resources: self.resources.iter().cloned().collect(),
        })
    }
}

/// Describes a container for a module request.
pub(crate) fn describe_container(subject: &Subject) -> Option<Container> {
    Description::of(subject).to_wire(&subject.id)
}

impl Releaser for Cleaner {
    type Resource = Description;

    fn release(&self, id: &Id, _: &ContainerDir, description: &Description) -> Result<(), BoxError> {
        let (service, request) =
            (Arc::clone(&self.0.service), CleanupRequest { container: description.to_wire(id) });
        match wait(async move { service.cleanup(Request::new(request)).await })? {
            Err(status) if !matches!(status.code(), Code::Unimplemented | Code::NotFound) => {
                Err(CallError::new(&self.0.module, &status).into())
            }
            _ => Ok(()),
        }
    }
}

impl Module {
    /// Ignores the failure of a step if the module fails open.
    fn tolerate(&self, step: Result<(), BoxError>) -> Result<(), BoxError> {
        match step {
            Err(error) if self.extension.on_failure == OnFailure::Open => {
                tracing::warn!(module = self.extension.module, %error, "continuing because on_failure is 'open'");
                Ok(())
            }
            step => step,
        }
    }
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

/// Returns whether an update may add resources to a container, whose checkpoint still has the earlier ones.
fn is_growing(subject: &Subject) -> bool {
    match subject.directory.read_json::<Record>(ContainerDir::CONFIG) {
        Ok(Some(earlier)) => subject.record.resources.exceed(&earlier.resources),
        Ok(None) | Err(_) => true,
    }
}

impl Isolator for Module {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        self.tolerate(self.cleanups.release_previous(launch.subject))?;
        self.cleanups.replace(launch.subject, &[Description::of(launch.subject)])?;
        let request = PrepareRequest {
            container: describe_container(launch.subject),
            command: Some(Box::new(launch.config.command.clone())),
            info: launch.config.container.clone().map(Box::new),
        };
        let service = Arc::clone(&self.extension.service);
        let response = wait(async move { service.prepare(Request::new(request)).await })?;
        let response = self.extension.apply_failure_policy(response)?;
        for variable in response.environment.unwrap_or_default().variables {
            info.environment.insert(variable.name, variable.value.unwrap_or_default());
        }
        if launch.config.class == ContainerClass::Debug {
            // A debug container shares its parent's mounts.
            return Ok(());
        }
        if !response.mounts.is_empty() && !info.has_mounts() {
            let module = &self.extension.module;
            return Err(
                format!("the mounts of module '{module}' require --isolation=filesystem/linux").into()
            );
        }
        for mount in response.mounts {
            if !Path::new(&mount.source).is_absolute() || !Path::new(&mount.source).exists() {
                let module = &self.extension.module;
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
        let service = Arc::clone(&self.extension.service);
        let response = wait(async move { service.update(Request::new(request)).await })?;
        match self.extension.apply_failure_policy(response) {
            // The agent would destroy the container, and with it the tasks that are still running.
            Err(error) if !is_growing(subject) => {
                tracing::warn!(container = %subject.id, %error, "failed to report released resources to a module");
                Ok(())
            }
            result => Ok(result.map(drop)?),
        }
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        // The resources may have changed, or the container may not have been prepared.
        self.cleanups.replace(subject, &[Description::of(subject)])?;
        self.tolerate(self.cleanups.close(subject))
    }

    fn retry_cleanup(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        self.cleanups.release_due(runtime)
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
