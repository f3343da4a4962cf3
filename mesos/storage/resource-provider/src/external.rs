//! External volumes: existing CSI volumes that a container names in its `ContainerInfo`.
//!
//! They are not resources. A volume is published on whichever agent runs the container, after the master has
//! granted that agent's claim, and is unpublished when its last container there has terminated.

mod config;
mod plugin;
mod request;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, Weak};

use libprocess::sync::Mutex;
use libprocess::{FutureError, Node};
use mesos_api::ext::v1::StorageProvider;
use mesos_api::v1::volume::source::CsiVolume;
use stout::error::chain;
use tokio::sync::watch;

use crate::files::ReadError;
use crate::{Containers, Damage, StorageHost};
use plugin::ExternalPlugin;
use request::Request;

/// The services that plugins need once they run.
#[derive(Clone)]
#[non_exhaustive]
pub struct ExternalOptions {
    /// The launcher for plugin containers.
    pub containers: Arc<dyn Containers>,
    /// The connection to the master, or `None` if the agent is not part of a cluster.
    pub host: Option<Arc<dyn StorageHost>>,
}

impl ExternalOptions {
    /// Creates the options.
    pub fn new(containers: Arc<dyn Containers>, host: Option<Arc<dyn StorageHost>>) -> Self {
        Self { containers, host }
    }
}

/// Whether the plugins are allowed to run.
#[derive(Clone)]
enum Lifecycle {
    Loaded,
    Started(ExternalOptions),
    Stopped,
}

/// An error from loading the configuration or the checkpoint of a plugin.
#[derive(Debug, thiserror::Error)]
enum LoadError {
    #[error("invalid CSI plugin configuration '{}'", path.display())]
    Invalid { path: PathBuf, source: Box<dyn std::error::Error + Send + Sync> },
    #[error("'type' is invalid")]
    InvalidType,
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Damaged(#[from] Damage),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// The plugins in a configuration directory and their published volumes. Clones share the same state.
#[derive(Clone)]
pub struct ExternalVolumes {
    node: Node,
    directory: PathBuf,
    work_dir: PathBuf,
    /// The plugins, by type.
    plugins: Mutex<BTreeMap<String, Arc<ExternalPlugin>>>,
    /// The checkpoints that kept plugins from being added in the last scan.
    damaged: watch::Sender<Vec<Damage>>,
    /// The publish requests in flight.
    publishing: Arc<std::sync::Mutex<Vec<Weak<Request>>>>,
    lifecycle: watch::Sender<Lifecycle>,
}

impl ExternalVolumes {
    /// Reads the plugin configurations in `directory` and the volumes checkpointed in `work_dir`.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid file and field. A [damaged](Self::damaged) checkpoint is no error.
    pub async fn load(node: &Node, directory: &Path, work_dir: &Path) -> Result<Self, String> {
        let this = Self {
            node: node.clone(),
            directory: directory.to_owned(),
            work_dir: work_dir.to_owned(),
            plugins: Mutex::new(BTreeMap::new()),
            damaged: watch::Sender::default(),
            publishing: Arc::default(),
            lifecycle: watch::Sender::new(Lifecycle::Loaded),
        };
        let problems = this.scan().await.map_err(|error| chain(&error))?;
        match problems.iter().find(|problem| !matches!(problem, LoadError::Damaged(_))) {
            Some(problem) => Err(chain(problem)),
            None => Ok(this),
        }
    }

    /// Starts the plugins, and resumes unpublishing the volumes that no container uses.
    pub fn start(&self, options: ExternalOptions) {
        self.lifecycle.send_replace(Lifecycle::Started(options));
    }

    /// Stops all work. The plugins keep running, and the volumes stay published.
    pub fn stop(&self) {
        self.lifecycle.send_replace(Lifecycle::Stopped);
    }

    /// Adds the plugins that are not known yet. Returns the problems with individual files.
    async fn scan(&self) -> Result<Vec<LoadError>, LoadError> {
        let mut plugins = self.plugins.lock().await?;
        let directory = self.directory.clone();
        let (configs, mut problems) = self.node.run_blocking(move || config::read_all(&directory)).await??;
        for config in configs {
            if !plugins.contains_key(&config.r#type) {
                let (name, lifecycle) = (config.r#type.clone(), self.lifecycle.subscribe());
                match ExternalPlugin::open(&self.node, &self.work_dir, config, lifecycle).await {
                    Ok(plugin) => drop(plugins.insert(name, plugin)),
                    Err(problem) => problems.push(problem),
                }
            }
        }
        let damaged = problems.iter().filter_map(|problem| match problem {
            LoadError::Damaged(damage) => Some(damage.clone()),
            _ => None,
        });
        self.damaged.send_replace(damaged.collect());
        Ok(problems)
    }

    /// Returns the records that keep plugins from running. A plugin whose checkpoint has been restored is added.
    pub async fn damaged(&self) -> Vec<Damage> {
        let has_damage = !self.damaged.borrow().is_empty();
        if has_damage {
            // After a failure, the last result still holds.
            let _ = self.scan().await;
        }
        let mut damaged = self.damaged.borrow().clone();
        damaged.extend(self.all().await.values().filter_map(|plugin| plugin.damage()));
        damaged
    }

    async fn all(&self) -> BTreeMap<String, Arc<ExternalPlugin>> {
        self.plugins.lock().await.map(|plugins| plugins.clone()).unwrap_or_default()
    }

    /// Returns a plugin. An unknown one may have been configured since the agent started.
    async fn find(&self, name: &str) -> Result<Arc<ExternalPlugin>, String> {
        if let Some(plugin) = self.all().await.remove(name) {
            return Ok(plugin);
        }
        let problems = self.scan().await.map_err(|error| chain(&error))?;
        let mut plugins = self.all().await;
        plugins.remove(name).ok_or_else(|| {
            let known: Vec<_> = plugins.into_keys().collect();
            let unknown =
                format!("'plugin_name' is '{name}', but the agent's CSI plugins are: [{}]", known.join(", "));
            problems.iter().fold(unknown, |text, problem| format!("{text}; {}", chain(problem)))
        })
    }

    /// Publishes a volume for a container and returns its path. Whatever the outcome, the caller must
    /// eventually [`release`](Self::release) it. Secrets must already be resolved to their values.
    ///
    /// # Errors
    ///
    /// Fails if the request is invalid, another agent or container has conflicting access for too long, or the
    /// plugin fails.
    ///
    /// # Cancel safety
    ///
    /// Run the future to completion. To abandon the volume, call `release` at any time after this function.
    pub fn publish(
        &self,
        container: &str,
        volume: &CsiVolume,
        read_only: bool,
    ) -> impl Future<Output = Result<PathBuf, String>> + Send + use<> {
        let request = Request::new(container, volume, read_only).map(Arc::new);
        let mut publishing = self.publishing.lock().unwrap_or_else(PoisonError::into_inner);
        publishing.retain(|request| request.strong_count() > 0);
        publishing.extend(request.as_ref().ok().map(Arc::downgrade));
        let this = self.clone();
        async move {
            let request = request?;
            this.find(&request.plugin).await?.publish(&request).await.map_err(|error| chain(&error))
        }
    }

    /// Keeps requests that are still in flight from recording the container as a user.
    fn cancel(&self, container: &str, plugin: &str, volume_id: &str) {
        let publishing = self.publishing.lock().unwrap_or_else(PoisonError::into_inner);
        for request in publishing.iter().filter_map(Weak::upgrade) {
            if request.container == container && request.plugin == plugin && request.volume.id == volume_id {
                request.cancel();
            }
        }
    }

    /// Ends a container's use of a volume, if it has any. Completes when that is checkpointed; the volume is
    /// then unpublished in the background unless other containers use it.
    ///
    /// # Errors
    ///
    /// Fails if the checkpoint cannot be written, or the plugin is no longer configured.
    pub async fn release(&self, container: &str, plugin: &str, volume_id: &str) -> Result<(), String> {
        self.cancel(container, plugin, volume_id);
        let unknown = match self.find(plugin).await {
            Ok(plugin) => return plugin.release(container, volume_id).await.map_err(|error| chain(&error)),
            Err(unknown) => unknown,
        };
        let Some(root) = config::root(&self.work_dir, plugin) else { return Ok(()) };
        // A plugin that never ran has published nothing.
        if self.node.run_blocking(move || root.exists()).await.unwrap_or(true) {
            Err(unknown)
        } else {
            Ok(())
        }
    }

    /// Returns the state of each plugin and its volumes.
    pub async fn status(&self) -> Vec<StorageProvider> {
        let mut all = Vec::new();
        for plugin in self.all().await.into_values() {
            all.push(plugin.status().await);
        }
        all
    }
}
