//! Arguments of `mesos job`.

use std::path::PathBuf;

use clap::builder::NonEmptyStringValueParser as Name;
use clap::{Args, Subcommand, ValueEnum};

use super::examples::job as examples;
use super::{Master, RawArgs, Watched, variable};
use crate::address::Address;

/// Subcommands of `mesos job`.
#[derive(Debug, Subcommand)]
pub(crate) enum Job {
    /// Write an example job file, NAME.toml
    #[command(after_help = examples::INIT)]
    Init(Init),
    /// Convert Marathon apps or Chronos jobs to job files
    #[command(after_help = examples::IMPORT)]
    Import(Import),
    /// Check job files without a cluster
    #[command(after_help = examples::VALIDATE)]
    Validate {
        #[command(flatten)]
        paths: Paths,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Show what a job file would change, and whether the job fits
    #[command(after_help = examples::PLAN)]
    Plan(File),
    /// Create or update a job, and wait for the result
    #[command(after_help = examples::APPLY)]
    Apply(Waited<File>),
    /// List the jobs
    #[command(after_help = examples::LIST)]
    List(Watched<Server>),
    /// Show a job's instances, and why any of them is not running
    #[command(after_help = examples::STATUS)]
    Status(Watched<Named>),
    /// List a job's versions with their times, authors, results and changes
    #[command(after_help = examples::HISTORY)]
    History(Named),
    /// Print a stored version as a job file
    #[command(after_help = examples::SHOW)]
    Show {
        #[command(flatten)]
        job: Named,
        /// Number of the version. Defaults to the current one
        #[arg(long)]
        version: Option<u64>,
    },
    /// Show the memory use of each job, or of one job's tasks, against request and limit
    #[command(after_help = examples::TOP)]
    Top(Watched<Top>),
    /// Print the output of an instance, or of all
    #[command(after_help = examples::LOGS)]
    Logs(Logs),
    /// Run a program in the container of an instance
    #[command(after_help = examples::EXEC)]
    Exec(Exec),
    /// Start a run of a batch or scheduled job, print its output, and exit with its status
    #[command(after_help = examples::RUN)]
    Run {
        #[command(flatten)]
        job: Waited<Named>,
        /// Values of the job's parameters
        #[arg(value_name = "NAME=VALUE", value_parser = variable)]
        parameters: Vec<(String, String)>,
    },
    /// List the addresses of healthy instances
    #[command(after_help = examples::ENDPOINTS)]
    Endpoints(Endpoints),
    /// Change the number of instances
    #[command(after_help = examples::SCALE)]
    Scale {
        #[command(flatten)]
        job: Waited<Named>,
        /// New number of instances
        count: u32,
    },
    /// Replace the tasks of a service by a rolling update, or run another job now
    #[command(after_help = examples::RESTART)]
    Restart {
        #[command(flatten)]
        job: Waited<Named>,
        /// Resolve the tags of the images again, as a new version
        #[arg(long)]
        pull: bool,
    },
    /// Continue an update whose canaries are healthy
    #[command(after_help = examples::PROMOTE)]
    Promote(Waited<Named>),
    /// Return to an earlier version
    #[command(after_help = examples::ROLLBACK)]
    Rollback {
        #[command(flatten)]
        job: Waited<Named>,
        /// Version to restore. Defaults to the last one that succeeded and differs from the current one
        #[arg(long, value_name = "VERSION")]
        to: Option<u64>,
        /// Allow instances to start without a local volume that they have
        #[arg(long)]
        change_volumes: bool,
    },
    /// Stop a job's tasks and its schedule
    #[command(after_help = examples::STOP)]
    Stop {
        #[command(flatten)]
        job: Waited<Named>,
        /// Also remove the job and its history. Its volumes remain
        #[arg(long)]
        purge: bool,
    },
    /// Let an instance whose agent is lost start elsewhere, with empty local volumes
    #[command(after_help = examples::RELEASE)]
    Release {
        #[command(flatten)]
        job: Waited<Named>,
        /// Index of the instance
        instance: u32,
    },
    /// Make an instance use the local volumes that an agent has
    #[command(after_help = examples::PIN)]
    Pin {
        #[command(flatten)]
        job: Waited<Named>,
        /// Index of the instance
        instance: u32,
        /// Agent, by hostname, IP address, ID or ID prefix
        #[arg(value_parser = Name::new())]
        agent: String,
    },
    /// Stop waiting for absent agents after a restore
    #[command(after_help = examples::STOP_WAITING)]
    StopWaiting(Server),
    /// Run the job server (see 'mesos job serve --help' for flags)
    #[command(disable_help_flag = true)]
    Serve(RawArgs),
}

#[derive(Debug, Args)]
pub(crate) struct Addresses {
    /// Job servers, separated by commas. Defaults to that of 'mesos local', or port 5052 on the master's host
    #[arg(
        long,
        env = "MESOS_JOB_SERVER",
        value_name = "HOST:PORT",
        value_delimiter = ',',
        hide_env_values = true
    )]
    pub(crate) server: Vec<Address>,
}

#[derive(Debug, Args)]
pub(crate) struct Server {
    #[command(flatten)]
    pub(crate) addresses: Addresses,
    #[command(flatten)]
    pub(crate) master: Master,
    /// Print JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Named {
    /// Name of the job
    #[arg(value_name = "JOB", value_parser = Name::new())]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) server: Server,
}

#[derive(Debug, Args)]
pub(crate) struct Paths {
    /// Job files in TOML or JSON, directories of such files, or - for standard input
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Has no effect; other tools need it before a file
    #[arg(short = 'f', hide = true, action = clap::ArgAction::Count)]
    _file_follows: u8,
}

#[derive(Debug, Args)]
pub(crate) struct File {
    #[command(flatten)]
    pub(crate) paths: Paths,
    /// Allow instances to start without a local volume that they have. No data is deleted
    #[arg(long)]
    pub(crate) change_volumes: bool,
    #[command(flatten)]
    pub(crate) server: Server,
}

#[derive(Debug, Args)]
pub(crate) struct Waited<A: Args> {
    #[command(flatten)]
    pub(crate) what: A,
    /// Return as soon as the change is stored
    #[arg(long, short)]
    pub(crate) detach: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Init {
    /// Name of the new job
    #[arg(default_value = "web")]
    pub(crate) name: String,
    /// Kind of job
    #[arg(long, default_value = "service")]
    pub(crate) kind: Template,
    /// Write NAME.json instead
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Template {
    Service,
    Batch,
    Scheduled,
    System,
}

#[derive(Debug, Args)]
pub(crate) struct Import {
    /// JSON of a Marathon app or group, of Chronos jobs, or of their APIs' responses; - for standard input
    pub(crate) file: PathBuf,
    /// Directory for the job files
    #[arg(long, short, value_name = "DIRECTORY", default_value = ".")]
    pub(crate) output: PathBuf,
    /// Print JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Exec {
    /// Name of the job
    #[arg(value_name = "JOB", value_parser = Name::new())]
    pub(crate) name: String,
    /// Index of the instance. Defaults to the first one that is healthy, or else has started
    #[arg(long, short)]
    pub(crate) instance: Option<u32>,
    /// Name of a sidecar or a running init step, instead of the main task
    #[arg(long, short, value_name = "NAME")]
    pub(crate) container: Option<String>,
    /// Allocate a terminal even if standard input or output is none
    #[arg(long, short)]
    pub(crate) tty: bool,
    /// Allocate no terminal
    #[arg(long, short = 'T', conflicts_with = "tty")]
    pub(crate) no_tty: bool,
    /// Do not forward standard input
    #[arg(long)]
    pub(crate) no_stdin: bool,
    #[command(flatten)]
    pub(crate) addresses: Addresses,
    #[command(flatten)]
    pub(crate) master: Master,
    /// Program and arguments to run
    #[arg(required = true, trailing_var_arg = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct Logs {
    #[command(flatten)]
    pub(crate) job: Named,
    /// Index of the instance
    #[arg(long, short, default_value_t = 0)]
    pub(crate) instance: u32,
    /// Print both streams of all instances, with the task and the stream in front of each line
    #[arg(long, short, conflicts_with_all = ["instance", "task", "stderr"])]
    pub(crate) all: bool,
    /// Number of the run. Defaults to the latest
    #[arg(long)]
    pub(crate) run: Option<u64>,
    /// Use the instance's last terminated task
    #[arg(long, short)]
    pub(crate) previous: bool,
    /// ID of a task of the job, instead of an instance
    #[arg(long, value_name = "ID", conflicts_with_all = ["instance", "run", "previous"])]
    pub(crate) task: Option<String>,
    /// Name of a sidecar or an init step, instead of the main task
    #[arg(long, short, value_name = "NAME")]
    pub(crate) container: Option<String>,
    /// Print standard error instead of standard output
    #[arg(long)]
    pub(crate) stderr: bool,
    /// Number of lines to print from the end
    #[arg(long, short = 'n', visible_alias = "tail", default_value_t = 100)]
    pub(crate) lines: usize,
    /// Keep printing until Ctrl-C, or until the batch job or the given run has ended
    #[arg(long, short, conflicts_with = "json")]
    pub(crate) follow: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Explain {
    #[command(flatten)]
    pub(crate) job: Named,
    /// Index of an instance. Defaults to all
    #[arg(long, short)]
    pub(crate) instance: Option<u32>,
    /// Number of lines to print from the end of each stream
    #[arg(long, short = 'n', visible_alias = "tail", default_value_t = 20)]
    pub(crate) lines: usize,
}

#[derive(Debug, Args)]
pub(crate) struct Top {
    /// Name of the job. Defaults to all jobs
    #[arg(value_parser = Name::new())]
    pub(crate) job: Option<String>,
    #[command(flatten)]
    pub(crate) server: Server,
}

#[derive(Debug, Args)]
pub(crate) struct Endpoints {
    /// Name of the job. Defaults to all jobs
    pub(crate) job: Option<String>,
    /// Name of a port. Only the addresses are then printed
    #[arg(long, value_name = "NAME")]
    pub(crate) port: Option<String>,
    /// Print JSON in the format of Prometheus' http_sd and file_sd
    #[arg(long)]
    pub(crate) prometheus: bool,
    #[command(flatten)]
    pub(crate) server: Server,
}
