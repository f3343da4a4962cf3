//! What containers have from plugins and must give back, such as addresses and volumes.
//!
//! A plugin may fail for a while, and remembers beyond a reboot. So a debt is written down in `--work_dir` before it is
//! made, and stays there until it is paid. It is due once a mark in the container's runtime directory is gone.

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

/// Who gives back what containers have taken.
pub(super) trait Payer {
    /// One thing that is to be given back.
    type Debt: Serialize + DeserializeOwned;

    /// After a crash it may have been given back already, or never have been taken. After an error it is asked again.
    fn pay(&self, id: &Id, directory: &ContainerDir, debt: &Self::Debt) -> Result<(), Problem>;
}

/// The debts of all containers, of one kind.
pub(super) struct Debts<P> {
    pub(super) payer: P,
    /// Has a directory for each container that owes something.
    directory: PathBuf,
    mark: String,
    /// The containers that somebody sees to right now: a plugin that hangs for one holds up no other.
    busy: Mutex<BTreeSet<Id>>,
    freed: Condvar,
}

impl<P: Payer> Debts<P> {
    pub(super) fn new(options: &IsolationOptions, kind: &str, payer: P) -> Self {
        let (directory, mark) = (options.work_dir.join("isolators").join(kind), format!("uses_{kind}"));
        Self { payer, directory, mark, busy: Mutex::default(), freed: Condvar::new() }
    }

    /// Lets a container make debts. Plugins know it by its id, so those of one that had the id before are paid first.
    pub(super) fn open(&self, subject: &Subject) -> Result<(), Problem> {
        self.alone(&subject.id, || {
            self.pay(&subject.id, &subject.directory).map_err(|problem| {
                format!("a container of this id has not given back what it had: {problem}")
            })?;
            File::create(subject.directory.file(&self.mark))?;
            ContainerDir::at(&self.directory).create()?;
            Ok(stout::fs::create_dir_durable(self.account(&subject.id).path())?)
        })
    }

    /// Writes down all that a container owes.
    pub(super) fn note(&self, id: &Id, debts: &[P::Debt]) -> Result<(), Problem> {
        Ok(self.account(id).write_json(OWED, &debts)?)
    }

    /// Pays for a container that has ended.
    pub(super) fn close(&self, subject: &Subject) -> Result<(), Problem> {
        self.alone(&subject.id, || {
            stout::fs::remove_file(subject.directory.file(&self.mark))?;
            let paid = self.pay(&subject.id, &subject.directory);
            paid.map_err(|problem| format!("{problem}; it will be tried again").into())
        })
    }

    /// Pays for all containers that are gone.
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

    /// The last one first. One that fails does not spare the others.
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
