//! Updates that change only files with `on_edit`. In its turn, a task gets the new templates instead of a successor.

use std::collections::BTreeMap;

use mesos_task_options::messages::EDITED_FILES;

use crate::files::Encoded;
use crate::header::{Header, Version};
use crate::job::Job;
use crate::step::Step;
use crate::task::Task;

impl Version {
    /// Returns a number that is equal for the versions whose tasks can be edited into each other.
    pub(crate) fn lineage(&self) -> u64 {
        self.edit_of.unwrap_or(self.revision)
    }
}

impl Header {
    pub(crate) fn revisions_editable_into(&self, target: &Version) -> Vec<u64> {
        let is_editable = |it: &&Version| it.revision != target.revision && it.lineage() == target.lineage();
        self.versions().filter(is_editable).map(|version| version.revision).collect()
    }
}

impl Task {
    pub(crate) fn begin_edit(&mut self, version: &Version, step: &mut Step) {
        step.log(format!("editing the files of task {}", self.id));
        self.edited_at = None;
        let stored = self.edit();
        stored.revision = version.revision;
        stored.referenced_jobs = version.spec.referenced_jobs();
        stored.awaits_edit = true;
    }
}

impl Job {
    /// Returns the message with the templates of each revision whose tasks can be edited.
    pub(crate) fn encode_edits(&self) -> BTreeMap<u64, Encoded> {
        let mut edits = BTreeMap::new();
        for task in self.tasks().filter(|task| task.uses(EDITED_FILES)) {
            if let Some(spec) = self.header.spec_of(task.revision) {
                edits.entry(task.revision).or_insert_with(|| Encoded::of_templates(spec));
            }
        }
        edits
    }

    /// Ends the edits whose files have been written and checked. A check that passes again sends no status, so only
    /// time shows that one has run.
    pub(crate) fn confirm_edits(&mut self, step: &mut Step) {
        if !self.tasks().any(|task| task.awaits_edit) {
            return;
        }
        let edits = self.encode_edits();
        let check_time = self.spec().check_time();
        for task in self.tasks_mut().filter(|task| task.awaits_edit && !task.is_stopping()) {
            if edits.get(&task.revision).is_some_and(|edit| task.has_received(EDITED_FILES, edit)) {
                task.edited_at.get_or_insert(step.now);
            }
            let Some(checked_at) = task.edited_at.map(|time| time + check_time) else { continue };
            step.wake_at(checked_at);
            if checked_at <= step.now {
                task.edit().awaits_edit = false;
                task.since = step.now;
            }
        }
    }
}
