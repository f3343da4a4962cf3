//! Archives created by `docker save`.
//!
//! An archive has a `manifest.json` or, if it predates 2016, a `repositories` file and a metadata file in
//! each layer's directory.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::legacy::V1Layer;
use super::{IndexEntry, ManifestError, check_layers, format_names, invalid};
use crate::name::{DOCKER_HUB, ImageName};
use crate::runtime::RuntimeConfig;

/// An image in an archive, described by the names of its files.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct ArchivedImage {
    /// The configuration file.
    pub config: String,
    /// The layer archives, from the base up.
    pub layers: Vec<String>,
    #[serde(default)]
    repo_tags: Option<Vec<String>>,
}

/// Returns the image with this name from a `manifest.json`. If the archive has only one image, returns it
/// regardless of its name.
///
/// # Errors
///
/// Fails if the archive has several images and none has this name.
pub fn image(manifest: &[u8], name: &ImageName) -> Result<ArchivedImage, ManifestError> {
    let mut images: Vec<ArchivedImage> =
        serde_json::from_slice(manifest).map_err(|error| invalid("manifest.json")(error.to_string()))?;
    let names = names(name);
    let called = |image: &ArchivedImage| image.repo_tags.iter().flatten().any(|tag| names.contains(tag));
    let at = images.iter().position(called).or((images.len() == 1).then_some(0));
    let Some(at) = at else {
        let others = images.iter().flat_map(|image| image.repo_tags.iter().flatten().cloned());
        return Err(ManifestError::Name { name: name.to_string(), others: format_names(others) });
    };
    let image = images.swap_remove(at);
    check_layers(image.layers.len())?;
    Ok(image)
}

/// Returns the ID of an image's top layer from a `repositories` file.
///
/// # Errors
///
/// Fails if no image has this name.
pub fn top_layer(repositories: &[u8], name: &ImageName) -> Result<String, ManifestError> {
    let repositories: BTreeMap<String, BTreeMap<String, String>> =
        serde_json::from_slice(repositories).map_err(|error| invalid("repositories")(error.to_string()))?;
    let tags = repositories
        .iter()
        .flat_map(|(repository, tags)| tags.iter().map(move |(tag, id)| (format!("{repository}:{tag}"), id)));
    let tags: BTreeMap<String, &String> = tags.collect();
    let found = names(name).iter().find_map(|name| tags.get(name)).or(match tags.len() {
        1 => tags.values().next(),
        _ => None,
    });
    match found {
        // The ID is validated because it becomes part of a path.
        Some(id) if is_id(id) => Ok((*id).clone()),
        Some(_) => Err(invalid("repositories")("invalid layer ID".to_owned())),
        None => Err(ManifestError::Name { name: name.to_string(), others: format_names(tags.into_keys()) }),
    }
}

/// Parses a layer's metadata. Returns its parent's ID and the runtime configuration of the image that ends at
/// this layer.
///
/// # Errors
///
/// Fails if the metadata is malformed.
pub fn layer(description: &[u8]) -> Result<(Option<String>, RuntimeConfig), ManifestError> {
    let layer = V1Layer::parse(description)?;
    let parent = layer.parent.clone().filter(|parent| !parent.is_empty());
    if parent.as_ref().is_some_and(|parent| !is_id(parent)) {
        return Err(invalid("the layer metadata")("invalid parent ID".to_owned()));
    }
    Ok((parent, layer.runtime()))
}

/// Returns the entry of an OCI layout's index that matches the name's digest or tag, or else a sole untagged
/// entry.
///
/// # Errors
///
/// Fails if no entry matches.
pub fn tagged<'a>(entries: &'a [IndexEntry], name: &ImageName) -> Result<&'a IndexEntry, ManifestError> {
    if let Some(digest) = name.digest() {
        let found = entries.iter().find(|entry| entry.blob.digest.as_str() == digest);
        let others = || format_names(entries.iter().map(|entry| entry.blob.digest.to_string()));
        return found.ok_or_else(|| ManifestError::Name { name: digest.to_owned(), others: others() });
    }
    let names = names(name);
    let called = |entry: &&IndexEntry| {
        let reference = entry.reference.as_deref();
        reference
            .is_some_and(|reference| Some(reference) == name.tag() || names.iter().any(|n| n == reference))
    };
    let found = entries.iter().find(called).or(match entries {
        [only] if only.reference.is_none() => Some(only),
        _ => None,
    });
    let others = || format_names(entries.iter().filter_map(|entry| entry.reference.clone()));
    found.ok_or_else(|| ManifestError::Name { name: name.to_string(), others: others() })
}

fn is_id(text: &str) -> bool {
    !text.is_empty() && text.len() <= 128 && text.bytes().all(|byte| byte.is_ascii_alphanumeric())
}

/// Returns the names that an archive can use for an image, since Docker omits default components.
fn names(name: &ImageName) -> Vec<String> {
    let tag = name.tag().unwrap_or("latest");
    let mut names = vec![format!("{}:{tag}", name.repository())];
    if !name.registry().is_empty() {
        names.push(format!("{}/{}:{tag}", name.registry(), name.repository()));
    }
    if let (DOCKER_HUB, Some(short)) = (name.registry(), name.repository().strip_prefix("library/")) {
        names.push(format!("{short}:{tag}"));
    }
    names
}
