//! Offer filters and their expiration.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::Filters;
use mesos_resources::Resources;
use stout::Time;

use crate::table::{AgentKey, FrameworkKey, RoleKey};

/// The filter duration to use if `refuse_seconds` is unset or invalid.
const REFUSE_DEFAULT: Duration = Duration::from_secs(5);
/// The maximum filter duration.
const REFUSE_MAX: Duration = Duration::from_secs(365 * 24 * 60 * 60);

/// The expiry queue is not compacted while it has fewer entries than this.
const COMPACTION_MIN: usize = 1024;

/// Returns the duration of the filter to install, or `None` for no filter.
pub(crate) fn filter_duration(filters: &Filters) -> Option<Duration> {
    let Some(seconds) = filters.refuse_seconds else { return Some(REFUSE_DEFAULT) };
    if seconds > REFUSE_MAX.as_secs_f64() {
        return Some(REFUSE_MAX);
    }
    // Negative values and NaN fail to convert.
    let time = Duration::try_from_secs_f64(seconds).unwrap_or(REFUSE_DEFAULT);
    (!time.is_zero()).then_some(time)
}

/// A filter for a declined offer. Blocks offers of any subset of `resources`.
#[derive(Clone, Debug)]
pub(crate) struct OfferFilter {
    pub(crate) resources: Resources,
    pub(crate) until: Time,
    pub(crate) number: u64,
    /// Counts this filter toward its role's total; see [`FilterCount`].
    pub(crate) _counted: FilterCount,
}

/// Counts a role's filters by reference count. Each filter holds one clone, so the count stays correct
/// wherever a filter is stored or dropped.
#[derive(Clone, Debug, Default)]
pub(crate) struct FilterCount(Arc<()>);

impl FilterCount {
    pub(crate) fn get(&self) -> usize {
        Arc::strong_count(&self.0).saturating_sub(1)
    }
}

/// The scheduled expiration of a filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Expiry {
    at: Time,
    pub(crate) number: u64,
    /// The number of periodic runs before the filter was installed.
    ticks: u64,
    pub(crate) framework: FrameworkKey,
    /// The filter's role, or `None` for an inverse offer filter, which applies to all roles.
    pub(crate) role: Option<RoleKey>,
    pub(crate) agent: AgentKey,
}

/// A queue of filter expirations, earliest first.
#[derive(Debug, Default)]
pub(crate) struct Expiries {
    heap: BinaryHeap<Reverse<Expiry>>,
    numbers: u64,
    ticks: u64,
    /// The queue's length after the last compaction.
    compacted_len: usize,
}

impl Expiries {
    /// Schedules a filter's expiration and returns the filter's unique number.
    pub(crate) fn schedule(
        &mut self,
        at: Time,
        framework: FrameworkKey,
        role: Option<RoleKey>,
        agent: AgentKey,
    ) -> u64 {
        self.numbers += 1;
        let (number, ticks) = (self.numbers, self.ticks);
        self.heap.push(Reverse(Expiry { at, number, ticks, framework, role, agent }));
        number
    }

    /// Pops the earliest entry if it expired before `now` and at least one periodic run has seen its filter.
    pub(crate) fn pop(&mut self, now: Time) -> Option<Expiry> {
        let Reverse(first) = self.heap.peek()?;
        if first.at >= now || first.ticks == self.ticks {
            return None;
        }
        self.heap.pop().map(|Reverse(expiry)| expiry)
    }

    /// Returns whether the queue has grown enough since the last compaction to make another worthwhile.
    pub(crate) fn needs_compaction(&self) -> bool {
        self.heap.len() > 2 * self.compacted_len + COMPACTION_MIN
    }

    /// Removes the entries of filters that were dropped before they expired.
    pub(crate) fn compact(&mut self, is_live: impl Fn(&Expiry) -> bool) {
        self.heap.retain(|Reverse(expiry)| is_live(expiry));
        self.compacted_len = self.heap.len();
    }

    /// Counts a periodic run.
    pub(crate) fn tick(&mut self) {
        self.ticks += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::table::Key;

    #[test]
    fn expiries_of_dropped_filters_do_not_accumulate() {
        let mut expiries = Expiries::default();
        let (framework, agent) = (FrameworkKey::new(0), AgentKey::new(0));
        for _ in 0..10_000 {
            let last = expiries.schedule(Time::EPOCH + REFUSE_MAX, framework, None, agent);
            if expiries.needs_compaction() {
                expiries.compact(|expiry| expiry.number == last);
            }
        }
        assert!(expiries.heap.len() <= 1 + 2 * COMPACTION_MIN);
    }

    #[test]
    fn filter_duration_is_refuse_seconds_within_limits() {
        let year = 365.0 * 86400.0;
        for (seconds, expected) in [
            (None, Some(5.0)),
            (Some(0.0), None),
            (Some(-0.0), None),
            (Some(-1.0), Some(5.0)),
            (Some(f64::NAN), Some(5.0)),
            (Some(f64::NEG_INFINITY), Some(5.0)),
            (Some(0.25), Some(0.25)),
            (Some(1e9), Some(year)),
            (Some(f64::INFINITY), Some(year)),
        ] {
            let found = filter_duration(&Filters { refuse_seconds: seconds });
            assert_eq!(found.map(|time| time.as_secs_f64()), expected, "{seconds:?}");
        }
    }
}
