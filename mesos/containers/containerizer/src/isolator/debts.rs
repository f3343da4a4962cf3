//! Pending cleanups of resources that containers acquire from plugins, such as IP addresses and volumes.
//!
//! A plugin may fail temporarily, and its state survives a reboot. Each resource is therefore checkpointed
//! under `--work_dir` before it is acquired, and stays there until it is released. Cleanup becomes due once a
//! marker file in the container's runtime directory no longer exists.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::PathBuf;
use std::sync::{Condvar, Mutex, PoisonError};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Problem, Subject};
use crate::id::Id;
use crate::isolation::IsolationOptions;
use crate::runtime::{ContainerDir, RuntimeDir};

const OWED: &str = "owed";

/// Releases resources that containers have acquired.
pub(super) trait Payer {
    /// A resource to be released.
    type Debt: Serialize + DeserializeOwned;

    /// Releases a resource. After a crash, it may already have been released or never acquired. A failed call
    /// is retried.
    fn pay(&self, id: &Id, directory: &ContainerDir, debt: &Self::Debt) -> Result<(), Problem>;
}

/// The pending cleanups of one kind, for all containers.
pub(super) struct Debts<P> {
    pub(super) payer: P,
    /// Contains a directory for each container with pending cleanups.
    directory: PathBuf,
    mark: String,
    /// The containers with an operation in progress. Locking is per container, so a plugin that hangs for one
    /// does not block the others.
    busy: Mutex<BTreeSet<Id>>,
    freed: Condvar,
}

impl<P: Payer> Debts<P> {
    pub(super) fn new(options: &IsolationOptions, kind: &str, payer: P) -> Self {
        let (directory, mark) = (options.work_dir.join("isolators").join(kind), format!("uses_{kind}"));
        Self { payer, directory, mark, busy: Mutex::default(), freed: Condvar::new() }
    }

    /// Prepares a container to acquire resources. Plugins identify containers by ID, so this first releases
    /// the resources of any previous container with the same ID.
    pub(super) fn open(&self, subject: &Subject) -> Result<(), Problem> {
        self.alone(&subject.id, || {
            self.pay(&subject.id, &subject.directory).map_err(|problem| {
                format!("failed to release the resources of a previous container with this ID: {problem}")
            })?;
            File::create(subject.directory.file(&self.mark))?;
            ContainerDir::at(&self.directory).create()?;
            Ok(stout::fs::create_dir_durable(self.account(&subject.id).path())?)
        })
    }

    /// Checkpoints the complete list of a container's resources.
    pub(super) fn note(&self, id: &Id, debts: &[P::Debt]) -> Result<(), Problem> {
        Ok(self.account(id).write_json(OWED, &debts)?)
    }

    /// Releases the resources of a terminated container.
    pub(super) fn close(&self, subject: &Subject) -> Result<(), Problem> {
        self.alone(&subject.id, || {
            stout::fs::remove_file(subject.directory.file(&self.mark))?;
            let paid = self.pay(&subject.id, &subject.directory);
            paid.map_err(|problem| format!("{problem}; the cleanup will be retried").into())
        })
    }

    /// Releases the resources of all containers that no longer exist.
    pub(super) fn pay_due(&self, runtime: &RuntimeDir) -> Result<(), Problem> {
        let mut paid = Ok(());
        for entry in fs::read_dir(&self.directory).into_iter().flatten().flatten() {
            let names = entry.file_name().to_string_lossy().split('.').map(str::to_owned).collect();
            let Some(id) = Id::from_names(names) else { continue };
            let directory = runtime.container(&id);
            paid = paid.and(self.alone(&id, || match directory.file(&self.mark).try_exists()? {
                true => Ok(()),
                false => self.pay(&id, &directory),
            }));
        }
        paid
    }

    /// Releases a container's resources in reverse order, continuing past failures.
    fn pay(&self, id: &Id, directory: &ContainerDir) -> Result<(), Problem> {
        let account = self.account(id);
        if !account.path().exists() {
            return Ok(());
        }
        let debts: Vec<P::Debt> = account.read_json(OWED)?.unwrap_or_default();
        let (mut left, mut failure) = (Vec::new(), None);
        for debt in debts.into_iter().rev() {
            if let Err(problem) = self.payer.pay(id, directory, &debt) {
                left.insert(0, debt);
                failure = Some(problem);
            }
        }
        match failure {
            Some(problem) => self.note(id, &left).and(Err(problem)),
            None => Ok(account.remove()?),
        }
    }

    fn account(&self, id: &Id) -> ContainerDir {
        ContainerDir::at(self.directory.join(id.names().join(".")))
    }

    fn alone(&self, id: &Id, work: impl FnOnce() -> Result<(), Problem>) -> Result<(), Problem> {
        let busy = || self.busy.lock().unwrap_or_else(PoisonError::into_inner);
        drop(self.freed.wait_while(busy(), |busy| !busy.insert(id.clone())));
        let done = work();
        busy().remove(id);
        self.freed.notify_all();
        done
    }
}
