//! The requests and results of listing and pruning stored images.

use std::collections::BTreeSet;

use stout::Time;

use crate::gc::KeepReason;
use crate::{Digest, ImageName};

/// A summary of a stored image.
#[derive(Debug, Clone, PartialEq)]
pub struct ImageSummary {
    /// The image's name.
    pub name: ImageName,
    /// The digest of the image's manifest, if it has one.
    pub digest: Option<Digest>,
    /// Total size of the layers in bytes, including those shared with other images.
    pub bytes: u64,
    /// Number of layers.
    pub layers: usize,
    /// When the image was pulled.
    pub pulled: Time,
    /// When a container was last created from the image, or else when it was pulled.
    pub last_used: Time,
    /// The containers that use the image.
    pub containers: BTreeSet<String>,
}

/// Options for a prune.
#[derive(Debug, Clone, Default)]
pub struct Prune {
    /// Images to keep, in addition to those excluded by `--image_gc_config`.
    pub excluded: BTreeSet<ImageName>,
    /// Number of bytes to free. If unset, all unused images are removed.
    pub wanted: Option<u64>,
    /// Whether to only report what would be removed.
    pub dry_run: bool,
}

/// The result of a prune: the removed images, and the reasons for keeping the rest.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct PruneReport {
    /// The removed images and their sizes in bytes, including shared layers.
    pub removed: Vec<(ImageName, u64)>,
    /// Number of bytes freed, including files still being deleted.
    pub freed_bytes: u64,
    /// The retained images, with their sizes and the reasons for keeping them.
    pub kept: Vec<(ImageName, u64, BTreeSet<KeepReason>)>,
    /// The sizes of retained layers that belong to no image, with the reasons for keeping them.
    pub held: Vec<(u64, BTreeSet<KeepReason>)>,
}
