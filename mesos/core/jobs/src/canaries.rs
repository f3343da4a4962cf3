//! Canaries: the first few instances try a new version, each beside its old task, and the others wait for promotion.

use std::collections::BTreeMap;

use mesos_job_api::RolloutState;
use mesos_job_api::spec::Promotion;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::error::{Error, require};
use crate::header::{Header, Version};
use crate::instance::Key;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::Progress;
use crate::step::Step;
use crate::task::Task;

/// How far the canaries are. The variants are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Canaries {
    Starting,
    AwaitingPromotion,
}

impl Header {
    /// Returns the version of an instance that is no canary, while there are canaries.
    pub(crate) fn baseline_of(&self, key: Key) -> Option<&Version> {
        let is_excluded = self.canaries.is_some() && key.index >= self.current.spec.update.canaries;
        if is_excluded { self.last_stable() } else { None }
    }

    /// Returns the revisions that have been tried only on canaries.
    pub(crate) fn unpromoted_revisions(&self) -> Vec<u64> {
        let mut is_unpromoted: BTreeMap<_, _> =
            self.history.iter().map(|it| (it.revision, it.is_unpromoted)).collect();
        is_unpromoted.insert(self.current.revision, self.canaries.is_some());
        is_unpromoted
            .into_iter()
            .filter(|(_, is_unpromoted)| *is_unpromoted)
            .map(|(revision, _)| revision)
            .collect()
    }

    pub(crate) fn awaits_promotion(&self) -> bool {
        self.canaries == Some(Canaries::AwaitingPromotion) && self.rollout.state == RolloutState::InProgress
    }
}

impl Job {
    /// Decides whether a version that has just replaced one of this revision begins with canaries.
    pub(crate) fn plan_canaries(&mut self, previous_revision: u64) {
        let header = &self.header;
        let is_in_use = header.canaries.is_some() || self.tasks().next().is_some();
        let has_baseline = header.last_stable().is_some() && is_in_use;
        let are_needed = has_baseline && self.spec().update.canaries > 0 && !header.is_revision_stable();
        // A change that replaces no task does not take back a promotion.
        let is_promoted = header.current.revision == previous_revision && header.canaries.is_none();
        self.header.edit().canaries = (are_needed && !is_promoted).then_some(Canaries::Starting);
    }

    /// Takes the next step once all canaries have been healthy for long enough.
    pub(crate) fn accept_canaries(&mut self, step: &mut Step) {
        if self.header.rollout.state != RolloutState::InProgress {
            return;
        }
        let name = &self.spec().name;
        if self.spec().update.promote == Promotion::Auto {
            step.log(format!("promoting the canaries of job '{name}'"));
            self.end_canaries(step.now);
            step.repeat();
        } else if self.header.canaries == Some(Canaries::Starting) {
            step.log(format!("the canaries of job '{name}' await promotion"));
            self.header.edit().canaries = Some(Canaries::AwaitingPromotion);
        }
    }

    /// Returns why the canaries would not pass now. They go on awaiting promotion after one has ended.
    pub(crate) fn canary_problem(&self, inventory: &Inventory, now: Time) -> Option<String> {
        if let Some(problem) =
            self.first_unready_instance().or_else(|| self.first_disconnected_canary(inventory))
        {
            return Some(problem);
        }
        let time = self.spec().observation_time();
        let has_passed =
            |task: &Task| task.is_current(self.header.current.revision) && task.has_served_for(time, now);
        let (key, _) = self.updated().find(|(_, instance)| !instance.tasks.iter().any(has_passed))?;
        Some(format!(
            "instance {} is not known to have been healthy for {}",
            key.index,
            stout::duration::format(time)
        ))
    }

    fn first_disconnected_canary(&self, inventory: &Inventory) -> Option<String> {
        self.updated().find_map(|(key, instance)| {
            let canary = instance.tasks.iter().find(|task| task.is_current(self.header.current.revision))?;
            let describe = || {
                format!(
                    "instance {} cannot be observed without a connection to agent {}",
                    key.index, canary.hostname
                )
            };
            let is_disconnected =
                canary.disconnected_at.is_some() || inventory.is_disconnected(&canary.agent);
            is_disconnected.then(describe)
        })
    }

    pub(crate) fn check_promotion(&self) -> Result<(), Error> {
        require(self.header.canaries.is_some(), "the job has no canaries to promote")?;
        require(self.count() > 0, "no canary is running: start the job first")?;
        let has_failed = self.header.rollout.state != RolloutState::InProgress;
        require(!has_failed, "the canaries have failed: apply the file again, or roll back")?;
        match self.first_unready_instance() {
            Some(problem) => Err(Error::Invalid(format!("the canaries cannot be promoted: {problem}"))),
            None => Ok(()),
        }
    }

    pub(crate) fn promote(&mut self, now: Time) {
        self.end_canaries(now);
        self.due = now;
    }

    fn end_canaries(&mut self, now: Time) {
        self.header.edit().canaries = None;
        self.progress = Progress::new(now);
        for instance in self.instances.values_mut() {
            instance.renew_request();
        }
    }
}
