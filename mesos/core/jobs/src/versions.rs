//! The versions of a job: when a change makes a new one, which tasks it keeps, and to which one a rollback returns.

use std::sync::Arc;

use mesos_job_api::spec::{Kind, Spec};
use mesos_job_api::{RolloutState, RunState};
use stout::Time;

use crate::digests::Digests;
use crate::error::Error;
use crate::header::{Goal, Pull, Version};
use crate::job::Job;

/// Whether a new version needs new tasks even if its definition is the same, and which images they run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tasks {
    /// New tasks resolve their tags again.
    KeepIfSame,
    /// They must have the images of this revision.
    Restore { revision: u64 },
    /// They must be of this revision, which an unfinished update was replacing.
    Return { revision: u64 },
    /// New ones, with the current images.
    Replace,
    /// New ones, which resolve their tags again.
    Pull,
}

impl Job {
    /// Returns the version that an unfinished update of a service is replacing.
    fn version_before_update(&self) -> Option<&Version> {
        let is_unfinished = self.is_service() && !self.header.is_revision_stable();
        if is_unfinished { self.header.last_stable() } else { None }
    }

    pub(crate) fn rollback_target(&self, number: Option<u64>) -> Result<&Version, Error> {
        let mut versions = self.header.versions();
        let name = &self.spec().name;
        let current = &self.header.current;
        let differs = |version: &Version| {
            self.definition_after_rollback(version) != current.spec
                || self.header.have_different_images(version.revision, current.revision)
        };
        match number {
            Some(number) => versions
                .rfind(|version| version.number == number)
                .ok_or_else(|| Error::Invalid(format!("job '{name}' has no version {number}"))),
            None => self
                .version_before_update()
                .or_else(|| versions.rfind(|version| version.is_stable && differs(version)))
                .ok_or_else(|| Error::Invalid(format!("job '{name}' has no earlier stable version"))),
        }
    }

    /// The count belongs to neither version if one of their files has `keep_count`.
    pub(crate) fn definition_after_rollback(&self, target: &Version) -> Arc<Spec> {
        let mut spec = Arc::clone(&target.spec);
        if target.keeps_count || self.header.current.keeps_count {
            Arc::make_mut(&mut spec).count = self.spec().count;
        }
        spec
    }

    pub(crate) fn roll_back(&mut self, number: Option<u64>, spec: Arc<Spec>, now: Time) -> Result<(), Error> {
        let target = self.rollback_target(number)?;
        let revision = target.revision;
        let file = target.as_written();
        let is_promoted = !self.header.unpromoted_revisions().contains(&revision);
        let tasks = match self.version_before_update() {
            Some(before) if before.revision == revision => Tasks::Return { revision },
            _ => Tasks::Restore { revision },
        };
        let tried_revision = self.header.canaries.map(|_| self.header.current.revision);
        self.apply(spec, tasks, now);
        self.record_file(&file);
        if is_promoted && tried_revision != Some(self.header.current.revision) {
            self.header.edit().canaries = None;
        }
        Ok(())
    }

    /// Stores the keys that [`Version::as_written`] adds to the current definition.
    pub(crate) fn record_file(&mut self, file: &Spec) {
        let current = &self.header.current;
        if current.keeps_count != file.keep_count || current.file_edition != file.edition {
            let current = &mut self.header.edit().current;
            current.keeps_count = file.keep_count;
            current.file_edition = file.edition;
        }
    }

    /// Returns a version in use whose tasks need only an edit of their files to match a definition.
    pub(crate) fn editable_version(&self, spec: &Spec, tasks: Tasks) -> Option<&Version> {
        let is_editable = |it: &&Version| it.spec.can_be_edited_into(spec) && self.can_keep_tasks(it, tasks);
        self.header.versions_in_use().find(is_editable)
    }

    pub(crate) fn apply(&mut self, spec: Arc<Spec>, tasks: Tasks, now: Time) {
        if self.header.is_purged {
            self.revive(&spec);
        }
        let is_unchanged = spec == *self.spec() && self.can_keep_tasks(&self.header.current, tasks);
        let is_degraded = self.is_service() && self.is_degraded();
        let is_on_course = match self.header.rollout.state {
            RolloutState::InProgress => true,
            RolloutState::Succeeded => !is_degraded,
            RolloutState::Failed | RolloutState::RollingBack | RolloutState::RolledBack => false,
        };
        if is_unchanged && is_on_course && self.header.goal == Goal::Run {
            return;
        }
        if spec.schedule != self.spec().schedule {
            self.header.edit().scheduled_until = self.header.scheduled_until.max(now.as_secs());
        }
        if !is_unchanged {
            self.add_version(spec, tasks);
        }
        let repair = is_degraded.then(|| self.repair_observation());
        self.begin_rollout(Goal::Run, now);
        self.repair = repair;
        if self.spec().kind == Kind::Batch && !self.spec().manual {
            if is_unchanged {
                // Such a run may be doing the file's work, so the new one waits for it.
                let partly_known = self.header.partly_known_runs.clone();
                self.cancel_runs_except(|number| partly_known.contains_key(&number));
            } else {
                self.cancel_runs();
            }
            self.add_awaited_run(now);
        }
    }

    /// Turns the remains of a purged job into a new one, which finds the same volumes.
    fn revive(&mut self, spec: &Spec) {
        if spec.role != self.spec().role {
            // The volumes of another role are out of reach. A release must outlast that, because the role may return.
            self.instances.remove_if(|_, instance| {
                let inherited = instance.pin.as_ref().and_then(|pin| pin.inherited.as_ref());
                instance.released.is_empty() && inherited.is_none_or(|volumes| volumes.role != spec.role)
            });
        }
        *self.header.edit() = Default::default();
    }

    /// Returns whether a restart starts a run.
    pub(crate) fn restarts_with_run(&self, pulls_image: bool) -> bool {
        let only_pulls = self.spec().manual && pulls_image;
        !self.is_service() && !only_pulls
    }

    pub(crate) fn restart(&mut self, pulls_image: bool, now: Time) {
        let spec = Arc::clone(self.spec());
        let image = spec.images().next().cloned();
        if pulls_image {
            self.add_version(spec, Tasks::Pull);
        } else if self.is_service() {
            self.add_version(spec, Tasks::Replace);
        }
        if let Some(image) = image.filter(|_| pulls_image) {
            self.header.edit().pull = Some(Pull { image, revision: self.header.current.revision });
            self.pulled_on.clear();
        }
        self.begin_rollout(Goal::Run, now);
        if self.restarts_with_run(pulls_image) {
            self.cancel_runs();
            self.add_awaited_run(now);
        }
    }

    fn add_awaited_run(&mut self, now: Time) {
        self.header.edit().awaited_run = Some(self.add_run(now.as_secs(), RunState::Queued));
    }

    /// Returns whether the tasks of a version with the same definition can stay.
    fn can_keep_tasks(&self, version: &Version, tasks: Tasks) -> bool {
        match tasks {
            Tasks::KeepIfSame => true,
            Tasks::Restore { revision } => !self.header.have_different_images(version.revision, revision),
            Tasks::Return { revision } => version.revision == revision,
            Tasks::Replace | Tasks::Pull => false,
        }
    }

    fn add_version(&mut self, spec: Arc<Spec>, tasks: Tasks) {
        let number = self.header.next_version_number();
        let previous_revision = self.header.current.revision;
        let has_same_tasks = |version: &&Version| {
            version.number != 0 && version.spec.has_same_tasks(&spec) && self.can_keep_tasks(version, tasks)
        };
        let same = self.header.versions_in_use().find(has_same_tasks);
        let edited = self.editable_version(&spec, tasks);
        let digests_of = |revision| self.header.digests.get(&revision).cloned();
        let digests = match (tasks, edited) {
            (_, Some(edited)) => digests_of(edited.revision),
            (Tasks::KeepIfSame | Tasks::Pull, None) => spec.images().next().map(|_| Digests::new()),
            (Tasks::Restore { revision } | Tasks::Return { revision }, None) => digests_of(revision),
            (Tasks::Replace, None) => digests_of(previous_revision),
        };
        let version = Version {
            number,
            revision: same.map_or(number, |version| version.revision),
            is_stable: false,
            is_unproven: same.is_none_or(|version| version.is_unproven),
            is_unpromoted: false,
            keeps_count: self.header.current.keeps_count,
            file_edition: self.header.current.file_edition,
            edit_of: same.map_or(edited.map(Version::lineage), |version| version.edit_of),
            created: None,
            author: None,
            failure: None,
            bytes: crate::stored::encode(Spec::clone(&spec)).len(),
            spec,
        };
        if let Some(digests) = digests.filter(|_| version.revision == number) {
            self.header.edit().digests.insert(number, digests);
        }
        self.header.edit().switch_to(version);
        self.plan_canaries(previous_revision);
    }

    /// Also scales the version that a failed rollout would restore.
    pub(crate) fn scale(&mut self, count: u32, now: Time) {
        let in_use: Vec<_> = self.header.versions_in_use().map(|version| version.number).collect();
        let header = self.header.edit();
        for version in header.history.iter_mut().chain([&mut header.current]) {
            if in_use.contains(&version.number) {
                Arc::make_mut(&mut version.spec).count = count;
            }
        }
        self.begin_rollout(Goal::Run, now);
    }
}
