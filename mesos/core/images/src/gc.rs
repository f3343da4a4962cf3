//! Garbage collection policy: decides which images to remove and why the others are kept.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::internal::ImageGcConfig;
use mesos_api::v1::Image;
use mesos_api::v1::image::Type;
use serde_json::Value;
use stout::Time;

use crate::fields::{self, Shape};
use crate::name::{ImageName, Source};
use crate::{Digest, LayerId};

const DURATION: Shape = Shape::Object(&[("nanoseconds", Shape::Any)]);

const IMAGE: Shape = Shape::Object(&[
    ("type", Shape::Any),
    ("docker", Shape::Object(&[("name", Shape::Any), ("credential", Shape::Any), ("config", Shape::Any)])),
    ("appc", Shape::Any),
    ("cached", Shape::Any),
]);

const CONFIG: Shape = Shape::Object(&[
    ("image_disk_headroom", Shape::Any),
    ("image_disk_watch_interval", DURATION),
    ("excluded_images", Shape::List(&IMAGE)),
]);

/// Settings for automatic image removal, from `--image_gc_config`.
#[derive(Debug, Clone, PartialEq)]
pub struct GcConfig {
    /// The fraction of the disk to keep free, from 0 to 1.
    pub headroom: f64,
    /// The interval between disk usage checks.
    pub watch_interval: Duration,
    /// Images that are never removed.
    pub excluded: BTreeSet<ImageName>,
}

impl GcConfig {
    /// Parses the flag's JSON value. `source` is the default for images whose names include no registry.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid field.
    pub fn from_json(value: &Value, source: &Source) -> Result<Self, String> {
        fields::check(value, &CONFIG)?;
        let config: ImageGcConfig = mesos_api::json::from_value(value).map_err(|error| error.to_string())?;
        let headroom = config.image_disk_headroom;
        if !(0.0..=1.0).contains(&headroom) {
            return Err(format!("invalid 'image_disk_headroom' {headroom}: must be between 0 and 1"));
        }
        let nanoseconds = config.image_disk_watch_interval.nanoseconds;
        let watch_interval = u64::try_from(nanoseconds).unwrap_or(0);
        if watch_interval < 1_000_000 {
            return Err(format!(
                "invalid 'image_disk_watch_interval' of {nanoseconds} nanoseconds: must be at least one \
                 millisecond"
            ));
        }
        Ok(Self {
            headroom,
            watch_interval: Duration::from_nanos(watch_interval),
            excluded: names(&config.excluded_images, source)?,
        })
    }
}

/// Parses the names of the images to exclude from removal.
///
/// # Errors
///
/// Returns a message with the index of the invalid entry in `excluded_images`.
pub fn names(images: &[Image], source: &Source) -> Result<BTreeSet<ImageName>, String> {
    let name = |(index, image): (usize, &Image)| {
        let docker = image.docker.as_ref().filter(|_| image.r#type() == Type::Docker);
        let docker = docker.ok_or_else(|| {
            format!("'excluded_images[{index}]' must have type DOCKER and a 'docker' field")
        })?;
        ImageName::parse(&docker.name, source).map_err(|error| format!("'excluded_images[{index}]': {error}"))
    };
    images.iter().enumerate().map(name).collect()
}

/// An image in the store.
#[derive(Debug, Clone, PartialEq)]
pub struct StoredImage {
    /// The digest that its name stands for at its registry.
    pub digest: Option<Digest>,
    /// The layers, from the base up.
    pub layers: Vec<LayerId>,
    /// When a container was last created from the image, or else when it was pulled.
    pub last_used: Time,
}

/// The contents of the store and their current uses.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Inventory {
    /// The images.
    pub images: BTreeMap<ImageName, StoredImage>,
    /// The size of each layer in bytes.
    pub layers: BTreeMap<LayerId, u64>,
    /// The current uses of layers and, where known, of their images.
    pub uses: Vec<Use>,
}

impl Inventory {
    /// Returns the names under which the store has the image `wanted`.
    ///
    /// A digest selects the image under any tag. A tag also selects the `TAG@DIGEST` that was used last, but
    /// not the others, which would otherwise accumulate with each push.
    fn names_of(&self, wanted: &ImageName) -> Vec<&ImageName> {
        let images = self.images.iter().filter(|(name, _)| name.shares_repository(wanted));
        if let Some(digest) = wanted.digest() {
            let same = images.filter(|(name, image)| {
                name.digest().or(image.digest.as_ref().map(Digest::as_str)) == Some(digest)
            });
            return same.map(|(name, _)| name).collect();
        }
        let (pinned, plain): (Vec<_>, Vec<_>) = images
            .filter(|(name, _)| name.tag() == wanted.tag())
            .partition(|(name, _)| name.digest().is_some());
        let latest = pinned.into_iter().max_by_key(|(_, image)| image.last_used);
        plain.into_iter().chain(latest).map(|(name, _)| name).collect()
    }
}

/// A use of a set of layers by a container or pull.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Use {
    /// The user of the layers, for the report.
    pub by: KeepReason,
    /// The image, under the name by which it was requested.
    pub image: Option<ImageName>,
    /// The layers.
    pub layers: BTreeSet<LayerId>,
}

/// A reason for keeping an image.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeepReason {
    /// The image is excluded from removal.
    Excluded,
    /// The container with this ID uses the image.
    Container(String),
    /// The image is being pulled.
    Pull(String),
    /// Enough space has already been freed.
    Headroom,
}

/// The images and layers to remove and to keep.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plan {
    /// The images to remove and their sizes, in removal order.
    pub images: Vec<(ImageName, u64)>,
    /// The layers that no image or container will use afterward.
    pub layers: Vec<LayerId>,
    /// The total size of those layers in bytes.
    pub freed_bytes: u64,
    /// The retained images, with their sizes and all reasons for keeping them.
    pub kept: Vec<(ImageName, u64, BTreeSet<KeepReason>)>,
    /// The retained layers that belong to no image, with their sizes and the reasons for keeping them.
    pub held: Vec<(LayerId, u64, BTreeSet<KeepReason>)>,
}

/// Plans the removal of all unused images and layers. If `wanted` is set, images are removed in least
/// recently used order only until that many bytes are freed.
pub fn plan(inventory: &Inventory, excluded: &BTreeSet<ImageName>, wanted: Option<u64>) -> Plan {
    let bytes = |layer: &LayerId| inventory.layers.get(layer).copied().unwrap_or(0);
    let excluded: BTreeSet<_> = excluded.iter().flat_map(|name| inventory.names_of(name)).collect();
    let mut keepers: BTreeMap<&LayerId, BTreeSet<KeepReason>> = BTreeMap::new();
    for used in &inventory.uses {
        for layer in &used.layers {
            keepers.entry(layer).or_default().insert(used.by.clone());
        }
    }
    // The number of images that contain each layer.
    let mut owners: BTreeMap<&LayerId, usize> = BTreeMap::new();
    for layer in inventory.images.values().flat_map(|image| image.layers.iter().collect::<BTreeSet<_>>()) {
        *owners.entry(layer).or_default() += 1;
    }
    let mut plan = Plan::default();
    for layer in inventory.layers.keys().filter(|layer| !owners.contains_key(layer)) {
        match keepers.get(layer) {
            Some(keepers) => plan.held.push((layer.clone(), bytes(layer), keepers.clone())),
            None => plan.remove(layer, bytes(layer)),
        }
    }
    let mut images: Vec<_> = inventory.images.iter().collect();
    images.sort_by_key(|(_, image)| image.last_used);
    for (name, image) in images {
        let layers: BTreeSet<&LayerId> = image.layers.iter().collect();
        let size = layers.iter().map(|layer| bytes(layer)).sum();
        let mut reasons: BTreeSet<KeepReason> = inventory
            .uses
            .iter()
            .filter(|used| used.image.as_ref() == Some(name))
            .map(|used| used.by.clone())
            .collect();
        if excluded.contains(name) {
            reasons.insert(KeepReason::Excluded);
        }
        if reasons.is_empty() && wanted.is_some_and(|wanted| plan.freed_bytes >= wanted) {
            reasons.insert(KeepReason::Headroom);
        }
        if !reasons.is_empty() {
            plan.kept.push((name.clone(), size, reasons));
            continue;
        }
        plan.images.push((name.clone(), size));
        for layer in layers {
            let owners = owners.entry(layer).or_default();
            *owners = owners.saturating_sub(1);
            match (*owners, keepers.get(layer)) {
                (0, None) => plan.remove(layer, bytes(layer)),
                (0, Some(keepers)) => plan.held.push((layer.clone(), bytes(layer), keepers.clone())),
                _ => {}
            }
        }
    }
    plan
}

impl Plan {
    fn remove(&mut self, layer: &LayerId, bytes: u64) {
        self.layers.push(layer.clone());
        self.freed_bytes = self.freed_bytes.saturating_add(bytes);
    }
}

#[cfg(test)]
mod tests;
