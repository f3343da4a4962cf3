//! The table of CSI calls: their request and response types, and their translation to older versions.

use mesos_api::csi::v1;

use crate::legacy::{v0_1, v0_2};
use crate::response::ValidateResponse;
use crate::wire::{ResponseFuture, Version, Wire};

/// A CSI call, represented by its version 1 request message.
///
/// Implemented for every request in `mesos_api::csi::v1`. [`Plugin::call`](crate::Plugin::call) sends it to a
/// plugin of any supported version.
pub trait Call: prost::Message + Clone + Default + 'static {
    /// The response message.
    type Response: ValidateResponse + prost::Message + Default + 'static;

    /// The RPC name in the specification, such as `CreateVolume`.
    const NAME: &'static str;

    #[doc(hidden)]
    fn send(self, wire: &Wire) -> ResponseFuture<Self::Response>;
}

/// Invokes `$then!` with the table of all calls, from which both the client and the server are generated.
macro_rules! table {
    ($then:ident) => {
        $then! {
            /// The CSI Identity service, which reports a plugin's name, capabilities and health.
            Identity IdentityServer "csi.v1.Identity" {
                /// Returns the plugin's name and version.
                get_plugin_info GetPluginInfo(GetPluginInfoRequest) -> GetPluginInfoResponse;
                /// Returns the services and features that the plugin supports.
                get_plugin_capabilities GetPluginCapabilities(GetPluginCapabilitiesRequest) -> GetPluginCapabilitiesResponse;
                /// Returns whether the plugin is healthy and ready.
                probe Probe(ProbeRequest) -> ProbeResponse;
            }
            /// The CSI Controller service, which manages volumes and can run on any node.
            Controller ControllerServer "csi.v1.Controller" {
                /// Creates a volume. Idempotent: returns the existing volume if one was already created with
                /// this name.
                create_volume CreateVolume(CreateVolumeRequest) -> CreateVolumeResponse;
                /// Deletes a volume. Idempotent: succeeds if the volume does not exist.
                delete_volume DeleteVolume(DeleteVolumeRequest) -> DeleteVolumeResponse;
                /// Makes a volume available on a node.
                controller_publish_volume ControllerPublishVolume(ControllerPublishVolumeRequest) -> ControllerPublishVolumeResponse;
                /// Makes a volume unavailable on a node, reversing `ControllerPublishVolume`.
                controller_unpublish_volume ControllerUnpublishVolume(ControllerUnpublishVolumeRequest) -> ControllerUnpublishVolumeResponse;
                /// Checks whether a volume supports the given capabilities.
                validate_volume_capabilities ValidateVolumeCapabilities(ValidateVolumeCapabilitiesRequest) -> ValidateVolumeCapabilitiesResponse;
                /// Returns a page of the existing volumes.
                list_volumes ListVolumes(ListVolumesRequest) -> ListVolumesResponse;
                /// Returns the capacity available for new volumes.
                get_capacity GetCapacity(GetCapacityRequest) -> GetCapacityResponse;
                /// Returns the optional controller calls that the plugin supports.
                controller_get_capabilities ControllerGetCapabilities(ControllerGetCapabilitiesRequest) -> ControllerGetCapabilitiesResponse;
                /// Creates a point-in-time snapshot of a volume.
                create_snapshot CreateSnapshot(CreateSnapshotRequest) -> CreateSnapshotResponse;
                /// Deletes a snapshot. Idempotent: succeeds if the snapshot does not exist.
                delete_snapshot DeleteSnapshot(DeleteSnapshotRequest) -> DeleteSnapshotResponse;
                /// Returns a page of the existing snapshots.
                list_snapshots ListSnapshots(ListSnapshotsRequest) -> ListSnapshotsResponse;
                /// Increases the capacity of a volume.
                controller_expand_volume ControllerExpandVolume(ControllerExpandVolumeRequest) -> ControllerExpandVolumeResponse;
            }
            /// The CSI Node service, which runs on the node where a volume is used.
            Node NodeServer "csi.v1.Node" {
                /// Stages a volume on the node, once for all workloads that use it there.
                node_stage_volume NodeStageVolume(NodeStageVolumeRequest) -> NodeStageVolumeResponse;
                /// Unstages a volume, reversing `NodeStageVolume`.
                node_unstage_volume NodeUnstageVolume(NodeUnstageVolumeRequest) -> NodeUnstageVolumeResponse;
                /// Publishes a volume at the target path, where a container can use it.
                node_publish_volume NodePublishVolume(NodePublishVolumeRequest) -> NodePublishVolumeResponse;
                /// Removes a volume from the target path, reversing `NodePublishVolume`.
                node_unpublish_volume NodeUnpublishVolume(NodeUnpublishVolumeRequest) -> NodeUnpublishVolumeResponse;
                /// Returns the usage statistics of a volume.
                node_get_volume_stats NodeGetVolumeStats(NodeGetVolumeStatsRequest) -> NodeGetVolumeStatsResponse;
                /// Expands the file system on a volume to fill the volume.
                node_expand_volume NodeExpandVolume(NodeExpandVolumeRequest) -> NodeExpandVolumeResponse;
                /// Returns the optional node calls that the plugin supports.
                node_get_capabilities NodeGetCapabilities(NodeGetCapabilitiesRequest) -> NodeGetCapabilitiesResponse;
                /// Returns the plugin's ID for the node.
                node_get_info NodeGetInfo(NodeGetInfoRequest) -> NodeGetInfoResponse;
            }
        }
    };
}
pub(crate) use table;

macro_rules! client {
    ($(
        $(#[$about:meta])*
        $service:ident $server:ident $path:literal {
            $($(#[$doc:meta])* $method:ident $name:ident($request:ident) -> $response:ident;)*
        }
    )*) => {
        /// The names of all calls, for registering metrics.
        pub(crate) const NAMES: &[&str] = &[$($(stringify!($name),)*)*];

        $($(
            impl Call for v1::$request {
                type Response = v1::$response;

                const NAME: &'static str = stringify!($name);

                fn send(self, wire: &Wire) -> ResponseFuture<Self::Response> {
                    match wire.version {
                        Version::V1 => wire.unary(concat!("/", $path, "/", stringify!($name)), self),
                        Version::V0_2 => v0_2::$method(wire, self),
                        Version::V0_1 => v0_1::$method(wire, self),
                    }
                }
            }
        )*)*
    };
}

table!(client);
