//! Operators' calls, which create, grow, snapshot and destroy volumes without a framework.
//!
//! A call holds the disks that it changes, so they are not offered until it completes. It is journaled before
//! it reaches the plugin and resumed after a restart, like an operation.

use mesos_api::csi::v1::volume_capability::AccessType;
use mesos_api::ext::v1::storage_call::{CreateSnapshot, CreateVolume, GrowVolume, Type};
use mesos_api::ext::v1::storage_provider_extension::Request;
use mesos_api::ext::v1::{StorageCall, StorageResponse, VolumeSnapshot};
use mesos_api::v1::resource::disk_info::Persistence;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource::{ReservationInfo, reservation_info};
use mesos_api::v1::value::Scalar as ScalarProto;
use mesos_api::v1::{self, Label, Labels, Uuid, Volume, volume};
use mesos_resources::{Resource, ResourceError, Resources, Scalar};
use stout::Bytes;

use super::RequestError::{self, Conflict, Failed, Invalid, NotFound, Unavailable};
use super::work::Work;
use super::{Effect, Job, JobOutput, Model, Phase};
use crate::conversion::{Plan, VolumeSpec, plan_create};
use crate::disks::{VOLUMES_MAX, bytes, check_name, describe, megabytes, profile, size, volume_id};

/// The length limit for the name of a volume or snapshot.
const NAME_BYTES_MAX: usize = 128;

/// The limit on calls that have not completed.
const PENDING_MAX: usize = 1000;

/// The smallest volume that an operator can create.
const SIZE_MIN: u64 = 1 << 20;

impl Model {
    pub(super) fn accept_request(&mut self, uuid: Uuid, call: StorageCall, principal: Option<String>) {
        match self.check_request(call) {
            Err(error) => self.outbox.push(Effect::Respond(uuid, Err(error))),
            Ok((call, held)) => {
                self.needs_state_update |= !held.is_empty();
                let request = Request { uuid, call, principal, held };
                self.queue.push_back(Work::request(&request));
                self.stored.extension.requests.push(request);
                self.outbox.request_snapshot();
            }
        }
    }

    /// Validates a call. Returns it with only the field of its type, and the disks to hold.
    fn check_request(&self, call: StorageCall) -> Result<(StorageCall, Vec<v1::Resource>), RequestError> {
        if self.phase != Phase::Ready {
            return Err(Unavailable("the storage provider is starting".to_owned()));
        }
        if self.stored.extension.requests.len() >= PENDING_MAX {
            return Err(Unavailable(format!("the storage provider has {PENDING_MAX} calls in progress")));
        }
        let missing = |field: &str| Invalid(format!("'{field}' is required"));
        let mut own = StorageCall { r#type: call.r#type, ..StorageCall::default() };
        let held = match call.r#type() {
            Type::CreateVolume => {
                let create =
                    own.create_volume.insert(call.create_volume.ok_or_else(|| missing("create_volume"))?);
                vec![self.check_create(create)?]
            }
            Type::GrowVolume => self.check_grow(
                own.grow_volume.insert(call.grow_volume.ok_or_else(|| missing("grow_volume"))?),
            )?,
            Type::DestroyVolume => {
                let destroy = call.destroy_volume.ok_or_else(|| missing("destroy_volume"))?;
                vec![self.whole_volume(&own.destroy_volume.insert(destroy).volume_id)?.to_proto()]
            }
            Type::CreateSnapshot => {
                let create = call.create_snapshot.ok_or_else(|| missing("create_snapshot"))?;
                self.check_snapshot(own.create_snapshot.insert(create))?;
                Vec::new()
            }
            Type::DestroySnapshot => {
                let destroy = call.destroy_snapshot.ok_or_else(|| missing("destroy_snapshot"))?;
                self.idle_snapshot(&own.destroy_snapshot.insert(destroy).name)?;
                Vec::new()
            }
            other => return Err(Invalid(format!("{} is not a call to a provider", other.as_str_name()))),
        };
        Ok((own, held))
    }

    fn calls(&self) -> impl Iterator<Item = &StorageCall> {
        self.stored.extension.requests.iter().map(|request| &request.call)
    }

    fn check_create(&self, create: &CreateVolume) -> Result<v1::Resource, RequestError> {
        let name = create.name.as_str();
        check_name("create_volume.name", name, NAME_BYTES_MAX).map_err(Invalid)?;
        if create.bytes < SIZE_MIN {
            return Err(Invalid(format!("'create_volume.bytes' must be at least {SIZE_MIN} (1MB)")));
        }
        if !self.profiles.contains_key(&create.profile) {
            let known: Vec<_> = self.profiles.keys().map(String::as_str).collect();
            let (profile, known) = (&create.profile, known.join(", "));
            return Err(Invalid(format!(
                "'create_volume.profile' is '{profile}', but the profiles are: {known}"
            )));
        }
        let size = megabytes_at_least(create.bytes);
        let example = Self::assign(self.owner.pool(&create.profile, megabytes(SIZE_MIN)), create, None);
        example.map_err(|error| Invalid(format!("'create_volume.role' is invalid: {error}")))?;
        if self.projected_total().iter().any(|disk| disk.volume_name() == Some(name))
            || self.calls().filter_map(|call| call.create_volume.as_ref()).any(|other| other.name == name)
        {
            return Err(Conflict(format!("volume '{name}' already exists")));
        }
        if let Some(snapshot) = &create.snapshot {
            let needed = self.snapshot(snapshot)?.source.as_ref().map_or(0, |source| source.bytes());
            if create.bytes < needed {
                let needed = Bytes(needed);
                return Err(Invalid(format!("'create_volume.bytes' is less than the snapshot's {needed}")));
            }
        }
        self.check_volume_limit().map_err(Conflict)?;
        self.take_capacity(&create.profile, size)
    }

    fn check_grow(&self, grow: &GrowVolume) -> Result<Vec<v1::Resource>, RequestError> {
        let disk = self.whole_volume(&grow.volume_id)?;
        let (current, wanted) = (disk.scalar().unwrap_or_default(), megabytes_at_least(grow.bytes));
        if disk.disk_source() == Some(SourceType::Raw) {
            return Err(Conflict(format!(
                "volume '{}' is a RAW disk, whose access type is unknown",
                grow.volume_id
            )));
        }
        if wanted <= current || wanted >= Scalar::MAX {
            let current = Bytes(size(disk));
            return Err(Invalid(format!(
                "'grow_volume.bytes' must be a size greater than the current {current}"
            )));
        }
        let addition = profile(disk).map(|name| self.take_capacity(name, wanted - current)).transpose()?;
        Ok([disk.to_proto()].into_iter().chain(addition).collect())
    }

    fn check_snapshot(&self, create: &CreateSnapshot) -> Result<(), RequestError> {
        let name = create.name.as_str();
        check_name("create_snapshot.name", name, NAME_BYTES_MAX).map_err(Invalid)?;
        self.disk(&create.volume_id)?;
        let mut pending = self.calls().filter_map(|call| call.create_snapshot.as_ref());
        if self.snapshot(name).is_ok() || pending.any(|other| other.name == name) {
            return Err(Conflict(format!("snapshot '{name}' already exists")));
        }
        match self.stored.extension.snapshots.len() < VOLUMES_MAX {
            true => Ok(()),
            false => Err(Conflict(format!("the provider has reached its limit of {VOLUMES_MAX} snapshots"))),
        }
    }

    /// Returns a part of a profile's pool, if that much is neither reserved nor needed by pending work.
    fn take_capacity(&self, name: &str, size: Scalar) -> Result<v1::Resource, RequestError> {
        let free = self.owner.unreserved_capacity(&(self.projected_total() - &self.pinned()), name);
        let free = free.min(self.owner.unreserved_capacity(&self.stored.total, name));
        if size > free {
            let (size, free) = (Bytes(bytes(size)), Bytes(bytes(free) >> 20 << 20));
            return Err(Conflict(format!(
                "{size} is needed, but profile '{name}' has only {free} available"
            )));
        }
        Ok(self.owner.pool(name, size))
    }

    fn disk(&self, id: &str) -> Result<&Resource, RequestError> {
        let found = self.stored.total.iter().find(|disk| volume_id(disk) == Some(id));
        found.ok_or_else(|| NotFound(format!("volume '{id}' not found")))
    }

    /// Returns the disk of a volume that is not divided and has no work in progress.
    fn whole_volume(&self, id: &str) -> Result<&Resource, RequestError> {
        let disk = self.disk(id)?;
        if disk.disk_source() == Some(SourceType::Path) {
            return Err(Conflict(format!("volume '{id}' is a PATH disk, which several tasks can share")));
        }
        match self.scopes().any(|scope| scope.volumes.contains(id)) {
            true => Err(Conflict(format!("another operation on volume '{id}' is in progress"))),
            false => Ok(disk),
        }
    }

    fn snapshot(&self, name: &str) -> Result<&VolumeSnapshot, RequestError> {
        let found = self.stored.extension.snapshots.iter().find(|snapshot| snapshot.name == name);
        found.ok_or_else(|| NotFound(format!("snapshot '{name}' not found")))
    }

    fn idle_snapshot(&self, name: &str) -> Result<&VolumeSnapshot, RequestError> {
        let uses_it = |call: &StorageCall| {
            call.create_volume.as_ref().is_some_and(|create| create.snapshot.as_deref() == Some(name))
                || call.destroy_snapshot.as_ref().is_some_and(|destroy| destroy.name == name)
        };
        match self.calls().any(uses_it) {
            true => Err(Conflict(format!("another operation on snapshot '{name}' is in progress"))),
            false => self.snapshot(name),
        }
    }

    /// Reserves a new disk for the call's role and gives it the call's name.
    fn assign(
        mut disk: v1::Resource,
        create: &CreateVolume,
        principal: Option<String>,
    ) -> Result<Resource, ResourceError> {
        let info = disk.disk.get_or_insert_default();
        let is_block = info.source.as_ref().is_some_and(|source| source.r#type() == SourceType::Block);
        if !is_block {
            info.persistence = Some(Persistence { id: create.name.clone(), principal: principal.clone() });
            let (mode, container_path) = (volume::Mode::Rw.into(), create.name.clone());
            info.volume = Some(Volume { mode, container_path, ..Volume::default() });
        }
        if disk.reservations.last().is_none_or(|last| last.role() != create.role) {
            let label =
                Label { key: Resource::VOLUME_NAME_LABEL.to_owned(), value: Some(create.name.clone()) };
            disk.reservations.push(ReservationInfo {
                r#type: Some(reservation_info::Type::Dynamic.into()),
                role: Some(create.role.clone()),
                principal,
                labels: is_block.then(|| Labels { labels: vec![label] }),
            });
        }
        Resource::from_proto(disk)
    }

    pub(super) fn job_for_request(&self, uuid: &Uuid) -> Result<Job, String> {
        let request = self.stored.extension.requests.iter().find(|request| request.uuid == *uuid);
        let Request { call, held, .. } = request.ok_or("the call is unknown")?;
        let snapshot_id =
            |name: &String| self.snapshot(name).map(|it| it.id.clone()).map_err(|it| it.to_string());
        match (call, held.first()) {
            (StorageCall { create_volume: Some(create), .. }, Some(pool)) => {
                let access =
                    self.profiles.get(&create.profile).and_then(|it| it.capability.access_type.as_ref());
                let is_block = matches!(access, Some(AccessType::Block(_)));
                let target = if is_block { SourceType::Block } else { SourceType::Mount };
                let Plan::Create(mut plan) = plan_create(pool, target, None, &self.profiles)? else {
                    return Err("the call creates no volume".to_owned());
                };
                if let VolumeSpec::New { snapshot, .. } = &mut plan.volume {
                    *snapshot = create.snapshot.as_ref().map(snapshot_id).transpose()?;
                }
                Ok(Job::Create(plan))
            }
            (StorageCall { grow_volume: Some(grow), .. }, _) => {
                Ok(Job::Expand(grow.volume_id.clone(), grow.bytes))
            }
            (StorageCall { destroy_volume: Some(destroy), .. }, _) => {
                Ok(Job::Delete(destroy.volume_id.clone()))
            }
            (StorageCall { create_snapshot: Some(create), .. }, _) => {
                self.disk(&create.volume_id).map_err(|error| error.to_string())?;
                Ok(Job::CreateSnapshot(create.volume_id.clone()))
            }
            (StorageCall { destroy_snapshot: Some(destroy), .. }, _) => {
                snapshot_id(&destroy.name).map(Job::DeleteSnapshot)
            }
            _ => Err("the call has no arguments".to_owned()),
        }
    }

    /// Completes a call with its job's output and, if it created one, the new disk.
    pub(super) fn finish_request(
        &mut self,
        uuid: &Uuid,
        outcome: Result<(JobOutput, Option<v1::Resource>), String>,
    ) {
        let requests = &mut self.stored.extension.requests;
        let Some(request) = requests.extract_if(.., |request| request.uuid == *uuid).next() else { return };
        self.needs_state_update |= !request.held.is_empty();
        self.outbox.request_snapshot();
        let response = outcome.and_then(|(output, made)| {
            self.apply_request(request, output, made).map_err(|error| error.to_string())
        });
        self.outbox.push(Effect::Respond(uuid.clone(), response.map(Box::new).map_err(Failed)));
    }

    fn apply_request(
        &mut self,
        Request { call, held, principal, .. }: Request,
        output: JobOutput,
        made: Option<v1::Resource>,
    ) -> Result<StorageResponse, ResourceError> {
        let parse = Resource::from_proto;
        let mut response = StorageResponse::default();
        if matches!(output, JobOutput::Discarded) {
            return Ok(response);
        }
        let mut result = None;
        if let Some((create, made)) = call.create_volume.zip(made) {
            response.volume = Some(describe(result.insert(Self::assign(made, &create, principal)?)));
        } else if let Some((grow, disk)) = call.grow_volume.zip(held.first()) {
            let scalar = Some(ScalarProto { value: megabytes_at_least(grow.bytes).as_f64() });
            response.volume = Some(describe(result.insert(parse(v1::Resource { scalar, ..disk.clone() })?)));
        } else if let Some((_, disk)) = call.destroy_volume.zip(held.first()) {
            let disk = parse(disk.clone())?;
            let pool = profile(&disk).map(|name| self.owner.pool(name, disk.scalar().unwrap_or_default()));
            result = pool.map(parse).transpose()?;
        } else if let (Some(create), JobOutput::Snapshot { id, created_secs }) =
            (call.create_snapshot, output)
        {
            let source = self.disk(&create.volume_id).ok().map(describe);
            let snapshot = VolumeSnapshot { name: create.name, id, source, created_secs: Some(created_secs) };
            self.stored.extension.snapshots.push(response.snapshot.insert(snapshot).clone());
        } else if let Some(destroy) = call.destroy_snapshot {
            self.stored.extension.snapshots.retain(|snapshot| snapshot.name != destroy.name);
        }
        self.stored.total -= Resources::from_protos(held)?;
        self.stored.total.extend(result);
        Ok(response)
    }
}

/// Converts bytes to megabytes, rounding up to a thousandth so that a volume is never smaller than requested.
fn megabytes_at_least(wanted: u64) -> Scalar {
    let size = megabytes(wanted);
    if bytes(size) < wanted { size + Scalar::from_thousandths(1) } else { size }
}
