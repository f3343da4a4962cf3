//! The replicated state, and the log entries that change it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use mesos_job_api::spec::is_default;
use serde::{Deserialize, Serialize};

use crate::awaited::StoredWait;
use crate::header::Header;
use crate::instance::{Instance, Key};
use crate::job::Job;
use crate::tracked::Tracked;

/// All jobs, as the log describes them.
#[derive(Debug, Default)]
pub struct State {
    pub(crate) identity: Identity,
    pub(crate) jobs: BTreeMap<String, Job>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) framework_id: Option<String>,
    /// The highest serial number that is used or skipped. The next task gets a higher one, which makes its ID unique.
    pub(crate) launches: u64,
    /// Tasks with serial numbers up to this one may have been launched by entries that the log has lost.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) inherited_until: u64,
    /// The serial numbers that were left out because an absent agent might have had tasks of lost entries.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) skipped: Vec<RangeInclusive<u64>>,
    /// Whether this is a backup, which the cluster has outlived.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_backup: bool,
    /// When that backup was made, in seconds since the epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) copied_at: Option<i64>,
    /// When the first leader of that backup took over, in seconds since the epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) restored_at: Option<i64>,
    /// Set while absent agents could contradict the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) wait: Option<StoredWait>,
    /// The framework of a lost log, while it has tasks that this server cannot take over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) late_predecessor: Option<String>,
    /// The absent agents for which the operator has stopped waiting. One of them may yet show the tasks, or the
    /// framework, of a lost log.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) given_up_agents: BTreeSet<String>,
    /// Equals `inherited_until` once every inherited task and volume has a job again.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) claimed_until: u64,
    /// The highest rollout ID of a purged job. A new job continues after it, because a client may still follow an
    /// earlier job of its name.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) purged_rollouts: u64,
}

impl Identity {
    /// Returns whether the log itself suggests that the cluster is ahead of it.
    pub(crate) fn may_be_behind(&self) -> bool {
        self.framework_id.is_none() || self.is_backup
    }

    /// Returns whether the log is known to come from a backup, or to have had a predecessor.
    pub(crate) fn has_lost_entries(&self) -> bool {
        self.is_backup || self.inherited_until > 0
    }

    /// Returns whether jobs of lost entries may remain to be applied again.
    pub(crate) fn may_have_unclaimed(&self) -> bool {
        self.claimed_until < self.inherited_until
    }

    /// Returns whether the task with this serial number was launched by an entry of this log.
    pub(crate) fn has_launched(&self, serial: u64) -> bool {
        self.inherited_until < serial && !self.is_unaware_of(serial)
    }

    /// Returns whether a task with this serial number shows that entries are missing.
    pub(crate) fn is_unaware_of(&self, serial: u64) -> bool {
        serial > self.launches || self.skipped.iter().any(|range| range.contains(&serial))
    }
}

/// An atomic change of the [`State`]. It is stored as JSON, and an unknown record is an error.
#[derive(Debug, Default)]
pub struct Entry(pub(crate) Vec<Record>);

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Record {
    /// Starts a snapshot.
    Reset,
    Identity(Identity),
    Job(String, Box<Header>),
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

    /// Returns the instances that it changes or removes, by job.
    pub(crate) fn instances(&self) -> impl Iterator<Item = (&String, &[(Key, Option<Instance>)])> {
        self.0.iter().filter_map(|record| match record {
            Record::Instances(job, instances) => Some((job, instances.as_slice())),
            _ => None,
        })
    }

    /// Adds the parts of a job that differ from the log.
    pub(crate) fn add_changes(&mut self, name: &str, job: &mut Job) {
        if job.header.take_change() {
            self.0.push(Record::Job(name.to_owned(), Box::new(Header::clone(&job.header))));
        }
        let instances = job.instances.take_changes();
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
        let records: Vec<Record> = serde_json::from_slice(entry)?;
        for record in records {
            match record {
                Record::Reset => *self = Self::default(),
                Record::Identity(identity) => self.identity = identity,
                Record::Job(name, header) => {
                    self.jobs.entry(name).or_default().header = Tracked::new(header.with_whole_history());
                }
                Record::Instances(name, changes) => {
                    self.jobs.entry(name).or_default().instances.replay(changes)
                }
                Record::Removed(name) => {
                    self.jobs.remove(&name);
                }
            }
        }
        Ok(())
    }

    /// Returns a job unless it has been purged.
    pub(crate) fn job(&self, name: &str) -> Option<&Job> {
        self.jobs.get(name).filter(|job| !job.header.is_purged)
    }

    /// Returns the jobs that have not been purged.
    pub(crate) fn live_jobs(&self) -> impl Iterator<Item = &Job> {
        self.jobs.values().filter(|job| !job.header.is_purged)
    }

    pub(crate) fn snapshot(&self, identity: Identity) -> Entry {
        let mut records = vec![Record::Reset, Record::Identity(identity)];
        for (name, job) in &self.jobs {
            let instances =
                job.instances.iter().map(|(key, instance)| (*key, Some(instance.clone()))).collect();
            records.push(Record::Job(name.clone(), Box::new(Header::clone(&job.header))));
            records.push(Record::Instances(name.clone(), instances));
        }
        Entry(records)
    }
}
