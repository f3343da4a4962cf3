//! A test fixture with a plugin in a temporary directory, and valid requests for tests to modify.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use libprocess::Node;
use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessMode, AccessType, BlockVolume, MountVolume};
use mesos_api::csi::v1::*;
use mesos_csi::{Call, Plugin, PluginOptions, Retry, Service};
use mesos_csi_plugin::{LocalPlugin, Options, PublishBy};

pub(crate) const NODE: &str = "node-1";
pub(crate) const MB: i64 = 1 << 20;

pub(crate) struct World {
    pub(crate) node: Node,
    pub(crate) directory: tempfile::TempDir,
    plugin: Option<LocalPlugin>,
    client: Plugin,
}

impl World {
    /// Starts an unprivileged plugin, which publishes directory volumes by symbolic link.
    pub(crate) async fn new() -> Self {
        Self::with(|options| options.publish_by = PublishBy::Link).await
    }

    pub(crate) async fn with(change: impl Fn(&mut Options)) -> Self {
        let (node, directory) = (Node::builder().start().await.unwrap(), tempfile::tempdir().unwrap());
        let (plugin, client) = start(&node, directory.path(), change).await;
        Self { node, directory, plugin: Some(plugin), client }
    }

    /// Restarts the plugin with its existing data.
    pub(crate) async fn restart(&mut self, change: impl Fn(&mut Options)) {
        if let Some(plugin) = self.plugin.take() {
            plugin.stop().await;
        }
        let (plugin, client) = start(&self.node, self.directory.path(), change).await;
        (self.plugin, self.client) = (Some(plugin), client);
    }

    pub(crate) async fn end(mut self) {
        if let Some(plugin) = self.plugin.take() {
            plugin.stop().await;
        }
        self.node.shutdown().await;
    }

    pub(crate) async fn damaged(&self) -> Vec<mesos_csi_plugin::Damage> {
        self.plugin.as_ref().unwrap().damaged().await
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) fn text(&self, name: &str) -> String {
        self.path(name).to_str().unwrap().to_owned()
    }

    pub(crate) async fn call<C: Call>(&self, call: C) -> Result<C::Response, mesos_csi::CallError> {
        self.client.call_with(call, Retry::NEVER).await
    }

    /// Makes a call that must succeed.
    #[track_caller]
    pub(crate) fn ok<C: Call>(&self, call: C) -> impl Future<Output = C::Response> + use<C> {
        let (client, caller) = (self.client.clone(), std::panic::Location::caller());
        async move {
            let response = client.call_with(call, Retry::NEVER).await;
            response.unwrap_or_else(|error| panic!("{caller}: {error}"))
        }
    }

    /// Makes a call that must fail, and returns its status code.
    #[track_caller]
    pub(crate) fn code<C: Call>(&self, call: C) -> impl Future<Output = Code> + use<C> {
        let (client, caller) = (self.client.clone(), std::panic::Location::caller());
        async move {
            let response = client.call_with(call, Retry::NEVER).await;
            let Err(error) = response else { panic!("{caller}: {} succeeded", C::NAME) };
            error.code().unwrap_or_else(|| panic!("{caller}: {error}"))
        }
    }

    pub(crate) async fn create(&self, name: &str) -> Volume {
        self.ok(create(name)).await.volume.unwrap()
    }

    /// Attaches, stages and publishes a volume at `target`.
    pub(crate) async fn publish(&self, volume_id: &str) -> NodePublishVolumeRequest {
        self.ok(attach(volume_id)).await;
        self.ok(self.stage(volume_id)).await;
        let request = self.publishing(volume_id);
        self.ok(request.clone()).await;
        request
    }

    pub(crate) fn stage(&self, volume_id: &str) -> NodeStageVolumeRequest {
        std::fs::create_dir_all(self.path("staging")).unwrap();
        NodeStageVolumeRequest {
            volume_id: volume_id.into(),
            staging_target_path: self.text("staging"),
            volume_capability: Some(mount()),
            ..Default::default()
        }
    }

    pub(crate) fn unstage(&self, volume_id: &str) -> NodeUnstageVolumeRequest {
        NodeUnstageVolumeRequest { volume_id: volume_id.into(), staging_target_path: self.text("staging") }
    }

    pub(crate) fn publishing(&self, volume_id: &str) -> NodePublishVolumeRequest {
        NodePublishVolumeRequest {
            volume_id: volume_id.into(),
            staging_target_path: self.text("staging"),
            target_path: self.text("target"),
            volume_capability: Some(mount()),
            ..Default::default()
        }
    }

    pub(crate) fn unpublish(&self, volume_id: &str) -> NodeUnpublishVolumeRequest {
        NodeUnpublishVolumeRequest { volume_id: volume_id.into(), target_path: self.text("target") }
    }
}

async fn start(node: &Node, root: &Path, change: impl Fn(&mut Options)) -> (LocalPlugin, Plugin) {
    let mut options = Options::new(root.join("volumes"), NODE);
    change(&mut options);
    let socket = root.join("csi.sock");
    std::fs::create_dir_all(&options.root).unwrap();
    let plugin = LocalPlugin::start(node, options, &socket).await.unwrap();
    let endpoint = format!("unix://{}", socket.display());
    let client =
        Plugin::connect(node, &endpoint, Service::Controller, PluginOptions::default()).await.unwrap();
    (plugin, client)
}

pub(crate) fn capability(mode: Mode, access: AccessType) -> VolumeCapability {
    VolumeCapability { access_mode: Some(AccessMode { mode: mode.into() }), access_type: Some(access) }
}

/// Returns a single-writer mount capability.
pub(crate) fn mount() -> VolumeCapability {
    capability(Mode::SingleNodeWriter, AccessType::Mount(MountVolume::default()))
}

/// Returns a single-writer block capability.
pub(crate) fn block() -> VolumeCapability {
    capability(Mode::SingleNodeWriter, AccessType::Block(BlockVolume {}))
}

pub(crate) fn range(required_bytes: i64, limit_bytes: i64) -> Option<CapacityRange> {
    Some(CapacityRange { required_bytes, limit_bytes })
}

/// Returns a request for a 10 MB mount volume.
pub(crate) fn create(name: &str) -> CreateVolumeRequest {
    CreateVolumeRequest {
        name: name.into(),
        capacity_range: range(10 * MB, 0),
        volume_capabilities: vec![mount()],
        ..Default::default()
    }
}

pub(crate) fn delete(volume_id: &str) -> DeleteVolumeRequest {
    DeleteVolumeRequest { volume_id: volume_id.into(), ..Default::default() }
}

pub(crate) fn attach(volume_id: &str) -> ControllerPublishVolumeRequest {
    ControllerPublishVolumeRequest {
        volume_id: volume_id.into(),
        node_id: NODE.into(),
        volume_capability: Some(mount()),
        ..Default::default()
    }
}

pub(crate) fn detach(volume_id: &str) -> ControllerUnpublishVolumeRequest {
    ControllerUnpublishVolumeRequest {
        volume_id: volume_id.into(),
        node_id: NODE.into(),
        ..Default::default()
    }
}

pub(crate) fn parameters(key: &str, value: &str) -> BTreeMap<String, String> {
    [(key.to_owned(), value.to_owned())].into()
}
