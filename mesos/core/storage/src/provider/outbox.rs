//! A queue that delays effects until the state changes that caused them are on disk.

use std::mem::take;

use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::{Operation, ResourceProviderId};

use super::{Effect, Stored, Write};

/// The number of changes after which a new snapshot is written. This limits the journal size and the recovery
/// time.
const CHANGES_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct Outbox {
    /// Changed operations that are not yet part of a write.
    changes: Vec<Operation>,
    /// Whether a snapshot is needed, because operation records cannot express the change.
    needs_snapshot: bool,
    changes_since_snapshot: usize,
    /// Effects that wait for the next write.
    later: Vec<Effect>,
    /// Effects that wait for the write in flight, if there is one.
    writing: Option<Vec<Effect>>,
    ready: Vec<Effect>,
}

impl Outbox {
    pub(super) fn record(&mut self, change: Operation) {
        self.changes.push(change);
    }

    pub(super) fn request_snapshot(&mut self) {
        self.needs_snapshot = true;
    }

    fn has_changes(&self) -> bool {
        self.needs_snapshot || !self.changes.is_empty()
    }

    pub(super) fn push(&mut self, effect: Effect) {
        match self.has_changes() {
            true => self.later.push(effect),
            false => self.writing.as_mut().unwrap_or(&mut self.ready).push(effect),
        }
    }

    pub(super) fn written(&mut self) {
        self.ready.extend(self.writing.take().unwrap_or_default());
    }

    /// Returns the effects that are ready to execute.
    pub(super) fn take(&mut self, id: &ResourceProviderId, stored: &Stored) -> Vec<Effect> {
        if self.writing.is_none() && self.has_changes() {
            let operations = take(&mut self.changes);
            self.changes_since_snapshot += operations.len();
            let write = if take(&mut self.needs_snapshot) || self.changes_since_snapshot > CHANGES_MAX {
                self.changes_since_snapshot = 0;
                Write::Snapshot(id.clone(), stored.record(), stored.extension.clone())
            } else {
                Write::Append(ResourceProviderState { operations, resources: Vec::new() })
            };
            self.ready.push(Effect::Write(write));
            self.writing = Some(take(&mut self.later));
        }
        take(&mut self.ready)
    }
}
