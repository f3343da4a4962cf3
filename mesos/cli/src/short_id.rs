//! Short forms of agent, framework and task IDs, which tables show on a terminal and commands accept.

use std::collections::{HashMap, HashSet};

use mesos_api::v1::master::response::GetTasks;
use uuid::Uuid;
use uuid::fmt::Hyphenated;

/// Number of leading digits of a UUID that a short ID keeps.
const DIGITS: usize = 8;

/// Returns the ID with its first UUID cut to [`DIGITS`] digits, such as `4e1c2a90-S3`. An ID without a UUID
/// is its own short form.
pub(crate) fn shorten(id: &str) -> String {
    let around_uuid = |at: usize| {
        let end = at + Hyphenated::LENGTH;
        Uuid::try_parse(id.get(at..end)?).ok()?;
        Some(format!("{}{}", id.get(..at + DIGITS)?, id.get(end..)?))
    };
    (0..id.len()).find_map(around_uuid).unwrap_or_else(|| id.to_owned())
}

/// Returns whether `name` is the ID or its short form.
pub(crate) fn is_id_or_short(name: &str, id: &str) -> bool {
    name == id || name == shorten(id)
}

/// The unambiguous short forms of a set of IDs.
#[derive(Default)]
pub(crate) struct ShortIds {
    /// The number of IDs that have each short form.
    counts: HashMap<String, usize>,
}

impl ShortIds {
    pub(crate) fn new<'a>(ids: impl IntoIterator<Item = &'a str>) -> Self {
        let mut counts = HashMap::new();
        for id in HashSet::<&str>::from_iter(ids) {
            *counts.entry(shorten(id)).or_default() += 1;
        }
        Self { counts }
    }

    /// Includes the completed tasks, because commands also look for a task among those.
    pub(crate) fn of_tasks(tasks: &GetTasks) -> Self {
        let all = [&tasks.pending_tasks, &tasks.tasks, &tasks.unreachable_tasks, &tasks.completed_tasks];
        Self::new(all.into_iter().flatten().map(|task| task.task_id.value.as_str()))
    }

    /// Returns the short form of one of the IDs, or the whole ID if that form is ambiguous or unknown.
    pub(crate) fn get(&self, id: &str) -> String {
        let short = shorten(id);
        if self.counts.get(&short) == Some(&1) { short } else { id.to_owned() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const UUID: &str = "4e1c2a90-7d1f-4c55-9d0e-6a3b8f1c2d47";

    #[test]
    fn uuid_is_shortened_anywhere_in_an_id() {
        assert_eq!(shorten(&format!("{UUID}-S3")), "4e1c2a90-S3");
        assert_eq!(shorten(&format!("café-{UUID}")), "café-4e1c2a90");
        assert_eq!(shorten(&format!("app.{UUID}.1")), "app.4e1c2a90.1");
        assert_eq!(shorten(&"é".repeat(40)), "é".repeat(40));
    }

    #[test]
    fn ambiguous_id_is_shown_whole() {
        let [a, b, c] = ["a", "b", "c"].map(|name| format!("{name}-{UUID}"));
        let like_b = b.replace("7d1f", "0000");
        let ids = ShortIds::new([&a, &a, &b, &like_b, &c, "c-4e1c2a90"]);
        assert_eq!(ids.get(&a), "a-4e1c2a90");
        assert_eq!(ids.get(&b), b);
        assert_eq!(ids.get(&c), c);
        assert_eq!(ids.get(UUID), UUID);
    }
}
