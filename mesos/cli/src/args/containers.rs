//! Arguments of `mesos containers`.

use std::str::FromStr;
use std::time::Duration;

use clap::{Args as ClapArgs, Subcommand};
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{ContainerId, Volume};
use mesos_os::Signal;
use mesos_resources::Resources;
use stout::duration;

use super::{Login, examples, resources, variable};
use crate::address::Address;

/// Subcommands of `mesos containers`.
#[derive(Debug, Subcommand)]
pub(crate) enum Containers {
    /// Launch a container without a framework and print its ID
    #[command(after_help = examples::CONTAINERS_LAUNCH)]
    Launch(LaunchContainer),
    /// List an agent's containers, with the time spent in each state
    #[command(after_help = examples::CONTAINERS_LIST)]
    List(super::Watched<ListContainers>),
    /// Wait for a container to terminate, and exit with its status
    #[command(after_help = examples::CONTAINERS_WAIT)]
    Wait(WaitContainer),
    /// Send a signal to a container's command
    #[command(after_help = examples::CONTAINERS_KILL)]
    Kill(KillContainer),
    /// Remove a terminated container and its sandbox
    #[command(after_help = examples::CONTAINERS_REMOVE)]
    Remove(OneContainer),
    /// Run a program in a container, and exit with its status
    #[command(after_help = examples::CONTAINERS_EXEC)]
    Exec(Exec),
    /// Attach to a container's terminal
    #[command(after_help = examples::CONTAINERS_ATTACH)]
    Attach(AttachContainer),
    /// Print a container's output
    #[command(after_help = examples::CONTAINERS_LOGS)]
    Logs(Logs),
}

/// Options for connecting to an agent.
#[derive(Debug, ClapArgs)]
pub(crate) struct AgentArgs {
    /// Address of the agent
    #[arg(long, env = "MESOS_AGENT", default_value = "127.0.0.1:5051", value_name = "HOST:PORT")]
    #[arg(hide_env_values = true)]
    pub(crate) agent: Address,
    /// Maximum time to wait for a response from the agent
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
}

/// A container ID as given on the command line, or a prefix of one. A nested container is written as
/// `parent.child`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ContainerName(pub(crate) String);

impl ContainerName {
    /// Interprets the name as a full container ID.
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
            true => Err("expected a container ID, or nested IDs separated by dots"),
            false => Ok(Self(text.to_owned())),
        }
    }
}

fn volume(text: &str) -> Result<Volume, &'static str> {
    let (from, to, mode) = match text.split(':').collect::<Vec<_>>()[..] {
        [from, to] | [from, to, "rw"] => (from, to, Mode::Rw),
        [from, to, "ro"] => (from, to, Mode::Ro),
        _ => return Err("expected FROM:TO or FROM:TO:ro"),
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
    pub(crate) on: AgentArgs,
    /// Container ID or a unique prefix of it
    #[arg(value_name = "CONTAINER")]
    pub(crate) container: ContainerName,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct LaunchContainer {
    #[command(flatten)]
    pub(crate) on: AgentArgs,
    /// ID of the new container. Defaults to a random UUID
    #[arg(long, value_name = "ID")]
    pub(crate) id: Option<ContainerName>,
    /// Allocate a terminal, for use with 'mesos containers attach'
    #[arg(long, short)]
    pub(crate) tty: bool,
    /// Container image. If no command is given, the image's default command runs
    #[arg(long, value_name = "NAME")]
    pub(crate) image: Option<String>,
    /// Mount path FROM on the agent host at TO in the container (:ro for read-only); can be repeated
    #[arg(long = "volume", value_name = "FROM:TO[:ro]", value_parser = volume)]
    pub(crate) volumes: Vec<Volume>,
    /// Resource limits of the container, such as 'cpus:1;mem:128'
    #[arg(long, value_name = "RESOURCES", value_parser = resources)]
    pub(crate) resources: Option<Resources>,
    /// Environment variable to set for the command; can be repeated
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) environment: Vec<(String, String)>,
    /// URI to fetch into the sandbox before the command runs; can be repeated
    #[arg(long = "uri", value_name = "URI")]
    pub(crate) uris: Vec<String>,
    /// User to run the command as. Defaults to the agent's user
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// Shell command to run, quoted as a single argument
    #[arg(required_unless_present_any = ["program", "image"], conflicts_with = "program", value_name = "COMMAND")]
    pub(crate) command: Option<String>,
    /// Program and arguments to run without a shell
    #[arg(last = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct ListContainers {
    #[command(flatten)]
    pub(crate) on: AgentArgs,
    /// Print the agent's response as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct WaitContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Print the agent's response as JSON and exit with status 0
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct KillContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Signal to send, by name or number
    #[arg(long, short, default_value = "KILL")]
    pub(crate) signal: Signal,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Exec {
    #[command(flatten)]
    pub(crate) on: AgentArgs,
    /// Forward standard input to the program
    #[arg(long, short)]
    pub(crate) interactive: bool,
    /// Allocate a terminal of the same size as the local one
    #[arg(long, short)]
    pub(crate) tty: bool,
    /// Environment variable to set for the program; can be repeated
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) environment: Vec<(String, String)>,
    /// User to run the program as. Defaults to the container's user
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// Container ID or a unique prefix of it
    #[arg(value_name = "CONTAINER")]
    pub(crate) container: ContainerName,
    /// Program and arguments to run
    #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct AttachContainer {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Print the container's output without forwarding standard input
    #[arg(long)]
    pub(crate) no_stdin: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Logs {
    #[command(flatten)]
    pub(crate) one: OneContainer,
    /// Print standard error instead of standard output
    #[arg(long)]
    pub(crate) stderr: bool,
    /// Print only this many lines from the end
    #[arg(long, short = 'n', value_name = "NUMBER")]
    pub(crate) lines: Option<usize>,
    /// Keep printing new output until Ctrl-C
    #[arg(long, short)]
    pub(crate) follow: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_container_name_includes_its_parents() {
        let id = "a.b.c".parse::<ContainerName>().unwrap().id();
        assert_eq!(id.value, "c");
        assert_eq!(id.parent.unwrap().parent.unwrap(), Box::new(ContainerId::from("a")));
        assert!("a..b".parse::<ContainerName>().is_err() && "".parse::<ContainerName>().is_err());
    }
}
