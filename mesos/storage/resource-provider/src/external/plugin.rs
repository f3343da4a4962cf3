//! One plugin for external volumes, and the containers that use each of its volumes.
//!
//! A volume is checkpointed, then claimed, then published, and these steps are undone in reverse order. The
//! claim therefore covers the whole time during which the volume may be published, also across restarts.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, Weak};
use std::time::Duration;

use libprocess::sync::{Mutex, MutexGuard};
use libprocess::{FutureError, Node};
use mesos_api::ext::v1::external_volumes::Volume;
use mesos_api::ext::v1::storage_volume::User;
use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::{
    CsiPluginConfig, ExternalVolumes, StorageError, StorageProvider, StorageVolume, VolumeClaim,
};
use mesos_csi::{Layout, Volumes, VolumesError};
use stout::Backoff;
use stout::error::chain;
use tokio::sync::watch;
use tracing::{info, warn};

use super::request::Request;
use super::{ExternalOptions, Lifecycle, LoadError, config};
use crate::Damage;
use crate::files::read_json;
use crate::host::{Claimant, NO_CLAIMS, storage_error};
use crate::services::{PROBE_TIMEOUT, PluginSpec, START_BACKOFF, Services, StartError};

/// The checkpoint of a plugin's volumes. It is JSON so that an operator can read it.
const CHECKPOINT: &str = "volumes.json";

/// How long a container waits for its plugin to start, and for another user to give up its volume. A task that
/// moves between agents is reported as terminal before its volume is unpublished.
const WAIT: Duration = Duration::from_secs(20);
const POLL: Backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(1));

/// The delays between attempts to unpublish a volume.
const CLEANUP_BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_mins(1));

/// An error from publishing or releasing a volume.
#[derive(Debug, thiserror::Error)]
pub(super) enum VolumeError {
    /// Holds the message of the plugin's last error.
    #[error("the plugin is not running: {0}")]
    NotRunning(String),
    /// Another user has the volume, as the master or [`Request::check_sharing`] reports. A retry may succeed.
    #[error("it is {0}")]
    Conflict(String),
    #[error("the container has terminated")]
    Canceled,
    #[error("the master did not respond to the agent's claim")]
    ClaimTimeout,
    #[error("failed to checkpoint")]
    Checkpoint(#[source] std::io::Error),
    #[error(transparent)]
    Volumes(#[from] VolumesError),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

pub(super) struct ExternalPlugin {
    node: Node,
    config: CsiPluginConfig,
    layout: Layout,
    /// The volumes that may be claimed or published, by ID.
    volumes: Mutex<BTreeMap<String, Volume>>,
    /// The locks that serialize publishing and unpublishing, by volume ID.
    locks: std::sync::Mutex<BTreeMap<String, Weak<Mutex<()>>>>,
    /// The volumes whose claims the master has granted. Locked while a request is in flight.
    granted: Mutex<BTreeSet<String>>,
    state: watch::Sender<State>,
    lifecycle: watch::Receiver<Lifecycle>,
}

#[derive(Default)]
struct State {
    connection: Option<Connection>,
    last_error: Option<StorageError>,
    /// Set while a record keeps the plugin from running.
    damage: Option<Damage>,
}

/// A running plugin.
#[derive(Clone)]
struct Connection {
    volumes: Volumes,
    claimant: Claimant,
}

/// A guard that disconnects from a plugin.
struct Connected<'a>(&'a ExternalPlugin);

impl Drop for Connected<'_> {
    fn drop(&mut self) {
        self.0.state.send_modify(|state| state.connection.take().iter().for_each(|it| it.volumes.stop()));
    }
}

impl ExternalPlugin {
    /// Reads the plugin's checkpoint, and runs the plugin once it is allowed to.
    pub(super) async fn open(
        node: &Node,
        work_dir: &Path,
        config: CsiPluginConfig,
        lifecycle: watch::Receiver<Lifecycle>,
    ) -> Result<Arc<Self>, LoadError> {
        let mut layout = Layout::new(config::root(work_dir, &config.r#type).ok_or(LoadError::InvalidType)?);
        if let Some(root) = &config.target_path_root {
            layout =
                layout.with_mounts(Path::new(root).join(&config.r#type).join(config.name()).join("mounts"));
        }
        let paths = layout.clone();
        let stored = node.run_blocking(move || read_checkpoint(&paths)).await??;
        let stored: BTreeMap<_, _> =
            stored.volumes.into_iter().map(|it| (it.claim.volume_id.clone(), it)).collect();
        let unused: Vec<_> = stored
            .values()
            .filter(|it| it.containers.is_empty())
            .map(|it| it.claim.volume_id.clone())
            .collect();
        let this = Arc::new(Self {
            node: node.clone(),
            config,
            layout,
            volumes: Mutex::new(stored),
            locks: std::sync::Mutex::default(),
            granted: Mutex::new(BTreeSet::new()),
            state: watch::Sender::default(),
            lifecycle,
        });
        unused.into_iter().for_each(|id| this.spawn(Arc::clone(&this).clean_up(id)));
        this.spawn(Arc::clone(&this).supervise(work_dir.to_owned()));
        Ok(this)
    }

    /// Runs background work until the agent stops.
    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let mut lifecycle = self.lifecycle.clone();
        self.node.run(async move {
            tokio::select! {
                () = work => {}
                () = async { drop(lifecycle.wait_for(|it| matches!(it, Lifecycle::Stopped)).await) } => {}
            }
        });
    }

    async fn supervise(self: Arc<Self>, work_dir: PathBuf) {
        let mut lifecycle = self.lifecycle.clone();
        let started = lifecycle.wait_for(|it| !matches!(it, Lifecycle::Loaded)).await.map(|it| it.clone());
        let Ok(Lifecycle::Started(options)) = started else { return };
        let spec = PluginSpec {
            plugin: config::plugin_info(&self.config),
            layout: self.layout.clone(),
            work_dir,
            containers: Arc::clone(&options.containers),
            container_prefix: "mesos-internal-csi-".to_owned(),
            metrics_prefix: format!("csi_plugins/{}", self.config.r#type),
            probe_timeout: PROBE_TIMEOUT,
        };
        let mut backoff = START_BACKOFF;
        loop {
            if let Err(error) = Box::pin(self.run(&spec, &options, backoff.current())).await {
                self.report(format!("failed to start the plugin: {}", chain(&error)));
                if let StartError::Damaged(damage) = error {
                    self.state.send_modify(|state| state.damage = Some(damage));
                }
                let _ = self.node.clock().sleep(backoff.advance()).await;
            }
        }
    }

    pub(super) fn damage(&self) -> Option<Damage> {
        self.state.borrow().damage.clone()
    }

    /// Runs the plugin until its capabilities change.
    async fn run(
        &self,
        spec: &PluginSpec,
        options: &ExternalOptions,
        start_max: Duration,
    ) -> Result<(), StartError> {
        let services = Box::pin(Services::start(&self.node, spec, start_max)).await?;
        let (root, name) = (self.layout.root(), &self.config.r#type);
        let claimant =
            Claimant::open(&self.node, root, name, services.backend(), options.host.clone()).await?;
        let mut features = services.features.clone();
        features.target_path_exists = self.config.target_path_exists();
        let table = self.volumes.clone();
        let is_in_use = move |id: &str| {
            let id = id.to_owned();
            table.lock().then(move |table| table.get(&id).is_some_and(|volume| !volume.containers.is_empty()))
        };
        let connection = Connection { volumes: services.start_volumes(features, is_in_use).await?, claimant };
        self.state.send_modify(|state| {
            state.connection = Some(connection.clone());
            state.damage = None;
        });
        let _connected = Connected(self);
        // The agent may have stopped before it could give up a claim.
        let restore_claims = async {
            drop(self.claim(&connection).await);
            std::future::pending::<()>().await;
        };
        tokio::select! {
            () = services.supervise() => Ok(()),
            () = restore_claims => Ok(()),
        }
    }

    fn report(&self, message: String) {
        warn!(plugin = self.config.r#type, message, "external volume failure");
        self.state.send_modify(|state| state.last_error = Some(storage_error(&self.node, message)));
    }

    async fn connection(&self) -> Result<Connection, VolumeError> {
        let mut state = self.state.subscribe();
        let connected = async { state.wait_for(|it| it.connection.is_some()).await.ok()?.connection.clone() };
        self.node.clock().timeout(WAIT, connected).await.flatten().ok_or_else(|| {
            let state = self.state.borrow();
            let reason = state.last_error.as_ref().map_or("it has not responded yet", |error| &error.message);
            VolumeError::NotRunning(reason.to_owned())
        })
    }

    async fn lock(&self, id: &str) -> Result<(Arc<Mutex<()>>, MutexGuard<()>), VolumeError> {
        let lock = {
            let mut locks = self.locks.lock().unwrap_or_else(PoisonError::into_inner);
            locks.retain(|_, lock| lock.strong_count() > 0);
            let lock = locks.get(id).and_then(Weak::upgrade).unwrap_or_else(|| Arc::new(Mutex::new(())));
            locks.insert(id.to_owned(), Arc::downgrade(&lock));
            lock
        };
        let guard = lock.lock().await?;
        Ok((lock, guard))
    }

    async fn find(&self, id: &str) -> Result<Option<Volume>, VolumeError> {
        Ok(self.volumes.lock().await?.get(id).cloned())
    }

    /// Changes the table of volumes, which takes effect once it is checkpointed.
    async fn change(&self, change: impl FnOnce(&mut BTreeMap<String, Volume>)) -> Result<(), VolumeError> {
        let mut table = self.volumes.lock().await?;
        let mut changed = table.clone();
        change(&mut changed);
        if changed != *table {
            let text =
                mesos_api::json::to_string(&ExternalVolumes { volumes: changed.values().cloned().collect() });
            let path = self.layout.root().join(CHECKPOINT);
            let written = self.node.run_blocking(move || stout::fs::write_atomic(path, text.as_bytes()));
            written.await?.map_err(VolumeError::Checkpoint)?;
            *table = changed;
        }
        Ok(())
    }

    /// Sends the claims for all volumes in the table. Returns the reason for each denied one.
    async fn claim(&self, connection: &Connection) -> Result<BTreeMap<String, String>, VolumeError> {
        let mut granted = self.granted.lock().await?;
        let table = self.volumes.lock().await?.clone();
        granted.retain(|id| table.contains_key(id));
        let claims: Vec<VolumeClaim> = table.values().map(|volume| volume.claim.clone()).collect();
        let denied: BTreeMap<_, _> = match connection.claimant.claim(claims.clone(), false).await {
            Some(denials) => denials
                .iter()
                .flat_map(|it| it.volume_ids.iter().map(|id| (id.clone(), it.reason.clone())))
                .collect(),
            None => {
                let restricted = claims.into_iter().filter(|claim| claim.access() != Access::Shared);
                restricted.map(|claim| (claim.volume_id, NO_CLAIMS.to_owned())).collect()
            }
        };
        *granted = table.into_keys().filter(|id| !denied.contains_key(id)).collect();
        Ok(denied)
    }

    pub(super) async fn publish(&self, request: &Request) -> Result<PathBuf, VolumeError> {
        let (deadline, mut poll) = (self.node.now() + WAIT, POLL);
        let published = loop {
            match self.try_publish(request).await {
                Err(VolumeError::Conflict(_)) if self.node.now() < deadline => {}
                published => break published,
            }
            let _ = self.node.clock().sleep(poll.advance()).await;
        };
        let id = &request.volume.id;
        published
            .inspect_err(|error| self.report(format!("failed to publish volume '{id}': {}", chain(error))))
    }

    async fn try_publish(&self, request: &Request) -> Result<PathBuf, VolumeError> {
        let Request { container, volume: info, capability, access, options, .. } = request;
        let (connection, id) = (self.connection().await?, &info.id);
        let _lock = self.lock(id).await?;
        let mut options = options.clone();
        match self.find(id).await? {
            // Its last user may have had other arguments.
            Some(unused) if unused.containers.is_empty() => self.unpublish(&connection, id).await?,
            Some(published) => {
                request.check_sharing(&published).map_err(VolumeError::Conflict)?;
                options.read_only = published.read_only();
            }
            None => {}
        }
        let claim = VolumeClaim { volume_id: id.clone(), access: Some((*access).into()) };
        let new = Volume { claim, containers: Vec::new(), read_only: Some(options.read_only) };
        let is_first = self.find(id).await?.is_none();
        self.change(|table| {
            // Checked under the table's lock, so that a release either prevents this or undoes it.
            if !request.is_canceled() {
                let containers = &mut table.entry(id.clone()).or_insert(new).containers;
                containers.retain(|other| other != container);
                containers.push(container.clone());
            }
        })
        .await?;
        if request.is_canceled() {
            return Err(VolumeError::Canceled);
        }
        if is_first || !self.granted.try_lock().is_some_and(|granted| granted.contains(id)) {
            let denied = self.node.clock().timeout(WAIT, self.claim(&connection)).await;
            if let Some(reason) = denied.ok_or(VolumeError::ClaimTimeout)??.remove(id) {
                if is_first {
                    self.change(|table| drop(table.remove(id))).await?;
                }
                return Err(VolumeError::Conflict(reason));
            }
        }
        let volumes = &connection.volumes;
        let created =
            mesos_storage::volume::Volume::created(capability.clone(), info.context.clone(), BTreeMap::new());
        volumes.register(id, created);
        // For a registered volume, this only compares the access types.
        volumes.adopt(info, capability, &BTreeMap::new()).await?;
        Ok(volumes.publish_with(id, &options).await?)
    }

    pub(super) async fn release(self: Arc<Self>, container: &str, id: &str) -> Result<(), VolumeError> {
        let remove = |volume: &mut Volume| volume.containers.retain(|other| other != container);
        self.change(|table| table.get_mut(id).into_iter().for_each(remove)).await?;
        self.spawn(Arc::clone(&self).clean_up(id.to_owned()));
        Ok(())
    }

    /// Unpublishes a volume and gives up its claim, retrying for as long as no container uses it.
    async fn clean_up(self: Arc<Self>, id: String) {
        let attempt = async || {
            let lock = self.lock(&id).await?;
            if self.find(&id).await?.is_none_or(|volume| !volume.containers.is_empty()) {
                return Ok(());
            }
            let connection = self.connection().await?;
            self.unpublish(&connection, &id).await?;
            drop(lock);
            self.claim(&connection).await.map(drop)
        };
        let mut backoff = CLEANUP_BACKOFF;
        while let Err(error) = attempt().await {
            self.report(format!("failed to unpublish volume '{id}', will retry: {}", chain(&error)));
            let _ = self.node.clock().sleep(backoff.advance()).await;
        }
    }

    async fn unpublish(&self, connection: &Connection, id: &str) -> Result<(), VolumeError> {
        connection.volumes.delete(id, false).await?;
        info!(plugin = self.config.r#type, volume = id, "unpublished an external volume");
        self.change(|table| drop(table.remove(id))).await
    }

    pub(super) async fn status(&self) -> StorageProvider {
        let table = self.volumes.lock().await.map(|table| table.clone()).unwrap_or_default();
        let user = |container| User { container_id: Some(container), ..User::default() };
        let volume = |(id, volume): (String, Volume)| StorageVolume {
            id: Some(id),
            busy: Some(volume.containers.is_empty()),
            users: volume.containers.into_iter().map(user).collect(),
            ..StorageVolume::default()
        };
        let state = self.state.borrow();
        let capabilities = state.connection.as_ref().map(|connection| connection.volumes.capabilities());
        StorageProvider {
            name: self.config.r#type.clone(),
            ready: Some(capabilities.is_some()),
            plugin: capabilities.map(|it| it.name.clone()),
            plugin_version: capabilities.map(|it| it.vendor_version.clone()),
            volumes: table.into_iter().map(volume).collect(),
            last_error: state.last_error.clone(),
            ..StorageProvider::default()
        }
    }
}

/// Reads a plugin's checkpoint. It is written before the first volume is published, and never removed. Without it,
/// the agent would give up its claims on volumes that are in use. This function blocks.
fn read_checkpoint(layout: &Layout) -> Result<ExternalVolumes, Damage> {
    let path = layout.root().join(CHECKPOINT);
    let remedy = "stop the tasks that use the plugin's volumes, detach those from this machine, and write {} to the \
                  file; their data is kept";
    match read_json(&path) {
        Ok(None) if layout.has_records() => {
            Err(Damage::new(&path, &std::io::Error::other("the file is missing"), remedy))
        }
        Ok(stored) => Ok(stored.unwrap_or_default()),
        Err(error) => Err(Damage::new(&path, stout::error::root_cause(&error), remedy)),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[tokio::test]
    async fn plugin_waits_for_its_checkpoint_and_does_not_stop_the_agent() {
        let (configs, work_dir) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let config =
            r#"{"type":"nfs","endpoints":[{"csi_service":"NODE_SERVICE","endpoint":"unix:///none"}]}"#;
        fs::write(configs.path().join("nfs.json"), config).unwrap();
        let root = config::root(work_dir.path(), "nfs").unwrap();
        fs::create_dir_all(root.join("volumes/photos")).unwrap();
        let node = Node::builder().start().await.unwrap();
        let volumes = crate::ExternalVolumes::load(&node, configs.path(), work_dir.path()).await.unwrap();
        assert_eq!(volumes.damaged().await[0].path(), root.join(CHECKPOINT));

        fs::write(root.join(CHECKPOINT), "").unwrap();
        assert_eq!(volumes.damaged().await.len(), 1);
        let refusal = volumes.release("container", "nfs", "photos").await.unwrap_err();
        assert!(refusal.contains("is damaged"), "{refusal}");

        fs::write(root.join(CHECKPOINT), "{}").unwrap();
        assert_eq!(volumes.damaged().await, []);
        assert_eq!(volumes.status().await.len(), 1);
        volumes.stop();
        node.shutdown().await;
    }
}
