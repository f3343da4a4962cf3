//! Arguments of `mesos doctor`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use stout::duration;

use crate::address::Address;
use crate::args::Login;
use crate::leader::Leader;

#[derive(Debug, Args)]
pub(crate) struct Doctor {
    /// Also check the cluster of this master, or of a ZooKeeper URL: zk://HOST:PORT,HOST:PORT/PATH
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Option<Leader>,
    /// Agents to check with the cluster even if the master does not list them, separated by commas
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',')]
    pub(crate) agent: Vec<Address>,
    /// Job servers to check with the cluster, separated by commas
    #[arg(long, env = "MESOS_JOB_SERVER", value_name = "HOST:PORT", value_delimiter = ',')]
    #[arg(hide_env_values = true)]
    pub(crate) job_server: Vec<Address>,
    /// Report what a rollback of the cluster to this release would refuse or lose
    #[arg(long, value_name = "RELEASE")]
    pub(crate) rollback: Option<EarlierRelease>,
    /// Work directory to check on this machine; can be repeated. Defaults to those of the running daemons,
    /// or else /var/lib/mesos
    #[arg(long, alias = "work_dir", value_name = "DIRECTORY")]
    pub(crate) work_dir: Vec<PathBuf>,
    /// Maximum time to wait for each response
    #[arg(long, default_value = "10secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
    /// Exit with status 1 on warnings too
    #[arg(long)]
    pub(crate) strict: bool,
    /// Print the output as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum EarlierRelease {
    #[value(name = "0.1.3")]
    V0_1_3,
    #[value(name = "0.1.2", aliases = ["0.1.1", "0.1.0"], hide = true)]
    Unsupported,
}
