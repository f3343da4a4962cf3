//! A simulated plugin that conforms to the CSI specification and records its calls.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::Uuid;
use mesos_storage::conversion::VolumeSpec;
use mesos_storage::disks::{Inventory, ReportedVolume};
use mesos_storage::provider::{CreatedVolume, Effect, Input, Job};

pub(crate) const MEGABYTES: u64 = 100;

/// The ID of the pre-existing volume.
pub(crate) const OLD: &str = "old";

#[derive(Default)]
pub(crate) struct Plugin {
    /// The volumes, by name.
    pub(crate) volumes: BTreeMap<String, ReportedVolume>,
    /// The name of each created volume.
    pub(crate) made: Vec<String>,
    /// Volumes that were wiped or deleted although the framework had not released them.
    pub(crate) data_lost: Vec<String>,
    /// Whether to fail the next job that is not a retry.
    pub(crate) refuses: bool,
    seen: BTreeSet<String>,
}

impl Plugin {
    pub(crate) fn new() -> Self {
        let old = ReportedVolume { id: OLD.into(), bytes: 5 << 20, context: BTreeMap::new() };
        Self { volumes: [(OLD.into(), old)].into(), ..Self::default() }
    }

    pub(crate) fn respond(&mut self, call: &Effect, released: &BTreeSet<String>) -> Input {
        match call {
            Effect::RunJob(operation, job) => {
                Input::JobFinished(operation.clone(), self.perform(operation, job, released))
            }
            Effect::Query { query, with_volumes, .. } => {
                let available = (MEGABYTES << 20) - self.volumes.values().map(|it| it.bytes).sum::<u64>();
                let volumes = with_volumes.then(|| self.volumes.values().cloned().collect());
                let inventory =
                    Inventory { pools: [("fs".into(), available)].into(), volumes, is_incomplete: false };
                Input::QueryFinished(query.clone(), (!std::mem::take(&mut self.refuses)).then_some(inventory))
            }
            other => panic!("the plugin does not expect {other:?}"),
        }
    }

    fn perform(
        &mut self,
        operation: &Uuid,
        job: &Job,
        released: &BTreeSet<String>,
    ) -> Result<Option<CreatedVolume>, String> {
        let name = operation.to_string();
        if self.seen.insert(name.clone()) && std::mem::take(&mut self.refuses) {
            return Err("not now".to_owned());
        }
        let touched = match job {
            Job::Create(create) => {
                let VolumeSpec::New(bytes) = create.volume else {
                    panic!("the pre-existing volume is never requested")
                };
                let volume = self.volumes.entry(name.clone()).or_insert_with(|| {
                    self.made.push(name);
                    ReportedVolume { id: format!("v{}", self.made.len()), bytes, context: BTreeMap::new() }
                });
                return Ok(Some(CreatedVolume { volume: volume.clone(), root: volume.id.clone() }));
            }
            Job::Destroy(destroy) => {
                self.volumes.retain(|_, volume| volume.id != destroy.id);
                vec![&destroy.id]
            }
            Job::Wipe(all) => all.iter().map(|(id, _)| id).collect(),
        };
        self.data_lost.extend(touched.into_iter().filter(|id| !released.contains(*id)).cloned());
        Ok(None)
    }
}
