//! Plugin configuration.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The startup configuration of the plugin.
#[derive(Debug, Clone)]
pub struct Options {
    /// The directory in which volumes and snapshots are stored.
    pub root: PathBuf,
    /// The CSI node ID of this machine.
    pub node_id: String,
    /// The limit on the combined size of volumes and snapshots, in bytes. Without a limit, each may be as
    /// large as the file system, because they consume space only as data is written.
    pub capacity: Option<u64>,
    /// The default backing, which a volume's `backing` parameter overrides.
    pub backing: Backing,
    /// The method of publishing volumes at their target paths.
    pub publish_by: PublishBy,
    /// How long the file system of a mounted image may be frozen for a snapshot or a clone.
    pub freeze_timeout: Duration,
}

impl Options {
    /// Returns options that store directory volumes under `root` and, if this process runs as root, publish
    /// them by mounting.
    pub fn new(root: impl Into<PathBuf>, node_id: impl Into<String>) -> Self {
        let may_mount = nix::unistd::geteuid().is_root();
        Self {
            root: root.into(),
            node_id: node_id.into(),
            capacity: None,
            backing: Backing::Directory,
            publish_by: if may_mount { PublishBy::Mount } else { PublishBy::Link },
            freeze_timeout: Duration::from_mins(1),
        }
    }
}

/// The storage that backs a volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Backing {
    /// A directory. Its capacity is not enforced.
    Directory,
    /// An image file, which contains a file system or is used as a block device.
    Image,
}

impl FromStr for Backing {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "directory" => Ok(Self::Directory),
            "image" => Ok(Self::Image),
            _ => Err(format!("expected 'directory' or 'image', got '{text}'")),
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

/// The method of publishing volumes at their target paths.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PublishBy {
    /// Mount the volume. Requires root.
    Mount,
    /// Create a symbolic link. Supports only directory volumes, and not read-only access.
    Link,
}

impl FromStr for PublishBy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "mount" => Ok(Self::Mount),
            "link" => Ok(Self::Link),
            _ => Err(format!("expected 'mount' or 'link', got '{text}'")),
        }
    }
}
