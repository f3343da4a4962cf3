//! Reading reservations and volumes.
//!
//! A volume that the target does not name is deleted, and a file that has lost whole records, or all of them, looks like one
//! that never had them. So each of the two files is held against its copy. Agents of Mesos write no copies.

use std::path::Path;

use mesos_api::v1::Resource;
use mesos_resources::Resources;
use mesos_updates::record;

use super::{Reader, RecoveryError, not_understood, readable};
use crate::recovery::FoundResources;
use crate::{records, volume_changes};

const WHAT: &str = "checkpointed resources";

/// What a file of resources says.
enum Content {
    /// Its copy says the same.
    Confirmed(Resources),
    /// It has no whole copy.
    Unconfirmed(Resources),
    /// It cannot be trusted.
    Damaged { saved: Resources, reason: String },
}

impl Reader<'_> {
    pub(super) fn resources(&mut self) -> Result<FoundResources, RecoveryError> {
        let path = self.layout.resources_info();
        let info = match self.content(&path) {
            None => Resources::new(),
            Some(Content::Confirmed(info) | Content::Unconfirmed(info)) => info,
            Some(Content::Damaged { saved, reason }) => {
                let reason = format!("{reason}. Restore the file; --no-strict goes on with '{saved}'");
                self.tolerate::<()>(WHAT, &path, reason)?;
                saved
            }
        };
        Ok(FoundResources { target: self.target(&info)?, info })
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
                format!("it would delete the volume '{volume}', and no copy shows that it is whole")
            }
            Some(Content::Damaged { reason, .. }) => reason,
        };
        self.tolerate(
            WHAT,
            &path,
            format!("{reason}. Remove the file to give this change up; all volumes stay"),
        )
    }

    fn content(&self, path: &Path) -> Option<Content> {
        let bytes = match self.disk.read(path) {
            Ok(bytes) => bytes?,
            Err(reason) => return Some(Content::Damaged { saved: Resources::new(), reason }),
        };
        let copy_path = records::copy_path(path);
        let framed = self.disk.read(&copy_path).ok().flatten().unwrap_or_default();
        let copy = record::split(&framed).ok().and_then(|split| split.records.first().copied());
        if let Some(copy) = copy.filter(|copy| *copy != bytes) {
            // Unless the file was only cut, nobody knows which of the two is right from where they part.
            let same = copy.iter().zip(&bytes).take_while(|(one, other)| one == other).count();
            let (saved, _) = decode(if same == bytes.len() { copy } else { &bytes[..same] });
            let reason = format!(
                "it differs from '{}' (remove that if an agent of Mesos has run here since)",
                copy_path.display()
            );
            return Some(Content::Damaged { saved, reason });
        }
        Some(match decode(&bytes) {
            (saved, Some(reason)) => Content::Damaged { saved, reason },
            (resources, None) if copy.is_some() => Content::Confirmed(resources),
            (resources, None) => Content::Unconfirmed(resources),
        })
    }
}

/// The resources that can be read, and what is wrong with the rest. No reservation at all is an empty file.
fn decode(bytes: &[u8]) -> (Resources, Option<String>) {
    let (list, complete, damage) = readable::<Resource>(bytes);
    let cut = (complete < bytes.len()).then(|| format!("it ends inside the record at byte {complete}"));
    match Resources::from_protos(list) {
        Ok(resources) => (resources, damage.as_ref().map(not_understood).or(cut)),
        Err(error) => (Resources::new(), Some(error.to_string())),
    }
}
