//! Reservations and volumes: what the master decided, put in force on disk.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::{Resource, resource::disk_info::source};
use mesos_resources::{Resources, apply_checkpointed};
use mesos_updates::RETRY_WAIT_MIN;
use stout::Time;

use crate::events::{Effect, Input, VolumeRemoval};
use crate::{Layout, Workload, records};

/// The wait before a failed attempt is repeated.
pub const SYNC_RETRY_WAIT: Duration = Duration::from_secs(5);

/// Reservations and volumes that are being put in force.
#[derive(Debug, Clone, PartialEq)]
pub struct Sync {
    /// What is in force afterwards.
    pub target: Resources,
    /// An attempt failed and the next one waits: nobody waits for it.
    pub failed: bool,
    /// The UUIDs of the operations that have ended when it is done.
    pub operations: Vec<Vec<u8>>,
    /// Whether the file with what there is to tell of operations is written, too.
    pub writes_ends: bool,
}

/// Reservations and volumes that wait to be put in force.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Change {
    /// What is in force afterwards.
    pub(crate) target: Resources,
    /// The UUIDs of the operations that have led to it.
    pub(crate) operations: Vec<Vec<u8>>,
}

/// What to do on disk so that `target` is in force where `current` was: directories to create and to remove.
pub fn volume_changes(
    layout: &Layout,
    current: &Resources,
    target: &Resources,
) -> (Vec<PathBuf>, Vec<VolumeRemoval>) {
    let (old, new) = (current.persistent_volumes(), target.persistent_volumes());
    let create = new.iter().filter(|volume| !old.contains(&only(volume)));
    let gone = old.iter().filter(|volume| !new.contains(&only(volume)));
    let remove = gone.filter_map(|volume| {
        let path = layout.volume(volume)?;
        Some(VolumeRemoval { path, keep_root: volume.disk_source() == Some(source::Type::Mount) })
    });
    (create.filter_map(|volume| layout.volume(volume)).collect(), remove.collect())
}

fn only(resource: &mesos_resources::Resource) -> Resources {
    std::iter::once(resource.clone()).collect()
}

impl Workload {
    /// Has a change wait for its turn. It takes the place of the one before, unless that destroys a volume which this one has
    /// again: together they would change nothing, and the new volume would have the data of the old one.
    pub(crate) fn want(&mut self, mut change: Change) {
        if let Some(mut last) = self.changes.pop_back() {
            let is_made_anew = |volume: Resources| !last.target.contains(&volume) && self.stays(&volume);
            if change.target.persistent_volumes().iter().map(only).any(is_made_anew) {
                self.changes.push_back(last);
            } else {
                last.operations.append(&mut change.operations);
                change.operations = last.operations;
            }
        }
        self.changes.push_back(change);
    }

    /// Whether a volume is in force, and no change destroys it that is under way or waits.
    pub(crate) fn stays(&self, volume: &Resources) -> bool {
        self.checkpointed.contains(volume) && self.targets().all(|target| target.contains(volume))
    }

    /// What is going to be in force, one after the other.
    fn targets(&self) -> impl DoubleEndedIterator<Item = &Resources> {
        let waiting = self.changes.iter().map(|change| &change.target);
        self.syncing.iter().map(|sync| &sync.target).chain(waiting)
    }

    /// Puts the changes in force that wait, and writes down how operations have ended. One after the other: what comes
    /// meanwhile is done next.
    pub(crate) fn put_in_force(&mut self, out: &mut Vec<Effect>) {
        while self.syncing.is_none() {
            let next = self.changes.pop_front();
            self.begin_sync(next.map_or_else(|| self.checkpointed.clone(), |change| change.target), out);
            if self.changes.is_empty() {
                return;
            }
        }
    }

    fn begin_sync(&mut self, target: Resources, out: &mut Vec<Effect>) {
        let later: BTreeSet<_> = self.changes.iter().flat_map(|change| &change.operations).collect();
        let is_new = target != self.checkpointed;
        // The file names the resources: as long as there is something in it, it must keep up.
        let writes_ends = self.ended_changed || is_new && self.ended.values().any(|ended| ended.is_kept());
        let new = self.ended.iter().filter(|(uuid, ended)| !ended.written && !later.contains(uuid));
        let operations: Vec<_> = new.map(|(uuid, _)| uuid.clone()).collect();
        if !is_new && !writes_ends {
            self.tell_new_ends(operations, out);
            return;
        }
        let file = writes_ends.then(|| self.ended_file(&target, &later));
        self.ended_changed =
            later.iter().filter_map(|uuid| self.ended.get(*uuid)).any(|ended| ended.is_kept());
        let (create, remove) = volume_changes(&self.layout, &self.checkpointed, &target);
        let content = is_new.then(|| records::resources(&target));
        self.syncing = Some(Sync { target: target.clone(), failed: false, operations, writes_ends });
        out.push(Effect::SyncResources { resources: target, operations: file, content, create, remove });
    }

    /// These operations have ended, and that is on disk.
    fn tell_new_ends(&mut self, operations: Vec<Vec<u8>>, out: &mut Vec<Effect>) {
        for uuid in operations {
            if let Some(ended) = self.ended.get_mut(&uuid) {
                Arc::make_mut(ended).written = true;
            }
            self.tell_end(&uuid, RETRY_WAIT_MIN, out);
        }
    }

    /// The master says what there is to be, as it does to agents that carry out no operations.
    pub(crate) fn checkpoint_resources(&mut self, resources: Vec<Resource>, out: &mut Vec<Effect>) {
        match self.check_checkpointed(resources) {
            Ok(target) => {
                self.want(Change { target, operations: Vec::new() });
                self.put_in_force(out);
            }
            Err(error) => out.push(Effect::Note(format!("ignoring checkpointed resources: {error}"))),
        }
    }

    fn check_checkpointed(&self, resources: Vec<Resource>) -> Result<Resources, String> {
        let target = Resources::from_protos(resources).map_err(|error| error.to_string())?;
        if target.iter().any(|resource| resource.provider_id().is_some()) {
            return Err("resource providers remember their own".to_owned());
        }
        match apply_checkpointed(&self.configured(), &target) {
            Ok(_) => Ok(target),
            Err(error) => Err(format!("{target} do not apply to the agent's resources: {error}")),
        }
    }

    pub(crate) fn resources_synced(
        &mut self,
        resources: Resources,
        outcome: Result<(), String>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Some(sync) = self.syncing.take_if(|sync| sync.target == resources) else { return };
        match outcome {
            Ok(()) => {
                match apply_checkpointed(&self.configured(), &resources) {
                    Ok(total) => {
                        self.total = total;
                        self.checkpointed = resources;
                    }
                    Err(error) => {
                        out.push(Effect::Note(format!("cannot use checkpointed resources: {error}")))
                    }
                }
                self.tell_new_ends(sync.operations, out);
                self.put_in_force(out);
            }
            Err(error) => {
                out.push(Effect::Note(format!(
                    "failed to checkpoint resources {resources}, trying again in {} s: {error}",
                    SYNC_RETRY_WAIT.as_secs()
                )));
                self.ended_changed |= sync.writes_ends;
                self.syncing = Some(Sync { failed: true, ..sync });
                out.push(Effect::After(SYNC_RETRY_WAIT, Box::new(Input::RetrySync)));
            }
        }
        self.resume_launches(now, out);
    }

    pub(crate) fn retry_sync(&mut self, out: &mut Vec<Effect>) {
        if let Some(sync) = self.syncing.take_if(|sync| sync.failed) {
            // What has come since may take back what cannot be done.
            let since = std::mem::take(&mut self.changes);
            self.want(Change { target: sync.target, operations: sync.operations });
            since.into_iter().for_each(|change| self.want(change));
            self.put_in_force(out);
        }
    }

    /// The reservations and volumes that are in force once all is done that the master asked for.
    pub(crate) fn wanted_resources(&self) -> Resources {
        self.targets().next_back().unwrap_or(&self.checkpointed).clone()
    }

    /// Whether a launch has to wait until what it may use is known.
    pub(crate) fn is_syncing(&self) -> bool {
        let changes = |sync: &Sync| !self.changes.is_empty() || sync.target != self.checkpointed;
        self.syncing.as_ref().is_some_and(|sync| !sync.failed && changes(sync))
    }

    /// The resources of the command line.
    pub(crate) fn configured(&self) -> Resources {
        crate::resources::collect(&self.info.resources)
    }
}
