//! CSI 0.1, the version that Mesos 1.5 used. Every request starts with a version field, so its other field
//! numbers are one higher than in later versions.

use libprocess::Future;
use mesos_api::csi::{v0_1, v1};

use super::v0_2::{check_supported, confirmed, unsupported};
// CSI 0.2 lacks these calls too.
pub(crate) use super::v0_2::{
    controller_expand_volume, create_snapshot, delete_snapshot, list_snapshots, node_expand_volume,
    node_get_volume_stats,
};
use super::{transcode, transcode_all};
use crate::wire::{ResponseFuture, Service, Wire};

/// The version sent in every request.
const VERSION: Option<v0_1::Version> = Some(v0_1::Version { major: 0, minor: 1, patch: 0 });

/// Returns whether the plugin's supported versions include 0.1.
pub(crate) fn is_supported(response: &v0_1::GetSupportedVersionsResponse) -> bool {
    response.supported_versions.iter().any(|version| (version.major, version.minor) == (0, 1))
}

unsupported! {
    node_stage_volume(NodeStageVolumeRequest) -> NodeStageVolumeResponse;
    node_unstage_volume(NodeUnstageVolumeRequest) -> NodeUnstageVolumeResponse;
}

pub(crate) fn get_plugin_info(
    wire: &Wire,
    _: v1::GetPluginInfoRequest,
) -> ResponseFuture<v1::GetPluginInfoResponse> {
    wire.unary("/csi.Identity/GetPluginInfo", v0_1::GetPluginInfoRequest { version: VERSION })
}

/// CSI 0.1 has no such call, so the plugin is assumed to provide the controller service.
pub(crate) fn get_plugin_capabilities(
    _: &Wire,
    _: v1::GetPluginCapabilitiesRequest,
) -> ResponseFuture<v1::GetPluginCapabilitiesResponse> {
    use v1::plugin_capability::{Service, Type, service};
    let service = Service { r#type: service::Type::ControllerService.into() };
    let capabilities = vec![v1::PluginCapability { r#type: Some(Type::Service(service)) }];
    Future::ready(Ok(v1::GetPluginCapabilitiesResponse { capabilities }))
}

pub(crate) fn probe(wire: &Wire, _: v1::ProbeRequest) -> ResponseFuture<v1::ProbeResponse> {
    match wire.service {
        Service::Controller => {
            wire.unary("/csi.Controller/ControllerProbe", v0_1::ControllerProbeRequest { version: VERSION })
        }
        Service::Node => wire.unary("/csi.Node/NodeProbe", v0_1::NodeProbeRequest { version: VERSION }),
    }
}

pub(crate) fn create_volume(
    wire: &Wire,
    request: v1::CreateVolumeRequest,
) -> ResponseFuture<v1::CreateVolumeResponse> {
    if let Err(status) = check_supported(&request) {
        return Future::ready(Err(status));
    }
    let old = v0_1::CreateVolumeRequest {
        version: VERSION,
        name: request.name,
        capacity_range: request.capacity_range.as_ref().map(transcode),
        volume_capabilities: transcode_all(&request.volume_capabilities),
        parameters: request.parameters,
        user_credentials: request.secrets,
    };
    // The response has the same field numbers as in version 1.
    wire.unary("/csi.Controller/CreateVolume", old)
}

pub(crate) fn delete_volume(
    wire: &Wire,
    request: v1::DeleteVolumeRequest,
) -> ResponseFuture<v1::DeleteVolumeResponse> {
    let (volume_id, user_credentials) = (request.volume_id, request.secrets);
    let old = v0_1::DeleteVolumeRequest { version: VERSION, volume_id, user_credentials };
    wire.unary("/csi.Controller/DeleteVolume", old)
}

pub(crate) fn controller_publish_volume(
    wire: &Wire,
    request: v1::ControllerPublishVolumeRequest,
) -> ResponseFuture<v1::ControllerPublishVolumeResponse> {
    let old = v0_1::ControllerPublishVolumeRequest {
        version: VERSION,
        volume_id: request.volume_id,
        node_id: request.node_id,
        volume_capability: request.volume_capability.as_ref().map(transcode),
        readonly: request.readonly,
        user_credentials: request.secrets,
        volume_attributes: request.volume_context,
    };
    wire.unary("/csi.Controller/ControllerPublishVolume", old)
}

pub(crate) fn controller_unpublish_volume(
    wire: &Wire,
    request: v1::ControllerUnpublishVolumeRequest,
) -> ResponseFuture<v1::ControllerUnpublishVolumeResponse> {
    let old = v0_1::ControllerUnpublishVolumeRequest {
        version: VERSION,
        volume_id: request.volume_id,
        node_id: request.node_id,
        user_credentials: request.secrets,
    };
    wire.unary("/csi.Controller/ControllerUnpublishVolume", old)
}

pub(crate) fn validate_volume_capabilities(
    wire: &Wire,
    request: v1::ValidateVolumeCapabilitiesRequest,
) -> ResponseFuture<v1::ValidateVolumeCapabilitiesResponse> {
    let old = v0_1::ValidateVolumeCapabilitiesRequest {
        version: VERSION,
        volume_id: request.volume_id.clone(),
        volume_capabilities: transcode_all(&request.volume_capabilities),
        volume_attributes: request.volume_context.clone(),
    };
    let sent = wire.unary("/csi.Controller/ValidateVolumeCapabilities", old);
    sent.then(|response| {
        let response: v0_1::ValidateVolumeCapabilitiesResponse = response?;
        Ok(confirmed(response.supported, response.message, request))
    })
}

pub(crate) fn list_volumes(
    wire: &Wire,
    request: v1::ListVolumesRequest,
) -> ResponseFuture<v1::ListVolumesResponse> {
    let old = v0_1::ListVolumesRequest {
        version: VERSION,
        max_entries: request.max_entries.try_into().unwrap_or_default(),
        starting_token: request.starting_token,
    };
    wire.unary("/csi.Controller/ListVolumes", old)
}

pub(crate) fn get_capacity(
    wire: &Wire,
    request: v1::GetCapacityRequest,
) -> ResponseFuture<v1::GetCapacityResponse> {
    let old = v0_1::GetCapacityRequest {
        version: VERSION,
        volume_capabilities: transcode_all(&request.volume_capabilities),
        parameters: request.parameters,
    };
    wire.unary("/csi.Controller/GetCapacity", old)
}

pub(crate) fn controller_get_capabilities(
    wire: &Wire,
    _: v1::ControllerGetCapabilitiesRequest,
) -> ResponseFuture<v1::ControllerGetCapabilitiesResponse> {
    let request = v0_1::ControllerGetCapabilitiesRequest { version: VERSION };
    let sent = wire.unary("/csi.Controller/ControllerGetCapabilities", request);
    sent.then(|response| {
        let response: v0_1::ControllerGetCapabilitiesResponse = response?;
        Ok(v1::ControllerGetCapabilitiesResponse { capabilities: transcode_all(&response.capabilities) })
    })
}

pub(crate) fn node_publish_volume(
    wire: &Wire,
    request: v1::NodePublishVolumeRequest,
) -> ResponseFuture<v1::NodePublishVolumeResponse> {
    let old = v0_1::NodePublishVolumeRequest {
        version: VERSION,
        volume_id: request.volume_id,
        publish_volume_info: request.publish_context,
        target_path: request.target_path,
        volume_capability: request.volume_capability.as_ref().map(transcode),
        readonly: request.readonly,
        user_credentials: request.secrets,
        volume_attributes: request.volume_context,
    };
    wire.unary("/csi.Node/NodePublishVolume", old)
}

pub(crate) fn node_unpublish_volume(
    wire: &Wire,
    request: v1::NodeUnpublishVolumeRequest,
) -> ResponseFuture<v1::NodeUnpublishVolumeResponse> {
    let old = v0_1::NodeUnpublishVolumeRequest {
        version: VERSION,
        volume_id: request.volume_id,
        target_path: request.target_path,
        ..Default::default()
    };
    wire.unary("/csi.Node/NodeUnpublishVolume", old)
}

pub(crate) fn node_get_capabilities(
    wire: &Wire,
    _: v1::NodeGetCapabilitiesRequest,
) -> ResponseFuture<v1::NodeGetCapabilitiesResponse> {
    wire.unary("/csi.Node/NodeGetCapabilities", v0_1::NodeGetCapabilitiesRequest { version: VERSION })
}

pub(crate) fn node_get_info(
    wire: &Wire,
    _: v1::NodeGetInfoRequest,
) -> ResponseFuture<v1::NodeGetInfoResponse> {
    wire.unary("/csi.Node/GetNodeID", v0_1::GetNodeIdRequest { version: VERSION })
}
