//! Backends that assemble a root file system from layers.

mod copy;

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Mutex;

use serde::{Deserialize, Serialize};
use stout::flags::FlagValue;

use crate::attributes::Attributes;
use crate::error::is_out_of_space;
use crate::{mounts, stack};

/// The value of `--image_provisioner_backend`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Backend {
    /// Stacks the layers with overlayfs, which needs no copying and no extra disk space.
    Overlay,
    /// Gives each container a copy of all files. Works on any host.
    Copy,
    /// Bind-mounts the layer of a single-layer image read-only.
    Bind,
}

impl Backend {
    /// All backends and their names.
    const NAMES: [(&str, Backend); 3] =
        [("overlay", Backend::Overlay), ("copy", Backend::Copy), ("bind", Backend::Bind)];
}

impl FromStr for Backend {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::NAMES.iter().find(|(name, _)| *name == text);
        found.map(|(_, backend)| *backend).ok_or_else(|| match text {
            "aufs" => "aufs is not available in current kernels; use overlay".to_owned(),
            _ => format!("unknown backend '{text}': expected overlay, copy or bind"),
        })
    }
}

impl fmt::Display for Backend {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Self::NAMES.iter().find(|(_, backend)| backend == self).map_or("", |(name, _)| name))
    }
}

impl FlagValue for Backend {
    const HINT: &'static str = "BACKEND";

    fn from_text(text: &str) -> Result<Self, String> {
        text.parse()
    }

    fn to_text(&self) -> Option<String> {
        Some(self.to_string())
    }
}

/// The directories of one root file system.
#[derive(Debug, Clone)]
pub(crate) struct Rootfs {
    /// The path of the root directory.
    pub(crate) path: PathBuf,
}

impl Rootfs {
    const EXTENSION: &str = "rootfs";

    /// Returns the root file system whose directories share the path `stem` and differ by extension.
    pub(crate) fn named(stem: &Path) -> Self {
        Self { path: stem.with_extension(Self::EXTENSION) }
    }

    /// Returns the directory that holds what is written to an overlay.
    pub(crate) fn upper(&self) -> PathBuf {
        self.path.with_extension("upper")
    }

    /// Returns whether `path` is named like the root directory of a root file system.
    pub(crate) fn is_rootfs_path(path: &Path) -> bool {
        path.extension().is_some_and(|extension| extension == Self::EXTENSION)
    }
}

impl Backend {
    /// Returns the best backend that works under `directory`. Fails on a full disk, where a trial proves nothing.
    pub(crate) fn best(directory: &Path) -> io::Result<Self> {
        static ONE_TRIAL: Mutex<()> = Mutex::new(());
        let _alone = ONE_TRIAL.lock();
        // Use a fixed path, so that if the agent is killed here, the next one cleans up.
        let trial = directory.join("trial");
        let remove = || mounts::unmount_all(&trial).and_then(|()| stout::fs::remove_dir(&trial));
        remove()?;
        let lower = trial.join("lower");
        fs::create_dir_all(&lower)?;
        let rootfs = Rootfs::named(&trial.join("overlay"));
        let tried = Backend::Overlay.provision(&[lower], &rootfs);
        remove()?;
        match tried {
            Ok(()) => Ok(Backend::Overlay),
            Err(error) if is_out_of_space(&error) => Err(error),
            Err(_) => Ok(Backend::Copy),
        }
    }

    /// Assembles a root file system from `layers`, topmost first.
    pub(crate) fn provision(self, layers: &[PathBuf], rootfs: &Rootfs) -> io::Result<()> {
        fs::create_dir_all(&rootfs.path)?;
        let layers = stack::visible(layers);
        match self {
            Backend::Overlay => {
                let (upper, work) = (rootfs.upper(), rootfs.path.with_extension("work"));
                fs::create_dir_all(&upper)?;
                fs::create_dir_all(&work)?;
                if let Some(top) = layers.first() {
                    // The root takes its attributes from the upper directory, so copy those of the top layer.
                    Attributes::of(top, &top.symlink_metadata()?)?.apply(&upper, false)?;
                }
                mounts::overlay(layers, &upper, &work, &rootfs.path)
            }
            Backend::Copy => layers.iter().rev().try_for_each(|layer| copy::copy(layer, &rootfs.path)),
            Backend::Bind => match layers {
                [layer] => mounts::bind_read_only(layer, &rootfs.path),
                _ => {
                    let text = format!(
                        "the image has {} layers, but the bind backend supports only one; use overlay",
                        layers.len()
                    );
                    Err(io::Error::new(io::ErrorKind::Unsupported, text))
                }
            },
        }
    }
}

#[cfg(test)]
mod tests;
