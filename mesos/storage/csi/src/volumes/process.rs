//! The actor that owns the volume table.

use std::collections::{BTreeMap, BTreeSet};

use libprocess::Process;
use libprocess::sync::Mutex;
use mesos_storage::volume::Volume;

use super::layout::Records;

/// A volume behind its lock. It is `None` if the volume was deleted while the caller waited.
pub(super) type Entry = Mutex<Option<Volume>>;

/// The owner of the volume table. Each volume's lock serializes the operations on it.
#[derive(Debug)]
pub(super) struct VolumesProcess {
    volumes: BTreeMap<String, Entry>,
    /// The IDs of the volumes whose records were lost, until they are registered again.
    lost: BTreeSet<String>,
    boot_id: String,
    /// The IDs of the volumes that were most recently reported to exist.
    protected: BTreeSet<String>,
    /// The volumes that are or may be attached to this node, least recently published first.
    attached: Vec<String>,
}

impl Process for VolumesProcess {}

impl VolumesProcess {
    pub(super) fn new(Records { intact: volumes, lost }: Records, boot_id: String) -> Self {
        let attached = volumes.iter().filter(|(_, it)| it.is_attached()).map(|(id, _)| id.clone()).collect();
        let volumes = volumes.into_iter().map(|(id, volume)| (id, Mutex::new(Some(volume)))).collect();
        Self { volumes, lost, boot_id, protected: BTreeSet::new(), attached }
    }

    pub(super) fn protect(&mut self, ids: BTreeSet<String>) {
        self.protected = ids;
    }

    pub(super) fn is_preexisting(&self, id: &str) -> bool {
        self.protected.contains(id) || self.volumes.contains_key(id) || self.lost.contains(id)
    }

    pub(super) fn ids(&self) -> Vec<String> {
        self.volumes.keys().cloned().collect()
    }

    pub(super) fn find(&self, id: &str) -> Option<Entry> {
        self.volumes.get(id).cloned()
    }

    /// Adds a volume. If the same volume is added concurrently, the first call wins.
    pub(super) fn add(&mut self, id: String, volume: Volume) {
        let volume = if self.lost.remove(&id) {
            self.attached.push(id.clone());
            volume.with_unknown_steps(&self.boot_id)
        } else {
            volume
        };
        self.volumes.entry(id).or_insert_with(|| Mutex::new(Some(volume)));
    }

    /// Adds a volume whose record was lost, if nobody has. Its teardown needs nothing but its ID.
    pub(super) fn add_for_teardown(&mut self, id: String) {
        if self.lost.contains(&id) {
            self.add(id, Volume::created(Default::default(), BTreeMap::new(), BTreeMap::new()));
        }
    }

    /// Counts a volume as attached, unless that would exceed the limit.
    pub(super) fn attach(&mut self, id: String, limit: Option<usize>) -> bool {
        let was_attached = self.attached.extract_if(.., |other| *other == id).count() > 0;
        let fits = was_attached || limit.is_none_or(|limit| self.attached.len() < limit);
        self.attached.extend(fits.then_some(id));
        fits
    }

    pub(super) fn detach(&mut self, id: &str) {
        self.attached.retain(|other| other != id);
    }

    pub(super) fn attached(&self) -> Vec<(String, Entry)> {
        self.attached.iter().filter_map(|id| Some((id.clone(), self.find(id)?))).collect()
    }

    pub(super) fn forget(&mut self, id: &str) {
        self.volumes.remove(id);
    }
}
