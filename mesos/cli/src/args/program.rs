//! What can be typed about this program, the APIs that it speaks, and where they are.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use stout::duration;

use super::{List, Login, Master, examples};
use crate::address::Address;
use crate::leader::Leader;

#[derive(Debug, Args)]
pub(crate) struct Version {
    /// Ask the master that listens here, or leads at zk://HOST:PORT,HOST:PORT/PATH
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) master: Option<Leader>,
    /// Ask the agent that listens here
    #[arg(long, value_name = "HOST:PORT", conflicts_with = "master")]
    pub(crate) agent: Option<Address>,
    /// How long it may be silent
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
    /// Print JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Resolve {
    /// Where masters settle which of them leads: zk://HOST:PORT,HOST:PORT/PATH
    #[arg(env = "MESOS_MASTER", hide_env_values = true, value_name = "MASTER")]
    pub(crate) master: Leader,
    /// How long that may take
    #[arg(long, default_value = "5secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
}

#[derive(Debug, Subcommand)]
#[allow(clippy::large_enum_variant, reason = "there is one of it")]
pub(crate) enum Api {
    /// Make a call of the operator API of a master or an agent, and print the answer as JSON
    #[command(after_help = examples::API_CALL)]
    Call(ApiCall),
    /// Print the FileDescriptorSet of all messages, as protobuf
    #[command(after_help = examples::DESCRIPTORS)]
    Descriptors,
}

#[derive(Debug, Args)]
pub(crate) struct ApiCall {
    /// Type of the call, such as GET_FLAGS
    #[arg(value_name = "TYPE")]
    pub(crate) kind: String,
    /// What the call says, as JSON: the member that is named after its type. '-' reads it from the standard input
    #[arg(value_name = "JSON")]
    pub(crate) content: Option<String>,
    /// Ask the agent that listens here, and no master
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) agent: Option<Address>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct LogLevels {
    /// Modules with their levels: off, error, warn, info, debug, trace, or default
    #[arg(value_name = "MODULE=LEVEL", value_parser = level)]
    pub(crate) levels: Vec<(String, String)>,
    /// For how long
    #[arg(long = "for", value_name = "DURATION", default_value = "10mins", value_parser = duration::parse)]
    pub(crate) lasts: Duration,
    /// Of the agent that listens here, and no master
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) agent: Option<Address>,
    #[command(flatten)]
    pub(crate) list: List,
}

fn level(text: &str) -> Result<(String, String), &'static str> {
    let (module, level) =
        text.split_once('=').ok_or("it is not MODULE=LEVEL, as in mesos_allocator=debug")?;
    Ok((module.to_owned(), level.to_owned()))
}

#[derive(Debug, Args)]
pub(crate) struct Completion {
    /// For which shell
    #[arg(value_name = "SHELL")]
    pub(crate) shell: clap_complete::Shell,
}

#[derive(Debug, Args)]
pub(crate) struct Man {
    /// Directory for the pages; it is made if it is not there
    #[arg(value_name = "DIRECTORY")]
    pub(crate) directory: PathBuf,
}
