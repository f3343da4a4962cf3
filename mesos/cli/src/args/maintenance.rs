//! Arguments of `mesos maintenance`.

use std::time::Duration;

use clap::{Args, Subcommand};
use stout::duration;

use super::job::Addresses;
use super::{List, Master, Name, Watched, examples};

/// Subcommands of `mesos maintenance`.
#[derive(Debug, Subcommand)]
pub(crate) enum Maintenance {
    /// List draining and down machines, with the frameworks' responses
    #[command(after_help = examples::MAINTENANCE_STATUS)]
    Status(Watched<List>),
    /// List the scheduled maintenance windows
    #[command(after_help = examples::MAINTENANCE_SCHEDULE)]
    Schedule(Watched<List>),
    /// Add machines to the maintenance schedule, keeping the other entries
    #[command(after_help = examples::MAINTENANCE_PLAN)]
    Plan(Plan),
    /// Remove machines from the maintenance schedule
    #[command(after_help = examples::MAINTENANCE_CANCEL)]
    Cancel(Machines),
    /// Mark scheduled machines as down, shutting down their agents and tasks
    #[command(after_help = examples::MAINTENANCE_START)]
    Start(Machines),
    /// Bring machines back up after maintenance
    #[command(after_help = examples::MAINTENANCE_STOP)]
    Stop(Machines),
    /// Stop all tasks on agents and block new ones
    #[command(after_help = examples::MAINTENANCE_DRAIN)]
    Drain(Drain),
    /// Block new tasks on agents; running tasks are not affected
    #[command(after_help = examples::MAINTENANCE_DEACTIVATE)]
    Deactivate(Agents),
    /// Allow new tasks on drained or deactivated agents
    #[command(after_help = examples::MAINTENANCE_REACTIVATE)]
    Reactivate(Agents),
}

#[derive(Debug, Args)]
pub(crate) struct Agents {
    /// Agents, by hostname, IP address, ID or ID prefix
    #[arg(value_name = "AGENT", required = true, value_parser = Name::new())]
    pub(crate) agents: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Drain {
    #[command(flatten)]
    pub(crate) what: Agents,
    /// Maximum time tasks are given to exit, such as 5mins. Defaults to each task's own grace period
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) grace_period: Option<Duration>,
    /// Mark the agents as gone once they are drained, so that they can never register again
    #[arg(long)]
    pub(crate) gone: bool,
    /// Wait until the agents are drained
    #[arg(long)]
    pub(crate) wait: bool,
    /// First move the services of 'mesos job' to other agents, and wait for its batch tasks to end
    #[arg(long)]
    pub(crate) migrate: bool,
    /// Maximum time for --migrate. The agents then stay deactivated, and their tasks keep running
    #[arg(long, default_value = "10mins", value_name = "DURATION", value_parser = duration::parse, requires = "migrate")]
    pub(crate) migrate_timeout: Duration,
    /// Only show the effect on each job, and fail if the drain would be refused
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Drain even if a service then has fewer healthy instances than its min_healthy
    #[arg(long)]
    pub(crate) force: bool,
    /// Fail instead of warning if the job server cannot show the effect on the jobs
    #[arg(long)]
    pub(crate) require_job_server: bool,
    #[command(flatten)]
    pub(crate) job_servers: Addresses,
}

#[derive(Debug, Args)]
pub(crate) struct Machines {
    /// Machines, by hostname, IP address, agent ID or agent ID prefix. Use HOSTNAME/IP for a machine with no
    /// registered agent
    #[arg(value_name = "MACHINE", required = true, value_parser = Name::new())]
    pub(crate) machines: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Plan {
    #[command(flatten)]
    pub(crate) what: Machines,
    /// Time from now until the maintenance window starts, such as 2hrs
    #[arg(long = "in", value_name = "DURATION", default_value = "0secs", value_parser = duration::parse)]
    pub(crate) begins_in: Duration,
    /// Length of the maintenance window, such as 1hrs. Defaults to indefinite
    #[arg(long = "for", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) lasts: Option<Duration>,
}
