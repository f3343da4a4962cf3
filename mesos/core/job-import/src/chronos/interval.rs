//! Converts an ISO 8601 repeating interval, such as `R/2024-03-01T02:30:00Z/P1D`, to a cron expression.

use std::fmt;

const MINUTE: i64 = 60;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;
const WEEK: i64 = 7 * DAY;
const WEEKDAYS: [&str; 7] = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];
const MONTH_LENGTHS: [i64; 12] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/// The reason why no cron expression has the same times as an interval.
#[derive(Debug, thiserror::Error)]
pub(super) enum Mismatch {
    #[error("not a repeating interval of the form R/2024-03-01T02:30:00Z/P1D")]
    Syntax,
    #[error("cron cannot limit the number of runs")]
    Limited,
    #[error("the interval has no start time")]
    NoStart,
    #[error("cron cannot express this period from this start")]
    Period,
    #[error("the time zone is not a name such as Europe/Berlin")]
    Zone,
}

pub(super) struct Cron<'a> {
    pub(super) expression: String,
    /// `None` stands for UTC.
    pub(super) zone: Option<&'a str>,
    /// Whether the interval counts elapsed hours, while cron follows the local clock.
    pub(super) differs_at_dst: bool,
}

impl fmt::Display for Cron<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "cron \"{}\" in {}", self.expression, self.zone.unwrap_or("UTC"))
    }
}

#[derive(Clone, Copy)]
enum Period {
    Seconds(i64),
    Months(i64),
}

struct Start {
    year: i64,
    month: i64,
    day: i64,
    /// Seconds since midnight.
    time: i64,
    /// Seconds ahead of UTC.
    offset: i64,
}

pub(super) fn to_cron<'a>(interval: &str, zone: Option<&'a str>) -> Result<Cron<'a>, Mismatch> {
    let parts: Vec<_> = interval.trim().split('/').collect();
    let (start, period_text) = match parts[..] {
        ["R", "", _] => return Err(Mismatch::NoStart),
        ["R", start, period] => (start, period),
        [count, _, _] if count.strip_prefix('R').and_then(digits).is_some() => return Err(Mismatch::Limited),
        _ => return Err(Mismatch::Syntax),
    };
    let mut start = Start::parse(start).ok_or(Mismatch::Syntax)?;
    let period = Period::parse(period_text).ok_or(Mismatch::Period)?;
    // With a time zone, Chronos reads the start as a local time and ignores its offset.
    if zone.is_some() {
        start.offset = 0;
    }
    let zone = zone.filter(|name| !["UTC", "GMT", "Etc/UTC"].contains(name));
    if zone.is_some_and(|name| !is_zone_name(name)) {
        return Err(Mismatch::Zone);
    }
    let expression = expression(&start, period).ok_or(Mismatch::Period)?;
    let counts_hours =
        period_text.contains('T') && matches!(period, Period::Seconds(length) if length > HOUR);
    Ok(Cron { expression, zone, differs_at_dst: zone.is_some() && counts_hours })
}

/// Returns the period of an endless interval in seconds, unless it counts months.
pub(super) fn fixed_period(interval: &str) -> Option<u32> {
    let ["R", start, period] = interval.trim().split('/').collect::<Vec<_>>()[..] else { return None };
    match Period::parse(period)? {
        Period::Seconds(seconds) if start.is_empty() || Start::parse(start).is_some() => {
            seconds.try_into().ok()
        }
        _ => None,
    }
}

fn is_zone_name(name: &str) -> bool {
    name.contains('/') && name.chars().all(|it| it.is_ascii_alphanumeric() || "/_+-".contains(it))
}

fn expression(start: &Start, period: Period) -> Option<String> {
    let shifted = start.time - start.offset;
    let day_shift = shifted.div_euclid(DAY);
    let time = shifted.rem_euclid(DAY);
    let hour = time / HOUR;
    let minute = time % HOUR / MINUTE;
    let second = time % MINUTE;
    let day = start.day + day_shift;
    let is_day_within = |length| (1..=length).contains(&day) && start.day <= length;

    let fields = match period {
        Period::Seconds(length) if length < MINUTE => {
            return Some(format!("{} * * * * *", steps(second, length, 60)?));
        }
        Period::Seconds(length) if length < HOUR && length % MINUTE == 0 => {
            format!("{} * * * *", steps(minute, length / MINUTE, 60)?)
        }
        Period::Seconds(length) if length < DAY && length % HOUR == 0 => {
            format!("{minute} {} * * *", steps(hour, length / HOUR, 24)?)
        }
        Period::Seconds(DAY) => format!("{minute} {hour} * * *"),
        Period::Seconds(WEEK) => {
            let weekday = (start.weekday() + day_shift).rem_euclid(7);
            format!("{minute} {hour} * * {}", WEEKDAYS[weekday as usize])
        }
        Period::Months(12) if is_day_within(MONTH_LENGTHS[start.month as usize - 1]) => {
            format!("{minute} {hour} {day} {} *", start.month)
        }
        Period::Months(1) if is_day_within(28) => format!("{minute} {hour} {day} * *"),
        _ => return None,
    };
    Some(if second == 0 { fields } else { format!("{second} {fields}") })
}

/// Returns a field that matches `value` and every `step` from it, if `step` divides the field's `range`.
fn steps(value: i64, step: i64, range: i64) -> Option<String> {
    if range % step != 0 {
        return None;
    }
    Some(match value % step {
        _ if step == 1 => "*".to_owned(),
        0 => format!("*/{step}"),
        first => format!("{first}-{}/{step}", range - 1),
    })
}

impl Period {
    /// Parses a period that is longer than zero, and does not mix months with shorter units.
    fn parse(text: &str) -> Option<Self> {
        let text = text.strip_prefix('P')?;
        let (date, time) = text.split_once('T').unwrap_or((text, ""));
        let mut months = 0;
        let mut seconds = 0;
        let date_terms = date.split_inclusive(char::is_alphabetic).map(|term| (term, true));
        let time_terms = time.split_inclusive(char::is_alphabetic).map(|term| (term, false));
        for (term, is_date) in date_terms.chain(time_terms) {
            let (number, unit) = term.split_at_checked(term.len() - 1)?;
            let (total, factor) = match (unit, is_date) {
                ("Y", true) => (&mut months, 12),
                ("M", true) => (&mut months, 1),
                ("W", true) => (&mut seconds, WEEK),
                ("D", true) => (&mut seconds, DAY),
                ("H", false) => (&mut seconds, HOUR),
                ("M", false) => (&mut seconds, MINUTE),
                ("S", false) => (&mut seconds, 1),
                _ => return None,
            };
            *total = (digits(number)? * factor).checked_add(*total)?;
        }
        match (months, seconds) {
            (0, 1..) => Some(Self::Seconds(seconds)),
            (1.., 0) => Some(Self::Months(months)),
            _ => None,
        }
    }
}

impl Start {
    /// Parses a date with an optional time and offset. Fractions of a second are ignored.
    fn parse(text: &str) -> Option<Self> {
        let (date, rest) = text.split_once('T').unwrap_or((text, "00"));
        let numbers: Vec<_> = date.split('-').map(digits).collect::<Option<_>>()?;
        let [year @ 1..=9999, month @ 1..=12, day @ 1..=31] = numbers[..] else { return None };
        let (time, offset) = rest.split_at(rest.find(['Z', '+', '-']).unwrap_or(rest.len()));
        let offset = match offset.split_at_checked(1) {
            None | Some(("Z", "")) => 0,
            Some(("+", amount)) => clock_seconds(amount)?,
            Some(("-", amount)) => -clock_seconds(amount)?,
            Some(_) => return None,
        };
        let time = clock_seconds(time.split('.').next()?)?;
        Some(Self { year, month, day, time, offset })
    }

    /// Returns the day of the week, with 0 for Sunday.
    fn weekday(&self) -> i64 {
        let leap_years_until = if self.month > 2 { self.year } else { self.year - 1 };
        let leap_days = leap_years_until / 4 - leap_years_until / 100 + leap_years_until / 400;
        let earlier_months: i64 = MONTH_LENGTHS[..self.month as usize - 1].iter().sum();
        // Day 1 of year 1 is a Monday.
        ((self.year - 1) * 365 + leap_days + earlier_months + self.day) % 7
    }
}

/// Parses `hh`, `hh:mm` or `hh:mm:ss`, with or without the colons.
fn clock_seconds(text: &str) -> Option<i64> {
    let compact = text.replace(':', "");
    if ![2, 4, 6].contains(&compact.len()) {
        return None;
    }
    let number = digits(&format!("{compact:0<6}"))?;
    let hours = number / 10_000;
    let minutes = number / 100 % 100;
    let seconds = number % 100;
    (hours < 24 && minutes < 60 && seconds < 60).then_some(hours * HOUR + minutes * MINUTE + seconds)
}

fn digits(text: &str) -> Option<i64> {
    text.parse::<u32>().ok().map(i64::from)
}
