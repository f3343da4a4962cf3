//! What the plugin is told at its start.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// What the plugin is told at its start.
#[derive(Debug, Clone)]
pub struct Options {
    /// Where volumes and snapshots are kept.
    pub root: PathBuf,
    /// What this machine is called: the node id of CSI.
    pub node_id: String,
    /// How many bytes volumes and snapshots may have together. Without a limit each may be as large as the file system:
    /// they take only what is written to them.
    pub capacity: Option<u64>,
    /// What a volume is, unless its parameter `backing` says otherwise.
    pub backing: Backing,
    /// How volumes get to where containers look for them.
    pub publish_by: PublishBy,
}

impl Options {
    /// Keeps directories below `root`, and mounts them if this process may.
    pub fn new(root: impl Into<PathBuf>, node_id: impl Into<String>) -> Self {
        let may_mount = nix::unistd::geteuid().is_root();
        Self {
            root: root.into(),
            node_id: node_id.into(),
            capacity: None,
            backing: Backing::Directory,
            publish_by: if may_mount { PublishBy::Mount } else { PublishBy::Link },
        }
    }
}

/// What a volume is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Backing {
    /// A directory, which keeps to no size.
    Directory,
    /// A file with a file system, or a block device.
    Image,
}

impl FromStr for Backing {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "directory" => Ok(Self::Directory),
            "image" => Ok(Self::Image),
            _ => Err(format!("'{text}' is neither 'directory' nor 'image'")),
        }
    }
}

impl fmt::Display for Backing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Directory => "directory",
            Self::Image => "image",
        })
    }
}

/// How volumes get to where containers look for them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PublishBy {
    /// They are mounted there, which only root may do.
    Mount,
    /// There is a symbolic link to them. Only directories can be used so, and never read-only.
    Link,
}

impl FromStr for PublishBy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "mount" => Ok(Self::Mount),
            "link" => Ok(Self::Link),
            _ => Err(format!("'{text}' is neither 'mount' nor 'link'")),
        }
    }
}
