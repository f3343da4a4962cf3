//! The fields that this crate reads from OCI and Docker schema 2 documents.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::platform::Platform;
use crate::runtime::Config;

#[derive(Deserialize)]
pub(super) struct ImageIndex {
    pub(super) manifests: Vec<Descriptor>,
}

#[derive(Deserialize)]
pub(super) struct ImageManifest {
    pub(super) config: Descriptor,
    pub(super) layers: Vec<Descriptor>,
}

#[derive(Deserialize)]
pub(super) struct Descriptor {
    pub(super) digest: String,
    pub(super) size: u64,
    pub(super) platform: Option<Platform>,
    pub(super) annotations: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize)]
pub(super) struct ImageConfiguration {
    pub(super) os: String,
    pub(super) architecture: String,
    pub(super) config: Option<Config>,
    pub(super) rootfs: RootFs,
}

#[derive(Deserialize)]
pub(super) struct RootFs {
    pub(super) diff_ids: Vec<String>,
}
