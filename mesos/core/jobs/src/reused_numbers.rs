//! Recognizes a late task whose run number another run has taken.
//!
//! If the registry is lost together with the log, nothing shows that an agent is absent, so the numbers of its runs are
//! not skipped. Such a task cannot be adopted. It stays unclaimed, and may finish its work.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use crate::adoption::Found;
use crate::header::Goal;
use crate::job::Job;

const RANGES_MAX: usize = 64;

/// The numbers of runs that have started or been adopted since entries were lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NumbersAfterLoss {
    numbers: RangeInclusive<u64>,
    /// The highest serial number of a task from another run with one of these numbers.
    inherited_until: u64,
}

impl Job {
    /// Records the number of a run that launches a task.
    pub(crate) fn record_run_number(&mut self, number: u64, inherited_until: u64) {
        let header = &self.header;
        let is_new = number > header.last_copied_run && !header.inherited_runs.contains(&number);
        let is_recorded = header.numbers_after_loss.iter().any(|range| range.numbers.contains(&number));
        if inherited_until == 0 || !is_new || is_recorded {
            return;
        }
        let skipped = header.skipped_run_numbers;
        let is_continued = |range: &&mut NumbersAfterLoss| {
            let first = *range.numbers.start();
            range.inherited_until == inherited_until && skipped < first && first < number
        };
        let ranges = &mut self.header.edit().numbers_after_loss;
        if let Some(range) = ranges.iter_mut().find(is_continued) {
            range.numbers = *range.numbers.start()..=number;
        } else {
            self.take_run_number(number, inherited_until);
        }
    }

    /// Keeps a number from all other runs that have been lost so far.
    pub(crate) fn take_run_number(&mut self, number: u64, inherited_until: u64) {
        let ranges = &mut self.header.edit().numbers_after_loss;
        if ranges.len() >= RANGES_MAX {
            ranges.remove(0);
        }
        ranges.push(NumbersAfterLoss { numbers: number..=number, inherited_until });
    }

    /// Returns whether a task is live and wanted, but another run has had its number.
    pub(crate) fn has_reused_number_of(&self, found: &Found) -> bool {
        let header = &self.header;
        let is_newer = |range: &NumbersAfterLoss| {
            range.numbers.contains(&found.key.run) && found.serial <= range.inherited_until
        };
        header.goal == Goal::Run
            && found.is_live()
            && header.numbers_after_loss.iter().any(is_newer)
            && !header.runs.iter().any(|run| found.belongs_to(run))
    }
}
