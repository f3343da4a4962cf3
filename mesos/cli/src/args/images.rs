//! Arguments of `mesos images`.

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Args, Command, FromArgMatches, Subcommand};

use super::{DEFAULT_MASTER, List, Name, examples};
use crate::address::Address;

/// Subcommands of `mesos images`.
#[derive(Debug, Subcommand)]
pub(crate) enum Images {
    /// List the images cached on agents
    #[command(after_help = examples::IMAGES_LIST)]
    List(ListImages),
    /// Remove images that no container uses
    #[command(after_help = examples::IMAGES_PRUNE)]
    Prune(PruneImages),
}

#[derive(Debug, Args)]
pub(crate) struct ListImages {
    // This comes first, because the other fields remove their values from the matches.
    #[command(flatten)]
    pub(crate) direct: DirectAgent,
    /// Agents to query, by hostname, IP address, ID or ID prefix. Defaults to all agents
    #[arg(value_name = "AGENT", value_parser = Name::new())]
    pub(crate) agents: Vec<String>,
    #[command(flatten)]
    pub(crate) list: List,
}

/// The agent to query without a master, if any.
#[derive(Debug)]
pub(crate) struct DirectAgent(pub(crate) Option<Address>);

impl Args for DirectAgent {
    fn augment_args(command: Command) -> Command {
        let help = "Address of an agent to query without a master. The variable applies only if no master and no AGENT is given";
        let agent =
            Arg::new("agent").long("agent").env("MESOS_AGENT").hide_env_values(true).value_name("HOST:PORT");
        command.arg(agent.value_parser(clap::value_parser!(Address)).help(help))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for DirectAgent {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let is_explicit = matches.value_source("agent") == Some(ValueSource::CommandLine);
        let has_names = matches.contains_id("agents");
        if is_explicit && has_names {
            return Err(clap::Error::raw(
                ErrorKind::ArgumentConflict,
                "--agent cannot be combined with AGENT\n",
            ));
        }
        // The configuration file replaces the default.
        let has_master = matches.value_source("master") != Some(ValueSource::DefaultValue)
            || matches.get_raw("master").into_iter().flatten().any(|master| master != DEFAULT_MASTER);
        Ok(Self(matches.get_one("agent").filter(|_| is_explicit || !(has_master || has_names)).cloned()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|updated| *self = updated)
    }
}

#[derive(Debug, Args)]
pub(crate) struct PruneImages {
    #[command(flatten)]
    pub(crate) images: ListImages,
    /// Show which images would be removed and why the others are kept, without removing any
    #[arg(long, short = 'n')]
    pub(crate) dry_run: bool,
    /// Image to keep even if unused; can be repeated
    #[arg(long, value_name = "IMAGE", value_parser = Name::new())]
    pub(crate) exclude: Vec<String>,
    /// Stop once this much space is freed on each agent, such as 10GB. The least recently used images are
    /// removed first
    #[arg(long, value_name = "SIZE")]
    pub(crate) free: Option<stout::Bytes>,
}
