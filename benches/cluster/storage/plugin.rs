//! An in-memory CSI plugin with negligible latency.

use std::ops::Range;
use std::sync::{Arc, Mutex};

use libprocess::Node;
use libprocess_grpc::{Server, Status};
use mesos_api::csi::v1::controller_service_capability::{Rpc, Type, rpc};
use mesos_api::csi::v1::*;
use mesos_csi::service::{self, Controller, ControllerServer, Identity, IdentityServer, NodeServer};
use tempfile::TempDir;

/// A running plugin server.
pub(crate) struct PluginServer {
    pub(crate) node: Node,
    pub(crate) endpoint: String,
    volumes: Volumes,
    _directory: TempDir,
}

impl PluginServer {
    pub(crate) async fn start() -> crate::Result<Self> {
        let (node, directory, volumes) =
            (Node::builder().start().await?, tempfile::tempdir()?, Volumes::default());
        let socket = directory.path().join("csi.sock");
        Server::builder()
            .add_service(IdentityServer::new(volumes.clone()))
            .add_service(ControllerServer::new(volumes.clone()))
            .add_service(NodeServer::new(volumes.clone()))
            .bind_unix(&socket, &node)
            .await?;
        Ok(Self { node, endpoint: format!("unix://{}", socket.display()), volumes, _directory: directory })
    }

    /// Sets the range of volume numbers that the plugin lists.
    pub(crate) fn list(&self, numbers: Range<usize>) {
        *self.volumes.0.lock().expect("the lock is poisoned") = numbers;
    }
}

/// Returns a volume ID with the length of a UUID.
pub(crate) fn volume_id(number: usize) -> String {
    format!("{number:036}")
}

#[derive(Clone, Default)]
struct Volumes(Arc<Mutex<Range<usize>>>);

#[mesos_csi::async_trait]
impl Identity for Volumes {
    async fn get_plugin_info(&self, _: GetPluginInfoRequest) -> Result<GetPluginInfoResponse, Status> {
        Ok(GetPluginInfoResponse { name: "bench".into(), ..Default::default() })
    }

    async fn get_plugin_capabilities(
        &self,
        _: GetPluginCapabilitiesRequest,
    ) -> Result<GetPluginCapabilitiesResponse, Status> {
        use plugin_capability::{Service, Type, service};
        let controller = Service { r#type: service::Type::ControllerService.into() };
        let capabilities = vec![PluginCapability { r#type: Some(Type::Service(controller)) }];
        Ok(GetPluginCapabilitiesResponse { capabilities })
    }

    async fn probe(&self, _: ProbeRequest) -> Result<ProbeResponse, Status> {
        Ok(Default::default())
    }
}

#[mesos_csi::async_trait]
impl Controller for Volumes {
    async fn controller_get_capabilities(
        &self,
        _: ControllerGetCapabilitiesRequest,
    ) -> Result<ControllerGetCapabilitiesResponse, Status> {
        let all = [rpc::Type::CreateDeleteVolume, rpc::Type::ListVolumes, rpc::Type::GetCapacity];
        let all =
            all.map(|it| ControllerServiceCapability { r#type: Some(Type::Rpc(Rpc { r#type: it.into() })) });
        Ok(ControllerGetCapabilitiesResponse { capabilities: all.into() })
    }

    async fn get_capacity(&self, _: GetCapacityRequest) -> Result<GetCapacityResponse, Status> {
        Ok(GetCapacityResponse { available_capacity: 1 << 40, ..Default::default() })
    }

    async fn create_volume(&self, request: CreateVolumeRequest) -> Result<CreateVolumeResponse, Status> {
        Ok(CreateVolumeResponse { volume: Some(Volume { volume_id: request.name, ..Default::default() }) })
    }

    async fn list_volumes(&self, _: ListVolumesRequest) -> Result<ListVolumesResponse, Status> {
        let numbers = self.0.lock().expect("the lock is poisoned").clone();
        let entries = numbers.map(|number| {
            let volume =
                Volume { volume_id: volume_id(number), capacity_bytes: 1 << 30, ..Default::default() };
            list_volumes_response::Entry { volume: Some(volume), ..Default::default() }
        });
        Ok(ListVolumesResponse { entries: entries.collect(), next_token: String::new() })
    }
}

#[mesos_csi::async_trait]
impl service::Node for Volumes {
    async fn node_get_capabilities(
        &self,
        _: NodeGetCapabilitiesRequest,
    ) -> Result<NodeGetCapabilitiesResponse, Status> {
        Ok(Default::default())
    }
}
