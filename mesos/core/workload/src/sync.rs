//! Commits the reservations and volumes that the master requests to disk.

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

/// The delay before retrying a failed sync.
pub const SYNC_RETRY_WAIT: Duration = Duration::from_secs(5);

/// A commit of reservations and volumes that is in progress.
#[derive(Debug, Clone, PartialEq)]
pub struct Sync {
    /// The checkpointed resources after the commit.
    pub target: Resources,
    /// Whether the last attempt failed and a retry is scheduled. Launches do not wait for a failed sync.
    pub failed: bool,
    /// The UUIDs of the operations that this commit completes.
    pub operations: Vec<Vec<u8>>,
    /// Whether the checkpoint of terminal operations is also written.
    pub writes_operations: bool,
}

/// A queued change of reservations and volumes.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Change {
    /// The checkpointed resources after the change.
    pub(crate) target: Resources,
    /// The UUIDs of the operations that caused the change.
    pub(crate) operations: Vec<Vec<u8>>,
}

/// Returns the volume directories to create and remove in order to go from `current` to `target`. A volume
/// whose size differs has been resized, and keeps its directory. One whose reservations differ is moved.
pub fn volume_changes(
    layout: &Layout,
    current: &Resources,
    target: &Resources,
) -> (Vec<PathBuf>, Vec<VolumeRemoval>) {
    let (old, new) = (current.persistent_volumes(), target.persistent_volumes());
    let moved = old.moved_volumes(&new);
    let create = new.iter().filter(|volume| !old.has_volume(volume));
    let gone = old.iter().filter(|volume| !new.has_volume(volume));
    let remove = gone.filter_map(|volume| {
        let path = layout.volume(volume)?;
        let destination =
            moved.iter().find(|(from, _)| *from == volume).and_then(|(_, to)| layout.volume(to));
        let keep_root = volume.disk_source() == Some(source::Type::Mount);
        (destination.as_ref() != Some(&path)).then_some(VolumeRemoval { path, keep_root, destination })
    });
    (create.filter_map(|volume| layout.volume(volume)).collect(), remove.collect())
}

impl Workload {
    /// Queues a change. It is merged with the previous one, unless that destroys a volume that this one
    /// recreates: merging them would be a no-op or a resize, and the new volume would keep the old one's data.
    pub(crate) fn queue_change(&mut self, mut change: Change) {
        if let Some(mut last) = self.changes.pop_back() {
            let is_recreated = |volume: &mesos_resources::Resource| {
                !last.target.has_volume(volume) && self.is_retained(volume)
            };
            // Merging must neither hide a move nor make a destruction and a creation look like one.
            let base = self.targets().next_back().unwrap_or(&self.checkpointed);
            let steps = [(base, &last.target), (&last.target, &change.target), (base, &change.target)];
            let has_move = steps.iter().any(|(before, after)| !before.moved_volumes(after).is_empty());
            if has_move || change.target.persistent_volumes().iter().any(is_recreated) {
                self.changes.push_back(last);
            } else {
                last.operations.append(&mut change.operations);
                change.operations = last.operations;
            }
        }
        self.changes.push_back(change);
    }

    /// Returns whether a volume is committed, with any size, and no in-progress or queued change destroys it.
    pub(crate) fn is_retained(&self, volume: &mesos_resources::Resource) -> bool {
        self.checkpointed.has_volume(volume) && self.targets().all(|target| target.has_volume(volume))
    }

    /// Returns the targets of the in-progress and queued changes, in order.
    fn targets(&self) -> impl DoubleEndedIterator<Item = &Resources> {
        let waiting = self.changes.iter().map(|change| &change.target);
        self.syncing.iter().map(|sync| &sync.target).chain(waiting)
    }

    /// Commits the queued changes and checkpoints terminal operations. Only one sync runs at a time; changes
    /// that arrive in the meantime are committed next.
    pub(crate) fn commit_changes(&mut self, out: &mut Vec<Effect>) {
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
        // The operations checkpoint includes the resources, so it must be kept in sync with them while it is
        // not empty.
        let writes_operations = self.terminal_operations_dirty
            || is_new && self.terminal_operations.values().any(|terminal| terminal.is_checkpointed());
        let new = self
            .terminal_operations
            .iter()
            .filter(|(uuid, terminal)| !terminal.written && !later.contains(uuid));
        let operations: Vec<_> = new.map(|(uuid, _)| uuid.clone()).collect();
        if !is_new && !writes_operations {
            self.send_new_terminal_statuses(operations, out);
            return;
        }
        let file = writes_operations.then(|| self.terminal_operations_file(&target, &later));
        self.terminal_operations_dirty = later
            .iter()
            .filter_map(|uuid| self.terminal_operations.get(*uuid))
            .any(|terminal| terminal.is_checkpointed());
        let (create, remove) = volume_changes(&self.layout, &self.checkpointed, &target);
        let content = is_new.then(|| records::resources(&target));
        self.syncing = Some(Sync { target: target.clone(), failed: false, operations, writes_operations });
        out.push(Effect::SyncResources { resources: target, operations: file, content, create, remove });
    }

    /// Marks terminal operations as checkpointed, and sends their statuses.
    fn send_new_terminal_statuses(&mut self, operations: Vec<Vec<u8>>, out: &mut Vec<Effect>) {
        for uuid in operations {
            if let Some(terminal) = self.terminal_operations.get_mut(&uuid) {
                Arc::make_mut(terminal).written = true;
            }
            self.send_terminal_status(&uuid, RETRY_WAIT_MIN, out);
        }
    }

    /// Handles the full set of checkpointed resources, which the master sends to agents that do not apply
    /// operations themselves.
    pub(crate) fn checkpoint_resources(&mut self, resources: Vec<Resource>, out: &mut Vec<Effect>) {
        match self.check_checkpointed(resources) {
            Ok(target) => {
                self.queue_change(Change { target, operations: Vec::new() });
                self.commit_changes(out);
            }
            Err(error) => out.push(Effect::Log(format!("ignoring checkpointed resources: {error}"))),
        }
    }

    fn check_checkpointed(&self, resources: Vec<Resource>) -> Result<Resources, String> {
        let target = Resources::from_protos(resources).map_err(|error| error.to_string())?;
        if target.iter().any(|resource| resource.provider_id().is_some()) {
            return Err("resource providers checkpoint their own resources".to_owned());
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
                        out.push(Effect::Log(format!("cannot use checkpointed resources: {error}")))
                    }
                }
                self.send_new_terminal_statuses(sync.operations, out);
                self.commit_changes(out);
            }
            Err(error) => {
                out.push(Effect::Log(format!(
                    "failed to checkpoint resources {resources}, retrying in {} s: {error}",
                    SYNC_RETRY_WAIT.as_secs()
                )));
                self.terminal_operations_dirty |= sync.writes_operations;
                self.syncing = Some(Sync { failed: true, ..sync });
                out.push(Effect::After(SYNC_RETRY_WAIT, Box::new(Input::RetrySync)));
            }
        }
        self.resume_launches(now, out);
    }

    pub(crate) fn retry_sync(&mut self, out: &mut Vec<Effect>) {
        if let Some(sync) = self.syncing.take_if(|sync| sync.failed) {
            // Merge with the newer changes, which may undo the one that keeps failing.
            let since = std::mem::take(&mut self.changes);
            self.queue_change(Change { target: sync.target, operations: sync.operations });
            since.into_iter().for_each(|change| self.queue_change(change));
            self.commit_changes(out);
        }
    }

    /// Returns the reservations and volumes that result once all requested changes are committed.
    pub(crate) fn target_resources(&self) -> Resources {
        self.targets().next_back().unwrap_or(&self.checkpointed).clone()
    }

    /// Returns whether launches must wait for a resource change to be committed.
    pub(crate) fn is_syncing(&self) -> bool {
        let changes = |sync: &Sync| !self.changes.is_empty() || sync.target != self.checkpointed;
        self.syncing.as_ref().is_some_and(|sync| !sync.failed && changes(sync))
    }

    /// Returns the resources from the command line.
    pub(crate) fn configured(&self) -> Resources {
        crate::resources::collect(&self.info.resources)
    }
}
