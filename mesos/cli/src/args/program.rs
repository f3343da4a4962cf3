//! Arguments of `mesos version`, `resolve`, `api`, `log-levels`, `completion` and `man`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use stout::duration;

use super::{List, Login, Master, examples};
use crate::address::Address;
use crate::leader::Leader;

#[derive(Debug, Args)]
pub(crate) struct Version {
    /// Query the master at this address, or the leader at zk://HOST:PORT,HOST:PORT/PATH
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) master: Option<Leader>,
    /// Query the agent at this address
    #[arg(long, value_name = "HOST:PORT", conflicts_with = "master")]
    pub(crate) agent: Option<Address>,
    /// Query the job server at this address
    #[arg(long, value_name = "HOST:PORT", conflicts_with_all = ["master", "agent"])]
    pub(crate) job_server: Option<Address>,
    /// Print only the release number, and fail if the daemon reports none
    #[arg(long, conflicts_with = "json")]
    pub(crate) release: bool,
    /// Maximum time to wait for a response
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
    /// Print the output as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Resolve {
    /// ZooKeeper URL that the masters use for leader election: zk://HOST:PORT,HOST:PORT/PATH
    #[arg(env = "MESOS_MASTER", hide_env_values = true, value_name = "MASTER")]
    pub(crate) master: Leader,
    /// Maximum time to wait for a leader to be found
    #[arg(long, default_value = "5secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
}

#[derive(Debug, Subcommand)]
#[allow(clippy::large_enum_variant, reason = "only one instance is ever created")]
pub(crate) enum Api {
    /// Send an operator API call to a master or agent and print the response as JSON
    #[command(after_help = examples::API_CALL)]
    Call(ApiCall),
    /// Print the FileDescriptorSet of all API messages as binary protobuf
    #[command(after_help = examples::DESCRIPTORS)]
    Descriptors,
    /// Write the commented .proto files of the v1 API, the extension API and modules
    #[command(after_help = examples::PROTOS)]
    Protos {
        /// Directory to write to; created if missing. Files of an earlier version are replaced
        directory: std::path::PathBuf,
    },
    /// Print the OpenAPI description of a daemon's plain HTTP endpoints, as JSON
    #[command(after_help = examples::OPENAPI)]
    Openapi {
        /// The daemon; 'jobs' is the job server
        #[arg(value_enum)]
        daemon: DescribedDaemon,
    },
}

/// A daemon that has an OpenAPI description.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub(crate) enum DescribedDaemon {
    Master,
    Agent,
    Jobs,
}

#[derive(Debug, Args)]
pub(crate) struct ApiCall {
    /// Type of the call, such as GET_FLAGS
    #[arg(value_name = "TYPE")]
    pub(crate) kind: String,
    /// Arguments of the call as JSON: the value of the field named after the call type. Use '-' to read from
    /// standard input
    #[arg(value_name = "JSON")]
    pub(crate) content: Option<String>,
    /// Send the call to the agent at this address instead of the master
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) agent: Option<Address>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct LogLevels {
    /// Log levels to set. LEVEL is one of off, error, warn, info, debug, trace or default
    #[arg(value_name = "MODULE=LEVEL", value_parser = level)]
    pub(crate) levels: Vec<(String, String)>,
    /// How long the levels stay in effect
    #[arg(long = "for", value_name = "DURATION", default_value = "10mins", value_parser = duration::parse)]
    pub(crate) lasts: Duration,
    /// Apply to the agent at this address instead of the master
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) agent: Option<Address>,
    #[command(flatten)]
    pub(crate) list: List,
}

fn level(text: &str) -> Result<(String, String), &'static str> {
    let (module, level) =
        text.split_once('=').ok_or("expected MODULE=LEVEL, such as mesos_allocator=debug")?;
    Ok((module.to_owned(), level.to_owned()))
}

#[derive(Debug, Args)]
pub(crate) struct Completion {
    /// Shell to generate the completion script for
    #[arg(value_name = "SHELL")]
    pub(crate) shell: clap_complete::Shell,
}

#[derive(Debug, Args)]
pub(crate) struct Man {
    /// Output directory; created if missing
    #[arg(value_name = "DIRECTORY")]
    pub(crate) directory: PathBuf,
}
