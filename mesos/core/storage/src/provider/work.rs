//! Ordering and execution of operations, operators' calls and publish requests.
//!
//! Work waits only for earlier work on the same volume or pool, so one slow volume does not delay the others.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use mesos_api::ext::v1::storage_provider_extension::Request;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type as OperationType;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource_provider::event::PublishResources;
use mesos_api::v1::{self, Uuid};
use mesos_resources::format::HasResources;
use mesos_resources::{Resource, Resources, consumed};

use super::journal::after;
use super::{Effect, Job, JobOutput, Model, Outcome};
use crate::conversion::{Create, Plan, VolumeSpec, plan};
use crate::disks::{VOLUMES_MAX, profile, volume_id};

/// A unit of work that has not started.
#[derive(Debug)]
pub(super) struct Work {
    kind: Kind,
    scope: Scope,
}

#[derive(Debug)]
enum Kind {
    Operation {
        uuid: Vec<u8>,
        /// Whether the operation was accepted before a restart, and so may have reached the plugin.
        is_resumed: bool,
    },
    Request(Uuid),
    /// Publishing is queued too, so that a container cannot write to a volume that an earlier operation has
    /// yet to wipe.
    Publish(PublishResources),
}

/// The volumes and pools that a unit of work concerns.
#[derive(Debug, Default)]
pub(super) struct Scope {
    pub(super) volumes: BTreeSet<String>,
    pools: BTreeSet<String>,
    /// Whether the work creates a volume.
    pub(super) creates: bool,
}

impl Scope {
    fn of(disks: &[Resource]) -> Self {
        let pools = disks.iter().filter(|disk| volume_id(disk).is_none()).filter_map(profile);
        Self {
            volumes: disks.iter().filter_map(volume_id).map(str::to_owned).collect(),
            pools: pools.map(str::to_owned).collect(),
            creates: false,
        }
    }

    fn overlaps(&self, other: &Self) -> bool {
        !self.volumes.is_disjoint(&other.volumes) || !self.pools.is_disjoint(&other.pools)
    }
}

/// A job in flight.
#[derive(Debug)]
pub(super) struct Running {
    job: Job,
    scope: Scope,
}

impl Running {
    /// Returns whether work has to wait for this job. A snapshot leaves its volume usable by containers.
    fn blocks(&self, work: &Work) -> bool {
        let is_usable = matches!((&self.job, &work.kind), (Job::CreateSnapshot(_), Kind::Publish(_)));
        !is_usable && !self.scope.volumes.is_disjoint(&work.scope.volumes)
    }
}

impl Work {
    pub(super) fn operation(operation: &v1::Operation, is_resumed: bool) -> Self {
        let mut scope = Scope::of(&disks_of(&operation.info));
        scope.creates = consumed(&operation.info).is_some() && scope.volumes.is_empty();
        Self { kind: Kind::Operation { uuid: operation.uuid.value.clone(), is_resumed }, scope }
    }

    pub(super) fn request(request: &Request) -> Self {
        let mut scope = Scope::of(&parse(request.held.clone()));
        scope.volumes.extend(request.call.create_snapshot.as_ref().map(|it| it.volume_id.clone()));
        scope.creates = request.call.create_volume.is_some();
        Self { kind: Kind::Request(request.uuid.clone()), scope }
    }

    pub(super) fn publish(request: PublishResources) -> Self {
        Self { scope: Scope::of(&parse(request.resources.clone())), kind: Kind::Publish(request) }
    }

    /// Returns whether the work may have reached the plugin and has to be repeated with the same profile.
    fn is_resumable(&self) -> bool {
        matches!(self.kind, Kind::Operation { is_resumed: true, .. } | Kind::Request(_))
    }
}

impl Model {
    /// Returns the scopes of all queued and running work.
    pub(super) fn scopes(&self) -> impl Iterator<Item = &Scope> {
        self.queue.iter().map(|work| &work.scope).chain(self.running.values().map(|running| &running.scope))
    }

    /// Returns the disks that pending operations and calls are going to convert.
    pub(super) fn pinned(&self) -> Resources {
        let pending = self.stored.operations.pending();
        pending.fold(self.stored.held(), |pinned, operation| pinned + &converted_by(&operation.info))
    }

    pub(super) fn start_queued(&mut self) {
        let mut waiting = Scope::default();
        for work in std::mem::take(&mut self.queue) {
            let lacks_profile = work.scope.creates
                && work.is_resumable()
                && work.scope.pools.iter().any(|name| !self.profiles.contains_key(name));
            let is_blocked = lacks_profile
                || waiting.overlaps(&work.scope)
                || self.running.values().any(|running| running.blocks(&work));
            match if is_blocked { None } else { self.permission(&work.scope) } {
                Some(permission) => self.begin(work, permission),
                None => {
                    waiting.volumes.extend(work.scope.volumes.iter().cloned());
                    waiting.pools.extend(work.scope.pools.iter().cloned());
                    self.queue.push_back(work);
                }
            }
        }
    }

    fn begin(&mut self, Work { kind, scope }: Work, permission: Result<(), String>) {
        let (uuid, job) = match kind {
            Kind::Publish(request) => {
                return self.outbox.push(match permission.and_then(|()| self.check_publish(&request)) {
                    Ok(()) => Effect::Publish(request),
                    Err(reason) => Effect::RefusePublish(request.uuid, reason),
                });
            }
            Kind::Request(uuid) => match permission.and_then(|()| self.job_for_request(&uuid)) {
                Ok(job) => (uuid, job),
                Err(reason) => return self.finish_request(&uuid, Err(reason)),
            },
            Kind::Operation { uuid, is_resumed } => {
                let Some(operation) = self.stored.operations.get(&uuid).map(|it| it.info.clone()) else {
                    return;
                };
                match permission.and_then(|()| self.job_for_operation(&operation, is_resumed)) {
                    Ok(Some(job)) => {
                        self.converting += converted_by(&operation);
                        (Uuid { value: uuid }, job)
                    }
                    without_job => return self.conclude(&uuid, &operation, without_job.map(|_| None)),
                }
            }
        };
        self.running.insert(uuid.value.clone(), Running { job: job.clone(), scope });
        self.outbox.push(Effect::RunJob(uuid, job));
    }

    /// Checks that the disks exist as requested. They do not if an operation that the master applied
    /// speculatively has failed, such as the wipe of a previous user's data.
    fn check_publish(&self, request: &PublishResources) -> Result<(), String> {
        let disks = parse(request.resources.clone());
        match disks.iter().find(|disk| !self.stored.total.has(&disk.single())) {
            Some(disk) => Err(format!("the resource provider does not have the disk {disk}")),
            None => Ok(()),
        }
    }

    /// Plans an operation, and checks that its disks exist and that no other work is using them. Returns
    /// `None` if it needs no plugin call.
    fn job_for_operation(&self, operation: &Operation, is_resumed: bool) -> Result<Option<Job>, String> {
        let plan = plan(operation, &self.profiles)?;
        let taken = self.stored.held() + &self.converting;
        let is_there = match plan {
            Plan::MetadataOnly => {
                let total = after(&self.stored.total, operation, None).map_err(|error| error.to_string())?;
                total.contains(&taken)
            }
            _ => {
                let disk = converted_by(operation);
                !disk.is_empty() && self.stored.total.contains(&(disk + &taken))
            }
        };
        if !is_there {
            return Err("the disk does not exist or is in use by another operation".to_owned());
        }
        Ok(match plan {
            Plan::Create(create) => {
                if !is_resumed && matches!(create.volume, VolumeSpec::New { .. }) {
                    self.check_volume_limit()?;
                }
                Some(Job::Create(create))
            }
            Plan::Destroy(destroy) => Some(Job::Destroy(destroy)),
            // A persistent volume is wiped before it is removed, and its removal is atomic with the end of
            // the operation. If the agent is killed, the next run either repeats the wipe or has nothing left
            // to do.
            Plan::MetadataOnly => {
                Some(persistent_volumes(operation)).filter(|it| !it.is_empty()).map(Job::Wipe)
            }
        })
    }

    pub(super) fn check_volume_limit(&self) -> Result<(), String> {
        match self.stored.total.len() + self.running.len() > VOLUMES_MAX {
            true => Err(format!("the resource provider has reached its limit of {VOLUMES_MAX} volumes")),
            false => Ok(()),
        }
    }

    pub(super) fn handle_job_result(&mut self, uuid: &[u8], outcome: Result<JobOutput, String>) {
        let Some(Running { job, .. }) = self.running.remove(uuid) else { return };
        if !matches!(job, Job::Wipe(_)) {
            self.changes += 1;
            self.schedule_claim();
        }
        let converted = outcome.clone().and_then(|output| match &job {
            Job::Create(_) if matches!(output, JobOutput::Discarded) => Ok(None),
            Job::Create(create) => self.created(create, output).map(Some),
            Job::Destroy(destroy) => Ok(destroy.destroyed()),
            _ => Ok(None),
        });
        // The freed capacity belongs to no known pool.
        let frees_capacity = matches!((&job, &converted), (Job::Destroy(_) | Job::Delete(_), Ok(None)));
        match self.stored.operations.get(uuid).map(|it| it.info.clone()) {
            Some(operation) => {
                self.converting -= converted_by(&operation);
                self.conclude(uuid, &operation, converted);
            }
            None => {
                let outcome = outcome.and_then(|output| Ok((output, converted?)));
                self.finish_request(&Uuid { value: uuid.to_vec() }, outcome);
            }
        }
        if frees_capacity {
            self.start_round();
        }
    }

    fn created(&self, create: &Create, output: JobOutput) -> Result<v1::Resource, String> {
        let JobOutput::Volume(made) = output else {
            return Err("the plugin did not return a volume".to_owned());
        };
        let id = made.volume.id.as_str();
        let is_new = matches!(create.volume, VolumeSpec::New { .. });
        if is_new && self.stored.total.iter().any(|other| volume_id(other) == Some(id)) {
            return Err(format!(
                "the plugin returned ID '{id}' for a new volume, but that ID is already in use"
            ));
        }
        Ok(create.created(&made.volume, &made.root))
    }

    fn conclude(
        &mut self,
        uuid: &[u8],
        operation: &Operation,
        converted: Result<Option<v1::Resource>, String>,
    ) {
        let apply = |made: Option<v1::Resource>| {
            let total = after(&self.stored.total, operation, made.as_ref());
            Ok((total.map_err(|error| error.to_string())?, made))
        };
        match converted.and_then(apply) {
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

/// Returns the valid resources, without their allocations.
fn parse(resources: Vec<v1::Resource>) -> Vec<Resource> {
    resources.into_iter().filter_map(|it| Some(Resource::from_proto(it).ok()?.unallocated())).collect()
}

/// Returns all disks that an operation mentions.
pub(super) fn disks_of(operation: &Operation) -> Vec<Resource> {
    let mut disks = Vec::new();
    operation.clone().visit_resources(&mut |disk| disks.push(disk.clone()));
    parse(disks)
}

/// Returns the disk that an operation converts, if any.
fn converted_by(operation: &Operation) -> Resources {
    parse(consumed(operation).into_iter().cloned().collect()).into_iter().collect()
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
