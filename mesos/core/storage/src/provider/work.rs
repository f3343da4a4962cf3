//! Execution of operations.

use std::path::{Path, PathBuf};

use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type as OperationType;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource_provider::event::PublishResources;
use mesos_api::v1::{Resource, Uuid};
use mesos_resources::{Resources, consumed};

use super::{CreatedVolume, Effect, Job, Model, Outcome};
use crate::conversion::{Create, Plan, VolumeSpec, plan};
use crate::disks::{VOLUMES_MAX, volume_id};

/// A queued unit of work.
#[derive(Debug)]
pub(super) enum QueuedWork {
    Operation(Vec<u8>),
    /// Publishing is queued too, so that a container cannot write to a volume that an earlier operation has
    /// yet to wipe.
    Publish(PublishResources),
}

impl Model {
    pub(super) fn start_queued(&mut self) {
        while !self.is_wiping
            && let Some(next) = self.queue.pop_front()
        {
            match next {
                QueuedWork::Publish(request) => self.outbox.push(Effect::Publish(request)),
                QueuedWork::Operation(uuid) => self.begin(&uuid),
            }
        }
    }

    fn begin(&mut self, uuid: &[u8]) {
        let Some(operation) = self.stored.operations.get(uuid).map(|it| it.info.clone()) else { return };
        let plan = match self.check(&operation) {
            Ok(plan) => plan,
            Err(reason) => return self.conclude(uuid, &operation, Err(reason)),
        };
        let job = match plan.clone() {
            Plan::Create(create) => Job::Create(create),
            Plan::Destroy(destroy) => Job::Destroy(destroy),
            // A persistent volume is wiped before it is removed, and its removal is atomic with the end of
            // the operation. If the agent is killed, the next run either repeats the wipe or has nothing left
            // to do.
            Plan::MetadataOnly => match persistent_volumes(&operation) {
                none if none.is_empty() => return self.conclude(uuid, &operation, Ok(None)),
                destroyed => Job::Wipe(destroyed),
            },
        };
        self.is_wiping = plan == Plan::MetadataOnly;
        self.claimed += claim(&operation);
        self.running.insert(uuid.to_vec(), plan);
        self.outbox.push(Effect::RunJob(Uuid { value: uuid.to_vec() }, job));
    }

    /// Plans an operation, and checks that its disks exist and that no other operation is using them.
    fn check(&self, operation: &Operation) -> Result<Plan, String> {
        let plan = plan(operation, &self.profiles)?;
        let is_there = match plan {
            Plan::MetadataOnly => self.stored.after(operation, None)?.contains(&self.claimed),
            _ => {
                let disk = claim(operation);
                !disk.is_empty() && self.stored.total.contains(&(disk + &self.claimed))
            }
        };
        if !is_there {
            return Err("the disk does not exist or is in use by another operation".to_owned());
        }
        let is_new = matches!(&plan, Plan::Create(create) if matches!(create.volume, VolumeSpec::New(_)));
        if is_new && self.stored.total.len() + self.running.len() > VOLUMES_MAX {
            return Err(format!("the resource provider has reached its limit of {VOLUMES_MAX} volumes"));
        }
        Ok(plan)
    }

    pub(super) fn handle_job_result(&mut self, uuid: &[u8], outcome: Result<Option<CreatedVolume>, String>) {
        let Some(plan) = self.running.remove(uuid) else { return };
        let Some(operation) = self.stored.operations.get(uuid).map(|it| it.info.clone()) else { return };
        self.is_wiping &= plan != Plan::MetadataOnly;
        self.claimed -= claim(&operation);
        let converted = outcome.and_then(|made| match plan {
            Plan::MetadataOnly => Ok(None),
            Plan::Create(create) => {
                self.created(&create, &made.ok_or("the plugin did not return a volume")?).map(Some)
            }
            Plan::Destroy(destroy) => Ok(Some(destroy.destroyed())),
        });
        self.conclude(uuid, &operation, converted);
    }

    fn created(&self, create: &Create, made: &CreatedVolume) -> Result<Resource, String> {
        let id = made.volume.id.as_str();
        let is_new = matches!(create.volume, VolumeSpec::New(_));
        if is_new && self.stored.total.iter().any(|other| volume_id(other) == Some(id)) {
            return Err(format!(
                "the plugin returned ID '{id}' for a new volume, but that ID is already in use"
            ));
        }
        Ok(create.created(&made.volume, &made.root))
    }

    fn conclude(&mut self, uuid: &[u8], operation: &Operation, converted: Result<Option<Resource>, String>) {
        match converted.and_then(|made| Ok((self.stored.after(operation, made.as_ref())?, made))) {
            Ok((total, made)) => {
                self.stored.total = total;
                self.end(uuid, Outcome::Finished(made.into_iter().collect()));
            }
            Err(reason) => {
                // The master applies reservation and persistent volume operations speculatively, so its view
                // must be corrected.
                self.needs_state_update |= consumed(operation).is_none();
                self.end(uuid, Outcome::Failed(reason));
            }
        }
    }
}

/// Returns the disk that an operation converts, if any.
fn claim(operation: &Operation) -> Resources {
    let mut disk = Resources::from_protos(consumed(operation).cloned()).unwrap_or_default();
    disk.unallocate();
    disk
}

/// Returns the persistent volumes that an operation destroys, each as a CSI volume ID and, for a PATH disk, a
/// directory in that volume.
fn persistent_volumes(operation: &Operation) -> Vec<(String, Option<PathBuf>)> {
    let destroyed = operation.destroy.iter().filter(|_| operation.r#type() == OperationType::Destroy);
    let volumes = destroyed.flat_map(|destroy| &destroy.volumes);
    volumes
        .filter_map(|volume| {
            let disk = volume.disk.as_ref()?;
            let source = disk.source.as_ref()?;
            let id = source.id.clone()?;
            match source.r#type() {
                SourceType::Mount => Some((id, None)),
                SourceType::Path => {
                    let role = volume.reservations.last()?.role.clone()?.replace('/', " ");
                    let persistence = disk.persistence.as_ref()?.id.clone();
                    Some((id, Some(Path::new("volumes/roles").join(role).join(persistence))))
                }
                _ => None,
            }
        })
        .collect()
}
