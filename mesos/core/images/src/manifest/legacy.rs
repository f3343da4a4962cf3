//! Docker's schema 1, the only one that Mesos 1.5 knows.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde_json::Value;

use super::{Blob, ManifestError, check_layers, invalid};
use crate::digest::Digest;
use crate::runtime::{Config, RuntimeConfig};

/// An archive without entries, which stands for a step of a build that changed no file.
const EMPTY_LAYER: &str = "sha256:a3ed95caeb02ffe68cdd9fd84406680ae93d633cb16422d00e8a7c22955b46d4";

/// An image in the format of before 2016.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LegacyImage {
    /// The layers, the lowest first.
    pub layers: Vec<Blob>,
    /// What runs in its containers.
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

/// What the oldest format has for each layer.
#[derive(Debug, Deserialize)]
pub(super) struct V1Layer {
    pub(super) parent: Option<String>,
    config: Option<Config>,
    #[serde(default)]
    throwaway: bool,
}

impl V1Layer {
    pub(super) fn parse(text: &[u8]) -> Result<Self, ManifestError> {
        serde_json::from_slice(text).map_err(|error| invalid("the description of a layer")(error.to_string()))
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
            return Err(invalid("it has not one entry of 'history' for each of 'fsLayers'".to_owned()));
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

    /// The part of a document that its digest is of: all but the signatures, which follow it.
    ///
    /// # Errors
    ///
    /// The signatures do not say where they begin.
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
            |problem: &dyn std::fmt::Display| invalid("the signature of the manifest")(problem.to_string());
        let signed: Signed = serde_json::from_slice(document).map_err(|error| invalid(&error))?;
        let Some(signature) = signed.signatures.first() else { return Ok(document.to_vec()) };
        let decode =
            |text: &str| URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|error| invalid(&error));
        let protected: Protected =
            serde_json::from_slice(&decode(&signature.protected)?).map_err(|error| invalid(&error))?;
        let payload = document.get(..protected.format_length);
        let payload = payload.ok_or_else(|| invalid(&"it is for a longer manifest"))?;
        Ok([payload, &decode(&protected.format_tail)?].concat())
    }
}
