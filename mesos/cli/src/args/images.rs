//! Arguments of `mesos images`.

use clap::{Args, Subcommand};

use super::{List, Name, examples};

/// Subcommands of `mesos images`.
#[derive(Debug, Subcommand)]
pub(crate) enum Images {
    /// List the images cached on agents
    #[command(after_help = examples::IMAGES_LIST)]
    List(ListImages),
    /// Remove images that no container uses
    #[command(after_help = examples::IMAGES_PRUNE)]
    Prune(PruneImages),
}

#[derive(Debug, Args)]
pub(crate) struct ListImages {
    /// Agents to query, by hostname, IP address, ID or ID prefix. Defaults to all agents
    #[arg(value_name = "AGENT", value_parser = Name::new())]
    pub(crate) agents: Vec<String>,
    #[command(flatten)]
    pub(crate) list: List,
}

#[derive(Debug, Args)]
pub(crate) struct PruneImages {
    #[command(flatten)]
    pub(crate) images: ListImages,
    /// Show which images would be removed and why the others are kept, without removing any
    #[arg(long, short = 'n')]
    pub(crate) dry_run: bool,
    /// Image to keep even if unused; can be repeated
    #[arg(long, value_name = "IMAGE", value_parser = Name::new())]
    pub(crate) exclude: Vec<String>,
    /// Stop once this much space is freed on each agent, such as 10GB. The least recently used images are
    /// removed first
    #[arg(long, value_name = "SIZE")]
    pub(crate) free: Option<stout::Bytes>,
}
