//! A plugin whose capabilities and responses are configured by each test row.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use libprocess_grpc::{Code, Status};
use mesos_api::csi::v1::*;
use mesos_csi::service::{Controller, Identity, Node};

/// A scripted response to one call.
#[derive(Debug, Clone, Copy)]
pub(super) enum Reply {
    /// Fails without any effect.
    Error(Code),
    /// Responds with this message, without any effect.
    Json(&'static str),
    /// Behaves normally.
    Normal,
}

#[derive(Clone)]
pub(super) struct Mock(Arc<State>);

struct State {
    capabilities: Vec<&'static str>,
    /// The directory that holds the data of every volume.
    data: PathBuf,
    replies: Mutex<Vec<(&'static str, Reply)>>,
    /// The name and the debug text of each request.
    requests: Mutex<Vec<(&'static str, String)>>,
}

impl Mock {
    pub(super) fn new(capabilities: &'static str, replies: &[(&'static str, Reply)], data: &Path) -> Self {
        Self(Arc::new(State {
            capabilities: capabilities.split_whitespace().collect(),
            data: data.to_owned(),
            replies: Mutex::new(replies.to_vec()),
            requests: Mutex::default(),
        }))
    }

    /// Returns and clears the recorded requests.
    pub(super) fn requests(&self) -> Vec<(&'static str, String)> {
        std::mem::take(&mut self.0.requests.lock().unwrap())
    }

    pub(super) fn unused_replies(&self) -> usize {
        self.0.replies.lock().unwrap().len()
    }

    /// Lists the capabilities with this prefix. `template` is one of them in JSON, with `$` for its name.
    fn listed(&self, prefix: &str, template: &str) -> Vec<String> {
        let names = self.0.capabilities.iter().filter_map(|name| name.strip_prefix(prefix));
        names.map(|name| template.replace('$', name)).collect()
    }

    fn next_reply(&self, call: &'static str, request: String) -> Reply {
        self.0.requests.lock().unwrap().push((call, request));
        let mut replies = self.0.replies.lock().unwrap();
        let index = replies.iter().position(|(name, _)| *name == call);
        index.map_or(Reply::Normal, |index| replies.remove(index).1)
    }

    fn publish(&self, target: &str) -> &'static str {
        assert!(Path::new(target).parent().unwrap().is_dir(), "the parent of the target path must exist");
        if !Path::new(target).is_symlink() {
            symlink(&self.0.data, target).expect("the target path must not exist");
        }
        "{}"
    }
}

fn capabilities(all: &[Vec<String>]) -> String {
    format!(r#"{{"capabilities": [{}]}}"#, all.concat().join(","))
}

/// Implements a service. Each call has a closure that returns its normal response in JSON.
macro_rules! service {
    ($service:ident { $($method:ident($request:ident) -> $response:ident = $normal:expr;)* }) => {
        #[mesos_csi::async_trait]
        impl $service for Mock {
            $(async fn $method(&self, request: $request) -> Result<$response, Status> {
                let name = stringify!($request).trim_end_matches("Request");
                let normal: fn(&Mock, $request) -> _ = $normal;
                let json = match self.next_reply(name, format!("{request:?}")) {
                    Reply::Error(code) => return Err(Status::new(code, "the plugin's message")),
                    Reply::Json(json) => json.to_owned(),
                    Reply::Normal => String::from(normal(self, request)),
                };
                Ok(mesos_api::json::from_str(&json).unwrap())
            })*
        }
    };
}

const RPC: &str = r#"{"rpc": {"type": "$"}}"#;

service!(Identity {
    get_plugin_info(GetPluginInfoRequest) -> GetPluginInfoResponse = |_, _| r#"{"name": "mock"}"#;
    probe(ProbeRequest) -> ProbeResponse = |_, _| "{}";
    get_plugin_capabilities(GetPluginCapabilitiesRequest) -> GetPluginCapabilitiesResponse = |mock, _| {
        let expansion = mock.listed("expansion:", r#"{"volume_expansion": {"type": "$"}}"#);
        capabilities(&[mock.listed("plugin:", r#"{"service": {"type": "$"}}"#), expansion])
    };
});

service!(Controller {
    controller_get_capabilities(ControllerGetCapabilitiesRequest) -> ControllerGetCapabilitiesResponse =
        |mock, _| capabilities(&[mock.listed("controller:", RPC)]);
    create_volume(CreateVolumeRequest) -> CreateVolumeResponse = |_, request| {
        format!(r#"{{"volume": {{"volume_id": "{}", "volume_context": {{"pool": "p"}}}}}}"#, request.name)
    };
    delete_volume(DeleteVolumeRequest) -> DeleteVolumeResponse = |_, _| "{}";
    controller_publish_volume(ControllerPublishVolumeRequest) -> ControllerPublishVolumeResponse =
        |_, _| r#"{"publish_context": {"lun": "7"}}"#;
    controller_unpublish_volume(ControllerUnpublishVolumeRequest) -> ControllerUnpublishVolumeResponse = |_, _| "{}";
    validate_volume_capabilities(ValidateVolumeCapabilitiesRequest) -> ValidateVolumeCapabilitiesResponse =
        |_, request| {
            let capability = mesos_api::json::to_string(&request.volume_capabilities[0]);
            format!(r#"{{"confirmed": {{"volume_capabilities": [{capability}]}}}}"#)
        };
    list_volumes(ListVolumesRequest) -> ListVolumesResponse = |_, _| "{}";
    get_capacity(GetCapacityRequest) -> GetCapacityResponse = |_, _| r#"{"available_capacity": 100}"#;
    create_snapshot(CreateSnapshotRequest) -> CreateSnapshotResponse =
        |_, _| r#"{"snapshot": {"snapshot_id": "s", "source_volume_id": "a", "ready_to_use": true}}"#;
    delete_snapshot(DeleteSnapshotRequest) -> DeleteSnapshotResponse = |_, _| "{}";
    controller_expand_volume(ControllerExpandVolumeRequest) -> ControllerExpandVolumeResponse = |_, _| "{}";
});

service!(Node {
    node_get_capabilities(NodeGetCapabilitiesRequest) -> NodeGetCapabilitiesResponse =
        |mock, _| capabilities(&[mock.listed("node:", RPC)]);
    node_get_info(NodeGetInfoRequest) -> NodeGetInfoResponse =
        |_, _| r#"{"node_id": "here", "accessible_topology": {"segments": {"zone": "z1"}}}"#;
    node_stage_volume(NodeStageVolumeRequest) -> NodeStageVolumeResponse = |_, request| {
        assert!(Path::new(&request.staging_target_path).is_dir(), "the staging path must exist");
        "{}"
    };
    node_unstage_volume(NodeUnstageVolumeRequest) -> NodeUnstageVolumeResponse = |_, _| "{}";
    node_publish_volume(NodePublishVolumeRequest) -> NodePublishVolumeResponse =
        |mock, request| mock.publish(&request.target_path);
    node_unpublish_volume(NodeUnpublishVolumeRequest) -> NodeUnpublishVolumeResponse = |_, request| {
        let _ = fs::remove_file(request.target_path);
        "{}"
    };
    node_expand_volume(NodeExpandVolumeRequest) -> NodeExpandVolumeResponse = |_, _| "{}";
});
