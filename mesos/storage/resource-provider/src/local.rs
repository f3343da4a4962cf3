//! Local resource providers, each configured by one file in `--resource_provider_config_dir`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use libprocess::Node;
use libprocess::sync::Mutex;
use mesos_api::v1::ResourceProviderInfo;
use stout::error::chain;
use tracing::{error, info};

use crate::files::{self, ReadError};
use crate::host::storage_error;
use crate::services::PROBE_TIMEOUT;
use crate::storage::{self, StorageApi, StorageOptions, StorageProvider};
use crate::{Containers, DiskProfiles, StorageHost};

/// The size limit for a provider's configuration file.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// Options shared by all local providers of an agent.
#[derive(Clone)]
pub struct LocalOptions {
    /// The agent URL: `http://HOST:PORT/PROCESS`.
    pub agent: String,
    /// The token that providers authenticate with, if the agent requires one.
    pub token: Option<String>,
    /// The work directory of the agent.
    pub work_dir: PathBuf,
    /// The directory in which providers checkpoint their state. It depends on the agent ID.
    pub meta: PathBuf,
    /// The launcher for plugin containers.
    pub containers: Arc<dyn Containers>,
    /// The disk profiles.
    pub profiles: DiskProfiles,
}

/// The local providers of an agent and their configuration files. Clones share the same state.
#[derive(Clone)]
pub struct LocalProviders {
    node: Node,
    /// The directory of the configuration files, if there is one.
    directory: Option<PathBuf>,
    table: Mutex<Table>,
}

#[derive(Default)]
struct Table {
    /// The providers, by type and name.
    known: BTreeMap<(String, String), Entry>,
    /// Set once providers are allowed to run.
    options: Option<LocalOptions>,
    host: Option<Arc<dyn StorageHost>>,
}

struct Entry {
    info: ResourceProviderInfo,
    origin: Origin,
    running: Option<StorageProvider>,
}

enum Origin {
    /// A configuration file.
    File(PathBuf),
    /// The agent's flags. Such a provider has its own profiles.
    BuiltIn(DiskProfiles),
}

impl Entry {
    fn path(&self) -> Result<&Path, ConfigError> {
        match &self.origin {
            Origin::File(path) => Ok(path),
            Origin::BuiltIn(_) => Err(ConfigError::Invalid(format!(
                "provider '{}' is configured by the agent's flags",
                self.info.name
            ))),
        }
    }
}

/// An error from changing the provider configuration.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// The configuration has an ID, which only the agent may assign.
    #[error("'info.id' must not be set: it is assigned by the agent")]
    HasId,
    /// A provider with this type and name already exists.
    #[error("resource provider '{name}' of type '{kind}' already exists with a different configuration")]
    Exists {
        /// The provider type.
        kind: String,
        /// The provider name.
        name: String,
    },
    /// No provider has this type and name.
    #[error("resource provider '{name}' of type '{kind}' not found")]
    Missing {
        /// The provider type.
        kind: String,
        /// The provider name.
        name: String,
    },
    /// The configuration file could not be written or removed.
    #[error("failed to update the resource provider configuration: {0}")]
    Disk(String),
    /// The configuration or the change is invalid.
    #[error("invalid resource provider configuration: {0}")]
    Invalid(String),
}

fn key(info: &ResourceProviderInfo) -> (String, String) {
    (info.r#type.clone(), info.name.clone())
}

impl LocalProviders {
    /// Loads the configuration files. Invalid files are logged as errors and skipped.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be read.
    pub async fn load(node: &Node, directory: &Path) -> Result<Self, String> {
        let from = directory.to_owned();
        let read = node.run_blocking(move || read(&from)).await.map_err(|error| error.to_string())?;
        let known = read.map_err(|error| chain(&error))?;
        let table = Table { known, ..Table::default() };
        Ok(Self { node: node.clone(), directory: Some(directory.to_owned()), table: Mutex::new(table) })
    }

    /// Returns a set of providers without a configuration directory, to which only built-in ones can be added.
    #[must_use]
    pub fn empty(node: &Node) -> Self {
        Self { node: node.clone(), directory: None, table: Mutex::new(Table::default()) }
    }

    /// Adds a provider that has no configuration file and uses its own profiles. Call this before
    /// [`start`](Self::start).
    ///
    /// # Errors
    ///
    /// Fails if a provider with the same type and name exists.
    pub async fn add_built_in(
        &self,
        info: ResourceProviderInfo,
        profiles: DiskProfiles,
    ) -> Result<(), ConfigError> {
        let mut table = self.table.lock().await.map_err(shutting_down)?;
        let (kind, name) = key(&info);
        if table.known.contains_key(&key(&info)) {
            return Err(ConfigError::Exists { kind, name });
        }
        table.known.insert((kind, name), Entry { info, origin: Origin::BuiltIn(profiles), running: None });
        Ok(())
    }

    /// Starts the providers. Call this once the agent has an ID; later calls have no effect.
    pub async fn start(&self, options: LocalOptions) {
        self.start_all(options, None).await;
    }

    /// Like [`start`](Self::start), but the providers claim their volumes through `host`.
    pub async fn start_with(&self, options: LocalOptions, host: Arc<dyn StorageHost>) {
        self.start_all(options, Some(host)).await;
    }

    async fn start_all(&self, options: LocalOptions, host: Option<Arc<dyn StorageHost>>) {
        let Ok(mut table) = self.table.lock().await else { return };
        if table.options.is_none() {
            (table.options, table.host) = (Some(options), host);
            let keys: Vec<_> = table.known.keys().cloned().collect();
            for key in &keys {
                table.launch(&self.node, key);
            }
        }
    }

    /// Returns the storage API of each configured provider, whether or not it is running.
    pub async fn storage(&self) -> Vec<StorageApi> {
        let Ok(table) = self.table.lock().await else { return Vec::new() };
        let api = |entry: &Entry| match &entry.running {
            Some(running) => running.api(),
            None => {
                let error =
                    Self::check(&entry.info).err().map(|it| storage_error(&self.node, it.to_string()));
                StorageApi::stopped(&entry.info.name, error)
            }
        };
        table.known.values().map(api).collect()
    }

    /// Returns the configured providers that have run before, with their IDs. `meta` is
    /// [`LocalOptions::meta`].
    pub async fn recovered(&self, meta: PathBuf) -> Vec<ResourceProviderInfo> {
        let Ok(table) = self.table.lock().await else { return Vec::new() };
        let infos: Vec<_> = table.known.values().map(|entry| entry.info.clone()).collect();
        let with_id =
            move |info| Some(ResourceProviderInfo { id: Some(storage::stored_id(&meta, &info)?), ..info });
        self.node.run_blocking(|| infos.into_iter().filter_map(with_id).collect()).await.unwrap_or_default()
    }

    /// Checks that a provider with this configuration can be started.
    ///
    /// # Errors
    ///
    /// Fails if the type is unknown or a field is invalid.
    pub fn check(info: &ResourceProviderInfo) -> Result<(), ConfigError> {
        check_id(info)?;
        match info.r#type.as_str() {
            storage::TYPE => storage::check(info).map_err(ConfigError::Invalid),
            other => {
                Err(ConfigError::Invalid(format!("'type' is '{other}', but must be '{}'", storage::TYPE)))
            }
        }
    }

    /// Stops all providers and leaves their plugins running.
    pub async fn stop(&self) {
        let Ok(mut table) = self.table.lock().await else { return };
        table.options = None;
        for entry in table.known.values_mut() {
            if let Some(running) = entry.running.take() {
                running.stop().await;
            }
        }
    }

    /// Adds a provider. Adding the same configuration again has no effect.
    ///
    /// # Errors
    ///
    /// Fails if a different provider has the same type and name, or if the configuration cannot be written.
    pub async fn add(&self, info: ResourceProviderInfo) -> Result<(), ConfigError> {
        check_id(&info)?;
        let mut table = self.table.lock().await.map_err(shutting_down)?;
        if let Some(entry) = table.known.get(&key(&info)) {
            let (kind, name) = key(&info);
            return if is_same(&entry.info, &info) {
                Ok(())
            } else {
                Err(ConfigError::Exists { kind, name })
            };
        }
        let name = format!("{}.{}.{}.json", info.r#type, info.name, uuid::Uuid::new_v4());
        // Prevent the type and name from escaping the directory.
        let path = self.directory()?.join(name.replace('/', "_"));
        self.write(&path, &info).await?;
        let key = key(&info);
        table.known.insert(key.clone(), Entry { info, origin: Origin::File(path), running: None });
        table.launch(&self.node, &key);
        Ok(())
    }

    /// Updates a provider's configuration. If the provider is running, it is stopped and restarted.
    ///
    /// # Errors
    ///
    /// Fails if no provider has this type and name, or if the configuration cannot be written.
    pub async fn update(&self, info: ResourceProviderInfo) -> Result<(), ConfigError> {
        check_id(&info)?;
        let mut table = self.table.lock().await.map_err(shutting_down)?;
        let (kind, name) = key(&info);
        let entry = table.known.get_mut(&key(&info)).ok_or(ConfigError::Missing { kind, name })?;
        if is_same(&entry.info, &info) {
            return Ok(());
        }
        self.write(entry.path()?, &info).await?;
        if let Some(running) = entry.running.take() {
            running.stop().await;
        }
        let key = key(&info);
        entry.info = info;
        table.launch(&self.node, &key);
        Ok(())
    }

    /// Returns whether a provider with this type and name is configured, whether or not it is running.
    pub async fn has(&self, kind: &str, name: &str) -> bool {
        let key = (kind.to_owned(), name.to_owned());
        self.table.lock().await.is_ok_and(|table| table.known.contains_key(&key))
    }

    /// Removes a provider if it exists. Its plugin keeps running for the containers that use its volumes.
    ///
    /// # Errors
    ///
    /// Fails if the configuration file cannot be removed.
    pub async fn remove(&self, kind: &str, name: &str) -> Result<(), ConfigError> {
        let mut table = self.table.lock().await.map_err(shutting_down)?;
        let key = (kind.to_owned(), name.to_owned());
        let Some(entry) = table.known.get_mut(&key) else { return Ok(()) };
        let path = entry.path()?.to_owned();
        let removed =
            self.node.run_blocking(move || stout::fs::remove_file(path)).await.map_err(shutting_down)?;
        removed.map_err(|error| ConfigError::Disk(error.to_string()))?;
        if let Some(running) = entry.running.take() {
            running.stop().await;
        }
        table.known.remove(&key);
        Ok(())
    }

    fn directory(&self) -> Result<&Path, ConfigError> {
        let missing =
            || ConfigError::Disk("the agent was started without --resource_provider_config_dir".to_owned());
        self.directory.as_deref().ok_or_else(missing)
    }

    /// Writes to a staging directory and then renames the file, so that readers never see a partial file.
    async fn write(&self, path: &Path, info: &ResourceProviderInfo) -> Result<(), ConfigError> {
        let (path, text) = (path.to_owned(), mesos_api::json::to_string(info));
        let staging = self.directory()?.join(".staging");
        let work = move || {
            fs::create_dir_all(&staging)?;
            let new = staging.join(path.file_name().unwrap_or_default());
            stout::fs::write_atomic(&new, text.as_bytes())?;
            fs::rename(&new, &path)?;
            stout::fs::sync_dir(path.parent().unwrap_or(&path))
        };
        let written: io::Result<()> = self.node.run_blocking(work).await.map_err(shutting_down)?;
        written.map_err(|error| ConfigError::Disk(error.to_string()))
    }
}

fn shutting_down(error: libprocess::FutureError) -> ConfigError {
    ConfigError::Disk(error.to_string())
}

/// Returns whether two configurations are equivalent, given that one read from a file has its default values
/// filled in.
fn is_same(one: &ResourceProviderInfo, other: &ResourceProviderInfo) -> bool {
    mesos_api::json::to_string(one) == mesos_api::json::to_string(other)
}

fn check_id(info: &ResourceProviderInfo) -> Result<(), ConfigError> {
    if info.id.is_some() { Err(ConfigError::HasId) } else { Ok(()) }
}

impl Table {
    /// Starts a provider if providers may run and its configuration is valid.
    fn launch(&mut self, node: &Node, key: &(String, String)) {
        let (Some(options), Some(entry)) = (self.options.clone(), self.known.get_mut(key)) else { return };
        let info = &entry.info;
        if let Err(reason) = LocalProviders::check(info) {
            return error!(name = %info.name, %reason, "failed to start resource provider");
        }
        info!(name = %info.name, r#type = %info.r#type, "starting resource provider");
        let options = StorageOptions {
            info: info.clone(),
            agent: options.agent,
            token: options.token,
            work_dir: options.work_dir,
            meta: options.meta,
            containers: options.containers,
            profiles: match &entry.origin {
                Origin::BuiltIn(profiles) => profiles.clone(),
                Origin::File(_) => options.profiles,
            },
            patience: PROBE_TIMEOUT,
        };
        entry.running = Some(StorageProvider::launch(node, options, self.host.clone()));
    }
}

fn read(directory: &Path) -> Result<BTreeMap<(String, String), Entry>, ReadError> {
    let mut known = BTreeMap::new();
    for path in files::list(directory)?.into_iter().filter(|path| path.is_file()) {
        let reason = match read_info(&path) {
            Err(error) => chain(&*error),
            Ok(info) if known.contains_key(&key(&info)) => {
                format!("duplicate configuration for '{}' of type '{}'", info.name, info.r#type)
            }
            Ok(info) => {
                known.insert(key(&info), Entry { info, origin: Origin::File(path), running: None });
                continue;
            }
        };
        error!(path = %path.display(), reason, "ignoring invalid resource provider configuration file");
    }
    Ok(known)
}

fn read_info(path: &Path) -> Result<ResourceProviderInfo, Box<dyn std::error::Error>> {
    let info = mesos_api::json::from_str(&stout::fs::read_text(path, FILE_BYTES_MAX)?)?;
    check_id(&info)?;
    Ok(info)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(name: &str, attributes: &str) -> ResourceProviderInfo {
        let json = format!(r#"{{"type":"org.example","name":"{name}","attributes":[{attributes}]}}"#);
        mesos_api::json::from_slice(json.as_bytes()).unwrap()
    }

    const ATTRIBUTE: &str = r#"{"name":"rack","type":"TEXT","text":{"value":"a"}}"#;

    #[tokio::test]
    async fn configuration_is_persisted_in_files_and_reloaded() {
        let directory = tempfile::tempdir().unwrap();
        let node = Node::builder().start().await.unwrap();
        let load = async || LocalProviders::load(&node, directory.path()).await.unwrap();
        let providers = load().await;
        providers.add(info("a", "")).await.unwrap();
        providers.add(info("a", "")).await.unwrap();
        let other = providers.add(info("a", ATTRIBUTE)).await;
        assert!(matches!(other, Err(ConfigError::Exists { .. })));
        providers.update(info("a", ATTRIBUTE)).await.unwrap();
        assert!(matches!(providers.update(info("b", "")).await, Err(ConfigError::Missing { .. })));
        let with_id = ResourceProviderInfo { id: Some(Default::default()), ..info("c", "") };
        assert!(matches!(providers.add(with_id).await, Err(ConfigError::HasId)));

        let files: Vec<_> =
            fs::read_dir(directory.path()).unwrap().flatten().map(|entry| entry.path()).collect();
        let files: Vec<_> = files.into_iter().filter(|path| path.is_file()).collect();
        assert!(files.len() == 1 && files[0].to_str().unwrap().contains("/org.example.a."), "{files:?}");
        assert_eq!(fs::read_dir(directory.path().join(".staging")).unwrap().count(), 0);

        let plugin = r#"{"type":"org.example","name":"p","storage":{"plugin":{"type":"x","name":"y","containers":[
            {"services":["NODE_SERVICE"],"command":{"value":"z"}}]}}}"#;
        let plugin: ResourceProviderInfo = mesos_api::json::from_slice(plugin.as_bytes()).unwrap();
        providers.add(plugin.clone()).await.unwrap();

        // A malformed file and a duplicate are skipped.
        fs::write(directory.path().join("0.json"), "{").unwrap();
        fs::copy(&files[0], directory.path().join("zzz.json")).unwrap();
        let again = load().await;
        again.add(info("a", ATTRIBUTE)).await.unwrap();
        again.add(plugin).await.unwrap();
        again.remove("org.example", "a").await.unwrap();
        again.remove("org.example", "a").await.unwrap();
        assert!(!files[0].exists());
        node.shutdown().await;
    }

    #[tokio::test]
    async fn error_names_the_missing_directory() {
        let node = Node::builder().start().await.unwrap();
        let error = LocalProviders::load(&node, Path::new("/no/such/directory")).await.err().unwrap();
        assert!(error.contains("/no/such/directory"), "{error}");
        node.shutdown().await;
    }
}
