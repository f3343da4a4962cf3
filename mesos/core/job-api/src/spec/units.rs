//! Durations, sizes, CPUs and keywords as people write them.

use std::time::Duration;

use serde::de::{DeserializeOwned, Error, IntoDeserializer};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

const INTERVAL_MAX: Duration = Duration::from_hours(366 * 24);
const EXPECTED_CPUS: &str = r#"expected a number, such as 0.5 or "500m""#;

/// A duration such as `"90s"`, `"1h30m"` or `"2days"`, or a number of seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "String"))]
pub struct Interval(pub Duration);

impl Interval {
    pub(crate) fn seconds(seconds: u64) -> Self {
        Self(Duration::from_secs(seconds))
    }

    fn parse(text: &str) -> Option<Duration> {
        let span: jiff::Span = text.trim().to_ascii_lowercase().parse().ok()?;
        span.to_duration(jiff::SpanRelativeTo::days_are_24_hours()).ok()?.try_into().ok()
    }
}

impl Serialize for Interval {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let signed = jiff::SignedDuration::try_from(self.0).map_err(serde::ser::Error::custom)?;
        serializer.collect_str(&format_args!("{signed:#}"))
    }
}

impl<'de> Deserialize<'de> for Interval {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let duration = match Value::deserialize(deserializer)? {
            Value::String(text) => Self::parse(&text),
            other => other.as_f64().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok()),
        };
        let valid = duration.filter(|it| *it <= INTERVAL_MAX).map(Self);
        valid.ok_or_else(|| Error::custom(r#"expected a duration of up to a year, such as "30s" or "1h30m""#))
    }
}

/// A number of megabytes, which can also be written as `"512MB"` or `"1.5GB"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "String"))]
pub struct Size(pub u32);

impl Size {
    fn parse(text: &str) -> Option<f64> {
        let text = text.trim().to_ascii_lowercase();
        let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
        let factor = match unit {
            "" | "m" | "mb" | "mi" | "mib" => 1,
            "g" | "gb" | "gi" | "gib" => 1 << 10,
            "t" | "tb" | "ti" | "tib" => 1 << 20,
            _ => return None,
        };
        Some(number.trim().parse::<f64>().ok()? * f64::from(factor))
    }
}

impl Serialize for Size {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}MB", self.0))
    }
}

impl<'de> Deserialize<'de> for Size {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let megabytes = match Value::deserialize(deserializer)? {
            Value::String(text) => Self::parse(&text),
            other => other.as_f64(),
        };
        let valid =
            megabytes.filter(|it| (0.0..=u32::MAX.into()).contains(it)).map(|it| Self(it.ceil() as u32));
        valid.ok_or_else(|| Error::custom(r#"expected a size in MB, GB or TB, such as "512MB" or "2GB""#))
    }
}

/// Reads a number of CPUs, which can also be written in thousandths, as `"500m"`.
pub(super) fn cpus<'de, D: Deserializer<'de>>(deserializer: D) -> Result<f64, D::Error> {
    optional_cpus(deserializer)?.ok_or_else(|| Error::custom(EXPECTED_CPUS))
}

pub(super) fn optional_cpus<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<f64>, D::Error> {
    let cpus = match Value::deserialize(deserializer)? {
        Value::Null => return Ok(None),
        Value::String(text) => match text.trim().strip_suffix('m') {
            Some(thousandths) => thousandths.trim().parse().ok().map(|number: f64| number / 1000.0),
            None => text.trim().parse().ok(),
        },
        other => other.as_f64(),
    };
    cpus.filter(|number| number.is_finite()).map(Some).ok_or_else(|| Error::custom(EXPECTED_CPUS))
}

pub(super) fn any_case<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    deserializer: D,
) -> Result<T, D::Error> {
    T::deserialize(String::deserialize(deserializer)?.trim().to_ascii_lowercase().into_deserializer())
}
