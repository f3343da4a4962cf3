//! `mesos containers` and what follows.

use std::str::FromStr;
use std::time::Duration;

use clap::{Args as ClapArgs, Subcommand};
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{ContainerId, Volume};
use mesos_resources::Resources;
use nix::sys::signal::Signal;
use stout::duration;

use super::{Login, examples, resources, variable};
use crate::address::Address;

/// What can be done to the containers of an agent.
#[derive(Debug, Subcommand)]
pub(crate) enum Containers {
    /// Launch a container that belongs to no framework, and print its id
    #[command(after_help = examples::CONTAINERS_LAUNCH)]
    Launch(LaunchContainer),
    /// List the containers of an agent, with the time spent in each state
    #[command(after_help = examples::CONTAINERS_LIST)]
    List(super::Watched<ListContainers>),
    /// Wait for a container to end, and exit with its status
    #[command(after_help = examples::CONTAINERS_WAIT)]
    Wait(WaitContainer),
    /// Send a signal to the command of a container
    #[command(after_help = examples::CONTAINERS_KILL)]
    Kill(KillContainer),
    /// Forget a container that has ended, with its sandbox
    #[command(after_help = examples::CONTAINERS_REMOVE)]
    Remove(OneContainer),
    /// Run a program in a container, and exit with its status
    #[command(after_help = examples::CONTAINERS_EXEC)]
    Exec(Exec),
    /// Read and write the terminal of a container
    #[command(after_help = examples::CONTAINERS_ATTACH)]
    Attach(AttachContainer),
    /// Print what a container has printed
    #[command(after_help = examples::CONTAINERS_LOGS)]
    Logs(Logs),
}

/// Which agent is meant.
#[derive(Debug, ClapArgs)]
pub(crate) struct OnAgent {
    /// Where the agent listens
    #[arg(long, env = "MESOS_AGENT", default_value = "127.0.0.1:5051", value_name = "HOST:PORT")]
    #[arg(hide_env_values = true)]
    pub(crate) agent: Address,
    /// How long the agent may be silent
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
}

/// A container as it is typed: its id after those of the containers around it, with points between, or
/// the beginning of that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ContainerName(pub(crate) String);

impl ContainerName {
    /// The id, if this is all of it.
    pub(crate) fn id(&self) -> ContainerId {
        let mut id = ContainerId::default();
        for (depth, value) in self.0.split('.').enumerate() {
            let parent = (depth > 0).then(|| Box::new(id));
            id = ContainerId { value: value.to_owned(), parent };
        }
        id
    }
}

impl FromStr for ContainerName {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.split('.').any(str::is_empty) {
            true => Err("it is not an id, or several with points between"),
            false => Ok(Self(text.to_owned())),
        }
    }
}

fn volume(text: &str) -> Result<Volume, &'static str> {
    let (from, to, mode) = match text.split(':').collect::<Vec<_>>()[..] {
        [from, to] | [from, to, "rw"] => (from, to, Mode::Rw),
        [from, to, "ro"] => (from, to, Mode::Ro),
        _ => return Err("it is not FROM:TO or FROM:TO:ro"),
    };
    Ok(Volume {
        host_path: Some(from.into()),
        container_path: to.into(),
        mode: mode as i32,
        ..Volume::default()
    })
}

#[derive(Debug, ClapArgs)]
pub(crate) struct OneContainer {
    #[command(flatten)]
    pub(crate) on: OnAgent,
    /// Id of the container, or the beginning of it
    #[arg(value_name = "CONTAINER")]
    pub(crate) container: ContainerName,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct LaunchContainer {
    #[command(flatten)]
    pub(crate) on: OnAgent,
    /// Id of the new container; without it one is made up
    #[arg(long, value_name = "ID")]
    pub(crate) id: Option<ContainerName>,
    /// Give it a terminal, for 'mesos containers attach'
    #[arg(long, short)]
    pub(crate) tty: bool,
    /// Image that it is made of; without a command, the image says what runs
    #[arg(long, value_name = "NAME")]
    pub(crate) image: Option<String>,
    /// Path of the agent's machine, and where the container sees it; may be given again
    #[arg(long = "volume", value_name = "FROM:TO[:ro]", value_parser = volume)]
    pub(crate) volumes: Vec<Volume>,
    /// Resources that are told as its limits
    #[arg(long, value_name = "RESOURCES", value_parser = resources)]
    pub(crate) resources: Option<Resources>,
    /// Variable for the environment of the command; may be given again
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) environment: Vec<(String, String)>,
    /// URI to fetch into the sandbox before the command runs; may be given again
    #[arg(long = "uri", value_name = "URI")]
    pub(crate) uris: Vec<String>,
    /// User to run the command as: by default that of the agent
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// A shell command, as one word
    #[arg(required_unless_present_any = ["program", "image"], conflicts_with = "program", value_name = "COMMAND")]
    pub(crate) command: Option<String>,
    /// A program and its arguments, run without a shell
    #[arg(last = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct ListContainers {
    #[command(flatten)]
    pub(crate) on: OnAgent,
    /// Print JSON, as the agent gave it
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct WaitContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Print how it ended as JSON, as the agent gave it, and exit with 0
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct KillContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// The signal, by name or number
    #[arg(long, short, default_value = "KILL", value_parser = signal)]
    pub(crate) signal: Signal,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Exec {
    #[command(flatten)]
    pub(crate) on: OnAgent,
    /// Send the standard input to the program
    #[arg(long, short)]
    pub(crate) interactive: bool,
    /// Give the program a terminal, of the size of this one
    #[arg(long, short)]
    pub(crate) tty: bool,
    /// Variable for the environment of the program; may be given again
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) environment: Vec<(String, String)>,
    /// User to run the program as: by default that of the container
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// Id of the container, or the beginning of it
    #[arg(value_name = "CONTAINER")]
    pub(crate) container: ContainerName,
    /// The program and its arguments
    #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct AttachContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Only print what it prints
    #[arg(long)]
    pub(crate) no_stdin: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Logs {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Print its standard error
    #[arg(long)]
    pub(crate) stderr: bool,
    /// Only the last lines
    #[arg(long, short = 'n', value_name = "NUMBER")]
    pub(crate) lines: Option<usize>,
    /// Go on as more comes, until Ctrl-C
    #[arg(long, short)]
    pub(crate) follow: bool,
}

fn signal(text: &str) -> Result<Signal, String> {
    let number = text.parse::<i32>().ok().and_then(|number| Signal::try_from(number).ok());
    let name = text.to_ascii_uppercase();
    let named = || format!("SIG{}", name.strip_prefix("SIG").unwrap_or(&name)).parse().ok();
    number.or_else(named).ok_or_else(|| format!("there is no signal '{text}'"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn container_is_named_with_those_around_it() {
        let id = "a.b.c".parse::<ContainerName>().unwrap().id();
        assert_eq!(id.value, "c");
        assert_eq!(id.parent.unwrap().parent.unwrap(), Box::new(ContainerId::from("a")));
        assert!("a..b".parse::<ContainerName>().is_err() && "".parse::<ContainerName>().is_err());
    }

    #[test]
    fn signals_have_names_and_numbers() {
        for text in ["TERM", "sigterm", "15"] {
            assert_eq!(signal(text), Ok(Signal::SIGTERM));
        }
        assert!(signal("99").is_err() && signal("NOTHING").is_err());
    }
}
