//! What can be typed after `mesos operations`, and to change agents and frameworks.

use clap::{Args, Subcommand};
use mesos_resources::Resources;

use super::maintenance::Agents as NamedAgents;
use super::{List, ListAll, Master, Name, Watched, examples, resources};

/// Without a command they are listed.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Agents {
    #[command(subcommand)]
    pub(crate) change: Option<ChangeAgents>,
    #[command(flatten)]
    pub(crate) list: Watched<List>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ChangeAgents {
    /// Say that agents never come back: their tasks are told as gone
    #[command(after_help = examples::AGENTS_GONE)]
    Gone(NamedAgents),
}

/// Without a command they are listed.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Frameworks {
    #[command(subcommand)]
    pub(crate) change: Option<ChangeFrameworks>,
    #[command(flatten)]
    pub(crate) list: Watched<ListAll>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ChangeFrameworks {
    /// End a framework for good, with all that it runs
    #[command(after_help = examples::FRAMEWORKS_TEARDOWN)]
    Teardown(Teardown),
}

#[derive(Debug, Args)]
pub(crate) struct Teardown {
    /// The whole id of the framework
    #[arg(value_name = "FRAMEWORK", value_parser = Name::new())]
    pub(crate) framework: String,
    #[command(flatten)]
    pub(crate) master: Master,
}

/// Without a command they are listed.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Operations {
    #[command(subcommand)]
    pub(crate) change: Option<Operate>,
    #[command(flatten)]
    pub(crate) list: Watched<List>,
}

/// What an operator can do to the resources of an agent.
#[derive(Debug, Subcommand)]
pub(crate) enum Operate {
    /// Set resources of an agent aside for a role
    #[command(after_help = examples::OPERATIONS)]
    Reserve(Reservation),
    /// Give back what was set aside for a role
    #[command(after_help = examples::OPERATIONS)]
    Unreserve(Reservation),
    /// Make a persistent volume of disk that is set aside for a role
    #[command(after_help = examples::OPERATIONS)]
    CreateVolume(CreateVolume),
    /// Destroy a persistent volume, with all that is in it
    #[command(after_help = examples::OPERATIONS)]
    DestroyVolume(Volume),
}

/// Whose resources, and where.
#[derive(Debug, Args)]
pub(crate) struct Owner {
    /// The agent, by host name, address, or id or the beginning of it
    #[arg(value_name = "AGENT", value_parser = Name::new())]
    pub(crate) agent: String,
    /// The role
    #[arg(value_name = "ROLE", value_parser = Name::new())]
    pub(crate) role: String,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Reservation {
    #[command(flatten)]
    pub(crate) owner: Owner,
    /// How much, as in 'cpus:2;mem:1024'
    #[arg(value_name = "RESOURCES", value_parser = resources)]
    pub(crate) resources: Resources,
}

#[derive(Debug, Args)]
pub(crate) struct Volume {
    #[command(flatten)]
    pub(crate) owner: Owner,
    /// Id of the volume
    #[arg(value_name = "ID", value_parser = Name::new())]
    pub(crate) id: String,
}

#[derive(Debug, Args)]
pub(crate) struct CreateVolume {
    #[command(flatten)]
    pub(crate) volume: Volume,
    /// How large it is
    #[arg(long, value_name = "MEGABYTES")]
    pub(crate) size: u32,
    /// Where tasks find it in their sandboxes; by default its id
    #[arg(long, value_name = "PATH", value_parser = Name::new())]
    pub(crate) path: Option<String>,
}
