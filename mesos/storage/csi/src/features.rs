//! Discovery of the plugin features that go beyond the basic volume lifecycle.

use mesos_api::csi::v1::NodeGetInfoRequest;
use mesos_api::csi::v1::controller_service_capability::rpc::Type as ControllerRpc;
use mesos_api::csi::v1::node_service_capability::rpc::Type as NodeRpc;

use crate::capabilities::{controller_rpcs, node_rpcs};
use crate::error::CallError;
use crate::plugin::Plugin;
use crate::retry::Retry;

/// The features of a plugin in addition to its [`Capabilities`](crate::Capabilities). The default is none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Features {
    /// Whether the controller can publish a volume read-only.
    pub publish_readonly: bool,
    /// Whether the plugin can create and delete snapshots.
    pub snapshots: bool,
    /// Whether the controller expands volumes.
    pub controller_expand: bool,
    /// Whether the node service expands volumes or their file systems.
    pub node_expand: bool,
    /// Whether a volume can be expanded while it is published.
    pub online_expand: bool,
    /// The maximum number of volumes that can be attached to this node.
    pub max_volumes: Option<usize>,
    /// Whether the plugin expects each target directory to exist, contrary to CSI 1.0. No call reports this.
    pub target_path_exists: bool,
}

impl Features {
    /// Queries the features of a plugin, which may lack a controller service.
    ///
    /// # Errors
    ///
    /// Fails if a call to the plugin fails.
    pub async fn query(controller: Option<&Plugin>, node_service: &Plugin) -> Result<Self, CallError> {
        let rpcs = match controller {
            Some(controller) => controller_rpcs(controller).await?,
            None => Vec::new(),
        };
        // Only a plugin that publishes volumes to nodes has to implement this call.
        let node = match rpcs.contains(&ControllerRpc::PublishUnpublishVolume) {
            true => node_service.call(NodeGetInfoRequest::default()).await?,
            false => {
                node_service.call_with(NodeGetInfoRequest::default(), Retry::NEVER).await.unwrap_or_default()
            }
        };
        Ok(Self {
            publish_readonly: rpcs.contains(&ControllerRpc::PublishReadonly),
            snapshots: rpcs.contains(&ControllerRpc::CreateDeleteSnapshot),
            controller_expand: rpcs.contains(&ControllerRpc::ExpandVolume),
            node_expand: node_rpcs(node_service).await?.contains(&NodeRpc::ExpandVolume),
            online_expand: controller.unwrap_or(node_service).expands_online(),
            max_volumes: usize::try_from(node.max_volumes_per_node).ok().filter(|max| *max > 0),
            target_path_exists: false,
        })
    }
}
