//! Arguments of the commands for tokens, and for the master that accepts them.

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{NonEmptyStringValueParser, PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use mesos_authority::Kind;

use super::{Directory, role, validity};
use crate::address::Address;
use crate::leader::Leader;

#[derive(Debug, Args)]
pub(crate) struct Token {
    /// Kind of member that may join with it
    #[arg(value_parser = kind())]
    pub(crate) kind: Kind,
    /// Name of the operator or framework, or the principal of job servers. Defaults to 'admin' and 'jobs'
    pub(crate) name: Option<String>,
    /// Time until it expires
    #[arg(long, default_value = "24hrs", value_name = "DURATION", value_parser = validity)]
    pub(crate) valid_for: Duration,
    /// Number of daemons that may join with it. Defaults to any number of agents, and otherwise to one
    #[arg(long, value_name = "COUNT", value_parser = value_parser!(u32).range(1..))]
    pub(crate) uses: Option<u32>,
    /// User that it may run tasks as; can be repeated. Defaults to any for the first operator, and to 'nobody' for others
    #[arg(long = "user", value_name = "USER", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) users: Vec<String>,
    /// Let it run tasks as any user, including root
    #[arg(long, conflicts_with = "users")]
    pub(crate) any_user: bool,
    /// Role that a framework may use; can be repeated. Defaults to '*' and its name
    #[arg(long = "role", value_name = "ROLE", value_parser = role)]
    pub(crate) roles: Vec<String>,
    /// Hosts of a framework that uses libmesos.so
    #[arg(long, value_name = "HOST[,HOST]")]
    pub(crate) host: Option<String>,
    /// Allow an operator only to view the cluster
    #[arg(long, conflicts_with_all = ["users", "any_user"])]
    pub(crate) read_only: bool,
    /// Give it only the permissions of this team, under --profile=secure
    #[arg(long, conflicts_with_all = ["users", "any_user", "roles", "read_only"])]
    pub(crate) team: Option<String>,
    /// Address at which the new member reaches the master. Defaults to the one that it advertises
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) address: Option<Address>,
    /// Write it to this file, which only you can read, instead of printing it
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) location: Location,
}

#[derive(Debug, Args)]
pub(crate) struct Tokens {
    /// Make the token with this ID invalid
    #[arg(long, value_name = "ID")]
    pub(crate) withdraw: Option<String>,
    /// Print JSON
    #[arg(long, conflicts_with = "withdraw")]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) location: Location,
}

/// Where to find the authority, for a command that sends nothing to the masters.
#[derive(Debug, Args)]
pub(crate) struct Location {
    #[command(flatten)]
    pub(crate) directory: Directory,
    /// This machine's master, if it is not on port 5050
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Option<Leader>,
}

#[derive(Debug, Args)]
pub(crate) struct TakeOver {
    /// This machine's master, if it is not on port 5050
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Option<Leader>,
    /// Its --work_dir, if it is stopped or has --profile=secure
    #[arg(long, alias = "work_dir", value_name = "DIR")]
    pub(crate) work_dir: Option<PathBuf>,
    /// Its --security_dir, under --profile=secure
    #[arg(long, alias = "security_dir", value_name = "DIR", requires = "work_dir")]
    pub(crate) security_dir: Option<PathBuf>,
    /// Proceed although something responds at the address of the master that had the authority
    #[arg(long)]
    pub(crate) force: bool,
}

fn kind() -> impl TypedValueParser<Value = Kind> {
    PossibleValuesParser::new(Kind::ALL.map(Kind::name)).try_map(|name| {
        Kind::ALL.into_iter().find(|kind| kind.name() == name).ok_or("unknown kind of member")
    })
}
