//! The replicated state, and the log entries that change it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::instance::{Instance, Key};
use crate::job::{Header, Job};

/// All jobs, as the log describes them.
#[derive(Debug, Default)]
pub struct State {
    pub(crate) identity: Identity,
    pub(crate) jobs: BTreeMap<String, Job>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) framework_id: Option<String>,
    /// The number of tasks launched so far, which makes their IDs unique.
    pub(crate) launches: u64,
}

/// An atomic change of the [`State`]. It is stored as JSON, and an unknown record is an error.
#[derive(Debug, Default)]
pub struct Entry(pub(crate) Vec<Record>);

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Record {
    /// Starts a snapshot.
    Reset,
    Identity(Identity),
    Job(String, Header),
    Instances(String, Vec<(Key, Option<Instance>)>),
    Removed(String),
}

impl Entry {
    /// Returns whether it changes nothing.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the bytes for [`State::replay`].
    pub fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(&self.0).expect("records have only string keys and valid durations")
    }

    /// Adds the parts of a job that differ from the log.
    pub(crate) fn add_changes(&mut self, name: &str, job: &mut Job) {
        if std::mem::take(&mut job.is_changed) {
            self.0.push(Record::Job(name.to_owned(), job.header.clone()));
        }
        let changed = job
            .instances
            .iter_mut()
            .filter_map(|(key, it)| std::mem::take(&mut it.is_changed).then(|| (*key, Some(it.clone()))));
        let instances: Vec<_> = job.removed.drain(..).map(|key| (key, None)).chain(changed).collect();
        if !instances.is_empty() {
            self.0.push(Record::Instances(name.to_owned(), instances));
        }
    }
}

impl State {
    /// Applies an encoded [`Entry`].
    ///
    /// # Errors
    ///
    /// Fails if it has an unknown format.
    pub fn replay(&mut self, entry: &[u8]) -> Result<(), serde_json::Error> {
        for record in serde_json::from_slice::<Vec<Record>>(entry)? {
            match record {
                Record::Reset => *self = Self::default(),
                Record::Identity(identity) => self.identity = identity,
                Record::Job(name, header) => self.jobs.entry(name).or_default().header = header,
                Record::Instances(name, changed) => {
                    let instances = &mut self.jobs.entry(name).or_default().instances;
                    for (key, instance) in changed {
                        instances.remove(&key);
                        instances.extend(instance.map(|it| (key, it)));
                    }
                }
                Record::Removed(name) => drop(self.jobs.remove(&name)),
            }
        }
        Ok(())
    }

    pub(crate) fn snapshot(&self) -> Entry {
        let jobs = self.jobs.iter().flat_map(|(name, job)| {
            let instances = job.instances.iter().map(|(key, it)| (*key, Some(it.clone()))).collect();
            [Record::Job(name.clone(), job.header.clone()), Record::Instances(name.clone(), instances)]
        });
        Entry([Record::Reset, Record::Identity(self.identity.clone())].into_iter().chain(jobs).collect())
    }
}
