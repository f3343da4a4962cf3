//! Which volumes there are.

use std::collections::{BTreeMap, BTreeSet};

use libprocess::Process;
use libprocess::sync::Mutex;
use mesos_storage::volume::Volume;

/// A volume, for one at a time. It is gone when it was deleted meanwhile.
pub(super) type Entry = Mutex<Option<Volume>>;

/// Owns the table of volumes. What is done with one of them, its lock puts in order.
#[derive(Debug)]
pub(super) struct VolumesProcess {
    volumes: BTreeMap<String, Entry>,
    /// Those that were there when somebody last looked.
    spared: BTreeSet<String>,
}

impl Process for VolumesProcess {}

impl VolumesProcess {
    pub(super) fn new(volumes: Vec<(String, Volume)>) -> Self {
        let volumes = volumes.into_iter().map(|(id, volume)| (id, Mutex::new(Some(volume)))).collect();
        Self { volumes, spared: BTreeSet::new() }
    }

    pub(super) fn spare(&mut self, ids: BTreeSet<String>) {
        self.spared = ids;
    }

    pub(super) fn is_old(&self, id: &str) -> bool {
        self.spared.contains(id) || self.volumes.contains_key(id)
    }

    pub(super) fn ids(&self) -> Vec<String> {
        self.volumes.keys().cloned().collect()
    }

    pub(super) fn find(&self, id: &str) -> Option<Entry> {
        self.volumes.get(id).cloned()
    }

    /// Of two who bring the same volume at once, the first one counts.
    pub(super) fn add(&mut self, id: String, volume: Volume) {
        self.volumes.entry(id).or_insert_with(|| Mutex::new(Some(volume)));
    }

    pub(super) fn forget(&mut self, id: &str) {
        self.volumes.remove(id);
    }
}
