//! Tests of the storage provider with `mesos csi-plugin`.

use std::sync::Arc;
use std::time::Duration;

use libprocess_grpc::{Server, Status};
use mesos_api::csi::v1 as csi;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Create, CreateVolume, Destroy, DestroyVolume, Reserve, Type};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource_provider::event::ApplyOperation;
use mesos_api::v1::{OperationState, Resource};
use mesos_csi::service::{Controller, ControllerServer, Identity, IdentityServer, NodeServer};
use mesos_resource_provider::storage::{StorageOptions, StorageProvider};
use mesos_resource_provider::{DiskProfiles, ProfileSource, ProviderState, Report};

use crate::world::{InProcess, World, info, megabytes, uuid};

const INFO: &str = r#"{"type":"org.apache.mesos.rp.local.storage","name":"test","storage":{"plugin":{
    "type":"org.apache.mesos.csi.test","name":"local","containers":[
    {"services":["CONTROLLER_SERVICE","NODE_SERVICE"],"command":{"value":"mesos csi-plugin"}}]}}}"#;

const PROFILES: &str = r#"{"profile_matrix":{
    "fs":{"volume_capabilities":{"mount":{},"access_mode":{"mode":"SINGLE_NODE_WRITER"}}}}}"#;

struct Storage {
    options: StorageOptions,
    containers: InProcess,
}

impl Storage {
    fn new(world: &World) -> Self {
        let root = world.directory.path();
        std::fs::write(root.join("profiles.json"), PROFILES).unwrap();
        let uri = root.join("profiles.json").to_str().unwrap().to_owned();
        let parameters = [("uri", uri.as_str()), ("poll_interval", "20ms")];
        let source = ProfileSource::from_parameters(parameters).unwrap();
        let containers = InProcess::new(&world.node, root.join("storage"));
        let options = StorageOptions {
            info: info(INFO),
            agent: world.agent.clone(),
            token: None,
            work_dir: root.join("work"),
            meta: root.join("work/meta/resource_providers"),
            containers: Arc::new(containers.clone()),
            profiles: DiskProfiles::fetch(&world.node, source),
            patience: Duration::from_mins(1),
        };
        Self { options, containers }
    }

    /// Starts the provider and waits until it reports a disk, because the profiles may load slightly later.
    async fn start(&self, world: &mut World) -> (StorageProvider, ProviderState) {
        let provider = StorageProvider::start(&world.node, self.options.clone());
        loop {
            let state = world.state().await;
            if !state.resources.is_empty() {
                return (provider, state);
            }
        }
    }
}

fn create(source: Resource) -> Operation {
    let mut create = CreateVolume { source, ..Default::default() };
    create.set_target_type(SourceType::Mount);
    Operation::create_volume(create)
}

fn destroy(volume: Resource) -> Operation {
    let destroy_volume = DestroyVolume { volume };
    Operation::destroy_volume(destroy_volume)
}

/// Returns part of a storage pool.
fn piece(pool: &Resource, megabytes: f64) -> Resource {
    let mut piece = pool.clone();
    piece.scalar = Some(mesos_api::v1::value::Scalar { value: megabytes });
    piece
}

#[tokio::test]
async fn pool_capacity_converts_to_a_publishable_volume_and_back() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    let pool = state.resources.to_protos();
    assert_eq!((pool.len(), megabytes(&pool)), (1, 100.0));

    let made = world.apply(&state, create(piece(&pool[0], 40.0))).await;
    assert_eq!(made.state(), OperationState::OperationFinished, "{made:?}");
    let volume = made.converted_resources[0].clone();
    let source = volume.disk.as_ref().and_then(|disk| disk.source.clone()).unwrap();
    assert_eq!(source.r#type(), SourceType::Mount);
    let root = source.mount.unwrap().root.unwrap();
    assert!(root.ends_with(&format!("mounts/{}", source.id.unwrap())), "{root}");

    // A RAW disk cannot be published, but a volume can.
    assert!(world.manager.publish(pool.clone()).await.unwrap().is_err());
    world.manager.publish(vec![volume.clone()]).await.unwrap().unwrap();
    let target = storage.options.work_dir.join(root);
    std::fs::write(target.join("file"), "text").unwrap();

    let gone = world.apply(&state, destroy(volume.clone())).await;
    assert_eq!(gone.state(), OperationState::OperationFinished, "{gone:?}");
    assert_eq!(gone.converted_resources[0], piece(&pool[0], 40.0));
    assert!(!target.exists());
    let again = world.apply(&state, destroy(volume)).await;
    assert_eq!(again.state(), OperationState::OperationFailed);
    provider.stop().await;
    world.node.shutdown().await;
}

/// The data is wiped before the volume is removed. If wiping fails, the volume remains.
#[tokio::test]
async fn destroying_a_persistent_volume_wipes_it() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    let pool = state.resources.to_protos();
    let made = world.apply(&state, create(piece(&pool[0], 40.0))).await;
    let mut disk = made.converted_resources[0].clone();
    disk.reservations = vec![mesos_api::json::from_str(r#"{"type":"DYNAMIC","role":"r"}"#).unwrap()];
    let mut volume = disk.clone();
    let info = volume.disk.as_mut().unwrap();
    info.persistence = Some(mesos_api::json::from_str(r#"{"id":"p"}"#).unwrap());
    info.volume = Some(mesos_api::json::from_str(r#"{"container_path":"p","mode":"RW"}"#).unwrap());
    let reserve = Some(Reserve { resources: vec![disk], ..Default::default() });
    let create = Create { volumes: vec![volume.clone()] };
    let destroy = Destroy { volumes: vec![volume.clone()] };
    let reserve = Operation { r#type: Some(Type::Reserve.into()), reserve, ..Default::default() };
    let create = Operation::create(create);
    let destroy = Operation::destroy(destroy);
    for operation in [reserve, create.clone()] {
        let status = world.apply(&state, operation).await;
        assert_eq!(status.state(), OperationState::OperationFinished, "{status:?}");
    }

    world.manager.publish(vec![volume.clone()]).await.unwrap().unwrap();
    let source = volume.disk.as_ref().and_then(|disk| disk.source.clone()).unwrap();
    let target = storage.options.work_dir.join(source.mount.unwrap().root.unwrap());
    std::fs::write(target.join("secret"), "text").unwrap();
    let status = world.apply(&state, destroy.clone()).await;
    assert_eq!(status.state(), OperationState::OperationFinished, "{status:?}");
    assert_eq!(std::fs::read_dir(&target).unwrap().count(), 0);

    let status = world.apply(&state, create).await;
    assert_eq!(status.state(), OperationState::OperationFinished, "{status:?}");
    // Corrupt the disk so that wiping fails.
    let content = std::fs::read_link(&target).unwrap();
    std::fs::remove_dir(&content).unwrap();
    std::fs::write(&content, "").unwrap();
    let status = world.apply(&state, destroy).await;
    assert_eq!(status.state(), OperationState::OperationFailed, "{status:?}");
    assert!(world.state().await.resources.to_protos().contains(&volume));
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn restarted_provider_keeps_its_id_and_volumes() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    let pool = state.resources.to_protos();
    let made = world.apply(&state, create(piece(&pool[0], 40.0))).await;
    let volume = made.converted_resources[0].clone();
    provider.stop().await;
    let Report::Disconnected(id) = world.next().await else { panic!() };
    assert_eq!(state.info.id, Some(id));

    let (provider, again) = storage.start(&mut world).await;
    assert_eq!(again.info.id, state.info.id);
    assert_ne!(again.version, state.version);
    let resources = again.resources.to_protos();
    assert!(resources.contains(&volume) && megabytes(&resources) == 100.0, "{resources:?}");
    // The volume has never been published.
    world.manager.publish(vec![volume.clone()]).await.unwrap().unwrap();
    // The plugin was left running.
    assert_eq!(storage.containers.launched.lock().unwrap().len(), 1);

    // An operation with an outdated resource version is dropped.
    let late = ApplyOperation {
        info: destroy(volume),
        operation_uuid: uuid(200),
        resource_version_uuid: state.version,
        ..ApplyOperation::default()
    };
    world.manager.apply(again.info.id.clone().unwrap(), late);
    let status = world.end(&again.info.id.clone().unwrap(), &uuid(200)).await;
    assert_eq!(status.state(), OperationState::OperationDropped);
    // An unknown operation is also reported as dropped.
    world.manager.reconcile(again.info.id.clone().unwrap(), vec![uuid(201)]);
    let status = world.end(&again.info.id.clone().unwrap(), &uuid(201)).await;
    assert_eq!(status.state(), OperationState::OperationDropped);
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn crashed_plugin_is_restarted() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    storage.containers.crash().await;
    let pool = state.resources.to_protos();
    let made = world.apply(&state, create(piece(&pool[0], 40.0))).await;
    assert_eq!(made.state(), OperationState::OperationFinished, "{made:?}");
    assert_eq!(storage.containers.launched.lock().unwrap().len(), 2);
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn new_profile_adds_a_pool() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    assert_eq!(state.resources.len(), 1);
    let second = PROFILES.replace(
        r#""fs":"#,
        r#""more":{"volume_capabilities":{"mount":{},"access_mode":{"mode":"SINGLE_NODE_WRITER"}}},"fs":"#,
    );
    std::fs::write(world.directory.path().join("profiles.json"), second).unwrap();
    let more = world.state().await;
    assert_eq!((more.resources.len(), more.resources.disk()), (2, Some(200.0)));
    assert_ne!(more.version, state.version);
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn profile_rejected_by_the_plugin_does_not_affect_other_pools() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, _) = storage.start(&mut world).await;
    let how = r#""volume_capabilities":{"mount":{},"access_mode":{"mode":"SINGLE_NODE_WRITER"}}"#;
    let more = format!(r#""more":{{{how}}},"strange":{{{how},"create_parameters":{{"kind":"fast"}}}},"fs":"#);
    std::fs::write(world.directory.path().join("profiles.json"), PROFILES.replace(r#""fs":"#, &more))
        .unwrap();
    assert_eq!(world.state().await.resources.len(), 2);
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn hung_plugin_is_killed_counted_and_restarted() {
    let mut world = World::new().await;
    let mut storage = Storage::new(&world);
    storage.options.patience = Duration::from_secs(1);
    let (provider, state) = storage.start(&mut world).await;
    storage.containers.hang().await;
    let made = world.apply(&state, create(piece(&state.resources.to_protos()[0], 40.0))).await;
    assert_eq!(made.state(), OperationState::OperationFinished, "{made:?}");
    let metrics = world.node.metrics().snapshot(None).await;
    let name = "resource_providers/org.apache.mesos.rp.local.storage.test/csi_plugin/container_terminations";
    assert!(metrics[name] >= 1.0);
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn destroying_a_mismatched_disk_fails_without_deleting_the_volume() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    let made = world.apply(&state, create(piece(&state.resources.to_protos()[0], 40.0))).await;
    let volume = made.converted_resources[0].clone();
    let refused = world.apply(&state, destroy(piece(&volume, 30.0))).await;
    assert_eq!(refused.state(), OperationState::OperationFailed);
    world.manager.publish(vec![volume]).await.unwrap().unwrap();
    provider.stop().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn provider_marked_gone_gets_a_new_id_and_rediscovers_its_volumes() {
    let mut world = World::new().await;
    let storage = Storage::new(&world);
    let (provider, state) = storage.start(&mut world).await;
    world.apply(&state, create(piece(&state.resources.to_protos()[0], 40.0))).await;
    provider.stop().await;
    let Report::Disconnected(id) = world.next().await else { panic!() };
    world.manager.remove(id.clone()).await.unwrap().unwrap();
    assert_eq!(world.next().await, Report::Removed(vec![id]));
    let (provider, again) = storage.start(&mut world).await;
    assert_ne!(again.info.id, state.info.id);
    assert_eq!((again.resources.len(), again.resources.disk()), (2, Some(100.0)));
    provider.stop().await;
    world.node.shutdown().await;
}

/// A plugin that reports 100 MB for a profile without parameters, and a negative capacity for other profiles
/// and for its only volume.
struct NegativeCapacityPlugin;

#[mesos_csi::async_trait]
impl Identity for NegativeCapacityPlugin {
    async fn get_plugin_info(
        &self,
        _: csi::GetPluginInfoRequest,
    ) -> Result<csi::GetPluginInfoResponse, Status> {
        Ok(csi::GetPluginInfoResponse { name: "overdrawn.example.com".into(), ..Default::default() })
    }

    async fn get_plugin_capabilities(
        &self,
        _: csi::GetPluginCapabilitiesRequest,
    ) -> Result<csi::GetPluginCapabilitiesResponse, Status> {
        use csi::plugin_capability::{Service, Type, service};
        let service = Service { r#type: service::Type::ControllerService.into() };
        let capabilities = vec![csi::PluginCapability { r#type: Some(Type::Service(service)) }];
        Ok(csi::GetPluginCapabilitiesResponse { capabilities })
    }

    async fn probe(&self, _: csi::ProbeRequest) -> Result<csi::ProbeResponse, Status> {
        Ok(csi::ProbeResponse::default())
    }
}

#[mesos_csi::async_trait]
impl Controller for NegativeCapacityPlugin {
    async fn controller_get_capabilities(
        &self,
        _: csi::ControllerGetCapabilitiesRequest,
    ) -> Result<csi::ControllerGetCapabilitiesResponse, Status> {
        use csi::controller_service_capability::{Rpc, Type, rpc};
        let capability = |kind: rpc::Type| csi::ControllerServiceCapability {
            r#type: Some(Type::Rpc(Rpc { r#type: kind.into() })),
        };
        let capabilities = [rpc::Type::ListVolumes, rpc::Type::GetCapacity].map(capability).to_vec();
        Ok(csi::ControllerGetCapabilitiesResponse { capabilities })
    }

    async fn list_volumes(&self, _: csi::ListVolumesRequest) -> Result<csi::ListVolumesResponse, Status> {
        let volume = csi::Volume { volume_id: "v".into(), capacity_bytes: -1, ..Default::default() };
        let mut entry = csi::list_volumes_response::Entry::default();
        entry.volume.replace(volume);
        Ok(csi::ListVolumesResponse { entries: vec![entry], ..Default::default() })
    }

    async fn get_capacity(
        &self,
        request: csi::GetCapacityRequest,
    ) -> Result<csi::GetCapacityResponse, Status> {
        let available_capacity = if request.parameters.is_empty() { 100 << 20 } else { -1 };
        Ok(csi::GetCapacityResponse { available_capacity, ..Default::default() })
    }
}

#[mesos_csi::async_trait]
impl mesos_csi::service::Node for NegativeCapacityPlugin {
    async fn node_get_capabilities(
        &self,
        _: csi::NodeGetCapabilitiesRequest,
    ) -> Result<csi::NodeGetCapabilitiesResponse, Status> {
        Ok(csi::NodeGetCapabilitiesResponse::default())
    }

    async fn node_get_info(&self, _: csi::NodeGetInfoRequest) -> Result<csi::NodeGetInfoResponse, Status> {
        Ok(csi::NodeGetInfoResponse { node_id: "here".into(), ..Default::default() })
    }
}

#[tokio::test]
async fn negative_capacities_do_not_affect_other_disks() {
    let mut world = World::new().await;
    let mut storage = Storage::new(&world);
    let how = r#""volume_capabilities":{"mount":{},"access_mode":{"mode":"SINGLE_NODE_WRITER"}}"#;
    let more = format!(r#""full":{{{how},"create_parameters":{{"kind":"full"}}}},"fs":"#);
    let profiles = PROFILES.replace(r#""fs":"#, &more);
    std::fs::write(world.directory.path().join("profiles.json"), profiles).unwrap();
    while storage.options.profiles.known().len() < 2 {
        storage.options.profiles.changed().await;
    }
    let socket = world.directory.path().join("csi.sock");
    let server = Server::builder()
        .add_service(IdentityServer::new(NegativeCapacityPlugin))
        .add_service(ControllerServer::new(NegativeCapacityPlugin))
        .add_service(NodeServer::new(NegativeCapacityPlugin));
    let _server = server.bind_unix(&socket, &world.node).await.unwrap();
    let variable = format!(r#"{{"name":"CSI_ENDPOINT","value":"unix://{}"}}"#, socket.display());
    let elsewhere = format!(r#""environment":{{"variables":[{variable}]}}"#);
    storage.options.info = info(&INFO.replace(r#""value":"mesos csi-plugin""#, &elsewhere));
    let (provider, state) = storage.start(&mut world).await;
    assert_eq!((state.resources.len(), state.resources.disk()), (1, Some(100.0)));
    provider.stop().await;
    world.node.shutdown().await;
}
