//! Arguments of `mesos backup`.

use std::path::PathBuf;

use clap::{ArgGroup, Args, Subcommand, ValueEnum};

use super::examples;
use super::job::Server;

/// Subcommands of `mesos backup`.
#[derive(Debug, Subcommand)]
pub(crate) enum Backup {
    /// Copy the registry and the job log from a running cluster into a new directory
    #[command(after_help = examples::BACKUP_SAVE)]
    Save(Box<Save>),
    /// Install a copy in the work directory of a stopped master or job server
    #[command(after_help = examples::BACKUP_RESTORE)]
    Restore(Restore),
}

#[derive(Debug, Args)]
pub(crate) struct Save {
    /// Directory to create. It will contain the secrets of jobs
    #[arg(value_name = "DIR")]
    pub(crate) directory: PathBuf,
    /// Copy only this part
    #[arg(long, value_name = "PART")]
    pub(crate) only: Option<Part>,
    /// Also copy the authority that this machine's master holds. Its key gives full access to the cluster
    #[arg(long)]
    pub(crate) with_authority: bool,
    #[command(flatten)]
    pub(crate) server: Server,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Part {
    Registry,
    Jobs,
}

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("target").required(true).multiple(true)))]
pub(crate) struct Restore {
    /// Directory that 'mesos backup save' has created
    #[arg(value_name = "DIR")]
    pub(crate) directory: PathBuf,
    /// Restore the registry into this --work_dir of a master
    #[arg(long, value_name = "DIR", group = "target")]
    pub(crate) master_work_dir: Option<PathBuf>,
    /// Restore the job log into this --work_dir of a job server
    #[arg(long, value_name = "DIR", group = "target")]
    pub(crate) jobs_work_dir: Option<PathBuf>,
    /// Also restore the authority. Do that on one master only
    #[arg(long, requires = "master_work_dir", conflicts_with = "offline_copy")]
    pub(crate) with_authority: bool,
    /// Rename an existing log or authority to NAME.before-restore-N, instead of failing
    #[arg(long)]
    pub(crate) force: bool,
    /// Only show what the copy would bring back or undo. The daemons may be running
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// DIR has copies of the directories replicated_log or jobs_log, instead of a backup
    #[arg(long)]
    pub(crate) offline_copy: bool,
}
