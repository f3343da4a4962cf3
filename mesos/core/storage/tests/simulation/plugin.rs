//! A simulated plugin that conforms to the CSI specification and records its calls.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::Uuid;
use mesos_storage::conversion::Wanted;
use mesos_storage::disks::{Found, FoundVolume};
use mesos_storage::provider::{Effect, Input, Job, Made};

pub(crate) const MEGABYTES: u64 = 100;

/// The ID of the pre-existing volume.
pub(crate) const OLD: &str = "old";

#[derive(Default)]
pub(crate) struct Plugin {
    /// The volumes, by name.
    pub(crate) volumes: BTreeMap<String, FoundVolume>,
    /// The name of each created volume.
    pub(crate) made: Vec<String>,
    /// Volumes that were wiped or deleted although the framework had not released them.
    pub(crate) harmed: Vec<String>,
    /// Whether to fail the next job that is not a retry.
    pub(crate) refuses: bool,
    seen: BTreeSet<String>,
}

impl Plugin {
    pub(crate) fn new() -> Self {
        let old = FoundVolume { id: OLD.into(), bytes: 5 << 20, context: BTreeMap::new() };
        Self { volumes: [(OLD.into(), old)].into(), ..Self::default() }
    }

    pub(crate) fn answer(&mut self, call: &Effect, given_up: &BTreeSet<String>) -> Input {
        match call {
            Effect::Do(operation, job) => {
                Input::Done(operation.clone(), self.perform(operation, job, given_up))
            }
            Effect::Look { look, with_volumes, .. } => {
                let room = (MEGABYTES << 20) - self.volumes.values().map(|it| it.bytes).sum::<u64>();
                let volumes = with_volumes.then(|| self.volumes.values().cloned().collect());
                let found = Found { pools: [("fs".into(), room)].into(), volumes, is_doubtful: false };
                Input::Looked(look.clone(), (!std::mem::take(&mut self.refuses)).then_some(found))
            }
            other => panic!("the plugin does not expect {other:?}"),
        }
    }

    fn perform(
        &mut self,
        operation: &Uuid,
        job: &Job,
        given_up: &BTreeSet<String>,
    ) -> Result<Option<Made>, String> {
        let name = operation.to_string();
        if self.seen.insert(name.clone()) && std::mem::take(&mut self.refuses) {
            return Err("not now".to_owned());
        }
        let touched = match job {
            Job::Create(create) => {
                let Wanted::New(bytes) = create.volume else {
                    panic!("the pre-existing volume is never requested")
                };
                let volume = self.volumes.entry(name.clone()).or_insert_with(|| {
                    self.made.push(name);
                    FoundVolume { id: format!("v{}", self.made.len()), bytes, context: BTreeMap::new() }
                });
                return Ok(Some(Made { volume: volume.clone(), root: volume.id.clone() }));
            }
            Job::Destroy(destroy) => {
                self.volumes.retain(|_, volume| volume.id != destroy.id);
                vec![&destroy.id]
            }
            Job::Wipe(all) => all.iter().map(|(id, _)| id).collect(),
        };
        self.harmed.extend(touched.into_iter().filter(|id| !given_up.contains(*id)).cloned());
        Ok(None)
    }
}
