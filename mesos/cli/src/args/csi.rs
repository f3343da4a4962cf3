//! Arguments of `mesos csi-plugin`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use stout::Bytes;

use crate::os::{Backing, PublishBy};

/// Options of the local-disk CSI plugin.
#[derive(Debug, Args)]
pub(crate) struct CsiPlugin {
    /// Unix socket to listen on
    #[arg(long, env = "CSI_ENDPOINT", value_name = "unix:///PATH", value_parser = socket)]
    pub(crate) endpoint: PathBuf,
    /// Directory that stores volumes and snapshots; created if missing
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) root: PathBuf,
    /// CSI node ID of this machine. Defaults to the hostname
    #[arg(long, value_name = "ID")]
    pub(crate) node_id: Option<String>,
    /// Maximum total size of volumes and snapshots, such as 100GB
    #[arg(long, value_name = "BYTES")]
    pub(crate) capacity: Option<Bytes>,
    /// Storage for volumes without a 'backing' parameter: a directory, or a fixed-size file system image
    #[arg(long, value_name = "directory|image", default_value = "directory")]
    pub(crate) backing: Backing,
    /// Publish volumes by mounting or linking them. Defaults to mount when running as root
    #[arg(long, value_name = "mount|link")]
    pub(crate) publish_by: Option<PublishBy>,
    /// Maximum time for which a mounted image is frozen while it is copied
    #[arg(long, value_name = "DURATION", default_value = "1mins", value_parser = positive_duration)]
    pub(crate) freeze_timeout: Duration,
}

fn positive_duration(text: &str) -> Result<Duration, &'static str> {
    let duration = stout::duration::parse(text).ok().filter(|duration| !duration.is_zero());
    duration.ok_or("expected a positive duration, such as 5mins")
}

fn socket(text: &str) -> Result<PathBuf, &'static str> {
    match text.trim_prefix("unix://") {
        path if path.starts_with('/') => Ok(PathBuf::from(path)),
        _ => Err("expected unix:///PATH"),
    }
}
