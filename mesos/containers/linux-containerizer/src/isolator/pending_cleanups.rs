//! Pending cleanups of resources that containers acquire from plugins, such as IP addresses and volumes.
//!
//! A plugin may fail temporarily, and its state survives a reboot. Each resource is therefore checkpointed
//! under `--work_dir` before it is acquired, and stays there until it is released. Cleanup becomes due once a
//! marker file in the container's runtime directory no longer exists.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::PathBuf;
use std::sync::{Condvar, Mutex, PoisonError};

use mesos_containerizer_api::Id;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{BoxError, Subject};
use crate::isolation::IsolationOptions;
use crate::runtime::{ContainerDir, RuntimeDir};

const RESOURCES_FILE: &str = "owed";

/// Releases resources that containers have acquired.
pub(super) trait Releaser {
    /// A resource to be released.
    type Resource: Serialize + DeserializeOwned;

    /// Releases a resource. After a crash, it may already have been released or never acquired. A failed call
    /// is retried.
    fn release(&self, id: &Id, directory: &ContainerDir, resource: &Self::Resource) -> Result<(), BoxError>;
}

/// The pending cleanups of one kind, for all containers.
pub(super) struct PendingCleanups<P> {
    pub(super) releaser: P,
    /// Contains a directory for each container with pending cleanups.
    directory: PathBuf,
    marker: String,
    /// The containers with an operation in progress. Locking is per container, so a plugin that hangs for one
    /// does not block the others.
    busy: Mutex<BTreeSet<Id>>,
    freed: Condvar,
}

/// An error releasing a container's resources.
#[derive(Debug, thiserror::Error)]
enum CleanupError {
    #[error("failed to release the resources of a previous container with this ID")]
    PreviousContainer(#[source] BoxError),
    #[error("{}; the cleanup will be retried", stout::error::chain(&**.0))]
    WillRetry(#[source] BoxError),
}

impl<P: Releaser> PendingCleanups<P> {
    pub(super) fn new(options: &IsolationOptions, kind: &str, releaser: P) -> Self {
        let (directory, marker) = (options.work_dir.join("isolators").join(kind), format!("uses_{kind}"));
        Self { releaser, directory, marker, busy: Mutex::default(), freed: Condvar::new() }
    }

    /// Prepares a container to acquire resources. Plugins identify containers by ID, so this first releases
    /// the resources of any previous container with the same ID.
    pub(super) fn open(&self, subject: &Subject) -> Result<(), BoxError> {
        self.release_previous(subject)?;
        self.with_lock(&subject.id, || self.mark(subject))
    }

    pub(super) fn release_previous(&self, subject: &Subject) -> Result<(), BoxError> {
        self.with_lock(&subject.id, || {
            Ok(self.release(&subject.id, &subject.directory).map_err(CleanupError::PreviousContainer)?)
        })
    }

    /// Checkpoints the resources of a container that may not have been opened.
    pub(super) fn replace(&self, subject: &Subject, resources: &[P::Resource]) -> Result<(), BoxError> {
        self.with_lock(&subject.id, || {
            self.mark(subject)?;
            self.checkpoint(&subject.id, resources)
        })
    }

    /// Records that a container is alive and may have resources.
    fn mark(&self, subject: &Subject) -> Result<(), BoxError> {
        subject.directory.create()?;
        File::create(subject.directory.file(&self.marker))?;
        ContainerDir::at(&self.directory).create()?;
        Ok(stout::fs::create_dir_durable(self.state_dir(&subject.id).path())?)
    }

    /// Checkpoints the complete list of a container's resources.
    pub(super) fn checkpoint(&self, id: &Id, resources: &[P::Resource]) -> Result<(), BoxError> {
        Ok(self.state_dir(id).write_json(RESOURCES_FILE, &resources)?)
    }

    /// Returns a container's checkpointed resources.
    pub(super) fn resources(&self, id: &Id) -> Result<Vec<P::Resource>, BoxError> {
        if !self.state_dir(id).path().exists() {
            return Ok(Vec::new());
        }
        Ok(self.state_dir(id).read_json(RESOURCES_FILE)?.unwrap_or_default())
    }

    /// Releases the resources of a terminated container.
    pub(super) fn close(&self, subject: &Subject) -> Result<(), BoxError> {
        self.with_lock(&subject.id, || {
            stout::fs::remove_file(subject.directory.file(&self.marker))?;
            let released = self.release(&subject.id, &subject.directory);
            released.map_err(|error| CleanupError::WillRetry(error).into())
        })
    }

    /// Releases the resources of all containers that no longer exist.
    pub(super) fn release_due(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        let mut released = Ok(());
        for entry in fs::read_dir(&self.directory).into_iter().flatten().flatten() {
            let names = entry.file_name().to_string_lossy().split('.').map(str::to_owned).collect();
            let Some(id) = Id::from_names(names) else { continue };
            let directory = runtime.container(&id);
            released =
                released.and(self.with_lock(&id, || match directory.file(&self.marker).try_exists()? {
                    true => Ok(()),
                    false => self.release(&id, &directory),
                }));
        }
        released
    }

    /// Releases a container's resources in reverse order, continuing past failures.
    fn release(&self, id: &Id, directory: &ContainerDir) -> Result<(), BoxError> {
        let state_dir = self.state_dir(id);
        if !state_dir.path().exists() {
            return Ok(());
        }
        let (mut remaining, mut failure) = (Vec::new(), None);
        for resource in self.resources(id)?.into_iter().rev() {
            if let Err(problem) = self.releaser.release(id, directory, &resource) {
                remaining.insert(0, resource);
                failure = Some(problem);
            }
        }
        match failure {
            Some(problem) => self.checkpoint(id, &remaining).and(Err(problem)),
            None => Ok(state_dir.remove()?),
        }
    }

    fn state_dir(&self, id: &Id) -> ContainerDir {
        ContainerDir::at(self.directory.join(id.names().join(".")))
    }

    fn with_lock(&self, id: &Id, work: impl FnOnce() -> Result<(), BoxError>) -> Result<(), BoxError> {
        let busy = || self.busy.lock().unwrap_or_else(PoisonError::into_inner);
        drop(self.freed.wait_while(busy(), |busy| !busy.insert(id.clone())));
        let done = work();
        busy().remove(id);
        self.freed.notify_all();
        done
    }
}
