//! The provider of disks that a CSI plugin has: `org.apache.mesos.rp.local.storage`.
//!
//! It runs the plugin's containers, offers the plugin's room and volumes as RAW disks, carries out the operations that turn
//! them into disks for containers, and brings volumes to those that use them. What it does is on disk before it is done, so
//! that after a restart of the agent everything goes on, and nothing is made twice.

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
use crate::manager::identifiers_are_sound;
use crate::{Containers, DiskProfiles};
use process::StorageProcess;
use services::Services;
use state::StateDirectory;

/// The type of this provider.
pub const TYPE: &str = "org.apache.mesos.rp.local.storage";

/// The wait before a provider that could not start tries again.
const START_WAIT: Duration = Duration::from_secs(10);
const START_WAIT_MAX: Duration = Duration::from_mins(10);

/// What a storage provider needs.
#[derive(Clone)]
pub struct StorageOptions {
    /// The provider and its plugin, without an id.
    pub info: ResourceProviderInfo,
    /// The agent: `http://HOST:PORT/PROCESS`.
    pub agent: String,
    /// What the provider shows to prove who it is.
    pub token: Option<String>,
    /// The work directory of the agent.
    pub work_dir: PathBuf,
    /// Where providers of this agent keep what they have.
    pub meta: PathBuf,
    /// Runs the plugin.
    pub containers: Arc<dyn Containers>,
    /// Kinds of disks.
    pub profiles: DiskProfiles,
    /// How long the plugin may answer no probe before it is killed, and started again.
    pub patience: Duration,
}

/// A storage provider that runs. Dropping the handle does not end it.
#[derive(Debug)]
pub struct StorageProvider {
    stop: watch::Sender<bool>,
    stopped: watch::Receiver<()>,
}

/// Checks what a storage provider is told of itself.
///
/// # Errors
///
/// Names the field that makes no sense.
pub fn check(info: &ResourceProviderInfo) -> Result<(), String> {
    identifiers_are_sound(&info.r#type, &info.name)?;
    let plugin = &info.storage.as_ref().ok_or("'storage' is missing")?.plugin;
    identifiers_are_sound(&plugin.r#type, &plugin.name)
        .map_err(|error| format!("storage.plugin: {error}"))?;
    for service in [ContainerService::ControllerService, ContainerService::NodeService] {
        if container_of(plugin, service).is_none() {
            let name = service.as_str_name();
            return Err(format!("none of 'storage.plugin.containers' offers {name}"));
        }
    }
    Ok(())
}

fn container_of(plugin: &CsiPluginInfo, service: ContainerService) -> Option<&CsiPluginContainerInfo> {
    plugin.containers.iter().find(|container| container.services().any(|offered| offered == service))
}

impl StorageProvider {
    /// Starts a provider. It goes on trying when its plugin does not come up.
    #[must_use]
    pub fn start(node: &Node, options: StorageOptions) -> Self {
        let (stop, mut stopping) = watch::channel(false);
        let (alive, stopped) = watch::channel(());
        let on = node.clone();
        node.run(async move {
            tokio::select! {
                () = keep_running(&on, &options) => {}
                _ = stopping.wait_for(|stop| *stop) => {}
            }
            drop(alive);
        });
        Self { stop, stopped }
    }

    /// Ends the provider. Its plugin runs on, and volumes stay where they are.
    pub async fn stop(mut self) {
        let _ = self.stop.send(true);
        while self.stopped.changed().await.is_ok() {}
    }
}

/// Runs a provider again whenever it cannot go on.
async fn keep_running(node: &Node, options: &StorageOptions) {
    let mut backoff = Backoff::new(START_WAIT, START_WAIT_MAX);
    loop {
        let reason = match run(node, options, backoff.current()).await {
            Ok(reason) => {
                info!(name = %options.info.name, reason, "a storage provider starts anew");
                continue;
            }
            Err(reason) => reason,
        };
        let wait = backoff.advance();
        warn!(name = %options.info.name, reason, ?wait, "a storage provider cannot go on, and tries again");
        let _ = node.clock().sleep(wait).await;
    }
}

/// Ends what it holds when the provider does.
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

/// Brings the plugin up, and serves until there is a reason to start anew at once, or something breaks that cannot be mended
/// beside it.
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
        info!(profile = missing, "waiting for a profile that disks were made by");
        profiles.changed().await;
    }
    let volumes = Volumes::start(node, services.volumes.clone()).await.map_err(|error| error.to_string())?;
    jobs::recall(&volumes, stored.total(), &profiles.known());

    let owner = Owner { id: id.clone().unwrap_or_default(), reservations: info.default_reservations.clone() };
    let seed = uuid::Uuid::new_v4().as_u128();
    let model = Model::new(owner, stored, own_profiles(&profiles, info, &plugin), seed);
    let work_dir = options.work_dir.clone();
    let is_disowned = Arc::new(AtomicBool::new(false));
    let process = StorageProcess {
        model,
        volumes: volumes.clone(),
        directory: directory.clone(),
        tail: None,
        work_dir,
        is_disowned: Arc::clone(&is_disowned),
    };
    let mut config = Config::new(&options.agent, ResourceProviderInfo { id, ..info.clone() });
    config.token.clone_from(&options.token);
    let running = Running { volumes, driver: driver::start(node, config, process) };
    tokio::select! {
        () = services.supervise() => return Ok("its plugin has other capabilities"),
        () = pass_profiles(profiles, info, &plugin, &running.driver) => {}
        () = running.driver.ended() => {}
    }
    if is_disowned.load(Ordering::SeqCst) {
        let forgotten =
            node.run_blocking(move || directory.forget()).await.map_err(|error| error.to_string())?;
        return forgotten
            .map(|()| "it was marked gone, and gets another id")
            .map_err(|error| error.to_string());
    }
    Err("the provider has ended by itself".to_owned())
}

/// Tells the provider whenever there are more profiles.
async fn pass_profiles(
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

/// The profiles that are for this provider.
fn own_profiles(
    profiles: &DiskProfiles,
    info: &ResourceProviderInfo,
    plugin: &CsiPluginInfo,
) -> mesos_storage::profiles::Mapping {
    let known = profiles.known();
    let own = known.iter().filter(|(_, profile)| profile.is_for((&info.r#type, &info.name), &plugin.r#type));
    own.map(|(name, profile)| (name.clone(), profile.clone())).collect()
}

/// What the containers of a provider begin with: it may touch no others.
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
    fn what_is_wrong_with_a_configuration_is_named() {
        let rows = [
            (r#""name":"test""#, r#""name":"te-st""#, "'te-st'"),
            (r#""name":"local""#, r#""name":"""#, "storage.plugin: "),
            (r#","NODE_SERVICE""#, "", "none of 'storage.plugin.containers' offers NODE_SERVICE"),
        ];
        for (from, to, expected) in rows {
            let error = check(&info(&GOOD.replace(from, to))).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
        assert_eq!(check(&info(r#"{"type":"a","name":"b"}"#)), Err("'storage' is missing".to_owned()));
    }
}
