//! Translation of version 1 calls to earlier CSI versions.

use prost::Message;

pub(crate) mod v0_1;
pub(crate) mod v0_2;

/// Re-encodes a message as its counterpart in another version, in which the same fields have different names.
///
/// The field numbers of nested messages, such as `VolumeCapability`, are the same in all versions.
fn transcode<A: Message, B: Message + Default>(message: &A) -> B {
    // Decoding succeeds because prost encoded these bytes from fields with the same numbers and types.
    let mut converted = B::default();
    converted.merge(message.encode_to_vec().as_slice()).map(|()| converted).unwrap_or_default()
}

fn transcode_all<A: Message, B: Message + Default>(messages: &[A]) -> Vec<B> {
    messages.iter().map(transcode).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use mesos_api::csi::{v0_1, v0_2, v1};

    use super::*;

    /// Fields are compared by number, because their names differ between versions.
    #[test]
    fn transcoded_messages_have_the_same_fields_in_all_versions() {
        let files = prost_types::FileDescriptorSet::decode(mesos_api::descriptors()).unwrap();
        let message = |package: &str, name: &str| {
            let file = files.file.iter().find(|file| file.package() == package).unwrap();
            let message = file.message_type.iter().find(|message| message.name() == name).unwrap();
            let fields = message.field.iter();
            // Map each field number to its type and label.
            fields.map(|field| (field.number(), (field.r#type, field.label))).collect::<BTreeMap<_, _>>()
        };
        let pairs = [
            ("CreateVolumeRequest", "CreateVolumeRequest"),
            ("CreateVolumeResponse", "CreateVolumeResponse"),
            ("DeleteVolumeRequest", "DeleteVolumeRequest"),
            ("ControllerPublishVolumeRequest", "ControllerPublishVolumeRequest"),
            ("ControllerPublishVolumeResponse", "ControllerPublishVolumeResponse"),
            ("ControllerUnpublishVolumeRequest", "ControllerUnpublishVolumeRequest"),
            ("ListVolumesRequest", "ListVolumesRequest"),
            ("ListVolumesResponse", "ListVolumesResponse"),
            ("GetCapacityRequest", "GetCapacityRequest"),
            ("GetCapacityResponse", "GetCapacityResponse"),
            ("NodeStageVolumeRequest", "NodeStageVolumeRequest"),
            ("NodeUnstageVolumeRequest", "NodeUnstageVolumeRequest"),
            ("NodePublishVolumeRequest", "NodePublishVolumeRequest"),
            ("NodeUnpublishVolumeRequest", "NodeUnpublishVolumeRequest"),
            ("NodeGetIdResponse", "NodeGetInfoResponse"),
            ("NodeGetCapabilitiesResponse", "NodeGetCapabilitiesResponse"),
            ("GetPluginInfoResponse", "GetPluginInfoResponse"),
            ("Volume", "Volume"),
            ("VolumeCapability", "VolumeCapability"),
            ("CapacityRange", "CapacityRange"),
            ("PluginCapability", "PluginCapability"),
            ("ControllerServiceCapability", "ControllerServiceCapability"),
            ("NodeServiceCapability", "NodeServiceCapability"),
        ];
        for (old, new) in pairs {
            let (old_fields, new_fields) = (message("csi.v0", old), message("csi.v1", new));
            for (number, kind) in old_fields {
                assert_eq!(new_fields.get(&number), Some(&kind), "{old} {number}");
            }
        }
    }

    #[test]
    fn volume_capability_round_trips_through_all_versions() {
        let mut capability = v1::VolumeCapability::default();
        let mut mode = v1::volume_capability::AccessMode::default();
        mode.set_mode(v1::volume_capability::access_mode::Mode::MultiNodeMultiWriter);
        capability.access_mode = Some(mode);
        let mount = v1::volume_capability::MountVolume {
            fs_type: "xfs".into(),
            mount_flags: vec!["ro".into()],
            ..Default::default()
        };
        capability.access_type = Some(v1::volume_capability::AccessType::Mount(mount));
        let (oldest, old): (v0_1::VolumeCapability, v0_2::VolumeCapability) =
            (transcode(&capability), transcode(&capability));
        assert_eq!(transcode::<_, v1::VolumeCapability>(&oldest), capability);
        assert_eq!(transcode::<_, v1::VolumeCapability>(&old), capability);
    }
}
