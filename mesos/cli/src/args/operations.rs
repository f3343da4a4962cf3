//! Arguments of `mesos operations`, `mesos agents` and `mesos frameworks`.

use clap::{Args, Subcommand};
use mesos_resources::Resources;

use super::maintenance::Agents as NamedAgents;
use super::{List, ListAll, Master, Name, Watched, examples, resources};

/// Arguments of `mesos agents`, which lists the agents if no subcommand is given.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Agents {
    #[command(subcommand)]
    pub(crate) change: Option<ChangeAgents>,
    /// List the release and the features of each agent
    #[arg(long, conflicts_with = "awaited")]
    pub(crate) features: bool,
    /// List the absent agents that a new master, or a job server after a restore, waits for
    #[arg(long)]
    pub(crate) awaited: bool,
    #[command(flatten)]
    pub(crate) job_servers: super::job::Addresses,
    #[command(flatten)]
    pub(crate) list: Watched<List>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ChangeAgents {
    /// Mark agents as permanently gone; their tasks are reported as gone
    #[command(after_help = examples::AGENTS_GONE)]
    Gone(NamedAgents),
}

/// Arguments of `mesos frameworks`, which lists the frameworks if no subcommand is given.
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
    /// Remove a framework permanently and kill all its tasks
    #[command(after_help = examples::FRAMEWORKS_TEARDOWN)]
    Teardown(Teardown),
}

#[derive(Debug, Args)]
pub(crate) struct Teardown {
    /// ID of the framework, full or as short as 'mesos frameworks' shows it
    #[arg(value_name = "FRAMEWORK", value_parser = Name::new())]
    pub(crate) framework: String,
    #[command(flatten)]
    pub(crate) master: Master,
}

/// Arguments of `mesos tasks`, which lists the tasks if no subcommand is given.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Tasks {
    #[command(subcommand)]
    pub(crate) change: Option<ChangeTasks>,
    #[command(flatten)]
    pub(crate) list: Watched<ListAll>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ChangeTasks {
    /// Kill a task of any framework, which may then start another one
    #[command(after_help = examples::TASKS_KILL)]
    Kill(KillTask),
}

#[derive(Debug, Args)]
pub(crate) struct KillTask {
    #[command(flatten)]
    pub(crate) task: super::SandboxArgs,
    /// Time between SIGTERM and SIGKILL. Defaults to the task's own
    #[arg(long, value_name = "DURATION", value_parser = stout::duration::parse)]
    pub(crate) grace_period: Option<std::time::Duration>,
}

/// Arguments of `mesos operations`, which lists the operations if no subcommand is given.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Operations {
    #[command(subcommand)]
    pub(crate) change: Option<ResourceOperation>,
    #[command(flatten)]
    pub(crate) list: Watched<List>,
}

/// Operator-initiated operations on an agent's resources.
#[derive(Debug, Subcommand)]
pub(crate) enum ResourceOperation {
    /// Reserve resources on an agent for a role
    #[command(after_help = examples::OPERATIONS)]
    Reserve(Reservation),
    /// Release resources reserved for a role
    #[command(after_help = examples::OPERATIONS)]
    Unreserve(Reservation),
    /// Create a persistent volume on disk reserved for a role
    #[command(after_help = examples::OPERATIONS)]
    CreateVolume(CreateVolume),
    /// Destroy a persistent volume and its data
    #[command(after_help = examples::OPERATIONS)]
    DestroyVolume(Volume),
}

/// The agent and role that an operation applies to.
#[derive(Debug, Args)]
pub(crate) struct Owner {
    /// Agent, by hostname, IP address, ID or ID prefix
    #[arg(value_name = "AGENT", value_parser = Name::new())]
    pub(crate) agent: String,
    /// Role that the resources are reserved for
    #[arg(value_name = "ROLE", value_parser = Name::new())]
    pub(crate) role: String,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Reservation {
    #[command(flatten)]
    pub(crate) owner: Owner,
    /// Resources, such as 'cpus:2;mem:1024' (mem and disk in MB)
    #[arg(value_name = "RESOURCES", value_parser = resources)]
    pub(crate) resources: Resources,
}

#[derive(Debug, Args)]
pub(crate) struct Volume {
    #[command(flatten)]
    pub(crate) owner: Owner,
    /// Persistence ID of the volume
    #[arg(value_name = "ID", value_parser = Name::new())]
    pub(crate) id: String,
}

#[derive(Debug, Args)]
pub(crate) struct CreateVolume {
    #[command(flatten)]
    pub(crate) volume: Volume,
    /// Size of the volume in MB
    #[arg(long, value_name = "MEGABYTES")]
    pub(crate) size: u32,
    /// Path of the volume within a task's sandbox. Defaults to the volume ID
    #[arg(long, value_name = "PATH", value_parser = Name::new())]
    pub(crate) path: Option<String>,
}
