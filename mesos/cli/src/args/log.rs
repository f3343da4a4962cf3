//! What can be typed after `mesos log`.

use std::net::IpAddr;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use libprocess::Upid;
use stout::duration;

use super::examples;

/// What is done with a replicated log.
#[derive(Debug, Subcommand)]
pub(crate) enum Log {
    /// Let a new replica take part, as one of the first of its log
    #[command(after_help = examples::LOG_INITIALIZE)]
    Initialize(Initialize),
    /// Print what a replica has, position by position
    #[command(after_help = examples::LOG_READ)]
    Read(Read),
    /// Print in numbers what a replica has, also while it runs
    #[command(after_help = examples::LOG_STATUS)]
    Status(Stored),
    /// Check all that a replica has on disk
    #[command(after_help = examples::LOG_VERIFY)]
    Verify(Stored),
    /// Run a replica until Ctrl-C
    #[command(after_help = examples::LOG_REPLICA)]
    Replica(Replica),
    /// Append entries of given sizes, and say how long each took
    #[command(after_help = examples::LOG_BENCHMARK)]
    Benchmark(Benchmark),
}

/// A replica that no process runs.
#[derive(Debug, Args)]
pub(crate) struct Stored {
    /// Directory of the replica: of a master, 'replicated_log' in its work directory
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) path: PathBuf,
    /// Print JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Initialize {
    #[command(flatten)]
    pub(crate) stored: Stored,
    /// How long it may take; without it, for ever
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
}

#[derive(Debug, Args)]
pub(crate) struct Read {
    #[command(flatten)]
    pub(crate) stored: Stored,
    /// First position; without it, the first there is
    #[arg(long, value_name = "POSITION")]
    pub(crate) from: Option<u64>,
    /// Last position; without it, the last there is
    #[arg(long, value_name = "POSITION")]
    pub(crate) to: Option<u64>,
    /// How long it may take; without it, for ever
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
}

/// A replica among others.
#[derive(Debug, Args)]
pub(crate) struct Group {
    /// Directory of the replica
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) path: PathBuf,
    /// How many replicas must have what is written: more than half of all
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) quorum: u32,
    /// The other replicas, as in log-replica(1)@10.0.0.2:5050,log-replica(1)@10.0.0.3:5050
    #[arg(long, value_name = "PID,...", value_delimiter = ',')]
    pub(crate) replicas: Vec<Upid>,
    /// Servers of ZooKeeper where the replicas find each other, as in zk1:2181,zk2:2181; user:password@ may stand in front
    #[arg(long, value_name = "HOST:PORT,...", requires = "znode", conflicts_with = "replicas")]
    pub(crate) servers: Option<String>,
    /// Path in ZooKeeper where they do: of the masters at zk://.../mesos, '/mesos/log_replicas'
    #[arg(long, value_name = "PATH", requires = "servers")]
    pub(crate) znode: Option<String>,
    /// How long it may take until the replica takes part; without it, for ever
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Option<Duration>,
    /// Address to listen at
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1")]
    pub(crate) ip: IpAddr,
    /// Port to listen at; 0 takes a free one
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    pub(crate) port: u16,
    /// Whether replicas that all have nothing begin a log by themselves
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
    /// Print the entries, also those that others append from now on: each once there is a later one
    #[arg(long)]
    pub(crate) follow: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Benchmark {
    #[command(flatten)]
    pub(crate) group: Group,
    /// File with the size of an entry on each line, as in 100B or 2MB
    #[arg(long, value_name = "FILE")]
    pub(crate) input: PathBuf,
    /// File to write the times to; without it they are printed
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// What the entries are made of
    #[arg(long, value_name = "KIND", value_enum, default_value = "random")]
    pub(crate) r#type: Contents,
    /// Truncate the log after every so many entries, so that these are all that it keeps
    #[arg(long, value_name = "COUNT")]
    pub(crate) keep: Option<NonZeroUsize>,
}

/// What the entries of a benchmark are made of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Contents {
    /// Bytes that cannot be made smaller
    Random,
    /// Zeros
    Zero,
    /// Ones
    One,
}
