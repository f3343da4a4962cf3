//! Layer identifiers.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::digest::{Digest, hex};
use crate::manifest::Blob;

/// The ID of a layer together with all layers below it, known in OCI as a chain ID.
///
/// A layer's unpacked content depends on the lower layers: a file's path can pass through one of their
/// symlinks, and a directory without its own entry inherits their attributes. A layer is therefore stored
/// once per distinct stack below it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct LayerId(String);

impl LayerId {
    fn first(content: &Digest) -> Self {
        match content.as_str().strip_prefix("sha256:") {
            Some(hex) => Self(hex.to_owned()),
            None => Self(hex(&Sha256::digest(content.as_str()))),
        }
    }

    fn above(&self, content: &Digest) -> Self {
        Self(hex(&Sha256::digest(format!("sha256:{} {content}", self.0))))
    }

    /// Returns the ID of this layer when it is unpacked in a user namespace. The owners of its files depend on
    /// the namespace's ID mapping, so each mapping has its own copy.
    #[must_use]
    pub fn under(&self, id_mapping: &str) -> Self {
        Self(hex(&Sha256::digest(format!("{id_mapping}\n{}", self.0))))
    }

    /// Returns the ID as 64 hexadecimal digits, which is safe to use as a directory name.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for LayerId {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match format!("sha256:{text}").parse::<Digest>() {
            Ok(_) => Ok(Self(text.to_owned())),
            Err(_) => Err("invalid layer ID: expected 64 hexadecimal digits".to_owned()),
        }
    }
}

impl TryFrom<String> for LayerId {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<LayerId> for String {
    fn from(id: LayerId) -> String {
        id.0
    }
}

impl fmt::Display for LayerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// One layer of an image.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layer {
    /// The layer's ID in the store.
    pub id: LayerId,
    /// The digest of the uncompressed archive. Unknown for legacy images.
    pub content: Option<Digest>,
    /// The blob to download.
    pub blob: Blob,
}

/// Returns an image's layers with their IDs, from the base up.
///
/// `contents` holds the uncompressed digests from the image configuration. Legacy images have none, so their
/// blob digests are used instead.
///
/// # Errors
///
/// Fails if `blobs` and `contents` differ in length.
pub fn stack(blobs: Vec<Blob>, contents: Option<&[Digest]>) -> Result<Vec<Layer>, String> {
    if let Some(contents) = contents
        && contents.len() != blobs.len()
    {
        return Err(format!(
            "the manifest has {} layers, but the image configuration has {}",
            blobs.len(),
            contents.len()
        ));
    }
    let mut layers: Vec<Layer> = Vec::new();
    for (index, blob) in blobs.into_iter().enumerate() {
        let content = contents.and_then(|contents| contents.get(index)).cloned();
        let named = content.as_ref().unwrap_or(&blob.digest);
        let id = match layers.last() {
            None => LayerId::first(named),
            Some(below) => below.id.above(named),
        };
        layers.push(Layer { id, content, blob });
    }
    Ok(layers)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn blob(content: &str) -> Blob {
        Blob { digest: Digest::of(content.as_bytes()), size: None }
    }

    #[test]
    fn layer_ids_do_not_depend_on_compression() {
        let contents = [Digest::of(b"1"), Digest::of(b"2")];
        let gzip = stack(vec![blob("1.gz"), blob("2.gz")], Some(&contents)).unwrap();
        let zstd = stack(vec![blob("1.zst"), blob("2.zst")], Some(&contents)).unwrap();
        let ids = |layers: &[Layer]| layers.iter().map(|layer| layer.id.clone()).collect::<Vec<_>>();
        assert_eq!(ids(&gzip), ids(&zstd));
        assert_eq!(gzip[0].id.as_str(), contents[0].hex());
        let turned =
            stack(vec![blob("2.gz"), blob("1.gz")], Some(&[contents[1].clone(), contents[0].clone()]));
        assert!(ids(&turned.unwrap()).iter().all(|id| !ids(&gzip).contains(id)));
        assert_eq!(gzip[1].id.as_str().parse(), Ok(gzip[1].id.clone()));
    }

    #[test]
    fn legacy_layer_ids_use_the_blob_digest() {
        let layers = stack(vec![blob("1.gz"), blob("2.gz")], None).unwrap();
        assert_eq!(layers[0].id.as_str(), Digest::of(b"1.gz").hex());
        assert!(layers.iter().all(|layer| layer.content.is_none()));
    }

    #[test]
    fn configuration_and_manifest_must_agree() {
        let error = stack(vec![blob("1")], Some(&[])).unwrap_err();
        assert_eq!(error, "the manifest has 1 layers, but the image configuration has 0");
        assert!("../etc".parse::<LayerId>().is_err());
    }
}
