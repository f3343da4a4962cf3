//! Startup and supervision of a plugin's controller and node services.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::metrics::Counter;
use libprocess::{Future, FutureError, Node};
use mesos_api::v1::csi_plugin_container_info::Service as ContainerService;
use mesos_api::v1::{ContainerId, CsiPluginContainerInfo, CsiPluginInfo};
use mesos_csi::{
    CallError, Capabilities, ConnectError, Features, Host, Layout, MOUNT_TIMEOUT, Metrics, Plugin,
    PluginOptions, Secrets, Service, Volumes, VolumesError, VolumesOptions, boot_id,
};
use stout::Backoff;
use stout::error::chain;
use tracing::warn;

use crate::Containers;
use crate::containers::{PluginContainer, external_endpoint, recorded, remove};

/// How long a plugin may leave probes unanswered before it is considered hung.
pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(30);

/// The delays before retrying a plugin that failed to start.
pub(crate) const START_BACKOFF: Backoff = Backoff::new(Duration::from_secs(10), Duration::from_mins(10));

/// The initial delay before restarting a container that has exited. It doubles with each consecutive restart.
const RESTART_WAIT: Duration = Duration::from_secs(1);
const RESTART_WAIT_MAX: Duration = Duration::from_mins(1);

/// The variable with the path of a file that contains the CSI `secrets`. It does not hold the secrets
/// themselves, because anyone may view a provider's configuration.
const SECRETS_VARIABLE: &str = "MESOS_CSI_SECRETS";
const SECRETS_BYTES_MAX: u64 = 64 << 10;

/// The variable that names the storage system, within which volume IDs are unique.
pub(crate) const BACKEND_VARIABLE: &str = "MESOS_CSI_BACKEND";

/// An error from starting a plugin or its volume manager.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StartError {
    #[error("the plugin has no node service")]
    NoNodeService,
    #[error("failed to prepare container {0}")]
    Prepare(ContainerId, #[source] io::Error),
    /// The message from [`Containers::launch`].
    #[error("{0}")]
    Launch(String),
    #[error("failed to store the ID of a volume owner")]
    OwnerId(#[source] io::Error),
    #[error(transparent)]
    Damaged(#[from] crate::Damage),
    #[error("{SECRETS_VARIABLE}")]
    ReadSecrets(#[source] io::Error),
    /// The parser's error is discarded, because it may quote a secret.
    #[error("invalid {SECRETS_VARIABLE} file '{}': expected a JSON object of strings", .0.display())]
    InvalidSecrets(PathBuf),
    #[error(transparent)]
    Connect(#[from] ConnectError),
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Volumes(#[from] VolumesError),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// A plugin and the place to run it.
pub(crate) struct PluginSpec {
    pub(crate) plugin: CsiPluginInfo,
    pub(crate) layout: Layout,
    pub(crate) work_dir: PathBuf,
    pub(crate) containers: Arc<dyn Containers>,
    /// The ID prefix of the plugin's containers. No other container is touched.
    pub(crate) container_prefix: String,
    pub(crate) metrics_prefix: String,
    pub(crate) probe_timeout: Duration,
}

/// Returns the container that provides a service.
pub(crate) fn container_of(
    plugin: &CsiPluginInfo,
    service: ContainerService,
) -> Option<&CsiPluginContainerInfo> {
    plugin.containers.iter().find(|container| container.services().any(|offered| offered == service))
}

/// Returns the value of a variable in the controller's command, or else in the node service's.
pub(crate) fn variable<'a>(plugin: &'a CsiPluginInfo, name: &str) -> Option<&'a str> {
    [ContainerService::ControllerService, ContainerService::NodeService].into_iter().find_map(|service| {
        let variables = &container_of(plugin, service)?.command.as_ref()?.environment.as_ref()?.variables;
        variables.iter().find(|variable| variable.name == name)?.value.as_deref()
    })
}

/// Checks that a plugin's containers can be started. `field` is their name in the configuration.
pub(crate) fn check_containers(plugin: &CsiPluginInfo, field: &str) -> Result<(), String> {
    if container_of(plugin, ContainerService::NodeService).is_none() {
        return Err(format!("no container in '{field}' provides NODE_SERVICE"));
    }
    for container in &plugin.containers {
        let resources = mesos_resources::Resources::from_protos(container.resources.iter().cloned());
        resources.map_err(|error| format!("'{field}.resources' is invalid: {error}"))?;
        if let Some(endpoint) = external_endpoint(container) {
            let channel = libprocess_grpc::Channel::new(endpoint);
            channel.map_err(|error| format!("CSI_ENDPOINT in '{field}' is invalid: {error}"))?;
        }
    }
    match variable(plugin, BACKEND_VARIABLE) {
        Some("") => Err(format!("{BACKEND_VARIABLE} in '{field}' must not be empty")),
        _ => Ok(()),
    }
}

pub(crate) fn container_id(
    prefix: &str,
    plugin: &CsiPluginInfo,
    container: &CsiPluginContainerInfo,
) -> ContainerId {
    let services: Vec<&str> = container.services().map(|service| service.as_str_name()).collect();
    let value =
        format!("{prefix}{}-{}--{}", plugin.r#type.replace('.', "-"), plugin.name, services.join("-"));
    ContainerId { value, parent: None }
}

/// The running services of a plugin.
pub(crate) struct Services<'a> {
    node: &'a Node,
    spec: &'a PluginSpec,
    /// `None` if the plugin has only a node service.
    controller: Option<ConnectedService>,
    on_node: ConnectedService,
    terminations: Option<Counter>,
    capabilities: Capabilities,
    pub(crate) features: Features,
}

/// The [`Host`] of a plugin's volume manager.
struct PluginHost<F> {
    node: Node,
    secrets: Option<PathBuf>,
    is_in_use: F,
}

impl<F: Fn(&str) -> Future<bool> + Send + Sync + 'static> Host for PluginHost<F> {
    fn secrets(&self) -> Future<Result<Secrets, String>> {
        let Some(file) = self.secrets.clone() else { return Future::ready(Ok(Secrets::new())) };
        self.node.run_blocking(move || read_secrets(&file).map_err(|error| chain(&error)))
    }

    fn is_in_use(&self, id: &str) -> Future<bool> {
        (self.is_in_use)(id)
    }
}

/// A connected plugin service and its container.
struct ConnectedService {
    container: PluginContainer,
    endpoint: String,
    plugin: Plugin,
}

impl<'a> Services<'a> {
    /// Launches the containers that are not running and queries the plugin's capabilities. The plugin has at
    /// least `start_max` to become ready.
    pub(crate) async fn start(
        node: &'a Node,
        spec: &'a PluginSpec,
        start_max: Duration,
    ) -> Result<Self, StartError> {
        let PluginSpec { plugin, layout, metrics_prefix: prefix, .. } = spec;
        let [controller, on_node] =
            [ContainerService::ControllerService, ContainerService::NodeService].map(|service| {
                let info = container_of(plugin, service)?.clone();
                let id = container_id(&spec.container_prefix, plugin, &info);
                let directory = layout.root().join("containers").join(&id.value);
                let (sockets, shared) =
                    (spec.work_dir.join("csi/.endpoints"), vec![layout.mounts(), layout.stages()]);
                Some(PluginContainer { id, info, directory, sockets, shared })
            });
        let on_node = on_node.ok_or(StartError::NoNodeService)?;
        remove_others(node, spec, [&controller.as_ref().unwrap_or(&on_node).id, &on_node.id]).await;

        let terminations = node.metrics().counter(format!("{prefix}/csi_plugin/container_terminations")).ok();
        let (metrics, usual) = (Metrics::register(node, prefix), PluginOptions::default());
        let calls = PluginOptions {
            deadline: MOUNT_TIMEOUT,
            metrics,
            start_max: start_max.max(usual.start_max),
            ..usual
        };
        let connect = async |container: PluginContainer, endpoint: String, service| {
            let plugin = Plugin::connect(node, &endpoint, service, calls.clone()).await;
            if let Err(ConnectError::Silent { .. }) = plugin {
                // Otherwise the next attempt would reuse the hung container.
                let _ = spec.containers.destroy(&container.id).await;
            }
            plugin.map(|plugin| ConnectedService { container, endpoint, plugin })
        };
        let controller = match controller {
            Some(controller) => {
                let endpoint = controller.start(node, &*spec.containers).await?;
                Some(connect(controller, endpoint, Service::Controller).await?)
            }
            None => None,
        };
        let endpoint = match controller.as_ref().filter(|controller| controller.container.id == on_node.id) {
            Some(controller) => controller.endpoint.clone(),
            None => on_node.start(node, &*spec.containers).await?,
        };
        let on_node = connect(on_node, endpoint, Service::Node).await?;
        if controller.as_ref().is_some_and(|controller| !controller.plugin.has_controller_service()) {
            warn!(
                plugin = plugin.r#type,
                "CSI plugin does not report CONTROLLER_SERVICE; using only its node service"
            );
        }
        let controller = controller.filter(|controller| controller.plugin.has_controller_service());
        let (capabilities, features) = query(controller.as_ref(), &on_node).await?;
        Ok(Self { node, spec, controller, on_node, terminations, capabilities, features })
    }

    /// Returns the name of the storage system. Agents that use the same name may see the same volumes.
    pub(crate) fn backend(&self) -> &str {
        variable(&self.spec.plugin, BACKEND_VARIABLE).unwrap_or(&self.capabilities.name)
    }

    /// Starts a manager for the plugin's volumes. `is_in_use` implements [`Host::is_in_use`].
    pub(crate) async fn start_volumes(
        &self,
        features: Features,
        is_in_use: impl Fn(&str) -> Future<bool> + Send + Sync + 'static,
    ) -> Result<Volumes, StartError> {
        let secrets = variable(&self.spec.plugin, SECRETS_VARIABLE).map(PathBuf::from);
        let initial_secrets = match secrets.clone() {
            Some(file) => self.node.run_blocking(move || read_secrets(&file)).await??,
            None => Secrets::new(),
        };
        let host = PluginHost { node: self.node.clone(), secrets, is_in_use };
        let options = VolumesOptions {
            // Without a controller service, the capabilities rule out all controller calls.
            controller: self.controller.as_ref().unwrap_or(&self.on_node).plugin.clone(),
            node_service: self.on_node.plugin.clone(),
            capabilities: self.capabilities.clone(),
            layout: self.spec.layout.clone(),
            boot_id: boot_id(),
            secrets: initial_secrets,
        };
        Ok(Volumes::start_with(self.node, options, features, Arc::new(host)).await?)
    }

    /// Restarts containers that exit or hang. Completes if the plugin restarts with different capabilities.
    pub(crate) async fn supervise(&self) {
        let Some(controller) = &self.controller else { return self.supervise_container(&self.on_node).await };
        tokio::select! {
            () = self.supervise_container(controller) => {}
            () = self.supervise_container(&self.on_node), if controller.container.id != self.on_node.container.id => {}
        }
    }

    async fn supervise_container(&self, ConnectedService { container, endpoint, plugin }: &ConnectedService) {
        if external_endpoint(&container.info).is_some() {
            return std::future::pending().await;
        }
        let (containers, id) = (&*self.spec.containers, &container.id);
        let mut restart = Backoff::new(RESTART_WAIT, RESTART_WAIT_MAX);
        let mut probe_timeout =
            Backoff::new(self.spec.probe_timeout, MOUNT_TIMEOUT.max(self.spec.probe_timeout));
        let mut is_restarted = false;
        loop {
            let started = self.node.now();
            tokio::select! {
                _ = containers.ended(id) => {}
                true = self.has_changed(), if is_restarted => return,
                () = plugin.wait_until_hung(probe_timeout.current()) => {
                    warn!(container = %id, "CSI plugin is unresponsive; killing its container");
                    let _ = containers.destroy(id).await;
                    // Increase the timeout, so that a plugin that ignores probes while it is busy can
                    // eventually finish its work.
                    probe_timeout.advance();
                }
            }
            if let Some(terminations) = &self.terminations {
                terminations.inc();
            }
            if self.node.now() - started > RESTART_WAIT_MAX {
                restart.reset();
            }
            let wait = restart.advance();
            warn!(container = %id, ?wait, "CSI plugin container exited; restarting it");
            let _ = self.node.clock().sleep(wait).await;
            is_restarted = true;
            if let Err(error) = container.launch(containers, endpoint).await {
                warn!(container = %id, reason = chain(&error), "failed to launch CSI plugin container");
            }
        }
    }

    async fn has_changed(&self) -> bool {
        let now = query(self.controller.as_ref(), &self.on_node).await;
        now.is_ok_and(|(capabilities, features)| {
            capabilities != self.capabilities || features != self.features
        })
    }
}

async fn query(
    controller: Option<&ConnectedService>,
    on_node: &ConnectedService,
) -> Result<(Capabilities, Features), CallError> {
    let (controller, on_node) = (controller.map(|controller| &controller.plugin), &on_node.plugin);
    let capabilities = match controller {
        Some(controller) => Capabilities::of_controller(controller).await?,
        None => Capabilities::without_controller(on_node),
    };
    Ok((capabilities.and_node(on_node).await?, Features::query(controller, on_node).await?))
}

fn read_secrets(file: &Path) -> Result<Secrets, StartError> {
    let text = stout::fs::read_text(file, SECRETS_BYTES_MAX).map_err(StartError::ReadSecrets)?;
    serde_json::from_str(&text).map_err(|_| StartError::InvalidSecrets(file.to_owned()))
}

/// Removes the containers left by an earlier configuration of this provider. Containers of other providers
/// that use the same plugin are kept.
async fn remove_others(node: &Node, spec: &PluginSpec, wanted: [&ContainerId; 2]) {
    let directory = spec.layout.root().join("containers");
    let there = {
        let directory = directory.clone();
        node.run_blocking(move || recorded(&directory)).await.unwrap_or_default()
    };
    let prefix = &spec.container_prefix;
    for id in there.into_iter().filter(|id| id.value.starts_with(prefix) && !wanted.contains(&id)) {
        remove(node, &*spec.containers, &id, directory.join(&id.value)).await;
    }
}
