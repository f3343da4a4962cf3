//! Common validators for flag values.

use std::ops::RangeInclusive;

use super::FlagValue;

fn text(value: &impl FlagValue) -> String {
    value.to_text().unwrap_or_default()
}

/// Returns a validator that requires a value of at least `least`.
pub fn at_least<T: FlagValue + PartialOrd>(least: T) -> impl Fn(&T) -> Result<(), String> {
    move |value| {
        if *value >= least {
            return Ok(());
        }
        Err(format!("'{}' is less than the minimum of {}", text(value), text(&least)))
    }
}

/// Returns a validator that requires a value within `range`.
pub fn within<T: FlagValue + PartialOrd>(range: RangeInclusive<T>) -> impl Fn(&T) -> Result<(), String> {
    move |value| {
        if range.contains(value) {
            return Ok(());
        }
        Err(format!("'{}' is not between {} and {}", text(value), text(range.start()), text(range.end())))
    }
}

/// Returns a validator that requires one of `choices`.
pub fn one_of(choices: &'static [&'static str]) -> impl Fn(&String) -> Result<(), String> {
    move |value| {
        if choices.contains(&value.as_str()) {
            return Ok(());
        }
        Err(format!("'{value}' is not one of '{}'", choices.join("', '")))
    }
}
