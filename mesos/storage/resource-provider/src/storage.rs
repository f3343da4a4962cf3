//! The storage local resource provider, `org.apache.mesos.rp.local.storage`, which offers the disks of a CSI
//! plugin.
//!
//! It runs the plugin's containers, offers the plugin's capacity and volumes as RAW disks, applies the
//! operations that convert them into usable disks, and publishes volumes for containers. Each action is
//! checkpointed before it is taken, so work resumes after an agent restart and no volume is created twice.

mod jobs;
mod process;
mod services;
mod state;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::csi_plugin_container_info::Service as ContainerService;
use mesos_api::v1::{ContainerId, CsiPluginContainerInfo, CsiPluginInfo, ResourceProviderInfo};
use mesos_csi::Volumes;
use mesos_storage::conversion::profiles_of;
use mesos_storage::disks::Owner;
use mesos_storage::provider::{Input, Model};
use stout::Backoff;
use tokio::sync::watch;
use tracing::{info, warn};

use crate::driver::{self, Config};
use crate::manager::validate_type_and_name;
use crate::{Containers, DiskProfiles};
use process::StorageProcess;
use services::Services;
use state::StateDirectory;

/// The type of this provider.
pub const TYPE: &str = "org.apache.mesos.rp.local.storage";

/// The initial delay before retrying a provider that failed to start.
const START_WAIT: Duration = Duration::from_secs(10);
const START_WAIT_MAX: Duration = Duration::from_mins(10);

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
}

/// Validates the configuration of a storage provider.
///
/// # Errors
///
/// Returns a message that names the invalid field.
pub fn check(info: &ResourceProviderInfo) -> Result<(), String> {
    validate_type_and_name(&info.r#type, &info.name)?;
    let plugin = &info.storage.as_ref().ok_or("'storage' is required")?.plugin;
    validate_type_and_name(&plugin.r#type, &plugin.name)
        .map_err(|error| format!("storage.plugin: {error}"))?;
    for service in [ContainerService::ControllerService, ContainerService::NodeService] {
        if container_of(plugin, service).is_none() {
            let name = service.as_str_name();
            return Err(format!("no container in 'storage.plugin.containers' provides {name}"));
        }
    }
    Ok(())
}

fn container_of(plugin: &CsiPluginInfo, service: ContainerService) -> Option<&CsiPluginContainerInfo> {
    plugin.containers.iter().find(|container| container.services().any(|offered| offered == service))
}

impl StorageProvider {
    /// Starts a provider. It keeps retrying if its plugin fails to start.
    #[must_use]
    pub fn start(node: &Node, options: StorageOptions) -> Self {
        let (stop, mut stopping) = watch::channel(false);
        let (alive, stopped) = watch::channel(());
        let on = node.clone();
        node.run(async move {
            tokio::select! {
                () = supervise(&on, &options) => {}
                _ = stopping.wait_for(|stop| *stop) => {}
            }
            drop(alive);
        });
        Self { stop, stopped }
    }

    /// Stops the provider. Its plugin keeps running, and its volumes are left unchanged.
    pub async fn stop(mut self) {
        let _ = self.stop.send(true);
        while self.stopped.changed().await.is_ok() {}
    }
}

/// Runs a provider and restarts it whenever it fails.
async fn supervise(node: &Node, options: &StorageOptions) {
    let mut backoff = Backoff::new(START_WAIT, START_WAIT_MAX);
    loop {
        let reason = match run(node, options, backoff.current()).await {
            Ok(reason) => {
                info!(name = %options.info.name, reason, "restarting storage provider");
                continue;
            }
            Err(reason) => reason,
        };
        let wait = backoff.advance();
        warn!(name = %options.info.name, reason, ?wait, "storage provider failed; retrying");
        let _ = node.clock().sleep(wait).await;
    }
}

/// A guard that stops the driver and the volume manager when the provider stops.
struct Running {
    volumes: Volumes,
    driver: crate::Driver<StorageProcess>,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.driver.stop();
        self.volumes.stop();
    }
}

/// Starts the plugin and runs the provider. Returns the reason for an immediate restart, or an error if the
/// provider cannot continue.
async fn run(node: &Node, options: &StorageOptions, start_max: Duration) -> Result<&'static str, String> {
    check(&options.info)?;
    let info = &options.info;
    let plugin = info.storage.as_ref().map(|storage| storage.plugin.clone()).unwrap_or_default();
    let services = Box::pin(Services::start(node, options, &plugin, start_max)).await?;

    let directory = StateDirectory::new(options.meta.join(&info.r#type).join(&info.name));
    let (id, stored) = {
        let directory = directory.clone();
        node.run_blocking(move || directory.read()).await.map_err(|error| error.to_string())??
    };
    let mut profiles = options.profiles.clone();
    let needed = profiles_of(stored.total());
    while let Some(missing) = needed.iter().find(|name| !profiles.known().contains_key(*name)) {
        info!(profile = missing, "waiting for a disk profile that existing disks use");
        profiles.changed().await;
    }
    let volumes = Volumes::start(node, services.volumes.clone()).await.map_err(|error| error.to_string())?;
    jobs::register(&volumes, stored.total(), &profiles.known());

    let owner = Owner { id: id.clone().unwrap_or_default(), reservations: info.default_reservations.clone() };
    let seed = uuid::Uuid::new_v4().as_u128();
    let model = Model::new(owner, stored, own_profiles(&profiles, info, &plugin), seed);
    let work_dir = options.work_dir.clone();
    let is_id_rejected = Arc::new(AtomicBool::new(false));
    let process = StorageProcess {
        model,
        volumes: volumes.clone(),
        directory: directory.clone(),
        tail: None,
        work_dir,
        is_id_rejected: Arc::clone(&is_id_rejected),
    };
    let mut config = Config::new(&options.agent, ResourceProviderInfo { id, ..info.clone() });
    config.token.clone_from(&options.token);
    let running = Running { volumes, driver: driver::start(node, config, process) };
    tokio::select! {
        () = services.supervise() => return Ok("the plugin's capabilities changed"),
        () = forward_profiles(profiles, info, &plugin, &running.driver) => {}
        () = running.driver.ended() => {}
    }
    if is_id_rejected.load(Ordering::SeqCst) {
        let forgotten =
            node.run_blocking(move || directory.forget()).await.map_err(|error| error.to_string())?;
        return forgotten
            .map(|()| "the provider was marked gone and needs a new ID")
            .map_err(|error| error.to_string());
    }
    Err("the provider stopped unexpectedly".to_owned())
}

/// Forwards profile updates to the provider.
async fn forward_profiles(
    mut profiles: DiskProfiles,
    info: &ResourceProviderInfo,
    plugin: &CsiPluginInfo,
    driver: &crate::Driver<StorageProcess>,
) {
    loop {
        profiles.changed().await;
        let known = own_profiles(&profiles, info, plugin);
        driver.tell(move |process, driver| process.step(driver, Input::Profiles(known)));
    }
}

/// Returns the profiles that apply to this provider.
fn own_profiles(
    profiles: &DiskProfiles,
    info: &ResourceProviderInfo,
    plugin: &CsiPluginInfo,
) -> mesos_storage::profiles::Mapping {
    let known = profiles.known();
    let own = known.iter().filter(|(_, profile)| profile.is_for((&info.r#type, &info.name), &plugin.r#type));
    own.map(|(name, profile)| (name.clone(), profile.clone())).collect()
}

/// Returns the ID prefix of a provider's containers. The provider must not touch any other container.
#[must_use]
pub fn container_id_prefix(info: &ResourceProviderInfo) -> String {
    format!("{}-{}--", info.r#type.replace('.', "-"), info.name)
}

fn container_id(
    info: &ResourceProviderInfo,
    plugin: &CsiPluginInfo,
    container: &CsiPluginContainerInfo,
) -> ContainerId {
    let services: Vec<&str> = container.services().map(|service| service.as_str_name()).collect();
    let value = format!(
        "{}{}-{}--{}",
        container_id_prefix(info),
        plugin.r#type.replace('.', "-"),
        plugin.name,
        services.join("-")
    );
    ContainerId { value, parent: None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(json: &str) -> ResourceProviderInfo {
        mesos_api::json::from_slice(json.as_bytes()).unwrap()
    }

    const GOOD: &str = r#"{"type":"org.apache.mesos.rp.local.storage","name":"test","storage":{"plugin":{
        "type":"org.apache.mesos.csi.test","name":"local","containers":[
        {"services":["CONTROLLER_SERVICE","NODE_SERVICE"]}]}}}"#;

    #[test]
    fn containers_are_named_after_provider_plugin_and_services() {
        let info = info(GOOD);
        check(&info).unwrap();
        let plugin = &info.storage.as_ref().unwrap().plugin;
        let id = container_id(&info, plugin, &plugin.containers[0]);
        let expected = "org-apache-mesos-rp-local-storage-test--org-apache-mesos-csi-test-local--\
                        CONTROLLER_SERVICE-NODE_SERVICE";
        assert_eq!(id.value, expected);
    }

    #[test]
    fn configuration_error_names_the_invalid_field() {
        let rows = [
            (r#""name":"test""#, r#""name":"te-st""#, "'te-st'"),
            (r#""name":"local""#, r#""name":"""#, "storage.plugin: "),
            (r#","NODE_SERVICE""#, "", "no container in 'storage.plugin.containers' provides NODE_SERVICE"),
        ];
        for (from, to, expected) in rows {
            let error = check(&info(&GOOD.replace(from, to))).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
        assert_eq!(check(&info(r#"{"type":"a","name":"b"}"#)), Err("'storage' is required".to_owned()));
    }
}
