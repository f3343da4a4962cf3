//! A simulated plugin that conforms to the CSI specification and records its calls.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::Uuid;
use mesos_storage::conversion::VolumeSpec;
use mesos_storage::disks::ReportedVolume;
use mesos_storage::provider::{CreatedVolume, Effect, Input, Job, JobOutput, Query, QueryOutput};
use mesos_storage::volume::Goal;

use crate::mounts::Mounts;

const MEGABYTES: u64 = 100;

/// The profile whose capacity query always fails.
pub(crate) const BROKEN: &str = "broken";

/// The ID of the pre-existing volume.
pub(crate) const OLD: &str = "old";

#[derive(Default)]
pub(crate) struct Plugin {
    /// The volumes, by name.
    pub(crate) volumes: BTreeMap<String, ReportedVolume>,
    /// The name of each created volume.
    pub(crate) made: Vec<String>,
    pub(crate) mounts: Mounts,
    /// Volumes that were wiped or deleted although they had not been released, or whose path was written to or
    /// wiped while it led elsewhere.
    pub(crate) data_lost: Vec<String>,
    /// Whether to fail the next query, or the next job that is not a retry.
    pub(crate) refuses: bool,
    seen: BTreeSet<String>,
}

impl Plugin {
    pub(crate) fn new() -> Self {
        let old = ReportedVolume { id: OLD.into(), bytes: 5 << 20, context: BTreeMap::new() };
        Self { volumes: [(OLD.into(), old)].into(), ..Self::default() }
    }

    pub(crate) fn available(&self) -> u64 {
        (MEGABYTES << 20) - self.volumes.values().map(|it| it.bytes).sum::<u64>()
    }

    pub(crate) fn respond(&mut self, call: &Effect, released: &BTreeSet<String>) -> Option<Input> {
        match call {
            Effect::RunJob(operation, job) => {
                Some(Input::JobFinished(operation.clone(), self.perform(operation, job, released)))
            }
            Effect::Query(query) => Some(Input::QueryFinished(query.clone(), self.query(query))),
            Effect::Publish(request) => {
                let ids =
                    request.resources.iter().filter_map(|it| it.disk.as_ref()?.source.as_ref()?.id.as_ref());
                ids.for_each(|id| self.use_path(id));
                None
            }
            other => panic!("the plugin does not expect {other:?}"),
        }
    }

    fn use_path(&mut self, id: &str) {
        if !self.mounts.publish(id) {
            self.data_lost.push(id.to_owned());
        }
    }

    fn query(&mut self, query: &Query) -> Result<QueryOutput, String> {
        match query {
            _ if std::mem::take(&mut self.refuses) => Err("not now".to_owned()),
            Query::Volumes => Ok(QueryOutput::Volumes(self.volumes.values().cloned().collect())),
            Query::Capacity(name, _) if name == BROKEN => Err("the pool is offline".to_owned()),
            Query::Capacity(name, _) => {
                Ok(QueryOutput::Capacity(if name == "fs" { self.available() } else { 0 }))
            }
        }
    }

    fn perform(
        &mut self,
        operation: &Uuid,
        job: &Job,
        released: &BTreeSet<String>,
    ) -> Result<JobOutput, String> {
        let name = operation.to_string();
        if self.seen.insert(name.clone()) && std::mem::take(&mut self.refuses) {
            return Err("not now".to_owned());
        }
        let touched = match job {
            Job::Create(create) => {
                let VolumeSpec::New { bytes, .. } = create.volume else {
                    panic!("the pre-existing volume is never requested")
                };
                let volume = self.volumes.entry(name.clone()).or_insert_with(|| {
                    self.made.push(name);
                    ReportedVolume { id: format!("v{}", self.made.len()), bytes, context: BTreeMap::new() }
                });
                return Ok(JobOutput::Volume(CreatedVolume {
                    volume: volume.clone(),
                    root: volume.id.clone(),
                }));
            }
            Job::Wipe(all) => {
                all.iter().for_each(|(id, _)| self.use_path(id));
                job.volume_ids()
            }
            Job::Destroy(_) | Job::Delete(_) => {
                let ids = job.volume_ids();
                ids.iter().for_each(|id| self.mounts.reach(id, Goal::Created));
                self.volumes.retain(|_, volume| !ids.contains(&volume.id.as_str()));
                ids
            }
            other => panic!("the plugin does not expect {other:?}"),
        };
        self.data_lost.extend(touched.into_iter().filter(|id| !released.contains(*id)).map(str::to_owned));
        Ok(JobOutput::Done)
    }
}
