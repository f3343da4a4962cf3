//! Arguments of `mesos secrets`.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use super::examples::security as examples;
use super::{List, Master};

/// Subcommands of `mesos secrets`.
#[derive(Debug, Subcommand)]
pub(crate) enum Secrets {
    /// Store a secret from standard input or a file
    #[command(after_help = examples::SET_SECRET)]
    Set {
        #[command(flatten)]
        secret: Secret,
        /// Store this file's exact contents. Otherwise standard input is read, without a byte order mark and its final line ending
        #[arg(long, value_name = "FILE")]
        file: Option<PathBuf>,
    },
    /// List the secrets that you may use, without their values
    #[command(after_help = examples::LIST_SECRETS)]
    List {
        /// Only of this role
        #[arg(long)]
        role: Option<String>,
        #[command(flatten)]
        list: List,
    },
    /// Remove a secret
    #[command(after_help = examples::REMOVE_SECRET)]
    Remove(Secret),
}

#[derive(Debug, Args)]
pub(crate) struct Secret {
    /// Name of the secret: up to 128 letters, digits and '-_./'
    pub(crate) name: String,
    /// Role whose tasks may use it
    #[arg(long, default_value = "*")]
    pub(crate) role: String,
    #[command(flatten)]
    pub(crate) master: Master,
}
