//! What is wrong on an agent, as its parts have reported it.

use std::collections::BTreeMap;

use mesos_api::ext::v1::AgentCondition;
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::v1::TimeInfo;
use stout::Time;

/// The most subjects that one source lists for one kind. One more condition counts the rest.
const SUBJECTS_MAX: usize = 10;
const SUBJECT_BYTES_MAX: usize = 256;
const MESSAGE_BYTES_MAX: usize = 512;

/// The subject of the condition that counts the unlisted ones.
const OTHERS: &str = "others";

/// One thing that a source has found to be wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What is affected. It identifies the condition from one report to the next.
    pub subject: String,
    /// The cause and the remedy, for people.
    pub message: String,
}

/// The effect of a report on one condition.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// The condition is new.
    Began(AgentCondition),
    /// The condition has another message, such as a new size.
    Reworded,
    /// The condition no longer holds.
    Ended(AgentCondition),
}

/// The conditions of an agent. Their number and length are bounded, because the master keeps them for each agent.
#[derive(Debug, Default)]
pub struct Conditions {
    reported: BTreeMap<(Kind, &'static str), Vec<AgentCondition>>,
}

impl Conditions {
    /// Replaces the conditions of `kind` that `source` has reported, and returns what has changed.
    pub fn report(
        &mut self,
        source: &'static str,
        kind: Kind,
        findings: Vec<Finding>,
        now: Time,
    ) -> Vec<Change> {
        let mut earlier = self.reported.remove(&(kind, source)).unwrap_or_default();
        let mut changes = Vec::new();
        let mut current = Vec::new();
        for Finding { subject, message } in bounded(findings) {
            let mut condition = AgentCondition {
                kind: Some(kind.into()),
                subject: Some(subject),
                message: Some(message),
                since: Some(TimeInfo { nanoseconds: now.as_nanos() }),
                prevents_launches: prevents_launches(kind).then_some(true),
            };
            if let Some(index) = earlier.iter().position(|it| it.subject == condition.subject) {
                let known = earlier.remove(index);
                condition.since = known.since;
                if known != condition {
                    changes.push(Change::Reworded);
                }
            } else {
                changes.push(Change::Began(condition.clone()));
            }
            current.push(condition);
        }
        changes.extend(earlier.into_iter().map(Change::Ended));
        if !current.is_empty() {
            self.reported.insert((kind, source), current);
        }
        changes
    }

    /// Returns all conditions. Those that prevent launches come first.
    #[must_use]
    pub fn list(&self) -> Vec<AgentCondition> {
        let mut all: Vec<_> = self.reported.values().flatten().cloned().collect();
        all.sort_by_key(|condition| !condition.prevents_launches());
        all
    }

    /// Returns the number of conditions of this kind.
    #[must_use]
    pub fn count(&self, kind: Kind) -> usize {
        self.reported.iter().filter(|((known, _), _)| *known == kind).map(|(_, list)| list.len()).sum()
    }
}

fn prevents_launches(kind: Kind) -> bool {
    match kind {
        Kind::DiskFull | Kind::DiskFailed | Kind::DiskStalled | Kind::NoProcesses | Kind::NoDescriptors => {
            true
        }
        Kind::Unknown | Kind::DiskPressure | Kind::Oversize | Kind::DamagedRecord => false,
    }
}

/// Sorts the findings by subject, so that their order in a report is no change, and applies the limits.
fn bounded(mut findings: Vec<Finding>) -> Vec<Finding> {
    for finding in &mut findings {
        shorten(&mut finding.subject, SUBJECT_BYTES_MAX);
        shorten(&mut finding.message, MESSAGE_BYTES_MAX);
    }
    findings.sort_by(|a, b| a.subject.cmp(&b.subject));
    findings.dedup_by(|a, b| a.subject == b.subject);
    if findings.len() > SUBJECTS_MAX {
        let message =
            format!("{} more, which are listed as these are resolved", findings.len() - SUBJECTS_MAX);
        findings.truncate(SUBJECTS_MAX);
        findings.push(Finding { subject: OTHERS.to_owned(), message });
    }
    findings
}

/// Cuts out the middle of a long text, because the end of a path or of a remedy matters as much as its start.
fn shorten(text: &mut String, bytes_max: usize) {
    const GAP: &str = "...";
    if text.len() > bytes_max {
        let kept = (bytes_max - GAP.len()) / 2;
        let middle = text.floor_char_boundary(kept)..text.ceil_char_boundary(text.len() - kept);
        text.replace_range(middle, GAP);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn finding(subject: &str, message: &str) -> Finding {
        Finding { subject: subject.to_owned(), message: message.to_owned() }
    }

    #[test]
    fn condition_begins_and_ends_once_and_keeps_its_time() {
        let mut conditions = Conditions::default();
        let later = Time::EPOCH + Duration::from_secs(5);
        let began = conditions.report("probe", Kind::DiskFull, vec![finding("/w", "no blocks")], Time::EPOCH);
        assert!(matches!(&began[..], [Change::Began(it)] if it.to_string() == "disk full (/w): no blocks"));
        assert_eq!(conditions.report("probe", Kind::DiskFull, vec![finding("/w", "no blocks")], later), []);

        let reworded = conditions.report("probe", Kind::DiskFull, vec![finding("/w", "no inodes")], later);
        assert_eq!(reworded, [Change::Reworded]);
        assert_eq!(conditions.list()[0].since, Some(TimeInfo { nanoseconds: 0 }));

        let ended = conditions.report("probe", Kind::DiskFull, Vec::new(), later);
        assert!(matches!(ended[..], [Change::Ended(_)]));
        assert_eq!(conditions.list(), []);
    }

    #[test]
    fn source_replaces_only_its_own_conditions() {
        let mut conditions = Conditions::default();
        conditions.report("tasks", Kind::DamagedRecord, vec![finding("task", "")], Time::EPOCH);
        conditions.report("volumes", Kind::DamagedRecord, vec![finding("volume", "")], Time::EPOCH);
        conditions.report("tasks", Kind::DamagedRecord, Vec::new(), Time::EPOCH);
        assert_eq!(conditions.count(Kind::DamagedRecord), 1);
        assert_eq!(conditions.list()[0].subject(), "volume");
    }

    #[test]
    fn conditions_are_bounded_and_the_gravest_come_first() {
        let mut conditions = Conditions::default();
        let many = (0..1000).map(|index| finding(&format!("{}{index}", "é".repeat(500)), &"é".repeat(5000)));
        conditions.report("disk", Kind::DiskPressure, many.collect(), Time::EPOCH);
        conditions.report("probe", Kind::NoProcesses, vec![finding("", "none")], Time::EPOCH);
        let list = conditions.list();
        assert_eq!(list.len(), SUBJECTS_MAX + 2);
        assert!(list[0].prevents_launches());
        assert!(list[1..].iter().all(|it| !it.prevents_launches()));
        assert!(list.iter().all(|it| it.subject().len() <= SUBJECT_BYTES_MAX));
        assert!(list.iter().all(|it| it.message().len() <= MESSAGE_BYTES_MAX));
        assert!(list[SUBJECTS_MAX + 1].message().starts_with("990 more"));
    }
}
