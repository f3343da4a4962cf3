//! Arguments of `mesos security close`.

use clap::Args;
use mesos_daemon::security::gate::Networks;

use crate::address::Address;
use crate::args::Master;

#[derive(Debug, Args)]
pub(crate) struct Close {
    #[command(flatten)]
    pub(crate) master: Master,
    /// Job servers that the master does not list, separated by commas
    #[arg(long, env = "MESOS_JOB_SERVER", value_name = "HOST:PORT", value_delimiter = ',')]
    #[arg(hide_env_values = true)]
    pub(crate) job_server: Vec<Address>,
    /// Addresses and subnets that keep all rights without a credential. Each daemon stores this list in place of the
    /// last one, and adds its own --trusted_networks
    #[arg(long, alias = "trusted_networks", value_name = "LIST")]
    pub(crate) trusted_networks: Option<Networks>,
    /// Only report what would be closed, and what would be cut off
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Close the daemons that can be closed, even if that cuts something off
    #[arg(long)]
    pub(crate) force: bool,
    /// Open the cluster to everyone again, for a rollback to release 0.1.3
    #[arg(long, conflicts_with_all = ["trusted_networks", "force", "dry_run"])]
    pub(crate) undo: bool,
}
