//! The request to run a container's image as an OCI runtime such as Docker's does.
//!
//! The request consists of variables in a `CommandInfo`, so it passes unchanged through any master and executor. The
//! process does not get these variables.
//!
//! ```
//! use mesos_api::oci::{ProcessOptions, User};
//! use mesos_api::v1::CommandInfo;
//!
//! let mut options = ProcessOptions::default();
//! options.user = User::OfImage;
//! let mut command = CommandInfo::default();
//! options.add_to(&mut command);
//! assert_eq!(ProcessOptions::of(&command), Some(options));
//! ```

use crate::v1::CommandInfo;
use crate::v1::environment::{Variable, variable};

/// The prefix of the variables that hold the options.
pub const VARIABLE_PREFIX: &str = "MESOS_OCI_";

const PROCESS: &str = "MESOS_OCI_PROCESS";
const USER: &str = "MESOS_OCI_USER";
const STOP_SIGNAL: &str = "MESOS_OCI_STOP_SIGNAL";
const WORKING_DIR: &str = "MESOS_OCI_WORKING_DIR";
const VOLUMES: &str = "MESOS_OCI_VOLUMES";

/// The standard signals of Linux, in the order of their numbers.
const SIGNALS: [&str; 31] = [
    "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE",
    "ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ",
    "VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS",
];

/// The options of a process that gets its user, variables, directory and stop signal from its image.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProcessOptions {
    /// The user of the process.
    pub user: User,
    /// A replacement for the image's stop signal. See [`signal_number`].
    pub stop_signal: Option<String>,
    /// A replacement for the image's directory. A relative path is in the sandbox.
    pub working_dir: Option<String>,
    /// Whether the container's user gets its volumes, and an empty one the image's files. On an executor without an
    /// image, it leaves the owners of volumes to the nested containers.
    pub prepares_volumes: bool,
}

/// The choice of a process's user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum User {
    /// The host's account that the command or its framework names.
    #[default]
    OfCommand,
    /// The image's `USER`, or root if it has none.
    OfImage,
    /// `USER[:GROUP]`, where each part is a name in the image or an ID.
    Named(String),
}

impl User {
    /// Returns the user for which `run_tasks` is needed, besides that of the command. An image can give a name any
    /// ID, so a name needs the permission for root.
    #[must_use]
    pub fn to_authorize(&self) -> Option<String> {
        let text = match self {
            Self::OfCommand => return None,
            Self::OfImage => "",
            Self::Named(text) => text,
        };
        let ids: Result<Vec<u32>, _> = text.split(':').map(str::parse).collect();
        Some(match ids.as_deref() {
            Ok([user @ 1..=u32::MAX]) => user.to_string(),
            Ok([user @ 1..=u32::MAX, group]) => format!("{user}:{group}"),
            _ => "root".to_owned(),
        })
    }
}

impl ProcessOptions {
    /// Returns the options of a command, if it has any.
    #[must_use]
    pub fn of(command: &CommandInfo) -> Option<Self> {
        let variables = &command.environment.as_ref()?.variables;
        let value = |name: &str| {
            let is_meant = |it: &&Variable| it.name == name && it.r#type() != variable::Type::Secret;
            variables.iter().rfind(is_meant)?.value.clone()
        };
        value(PROCESS)?;
        let user = match value(USER) {
            None => User::OfCommand,
            Some(name) if name.is_empty() => User::OfImage,
            Some(name) => User::Named(name),
        };
        Some(Self {
            user,
            stop_signal: value(STOP_SIGNAL),
            working_dir: value(WORKING_DIR),
            prepares_volumes: value(VOLUMES).is_some(),
        })
    }

    /// Replaces the options of a command.
    pub fn add_to(&self, command: &mut CommandInfo) {
        let user = match &self.user {
            User::OfCommand => None,
            User::OfImage => Some(""),
            User::Named(name) => Some(name.as_str()),
        };
        let values = [
            (PROCESS, Some("1")),
            (USER, user),
            (STOP_SIGNAL, self.stop_signal.as_deref()),
            (WORKING_DIR, self.working_dir.as_deref()),
            (VOLUMES, self.prepares_volumes.then_some("1")),
        ];
        let variables = &mut command.environment.get_or_insert_default().variables;
        variables.retain(|variable| !variable.name.starts_with(VARIABLE_PREFIX));
        for (name, value) in values {
            if let Some(value) = value {
                variables.push(Variable {
                    name: name.to_owned(),
                    value: Some(value.to_owned()),
                    ..Variable::default()
                });
            }
        }
    }
}

/// Returns the number of a standard Linux signal, given as `SIGINT`, `int` or `2`.
#[must_use]
pub fn signal_number(text: &str) -> Option<i32> {
    let text = text.trim().to_ascii_uppercase();
    let name = text.trim_prefix("SIG");
    let (_, number) =
        SIGNALS.into_iter().zip(1..).find(|(known, number)| *known == name || text.parse() == Ok(*number))?;
    Some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ids_other_than_0_need_less_than_root() {
        for (text, expected) in [
            ("999", "999"),
            ("0999:05", "999:5"),
            ("0", "root"),
            ("+00:5", "root"),
            ("app", "root"),
            ("999:staff", "root"),
            ("999:", "root"),
            ("1:2:3", "root"),
        ] {
            assert_eq!(User::Named(text.to_owned()).to_authorize().unwrap(), expected, "{text}");
        }
        assert_eq!(User::OfImage.to_authorize().unwrap(), "root");
        assert_eq!(User::OfCommand.to_authorize(), None);
    }

    #[test]
    fn signals_are_read_by_name_and_by_number() {
        let numbers = ["SIGQUIT", "usr1", " 28", "SIGRTMIN+3", "0", "32", ""].map(signal_number);
        assert_eq!(numbers, [Some(3), Some(10), Some(28), None, None, None, None]);
    }
}
