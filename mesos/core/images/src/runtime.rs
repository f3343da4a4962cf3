//! The runtime defaults that an image provides for its containers.

use std::collections::BTreeMap;

use mesos_api::v1::CommandInfo;
use serde::{Deserialize, Serialize};

/// An image's defaults for the containers created from it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RuntimeConfig {
    /// The program and its leading arguments.
    pub entrypoint: Vec<String>,
    /// The default arguments for the entrypoint, used unless the container has its own. Without an
    /// entrypoint, the program and its arguments.
    pub cmd: Vec<String>,
    /// Environment variables, as `NAME=value`.
    pub env: Vec<String>,
    /// The working directory.
    pub working_dir: Option<String>,
    /// `user[:group]`, by name or number.
    pub user: Option<String>,
    /// The signal that asks the program to stop, or an empty text. It is `None` in the records of releases that did
    /// not read it.
    pub stop_signal: Option<String>,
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
    stop_signal: Option<String>,
}

impl From<&Config> for RuntimeConfig {
    fn from(config: &Config) -> Self {
        let text = |text: &Option<String>| text.clone().filter(|text| !text.is_empty());
        let list = |list: &Option<Vec<String>>| list.clone().unwrap_or_default();
        Self {
            // A Dockerfile resets its base image's entrypoint with `ENTRYPOINT [""]`.
            entrypoint: config.entrypoint.clone().filter(|words| *words != [""]).unwrap_or_default(),
            cmd: list(&config.cmd),
            env: list(&config.env),
            working_dir: text(&config.working_dir),
            user: text(&config.user),
            stop_signal: Some(config.stop_signal.clone().unwrap_or_default()),
        }
    }
}

/// Neither the container nor its image has a command.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NoCommand {
    /// A shell command is empty. The image's command is not used for shell commands.
    #[error("the shell command is empty; set 'shell' to false to run the image's command")]
    Shell,
    /// The image has neither an entrypoint nor a command.
    #[error("no command was specified, and the image has no entrypoint or command")]
    Image,
}

impl RuntimeConfig {
    /// Returns the command to run in a container of this image.
    ///
    /// A command with a value is returned unchanged. Otherwise the image's entrypoint runs, and the command's
    /// arguments, which then exclude the program name, replace the image's `cmd`.
    ///
    /// # Errors
    ///
    /// Fails if neither the command nor the image specifies a program.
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

    /// Like [`command`](Self::command), but with Docker's rule: without an entrypoint, the arguments also replace the
    /// program.
    ///
    /// # Errors
    ///
    /// Fails if neither the command nor the image specifies a program.
    pub fn docker_command(&self, command: &CommandInfo) -> Result<CommandInfo, NoCommand> {
        if !self.entrypoint.is_empty() || command.arguments.is_empty() {
            return self.command(command);
        }
        Self { cmd: command.arguments.iter().take(1).cloned().collect(), ..Self::default() }
            .command(command)
            .map(|run| CommandInfo { arguments: command.arguments.clone(), ..run })
    }

    /// Returns the image's environment variables, which have the lowest precedence.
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

    /// Takes the image's entrypoint and command, the container's value and arguments, and the expected
    /// result.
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
    fn entrypoint_of_one_empty_word_is_none() {
        let config: Config = serde_json::from_str(r#"{"Entrypoint": [""], "Cmd": ["echo"]}"#).unwrap();
        let command =
            RuntimeConfig::from(&config).command(&CommandInfo { shell: Some(false), ..Default::default() });
        assert_eq!(command.unwrap().value(), "echo");
    }

    #[test]
    fn image_supplies_the_parts_that_the_command_omits() {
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
    fn shell_command_never_uses_the_image_command() {
        let config = RuntimeConfig { cmd: strings("c"), ..Default::default() };
        let command = CommandInfo { value: Some("echo".into()), ..Default::default() };
        assert_eq!(config.command(&command), Ok(command));
        assert_eq!(config.command(&CommandInfo::default()), Err(NoCommand::Shell));
    }

    #[test]
    fn environment_skips_invalid_variables() {
        let env = ["A=b=c", "none", "=x", "E="].map(str::to_owned).to_vec();
        let environment = RuntimeConfig { env, ..Default::default() }.environment();
        assert_eq!(environment, [("A".to_owned(), "b=c".to_owned()), ("E".to_owned(), String::new())].into());
    }
}
