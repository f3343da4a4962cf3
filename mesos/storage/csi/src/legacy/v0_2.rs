//! CSI 0.2, which mostly uses the version 1 wire format with different method paths.
//!
//! Requests that use features of version 1 are rejected before they are sent, because the plugin would
//! silently ignore those fields.

use libprocess_grpc::Status;
use mesos_api::csi::v1::validate_volume_capabilities_response::Confirmed;
use mesos_api::csi::{v0_2, v1};

use super::transcode_all;
use crate::wire::{ResponseFuture, Wire};

/// Defines the calls whose field numbers are the same in both versions.
macro_rules! same {
    ($($method:ident($request:ident) -> $response:ident at $path:literal;)*) => {
        $(pub(crate) fn $method(wire: &Wire, request: v1::$request) -> ResponseFuture<v1::$response> {
            wire.unary($path, request)
        })*
    };
}

/// Defines the calls that were added after this version. They fail without contacting the plugin.
macro_rules! unsupported {
    ($($method:ident($request:ident) -> $response:ident;)*) => {
        $(pub(crate) fn $method(wire: &Wire, _: v1::$request) -> ResponseFuture<v1::$response> {
            let text = format!("CSI {} does not support {}", wire.version, stringify!($method));
            libprocess::Future::ready(Err(libprocess_grpc::Status::unimplemented(text)))
        })*
    };
}
pub(super) use unsupported;

same! {
    get_plugin_info(GetPluginInfoRequest) -> GetPluginInfoResponse at "/csi.v0.Identity/GetPluginInfo";
    probe(ProbeRequest) -> ProbeResponse at "/csi.v0.Identity/Probe";
    delete_volume(DeleteVolumeRequest) -> DeleteVolumeResponse at "/csi.v0.Controller/DeleteVolume";
    controller_publish_volume(ControllerPublishVolumeRequest) -> ControllerPublishVolumeResponse
        at "/csi.v0.Controller/ControllerPublishVolume";
    controller_unpublish_volume(ControllerUnpublishVolumeRequest) -> ControllerUnpublishVolumeResponse
        at "/csi.v0.Controller/ControllerUnpublishVolume";
    list_volumes(ListVolumesRequest) -> ListVolumesResponse at "/csi.v0.Controller/ListVolumes";
    get_capacity(GetCapacityRequest) -> GetCapacityResponse at "/csi.v0.Controller/GetCapacity";
    node_stage_volume(NodeStageVolumeRequest) -> NodeStageVolumeResponse at "/csi.v0.Node/NodeStageVolume";
    node_unstage_volume(NodeUnstageVolumeRequest) -> NodeUnstageVolumeResponse
        at "/csi.v0.Node/NodeUnstageVolume";
    node_publish_volume(NodePublishVolumeRequest) -> NodePublishVolumeResponse
        at "/csi.v0.Node/NodePublishVolume";
    node_unpublish_volume(NodeUnpublishVolumeRequest) -> NodeUnpublishVolumeResponse
        at "/csi.v0.Node/NodeUnpublishVolume";
    node_get_capabilities(NodeGetCapabilitiesRequest) -> NodeGetCapabilitiesResponse
        at "/csi.v0.Node/NodeGetCapabilities";
    node_get_info(NodeGetInfoRequest) -> NodeGetInfoResponse at "/csi.v0.Node/NodeGetId";
}

unsupported! {
    create_snapshot(CreateSnapshotRequest) -> CreateSnapshotResponse;
    delete_snapshot(DeleteSnapshotRequest) -> DeleteSnapshotResponse;
    list_snapshots(ListSnapshotsRequest) -> ListSnapshotsResponse;
    controller_expand_volume(ControllerExpandVolumeRequest) -> ControllerExpandVolumeResponse;
    node_get_volume_stats(NodeGetVolumeStatsRequest) -> NodeGetVolumeStatsResponse;
    node_expand_volume(NodeExpandVolumeRequest) -> NodeExpandVolumeResponse;
}

pub(crate) fn get_plugin_capabilities(
    wire: &Wire,
    _: v1::GetPluginCapabilitiesRequest,
) -> ResponseFuture<v1::GetPluginCapabilitiesResponse> {
    let request = v0_2::GetPluginCapabilitiesRequest::default();
    let sent = wire.unary("/csi.v0.Identity/GetPluginCapabilities", request);
    sent.then(|response| {
        let response: v0_2::GetPluginCapabilitiesResponse = response?;
        Ok(v1::GetPluginCapabilitiesResponse { capabilities: transcode_all(&response.capabilities) })
    })
}

pub(crate) fn create_volume(
    wire: &Wire,
    request: v1::CreateVolumeRequest,
) -> ResponseFuture<v1::CreateVolumeResponse> {
    match check_supported(&request) {
        Ok(()) => wire.unary("/csi.v0.Controller/CreateVolume", request),
        Err(status) => libprocess::Future::ready(Err(status)),
    }
}

/// Rejects a request with a content source or accessibility requirements, which older plugins do not support.
pub(super) fn check_supported(request: &v1::CreateVolumeRequest) -> Result<(), Status> {
    if request.volume_content_source.is_some() {
        return Err(Status::unimplemented(
            "creating a volume from a snapshot or another volume requires CSI 1.0 or later",
        ));
    }
    if request.accessibility_requirements.is_some() {
        return Err(Status::unimplemented("volume accessibility requirements need CSI 1.0 or later"));
    }
    Ok(())
}

pub(crate) fn validate_volume_capabilities(
    wire: &Wire,
    request: v1::ValidateVolumeCapabilitiesRequest,
) -> ResponseFuture<v1::ValidateVolumeCapabilitiesResponse> {
    let old = v0_2::ValidateVolumeCapabilitiesRequest {
        volume_id: request.volume_id.clone(),
        volume_capabilities: transcode_all(&request.volume_capabilities),
        volume_attributes: request.volume_context.clone(),
    };
    let sent = wire.unary("/csi.v0.Controller/ValidateVolumeCapabilities", old);
    sent.then(|response| {
        let response: v0_2::ValidateVolumeCapabilitiesResponse = response?;
        Ok(confirmed(response.supported, response.message, request))
    })
}

/// Converts the `supported` flag to the version 1 `confirmed` field.
pub(super) fn confirmed(
    supported: bool,
    message: String,
    request: v1::ValidateVolumeCapabilitiesRequest,
) -> v1::ValidateVolumeCapabilitiesResponse {
    let confirmed = supported.then_some(Confirmed {
        volume_context: request.volume_context,
        volume_capabilities: request.volume_capabilities,
        parameters: request.parameters,
    });
    v1::ValidateVolumeCapabilitiesResponse { confirmed, message }
}

/// The response's `capabilities` field has a different number than in version 1.
pub(crate) fn controller_get_capabilities(
    wire: &Wire,
    _: v1::ControllerGetCapabilitiesRequest,
) -> ResponseFuture<v1::ControllerGetCapabilitiesResponse> {
    let request = v0_2::ControllerGetCapabilitiesRequest::default();
    let sent = wire.unary("/csi.v0.Controller/ControllerGetCapabilities", request);
    sent.then(|response| {
        let response: v0_2::ControllerGetCapabilitiesResponse = response?;
        Ok(v1::ControllerGetCapabilitiesResponse { capabilities: transcode_all(&response.capabilities) })
    })
}
