//! A minimal CSI plugin. Volumes are subdirectories of a temporary directory, and are published to containers
//! as symbolic links. It implements only the calls that a storage provider needs; `mesos csi-plugin`
//! implements the rest of CSI.
//!
//! ```text
//! cargo run --example csi_plugin                       # run against a built-in client
//! cargo run --example csi_plugin -- /run/csi.sock      # serve until killed
//! ```

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{fs, io};

use libprocess::Node;
use libprocess_grpc::{Server, Status};
use mesos_api::csi::v1::controller_service_capability::{Rpc, Type, rpc};
use mesos_api::csi::v1::*;
use mesos_csi::service::{Controller, ControllerServer, Identity, IdentityServer, NodeServer};
use mesos_csi::{Plugin, PluginOptions, Service};

/// The volume store. Each subdirectory of `root` is a volume, named by its ID.
#[derive(Clone)]
struct Directories {
    root: PathBuf,
}

impl Directories {
    /// Returns the directory of a volume. IDs are untrusted input, so those that would escape `root` are
    /// rejected.
    fn path(&self, id: &str) -> Result<PathBuf, Status> {
        match id {
            "" | "." | ".." => Err(Status::invalid_argument("'volume_id' is missing or invalid")),
            id if id.contains('/') => Err(Status::invalid_argument("'volume_id' contains a slash")),
            id => Ok(self.root.join(id)),
        }
    }
}

/// Converts an I/O error to a gRPC status.
fn failed(error: io::Error) -> Status {
    match error.kind() {
        io::ErrorKind::NotFound => Status::not_found(error.to_string()),
        io::ErrorKind::DirectoryNotEmpty => Status::failed_precondition("the volume is not empty"),
        _ => Status::internal(error.to_string()),
    }
}

#[mesos_csi::async_trait]
impl Identity for Directories {
    async fn get_plugin_info(&self, _: GetPluginInfoRequest) -> Result<GetPluginInfoResponse, Status> {
        let (name, vendor_version) = ("directories.example.com".to_owned(), "1.0".to_owned());
        Ok(GetPluginInfoResponse { name, vendor_version, ..Default::default() })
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
        Ok(ProbeResponse { ready: Some(self.root.is_dir()) })
    }
}

// Omitted calls return UNIMPLEMENTED, and no capability advertises them.
#[mesos_csi::async_trait]
impl Controller for Directories {
    async fn controller_get_capabilities(
        &self,
        _: ControllerGetCapabilitiesRequest,
    ) -> Result<ControllerGetCapabilitiesResponse, Status> {
        let all = [rpc::Type::CreateDeleteVolume, rpc::Type::GetCapacity].map(|it| Rpc { r#type: it.into() });
        let capabilities = all.map(|it| ControllerServiceCapability { r#type: Some(Type::Rpc(it)) }).into();
        Ok(ControllerGetCapabilitiesResponse { capabilities })
    }

    // The capacity that is offered to frameworks.
    async fn get_capacity(&self, _: GetCapacityRequest) -> Result<GetCapacityResponse, Status> {
        Ok(GetCapacityResponse { available_capacity: 1 << 30, ..Default::default() })
    }

    async fn create_volume(&self, request: CreateVolumeRequest) -> Result<CreateVolumeResponse, Status> {
        // Idempotent: the same name returns the same volume.
        fs::create_dir_all(self.path(&request.name)?).map_err(failed)?;
        let volume = Volume { volume_id: request.name, ..Default::default() };
        Ok(CreateVolumeResponse { volume: Some(volume) })
    }

    async fn delete_volume(&self, request: DeleteVolumeRequest) -> Result<DeleteVolumeResponse, Status> {
        match fs::remove_dir(self.path(&request.volume_id)?) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(error)),
            _ => Ok(DeleteVolumeResponse {}),
        }
    }
}

#[mesos_csi::async_trait]
impl mesos_csi::service::Node for Directories {
    async fn node_get_capabilities(
        &self,
        _: NodeGetCapabilitiesRequest,
    ) -> Result<NodeGetCapabilitiesResponse, Status> {
        Ok(NodeGetCapabilitiesResponse::default())
    }

    async fn node_publish_volume(
        &self,
        request: NodePublishVolumeRequest,
    ) -> Result<NodePublishVolumeResponse, Status> {
        let volume = self.path(&request.volume_id)?.canonicalize().map_err(failed)?;
        if !fs::read_link(&request.target_path).is_ok_and(|there| there == volume) {
            std::os::unix::fs::symlink(volume, &request.target_path).map_err(failed)?;
        }
        Ok(NodePublishVolumeResponse {})
    }

    async fn node_unpublish_volume(
        &self,
        request: NodeUnpublishVolumeRequest,
    ) -> Result<NodeUnpublishVolumeResponse, Status> {
        match fs::remove_file(&request.target_path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(error)),
            _ => Ok(NodeUnpublishVolumeResponse {}),
        }
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let (node, directory) = (Node::builder().start().await?, tempfile::tempdir()?);
    let volumes = Directories { root: directory.path().to_owned() };
    let socket = std::env::args().nth(1).map_or_else(|| directory.path().join("csi.sock"), PathBuf::from);
    let server = Server::builder()
        .add_service(IdentityServer::new(volumes.clone()))
        .add_service(ControllerServer::new(volumes.clone()))
        .add_service(NodeServer::new(volumes))
        .bind_unix(&socket, &node)
        .await?;
    println!("serving at unix://{}", socket.display());
    match std::env::args().len() {
        1 => run_client(&node, &socket, directory.path()).await?,
        _ => std::future::pending().await,
    }
    server.shutdown().await;
    node.shutdown().await;
    Ok(())
}

/// Creates, publishes, unpublishes and deletes a volume, as an agent would.
async fn run_client(node: &Node, socket: &Path, directory: &Path) -> Result<(), Box<dyn Error>> {
    let endpoint = format!("unix://{}", socket.display());
    let plugin = Plugin::connect(node, &endpoint, Service::Controller, PluginOptions::default()).await?;
    let create = CreateVolumeRequest { name: "data".into(), ..Default::default() };
    let volume_id = plugin.call(create).await?.volume.unwrap_or_default().volume_id;
    let target_path = directory.join("container").display().to_string();
    let (id, target) = (volume_id.clone(), target_path.clone());
    plugin
        .call(NodePublishVolumeRequest { volume_id: id, target_path: target, ..Default::default() })
        .await?;
    fs::write(directory.join("container/greeting"), "hello\n")?;
    print!("in the volume '{volume_id}': {}", fs::read_to_string(directory.join("data/greeting"))?);
    fs::remove_file(directory.join("data/greeting"))?;
    plugin.call(NodeUnpublishVolumeRequest { volume_id: volume_id.clone(), target_path }).await?;
    plugin.call(DeleteVolumeRequest { volume_id, ..Default::default() }).await?;
    println!("deleted: {}", !directory.join("data").exists());
    Ok(())
}
