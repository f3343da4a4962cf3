//! Reads the checkpointed reservations and volumes.
//!
//! A volume that is missing from the target is deleted, and a file that has lost some or all of its records
//! looks like one that never had them. Each of the two files is therefore compared with its backup copy.
//! Apache Mesos agents do not write copies.

use std::path::Path;

use mesos_api::v1::Resource;
use mesos_resources::Resources;
use mesos_updates::record;

use super::{Reader, RecoveryError, invalid_data, readable, undecodable};
use crate::recovery::CheckpointedResources;
use crate::{records, volume_changes};

const WHAT: &str = "checkpointed resources";

/// The content of a resources file.
enum Content {
    /// The file matches its backup copy.
    Confirmed(Resources),
    /// The file has no intact backup copy.
    Unconfirmed(Resources),
    /// The file is corrupt. `saved` holds the resources that could be salvaged.
    Corrupt { saved: Resources, reason: String },
}

impl Reader<'_> {
    pub(super) fn resources(&mut self) -> Result<CheckpointedResources, RecoveryError> {
        let path = self.layout.resources_info();
        let info = match self.content(&path) {
            None => Resources::new(),
            Some(Content::Confirmed(info) | Content::Unconfirmed(info)) => info,
            Some(Content::Corrupt { saved, reason }) => {
                let reason =
                    format!("{reason}. Restore the file, or use --no-strict to continue with '{saved}'");
                self.tolerate::<()>(WHAT, &path, invalid_data(reason))?;
                saved
            }
        };
        Ok(CheckpointedResources { target: self.target(&info)?, info })
    }

    fn target(&mut self, info: &Resources) -> Result<Option<Resources>, RecoveryError> {
        let path = self.layout.resources_target();
        let reason = match self.content(&path) {
            None => return Ok(None),
            Some(Content::Confirmed(target)) => return Ok(Some(target)),
            Some(Content::Unconfirmed(target)) => {
                let (_, removed) = volume_changes(self.layout, info, &target);
                let Some(volume) = removed.first() else { return Ok(Some(target)) };
                let volume = volume.path.display();
                format!(
                    "applying it would delete the volume '{volume}', and there is no backup copy to \
                     verify that the file is complete"
                )
            }
            Some(Content::Corrupt { reason, .. }) => reason,
        };
        let reason = format!("{reason}. Remove the file to discard this change and keep all volumes");
        self.tolerate(WHAT, &path, invalid_data(reason))
    }

    fn content(&self, path: &Path) -> Option<Content> {
        let bytes = match self.disk.read(path) {
            Ok(bytes) => bytes?,
            Err(error) => {
                return Some(Content::Corrupt { saved: Resources::new(), reason: error.to_string() });
            }
        };
        let copy_path = records::copy_path(path);
        let framed = self.disk.read(&copy_path).ok().flatten().unwrap_or_default();
        let copy = record::split(&framed).ok().and_then(|split| split.records.first().copied());
        if let Some(copy) = copy.filter(|copy| *copy != bytes) {
            // Unless the file was merely truncated, neither version can be trusted past the first difference.
            let same = copy.iter().zip(&bytes).take_while(|(one, other)| one == other).count();
            let (saved, _) = decode(if same == bytes.len() { copy } else { &bytes[..same] });
            let reason = format!(
                "the file differs from its backup copy '{}' (remove the copy if an Apache Mesos agent has \
                 used this directory since it was written)",
                copy_path.display()
            );
            return Some(Content::Corrupt { saved, reason });
        }
        Some(match decode(&bytes) {
            (saved, Some(reason)) => Content::Corrupt { saved, reason },
            (resources, None) if copy.is_some() => Content::Confirmed(resources),
            (resources, None) => Content::Unconfirmed(resources),
        })
    }
}

/// Returns the decodable resources and the error in the remainder, if any. An empty file means that there are
/// no reservations.
fn decode(bytes: &[u8]) -> (Resources, Option<String>) {
    let (list, complete, corruption) = readable::<Resource>(bytes);
    let cut =
        (complete < bytes.len()).then(|| format!("the file is truncated in the record at byte {complete}"));
    match Resources::from_protos(list) {
        Ok(resources) => (resources, corruption.map(|error| undecodable(&error).to_string()).or(cut)),
        Err(error) => (Resources::new(), Some(error.to_string())),
    }
}
