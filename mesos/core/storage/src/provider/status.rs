//! The provider's description of itself for the storage API.

use std::collections::BTreeSet;

use mesos_api::ext::v1::{StorageError, StoragePool, StorageProvider, StorageVolume};

use super::{Model, Phase};
use crate::disks::{bytes, describe, volume_id};

impl Model {
    /// Returns the pools, volumes and snapshots, without the users and errors that only the caller knows.
    #[must_use]
    pub fn status(&self) -> StorageProvider {
        let total = self.projected_total();
        let free = &total - &self.pinned();
        let pool = |name: &String| StoragePool {
            profile: name.clone(),
            available_bytes: Some(bytes(self.owner.unreserved_capacity(&free, name))),
            last_error: None,
        };
        let busy: BTreeSet<&str> =
            self.scopes().flat_map(|scope| &scope.volumes).map(String::as_str).collect();
        let volumes = total.iter().filter_map(|disk| {
            let id = volume_id(disk)?;
            let denied = self.ownership.denied.get(id);
            let error =
                |reason| StorageError { message: format!("not offered: it is {reason}"), at_secs: None };
            Some(StorageVolume {
                busy: Some(busy.contains(id)),
                last_error: denied.map(error),
                ..describe(disk)
            })
        });
        StorageProvider {
            id: (self.subscription > 0).then(|| self.owner.id.clone()),
            ready: Some(self.phase == Phase::Ready),
            pools: self.profiles.keys().map(pool).collect(),
            volumes: volumes.collect(),
            snapshots: self.stored.extension.snapshots.clone(),
            notes: self.ownership.notes.clone(),
            ..StorageProvider::default()
        }
    }
}
