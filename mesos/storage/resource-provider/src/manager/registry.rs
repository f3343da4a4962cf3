//! The persistent registry of assigned and removed provider IDs.

use std::path::{Path, PathBuf};
use std::{fs, io};

use libprocess::http::{Response, StatusCode};
use libprocess::{FutureError, Node};
use mesos_api::resource_provider::registry::{Registry as Record, ResourceProvider as Entry};
use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo};
use stout::error::chain;
use tracing::warn;

use crate::files::{self, ReadError};

/// The registry file. It is JSON so that an operator can look up the ID of a provider that has not connected
/// since the agent started.
const FILE: &str = "resource_provider_registry.json";

/// The limit on registered providers. Every subscription without an ID adds one and rewrites the whole file.
const PROVIDERS_MAX: usize = 10_000;

/// The number of removed providers that are remembered. Older IDs are rejected as unknown.
const REMOVED_MAX: usize = 1_000;

/// An error from removing a provider.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RemovalError {
    /// No provider has this ID.
    #[error("resource provider {0} not found")]
    Unknown(ResourceProviderId),
    /// The provider is still subscribed.
    #[error("resource provider {0} is connected: stop it first")]
    Connected(ResourceProviderId),
    /// The agent has no ID yet or is shutting down.
    #[error(
        "the agent is not accepting resource providers: it must be registered and have the \
         RESOURCE_PROVIDER capability"
    )]
    Closed,
    /// The registry file could not be written.
    #[error("{0}")]
    Disk(String),
}

/// An error from reading or writing the registry.
#[derive(Debug, thiserror::Error)]
pub(super) enum RegistryError {
    #[error("failed to write the resource provider registry")]
    Write(#[from] io::Error),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// The in-memory copy of the registry, which is updated only after a change is on disk.
#[derive(Debug)]
pub(super) struct Registry {
    path: PathBuf,
    record: Record,
    /// Whether the agent has run with this ID but without a registry, so that earlier provider IDs are
    /// unknown.
    is_incomplete: bool,
}

impl Registry {
    /// Reads or creates the registry in the metadata directory for an agent ID. A damaged one is set aside
    /// and treated as missing. This function blocks.
    pub(super) fn open(meta: &Path, has_run_before: bool) -> Result<Self, RegistryError> {
        let path = meta.join(FILE);
        let found = match files::read_json::<Record>(&path) {
            Err(error) if error.is_invalid() => {
                warn!(error = chain(&error), "rebuilding the resource provider registry");
                fs::rename(&path, path.with_extension("damaged"))?;
                None
            }
            found => found?,
        };
        let mut record = found.clone().unwrap_or_default();
        for entry in local_providers(&meta.join("resource_providers"))? {
            let mut all = record.resource_providers.iter().chain(&record.removed_resource_providers);
            if !all.any(|known| known.id == entry.id) {
                record.resource_providers.push(entry);
            }
        }
        if found.as_ref() != Some(&record) {
            write(&path, &record)?;
        }
        Ok(Self { path, record, is_incomplete: has_run_before && found.is_none() })
    }

    pub(super) fn find(&self, id: &ResourceProviderId) -> Option<&Entry> {
        self.record.resource_providers.iter().find(|entry| entry.id == *id)
    }

    pub(super) fn removed(&self) -> impl Iterator<Item = &ResourceProviderId> {
        self.record.removed_resource_providers.iter().map(|entry| &entry.id)
    }

    /// Admits a subscribing provider and returns its ID once the ID is on disk.
    pub(super) async fn admit(
        &mut self,
        node: &Node,
        info: &ResourceProviderInfo,
    ) -> Result<ResourceProviderId, Response> {
        if let Some(id) = &info.id {
            let gone = |why: &str| {
                let text = format!(
                    "Resource provider {id} {why}: subscribe without an ID to register as a new \
                         provider"
                );
                Response::new(StatusCode::GONE).with_text(text)
            };
            match self.find(id) {
                Some(known) if known.r#type() == info.r#type && known.name() == info.name => {
                    return Ok(id.clone());
                }
                Some(known) => {
                    let (kind, name) = (known.r#type(), known.name());
                    return Err(Response::bad_request(format!(
                        "Resource provider {id} is registered as '{name}' of type '{kind}', not '{}' of \
                         type '{}'",
                        info.name, info.r#type
                    )));
                }
                None if self.removed().any(|removed| removed == id) => return Err(gone("was marked gone")),
                None if !self.is_incomplete => return Err(gone("is unknown to this agent")),
                None => {}
            }
        }
        if self.record.resource_providers.len() >= PROVIDERS_MAX {
            let text = format!(
                "The agent has reached its limit of {PROVIDERS_MAX} resource providers: mark unused \
                     ones as gone"
            );
            return Err(Response::conflict(text));
        }
        let id =
            info.id.clone().unwrap_or_else(|| ResourceProviderId { value: uuid::Uuid::new_v4().to_string() });
        let mut record = self.record.clone();
        let (r#type, name) = (Some(info.r#type.clone()), Some(info.name.clone()));
        record.resource_providers.push(Entry { id: id.clone(), r#type, name });
        self.store(node, record).await.map_err(|error| Response::internal_server_error(chain(&error)))?;
        Ok(id)
    }

    /// Records that a provider is permanently removed. Idempotent.
    pub(super) async fn remove(&mut self, node: &Node, id: &ResourceProviderId) -> Result<(), RemovalError> {
        let entry = match self.find(id) {
            Some(entry) => entry.clone(),
            None if self.removed().any(|removed| removed == id) => return Ok(()),
            // The master may still track operations of this provider.
            None if self.is_incomplete && uuid::Uuid::parse_str(&id.value).is_ok() => {
                Entry { id: id.clone(), ..Entry::default() }
            }
            None => return Err(RemovalError::Unknown(id.clone())),
        };
        let mut record = self.record.clone();
        record.resource_providers.retain(|other| other.id != *id);
        let removed = &mut record.removed_resource_providers;
        removed.push(entry);
        removed.drain(..removed.len().saturating_sub(REMOVED_MAX));
        self.store(node, record).await.map_err(|error| RemovalError::Disk(chain(&error)))
    }

    async fn store(&mut self, node: &Node, record: Record) -> Result<(), RegistryError> {
        let path = self.path.clone();
        let written = node.run_blocking(move || write(&path, &record).map(|()| record));
        self.record = written.await??;
        Ok(())
    }
}

fn write(path: &Path, record: &Record) -> io::Result<()> {
    stout::fs::write_atomic(path, mesos_api::json::to_string(record).as_bytes())
}

/// Finds the agent's local providers by their `TYPE/NAME/latest` links, because they may predate the
/// registry.
fn local_providers(root: &Path) -> Result<Vec<Entry>, ReadError> {
    let directories = |of: &Path| if of.is_dir() { files::list(of) } else { Ok(Vec::new()) };
    let last = |path: &Path| path.file_name().map(|name| name.to_string_lossy().into_owned());
    let mut entries = Vec::new();
    for kind in directories(root)? {
        for name in directories(&kind)? {
            if let Some(value) = fs::read_link(name.join("latest")).ok().and_then(|target| last(&target)) {
                entries.push(Entry {
                    id: ResourceProviderId { value },
                    r#type: last(&kind),
                    name: last(&name),
                });
            }
        }
    }
    Ok(entries)
}
