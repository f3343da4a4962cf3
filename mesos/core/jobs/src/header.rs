//! The stored part of a job, apart from its instances.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_job_api::spec::{Edition, Spec, is_default};
use mesos_job_api::{Parameters, Rollout, RolloutState, Run};
use serde::{Deserialize, Serialize};

use crate::canaries::Canaries;
use crate::digests::Digests;
use crate::instance::Key;
use crate::reused_numbers::NumbersAfterLoss;
use crate::service::Evidence;

/// The number of earlier versions that are kept, besides those in use.
const HISTORY_MAX: usize = 10;
const FAILURE_CHARACTERS_MAX: usize = 1000;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Header {
    pub(crate) current: Version,
    /// The other versions, oldest first.
    pub(crate) history: Vec<Version>,
    /// Only while an entry is read: releases 0.1.2 and 0.1.3 have stored parts of the history in these two fields.
    #[serde(default, skip_serializing)]
    pub(crate) newer_history: Vec<Version>,
    #[serde(default, skip_serializing)]
    pub(crate) history_of_0_1_3: Vec<Version>,
    pub(crate) goal: Goal,
    /// If the job is stopped: the highest serial number at that time. Only lost entries can have launched a later task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) stopped_at_serial: Option<u64>,
    pub(crate) rollout: Rollout,
    /// The principal that has requested it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rollout_author: Option<String>,
    /// Oldest first.
    pub(crate) runs: Vec<Run>,
    /// The time in seconds up to which the schedule has been handled.
    pub(crate) scheduled_until: i64,
    /// Why the rollout is restoring an earlier version.
    #[serde(default)]
    pub(crate) rollback_cause: Option<String>,
    /// The run whose result is the result of the rollout.
    #[serde(default)]
    pub(crate) awaited_run: Option<u64>,
    /// Numbers up to this one may have been used by runs that the log has lost.
    #[serde(default)]
    pub(crate) skipped_run_numbers: u64,
    /// The last run that the log had when it was restored. Lost entries may have started it and earlier ones.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) last_copied_run: u64,
    /// The run that most recently succeeded or failed.
    #[serde(default)]
    pub(crate) last_result: Option<Run>,
    /// When a run last succeeded, in seconds since the epoch.
    #[serde(default)]
    pub(crate) last_success: Option<i64>,
    #[serde(default)]
    pub(crate) pull: Option<Pull>,
    /// Whether the job is removed, and only the locations of its volumes remain.
    #[serde(default)]
    pub(crate) is_purged: bool,
    /// The digests of each revision that has images.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) digests: BTreeMap<u64, Digests>,
    /// Set while only the canaries get the current version.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) canaries: Option<Canaries>,
    /// Whether no task of the service worked when the rollout began.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) was_down: bool,
    /// What the new tasks of a system job have shown during the rollout.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) evidence: Evidence,
    /// The listed runs that were started with `mesos job run`, by number.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) requested_runs: BTreeMap<u64, Parameters>,
    /// The listed runs from before a restore that have been compared with the master. A late agent may have more tasks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) inherited_runs: BTreeSet<u64>,
    /// The listed runs that were adopted without all that defines them, by number. They get no new task.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) partly_known_runs: BTreeMap<u64, Unknown>,
    /// The numbers that requested runs have given up to the runs of lost entries. A client may still follow one of them,
    /// so the run that now has it must not succeed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) withdrawn_run_numbers: BTreeSet<u64>,
    /// The run numbers that late tasks of lost entries cannot get back, oldest first.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) numbers_after_loss: Vec<NumbersAfterLoss>,
    /// The listed runs that were skipped because of the limit of instances, by number.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) runs_without_room: BTreeSet<u64>,
    /// Rollouts with IDs up to this one belong to jobs that were purged before this one was created.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) purged_rollouts: u64,
}

/// What only lost entries have recorded about a run. The variants are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Unknown {
    /// Its version or its parameters.
    Inputs,
    /// Also its number of instances, so that it cannot be known to have succeeded.
    InputsAndCount,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Version {
    pub(crate) number: u64,
    /// The number of the version that introduced its tasks. Tasks of other revisions get replaced.
    pub(crate) revision: u64,
    /// Whether a rollout of it has succeeded.
    pub(crate) is_stable: bool,
    /// Whether no task of this revision has been healthy for long yet. Repeated crashes then revoke `is_stable`.
    #[serde(default)]
    pub(crate) is_unproven: bool,
    /// Whether another version replaced it while only its canaries ran it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_unpromoted: bool,
    /// Whether its file had `keep_count`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) keeps_count: bool,
    /// The edition that its file has named. `spec` has only an edition that takes effect.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) file_edition: Edition,
    /// The first revision whose tasks can become those of this one by an edit of their files.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) edit_of: Option<u64>,
    /// When it was stored, in seconds since the epoch. Release 0.1.2 and earlier record neither this nor the author.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) created: Option<i64>,
    /// The principal that has stored it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) author: Option<String>,
    /// Why its last rollout has failed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) failure: Option<String>,
    /// The encoded size of the definition.
    pub(crate) bytes: usize,
    #[serde(with = "crate::stored")]
    pub(crate) spec: Arc<Spec>,
}

impl Version {
    /// Returns its definition with the keys of its file that do not distinguish versions.
    pub(crate) fn as_written(&self) -> Spec {
        let edition = self.file_edition.max(self.spec.edition);
        Spec { keep_count: self.keeps_count, edition, ..Spec::clone(&self.spec) }
    }

    /// Identifies it among all versions that a job with this name has had, and reveals nothing of its definition.
    pub(crate) fn stamp(&self) -> String {
        format!("{}@{}", self.number, self.created.unwrap_or(0))
    }

    pub(crate) fn record_failure(&mut self, error: &str) {
        self.failure = Some(error.chars().take(FAILURE_CHARACTERS_MAX).collect());
    }
}

/// The variants are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Goal {
    Run,
    #[default]
    Stop,
    Remove,
}

/// An operator's request that agents pull an image again.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Pull {
    pub(crate) image: String,
    /// The first revision whose tasks have the pulled image.
    pub(crate) revision: u64,
}

impl Header {
    /// Joins the parts of the history in a header that has been read from the log.
    pub(crate) fn with_whole_history(mut self) -> Self {
        self.history.append(&mut self.newer_history);
        self.history.append(&mut self.history_of_0_1_3);
        self.history.sort_by_key(|version| version.number);
        self
    }

    pub(crate) fn author_of_active_change(&self) -> Option<String> {
        self.rollout_author.as_ref().filter(|_| self.rollout.state == RolloutState::InProgress).cloned()
    }

    pub(crate) fn versions(&self) -> impl DoubleEndedIterator<Item = &Version> {
        self.history.iter().chain([&self.current])
    }

    /// Returns a definition of the tasks of a revision, unless it is forgotten.
    pub(crate) fn spec_of(&self, revision: u64) -> Option<&Arc<Spec>> {
        self.versions().find(|version| version.revision == revision).map(|version| &version.spec)
    }

    pub(crate) fn run(&self, number: u64) -> Option<&Run> {
        self.runs.iter().find(|run| run.number == number)
    }

    pub(crate) fn version_of_run(&self, run: &Run) -> &Version {
        self.history.iter().find(|version| version.number == run.version).unwrap_or(&self.current)
    }

    /// Returns the version that an instance should run.
    pub(crate) fn version_of(&self, key: Key) -> &Version {
        match self.run(key.run) {
            Some(run) => self.version_of_run(run),
            None => self.baseline_of(key).unwrap_or(&self.current),
        }
    }

    pub(crate) fn last_stable(&self) -> Option<&Version> {
        self.history.iter().rfind(|version| version.is_stable)
    }

    /// Returns whether the current tasks have already succeeded in a rollout.
    pub(crate) fn is_revision_stable(&self) -> bool {
        self.versions().any(|version| version.is_stable && version.revision == self.current.revision)
    }

    /// Returns the current version, those of active runs, and the one that a failure would restore.
    pub(crate) fn versions_in_use(&self) -> impl Iterator<Item = &Version> {
        let active_runs = self.runs.iter().filter(|run| run.is_active());
        let of_runs = active_runs.map(|run| self.version_of_run(run));
        let fallback = if self.current.is_stable { None } else { self.last_stable() };
        of_runs.chain([&self.current]).chain(fallback)
    }

    pub(crate) fn next_version_number(&self) -> u64 {
        self.versions().map(|version| version.number).max().unwrap_or(0) + 1
    }

    pub(crate) fn next_run_number(&self) -> u64 {
        let last = self.runs.last().map_or(0, |run| run.number);
        last.max(self.skipped_run_numbers) + 1
    }

    pub(crate) fn unlist_run(&mut self, number: u64) {
        self.runs.retain(|run| run.number != number);
        self.requested_runs.remove(&number);
        self.inherited_runs.remove(&number);
        self.partly_known_runs.remove(&number);
        self.runs_without_room.remove(&number);
    }

    pub(crate) fn switch_to(&mut self, version: Version) {
        let mut previous = std::mem::replace(&mut self.current, version);
        previous.is_unpromoted = self.canaries.is_some();
        self.history.push(previous);
        self.history.retain(|version| version.number != 0 && version.number != self.current.number);
        self.history.sort_by_key(|version| version.number);
        let recent = self.history.iter().rev().take(HISTORY_MAX);
        let kept: Vec<_> = recent.chain(self.versions_in_use()).map(|version| version.number).collect();
        self.history.retain(|version| kept.contains(&version.number));
        let revisions: Vec<_> = self.versions().map(|version| version.revision).collect();
        self.digests.retain(|revision, _| revisions.contains(revision));
    }
}
