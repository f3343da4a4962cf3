//! Arguments of `mesos volumes`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use stout::{Bytes, duration};

use super::examples::volumes as examples;
use super::{Master, Name, Watched};

/// Arguments of `mesos volumes`, which lists the volumes if no subcommand is given.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Volumes {
    #[command(subcommand)]
    pub(crate) command: Option<VolumeCommand>,
    #[command(flatten)]
    pub(crate) list: Watched<ListVolumes>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum VolumeCommand {
    /// List volumes, storage pools, snapshots or volume owners
    #[command(after_help = examples::LIST)]
    List(Watched<ListVolumes>),
    /// Create a volume in the storage pool with the most capacity
    #[command(after_help = examples::CREATE)]
    Create(Create),
    /// Show the details, users and snapshots of a volume
    #[command(after_help = examples::INSPECT)]
    Inspect(Inspect),
    /// Increase the size of a volume
    #[command(after_help = examples::GROW)]
    Grow(Resize),
    /// Reduce the size of a persistent volume on an agent's own disk
    #[command(after_help = examples::SHRINK)]
    Shrink(Resize),
    /// Take a snapshot of a CSI volume
    #[command(after_help = examples::SNAPSHOT)]
    Snapshot(Snapshot),
    /// Write the files of a snapshot, or of a volume on an agent's own disk, as a tar archive
    #[command(after_help = examples::EXPORT)]
    Export(Export),
    /// Create a volume with the files of a tar archive
    #[command(after_help = examples::IMPORT)]
    Import(Import),
    /// Replace the files of an unused volume on an agent's own disk with a tar archive
    #[command(after_help = examples::RESTORE)]
    Restore(Restore),
    /// Destroy a volume and its data, or a snapshot
    #[command(after_help = examples::DESTROY)]
    Destroy(Destroy),
    /// Release the CSI volumes of an owner that will not return, so that other agents can use them
    #[command(after_help = examples::RELEASE)]
    Release(Release),
}

/// Options of every subcommand.
#[derive(Debug, Args)]
pub(crate) struct Common {
    #[command(flatten)]
    pub(crate) master: Master,
    /// Print the output as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

/// Options of the subcommands that make a change.
#[derive(Debug, Args)]
pub(crate) struct Change {
    /// Maximum time to wait for the operation to complete. It is not canceled when the time is up
    #[arg(long, default_value = "10mins", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) operation_timeout: Duration,
    #[command(flatten)]
    pub(crate) common: Common,
}

/// Options that narrow the search for volumes and snapshots.
#[derive(Debug, Default, Args)]
pub(crate) struct Scope {
    /// Only on this agent, by hostname, IP address, ID or ID prefix
    #[arg(long, value_parser = Name::new())]
    pub(crate) agent: Option<String>,
    /// Only of this role
    #[arg(long, value_parser = Name::new())]
    pub(crate) role: Option<String>,
    /// Only of the storage provider or plugin with this name
    #[arg(long, value_parser = Name::new())]
    pub(crate) provider: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ListVolumes {
    /// List the storage providers and the capacity of their pools
    #[arg(long, group = "listing", conflicts_with = "role")]
    pub(crate) pools: bool,
    /// List the snapshots
    #[arg(long, group = "listing")]
    pub(crate) snapshots: bool,
    /// List the owners of CSI volumes that the master has recorded
    #[arg(long, group = "listing", conflicts_with = "role")]
    pub(crate) owners: bool,
    #[command(flatten)]
    pub(crate) scope: Scope,
    #[command(flatten)]
    pub(crate) common: Common,
}

/// The name and the place of a new volume.
#[derive(Debug, Args)]
pub(crate) struct NewVolume {
    /// Name of the volume: up to 128 letters, digits, periods, hyphens or underscores
    #[arg(value_parser = Name::new())]
    pub(crate) name: String,
    /// Disk profile. Required if there are several, unless a snapshot is restored
    #[arg(long, value_parser = Name::new())]
    pub(crate) profile: Option<String>,
    /// Role to reserve the volume for. Defaults to that of a restored snapshot, then to your team's, then to 'volumes'
    #[arg(long, value_parser = Name::new())]
    pub(crate) role: Option<String>,
    /// Agent to create the volume on, by hostname, IP address, ID or ID prefix
    #[arg(long, value_parser = Name::new())]
    pub(crate) agent: Option<String>,
    /// Name of the storage provider to create the volume with
    #[arg(long, value_parser = Name::new())]
    pub(crate) provider: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct Create {
    /// Size of the volume, such as 10GB. With --from-snapshot, defaults to the size of the snapshot
    #[arg(long, required_unless_present = "from_snapshot", value_parser = size)]
    pub(crate) size: Option<Bytes>,
    #[command(flatten)]
    pub(crate) volume: NewVolume,
    /// Snapshot to copy the contents from. The volume is created by the provider that has the snapshot
    #[arg(long, value_name = "SNAPSHOT", value_parser = Name::new())]
    pub(crate) from_snapshot: Option<String>,
    #[command(flatten)]
    pub(crate) change: Change,
}

#[derive(Debug, Args)]
pub(crate) struct Export {
    /// Name or CSI ID of the snapshot, or name of a volume on an agent's own disk
    #[arg(value_parser = Name::new())]
    pub(crate) snapshot: String,
    /// File to create, or - for standard output
    #[arg(default_value = "-")]
    pub(crate) file: PathBuf,
    #[command(flatten)]
    pub(crate) scope: Scope,
    #[command(flatten)]
    pub(crate) common: Common,
}

#[derive(Debug, Args)]
pub(crate) struct Import {
    /// Size of the volume, such as 10GB. The files must fit into it
    #[arg(long, value_parser = size)]
    pub(crate) size: Bytes,
    #[command(flatten)]
    pub(crate) volume: NewVolume,
    /// Tar archive, which may be compressed with gzip, bzip2, xz or zstd, or - for standard input
    #[arg(default_value = "-")]
    pub(crate) file: PathBuf,
    #[command(flatten)]
    pub(crate) common: Common,
}

#[derive(Debug, Args)]
pub(crate) struct Restore {
    #[command(flatten)]
    pub(crate) volume: NamedVolume,
    /// Tar archive, which may be compressed with gzip, bzip2, xz or zstd, or - for standard input
    #[arg(default_value = "-")]
    pub(crate) file: PathBuf,
    /// Erase the files that the volume has, instead of failing
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) common: Common,
}

/// Arguments that identify one volume.
#[derive(Debug, Args)]
pub(crate) struct NamedVolume {
    /// Name or CSI ID of the volume
    #[arg(value_name = "VOLUME", value_parser = Name::new())]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) scope: Scope,
}

#[derive(Debug, Args)]
pub(crate) struct Inspect {
    #[command(flatten)]
    pub(crate) volume: NamedVolume,
    #[command(flatten)]
    pub(crate) common: Common,
}

#[derive(Debug, Args)]
pub(crate) struct Resize {
    /// New total size, such as 20GB
    #[arg(long, value_name = "TOTAL", value_parser = size)]
    pub(crate) size: Bytes,
    #[command(flatten)]
    pub(crate) volume: NamedVolume,
    #[command(flatten)]
    pub(crate) change: Change,
}

#[derive(Debug, Args)]
pub(crate) struct Snapshot {
    #[command(flatten)]
    pub(crate) volume: NamedVolume,
    /// Name of the snapshot. Defaults to the volume's name followed by the Unix time
    #[arg(value_parser = Name::new())]
    pub(crate) snapshot: Option<String>,
    #[command(flatten)]
    pub(crate) change: Change,
}

#[derive(Debug, Args)]
pub(crate) struct Destroy {
    /// Name or CSI ID of the volume
    #[arg(value_name = "VOLUME", required_unless_present = "snapshot", value_parser = Name::new())]
    pub(crate) name: Option<String>,
    /// Destroy the snapshot with this name or CSI ID instead of a volume
    #[arg(long, conflicts_with = "name", value_parser = Name::new())]
    pub(crate) snapshot: Option<String>,
    #[command(flatten)]
    pub(crate) scope: Scope,
    #[command(flatten)]
    pub(crate) change: Change,
}

#[derive(Debug, Args)]
pub(crate) struct Release {
    /// Full ID of the owner, from 'mesos volumes --owners'
    #[arg(value_parser = Name::new())]
    pub(crate) owner: String,
    #[command(flatten)]
    pub(crate) common: Common,
}

/// Parses a volume size. Disk resources are measured in megabytes.
fn size(text: &str) -> Result<Bytes, String> {
    let size = text.parse::<Bytes>().map_err(|error| error.to_string())?;
    if size == Bytes::ZERO || !size.0.is_multiple_of(Bytes::megabytes(1).0) {
        return Err("the size must be a whole number of megabytes, and at least 1MB".to_owned());
    }
    Ok(size)
}
