//! The storage of a set of agents.

use anyhow::bail;
use futures::stream::{self, StreamExt as _};
use mesos_api::ext::v1::storage_volume::User;
use mesos_api::ext::v1::{AgentStorage, StorageError, StorageProvider, StorageVolume, VolumeSnapshot};
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::resource::disk_info::source::Type;
use mesos_api::{Message, json};
use serde_json::Value;

use crate::api::{Api, NotFound};
use crate::args::volumes::Scope;
use crate::commands::agent_name::matches_name;
use crate::output::{ago, plain};

/// Maximum number of agents that are queried concurrently.
const REQUESTS_MAX: usize = 32;

/// The responses of the agents.
#[derive(Default)]
pub(super) struct Inventory {
    pub(super) agents: Vec<(Agent, AgentStorage)>,
    /// An error for each agent that did not respond.
    pub(super) failures: Vec<String>,
    /// The agents that have no storage API.
    pub(super) unsupported: Vec<String>,
}

/// Returns the agents that `--agent` selects. It is an error if it selects none.
pub(super) fn select(mut agents: Vec<Agent>, scope: &Scope) -> anyhow::Result<Vec<Agent>> {
    if let Some(name) = &scope.agent {
        agents.retain(|agent| matches_name(agent, name));
        if agents.is_empty() {
            bail!("unknown agent '{name}' (--agent): run 'mesos agents' to list agents");
        }
    }
    Ok(agents)
}

impl Inventory {
    /// Queries the agents.
    pub(super) async fn collect(master: &Api, agents: Vec<Agent>) -> Self {
        let query = |agent: Agent| async move {
            let storage = async { master.agent(&agent)?.storage().await }.await;
            (agent, storage)
        };
        let mut responses = stream::iter(agents).map(query).buffer_unordered(REQUESTS_MAX);
        let mut all = Self::default();
        while let Some((agent, storage)) = responses.next().await {
            match storage {
                Ok(storage) => all.agents.push((agent, storage)),
                Err(error) if error.is::<NotFound>() => all.unsupported.push(describe_agent(&agent)),
                Err(error) => {
                    all.failures.push(plain(&format!("agent {}: {error:#}", describe_agent(&agent))))
                }
            }
        }
        all.agents.sort_by_cached_key(|(agent, _)| describe_agent(agent));
        all.failures.sort();
        all.unsupported.sort();
        all
    }

    /// Returns the messages about agents that are missing from the inventory.
    pub(super) fn warnings(&self) -> Vec<String> {
        let mut all: Vec<_> =
            self.failures.iter().map(|failure| format!("warning: skipped {failure}")).collect();
        all.extend(self.unsupported.split_first().map(|(first, others)| match others.len() {
            0 => format!("note: skipped agent {first}, whose version has no storage API"),
            count => {
                format!("note: skipped agent {first} and {count} more, whose versions have no storage API")
            }
        }));
        all
    }

    /// Returns the storage providers and external volume plugins in scope.
    pub(super) fn providers<'a>(
        &'a self,
        scope: &'a Scope,
    ) -> impl Iterator<Item = Located<'a, StorageProvider>> {
        let all = self.agents.iter().flat_map(|(agent, storage)| {
            let own = storage.providers.iter().map(|it| (it, false));
            let external = storage.external_plugins.iter().map(|it| (it, true));
            own.chain(external).map(move |(item, external)| Located {
                agent,
                provider: Some(item),
                external,
                item,
            })
        });
        all.filter(|it| scope.provider.as_ref().is_none_or(|name| *name == it.item.name))
    }

    /// Returns the volumes in scope.
    pub(super) fn volumes<'a>(
        &'a self,
        scope: &'a Scope,
    ) -> impl Iterator<Item = Located<'a, StorageVolume>> {
        let provided = self.providers(scope).flat_map(|at| at.item.volumes.iter().map(move |it| at.with(it)));
        let own = self.agents.iter().filter(|_| scope.provider.is_none()).flat_map(|(agent, storage)| {
            storage.volumes.iter().map(move |item| Located { agent, provider: None, external: false, item })
        });
        provided.chain(own).filter(|it| scope.role.is_none() || it.item.role == scope.role)
    }

    /// Returns the snapshots in scope.
    pub(super) fn snapshots<'a>(
        &'a self,
        scope: &'a Scope,
    ) -> impl Iterator<Item = Located<'a, VolumeSnapshot>> {
        let all = self.providers(scope).flat_map(|at| at.item.snapshots.iter().map(move |it| at.with(it)));
        all.filter(|it| {
            scope.role.is_none() || it.item.source.as_ref().is_some_and(|of| of.role == scope.role)
        })
    }
}

/// A volume, snapshot, pool or provider, with its location.
pub(super) struct Located<'a, T> {
    pub(super) agent: &'a Agent,
    /// `None` for a volume on the agent's own disks.
    pub(super) provider: Option<&'a StorageProvider>,
    /// Whether the provider is a plugin for external volumes.
    pub(super) external: bool,
    pub(super) item: &'a T,
}

impl<T> Clone for Located<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Located<'_, T> {}

impl<'a, T> Located<'a, T> {
    /// Returns another item at the same location.
    pub(super) fn with<U>(self, item: &'a U) -> Located<'a, U> {
        Located { agent: self.agent, provider: self.provider, external: self.external, item }
    }

    pub(super) fn provider_name(self) -> Option<&'a str> {
        self.provider.map(|provider| provider.name.as_str())
    }

    pub(super) fn hostname(self) -> String {
        plain(&self.agent.agent_info.hostname)
    }

    /// Returns the item's JSON form, with additional fields for its location.
    pub(super) fn json(self) -> Value
    where
        T: Message,
    {
        let mut value = json::to_value(self.item);
        value["agent_id"] = self.agent.agent_info.id.as_ref().map(|id| id.value.as_str()).into();
        value["hostname"] = self.agent.agent_info.hostname.as_str().into();
        value["provider"] = self.provider_name().into();
        value["external"] = self.external.into();
        value
    }
}

impl<'a> Located<'a, StorageVolume> {
    /// Returns the volume's name, or its CSI ID if it has none.
    pub(super) fn name(self) -> String {
        volume_name(self.item)
    }

    /// Returns whether the volume is a directory on a disk that it may share with other persistent volumes,
    /// or one of the agent's own disks. The master changes such volumes, not a storage provider.
    pub(super) fn is_managed_by_master(self) -> bool {
        self.provider.is_none() || self.item.r#type() == Type::Path && self.item.name.is_some()
    }
}

/// Returns a volume's name, or its CSI ID if it has none.
pub(super) fn volume_name(volume: &StorageVolume) -> String {
    plain(volume.name.as_deref().unwrap_or(volume.id()))
}

/// Formats an agent's hostname and ID.
pub(in crate::commands) fn describe_agent(agent: &Agent) -> String {
    let id = agent.agent_info.id.as_ref().map_or("", |id| &id.value);
    plain(&format!("{} ({id})", agent.agent_info.hostname))
}

/// Formats the users of a volume, such as `task web-1, executor db`.
pub(in crate::commands) fn describe_users(users: &[User]) -> String {
    let describe = |user: &User| match (&user.task_id, &user.executor_id) {
        (Some(task), _) => format!("task {task}"),
        (None, Some(executor)) => format!("executor {executor}"),
        (None, None) => format!("container {}", user.container_id()),
    };
    plain(&users.iter().map(describe).collect::<Vec<_>>().join(", "))
}

/// Formats an error with its age.
pub(super) fn describe_error(error: &StorageError) -> String {
    let age = error.at_secs.map(|at| format!(" ({})", ago(at))).unwrap_or_default();
    plain(&error.message) + &age
}
