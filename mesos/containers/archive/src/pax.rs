//! PAX extended headers.

use std::io;
use std::time::{Duration, SystemTime};

use crate::invalid;

/// The records that apply to one entry, in archive order.
#[derive(Default)]
pub(crate) struct Records(Vec<(String, Vec<u8>)>);

impl Records {
    /// Adds records of the form `LENGTH KEY=VALUE\n`. The length delimits them: a value can hold any byte.
    pub(crate) fn parse(&mut self, mut text: &[u8]) -> io::Result<()> {
        while text.first().is_some_and(|byte| *byte != 0) {
            let (key, value, rest) = split_record(text).ok_or_else(|| invalid("malformed PAX record"))?;
            self.0.push((String::from_utf8_lossy(key).into_owned(), value.to_vec()));
            text = rest;
        }
        Ok(())
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (&str, &[u8])> {
        self.0.iter().map(|(key, value)| (key.as_str(), value.as_slice()))
    }

    /// Returns the last value of `key`. An empty value counts as absent.
    pub(crate) fn get(&self, key: &str) -> Option<&[u8]> {
        self.iter().rfind(|(name, _)| *name == key).map(|(_, value)| value).filter(|value| !value.is_empty())
    }

    pub(crate) fn number(&self, key: &str) -> io::Result<Option<u64>> {
        self.get(key).map(decimal).transpose()
    }

    pub(crate) fn time(&self, key: &str) -> io::Result<Option<SystemTime>> {
        let parse = |value| parse_time(value).ok_or_else(|| invalid(format!("invalid PAX record '{key}'")));
        self.get(key).map(parse).transpose()
    }
}

/// Returns the key and value of the first record, and the text after it.
fn split_record(text: &[u8]) -> Option<(&[u8], &[u8], &[u8])> {
    let length = decimal(split_at_byte(text, b' ')?.0).ok()?;
    let (record, rest) = text.split_at_checked(usize::try_from(length).ok()?)?;
    let (key, value) = split_at_byte(split_at_byte(record, b' ')?.1.strip_suffix(b"\n")?, b'=')?;
    Some((key, value, rest))
}

fn split_at_byte(text: &[u8], separator: u8) -> Option<(&[u8], &[u8])> {
    let mut parts = text.splitn(2, |byte| *byte == separator);
    parts.next().zip(parts.next())
}

pub(crate) fn decimal(text: &[u8]) -> io::Result<u64> {
    let number = str::from_utf8(text).ok().and_then(|text| text.parse().ok());
    number.ok_or_else(|| invalid("a PAX record has an invalid number"))
}

/// Parses seconds since the Unix epoch, with an optional sign and fraction.
fn parse_time(text: &[u8]) -> Option<SystemTime> {
    let text = str::from_utf8(text).ok()?;
    let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
    let nanoseconds = format!("{fraction:0<9.9}").parse().ok()?;
    let distance = Duration::new(seconds.parse::<i64>().ok()?.unsigned_abs(), nanoseconds);
    offset_from_epoch(text.starts_with('-'), distance)
}

pub(crate) fn offset_from_epoch(is_before: bool, distance: Duration) -> Option<SystemTime> {
    match is_before {
        true => SystemTime::UNIX_EPOCH.checked_sub(distance),
        false => SystemTime::UNIX_EPOCH.checked_add(distance),
    }
}
