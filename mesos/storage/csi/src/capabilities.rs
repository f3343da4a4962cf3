//! Discovery of plugin capabilities.

use mesos_api::csi::v1::controller_service_capability::{self, rpc::Type as ControllerRpc};
use mesos_api::csi::v1::node_service_capability::{self, rpc::Type as NodeRpc};
use mesos_api::csi::v1::{
    ControllerGetCapabilitiesRequest, NodeGetCapabilitiesRequest, NodeGetInfoRequest, Topology,
};
use tracing::warn;

use crate::error::CallError;
use crate::plugin::Plugin;
use crate::wire::Version;

/// The capabilities of a plugin, and its ID for this node.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Capabilities {
    /// The name of the plugin.
    pub name: String,
    /// The vendor's version of the plugin.
    pub vendor_version: String,
    /// Whether the plugin can create and delete volumes.
    pub create_delete_volume: bool,
    /// Whether the controller must publish a volume to a node before it is used there.
    pub publish_unpublish_volume: bool,
    /// Whether the plugin can list its volumes.
    pub list_volumes: bool,
    /// Whether the plugin reports its available capacity.
    pub get_capacity: bool,
    /// Whether volumes must be staged before they are published.
    pub stage_unstage_volume: bool,
    /// The plugin's ID for this node, or an empty string if it is not needed.
    pub node_id: String,
    /// The topology of this node, if the plugin has volume accessibility constraints.
    pub topology: Option<Topology>,
}

impl Capabilities {
    /// Queries the capabilities of the controller service.
    ///
    /// # Errors
    ///
    /// Fails if the call to the plugin fails.
    pub async fn of_controller(controller: &Plugin) -> Result<Self, CallError> {
        let rpcs = controller_rpcs(controller).await?;
        let has = |wanted| rpcs.contains(&wanted);
        Ok(Self {
            create_delete_volume: has(ControllerRpc::CreateDeleteVolume),
            publish_unpublish_volume: has(ControllerRpc::PublishUnpublishVolume),
            list_volumes: has(ControllerRpc::ListVolumes),
            get_capacity: has(ControllerRpc::GetCapacity),
            ..Self::without_controller(controller)
        })
    }

    /// Returns the capabilities of a plugin that has no controller service, before those of its node service
    /// are [added](Self::and_node).
    #[must_use]
    pub fn without_controller(plugin: &Plugin) -> Self {
        let info = plugin.info();
        Self { name: info.name.clone(), vendor_version: info.vendor_version.clone(), ..Self::default() }
    }

    /// Adds the capabilities of the node service, which may run in a separate process of the same plugin.
    ///
    /// # Errors
    ///
    /// Fails if a call to the plugin fails.
    pub async fn and_node(mut self, node_service: &Plugin) -> Result<Self, CallError> {
        let info = node_service.info();
        if (&self.name, &self.vendor_version) != (&info.name, &info.vendor_version) {
            warn!(
                controller = %self.name, controller_version = %self.vendor_version,
                node = %info.name, node_version = %info.vendor_version,
                "CSI controller and node services report different plugin names or versions"
            );
        }
        self.stage_unstage_volume = node_rpcs(node_service).await?.contains(&NodeRpc::StageUnstageVolume);
        let constrained = node_service.has_accessibility_constraints();
        if self.publish_unpublish_volume || constrained {
            let node = node_service.call(NodeGetInfoRequest::default()).await?;
            self.node_id = node.node_id;
            self.topology = node.accessible_topology.filter(|_| constrained);
        }
        Ok(self)
    }
}

/// Returns the optional calls that a controller service supports.
pub(crate) async fn controller_rpcs(controller: &Plugin) -> Result<Vec<ControllerRpc>, CallError> {
    let response = controller.call(ControllerGetCapabilitiesRequest::default()).await?;
    let rpcs = response.capabilities.into_iter().filter_map(|capability| capability.r#type);
    Ok(rpcs.map(|controller_service_capability::Type::Rpc(rpc)| rpc.r#type()).collect())
}

/// Returns the optional calls that a node service supports.
pub(crate) async fn node_rpcs(node_service: &Plugin) -> Result<Vec<NodeRpc>, CallError> {
    // CSI 0.1 has this call but defines no node capabilities.
    if node_service.version() == Version::V0_1 {
        return Ok(Vec::new());
    }
    let response = node_service.call(NodeGetCapabilitiesRequest::default()).await?;
    let rpcs = response.capabilities.into_iter().filter_map(|capability| capability.r#type);
    Ok(rpcs.map(|node_service_capability::Type::Rpc(rpc)| rpc.r#type()).collect())
}
