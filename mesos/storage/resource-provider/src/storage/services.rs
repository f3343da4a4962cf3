//! Startup and supervision of a plugin's controller and node services.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::Node;
use libprocess::metrics::Counter;
use mesos_api::v1::csi_plugin_container_info::Service as ContainerService;
use mesos_api::v1::{ContainerId, CsiPluginContainerInfo, CsiPluginInfo};
use mesos_csi::{
    Capabilities, ConnectError, Layout, MOUNT_TIMEOUT, Metrics, Plugin, PluginOptions, Service,
    VolumesOptions, boot_id,
};
use stout::Backoff;
use tracing::warn;

use super::{StorageOptions, container_id, container_id_prefix, container_of};
use crate::containers::{PluginContainer, recorded};

/// The initial delay before restarting a container that has exited. It doubles with each consecutive restart.
const RESTART_WAIT: Duration = Duration::from_secs(1);
const RESTART_WAIT_MAX: Duration = Duration::from_mins(1);

/// The variable with the path of a file that contains the CSI `secrets`. It does not hold the secrets
/// themselves, because anyone may view a provider's configuration.
const SECRETS_VARIABLE: &str = "MESOS_CSI_SECRETS";
const SECRETS_BYTES_MAX: u64 = 64 << 10;

/// The running services of a plugin.
pub(super) struct Services<'a> {
    node: &'a Node,
    options: &'a StorageOptions,
    controller: ConnectedService,
    on_node: ConnectedService,
    terminations: Option<Counter>,
    /// The options for the plugin's volume manager.
    pub(super) volumes: VolumesOptions,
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
    pub(super) async fn start(
        node: &'a Node,
        options: &'a StorageOptions,
        plugin: &CsiPluginInfo,
        start_max: Duration,
    ) -> Result<Self, String> {
        let csi = options.work_dir.join("csi");
        let root = csi.join(&plugin.r#type).join(&plugin.name);
        let layout = Layout::new(&root);
        let [controller, on_node] =
            [ContainerService::ControllerService, ContainerService::NodeService].map(|service| {
                let info = container_of(plugin, service).cloned().unwrap_or_default();
                let id = container_id(&options.info, plugin, &info);
                let directory = root.join("containers").join(&id.value);
                let shared = vec![layout.mounts(), layout.stages()];
                PluginContainer { id, info, directory, sockets: csi.join(".endpoints"), shared }
            });
        remove_others(node, options, &root, [&controller.id, &on_node.id]).await;
        let secrets = secrets(node, controller.variable(SECRETS_VARIABLE)).await?;

        let prefix = format!("resource_providers/{}.{}", options.info.r#type, options.info.name);
        let terminations = node.metrics().counter(format!("{prefix}/csi_plugin/container_terminations")).ok();
        let (metrics, usual) = (Metrics::register(node, &prefix), PluginOptions::default());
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
                let _ = options.containers.destroy(&container.id).await;
            }
            plugin.map(|plugin| ConnectedService { container, endpoint, plugin }).map_err(
                |error| match &error {
                    ConnectError::Probe { source, .. } => format!("{error}: {source}"),
                    _ => error.to_string(),
                },
            )
        };
        let endpoint = controller.start(node, &*options.containers).await?;
        let controller = connect(controller, endpoint, Service::Controller).await?;
        let endpoint = match controller.container.id == on_node.id {
            true => controller.endpoint.clone(),
            false => on_node.start(node, &*options.containers).await?,
        };
        let on_node = connect(on_node, endpoint, Service::Node).await?;
        let volumes = VolumesOptions {
            controller: controller.plugin.clone(),
            node_service: on_node.plugin.clone(),
            capabilities: capabilities(&controller, &on_node).await?,
            layout,
            boot_id: boot_id(),
            secrets,
        };
        Ok(Self { node, options, controller, on_node, terminations, volumes })
    }

    /// Restarts containers that exit or hang. Completes if the plugin restarts with different capabilities.
    pub(super) async fn supervise(&self) {
        let is_apart = self.controller.container.id != self.on_node.container.id;
        tokio::select! {
            () = self.supervise_container(&self.controller) => {}
            () = self.supervise_container(&self.on_node), if is_apart => {}
        }
    }

    async fn supervise_container(&self, ConnectedService { container, endpoint, plugin }: &ConnectedService) {
        if container.external_endpoint().is_some() {
            return std::future::pending().await;
        }
        let (containers, id) = (&*self.options.containers, &container.id);
        let mut restart = Backoff::new(RESTART_WAIT, RESTART_WAIT_MAX);
        let mut probe_timeout = Backoff::new(self.options.patience, MOUNT_TIMEOUT.max(self.options.patience));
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
            if let Err(reason) = container.launch(containers, endpoint).await {
                warn!(container = %id, reason, "failed to launch CSI plugin container");
            }
        }
    }

    async fn has_changed(&self) -> bool {
        capabilities(&self.controller, &self.on_node).await.is_ok_and(|now| now != self.volumes.capabilities)
    }
}

async fn capabilities(
    controller: &ConnectedService,
    on_node: &ConnectedService,
) -> Result<Capabilities, String> {
    let asked =
        async { Capabilities::of_controller(&controller.plugin).await?.and_node(&on_node.plugin).await };
    asked.await.map_err(|error| error.to_string())
}

async fn secrets(node: &Node, file: Option<&str>) -> Result<BTreeMap<String, String>, String> {
    let Some(file) = file else { return Ok(BTreeMap::new()) };
    let path = PathBuf::from(file);
    let text = node.run_blocking(move || stout::fs::read_text(path, SECRETS_BYTES_MAX)).await;
    let text = text.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
    // Discard the parser's error, which may quote a secret.
    serde_json::from_str(&text)
        .map_err(|_| format!("invalid {SECRETS_VARIABLE} file '{file}': expected a JSON object of strings"))
}

/// Removes the containers left by an earlier configuration of this provider. Containers of other providers
/// that use the same plugin are kept.
async fn remove_others(node: &Node, options: &StorageOptions, root: &Path, wanted: [&ContainerId; 2]) {
    let directory = root.join("containers");
    let there = {
        let directory = directory.clone();
        node.run_blocking(move || recorded(&directory)).await.unwrap_or_default()
    };
    let prefix = container_id_prefix(&options.info);
    for id in there.into_iter().filter(|id| id.value.starts_with(&prefix) && !wanted.contains(&id)) {
        let directory = directory.join(&id.value);
        let info = CsiPluginContainerInfo::default();
        let container = PluginContainer { id, info, directory, sockets: PathBuf::new(), shared: Vec::new() };
        container.remove(node, &*options.containers).await;
    }
}
