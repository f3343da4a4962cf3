//! A mock plugin with scripted responses.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::Node;
use libprocess_grpc::{Code, Server, Status};
use mesos_api::csi::v1::*;
use mesos_csi::service::{Controller, ControllerServer, Identity, IdentityServer, NodeServer};
use mesos_csi::{Capabilities, Layout, Plugin, PluginOptions, Retry, Service, Volumes, VolumesOptions};
use tokio::runtime::Runtime;

/// A fault to inject into one call.
#[derive(Debug, Clone)]
pub(crate) enum Fault {
    /// Never respond.
    Hang,
    /// Respond with this status code.
    Code(Code),
    /// Respond with this volume ID.
    Id(&'static str),
    /// Respond with this size.
    Size(i64),
}

/// The recorded calls and the queued faults, shared by the test and the plugin.
#[derive(Debug, Clone, Default)]
pub(crate) struct Script(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    calls: Vec<String>,
    /// The queued faults, each with the name of its call.
    faults: VecDeque<(&'static str, Fault)>,
    volumes: Vec<Volume>,
    lacks_staging: bool,
}

impl Script {
    pub(crate) fn then(&self, call: &'static str, fault: Fault) -> &Self {
        self.0.lock().unwrap().faults.push_back((call, fault));
        self
    }

    /// Sets whether the plugin reports `STAGE_UNSTAGE_VOLUME`.
    pub(crate) fn set_staging(&self, has_staging: bool) {
        self.0.lock().unwrap().lacks_staging = !has_staging;
    }

    /// Returns and clears the recorded calls.
    pub(crate) fn calls(&self) -> Vec<String> {
        std::mem::take(&mut self.0.lock().unwrap().calls)
    }

    pub(crate) fn volumes(&self) -> Vec<String> {
        self.0.lock().unwrap().volumes.iter().map(|volume| volume.volume_id.clone()).collect()
    }

    fn next(&self, call: &'static str) -> Option<Fault> {
        let mut state = self.0.lock().unwrap();
        state.calls.push(call.to_owned());
        let index = state.faults.iter().position(|(of, _)| *of == call)?;
        state.faults.remove(index).map(|(_, fault)| fault)
    }

    /// Records the call and applies its next fault. Faults that only modify the response are returned to the
    /// caller.
    async fn intercept(&self, call: &'static str) -> Result<Option<Fault>, Status> {
        match self.next(call) {
            Some(Fault::Hang) => std::future::pending().await,
            Some(Fault::Code(code)) => Err(Status::new(code, "on purpose")),
            fault => Ok(fault),
        }
    }
}

#[mesos_csi::async_trait]
impl Identity for Script {
    async fn get_plugin_info(&self, _: GetPluginInfoRequest) -> Result<GetPluginInfoResponse, Status> {
        self.intercept("GetPluginInfo").await?;
        Ok(GetPluginInfoResponse { name: "script.example.com".into(), ..Default::default() })
    }

    async fn get_plugin_capabilities(
        &self,
        _: GetPluginCapabilitiesRequest,
    ) -> Result<GetPluginCapabilitiesResponse, Status> {
        self.intercept("GetPluginCapabilities").await?;
        Ok(GetPluginCapabilitiesResponse::default())
    }

    async fn probe(&self, _: ProbeRequest) -> Result<ProbeResponse, Status> {
        self.intercept("Probe").await?;
        Ok(ProbeResponse::default())
    }
}

#[mesos_csi::async_trait]
impl Controller for Script {
    async fn controller_get_capabilities(
        &self,
        _: ControllerGetCapabilitiesRequest,
    ) -> Result<ControllerGetCapabilitiesResponse, Status> {
        use controller_service_capability::{Rpc, Type, rpc};
        self.intercept("ControllerGetCapabilities").await?;
        let all = [
            rpc::Type::CreateDeleteVolume,
            rpc::Type::PublishUnpublishVolume,
            rpc::Type::ListVolumes,
            rpc::Type::GetCapacity,
        ];
        let capability = |kind: rpc::Type| ControllerServiceCapability {
            r#type: Some(Type::Rpc(Rpc { r#type: kind.into() })),
        };
        Ok(ControllerGetCapabilitiesResponse { capabilities: all.map(capability).to_vec() })
    }

    async fn create_volume(&self, request: CreateVolumeRequest) -> Result<CreateVolumeResponse, Status> {
        let fault = self.intercept("CreateVolume").await?;
        let mut volume = Volume {
            volume_id: format!("id of {}", request.name),
            capacity_bytes: request.capacity_range.unwrap_or_default().required_bytes,
            ..Default::default()
        };
        match fault {
            Some(Fault::Id(id)) => volume.volume_id = id.to_owned(),
            Some(Fault::Size(size)) => volume.capacity_bytes = size,
            _ => {}
        }
        let mut state = self.0.lock().unwrap();
        if !state.volumes.iter().any(|other| other.volume_id == volume.volume_id) {
            state.volumes.push(volume.clone());
        }
        Ok(CreateVolumeResponse { volume: Some(volume) })
    }

    async fn delete_volume(&self, request: DeleteVolumeRequest) -> Result<DeleteVolumeResponse, Status> {
        self.intercept("DeleteVolume").await?;
        self.0.lock().unwrap().volumes.retain(|volume| volume.volume_id != request.volume_id);
        Ok(DeleteVolumeResponse::default())
    }

    async fn list_volumes(&self, request: ListVolumesRequest) -> Result<ListVolumesResponse, Status> {
        let fault = self.intercept("ListVolumes").await?;
        let volumes = self.0.lock().unwrap().volumes.clone();
        let entry = |volume| list_volumes_response::Entry { volume: Some(volume), status: None };
        let next_token = match fault {
            // Return a page token that refers to the same page.
            Some(Fault::Id(token)) => token.to_owned(),
            _ => String::new(),
        };
        let volumes = if request.starting_token.is_empty() { volumes } else { Vec::new() };
        Ok(ListVolumesResponse { entries: volumes.into_iter().map(entry).collect(), next_token })
    }

    async fn get_capacity(&self, _: GetCapacityRequest) -> Result<GetCapacityResponse, Status> {
        let available_capacity = match self.intercept("GetCapacity").await? {
            Some(Fault::Size(size)) => size,
            _ => 100,
        };
        Ok(GetCapacityResponse { available_capacity, ..Default::default() })
    }

    async fn validate_volume_capabilities(
        &self,
        request: ValidateVolumeCapabilitiesRequest,
    ) -> Result<ValidateVolumeCapabilitiesResponse, Status> {
        self.intercept("ValidateVolumeCapabilities").await?;
        let confirmed = validate_volume_capabilities_response::Confirmed {
            volume_capabilities: request.volume_capabilities,
            ..Default::default()
        };
        Ok(ValidateVolumeCapabilitiesResponse { confirmed: Some(confirmed), ..Default::default() })
    }

    async fn controller_publish_volume(
        &self,
        _: ControllerPublishVolumeRequest,
    ) -> Result<ControllerPublishVolumeResponse, Status> {
        self.intercept("ControllerPublishVolume").await?;
        Ok(ControllerPublishVolumeResponse::default())
    }

    async fn controller_unpublish_volume(
        &self,
        _: ControllerUnpublishVolumeRequest,
    ) -> Result<ControllerUnpublishVolumeResponse, Status> {
        self.intercept("ControllerUnpublishVolume").await?;
        Ok(ControllerUnpublishVolumeResponse::default())
    }
}

#[mesos_csi::async_trait]
impl mesos_csi::service::Node for Script {
    async fn node_get_capabilities(
        &self,
        _: NodeGetCapabilitiesRequest,
    ) -> Result<NodeGetCapabilitiesResponse, Status> {
        use node_service_capability::{Rpc, Type, rpc};
        self.intercept("NodeGetCapabilities").await?;
        if self.0.lock().unwrap().lacks_staging {
            return Ok(NodeGetCapabilitiesResponse::default());
        }
        let stage = Rpc { r#type: rpc::Type::StageUnstageVolume.into() };
        let capabilities = vec![NodeServiceCapability { r#type: Some(Type::Rpc(stage)) }];
        Ok(NodeGetCapabilitiesResponse { capabilities })
    }

    async fn node_get_info(&self, _: NodeGetInfoRequest) -> Result<NodeGetInfoResponse, Status> {
        self.intercept("NodeGetInfo").await?;
        Ok(NodeGetInfoResponse { node_id: "here".into(), ..Default::default() })
    }

    async fn node_stage_volume(&self, _: NodeStageVolumeRequest) -> Result<NodeStageVolumeResponse, Status> {
        self.intercept("NodeStageVolume").await?;
        Ok(NodeStageVolumeResponse::default())
    }

    async fn node_unstage_volume(
        &self,
        _: NodeUnstageVolumeRequest,
    ) -> Result<NodeUnstageVolumeResponse, Status> {
        self.intercept("NodeUnstageVolume").await?;
        Ok(NodeUnstageVolumeResponse::default())
    }

    async fn node_publish_volume(
        &self,
        request: NodePublishVolumeRequest,
    ) -> Result<NodePublishVolumeResponse, Status> {
        self.intercept("NodePublishVolume").await?;
        std::fs::create_dir_all(request.target_path).unwrap();
        Ok(NodePublishVolumeResponse::default())
    }

    async fn node_unpublish_volume(
        &self,
        request: NodeUnpublishVolumeRequest,
    ) -> Result<NodeUnpublishVolumeResponse, Status> {
        self.intercept("NodeUnpublishVolume").await?;
        let _ = std::fs::remove_dir(request.target_path);
        Ok(NodeUnpublishVolumeResponse::default())
    }
}

pub(crate) struct World {
    pub(crate) node: Node,
    pub(crate) directory: tempfile::TempDir,
    pub(crate) script: Script,
    /// The plugin's runtime. Shutting it down closes the plugin's connections.
    runtime: Option<Runtime>,
}

impl World {
    pub(crate) async fn new() -> Self {
        let mut world = Self {
            node: Node::builder().start().await.unwrap(),
            directory: tempfile::tempdir().unwrap(),
            script: Script::default(),
            runtime: None,
        };
        world.serve().await;
        world
    }

    fn socket(&self) -> PathBuf {
        self.directory.path().join("csi.sock")
    }

    pub(crate) async fn serve(&mut self) {
        let runtime = Runtime::new().unwrap();
        // Remove the socket left by a crash, as third-party plugins do at startup.
        let _ = std::fs::remove_file(self.socket());
        let (script, socket) = (self.script.clone(), self.socket());
        let started = runtime.spawn(async move {
            let node = Node::builder().start().await.unwrap();
            let server = Server::builder()
                .add_service(IdentityServer::new(script.clone()))
                .add_service(ControllerServer::new(script.clone()))
                .add_service(NodeServer::new(script));
            server.bind_unix(socket, &node).await.unwrap();
        });
        started.await.unwrap();
        self.runtime = Some(runtime);
    }

    /// Simulates a plugin crash, which aborts the calls in flight.
    pub(crate) fn crash(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }

    pub(crate) async fn connect(&self, options: PluginOptions) -> Plugin {
        let endpoint = format!("unix://{}", self.socket().display());
        Plugin::connect(&self.node, &endpoint, Service::Controller, options).await.unwrap()
    }

    /// Starts a volume manager on the test directory, as an agent does at startup.
    pub(crate) async fn volumes(&self) -> Volumes {
        let plugin = self.connect(fast_retries()).await;
        volumes(&self.node, &plugin, self.layout(), "boot").await
    }

    pub(crate) fn layout(&self) -> Layout {
        Layout::new(self.directory.path().join("csi"))
    }

    pub(crate) async fn end(mut self) {
        self.crash();
        self.node.shutdown().await;
    }
}

pub(crate) async fn volumes(node: &Node, plugin: &Plugin, layout: Layout, boot_id: &str) -> Volumes {
    let capabilities = Capabilities::of_controller(plugin).await.unwrap().and_node(plugin).await.unwrap();
    let options = VolumesOptions {
        controller: plugin.clone(),
        node_service: plugin.clone(),
        capabilities,
        layout,
        boot_id: boot_id.to_owned(),
        secrets: Default::default(),
    };
    Volumes::start(node, options).await.unwrap()
}

/// Returns options with a minimal delay between attempts.
pub(crate) fn fast_retries() -> PluginOptions {
    let retry = Retry { wait: Duration::from_millis(1), wait_max: Duration::from_millis(1), tries: 3 };
    PluginOptions { retry, ..PluginOptions::default() }
}

pub(crate) fn mount() -> VolumeCapability {
    use volume_capability::access_mode::Mode;
    use volume_capability::{AccessMode, AccessType, MountVolume};
    VolumeCapability {
        access_mode: Some(AccessMode { mode: Mode::SingleNodeWriter.into() }),
        access_type: Some(AccessType::Mount(MountVolume::default())),
    }
}
