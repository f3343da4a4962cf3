//! Image manifests and configurations.
//!
//! A [`Document`] is a registry's manifest response: an image index, an image manifest, or a legacy manifest
//! (Docker's schema 1), which embeds its configuration. A [`Configuration`] is the document that an image
//! manifest refers to. The equivalents in `docker save` archives are in [`archive`].

pub mod archive;
mod legacy;
mod schema;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::schema::{Descriptor, ImageConfiguration, ImageIndex, ImageManifest};
use crate::digest::Digest;
use crate::platform::Platform;
use crate::runtime::RuntimeConfig;

pub use legacy::LegacyImage;

/// Maximum size of a registry document. Registries themselves reject larger ones.
pub const DOCUMENT_BYTES_MAX: u64 = 4 << 20;

/// Maximum number of layers. No file system can stack more, and no build produces more.
pub const LAYERS_MAX: usize = 256;

/// The manifest formats requested from a registry, in order of preference.
pub const MEDIA_TYPES: [&str; 4] = [
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
];

/// A reference to content that a registry stores by digest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blob {
    /// The digest of the content.
    pub digest: Digest,
    /// The size in bytes, if known.
    pub size: Option<u64>,
}

/// The document that a registry returns for an image name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Document {
    /// An index of images for different platforms or, in an OCI layout, with different tags.
    Index(Vec<IndexEntry>),
    /// An image manifest.
    Image(Manifest),
    /// A manifest in the pre-2016 format (schema 1).
    Legacy(LegacyImage),
}

/// An entry of an image index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IndexEntry {
    /// The entry's manifest.
    pub blob: Blob,
    /// The platform that the image is for.
    pub platform: Option<Platform>,
    /// The image's reference name, in the index of an OCI layout.
    pub reference: Option<String>,
}

/// An image manifest, which refers to the configuration and the layers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Manifest {
    /// See [`Configuration`].
    pub config: Blob,
    /// The layers, from the base up.
    pub layers: Vec<Blob>,
}

/// An image configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Configuration {
    /// The runtime defaults for the image's containers.
    pub runtime: RuntimeConfig,
    /// The digests of the uncompressed layers.
    pub contents: Vec<Digest>,
}

/// An error parsing or selecting an image document.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ManifestError {
    /// The document is malformed.
    #[error("failed to parse {what}: {problem}")]
    Invalid {
        /// The kind of document.
        what: &'static str,
        /// The cause.
        problem: String,
    },
    /// No image matches the host's platform.
    #[error("no image for platform {machine}; available: {others}")]
    Platform {
        /// The host's platform.
        machine: String,
        /// The available platforms.
        others: String,
    },
    /// The document has the fields of both an image and an index.
    #[error("ambiguous manifest: it describes both an image and an image index")]
    Ambiguous,
    /// The image has too many layers.
    #[error("the image has {0} layers, but the limit is {LAYERS_MAX}")]
    Layers(usize),
    /// No image has this name.
    #[error("image '{name}' not found; available: {others}")]
    Name {
        /// The requested name.
        name: String,
        /// The available names.
        others: String,
    },
}

fn invalid(what: &'static str) -> impl Fn(String) -> ManifestError {
    move |problem| ManifestError::Invalid { what, problem }
}

impl Document {
    /// Parses a document in any supported format.
    ///
    /// # Errors
    ///
    /// Fails if the document matches no format or is ambiguous.
    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestError> {
        let invalid = invalid("the manifest");
        let value: Value = serde_json::from_slice(bytes).map_err(|error| invalid(error.to_string()))?;
        let has = |name: &str| value.get(name).is_some_and(|value| !value.is_null());
        // Reject this, because a tool that reads only one of the two parts would see a different image.
        if has("manifests") && (has("layers") || has("config") || has("fsLayers")) {
            return Err(ManifestError::Ambiguous);
        }
        match value.get("schemaVersion").and_then(Value::as_u64) {
            Some(1) => return LegacyImage::from_value(value).map(Document::Legacy),
            Some(2) => {}
            _ => return Err(invalid("'schemaVersion' must be 1 or 2".to_owned())),
        }
        if has("manifests") {
            let index: ImageIndex =
                serde_json::from_value(value).map_err(|error| invalid(error.to_string()))?;
            let entries: Result<Vec<_>, _> = index.manifests.iter().map(entry).collect();
            return Ok(Document::Index(entries?));
        }
        let manifest: ImageManifest =
            serde_json::from_value(value).map_err(|error| invalid(error.to_string()))?;
        let layers: Result<Vec<_>, _> = manifest.layers.iter().map(blob).collect();
        let image = Manifest { config: blob(&manifest.config)?, layers: layers? };
        check_layers(image.layers.len())?;
        Ok(Document::Image(image))
    }
}

/// Rejects an image with more than [`LAYERS_MAX`] layers.
pub(crate) fn check_layers(count: usize) -> Result<(), ManifestError> {
    if count > LAYERS_MAX { Err(ManifestError::Layers(count)) } else { Ok(()) }
}

fn blob(descriptor: &Descriptor) -> Result<Blob, ManifestError> {
    let digest = descriptor.digest.parse::<Digest>();
    let digest = digest.map_err(|error| invalid("the manifest")(error.to_string()))?;
    Ok(Blob { digest, size: Some(descriptor.size) })
}

fn entry(descriptor: &Descriptor) -> Result<IndexEntry, ManifestError> {
    let platform = descriptor.platform.clone();
    let platform = platform.map(|platform| Platform {
        variant: platform.variant.filter(|variant| !variant.is_empty()),
        ..platform
    });
    let annotations = descriptor.annotations.as_ref();
    let reference = annotations.and_then(|all| all.get("org.opencontainers.image.ref.name")).cloned();
    Ok(IndexEntry { blob: blob(descriptor)?, platform, reference })
}

/// Returns the index entry that best matches the platform `machine`.
///
/// # Errors
///
/// Fails if no entry is compatible.
pub fn for_platform<'a>(
    entries: &'a [IndexEntry],
    machine: &Platform,
) -> Result<&'a IndexEntry, ManifestError> {
    // Accept an entry without a platform if it is the only one.
    if let [only] = entries
        && only.platform.is_none()
    {
        return Ok(only);
    }
    let distance = |entry: &&IndexEntry| {
        entry.platform.as_ref().and_then(|platform| machine.distance(platform)).unwrap_or(u32::MAX)
    };
    let best = entries.iter().min_by_key(distance).filter(|entry| distance(entry) != u32::MAX);
    let shown = |platform: &Platform| {
        let variant = platform.variant.iter().map(|variant| format!("/{variant}")).collect::<String>();
        format!("{}/{}{variant}", platform.os, platform.architecture)
    };
    best.ok_or_else(|| ManifestError::Platform {
        machine: shown(machine),
        others: format_names(entries.iter().filter_map(|entry| entry.platform.as_ref()).map(shown)),
    })
}

/// Formats a truncated list of names for an error message.
fn format_names(names: impl Iterator<Item = String>) -> String {
    const SHOWN_MAX: usize = 20;
    let mut names: Vec<String> = names.take(SHOWN_MAX + 1).collect();
    if names.is_empty() {
        return "none".to_owned();
    }
    if names.len() > SHOWN_MAX {
        names.truncate(SHOWN_MAX);
        names.push("others".to_owned());
    }
    names.join(", ")
}

impl Configuration {
    /// Parses an image configuration.
    ///
    /// # Errors
    ///
    /// Fails if the configuration is malformed or is for another operating system.
    pub fn parse(bytes: &[u8], machine: &Platform) -> Result<Self, ManifestError> {
        let invalid = invalid("the image configuration");
        let config: ImageConfiguration =
            serde_json::from_slice(bytes).map_err(|error| invalid(error.to_string()))?;
        let os = config.os;
        // Another architecture can be emulated, but another operating system cannot.
        if !os.is_empty() && os != machine.os {
            let others = format!("{os}/{}", config.architecture);
            return Err(ManifestError::Platform { machine: machine.os.clone(), others });
        }
        let contents: Result<Vec<Digest>, _> =
            config.rootfs.diff_ids.iter().map(|digest| digest.parse()).collect();
        Ok(Self {
            runtime: config.config.as_ref().map(RuntimeConfig::from).unwrap_or_default(),
            contents: contents.map_err(|error| invalid(error.to_string()))?,
        })
    }
}

#[cfg(test)]
mod tests;
