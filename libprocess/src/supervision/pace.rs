//! How soon and how often a supervisor restarts its children.

use std::time::Duration;

use super::Backoff;

/// How long starts may keep failing before those who wait for them are told the cause. The attempts go on.
pub(crate) const START_PATIENCE: Duration = Duration::from_secs(30);

/// The settings of a supervisor's restarts. Each is `None` unless the user has set it.
#[derive(Debug, Default)]
pub(super) struct Pace {
    pub(super) backoff: Option<Backoff>,
    pub(super) limit: Option<Limit>,
}

/// The restart intensity.
#[derive(Debug, Clone, Copy)]
pub(super) struct Limit {
    pub(super) restarts_max: usize,
    pub(super) within: Duration,
}

impl Pace {
    /// Returns the delay after this many consecutive failures.
    pub(super) fn delay(&self, failures: u32) -> Duration {
        match &self.backoff {
            Some(backoff) => backoff.wait(failures),
            None if failures <= 1 => Duration::ZERO,
            None => {
                let delay_max = self.limit.map_or(Duration::MAX, Limit::reachable_delay);
                Backoff::default().wait(failures - 1).min(delay_max)
            }
        }
    }

    /// Returns how long a child must run for its failures to be forgotten.
    pub(super) fn reset_after(&self) -> Duration {
        self.backoff.clone().unwrap_or_default().reset_after()
    }

    /// Returns whether it is time to report a child that has never started.
    pub(super) fn is_start_overdue(&self, failed_starts: usize, failing_for: Duration) -> bool {
        match self.limit {
            Some(limit) => failed_starts > limit.restarts_max,
            None => failing_for >= START_PATIENCE,
        }
    }
}

impl Limit {
    /// Returns a delay with which a child that keeps failing exceeds the limit. Delays take half of the period,
    /// and the rest is left for the attempts.
    fn reachable_delay(self) -> Duration {
        u32::try_from(self.restarts_max).map_or(Duration::ZERO, |restarts| self.within / restarts.max(1) / 2)
    }
}
