//! Who may use a stored image without asking its registry.
//!
//! An image that was pulled with a task's own login is private to its *holders*, the logins that the registry has
//! accepted for it. Any other request asks the registry, and either becomes a holder or, if it needed no login of
//! its own, opens the image to all tasks.

use std::collections::BTreeSet;

use mesos_images::{Credentials, Digest, ImageName, LayerId};

use super::ProvisionerProcess;
use super::pulls::PullKey;
use crate::pull::{Pulled, login_digest};
use crate::store::Record;

/// The most logins that are remembered for one image. An earlier one has to ask the registry again.
const HOLDERS_MAX: usize = 64;

/// The rules under which a container asks for an image.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rules {
    Mesos,
    /// It needs the image's whole configuration.
    Oci,
}

pub(super) fn is_held(record: &Record, logins: &[Digest]) -> bool {
    record.holders.is_empty() || logins.iter().any(|login| record.holders.contains(login))
}

impl ProvisionerProcess {
    /// Returns the logins in `credentials` for an image's registry and that registry's mirrors.
    fn logins_in(&self, credentials: &Credentials, name: &ImageName) -> Vec<Digest> {
        let endpoints = self.options.registries.endpoints(name.registry(), &self.options.source);
        endpoints.iter().filter_map(|endpoint| credentials.login(&endpoint.host)).map(login_digest).collect()
    }

    /// Returns the logins that a request has and others lack.
    pub(super) fn own_logins(&self, key: &PullKey) -> Vec<Digest> {
        let Some(credentials) = &key.credentials else { return Vec::new() };
        let shared = self.logins_in(&self.options.credentials, &key.name);
        self.logins_in(credentials, &key.name).into_iter().filter(|login| !shared.contains(login)).collect()
    }

    /// Returns the logins of a request and those of the agent, which every request has.
    pub(super) fn logins(&self, key: &PullKey) -> Vec<Digest> {
        let all = key.credentials.iter().chain([&self.options.credentials]);
        all.flat_map(|credentials| self.logins_in(credentials, &key.name)).collect()
    }

    pub(super) fn can_serve(&self, key: &PullKey, record: &Record) -> bool {
        let is_complete = key.rules == Rules::Mesos || record.runtime.stop_signal.is_some();
        is_complete && is_held(record, &self.logins(key))
    }

    /// Returns the layers of the images that a request may use. A layer without an image may be from a private one.
    pub(super) fn reusable_layers(&self, key: &PullKey) -> BTreeSet<LayerId> {
        let logins = self.logins(key);
        let held = self.contents.images.values().filter(|record| is_held(record, &logins));
        held.flat_map(|record| record.layers.iter().cloned()).collect()
    }

    /// Returns who may use an image after this pull of it. That includes the holders of its other names.
    pub(super) fn holders_after(&self, key: &PullKey, pulled: &Pulled) -> Vec<Digest> {
        let Some(login) = pulled.login.as_ref().filter(|login| self.own_logins(key).contains(login)) else {
            // The agent's login or anonymous access was enough, and every task has those.
            return Vec::new();
        };
        let is_same =
            |record: &&Record| record.name.shares_repository(&key.name) && record.digest == pulled.digest;
        let mut holders = vec![login.clone()];
        for record in self.contents.images.values().filter(is_same) {
            if record.holders.is_empty() {
                return Vec::new();
            }
            for holder in &record.holders {
                if holders.len() < HOLDERS_MAX && !holders.contains(holder) {
                    holders.push(holder.clone());
                }
            }
        }
        holders
    }
}
