//! The output, as text or JSON.

use std::collections::BTreeMap;
use std::io::IsTerminal;

use mesos_auth::Role;
use serde::Serialize;
use serde_json::json;

use super::cluster::Cluster;
use super::finding::{Finding, Severity};
use super::judge;
use super::machine::Machine;
use crate::commands::security::check::abbreviate;
use crate::output::{paint, plain};

/// A finding with all the subjects that have it.
#[derive(Serialize)]
struct Entry {
    severity: Severity,
    code: String,
    subjects: Vec<String>,
    problem: String,
    fix: String,
}

/// The numbers of daemons that were found in the cluster.
#[derive(Serialize)]
struct Daemons {
    masters: usize,
    agents: usize,
    job_servers: usize,
}

/// The findings, the most severe first, and what was checked.
pub(super) struct Report {
    entries: Vec<Entry>,
    work_dirs: Vec<String>,
    cluster: Option<Daemons>,
    is_strict: bool,
    /// Whether the cluster is a `mesos local` that only this machine can reach.
    is_private: bool,
}

impl Report {
    pub(super) fn new(machine: &Machine, cluster: Option<&Cluster>, is_strict: bool) -> Self {
        let mut findings = judge::machine(machine);
        findings.extend(cluster.into_iter().flat_map(judge::cluster));
        let local = cluster.and_then(|cluster| cluster.leader.as_ref().ok()).filter(|leader| leader.is_local);
        let cluster = cluster.map(|cluster| Daemons {
            masters: cluster.with_role(Role::Master).count(),
            agents: cluster.with_role(Role::Agent).count(),
            job_servers: cluster.with_role(Role::Framework).count().max(local.is_some().into()),
        });
        let work_dirs = machine.work_dirs.iter().map(|it| it.path.display().to_string()).collect();
        let is_private = local.is_some_and(|leader| leader.address.ip().is_loopback());
        Self { entries: merge(findings), work_dirs, cluster, is_strict, is_private }
    }

    pub(super) fn passed(&self) -> bool {
        self.entries.iter().all(|entry| entry.severity == Severity::Warning && !self.is_strict)
    }

    pub(super) fn json(&self) -> String {
        let checked = json!({ "work_dirs": self.work_dirs, "cluster": self.cluster });
        json!({ "passed": self.passed(), "checked": checked, "findings": self.entries }).to_string()
    }

    pub(super) fn text(&self) -> String {
        let is_expected = |entry: &&Entry| self.is_private && !self.is_strict && entry.concerns_production();
        let (expected, shown): (Vec<_>, Vec<_>) = self.entries.iter().partition(is_expected);
        let mut lines: Vec<String> = shown.iter().map(|entry| entry.line()).collect();
        if !expected.is_empty() {
            lines.push(format!(
                "'mesos local' is not for production; --strict adds {} warnings about security and availability",
                expected.len()
            ));
        }
        lines.push(self.summary(&shown));
        lines.join("\n")
    }

    fn summary(&self, shown: &[&Entry]) -> String {
        let work_dirs = plain(&self.work_dirs.join(", "));
        let cluster = match &self.cluster {
            Some(Daemons { masters, agents, job_servers }) => {
                format!("and the cluster (masters: {masters}, agents: {agents}, job servers: {job_servers})")
            }
            None => "but no cluster (--master)".to_owned(),
        };
        let count = |severity| shown.iter().filter(|entry| entry.severity == severity).count();
        format!(
            "checked this machine ({work_dirs}) {cluster}; errors: {}, unchecked: {}, warnings: {}",
            count(Severity::Error),
            count(Severity::Unchecked),
            count(Severity::Warning),
        )
    }
}

impl Entry {
    fn concerns_production(&self) -> bool {
        self.code.starts_with("security-") || self.code == "single-master"
    }

    fn line(&self) -> String {
        let Self { severity, code, subjects, problem, fix } = self;
        let color = if *severity == Severity::Warning { "33;1" } else { "31;1" };
        let label = paint(std::io::stdout().is_terminal(), color, severity.name());
        let subjects = abbreviate(&Vec::from_iter(subjects.iter().map(String::as_str)));
        let text = plain(&format!("{subjects}: {problem}; fix: {fix}"));
        match severity {
            Severity::Unchecked => format!("{label} {text}"),
            Severity::Error | Severity::Warning => format!("{label} [{code}] {text}"),
        }
    }
}

/// Merges the findings that differ only in their subject.
fn merge(findings: Vec<Finding>) -> Vec<Entry> {
    let mut merged = BTreeMap::<_, Vec<String>>::new();
    for Finding { severity, code, subject, problem, fix } in findings {
        merged.entry((severity, code, problem, fix)).or_default().push(subject);
    }
    let entries = merged.into_iter();
    entries
        .map(|((severity, code, problem, fix), subjects)| Entry { severity, code, subjects, problem, fix })
        .collect()
}
