//! The entries of `files`.

use mesos_task_options::template::{Dependency, Template};
use serde::{Deserialize, Serialize};

use super::{Spec, is_default};

/// A file that is rendered from a template.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct File {
    /// The path in the container.
    pub path: String,
    /// The template.
    pub template: Option<String>,
    /// The name of a file that has the template. The `mesos` command replaces it with `template`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub source: Option<String>,
    /// What follows when new endpoints change the file.
    #[serde(default)]
    #[cfg_attr(test, schemars(with = "String"))]
    pub on_change: OnChange,
}

/// The reaction to a rewritten file. Its text is part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum OnChange {
    /// The task is replaced as in an update.
    #[default]
    Restart,
    /// There is none.
    Nothing,
    /// The task gets a signal.
    Signal(Signal),
}

/// A signal that asks programs to read their configuration again. The values are those of Linux.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// SIGHUP.
    Hangup = 1,
    /// SIGUSR1.
    User1 = 10,
    /// SIGUSR2.
    User2 = 12,
}

const REACTIONS: [(&str, OnChange); 5] = [
    ("restart", OnChange::Restart),
    ("nothing", OnChange::Nothing),
    ("SIGHUP", OnChange::Signal(Signal::Hangup)),
    ("SIGUSR1", OnChange::Signal(Signal::User1)),
    ("SIGUSR2", OnChange::Signal(Signal::User2)),
];

impl TryFrom<String> for OnChange {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_meant = |name: &str| {
            [name, name.trim_start_matches("SIG")].iter().any(|name| name.eq_ignore_ascii_case(text.trim()))
        };
        let found = REACTIONS.into_iter().find(|(name, _)| is_meant(name));
        found.map(|(_, reaction)| reaction).ok_or("expected restart, nothing, SIGHUP, SIGUSR1 or SIGUSR2")
    }
}

impl From<OnChange> for String {
    fn from(reaction: OnChange) -> Self {
        REACTIONS.into_iter().filter(|(_, it)| *it == reaction).map(|(name, _)| name).collect()
    }
}

/// The use of another job's endpoints in a file.
pub(crate) struct Reference {
    /// The position in `files`.
    pub(crate) file: usize,
    pub(crate) dependency: Dependency,
    /// Whether a change of the endpoints replaces the tasks.
    pub(crate) restarts: bool,
}

impl File {
    /// Returns `None` only for a file that has not been validated.
    pub(crate) fn parsed(&self) -> Option<Template> {
        Template::parse(self.template.as_ref()?).ok()
    }
}

impl Spec {
    pub(crate) fn references(&self) -> Vec<Reference> {
        let mut references = Vec::new();
        for (index, file) in self.files.iter().enumerate() {
            let restarts = file.on_change == OnChange::Restart && self.kind.is_service();
            for dependency in file.parsed().iter().flat_map(Template::dependencies) {
                references.push(Reference { file: index, dependency: dependency.clone(), restarts });
            }
        }
        references
    }

    /// Returns the names of the jobs whose endpoints the files use.
    pub(crate) fn referenced_jobs(&self) -> Vec<String> {
        let mut jobs: Vec<_> =
            self.references().into_iter().map(|reference| reference.dependency.job).collect();
        jobs.sort_unstable();
        jobs.dedup();
        jobs
    }
}
