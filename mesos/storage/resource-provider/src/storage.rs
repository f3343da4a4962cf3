//! The storage local resource provider, `org.apache.mesos.rp.local.storage`, which offers the disks of a CSI
//! plugin.
//!
//! It runs the plugin's containers, offers the plugin's capacity and volumes as RAW disks, applies the
//! operations that convert them into usable disks, and publishes volumes for containers. Each action is
//! checkpointed before it is taken, so work resumes after an agent restart and no volume is created twice.

mod config;
mod jobs;
mod process;
mod state;
mod transfer;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

pub use config::check;
use jobs::Jobs;
use libprocess::{Future, FutureError, Node, Promise};
use mesos_api::ext::v1::{self as ext, StorageCall, StorageError, StorageResponse};
use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo};
use mesos_csi::{Layout, Volumes};
use mesos_storage::conversion::profiles_of;
use mesos_storage::disks::Owner;
use mesos_storage::profiles::Mapping;
use mesos_storage::provider::Model;
pub use mesos_storage::provider::RequestError;
use process::StorageProcess;
use state::StateDirectory;
use stout::error::chain;
use tokio::sync::watch;
use tracing::{info, warn};
pub use transfer::Transfer;

use crate::driver::{self, Config};
use crate::files::ReadError;
use crate::host::{Claimant, storage_error};
use crate::services::{PluginSpec, START_BACKOFF, Services, StartError};
use crate::{Containers, Damage, DiskProfiles, Driver, StorageHost};

/// The type of this provider.
pub const TYPE: &str = "org.apache.mesos.rp.local.storage";

/// How long a starting provider waits for the profiles that its disks use. They are usually still loading.
const PROFILES_WAIT: Duration = Duration::from_secs(5);

/// The configuration of a storage provider.
#[derive(Clone)]
pub struct StorageOptions {
    /// The description of the provider and its plugin, without an ID.
    pub info: ResourceProviderInfo,
    /// The agent URL: `http://HOST:PORT/PROCESS`.
    pub agent: String,
    /// The token that the provider authenticates with.
    pub token: Option<String>,
    /// The work directory of the agent.
    pub work_dir: PathBuf,
    /// The directory in which this agent's providers checkpoint their state.
    pub meta: PathBuf,
    /// The launcher for the plugin's containers.
    pub containers: Arc<dyn Containers>,
    /// The disk profiles.
    pub profiles: DiskProfiles,
    /// The probe timeout: how long the plugin may be unresponsive before it is killed and restarted.
    pub patience: Duration,
}

/// A handle to a running storage provider. Dropping it does not stop the provider.
#[derive(Debug)]
pub struct StorageProvider {
    stop: watch::Sender<bool>,
    stopped: watch::Receiver<()>,
    api: StorageApi,
}

/// A handle for the storage API's calls to one provider. Clones refer to the same provider.
#[derive(Clone)]
pub struct StorageApi {
    name: String,
    current: watch::Sender<Current>,
}

/// The provider's current run.
#[derive(Default)]
struct Current {
    driver: Option<Driver<StorageProcess>>,
    /// The reason that the last run failed.
    error: Option<StorageError>,
    /// Set while a record keeps the provider from running.
    damage: Option<Damage>,
}

impl std::fmt::Debug for StorageApi {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StorageApi").field("name", &self.name).finish_non_exhaustive()
    }
}

impl StorageApi {
    /// Returns a handle for a provider that is not running.
    pub(crate) fn stopped(name: &str, error: Option<StorageError>) -> Self {
        Self { name: name.to_owned(), current: watch::Sender::new(Current { error, ..Current::default() }) }
    }

    /// Returns the name of the provider.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the record that keeps the provider from running, if there is one.
    #[must_use]
    pub fn damage(&self) -> Option<Damage> {
        self.current.borrow().damage.clone()
    }

    /// Returns the provider's pools, volumes, snapshots and errors, without the volumes' users.
    pub async fn status(&self) -> ext::StorageProvider {
        let (promise, status) = Promise::pair();
        self.tell(|process, _| promise.set(process.status()));
        let status = status
            .await
            .unwrap_or_else(|_| ext::StorageProvider { ready: Some(false), ..Default::default() });
        let last_error = status.last_error.or_else(|| self.current.borrow().error.clone());
        ext::StorageProvider { name: self.name.clone(), last_error, ..status }
    }

    /// Makes an operator's call and waits until it is complete. It continues if the future is dropped.
    ///
    /// # Errors
    ///
    /// Fails if the call is invalid, conflicts with the provider's state, or fails in the plugin.
    pub async fn call(
        &self,
        call: StorageCall,
        principal: Option<String>,
    ) -> Result<StorageResponse, RequestError> {
        self.request(call, principal, None).await
    }

    /// Creates a volume, and runs a transfer on it before it is offered.
    ///
    /// # Errors
    ///
    /// Fails like [`call`](Self::call), or with the error of the transfer.
    pub async fn transfer(
        &self,
        volume: ext::storage_call::CreateVolume,
        principal: Option<String>,
        transfer: Transfer,
    ) -> Result<StorageResponse, RequestError> {
        self.request(StorageCall::create_volume(volume), principal, Some(transfer)).await
    }

    async fn request(
        &self,
        call: StorageCall,
        principal: Option<String>,
        transfer: Option<Transfer>,
    ) -> Result<StorageResponse, RequestError> {
        let (promise, response) = Promise::pair();
        let name = &self.name;
        if !self.tell(|process, driver| process.request(driver, call, principal, transfer, promise)) {
            let current = self.current.borrow();
            let reason = current.error.as_ref().map_or("it is starting", |error| &error.message);
            return Err(RequestError::Unavailable(format!(
                "storage provider '{name}' is not running: {reason}"
            )));
        }
        let stopped =
            |_| format!("storage provider '{name}' stopped; it completes the call when it restarts");
        response.await.map_err(stopped).map_err(RequestError::Unavailable)?
    }

    /// Queues `f` on the provider. Returns whether it is running.
    fn tell(&self, f: impl FnOnce(&mut StorageProcess, &Driver<StorageProcess>) + Send + 'static) -> bool {
        let driver = self.current.borrow().driver.clone();
        driver.map(|driver| driver.tell(f)).is_some()
    }
}

impl StorageProvider {
    /// Starts a provider. It keeps retrying if its plugin fails to start.
    ///
    /// It assumes that no other agent can reach its storage, and never detaches an idle volume. An agent uses
    /// [`start_with`](Self::start_with) instead.
    #[must_use]
    pub fn start(node: &Node, options: StorageOptions) -> Self {
        Self::launch(node, options, None)
    }

    /// Starts a provider that claims its volumes through `host`.
    #[must_use]
    pub fn start_with(node: &Node, options: StorageOptions, host: Arc<dyn StorageHost>) -> Self {
        Self::launch(node, options, Some(host))
    }

    pub(crate) fn launch(node: &Node, options: StorageOptions, host: Option<Arc<dyn StorageHost>>) -> Self {
        let (stop, mut stopping) = watch::channel(false);
        let (alive, stopped) = watch::channel(());
        let api = StorageApi::stopped(&options.info.name, None);
        let supervisor = Supervisor { node: node.clone(), options, host, current: api.current.clone() };
        node.run(async move {
            tokio::select! {
                () = supervisor.supervise() => {}
                _ = stopping.wait_for(|stop| *stop) => {}
            }
            drop(alive);
        });
        Self { stop, stopped, api }
    }

    /// Returns the handle for the storage API.
    #[must_use]
    pub fn api(&self) -> StorageApi {
        self.api.clone()
    }

    /// Stops the provider. Its plugin keeps running, and its volumes are left unchanged.
    pub async fn stop(mut self) {
        let _ = self.stop.send(true);
        while self.stopped.changed().await.is_ok() {}
    }
}

/// The task that runs a provider and restarts it whenever it fails.
struct Supervisor {
    node: Node,
    options: StorageOptions,
    host: Option<Arc<dyn StorageHost>>,
    current: watch::Sender<Current>,
}

/// The reason that a provider cannot continue.
#[derive(Debug, thiserror::Error)]
enum RunError {
    /// The message from [`check`].
    #[error("{0}")]
    Invalid(String),
    #[error("the provider has no plugin")]
    NoPlugin,
    #[error("the provider stopped unexpectedly")]
    Stopped,
    #[error(transparent)]
    Start(#[from] StartError),
    #[error(transparent)]
    Recover(#[from] ReadError),
    #[error(transparent)]
    Damaged(#[from] Damage),
    #[error(transparent)]
    Forget(#[from] std::io::Error),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// A guard that stops the driver and the volume manager when the provider stops.
struct Running<'a> {
    volumes: Volumes,
    driver: Driver<StorageProcess>,
    current: &'a watch::Sender<Current>,
}

impl Drop for Running<'_> {
    fn drop(&mut self) {
        self.current.send_modify(|current| current.driver = None);
        self.driver.stop();
        self.volumes.stop();
    }
}

impl Supervisor {
    async fn supervise(&self) {
        let (mut backoff, name) = (START_BACKOFF, &self.options.info.name);
        loop {
            let error = match Box::pin(self.run(backoff.current())).await {
                Ok(reason) => {
                    info!(%name, reason, "restarting storage provider");
                    continue;
                }
                Err(error) => error,
            };
            let reason = chain(&error);
            let damage = match error {
                RunError::Damaged(damage) | RunError::Start(StartError::Damaged(damage)) => Some(damage),
                _ => None,
            };
            let wait = backoff.advance();
            warn!(%name, reason, ?wait, "storage provider failed; retrying");
            self.current.send_modify(|current| {
                current.error = Some(storage_error(&self.node, reason));
                current.damage = damage;
            });
            let _ = self.node.clock().sleep(wait).await;
        }
    }

    fn plugin_spec(&self) -> Result<PluginSpec, RunError> {
        let StorageOptions { info, work_dir, containers, patience, .. } = &self.options;
        check(info).map_err(RunError::Invalid)?;
        Ok(PluginSpec {
            plugin: info.storage.as_ref().map(|storage| storage.plugin.clone()).unwrap_or_default(),
            layout: layout(work_dir, info).ok_or(RunError::NoPlugin)?,
            work_dir: work_dir.clone(),
            containers: Arc::clone(containers),
            container_prefix: container_id_prefix(info),
            metrics_prefix: format!("resource_providers/{}.{}", info.r#type, info.name),
            probe_timeout: *patience,
        })
    }

    /// Starts the plugin and runs the provider. Returns the reason for an immediate restart, or an error if the
    /// provider cannot continue.
    async fn run(&self, start_max: Duration) -> Result<&'static str, RunError> {
        let Self { node, options: options @ StorageOptions { info, .. }, host, .. } = self;
        let spec = self.plugin_spec()?;
        let services = Box::pin(Services::start(node, &spec, start_max)).await?;
        let own = options.work_dir.join("csi/.providers").join(format!("{}.{}", info.r#type, info.name));
        let claimant = Claimant::open(node, &own, &info.name, services.backend(), host.clone()).await?;
        let directory = StateDirectory::new(state_root(&options.meta, info), &own);
        let (id, stored) = {
            let directory = directory.clone();
            node.run_blocking(move || directory.read()).await??
        };
        let mut profiles = options.profiles.clone();
        self.wait_for_profiles(&mut profiles, profiles_of(stored.total())).await;
        let users = host.clone();
        let is_in_use = move |id: &str| match &users {
            Some(host) => host.users(id).then(|users| !users.is_empty()),
            None => Future::ready(true),
        };
        let volumes = services.start_volumes(services.features.clone(), is_in_use).await?;

        let owner =
            Owner { id: id.clone().unwrap_or_default(), reservations: info.default_reservations.clone() };
        let settings =
            config::settings(&info.storage.clone().unwrap_or_default()).map_err(RunError::Invalid)?;
        let seed = uuid::Uuid::new_v4().as_u128();
        let model = Model::new(owner, settings, stored, self.own_profiles(&profiles), seed);
        let jobs = Jobs::new(volumes.clone(), options.work_dir.clone(), host.clone());
        jobs.register(model.total(), &profiles.known());
        let is_id_rejected = Arc::new(AtomicBool::new(false));
        let process =
            StorageProcess::new(model, jobs, claimant, directory.clone(), Arc::clone(&is_id_rejected));
        let mut config = Config::new(&options.agent, ResourceProviderInfo { id, ..info.clone() });
        config.token.clone_from(&options.token);
        let running =
            Running { volumes, driver: driver::start(node, config, process), current: &self.current };
        self.current.send_modify(|current| {
            current.driver = Some(running.driver.clone());
            current.damage = None;
        });
        tokio::select! {
            () = services.supervise() => return Ok("the plugin's capabilities changed"),
            () = self.forward_profiles(profiles, &running.driver) => {}
            () = running.driver.ended() => {}
        }
        if is_id_rejected.load(Ordering::SeqCst) {
            node.run_blocking(move || directory.forget()).await??;
            return Ok("the provider was marked gone and needs a new ID");
        }
        Err(RunError::Stopped)
    }

    /// Waits briefly for profiles. One that stays missing affects only the disks that use it.
    async fn wait_for_profiles(&self, profiles: &mut DiskProfiles, mut needed: BTreeSet<String>) {
        let deadline = self.node.clock().sleep(PROFILES_WAIT);
        let mut deadline = std::pin::pin!(deadline);
        loop {
            needed.retain(|name| !profiles.known().contains_key(name));
            if needed.is_empty() {
                return;
            }
            tokio::select! {
                _ = profiles.changed() => {}
                _ = &mut deadline => return warn!(profiles = ?needed, "existing disks use disk profiles that are unknown"),
            }
        }
    }

    /// Forwards profile updates to the provider.
    async fn forward_profiles(&self, mut profiles: DiskProfiles, driver: &Driver<StorageProcess>) {
        loop {
            profiles.changed().await;
            let (all, own) = (profiles.known(), self.own_profiles(&profiles));
            driver.tell(move |process, driver| process.profiles_changed(driver, &all, own));
        }
    }

    /// Returns the profiles that apply to this provider.
    fn own_profiles(&self, profiles: &DiskProfiles) -> Mapping {
        let (info, known) = (&self.options.info, profiles.known());
        let plugin = info.storage.as_ref().map_or("", |storage| &storage.plugin.r#type);
        let own = known.iter().filter(|(_, profile)| profile.is_for((&info.r#type, &info.name), plugin));
        own.map(|(name, profile)| (name.clone(), profile.clone())).collect()
    }
}

fn state_root(meta: &Path, info: &ResourceProviderInfo) -> PathBuf {
    meta.join(&info.r#type).join(&info.name)
}

/// Returns the ID under which a provider last ran. This function blocks.
pub(crate) fn stored_id(meta: &Path, info: &ResourceProviderInfo) -> Option<ResourceProviderId> {
    state::latest_id(&state_root(meta, info)).ok().flatten()
}

/// Returns the paths of a storage provider's volumes, or `None` for a provider of another type.
#[must_use]
pub fn layout(work_dir: &Path, info: &ResourceProviderInfo) -> Option<Layout> {
    let plugin = &info.storage.as_ref().filter(|_| info.r#type == TYPE)?.plugin;
    Some(Layout::new(work_dir.join("csi").join(&plugin.r#type).join(&plugin.name)))
}

/// Returns the ID prefix of a provider's containers. The provider must not touch any other container.
#[must_use]
pub fn container_id_prefix(info: &ResourceProviderInfo) -> String {
    format!("{}-{}--", info.r#type.replace('.', "-"), info.name)
}
