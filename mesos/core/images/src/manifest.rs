//! What a registry or an archive says of an image.
//!
//! [`Document`] is one text of a registry: an index of images, an image, or an image in the format of
//! old (Docker's schema 1), which holds its own configuration. [`Configuration`] is the text that an image
//! points to. What archives of `docker save` have instead is in [`archive`].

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

/// No text of a registry is longer; registries themselves refuse longer ones.
pub const DOCUMENT_BYTES_MAX: u64 = 4 << 20;

/// More layers than this cannot be put on top of each other by any file system, and come from no build.
pub const LAYERS_MAX: usize = 256;

/// The formats that a registry is asked for, the best first.
pub const MEDIA_TYPES: [&str; 4] = [
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
];

/// Something that a registry has under its digest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blob {
    /// What it is.
    pub digest: Digest,
    /// Its length in bytes, where that was told.
    pub size: Option<u64>,
}

/// What a registry tells under the name of an image.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Document {
    /// Several images: for different machines, or, in a directory, with different tags.
    Index(Vec<IndexEntry>),
    /// An image.
    Image(Manifest),
    /// An image in the format of before 2016.
    Legacy(LegacyImage),
}

/// One image of several.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IndexEntry {
    /// Its document.
    pub blob: Blob,
    /// The machines that it is for.
    pub platform: Option<Platform>,
    /// What it is called, where an index is that of a directory.
    pub reference: Option<String>,
}

/// An image: its configuration and its layers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Manifest {
    /// See [`Configuration`].
    pub config: Blob,
    /// The layers, the lowest first.
    pub layers: Vec<Blob>,
}

/// What an image is, beside its files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Configuration {
    /// What runs in its containers.
    pub runtime: RuntimeConfig,
    /// The digests of its layers without compression.
    pub contents: Vec<Digest>,
}

/// Why a document of an image cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ManifestError {
    /// It is not what it should be.
    #[error("{what} cannot be read: {problem}")]
    Invalid {
        /// Which document.
        what: &'static str,
        /// What is wrong with it.
        problem: String,
    },
    /// None of several images is for this machine.
    #[error("there is no image for {machine}, only for {others}")]
    Platform {
        /// This machine.
        machine: String,
        /// The machines that there are images for.
        others: String,
    },
    /// It says two things at once.
    #[error("the manifest is an image and a list of images at once")]
    Ambiguous,
    /// It has more layers than anything can use.
    #[error("the image has {0} layers; {LAYERS_MAX} is the most")]
    Layers(usize),
    /// There is no image with this name.
    #[error("there is no '{name}', only {others}")]
    Name {
        /// The name.
        name: String,
        /// What there is.
        others: String,
    },
}

fn invalid(what: &'static str) -> impl Fn(String) -> ManifestError {
    move |problem| ManifestError::Invalid { what, problem }
}

impl Document {
    /// Reads a document, whichever format it has.
    ///
    /// # Errors
    ///
    /// It has none of them, or two at once.
    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestError> {
        let invalid = invalid("the manifest");
        let value: Value = serde_json::from_slice(bytes).map_err(|error| invalid(error.to_string()))?;
        let has = |name: &str| value.get(name).is_some_and(|value| !value.is_null());
        // Whoever looks at one of the two only would see another image than we do.
        if has("manifests") && (has("layers") || has("config") || has("fsLayers")) {
            return Err(ManifestError::Ambiguous);
        }
        match value.get("schemaVersion").and_then(Value::as_u64) {
            Some(1) => return LegacyImage::from_value(value).map(Document::Legacy),
            Some(2) => {}
            _ => return Err(invalid("its 'schemaVersion' is neither 1 nor 2".to_owned())),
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

/// Refuses an image that nothing could run.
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

/// The one of several images that suits a machine best.
///
/// # Errors
///
/// None does.
pub fn for_machine<'a>(
    entries: &'a [IndexEntry],
    machine: &Platform,
) -> Result<&'a IndexEntry, ManifestError> {
    // One that does not say what it is for is taken if nothing else is there.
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
        others: listed(entries.iter().filter_map(|entry| entry.platform.as_ref()).map(shown)),
    })
}

/// Some names for a person to read.
fn listed(names: impl Iterator<Item = String>) -> String {
    const SHOWN_MAX: usize = 20;
    let mut names: Vec<String> = names.take(SHOWN_MAX + 1).collect();
    if names.is_empty() {
        return "nothing".to_owned();
    }
    if names.len() > SHOWN_MAX {
        names.truncate(SHOWN_MAX);
        names.push("others".to_owned());
    }
    names.join(", ")
}

impl Configuration {
    /// Reads the configuration of an image.
    ///
    /// # Errors
    ///
    /// It is not one, or one for another operating system.
    pub fn parse(bytes: &[u8], machine: &Platform) -> Result<Self, ManifestError> {
        let invalid = invalid("the configuration of the image");
        let config: ImageConfiguration =
            serde_json::from_slice(bytes).map_err(|error| invalid(error.to_string()))?;
        let os = config.os;
        // Another architecture may be emulated; another system is not.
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
