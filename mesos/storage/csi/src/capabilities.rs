//! What a plugin can do.

use mesos_api::csi::v1::controller_service_capability::{self, rpc::Type as ControllerRpc};
use mesos_api::csi::v1::node_service_capability::{self, rpc::Type as NodeRpc};
use mesos_api::csi::v1::{
    ControllerGetCapabilitiesRequest, NodeGetCapabilitiesRequest, NodeGetInfoRequest, Topology,
};
use tracing::warn;

use crate::error::CallError;
use crate::plugin::Plugin;
use crate::wire::Version;

/// What a plugin can do, and what it calls this machine.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Capabilities {
    /// The name of the plugin.
    pub name: String,
    /// The version that its vendor gives it.
    pub vendor_version: String,
    /// It makes and deletes volumes.
    pub create_delete_volume: bool,
    /// Its controller must be asked before a volume is used on a node.
    pub publish_unpublish_volume: bool,
    /// It lists its volumes.
    pub list_volumes: bool,
    /// It says how much room there is.
    pub get_capacity: bool,
    /// Volumes are staged before they are published.
    pub stage_unstage_volume: bool,
    /// What it calls this machine; empty if nobody needs to know.
    pub node_id: String,
    /// Where this machine is, if volumes can be reached from some machines only.
    pub topology: Option<Topology>,
}

impl Capabilities {
    /// Asks the controller.
    ///
    /// # Errors
    ///
    /// When it fails.
    pub async fn of_controller(controller: &Plugin) -> Result<Self, CallError> {
        let answer = controller.call(ControllerGetCapabilitiesRequest::default()).await?;
        let has = |wanted: ControllerRpc| {
            answer.capabilities.iter().any(|capability| match &capability.r#type {
                Some(controller_service_capability::Type::Rpc(rpc)) => rpc.r#type() == wanted,
                None => false,
            })
        };
        let info = controller.info();
        Ok(Self {
            name: info.name.clone(),
            vendor_version: info.vendor_version.clone(),
            create_delete_volume: has(ControllerRpc::CreateDeleteVolume),
            publish_unpublish_volume: has(ControllerRpc::PublishUnpublishVolume),
            list_volumes: has(ControllerRpc::ListVolumes),
            get_capacity: has(ControllerRpc::GetCapacity),
            ..Self::default()
        })
    }

    /// Asks the service on this machine, too. It may be another process of the same plugin.
    ///
    /// # Errors
    ///
    /// When it fails.
    pub async fn and_node(mut self, node_service: &Plugin) -> Result<Self, CallError> {
        let info = node_service.info();
        if (&self.name, &self.vendor_version) != (&info.name, &info.vendor_version) {
            warn!(
                controller = %self.name, controller_version = %self.vendor_version,
                node = %info.name, node_version = %info.vendor_version,
                "the two services of a CSI plugin are not the same plugin"
            );
        }
        // Version 0.1 has the call, but no capability that it could tell.
        if node_service.version() != Version::V0_1 {
            let answer = node_service.call(NodeGetCapabilitiesRequest::default()).await?;
            self.stage_unstage_volume =
                answer.capabilities.iter().any(|capability| match &capability.r#type {
                    Some(node_service_capability::Type::Rpc(rpc)) => {
                        rpc.r#type() == NodeRpc::StageUnstageVolume
                    }
                    None => false,
                });
        }
        let constrained = node_service.has_accessibility_constraints();
        if self.publish_unpublish_volume || constrained {
            let node = node_service.call(NodeGetInfoRequest::default()).await?;
            self.node_id = node.node_id;
            self.topology = node.accessible_topology.filter(|_| constrained);
        }
        Ok(self)
    }
}
