//! Queries of a plugin's volumes and capacity.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use libprocess_grpc::Code;
use mesos_api::csi::v1::{self, GetCapacityRequest, ListVolumesRequest, VolumeCapability};
use mesos_storage::disks::VOLUMES_MAX;
use tracing::warn;

use super::{VolumeInfo, Volumes, VolumesError};
use crate::error::CallError;
use crate::response;
use crate::retry::Retry;

/// The page size to use if the full volume list does not fit in one message.
const PAGE: i32 = 500;

/// How often a listing starts over because the plugin no longer accepts its page token.
const RESTARTS_MAX: u32 = 3;

/// The calls that a plugin advertises but has responded to with `UNIMPLEMENTED`. They must not be repeated.
#[derive(Debug, Default)]
pub(super) struct Unimplemented {
    list_volumes: AtomicBool,
    get_capacity: AtomicBool,
}

impl Volumes {
    /// Returns the plugin's volumes that this node can access, including those created by others, or an empty
    /// list if the plugin cannot list volumes. Invalid entries are logged and skipped.
    ///
    /// # Errors
    ///
    /// Fails if the plugin returns an error, too many volumes, or pagination that never ends.
    pub async fn list(&self) -> Result<Vec<VolumeInfo>, VolumesError> {
        Ok(self.try_list().await?.unwrap_or_default())
    }

    /// Like [`list`](Self::list), but returns `None` if the plugin cannot list volumes.
    ///
    /// # Errors
    ///
    /// See [`list`](Self::list).
    pub async fn try_list(&self) -> Result<Option<Vec<VolumeInfo>>, VolumesError> {
        let unimplemented = &self.extras.unimplemented.list_volumes;
        if !self.options.capabilities.list_volumes || unimplemented.load(Ordering::Relaxed) {
            return Ok(None);
        }
        let Some(volumes) = supported(self.list_pages().await, unimplemented)? else { return Ok(None) };
        self.protect(volumes.keys().cloned().collect());
        Ok(Some(volumes.into_values().filter(|it| self.is_accessible(it)).map(VolumeInfo::from).collect()))
    }

    async fn list_pages(&self) -> Result<BTreeMap<String, v1::Volume>, CallError> {
        let invalid = |reason: String| CallError::Answer { call: "ListVolumes", reason };
        let (mut volumes, mut skipped, mut restarts) = (BTreeMap::new(), None, 0);
        // Request the full list if possible, because some plugins stop after the first page.
        let mut request = ListVolumesRequest::default();
        // Limit the number of pages, because empty pages could otherwise continue forever.
        for _ in 0..VOLUMES_MAX {
            // A page token is not worth retrying: it is either invalid or lost with the plugin's restart.
            let controller = &self.options.controller;
            let retry = if request.starting_token.is_empty() { controller.retry() } else { Retry::NEVER };
            let page = match controller.call_checked(request.clone(), retry, |_| Ok(())).await {
                Ok(page) => page,
                Err(error) => {
                    match error.code() {
                        Some(Code::OutOfRange | Code::ResourceExhausted) if request.max_entries == 0 => {
                            request.max_entries = PAGE;
                        }
                        Some(Code::Aborted | Code::Unavailable)
                            if !request.starting_token.is_empty() && restarts < RESTARTS_MAX =>
                        {
                            restarts += 1;
                        }
                        _ => return Err(error),
                    }
                    request.starting_token.clear();
                    continue;
                }
            };
            for volume in page.entries.into_iter().map(|entry| entry.volume) {
                match response::volume(volume.as_ref()) {
                    // Pages are not a consistent view, so a volume may appear twice.
                    Ok(()) => volumes.extend(volume.map(|volume| (volume.volume_id.clone(), volume))),
                    Err(reason) => skipped = skipped.or(Some((volume.unwrap_or_default().volume_id, reason))),
                }
            }
            if volumes.len() > VOLUMES_MAX {
                return Err(invalid(format!("the list exceeds the limit of {VOLUMES_MAX} volumes")));
            }
            if page.next_token.is_empty() {
                if let Some((id, reason)) = skipped {
                    let first: String = id.chars().take(128).collect();
                    warn!(first, reason, "skipping invalid entries in the plugin's volume list");
                }
                return Ok(volumes);
            }
            if page.next_token == request.starting_token {
                break;
            }
            request.starting_token = page.next_token;
        }
        Err(invalid(format!("pagination does not terminate (volumes listed: {})", volumes.len())))
    }

    /// Returns whether this node lies within one of a volume's topologies. Their keys are case-insensitive.
    pub(super) fn is_accessible(&self, volume: &v1::Volume) -> bool {
        let Some(node) = &self.options.capabilities.topology else { return true };
        let has = |(key, value): (&String, &String)| {
            node.segments.iter().any(|(own, same)| own.eq_ignore_ascii_case(key) && same == value)
        };
        volume.accessible_topology.is_empty()
            || volume.accessible_topology.iter().any(|topology| topology.segments.iter().all(has))
    }

    /// Returns the capacity in bytes available on this node for new volumes with this capability and these
    /// parameters. Returns 0 if the plugin does not report capacity or rejects the arguments.
    ///
    /// # Errors
    ///
    /// Fails if the call to the plugin fails.
    pub async fn capacity(
        &self,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<u64, VolumesError> {
        Ok(self.try_capacity(capability, parameters).await?.unwrap_or(0))
    }

    /// Like [`capacity`](Self::capacity), but returns `None` if the plugin does not report capacity.
    ///
    /// # Errors
    ///
    /// Fails if the call to the plugin fails.
    pub async fn try_capacity(
        &self,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<Option<u64>, VolumesError> {
        let unimplemented = &self.extras.unimplemented.get_capacity;
        if !self.options.capabilities.get_capacity || unimplemented.load(Ordering::Relaxed) {
            return Ok(None);
        }
        let request = GetCapacityRequest {
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            accessible_topology: self.options.capabilities.topology.clone(),
        };
        let response = match self.options.controller.call(request).await {
            // Profiles are never removed, and this one may be intended for another plugin.
            Err(error) if error.code() == Some(Code::InvalidArgument) => {
                warn!(%error, "plugin rejected the volume capability or parameters; assuming zero capacity");
                return Ok(Some(0));
            }
            response => supported(response, unimplemented)?,
        };
        // Response validation has already rejected negative values.
        Ok(response.map(|response| u64::try_from(response.available_capacity).unwrap_or_default()))
    }
}

/// Converts `UNIMPLEMENTED` to `None`, and remembers it.
fn supported<T>(response: Result<T, CallError>, unimplemented: &AtomicBool) -> Result<Option<T>, CallError> {
    match response {
        Err(error) if error.code() == Some(Code::Unimplemented) => {
            warn!(%error, "plugin does not implement a call that it advertises; it will not be made again");
            unimplemented.store(true, Ordering::Relaxed);
            Ok(None)
        }
        response => response.map(Some),
    }
}
