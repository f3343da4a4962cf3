//! Arguments of `mesos log`.

use std::net::IpAddr;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use libprocess::Upid;
use stout::duration;

use super::examples;

/// Subcommands of `mesos log`.
#[derive(Debug, Subcommand)]
pub(crate) enum Log {
    /// Initialize an empty replica as a voting member of a new log
    #[command(after_help = examples::LOG_INITIALIZE)]
    Initialize(Initialize),
    /// Print a replica's entries in position order
    #[command(after_help = examples::LOG_READ)]
    Read(Read),
    /// Print a summary of a replica, even while it is running
    #[command(after_help = examples::LOG_STATUS)]
    Status(ReplicaFiles),
    /// Check a replica's files for corruption
    #[command(after_help = examples::LOG_VERIFY)]
    Verify(ReplicaFiles),
    /// Run a replica until Ctrl-C
    #[command(after_help = examples::LOG_REPLICA)]
    Replica(Replica),
    /// Append entries of the given sizes and report the latency of each
    #[command(after_help = examples::LOG_BENCHMARK)]
    Benchmark(Benchmark),
}

/// Options for accessing a replica's files directly.
#[derive(Debug, Args)]
pub(crate) struct ReplicaFiles {
    /// Directory of the replica. For a master, this is 'replicated_log' in its work directory
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) path: PathBuf,
    /// Print the output as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Initialize {
    #[command(flatten)]
    pub(crate) stored: ReplicaFiles,
    /// Maximum time to wait, such as 30secs. Defaults to no timeout
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
}

#[derive(Debug, Args)]
pub(crate) struct Read {
    #[command(flatten)]
    pub(crate) stored: ReplicaFiles,
    /// First position to print. Defaults to the beginning of the log
    #[arg(long, value_name = "POSITION")]
    pub(crate) from: Option<u64>,
    /// Last position to print. Defaults to the end of the log
    #[arg(long, value_name = "POSITION")]
    pub(crate) to: Option<u64>,
    /// Maximum time to wait, such as 30secs. Defaults to no timeout
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
}

/// Options for running a replica as a member of a group.
#[derive(Debug, Args)]
pub(crate) struct Group {
    /// Directory of the replica
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) path: PathBuf,
    /// Number of replicas that must accept each write; must be a majority of all replicas
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) quorum: u32,
    /// Comma-separated PIDs of the other replicas, such as
    /// log-replica(1)@10.0.0.2:5050,log-replica(1)@10.0.0.3:5050
    #[arg(long, value_name = "PID,...", value_delimiter = ',')]
    pub(crate) replicas: Vec<Upid>,
    /// ZooKeeper servers for replica discovery, such as zk1:2181,zk2:2181, optionally prefixed with
    /// user:password@
    #[arg(long, value_name = "HOST:PORT,...", requires = "znode", conflicts_with = "replicas")]
    pub(crate) servers: Option<String>,
    /// ZooKeeper path for replica discovery. Masters at zk://.../mesos use '/mesos/log_replicas'
    #[arg(long, value_name = "PATH", requires = "servers")]
    pub(crate) znode: Option<String>,
    /// Maximum time to wait for the replica to recover and start voting. Defaults to no timeout
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
    /// IP address to listen on
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1")]
    pub(crate) ip: IpAddr,
    /// Port to listen on; 0 selects a free port
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    pub(crate) port: u16,
    /// Initialize the log automatically if all replicas are empty
    #[arg(
        long,
        value_name = "BOOL",
        default_value_t = true,
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "true",
        action = clap::ArgAction::Set
    )]
    pub(crate) initialize: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Replica {
    #[command(flatten)]
    pub(crate) group: Group,
    /// Print existing entries and follow new ones. An entry is printed once a later entry exists
    #[arg(long)]
    pub(crate) follow: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Benchmark {
    #[command(flatten)]
    pub(crate) group: Group,
    /// File with one entry size per line, such as 100B or 2MB
    #[arg(long, value_name = "FILE")]
    pub(crate) input: PathBuf,
    /// File to write the latencies to. Defaults to standard output
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Contents of the entries
    #[arg(long, value_name = "KIND", value_enum, default_value = "random")]
    pub(crate) r#type: Contents,
    /// Truncate the log after every COUNT entries, keeping only those entries
    #[arg(long, value_name = "COUNT")]
    pub(crate) keep: Option<NonZeroUsize>,
}

/// Contents of the entries that a benchmark appends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Contents {
    /// Random, incompressible bytes
    Random,
    /// All bits zero
    Zero,
    /// All bits one
    One,
}
