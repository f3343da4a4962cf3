//! One problem, with its fix.

use serde::Serialize;

/// The subject of findings about the cluster as a whole.
pub(super) const CLUSTER: &str = "the cluster";

/// The subject of findings about the machine that runs the command.
pub(super) const THIS_MACHINE: &str = "this machine";

/// How much a finding matters, the most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Severity {
    /// Something does not work, or is about to fail.
    Error,
    /// A check could not run.
    Unchecked,
    /// It works, with a risk that may be intended.
    Warning,
}

impl Severity {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::Unchecked => "unchecked",
            Self::Warning => "warning",
        }
    }
}

/// A problem of one machine or daemon. Its text may come from a server.
#[derive(Debug)]
pub(super) struct Finding {
    pub(super) severity: Severity,
    /// A stable identifier, listed in `docs/doctor.md`.
    pub(super) code: String,
    pub(super) subject: String,
    pub(super) problem: String,
    pub(super) fix: String,
}

impl Finding {
    pub(super) fn error(code: &str, subject: &str, problem: impl Into<String>, fix: &str) -> Self {
        Self {
            severity: Severity::Error,
            code: code.to_owned(),
            subject: subject.to_owned(),
            problem: problem.into(),
            fix: fix.to_owned(),
        }
    }

    pub(super) fn warning(code: &str, subject: &str, problem: impl Into<String>, fix: &str) -> Self {
        Self { severity: Severity::Warning, ..Self::error(code, subject, problem, fix) }
    }

    /// Reports that `what` could not be checked.
    pub(super) fn unchecked(subject: &str, what: &str, reason: &str, fix: &str) -> Self {
        let problem = format!("cannot check {what}: {reason}");
        Self { severity: Severity::Unchecked, ..Self::error("unchecked", subject, problem, fix) }
    }
}
