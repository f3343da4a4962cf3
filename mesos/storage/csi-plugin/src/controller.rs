//! The CSI Controller service. In this plugin it runs on the same node as the volumes.

use std::time::{SystemTime, UNIX_EPOCH};

use libprocess_grpc::Status;
use mesos_api::csi::v1::controller_service_capability::rpc::Type as Rpc;
use mesos_api::csi::v1::controller_service_capability::{self, Type};
use mesos_api::csi::v1::list_volumes_response::{Entry, VolumeStatus};
use mesos_api::csi::v1::validate_volume_capabilities_response::Confirmed;
use mesos_api::csi::v1::{
    ControllerExpandVolumeRequest, ControllerExpandVolumeResponse, ControllerGetCapabilitiesRequest,
    ControllerGetCapabilitiesResponse, ControllerPublishVolumeRequest, ControllerPublishVolumeResponse,
    ControllerServiceCapability, ControllerUnpublishVolumeRequest, ControllerUnpublishVolumeResponse,
    CreateSnapshotRequest, CreateSnapshotResponse, CreateVolumeRequest, CreateVolumeResponse,
    DeleteSnapshotRequest, DeleteSnapshotResponse, DeleteVolumeRequest, DeleteVolumeResponse,
    GetCapacityRequest, GetCapacityResponse, ListSnapshotsRequest, ListSnapshotsResponse, ListVolumesRequest,
    ListVolumesResponse, TopologyRequirement, ValidateVolumeCapabilitiesRequest,
    ValidateVolumeCapabilitiesResponse, list_snapshots_response,
};
use mesos_csi::service::Controller;
use uuid::Uuid;

use crate::catalog::{VolumeRequest, backing, backing_for, page};
use crate::options::{Backing, PublishBy};
use crate::plugin::Local;
use crate::record::{Attached, Capability, Snapshot, Source, Volume};
use crate::request::{self, Range};
use crate::store::Kind;

/// The optional controller capabilities that this plugin supports.
const CAPABILITIES: [Rpc; 11] = [
    Rpc::CreateDeleteVolume,
    Rpc::PublishUnpublishVolume,
    Rpc::ListVolumes,
    Rpc::GetCapacity,
    Rpc::CreateDeleteSnapshot,
    Rpc::ListSnapshots,
    Rpc::CloneVolume,
    Rpc::PublishReadonly,
    Rpc::ExpandVolume,
    Rpc::ListVolumesPublishedNodes,
    Rpc::SingleNodeMultiWriter,
];

#[mesos_csi::async_trait]
impl Controller for Local {
    async fn controller_get_capabilities(
        &self,
        _: ControllerGetCapabilitiesRequest,
    ) -> Result<ControllerGetCapabilitiesResponse, Status> {
        let capability = |kind: Rpc| ControllerServiceCapability {
            r#type: Some(Type::Rpc(controller_service_capability::Rpc { r#type: kind.into() })),
        };
        Ok(ControllerGetCapabilitiesResponse { capabilities: CAPABILITIES.map(capability).to_vec() })
    }

    async fn create_volume(&self, request: CreateVolumeRequest) -> Result<CreateVolumeResponse, Status> {
        let reachable = self.is_reachable(request.accessibility_requirements.as_ref());
        let wanted = VolumeRequest::read(request)?;
        if !reachable {
            let text = "'accessibility_requirements' excludes this node, the only one on which the plugin can \
                 create volumes";
            return Err(Status::resource_exhausted(text));
        }
        self.work(move |local, catalog, store| {
            if let Some(volume) = catalog.existing(&wanted)? {
                return Ok(CreateVolumeResponse { volume: Some(volume.write(local.topology())) });
            }
            let available = local.max_volume_size(catalog)?;
            let volume = catalog.plan(wanted, local.options.backing, available)?;
            local.check_backing(volume.backing)?;
            let source = volume.source.as_ref().and_then(|source| match source {
                Source::Snapshot(id) => {
                    catalog.snapshots.get(id).map(|it| Ok(store.original_of_snapshot(it)))
                }
                Source::Volume(id) => catalog.volumes.get(id).map(|it| store.original(it)),
            });
            store.create_volume(&volume, source.transpose()?)?;
            let response = volume.write(local.topology());
            catalog.volumes.insert(volume.id.clone(), volume);
            Ok(CreateVolumeResponse { volume: Some(response) })
        })
        .await
    }

    async fn delete_volume(&self, request: DeleteVolumeRequest) -> Result<DeleteVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        self.work(move |_, catalog, store| {
            // A damaged volume may be in use.
            catalog.check(Kind::Volumes, &request.volume_id)?;
            let Some(volume) = catalog.volumes.get(&request.volume_id) else {
                return Ok(DeleteVolumeResponse {});
            };
            if volume.is_in_use() {
                return Err(Status::failed_precondition(format!("volume '{}' is in use", volume.id)));
            }
            store.remove(Kind::Volumes, &volume.id)?;
            catalog.volumes.remove(&request.volume_id);
            Ok(DeleteVolumeResponse {})
        })
        .await
    }

    async fn controller_publish_volume(
        &self,
        request: ControllerPublishVolumeRequest,
    ) -> Result<ControllerPublishVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::required("node_id", &request.node_id)?;
        let wanted = Attached {
            usage: request::usage(request.volume_capability.as_ref())?,
            readonly: request.readonly,
        };
        self.work(move |local, catalog, store| {
            let volume = catalog.volume(&request.volume_id)?;
            if request.node_id != local.options.node_id {
                return Err(Status::not_found(format!("node '{}' not found", request.node_id)));
            }
            wanted.usage.fits(volume.backing).map_err(Status::invalid_argument)?;
            match &volume.attached {
                Some(attached) if *attached == wanted => {}
                Some(_) => {
                    let text = format!(
                        "volume '{}' is already published to this node with a different capability or \
                         read-only flag",
                        volume.id
                    );
                    return Err(Status::already_exists(text));
                }
                None => change(volume, store, |volume| volume.attached = Some(wanted))?,
            }
            Ok(ControllerPublishVolumeResponse::default())
        })
        .await
    }

    async fn controller_unpublish_volume(
        &self,
        request: ControllerUnpublishVolumeRequest,
    ) -> Result<ControllerUnpublishVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        self.work(move |local, catalog, store| {
            catalog.check(Kind::Volumes, &request.volume_id)?;
            // An empty node ID means all nodes. Volumes are never published to other nodes.
            let is_here = request.node_id.is_empty() || request.node_id == local.options.node_id;
            if let Some(volume) = catalog.volumes.get_mut(&request.volume_id).filter(|_| is_here) {
                if volume.staged.is_some() || !volume.published.is_empty() {
                    let text = format!("volume '{}' is still staged or published on the node", volume.id);
                    return Err(Status::failed_precondition(text));
                }
                change(volume, store, |volume| volume.attached = None)?;
            }
            Ok(ControllerUnpublishVolumeResponse {})
        })
        .await
    }

    async fn validate_volume_capabilities(
        &self,
        request: ValidateVolumeCapabilitiesRequest,
    ) -> Result<ValidateVolumeCapabilitiesResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        if request.volume_capabilities.is_empty() {
            return Err(Status::invalid_argument("'volume_capabilities' is required"));
        }
        self.work(move |local, catalog, _| {
            let volume = catalog.volume(&request.volume_id)?;
            let context = volume.write(local.topology()).volume_context;
            let mismatch = request.volume_capabilities.iter().find_map(|capability| {
                let usage = Capability::read(capability).map_err(|status| status.message().to_owned());
                usage.and_then(|usage| usage.fits(volume.backing)).err()
            });
            let mismatch = mismatch.or_else(|| {
                let other = !request.volume_context.is_empty() && request.volume_context != context;
                other.then(|| "'volume_context' does not match the volume".to_owned())
            });
            let mismatch = mismatch.or_else(|| {
                let other = !request.parameters.is_empty() && request.parameters != volume.parameters;
                other.then(|| "'parameters' does not match the volume".to_owned())
            });
            let confirmed = mismatch.is_none().then_some(Confirmed {
                volume_context: request.volume_context,
                volume_capabilities: request.volume_capabilities,
                parameters: request.parameters,
            });
            Ok(ValidateVolumeCapabilitiesResponse { confirmed, message: mismatch.unwrap_or_default() })
        })
        .await
    }

    async fn list_volumes(&self, request: ListVolumesRequest) -> Result<ListVolumesResponse, Status> {
        self.work(move |local, catalog, _| {
            let (max, token, last) = (request.max_entries, &request.starting_token, catalog.serial);
            let entry = |volume, is_attached: bool| {
                let published_node_ids = Vec::from_iter(is_attached.then(|| local.options.node_id.clone()));
                let status = VolumeStatus { published_node_ids, volume_condition: None };
                Entry { volume: Some(volume), status: Some(status) }
            };
            let intact = catalog.volumes.values();
            let intact =
                intact.map(|it| (it.serial, entry(it.write(local.topology()), it.attached.is_some())));
            let damaged = catalog.damaged.iter().filter(|((kind, _), _)| *kind == Kind::Volumes);
            let damaged = damaged.map(|(_, it)| (it.serial, entry(it.write(local.topology()), false)));
            let (volumes, next_token) = page(intact.chain(damaged), |(serial, _)| *serial, last, max, token)?;
            Ok(ListVolumesResponse { entries: volumes.into_iter().map(|(_, it)| it).collect(), next_token })
        })
        .await
    }

    async fn get_capacity(&self, request: GetCapacityRequest) -> Result<GetCapacityResponse, Status> {
        let asked = backing(&request.parameters)?;
        let elsewhere = request.accessible_topology.is_some_and(|asked| !self.is_here(&asked));
        self.work(move |local, catalog, _| {
            // Report zero capacity for volumes that cannot be created.
            let usages: Result<Vec<Capability>, _> =
                request.volume_capabilities.iter().map(Capability::read).collect();
            let kind = usages.and_then(|usages| backing_for(&usages, asked, local.options.backing));
            let can_be_made = kind.and_then(|backing| local.check_backing(backing)).is_ok();
            let available_capacity = if elsewhere || !can_be_made { 0 } else { local.available(catalog)? };
            let maximum_volume_size = Some(available_capacity);
            Ok(GetCapacityResponse { available_capacity, maximum_volume_size, minimum_volume_size: None })
        })
        .await
    }

    async fn create_snapshot(
        &self,
        request: CreateSnapshotRequest,
    ) -> Result<CreateSnapshotResponse, Status> {
        request::required("name", &request.name)?;
        request::required("source_volume_id", &request.source_volume_id)?;
        if let Some(key) = request.parameters.keys().next() {
            return Err(Status::invalid_argument(format!(
                "unknown key '{key}' in 'parameters': snapshots take no parameters"
            )));
        }
        self.work(move |local, catalog, store| {
            if let Some(snapshot) = catalog.snapshots.values().find(|it| it.name == request.name) {
                if snapshot.volume == request.source_volume_id {
                    return Ok(CreateSnapshotResponse { snapshot: Some(snapshot.write()) });
                }
                let text =
                    format!("snapshot '{}' already exists with a different source volume", request.name);
                return Err(Status::already_exists(text));
            }
            let available = local.max_volume_size(catalog)?;
            let serial = catalog.next_serial();
            let volume = catalog.volume(&request.source_volume_id)?;
            if volume.capacity > available {
                let text = format!(
                    "insufficient capacity for the snapshot: {} bytes required, {available} available",
                    volume.capacity
                );
                return Err(Status::resource_exhausted(text));
            }
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
            let snapshot = Snapshot {
                id: Uuid::new_v4().to_string(),
                serial,
                name: request.name,
                volume: volume.id.clone(),
                size: volume.capacity,
                backing: volume.backing,
                fs_type: volume.fs_type.clone(),
                created: i64::try_from(now.as_secs()).unwrap_or_default(),
            };
            store.create_snapshot(&snapshot, volume)?;
            let response = snapshot.write();
            catalog.snapshots.insert(snapshot.id.clone(), snapshot);
            Ok(CreateSnapshotResponse { snapshot: Some(response) })
        })
        .await
    }

    async fn delete_snapshot(
        &self,
        request: DeleteSnapshotRequest,
    ) -> Result<DeleteSnapshotResponse, Status> {
        request::required("snapshot_id", &request.snapshot_id)?;
        self.work(move |_, catalog, store| {
            let id = request.snapshot_id;
            if catalog.snapshots.contains_key(&id) || catalog.check(Kind::Snapshots, &id).is_err() {
                store.remove(Kind::Snapshots, &id)?;
                catalog.snapshots.remove(&id);
                catalog.damaged.remove(&(Kind::Snapshots, id));
            }
            Ok(DeleteSnapshotResponse {})
        })
        .await
    }

    async fn list_snapshots(&self, request: ListSnapshotsRequest) -> Result<ListSnapshotsResponse, Status> {
        self.work(move |_, catalog, _| {
            let (max, token, last) = (request.max_entries, &request.starting_token, catalog.serial);
            catalog.check(Kind::Snapshots, &request.snapshot_id)?;
            let is = |asked: &str, it: &str| asked.is_empty() || asked == it;
            let asked = catalog.snapshots.values().filter(|snapshot| {
                is(&request.snapshot_id, &snapshot.id) && is(&request.source_volume_id, &snapshot.volume)
            });
            let (snapshots, next_token) = page(asked, |it: &&Snapshot| it.serial, last, max, token)?;
            let entry = |it: &Snapshot| list_snapshots_response::Entry { snapshot: Some(it.write()) };
            Ok(ListSnapshotsResponse { entries: snapshots.into_iter().map(entry).collect(), next_token })
        })
        .await
    }

    async fn controller_expand_volume(
        &self,
        request: ControllerExpandVolumeRequest,
    ) -> Result<ControllerExpandVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        if request.capacity_range.is_none() {
            return Err(Status::invalid_argument("'capacity_range' is required"));
        }
        let range = Range::read(request.capacity_range.as_ref())?;
        let usage = request.volume_capability.as_ref().map(Capability::read).transpose()?;
        self.work(move |local, catalog, store| {
            let available = local.max_volume_size(catalog)?;
            let volume = catalog.volume(&request.volume_id)?;
            let fits = usage.map_or(Ok(()), |usage| usage.fits(volume.backing));
            fits.map_err(Status::invalid_argument)?;
            if volume.capacity > range.limit {
                let text = format!("the volume is already {} bytes and cannot shrink", volume.capacity);
                return Err(Status::out_of_range(text));
            }
            if range.required > volume.capacity {
                if range.required - volume.capacity > available {
                    return Err(Status::out_of_range(format!(
                        "insufficient capacity: the volume can grow by at most {available} bytes"
                    )));
                }
                change(volume, store, |volume| volume.capacity = range.required)?;
            }
            if volume.backing == Backing::Image {
                // Always resize, in case an earlier attempt was interrupted after it updated the record.
                store.set_size(volume)?;
            }
            Ok(ControllerExpandVolumeResponse {
                capacity_bytes: volume.capacity,
                node_expansion_required: volume.backing == Backing::Image,
            })
        })
        .await
    }
}

/// Updates a volume's record, on disk first and then in memory.
pub(crate) fn change(
    volume: &mut Volume,
    store: &crate::store::Store,
    f: impl FnOnce(&mut Volume),
) -> Result<(), Status> {
    let mut changed = volume.clone();
    f(&mut changed);
    if changed != *volume {
        store.save(&changed)?;
        *volume = changed;
    }
    Ok(())
}

impl Local {
    /// Returns whether volumes on this node satisfy the topology requirement.
    fn is_reachable(&self, requirement: Option<&TopologyRequirement>) -> bool {
        requirement.is_none_or(|it| it.requisite.is_empty() || it.requisite.iter().any(|it| self.is_here(it)))
    }

    /// Returns whether this node matches the topology.
    fn is_here(&self, topology: &mesos_api::csi::v1::Topology) -> bool {
        let own = self.topology();
        topology.segments.iter().all(|(key, value)| own.segments.get(key) == Some(value))
    }

    fn check_backing(&self, backing: Backing) -> Result<(), Status> {
        match (backing, self.options.publish_by) {
            (Backing::Image, PublishBy::Link) => Err(Status::invalid_argument(
                "image volumes require mounting, but this plugin publishes by symbolic link",
            )),
            _ => Ok(()),
        }
    }
}
