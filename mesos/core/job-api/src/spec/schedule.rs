//! Cron schedules and fixed intervals. Times are seconds since the epoch.

use croner::Cron;
use croner::errors::CronError;
use croner::parser::{CronParser, FixedTimeRule, Year};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use serde::{Deserialize, Serialize};

use super::{Interval, any_case, is_default};

/// The `schedule` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Schedule {
    /// Five fields as in crontab, six with seconds first, or a name such as `@daily`. A day must match both
    /// day fields if one starts with `*`, and otherwise either. `mesos job plan` shows the next three runs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub cron: String,
    /// Instead of `cron`: a fixed interval of whole seconds, such as `"90m"`. Runs are due at its multiples
    /// since the Unix epoch.
    #[serde(default, skip_serializing_if = "is_default")]
    pub every: Option<Interval>,
    /// With `cron`: an IANA name. Defaults to UTC. The rules are built into the binary. A job with a fixed
    /// time of day runs exactly once on the days when daylight saving time begins or ends.
    pub time_zone: Option<String>,
    /// What happens if the previous run is still active.
    #[serde(default, deserialize_with = "any_case")]
    pub overlap: Overlap,
    /// What happens to runs that are more than a minute overdue because no job server was the leader.
    #[serde(default, deserialize_with = "any_case")]
    pub missed: Missed,
}

/// The policy for overlapping runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Overlap {
    /// Skip the new run.
    #[default]
    Skip,
    /// Start it when the previous one ends. At most one run waits.
    Queue,
    /// Cancel the previous run.
    Replace,
    /// Run up to ten at once.
    Allow,
}

/// The policy for missed runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Missed {
    /// Start the latest one.
    #[default]
    Run,
    /// Wait for the next one.
    Skip,
}

impl Schedule {
    pub(super) fn pattern(&self) -> Result<Cron, CronError> {
        CronParser::builder()
            .year(Year::Disallowed)
            .sloppy_ranges(true)
            .fixed_time_rule(FixedTimeRule::NoWildcard)
            .dom_and_dow(self.has_starred_day_field())
            .build()
            .parse(&self.cron)
    }

    /// In crontab(5), a day must match both day fields if one starts with `*`, and otherwise either of them.
    fn has_starred_day_field(&self) -> bool {
        let fields: Vec<_> = self.cron.split_whitespace().collect();
        match fields[..] {
            [.., day, _month, weekday] => day.starts_with('*') || weekday.starts_with('*'),
            _ => false,
        }
    }

    pub(super) fn zoned(&self, time: i64) -> Option<ZonedDateTime> {
        let zone = TimeZone::get(self.time_zone.as_deref().map_or("UTC", str::trim)).ok()?;
        Some(Timestamp::from_second(time).ok()?.to_zoned_datetime(zone))
    }

    fn interval_seconds(&self) -> Option<i64> {
        i64::try_from(self.every?.0.as_secs()).ok()
    }

    /// Returns the first occurrence after `time`.
    pub fn next(&self, time: i64) -> Option<i64> {
        if let Some(seconds) = self.interval_seconds() {
            return self.previous(time)?.checked_add(seconds);
        }
        let found = self.pattern().ok()?.find_next_occurrence(&self.zoned(time)?, false).ok()?;
        Some(found.timestamp().as_second())
    }

    /// Returns the occurrences after `time`.
    pub fn upcoming(&self, time: i64) -> impl Iterator<Item = i64> {
        std::iter::successors(self.next(time), |previous| self.next(*previous))
    }

    /// Returns the last occurrence up to `time`.
    pub fn previous(&self, time: i64) -> Option<i64> {
        if let Some(seconds) = self.interval_seconds() {
            return time.checked_sub(time.checked_rem_euclid(seconds)?);
        }
        let found = self.pattern().ok()?.find_previous_occurrence(&self.zoned(time)?, true).ok()?;
        Some(found.timestamp().as_second())
    }
}
