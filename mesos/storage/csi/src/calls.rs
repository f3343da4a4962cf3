//! The calls of CSI, each said once: what it asks, what is answered, and how older versions say it.

use mesos_api::csi::v1;

use crate::answer::Answer;
use crate::older::{v0_1, v0_2};
use crate::wire::{Sent, Version, Wire};

/// A call of CSI: its request, in the words of version 1.
///
/// Every request of `mesos_api::csi::v1` is one. [`Plugin::call`](crate::Plugin::call) makes it, to a plugin of any
/// version.
pub trait Call: prost::Message + Clone + Default + 'static {
    /// What the plugin answers.
    type Response: Answer + prost::Message + Default + 'static;

    /// Its name in the specification, such as `CreateVolume`.
    const NAME: &'static str;

    #[doc(hidden)]
    fn send(self, wire: &Wire) -> Sent<Self::Response>;
}

/// Names of all calls, for whoever counts them.
pub(crate) const NAMES: &[&str] = &names();

/// Writes the client's side of each call, and calls `$then!` with the same table.
macro_rules! table {
    ($then:ident) => {
        $then! {
            /// Who a plugin is, and what it can do.
            Identity IdentityServer "csi.v1.Identity" {
                /// Its name and version.
                get_plugin_info GetPluginInfo(GetPluginInfoRequest) -> GetPluginInfoResponse;
                /// Which services it has.
                get_plugin_capabilities GetPluginCapabilities(GetPluginCapabilitiesRequest) -> GetPluginCapabilitiesResponse;
                /// Whether it is well and ready.
                probe Probe(ProbeRequest) -> ProbeResponse;
            }
            /// What is done with volumes from anywhere.
            Controller ControllerServer "csi.v1.Controller" {
                /// Makes a volume, or finds the one that has been made under this name.
                create_volume CreateVolume(CreateVolumeRequest) -> CreateVolumeResponse;
                /// Removes a volume; one that is not there is removed.
                delete_volume DeleteVolume(DeleteVolumeRequest) -> DeleteVolumeResponse;
                /// Makes a volume available on a node.
                controller_publish_volume ControllerPublishVolume(ControllerPublishVolumeRequest) -> ControllerPublishVolumeResponse;
                /// Takes a volume from a node.
                controller_unpublish_volume ControllerUnpublishVolume(ControllerUnpublishVolumeRequest) -> ControllerUnpublishVolumeResponse;
                /// Whether a volume can be used in some ways.
                validate_volume_capabilities ValidateVolumeCapabilities(ValidateVolumeCapabilitiesRequest) -> ValidateVolumeCapabilitiesResponse;
                /// The volumes that there are, page by page.
                list_volumes ListVolumes(ListVolumesRequest) -> ListVolumesResponse;
                /// How much can still be made.
                get_capacity GetCapacity(GetCapacityRequest) -> GetCapacityResponse;
                /// Which of these calls it has.
                controller_get_capabilities ControllerGetCapabilities(ControllerGetCapabilitiesRequest) -> ControllerGetCapabilitiesResponse;
                /// Copies a volume as it is now.
                create_snapshot CreateSnapshot(CreateSnapshotRequest) -> CreateSnapshotResponse;
                /// Removes a snapshot; one that is not there is removed.
                delete_snapshot DeleteSnapshot(DeleteSnapshotRequest) -> DeleteSnapshotResponse;
                /// The snapshots that there are, page by page.
                list_snapshots ListSnapshots(ListSnapshotsRequest) -> ListSnapshotsResponse;
                /// Makes a volume larger.
                controller_expand_volume ControllerExpandVolume(ControllerExpandVolumeRequest) -> ControllerExpandVolumeResponse;
            }
            /// What is done with volumes on the node where they are used.
            Node NodeServer "csi.v1.Node" {
                /// Prepares a volume on the node, once for all who use it there.
                node_stage_volume NodeStageVolume(NodeStageVolumeRequest) -> NodeStageVolumeResponse;
                /// Undoes that.
                node_unstage_volume NodeUnstageVolume(NodeUnstageVolumeRequest) -> NodeUnstageVolumeResponse;
                /// Puts a volume where a container finds it.
                node_publish_volume NodePublishVolume(NodePublishVolumeRequest) -> NodePublishVolumeResponse;
                /// Takes it away from there.
                node_unpublish_volume NodeUnpublishVolume(NodeUnpublishVolumeRequest) -> NodeUnpublishVolumeResponse;
                /// How full a volume is.
                node_get_volume_stats NodeGetVolumeStats(NodeGetVolumeStatsRequest) -> NodeGetVolumeStatsResponse;
                /// Makes what is on a volume as large as the volume.
                node_expand_volume NodeExpandVolume(NodeExpandVolumeRequest) -> NodeExpandVolumeResponse;
                /// Which of these calls it has.
                node_get_capabilities NodeGetCapabilities(NodeGetCapabilitiesRequest) -> NodeGetCapabilitiesResponse;
                /// What the plugin calls the node.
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
        const fn names() -> [&'static str; 0 $($(+ { let _ = stringify!($name); 1 })*)*] {
            [$($(stringify!($name),)*)*]
        }

        $($(
            impl Call for v1::$request {
                type Response = v1::$response;

                const NAME: &'static str = stringify!($name);

                fn send(self, wire: &Wire) -> Sent<Self::Response> {
                    match wire.version() {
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
