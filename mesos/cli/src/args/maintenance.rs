//! What can be typed after `mesos maintenance`.

use std::time::Duration;

use clap::{Args, Subcommand};
use stout::duration;

use super::{List, Master, Name, Watched, examples};

/// What can be done about machines that are to go away.
#[derive(Debug, Subcommand)]
pub(crate) enum Maintenance {
    /// List the machines that are down or are to go down, and what frameworks say to that
    #[command(after_help = examples::MAINTENANCE_STATUS)]
    Status(Watched<List>),
    /// List which machines are planned to be away, and when
    #[command(after_help = examples::MAINTENANCE_SCHEDULE)]
    Schedule(Watched<List>),
    /// Plan for machines to be away, beside those that are planned already
    #[command(after_help = examples::MAINTENANCE_PLAN)]
    Plan(Plan),
    /// Plan no longer for machines to be away
    #[command(after_help = examples::MAINTENANCE_CANCEL)]
    Cancel(Machines),
    /// Take machines down that are planned: their agents end, with all that they run
    #[command(after_help = examples::MAINTENANCE_START)]
    Start(Machines),
    /// Take machines back that were down
    #[command(after_help = examples::MAINTENANCE_STOP)]
    Stop(Machines),
    /// End all that runs on agents, and let nothing new run there
    #[command(after_help = examples::MAINTENANCE_DRAIN)]
    Drain(Drain),
    /// Let nothing new run on agents; what runs there goes on
    #[command(after_help = examples::MAINTENANCE_DEACTIVATE)]
    Deactivate(Agents),
    /// Let tasks run again on agents that were drained or deactivated
    #[command(after_help = examples::MAINTENANCE_REACTIVATE)]
    Reactivate(Agents),
}

#[derive(Debug, Args)]
pub(crate) struct Agents {
    /// Agents, by host name, address, or id or the beginning of it
    #[arg(value_name = "AGENT", required = true, value_parser = Name::new())]
    pub(crate) agents: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Drain {
    #[command(flatten)]
    pub(crate) what: Agents,
    /// How long tasks have to end; without it each has its own time
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) grace_period: Option<Duration>,
    /// Mark the agents gone when they are empty: they never come back
    #[arg(long)]
    pub(crate) gone: bool,
    /// Wait until the agents are empty
    #[arg(long)]
    pub(crate) wait: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Machines {
    /// Machines, by host name, address, or the id of an agent or the beginning of it; one that is not registered as
    /// HOSTNAME/IP
    #[arg(value_name = "MACHINE", required = true, value_parser = Name::new())]
    pub(crate) machines: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

#[derive(Debug, Args)]
pub(crate) struct Plan {
    #[command(flatten)]
    pub(crate) what: Machines,
    /// In how long they go away
    #[arg(long = "in", value_name = "DURATION", default_value = "0secs", value_parser = duration::parse)]
    pub(crate) begins_in: Duration,
    /// For how long; without it nobody knows
    #[arg(long = "for", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) lasts: Option<Duration>,
}
