//! Who may use a stored image without asking its registry.

use std::collections::BTreeSet;

use mesos_images::{Digest, LayerId};

use super::ProvisionerProcess;
use super::pulls::PullKey;
use crate::pull::{Pulled, login_digest};
use crate::store::Record;

/// The most logins that are remembered for one image. An earlier one has to ask the registry again.
const HOLDERS_MAX: usize = 64;

/// The rules under which a container asks for an image.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rules {
    /// What it pulls is shared.
    Mesos,
    /// What its own credentials pull is private, and it needs the image's whole configuration.
    Oci,
}

pub(super) fn is_held(record: &Record, logins: &[Digest]) -> bool {
    record.holders.is_empty() || logins.iter().any(|login| record.holders.contains(login))
}

impl ProvisionerProcess {
    /// Returns the logins that a request itself has for its registry and that registry's mirrors.
    pub(super) fn own_logins(&self, key: &PullKey) -> Vec<Digest> {
        let Some(credentials) = &key.credentials else { return Vec::new() };
        let endpoints = self.options.registries.endpoints(key.name.registry(), &self.options.source);
        endpoints.iter().filter_map(|endpoint| credentials.login(&endpoint.host)).map(login_digest).collect()
    }

    pub(super) fn can_serve(&self, key: &PullKey, record: &Record) -> bool {
        let is_complete = key.rules == Rules::Mesos || record.runtime.stop_signal.is_some();
        is_complete && is_held(record, &self.own_logins(key))
    }

    /// Returns the stored layers that a request must not get by naming them. A layer without an image may be from an
    /// earlier version of a private one.
    pub(super) fn withheld_layers(&self, key: &PullKey) -> BTreeSet<LayerId> {
        let logins = self.own_logins(key);
        let records = || self.contents.images.values();
        if records().all(|record| is_held(record, &logins)) {
            return BTreeSet::new();
        }
        let mut layers: BTreeSet<_> = self.contents.layers.keys().cloned().collect();
        for layer in records().filter(|record| is_held(record, &logins)).flat_map(|record| &record.layers) {
            layers.remove(layer);
        }
        layers
    }

    /// Returns who may use an image after this pull of it.
    pub(super) fn holders_after(&self, key: &PullKey, pulled: &Pulled) -> Vec<Digest> {
        let Some(login) = pulled.login.as_ref().filter(|login| self.own_logins(key).contains(login)) else {
            // The agent's login or anonymous access was enough, and every task has those.
            return Vec::new();
        };
        let earlier = self.contents.images.get(&key.name).filter(|record| record.digest == pulled.digest);
        let is_private_copy = |record: &Record| record.layers == pulled.layers && !record.holders.is_empty();
        let is_private = match earlier {
            Some(record) => !record.holders.is_empty(),
            None => key.rules == Rules::Oci || self.contents.images.values().any(is_private_copy),
        };
        if !is_private {
            return Vec::new();
        }
        let mut holders = earlier.map(|record| record.holders.clone()).unwrap_or_default();
        holders.retain(|holder| holder != login);
        holders.insert(0, login.clone());
        holders.truncate(HOLDERS_MAX);
        holders
    }
}
