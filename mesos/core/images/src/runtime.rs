//! What runs in a container when its image says it.

use std::collections::BTreeMap;

use mesos_api::v1::CommandInfo;
use serde::{Deserialize, Serialize};

/// What an image says about the containers that are made of it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RuntimeConfig {
    /// The program, and its first arguments.
    pub entrypoint: Vec<String>,
    /// What follows the entry point, unless the container has arguments of its own. Without an entry point,
    /// the program and its arguments.
    pub cmd: Vec<String>,
    /// `NAME=value` each.
    pub env: Vec<String>,
    /// Where the program starts.
    pub working_dir: Option<String>,
    /// `user[:group]`, by name or number.
    pub user: Option<String>,
}

/// The `config` object of an image configuration. Any field may be `null`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Config {
    entrypoint: Option<Vec<String>>,
    cmd: Option<Vec<String>>,
    env: Option<Vec<String>>,
    working_dir: Option<String>,
    user: Option<String>,
}

impl From<&Config> for RuntimeConfig {
    fn from(config: &Config) -> Self {
        let text = |text: &Option<String>| text.clone().filter(|text| !text.is_empty());
        let list = |list: &Option<Vec<String>>| list.clone().unwrap_or_default();
        Self {
            entrypoint: list(&config.entrypoint),
            cmd: list(&config.cmd),
            env: list(&config.env),
            working_dir: text(&config.working_dir),
            user: text(&config.user),
        }
    }
}

/// Neither the container nor its image has a command.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NoCommand {
    /// The command is for a shell, and is empty: the image's is not taken then.
    #[error("the command is for a shell, and empty: set 'shell' to false to run what the image says")]
    Shell,
    /// The image has neither an entry point nor a command.
    #[error("there is no command, and the image has none either")]
    Image,
}

impl RuntimeConfig {
    /// The command of a container of this image.
    ///
    /// A command that has a value stays as it is. One without runs the image's entry point; its arguments,
    /// without a name of the program before them, take the place of the image's `cmd`.
    ///
    /// # Errors
    ///
    /// There is nothing to run.
    pub fn command(&self, command: &CommandInfo) -> Result<CommandInfo, NoCommand> {
        let has_value = command.value.as_ref().is_some_and(|value| !value.is_empty());
        match (command.shell.unwrap_or(true), has_value) {
            (_, true) => return Ok(command.clone()),
            (true, false) => return Err(NoCommand::Shell),
            (false, false) => {}
        }
        let (program, defaults) = match (self.entrypoint.as_slice(), self.cmd.as_slice()) {
            ([], []) => return Err(NoCommand::Image),
            ([], [program, rest @ ..]) => (std::slice::from_ref(program), rest),
            (entrypoint, cmd) => (entrypoint, cmd),
        };
        let own = command.arguments.as_slice();
        let arguments = program.iter().chain(if own.is_empty() { defaults } else { own });
        Ok(CommandInfo {
            value: program.first().cloned(),
            arguments: arguments.cloned().collect(),
            ..command.clone()
        })
    }

    /// The environment of the image, which all else overrides.
    pub fn environment(&self) -> BTreeMap<String, String> {
        let variables = self.env.iter().filter_map(|variable| variable.split_once('='));
        variables
            .filter(|(name, value)| !name.is_empty() && !name.contains('\0') && !value.contains('\0'))
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn strings(words: &str) -> Vec<String> {
        words.split_whitespace().map(str::to_owned).collect()
    }

    /// Entry point and command of the image; value and arguments of the container; what runs.
    fn check(image: (&str, &str), container: (Option<&str>, &str), expected: Result<&str, NoCommand>) {
        let config =
            RuntimeConfig { entrypoint: strings(image.0), cmd: strings(image.1), ..Default::default() };
        let command = CommandInfo {
            shell: Some(false),
            value: container.0.map(str::to_owned),
            arguments: strings(container.1),
            ..Default::default()
        };
        let run = config.command(&command);
        let shown = run.map(|run| format!("{}: {}", run.value.unwrap(), run.arguments.join(" ")));
        assert_eq!(shown, expected.map(str::to_owned), "{image:?} {container:?}");
    }

    #[test]
    fn image_says_what_the_container_leaves_out() {
        for (image, container, expected) in [
            (("", ""), (None, ""), Err(NoCommand::Image)),
            (("", ""), (None, "x"), Err(NoCommand::Image)),
            (("", "c d"), (None, ""), Ok("c: c d")),
            (("", "c d"), (None, "x"), Ok("c: c x")),
            (("e f", ""), (None, ""), Ok("e: e f")),
            (("e f", ""), (None, "x"), Ok("e: e f x")),
            (("e f", "c d"), (None, ""), Ok("e: e f c d")),
            (("e f", "c d"), (None, "x y"), Ok("e: e f x y")),
            (("e f", "c d"), (Some("v"), ""), Ok("v: ")),
            (("e f", "c d"), (Some("v"), "v x"), Ok("v: v x")),
        ] {
            check(image, container, expected);
        }
    }

    #[test]
    fn shell_runs_its_own_command_only() {
        let config = RuntimeConfig { cmd: strings("c"), ..Default::default() };
        let command = CommandInfo { value: Some("echo".into()), ..Default::default() };
        assert_eq!(config.command(&command), Ok(command));
        assert_eq!(config.command(&CommandInfo::default()), Err(NoCommand::Shell));
    }

    #[test]
    fn environment_holds_what_can_be_set() {
        let env = ["A=b=c", "none", "=x", "E="].map(str::to_owned).to_vec();
        let environment = RuntimeConfig { env, ..Default::default() }.environment();
        assert_eq!(environment, [("A".to_owned(), "b=c".to_owned()), ("E".to_owned(), String::new())].into());
    }
}
