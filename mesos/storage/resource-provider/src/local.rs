//! The providers that an agent's configuration names: a file each, in `--resource_provider_config_dir`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};

use libprocess::Node;
use libprocess::sync::Mutex;
use mesos_api::v1::ResourceProviderInfo;
use tracing::{error, info};

use crate::storage::{self, StorageOptions, StorageProvider};
use crate::{Containers, DiskProfiles};

/// The longest file of a provider.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// How long a plugin may answer no probe.
const PLUGIN_PATIENCE: Duration = Duration::from_secs(30);

/// What all local providers of an agent have in common.
#[derive(Clone)]
pub struct LocalOptions {
    /// The agent: `http://HOST:PORT/PROCESS`.
    pub agent: String,
    /// What providers show to the agent, where they must show anything.
    pub token: Option<String>,
    /// The work directory of the agent.
    pub work_dir: PathBuf,
    /// Where providers keep what they have, once the agent has an id.
    pub meta: PathBuf,
    /// Runs the containers of plugins.
    pub containers: Arc<dyn Containers>,
    /// Kinds of disks.
    pub profiles: DiskProfiles,
}

/// The providers of an agent's configuration, and the files they are in. Clones are the same providers.
#[derive(Clone)]
pub struct LocalProviders {
    node: Node,
    directory: PathBuf,
    table: Mutex<Table>,
}

#[derive(Default)]
struct Table {
    /// By type and name.
    known: BTreeMap<(String, String), Entry>,
    /// Set once providers may run.
    options: Option<LocalOptions>,
}

struct Entry {
    info: ResourceProviderInfo,
    path: PathBuf,
    running: Option<StorageProvider>,
}

/// Why a configuration was not changed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// The id is the agent's to give.
    #[error("'info.id' must not be set: the agent gives it")]
    HasId,
    /// There is one of this type and name.
    #[error("there is a resource provider '{name}' of type '{kind}' already, with another configuration")]
    Exists {
        /// Its type.
        kind: String,
        /// Its name.
        name: String,
    },
    /// There is none of this type and name.
    #[error("there is no resource provider '{name}' of type '{kind}'")]
    Missing {
        /// Its type.
        kind: String,
        /// Its name.
        name: String,
    },
    /// The file.
    #[error("the configuration cannot be written: {0}")]
    Disk(String),
}

fn key(info: &ResourceProviderInfo) -> (String, String) {
    (info.r#type.clone(), info.name.clone())
}

impl LocalProviders {
    /// Reads the configuration. A file that makes no sense is passed over with an error in the log.
    ///
    /// # Errors
    ///
    /// When the directory cannot be read.
    pub async fn load(node: &Node, directory: &Path) -> Result<Self, String> {
        let from = directory.to_owned();
        let read = node.run_blocking(move || read(&from)).await.map_err(|error| error.to_string())?;
        let known = read.map_err(|error| format!("cannot read {}: {error}", directory.display()))?;
        let table = Table { known, options: None };
        Ok(Self { node: node.clone(), directory: directory.to_owned(), table: Mutex::new(table) })
    }

    /// Lets the providers run. The agent has an id now; later calls change nothing.
    pub async fn start(&self, options: LocalOptions) {
        let Ok(mut table) = self.table.lock().await else { return };
        if table.options.is_none() {
            table.options = Some(options.clone());
            for entry in table.known.values_mut() {
                entry.running = launch(&self.node, &options, &entry.info);
            }
        }
    }

    /// Ends all providers, and leaves their plugins running.
    pub async fn stop(&self) {
        let Ok(mut table) = self.table.lock().await else { return };
        table.options = None;
        for entry in table.known.values_mut() {
            if let Some(running) = entry.running.take() {
                running.stop().await;
            }
        }
    }

    /// Adds a provider. The same one may be added again.
    ///
    /// # Errors
    ///
    /// When there is another one of its type and name, or it cannot be written down.
    pub async fn add(&self, info: ResourceProviderInfo) -> Result<(), ConfigError> {
        check_id(&info)?;
        let mut table = self.table.lock().await.map_err(ending)?;
        if let Some(entry) = table.known.get(&key(&info)) {
            let (kind, name) = key(&info);
            return if is_same(&entry.info, &info) {
                Ok(())
            } else {
                Err(ConfigError::Exists { kind, name })
            };
        }
        let name = format!("{}.{}.{}.json", info.r#type, info.name, uuid::Uuid::new_v4());
        // Neither may lead elsewhere.
        let path = self.directory.join(name.replace('/', "_"));
        self.write(&path, &info).await?;
        let running = table.options.as_ref().and_then(|options| launch(&self.node, options, &info));
        table.known.insert(key(&info), Entry { info, path, running });
        Ok(())
    }

    /// Changes a provider: the one that runs is ended first.
    ///
    /// # Errors
    ///
    /// When there is none of this type and name, or it cannot be written down.
    pub async fn update(&self, info: ResourceProviderInfo) -> Result<(), ConfigError> {
        check_id(&info)?;
        let mut table = self.table.lock().await.map_err(ending)?;
        let options = table.options.clone();
        let (kind, name) = key(&info);
        let entry = table.known.get_mut(&key(&info)).ok_or(ConfigError::Missing { kind, name })?;
        if is_same(&entry.info, &info) {
            return Ok(());
        }
        self.write(&entry.path, &info).await?;
        if let Some(running) = entry.running.take() {
            running.stop().await;
        }
        entry.running = options.and_then(|options| launch(&self.node, &options, &info));
        entry.info = info;
        Ok(())
    }

    /// Whether there is a provider of this type and name, running or not.
    pub async fn has(&self, kind: &str, name: &str) -> bool {
        let key = (kind.to_owned(), name.to_owned());
        self.table.lock().await.is_ok_and(|table| table.known.contains_key(&key))
    }

    /// Removes a provider, if there is one. Its plugin runs on for those who use volumes of it.
    ///
    /// # Errors
    ///
    /// When its file cannot be removed.
    pub async fn remove(&self, kind: &str, name: &str) -> Result<(), ConfigError> {
        let mut table = self.table.lock().await.map_err(ending)?;
        let key = (kind.to_owned(), name.to_owned());
        let Some(entry) = table.known.get_mut(&key) else { return Ok(()) };
        let path = entry.path.clone();
        let removed = self.node.run_blocking(move || stout::fs::remove_file(path)).await.map_err(ending)?;
        removed.map_err(|error| ConfigError::Disk(error.to_string()))?;
        if let Some(running) = entry.running.take() {
            running.stop().await;
        }
        table.known.remove(&key);
        Ok(())
    }

    /// Writes beside the directory's files first: nobody reads half of one.
    async fn write(&self, path: &Path, info: &ResourceProviderInfo) -> Result<(), ConfigError> {
        let (path, text) = (path.to_owned(), mesos_api::json::to_string(info));
        let staging = self.directory.join(".staging");
        let work = move || {
            fs::create_dir_all(&staging)?;
            let new = staging.join(path.file_name().unwrap_or_default());
            stout::fs::write_atomic(&new, text.as_bytes())?;
            fs::rename(&new, &path)?;
            stout::fs::sync_dir(path.parent().unwrap_or(&path))
        };
        let written: io::Result<()> = self.node.run_blocking(work).await.map_err(ending)?;
        written.map_err(|error| ConfigError::Disk(error.to_string()))
    }
}

fn ending(error: libprocess::FutureError) -> ConfigError {
    ConfigError::Disk(error.to_string())
}

/// Whether two configurations say the same. One that was read from its file has all defaults written out.
fn is_same(one: &ResourceProviderInfo, other: &ResourceProviderInfo) -> bool {
    mesos_api::json::to_string(one) == mesos_api::json::to_string(other)
}

fn check_id(info: &ResourceProviderInfo) -> Result<(), ConfigError> {
    if info.id.is_some() { Err(ConfigError::HasId) } else { Ok(()) }
}

/// Starts a provider, if its type is known and its configuration makes sense.
fn launch(node: &Node, options: &LocalOptions, info: &ResourceProviderInfo) -> Option<StorageProvider> {
    let known = match info.r#type.as_str() {
        storage::TYPE => storage::check(info),
        other => Err(format!("the type '{other}' is not known")),
    };
    if let Err(reason) = known {
        error!(name = %info.name, reason, "a resource provider cannot be started");
        return None;
    }
    info!(name = %info.name, r#type = %info.r#type, "starting a resource provider");
    let options = options.clone();
    let options = StorageOptions {
        info: info.clone(),
        agent: options.agent,
        token: options.token,
        work_dir: options.work_dir,
        meta: options.meta,
        containers: options.containers,
        profiles: options.profiles,
        patience: PLUGIN_PATIENCE,
    };
    Some(StorageProvider::start(node, options))
}

fn read(directory: &Path) -> io::Result<BTreeMap<(String, String), Entry>> {
    let mut paths: Vec<PathBuf> =
        fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<io::Result<_>>()?;
    paths.retain(|path| path.is_file());
    paths.sort();
    let mut known = BTreeMap::new();
    for path in paths {
        let text = stout::fs::read_text(&path, FILE_BYTES_MAX).map_err(|error| error.to_string());
        let info = text.and_then(|text| {
            let info: ResourceProviderInfo =
                mesos_api::json::from_slice(text.as_bytes()).map_err(|error| error.to_string())?;
            check_id(&info).map_err(|error| error.to_string())?;
            match known.contains_key(&key(&info)) {
                true => Err(format!("there is another file for '{}' of type '{}'", info.name, info.r#type)),
                false => Ok(info),
            }
        });
        match info {
            Ok(info) => drop(known.insert(key(&info), Entry { info, path, running: None })),
            Err(reason) => error!(path = %path.display(), reason, "ignoring the file of a resource provider"),
        }
    }
    Ok(known)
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
    async fn configuration_is_files_that_are_read_back() {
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

        // One that is malformed and one that repeats another are passed over.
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
    async fn directory_that_is_not_there_is_named() {
        let node = Node::builder().start().await.unwrap();
        let error = LocalProviders::load(&node, Path::new("/no/such/directory")).await.err().unwrap();
        assert!(error.contains("/no/such/directory"), "{error}");
        node.shutdown().await;
    }
}
