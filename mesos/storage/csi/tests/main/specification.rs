//! The orchestrator's obligations in the CSI specification, one row each. The agent never makes the calls for
//! volume groups, snapshot metadata, statistics, `ListSnapshots`, `ControllerGetVolume` or
//! `ControllerModifyVolume`, so their rules do not apply.

use libprocess_grpc::Code::{FailedPrecondition, Unimplemented};

use plugin::Reply::{Error, Json, Normal};
use runner::{Row, check};

/// Lists a controller service that creates volumes, followed by more capabilities.
macro_rules! controller {
    ($($more:literal)*) => {
        concat!("plugin:CONTROLLER_SERVICE controller:CREATE_DELETE_VOLUME" $(, " ", $more)*)
    };
}

mod controller;
mod node;
mod plugin;
mod runner;

/// A plugin that requires every publishing step.
const ATTACHING: &str = controller!("controller:PUBLISH_UNPUBLISH_VOLUME" "node:STAGE_UNSTAGE_VOLUME");

/// A plugin whose volumes are accessible from only some zones. The node is in `z1`.
const ZONED: &str =
    controller!("plugin:VOLUME_ACCESSIBILITY_CONSTRAINTS" "controller:LIST_VOLUMES controller:GET_CAPACITY");

const ROW: Row = Row {
    rule: "",
    plugin: controller!("controller:LIST_VOLUMES controller:GET_CAPACITY"),
    replies: &[],
    given: "",
    when: "",
    calls: "",
    result: "ok ",
    fields: &[],
};

#[tokio::test]
async fn identity_and_capabilities() {
    check(&[
Row { rule: "a plugin without CONTROLLER_SERVICE receives no controller call", plugin: "", when: "start", calls: "Probe GetPluginCapabilities GetPluginInfo Probe NodeGetCapabilities NodeGetInfo NodeGetCapabilities", ..ROW },
Row { rule: "a node-only plugin publishes existing volumes", plugin: "", when: "register publish forget", calls: "NodePublish NodeUnpublish", ..ROW },
Row { rule: "NodeGetInfo is optional without PUBLISH_UNPUBLISH_VOLUME", replies: &[("NodeGetInfo", Error(Unimplemented))], when: "create publish", calls: "Create NodePublish", ..ROW },
Row { rule: "no call is made until the plugin is ready", plugin: "", replies: &[("Probe", Normal), ("Probe", Json(r#"{"ready": {"value": false}}"#))], when: "start", calls: "Probe GetPluginCapabilities GetPluginInfo Probe Probe NodeGetCapabilities NodeGetInfo NodeGetCapabilities", ..ROW },
Row { rule: "a failed probe means that the plugin is unhealthy", replies: &[("Probe", Normal), ("Probe", Error(FailedPrecondition))], when: "start", calls: "Probe GetPluginCapabilities GetPluginInfo Probe", result: "error: ", ..ROW },
Row { rule: "a call that the plugin does not advertise is not made", plugin: "plugin:CONTROLLER_SERVICE", when: "list capacity expand snapshot create", calls: "", result: "lacks the CREATE_DELETE_VOLUME capability", ..ROW },
Row { rule: "unknown capabilities are ignored", replies: &[("ControllerGetCapabilities", Json(r#"{"capabilities": [{}, {"rpc": {}}, {"rpc": {"type": "LIST_VOLUMES"}}]}"#))], when: "list", calls: "ListVolumes", ..ROW }
]).await;
}
