//! Docker's manifest schema 1, the only format that Mesos 1.5 supports.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde_json::Value;

use super::{Blob, ManifestError, check_layers, invalid};
use crate::digest::Digest;
use crate::runtime::{Config, RuntimeConfig};

/// The digest of an empty archive, which represents a build step that changed no files.
const EMPTY_LAYER: &str = "sha256:a3ed95caeb02ffe68cdd9fd84406680ae93d633cb16422d00e8a7c22955b46d4";

/// An image in the pre-2016 format (schema 1).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LegacyImage {
    /// The layers, from the base up.
    pub layers: Vec<Blob>,
    /// The runtime defaults for the image's containers.
    pub runtime: RuntimeConfig,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Schema1 {
    fs_layers: Vec<FsLayer>,
    history: Vec<History>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct FsLayer {
    blob_sum: Digest,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct History {
    v1_compatibility: String,
}

/// A layer's metadata in the v1 image format.
#[derive(Debug, Deserialize)]
pub(super) struct V1Layer {
    pub(super) parent: Option<String>,
    config: Option<Config>,
    #[serde(default)]
    throwaway: bool,
}

impl V1Layer {
    pub(super) fn parse(text: &[u8]) -> Result<Self, ManifestError> {
        serde_json::from_slice(text).map_err(|error| invalid("the layer metadata")(error.to_string()))
    }

    pub(super) fn runtime(&self) -> RuntimeConfig {
        self.config.as_ref().map(RuntimeConfig::from).unwrap_or_default()
    }
}

impl LegacyImage {
    pub(super) fn from_value(value: Value) -> Result<Self, ManifestError> {
        let invalid = invalid("the manifest");
        let manifest: Schema1 = serde_json::from_value(value).map_err(|error| invalid(error.to_string()))?;
        if manifest.history.len() != manifest.fs_layers.len() || manifest.history.is_empty() {
            return Err(invalid(
                "'history' and 'fsLayers' must be non-empty and have the same length".to_owned(),
            ));
        }
        check_layers(manifest.fs_layers.len())?;
        let described: Result<Vec<V1Layer>, _> =
            manifest.history.iter().map(|entry| V1Layer::parse(entry.v1_compatibility.as_bytes())).collect();
        let described = described?;
        let runtime = described.first().map(V1Layer::runtime).unwrap_or_default();
        let layers = manifest.fs_layers.into_iter().zip(&described).rev();
        let layers = layers
            .filter(|(layer, described)| !described.throwaway && layer.blob_sum.as_str() != EMPTY_LAYER)
            .map(|(layer, _)| Blob { digest: layer.blob_sum, size: None });
        Ok(Self { layers: layers.collect(), runtime })
    }

    /// Returns the part of a document that its digest covers, which is everything except the trailing
    /// signatures.
    ///
    /// # Errors
    ///
    /// Fails if the signatures do not specify where the signed part ends.
    pub fn signed_part(document: &[u8]) -> Result<Vec<u8>, ManifestError> {
        #[derive(Deserialize)]
        struct Signed {
            #[serde(default)]
            signatures: Vec<Signature>,
        }
        #[derive(Deserialize)]
        struct Signature {
            protected: String,
        }
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Protected {
            format_length: usize,
            format_tail: String,
        }
        let invalid =
            |problem: &dyn std::fmt::Display| invalid("the manifest signature")(problem.to_string());
        let signed: Signed = serde_json::from_slice(document).map_err(|error| invalid(&error))?;
        let Some(signature) = signed.signatures.first() else { return Ok(document.to_vec()) };
        let decode =
            |text: &str| URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|error| invalid(&error));
        let protected: Protected =
            serde_json::from_slice(&decode(&signature.protected)?).map_err(|error| invalid(&error))?;
        let payload = document.get(..protected.format_length);
        let payload = payload.ok_or_else(|| invalid(&"'formatLength' exceeds the length of the manifest"))?;
        Ok([payload, &decode(&protected.format_tail)?].concat())
    }
}
