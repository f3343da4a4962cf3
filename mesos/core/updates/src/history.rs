use std::collections::VecDeque;

use mesos_api::internal::{StatusUpdate, StatusUpdateRecord};

use crate::{Uuid, record};

/// The number of acknowledged updates whose duplicates are detected. Duplicates arrive soon after the original.
const UUIDS_MAX: usize = 256;

/// The number of acknowledged updates that are kept whole.
const UPDATES_MAX: usize = 16;

/// What a stream remembers of its acknowledged updates, of which a long-running task has any number.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// The UUIDs of the latest updates, oldest first.
    uuids: VecDeque<Uuid>,
    /// The newest of each run of updates with the same state, oldest first.
    updates: VecDeque<(Uuid, StatusUpdate)>,
}

impl History {
    pub(crate) fn contains(&self, uuid: Uuid) -> bool {
        self.uuids.contains(&uuid) || self.has_update(uuid)
    }

    fn has_update(&self, uuid: Uuid) -> bool {
        self.updates.iter().any(|(kept, _)| *kept == uuid)
    }

    pub(crate) fn add_uuid(&mut self, uuid: Uuid) {
        if self.uuids.len() == UUIDS_MAX {
            self.uuids.pop_front();
        }
        self.uuids.push_back(uuid);
    }

    pub(crate) fn add_update(&mut self, uuid: Uuid, update: StatusUpdate) {
        self.updates.pop_back_if(|(_, last)| last.status.state == update.status.state);
        if self.updates.len() == UPDATES_MAX {
            self.updates.pop_front();
        }
        self.updates.push_back((uuid, update));
    }

    /// Returns an upper limit for the number of [`records`](Self::records).
    pub(crate) fn records_max(&self) -> usize {
        self.uuids.len() + 2 * self.updates.len()
    }

    /// Returns the records that restore the history. An update that is not kept leaves only its acknowledgement,
    /// which older readers ignore.
    pub(crate) fn records(&self) -> impl Iterator<Item = StatusUpdateRecord> {
        let bare = self.uuids.iter().filter(|uuid| !self.has_update(**uuid));
        let whole = |(uuid, update): &(Uuid, StatusUpdate)| {
            [record::update(update.clone()), record::acknowledgement(*uuid)]
        };
        bare.map(|uuid| record::acknowledgement(*uuid)).chain(self.updates.iter().flat_map(whole))
    }
}
