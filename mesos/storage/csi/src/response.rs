//! Validation of plugin responses. Plugins are third-party programs, so invalid responses are rejected on
//! receipt.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::csi::v1;

/// The string size limit. It is twice the default limit in CSI, because node IDs may be longer.
const TEXT_MAX: usize = 256;

/// The limit on the combined size of a map's keys and values.
const MAP_MAX: usize = 4096;

/// A plugin response that can be validated.
pub trait ValidateResponse {
    /// Validates the response.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid field if the response violates the specification in a way
    /// that would be harmful to accept.
    fn check(&self) -> Result<(), String> {
        Ok(())
    }
}

macro_rules! any {
    ($($response:ident)*) => {
        $(impl ValidateResponse for v1::$response {})*
    };
}

// These responses need no validation: absent or unrecognized values are treated as unset.
any! {
    GetPluginCapabilitiesResponse ProbeResponse DeleteVolumeResponse ControllerUnpublishVolumeResponse
    ValidateVolumeCapabilitiesResponse ControllerGetCapabilitiesResponse DeleteSnapshotResponse
    NodeStageVolumeResponse NodeUnstageVolumeResponse NodePublishVolumeResponse NodeUnpublishVolumeResponse
    NodeGetCapabilitiesResponse
}

/// Implements [`ValidateResponse`] for the responses that need one check.
macro_rules! checked {
    ($($response:ident: |$it:ident| $check:expr;)*) => {
        $(impl ValidateResponse for v1::$response {
            fn check(&self) -> Result<(), String> {
                let $it = self;
                $check
            }
        })*
    };
}

checked! {
    GetPluginInfoResponse: |it| text("name", &it.name);
    CreateVolumeResponse: |it| volume(it.volume.as_ref());
    ControllerPublishVolumeResponse: |it| map("publish_context", &it.publish_context);
    GetCapacityResponse: |it| size("available_capacity", it.available_capacity);
    CreateSnapshotResponse: |it| snapshot(it.snapshot.as_ref());
    ListSnapshotsResponse: |it| it.entries.iter().try_for_each(|entry| snapshot(entry.snapshot.as_ref()));
    ControllerExpandVolumeResponse: |it| size("capacity_bytes", it.capacity_bytes);
    NodeExpandVolumeResponse: |it| size("capacity_bytes", it.capacity_bytes);
    NodeGetInfoResponse: |it| text("node_id", &it.node_id);
}

impl ValidateResponse for v1::ListVolumesResponse {
    fn check(&self) -> Result<(), String> {
        let mut seen = BTreeSet::new();
        for entry in &self.entries {
            volume(entry.volume.as_ref())?;
            let id = entry.volume.as_ref().map(|volume| &volume.volume_id);
            if !seen.insert(id) {
                return Err(format!("duplicate 'volume_id' {:?}", id.map_or("", |id| id)));
            }
        }
        Ok(())
    }
}

impl ValidateResponse for v1::NodeGetVolumeStatsResponse {
    fn check(&self) -> Result<(), String> {
        self.usage.iter().try_for_each(|usage| {
            size("usage.total", usage.total)?;
            size("usage.used", usage.used)
        })
    }
}

pub(crate) fn volume(volume: Option<&v1::Volume>) -> Result<(), String> {
    let volume = volume.ok_or("'volume' is missing")?;
    text("volume.volume_id", &volume.volume_id)?;
    size("volume.capacity_bytes", volume.capacity_bytes)?;
    map("volume.volume_context", &volume.volume_context)
}

fn snapshot(snapshot: Option<&v1::Snapshot>) -> Result<(), String> {
    let snapshot = snapshot.ok_or("'snapshot' is missing")?;
    text("snapshot.snapshot_id", &snapshot.snapshot_id)?;
    text("snapshot.source_volume_id", &snapshot.source_volume_id)?;
    size("snapshot.size_bytes", snapshot.size_bytes)
}

fn text(field: &str, value: &str) -> Result<(), String> {
    match value.len() {
        0 => Err(format!("'{field}' is missing")),
        length if length > TEXT_MAX => {
            Err(format!("'{field}' is {length} bytes long, exceeding the limit of {TEXT_MAX}"))
        }
        _ if value.contains('\0') => Err(format!("'{field}' contains a NUL byte")),
        _ => Ok(()),
    }
}

fn size(field: &str, value: i64) -> Result<(), String> {
    if value < 0 { Err(format!("'{field}' is negative: {value}")) } else { Ok(()) }
}

fn map(field: &str, value: &BTreeMap<String, String>) -> Result<(), String> {
    let length: usize = value.iter().map(|(key, value)| key.len() + value.len()).sum();
    if length > MAP_MAX {
        return Err(format!("'{field}' is {length} bytes long, exceeding the limit of {MAP_MAX}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(id: &str, capacity_bytes: i64) -> v1::list_volumes_response::Entry {
        let volume = v1::Volume { volume_id: id.to_owned(), capacity_bytes, ..Default::default() };
        v1::list_volumes_response::Entry { volume: Some(volume), status: None }
    }

    #[test]
    fn invalid_response_error_names_the_field() {
        let list = |entries| v1::ListVolumesResponse { entries, next_token: String::new() }.check();
        assert_eq!(list(vec![entry("a", 0), entry("b", 1)]), Ok(()));
        let rows = [
            (list(vec![entry("a", 0), entry("a", 0)]), "duplicate 'volume_id' \"a\""),
            (list(vec![entry("", 0)]), "'volume.volume_id' is missing"),
            (list(vec![entry("a", -1)]), "'volume.capacity_bytes' is negative: -1"),
            (v1::CreateVolumeResponse { volume: None }.check(), "'volume' is missing"),
            (
                v1::GetCapacityResponse { available_capacity: -5, ..Default::default() }.check(),
                "'available_capacity' is negative: -5",
            ),
            (
                v1::NodeGetInfoResponse { node_id: "n".repeat(300), ..Default::default() }.check(),
                "'node_id' is 300 bytes long, exceeding the limit of 256",
            ),
        ];
        for (checked, expected) in rows {
            assert_eq!(checked, Err(expected.to_owned()));
        }
    }
}
