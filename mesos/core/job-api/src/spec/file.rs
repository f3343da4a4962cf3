//! The entries of `files`.

use mesos_task_options::messages::{EDITED_FILES, OWN_INSTANCES};
use mesos_task_options::template::{Dependency, Template};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::{Spec, is_default};

/// A file that is rendered from a template.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct File {
    /// Where the file appears: in the sandbox, or with an image at an absolute path.
    pub path: String,
    /// Its content, as a template.
    pub template: Option<String>,
    /// Instead of `template`: a file beside the job file. `mesos job` reads it, and sends its content as
    /// `template`, without a BOM.
    #[serde(default, skip_serializing_if = "is_default")]
    pub source: Option<String>,
    /// What follows when new endpoints change the file: `restart`, `SIGHUP`, `SIGUSR1`, `SIGUSR2` or
    /// `nothing`.
    #[serde(default)]
    #[cfg_attr(test, schemars(with = "String"))]
    pub on_change: OnChange,
    /// What follows when you change the template of a service. It has the values and the default of
    /// `on_change`.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(test, schemars(with = "String"))]
    pub on_edit: OnChange,
    /// Whether the text is the content itself, and no template.
    #[serde(default, skip_serializing_if = "is_default")]
    pub literal: bool,
    /// Its permissions as octal digits, such as `"0600"`. Defaults to `"0644"`. The owner is the job's user.
    #[serde(default, skip_serializing_if = "is_default")]
    pub mode: Option<Mode>,
}

/// The permissions of a file, which are written as octal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "String"))]
pub struct Mode(pub u32);

impl Serialize for Mode {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{:04o}", self.0))
    }
}

impl<'de> Deserialize<'de> for Mode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let digits = match Value::deserialize(deserializer)? {
            Value::String(text) => text,
            other => other.to_string(),
        };
        match u32::from_str_radix(digits.trim().trim_start_matches("0o"), 8) {
            Ok(bits @ 0..=0o777) => Ok(Self(bits)),
            _ => Err(Error::custom(r#"expected octal permissions up to "0777", such as "0600""#)),
        }
    }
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
pub struct Reference {
    /// The position in `files`.
    pub file: usize,
    /// The endpoints that the file uses.
    pub dependency: Dependency,
    /// Whether a change of the endpoints replaces the tasks.
    pub restarts: bool,
}

impl Reference {
    pub(crate) fn is_to_own_instances(&self) -> bool {
        self.dependency.job == OWN_INSTANCES
    }

    /// Returns the name of the job to which a file of `owner` refers.
    pub fn job<'a>(&'a self, owner: &'a Spec) -> &'a str {
        if self.is_to_own_instances() { &owner.name } else { &self.dependency.job }
    }
}

impl File {
    /// Returns `None` for a literal file, and for one that has not been validated.
    pub(crate) fn parsed(&self) -> Option<Template> {
        if self.literal {
            return None;
        }
        Template::parse(self.template.as_ref()?).ok()
    }

    /// Returns whether a running task can get another template.
    pub fn is_editable(&self) -> bool {
        self.on_edit != OnChange::Restart
    }

    /// Returns whether its template has syntax that came with release 0.1.3, which the stored form records.
    pub fn has_newer_syntax(&self) -> bool {
        !self.literal && self.template.as_deref().is_some_and(Template::has_newer_syntax)
    }
}

impl Spec {
    /// Returns each use of a job's endpoints in the files.
    pub fn references(&self) -> Vec<Reference> {
        let mut references = Vec::new();
        for (index, file) in self.files.iter().enumerate() {
            let restarts = file.on_change == OnChange::Restart && self.kind.is_service();
            for dependency in file.parsed().iter().flat_map(Template::dependencies) {
                references.push(Reference { file: index, dependency: dependency.clone(), restarts });
            }
        }
        references
    }

    /// Returns the names of the jobs whose endpoints the files use. [`OWN_INSTANCES`] and [`EDITED_FILES`] count as jobs.
    pub fn referenced_jobs(&self) -> Vec<String> {
        let mut jobs: Vec<_> =
            self.references().into_iter().map(|reference| reference.dependency.job).collect();
        if self.files.iter().any(File::is_editable) {
            jobs.push(EDITED_FILES.to_owned());
        }
        jobs.sort_unstable();
        jobs.dedup();
        jobs
    }

    /// Returns whether a file lists the job's own instances.
    pub fn lists_own_instances(&self) -> bool {
        self.references().iter().any(Reference::is_to_own_instances)
    }

    /// Returns whether a template inserts a secret.
    pub fn files_use_secrets(&self) -> bool {
        self.files.iter().filter_map(File::parsed).any(|template| template.uses_secrets())
    }

    /// Returns whether a task of this definition becomes one of the other when its files are edited.
    pub fn can_be_edited_into(&self, other: &Self) -> bool {
        let without_templates = |spec: &Self| {
            let mut settings = spec.task_settings();
            for file in settings.files.iter_mut().filter(|file| file.is_editable()) {
                file.template = None;
            }
            settings
        };
        // An executor has the secrets only if its first templates use them.
        self.files.iter().any(File::is_editable)
            && without_templates(self) == without_templates(other)
            && self.files_use_secrets() == other.files_use_secrets()
    }
}
