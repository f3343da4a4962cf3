//! Connects the `volume/csi` isolator to the plugins of `--csi_plugin_config_dir`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Context, Future, Node, Promise};
use mesos_api::v1::volume::source::CsiVolume;
use mesos_containerizer_api::{CsiVolumes, CsiVolumesHandle};
use mesos_resource_provider::{ExternalOptions, ExternalVolumes, StorageHost};

use crate::claims::Host;
use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;
use crate::process::AgentProcess;

/// Loads the plugin configurations. The plugins start with the agent's actor.
pub(crate) async fn load(
    node: &Node,
    flags: &AgentFlags,
    work_dir: &Path,
) -> Result<Option<ExternalVolumes>, StartError> {
    let Some(directory) = &flags.csi_plugin_config_dir else { return Ok(None) };
    let invalid = invalid("csi_plugin_config_dir");
    if !flags.isolation.split(',').any(|name| name.trim() == "volume/csi") {
        tracing::warn!(
            "tasks cannot use the plugins in --csi_plugin_config_dir: add volume/csi to --isolation"
        );
    }
    ExternalVolumes::load(node, directory, work_dir).await.map(Some).map_err(invalid)
}

/// Returns the isolator's view of the external volumes.
pub(crate) fn for_isolator(node: &Node, volumes: &ExternalVolumes) -> CsiVolumesHandle {
    CsiVolumesHandle(Arc::new(Isolated { node: node.clone(), volumes: volumes.clone() }))
}

struct Isolated {
    node: Node,
    volumes: ExternalVolumes,
}

impl Isolated {
    /// Runs work to completion even if its caller gives up, so that no call to a plugin is left in flight.
    fn detach<T: Send + 'static>(
        &self,
        work: impl std::future::Future<Output = T> + Send + 'static,
    ) -> Future<T> {
        let (promise, output) = Promise::pair();
        self.node.run(async move { promise.set(work.await) });
        output
    }
}

impl CsiVolumes for Isolated {
    fn publish(
        &self,
        container: &str,
        volume: &CsiVolume,
        read_only: bool,
    ) -> Future<Result<PathBuf, String>> {
        self.detach(self.volumes.publish(container, volume, read_only))
    }

    fn release(&self, container: &str, plugin: &str, volume_id: &str) -> Future<Result<(), String>> {
        let (volumes, [container, plugin, id]) =
            (self.volumes.clone(), [container, plugin, volume_id].map(str::to_owned));
        self.detach(async move { volumes.release(&container, &plugin, &id).await })
    }
}

impl AgentProcess {
    pub(crate) fn start_external_volumes(&self, cx: &Context<Self>) {
        if let Some(volumes) = &self.setup.external_volumes {
            let host: Arc<dyn StorageHost> = Arc::new(Host(cx.pid()));
            volumes.start(ExternalOptions::new(
                self.plugin_containers(),
                (!self.setup.flags.standalone).then_some(host),
            ));
        }
    }
}
