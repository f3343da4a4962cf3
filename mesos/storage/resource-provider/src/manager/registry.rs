//! Whom an agent has given which id, and whom an operator has removed.

use std::path::{Path, PathBuf};
use std::{fs, io};

use libprocess::Node;
use libprocess::http::{Response, StatusCode};
use mesos_api::resource_provider::registry::{Registry as Record, ResourceProvider as Entry};
use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo};

/// In JSON: it is where an operator finds the id of a provider that has been away since the agent started.
const FILE: &str = "resource_provider_registry.json";

/// Each subscription without an id adds one, and all of them are written each time.
const PROVIDERS_MAX: usize = 10_000;

/// So many of those that were removed are remembered. The ids of earlier ones are refused as unknown.
const REMOVED_MAX: usize = 1_000;

/// Why a provider was not removed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RemovalError {
    /// No provider has that id.
    #[error("there is no resource provider {0}")]
    Unknown(ResourceProviderId),
    /// It is subscribed.
    #[error("the resource provider {0} is connected: end it first")]
    Connected(ResourceProviderId),
    /// The agent has no id yet, or is ending.
    #[error(
        "the agent takes no resource providers: it must be registered, with the capability RESOURCE_PROVIDER"
    )]
    Closed,
    /// The file.
    #[error("{0}")]
    Disk(String),
}

/// What is on disk: it changes once that is so.
#[derive(Debug)]
pub(super) struct Registry {
    path: PathBuf,
    record: Record,
    /// The agent has run under its id without a registry: whom it gave ids then is not known.
    is_incomplete: bool,
}

impl Registry {
    /// Reads the one in the directory of an agent's id, or begins it. It blocks.
    pub(super) fn open(meta: &Path, has_run_before: bool) -> Result<Self, String> {
        let path = meta.join(FILE);
        let unreadable = |error: String| {
            format!("cannot read {}: {error}; without this file, the agent makes another", path.display())
        };
        let bytes = stout::fs::read_if_exists(&path).map_err(|error| unreadable(error.to_string()))?;
        let found = bytes.map(|bytes| mesos_api::json::from_slice::<Record>(&bytes)).transpose();
        let found = found.map_err(|error| unreadable(error.to_string()))?;
        let mut record = found.clone().unwrap_or_default();
        let local = meta.join("resource_providers");
        let local =
            local_providers(&local).map_err(|error| format!("cannot read {}: {error}", local.display()));
        for entry in local? {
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

    /// The id of a provider that subscribes, once that is on disk.
    pub(super) async fn admit(
        &mut self,
        node: &Node,
        info: &ResourceProviderInfo,
    ) -> Result<ResourceProviderId, Response> {
        if let Some(id) = &info.id {
            let gone = |why: &str| {
                let text =
                    format!("The resource provider {id} {why}: it can subscribe without an id, as a new one");
                Response::new(StatusCode::GONE).with_text(text)
            };
            match self.find(id) {
                Some(known) if known.r#type() == info.r#type && known.name() == info.name => {
                    return Ok(id.clone());
                }
                Some(known) => {
                    let (kind, name) = (known.r#type(), known.name());
                    return Err(Response::bad_request(format!(
                        "The resource provider {id} is '{name}' of type '{kind}', and not '{}' of type '{}'",
                        info.name, info.r#type
                    )));
                }
                None if self.removed().any(|removed| removed == id) => return Err(gone("was marked gone")),
                None if !self.is_incomplete => return Err(gone("is not known to this agent")),
                None => {}
            }
        }
        if self.record.resource_providers.len() >= PROVIDERS_MAX {
            let text =
                format!("The agent knows {PROVIDERS_MAX} resource providers: some must be marked gone");
            return Err(Response::conflict(text));
        }
        let id =
            info.id.clone().unwrap_or_else(|| ResourceProviderId { value: uuid::Uuid::new_v4().to_string() });
        let mut record = self.record.clone();
        let (r#type, name) = (Some(info.r#type.clone()), Some(info.name.clone()));
        record.resource_providers.push(Entry { id: id.clone(), r#type, name });
        self.store(node, record).await.map_err(Response::internal_server_error)?;
        Ok(id)
    }

    /// Writes down that a provider cannot come back. That may be said again.
    pub(super) async fn remove(&mut self, node: &Node, id: &ResourceProviderId) -> Result<(), RemovalError> {
        let entry = match self.find(id) {
            Some(entry) => entry.clone(),
            None if self.removed().any(|removed| removed == id) => return Ok(()),
            // The master may know operations of it.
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
        self.store(node, record).await.map_err(RemovalError::Disk)
    }

    async fn store(&mut self, node: &Node, record: Record) -> Result<(), String> {
        let path = self.path.clone();
        let written = node.run_blocking(move || write(&path, &record).map(|()| record));
        self.record = written.await.map_err(|error| error.to_string())??;
        Ok(())
    }
}

fn write(path: &Path, record: &Record) -> Result<(), String> {
    let written = stout::fs::write_atomic(path, mesos_api::json::to_string(record).as_bytes());
    written.map_err(|error| format!("cannot write the registry of resource providers: {error}"))
}

/// The agent's own providers, by the links `TYPE/NAME/latest` to their ids: they may be older than the registry.
fn local_providers(root: &Path) -> io::Result<Vec<Entry>> {
    let directories = |of: &Path| -> io::Result<Vec<PathBuf>> {
        if !of.is_dir() {
            return Ok(Vec::new());
        }
        fs::read_dir(of)?.map(|entry| Ok(entry?.path())).collect()
    };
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
