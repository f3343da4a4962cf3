//! Tests of the manager's responses and the driver's handling of them.

use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, header::HeaderValue};
use mesos_api::v1::ResourceProviderId;
use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, PublishResources, ReconcileOperations,
};
use mesos_resource_provider::{Config, Driver, Provider, RemovalError, Report};

use crate::world::{World, info, uuid};

const SUBSCRIBE: &str =
    r#"{"type":"SUBSCRIBE","subscribe":{"resource_provider_info":{"type":"a.b","name":"c"}}}"#;

async fn status(world: &World, method: Method, headers: &[(&'static str, &'static str)], body: &str) -> u16 {
    let mut map = HeaderMap::new();
    for (name, value) in headers {
        map.insert(*name, HeaderValue::from_static(value));
    }
    let url = format!("{}/api/v1/resource_provider", world.agent);
    Client::new().request(method, &url, map, body.as_bytes().to_vec()).await.unwrap().status.as_u16()
}

#[tokio::test]
async fn invalid_requests_get_the_same_status_codes_as_in_mesos() {
    let world = World::new().await;
    let json = ("content-type", "application/json");
    let state = r#"{"type":"UPDATE_STATE","resource_provider_id":{"value":"x"},"update_state":
        {"resource_version_uuid":{"value":"AAAAAAAAAAAAAAAAAAAAAA=="}}}"#;
    let rows = [
        (Method::GET, vec![json], "", 405),
        (Method::POST, vec![], SUBSCRIBE, 400),
        (Method::POST, vec![("content-type", "text/plain")], SUBSCRIBE, 415),
        (Method::POST, vec![json], "{", 400),
        (Method::POST, vec![json, ("accept", "text/html")], SUBSCRIBE, 406),
        (Method::POST, vec![json, ("mesos-stream-id", "x")], SUBSCRIBE, 400),
        (Method::POST, vec![json], state, 400),
        (Method::POST, vec![json], r#"{"type":"UNKNOWN"}"#, 501),
        (Method::POST, vec![json], SUBSCRIBE, 200),
    ];
    for (method, headers, body, expected) in rows {
        let text = format!("{method} {headers:?} {body}");
        assert_eq!(status(&world, method, &headers, body).await, expected, "{text}");
    }
    world.node.shutdown().await;
}

/// A provider with one disk, which it fails to publish.
struct TestProvider {
    ids: tokio::sync::mpsc::UnboundedSender<ResourceProviderId>,
}

impl Provider for TestProvider {
    fn subscribed(&mut self, driver: &Driver<Self>, id: ResourceProviderId) {
        let mut disk: mesos_api::v1::Resource = mesos_api::json::from_slice(
            br#"{"name":"disk","type":"SCALAR","scalar":{"value":10},"disk":{"source":{"type":"RAW","id":"v"}}}"#,
        )
        .unwrap();
        disk.provider_id = Some(id.clone());
        let (resources, resource_version_uuid) = (vec![disk], uuid(1));
        driver.update_state(UpdateState { resources, resource_version_uuid, ..UpdateState::default() });
        self.ids.send(id).unwrap();
    }

    fn apply(&mut self, _: &Driver<Self>, _: ApplyOperation) {}
    fn acknowledged(&mut self, _: &Driver<Self>, _: AcknowledgeOperationStatus) {}
    fn reconcile(&mut self, _: &Driver<Self>, _: ReconcileOperations) {}

    fn publish(&mut self, driver: &Driver<Self>, request: PublishResources) {
        driver.published(request.uuid, false);
    }
}

#[tokio::test]
async fn provider_keeps_its_id_when_it_resubscribes() {
    let mut world = World::new().await;
    let (ids, mut seen) = tokio::sync::mpsc::unbounded_channel();
    let mut config = Config::new(&world.agent, info(r#"{"type":"a.b","name":"c"}"#));
    config.retry_wait = Duration::from_millis(10);
    let provider =
        mesos_resource_provider::start(&world.node, config.clone(), TestProvider { ids: ids.clone() });
    let id = seen.recv().await.unwrap();
    let state = world.state().await;
    assert_eq!((state.info.id.as_ref(), state.resources.disk()), (Some(&id), Some(10.0)));
    assert_eq!(world.manager.providers().await.unwrap().len(), 1);

    let refused = world.manager.publish(state.resources.to_protos()).await.unwrap();
    assert!(refused.unwrap_err().contains("'c' failed to publish"));
    provider.stop();
    assert_eq!(world.next().await, Report::Disconnected(id.clone()));
    let refused = world.manager.publish(state.resources.to_protos()).await.unwrap();
    assert!(refused.unwrap_err().contains("is not connected"));

    config.info.id = Some(id.clone());
    // A second provider with the same ID replaces the first.
    let first =
        mesos_resource_provider::start(&world.node, config.clone(), TestProvider { ids: ids.clone() });
    assert_eq!(seen.recv().await.unwrap(), id);
    first.stop();
    let _second = mesos_resource_provider::start(&world.node, config, TestProvider { ids });
    assert_eq!(seen.recv().await.unwrap(), id);
    world.node.shutdown().await;
}

/// Subscribes a provider and leaves it connected.
async fn subscribe_provider(world: &mut World) -> (Driver<TestProvider>, ResourceProviderId) {
    let (ids, mut seen) = tokio::sync::mpsc::unbounded_channel();
    let config = Config::new(&world.agent, info(r#"{"type":"a.b","name":"c"}"#));
    let provider = mesos_resource_provider::start(&world.node, config, TestProvider { ids });
    let id = seen.recv().await.unwrap();
    world.state().await;
    (provider, id)
}

/// Subscribes with this ID and name, and returns the HTTP status.
async fn claim(world: &World, id: &str, name: &str) -> u16 {
    let body = SUBSCRIBE.replace(r#""c""#, &format!(r#""{name}","id":{{"value":"{id}"}}"#));
    status(world, Method::POST, &[("content-type", "application/json")], &body).await
}

const UNKNOWN_ID: &str = "00000000-0000-4000-8000-000000000001";

#[tokio::test]
async fn id_is_valid_only_for_its_provider_even_after_a_restart() {
    let mut world = World::new().await;
    let (_provider, id) = subscribe_provider(&mut world).await;
    let world = world.restart().await;
    assert_eq!(claim(&world, &id.value, "other").await, 400);
    assert_eq!(claim(&world, UNKNOWN_ID, "c").await, 410);
    assert_eq!(claim(&world, &id.value, "c").await, 200);
    world.node.shutdown().await;
}

#[tokio::test]
async fn disconnected_provider_is_removed_permanently() {
    let mut world = World::new().await;
    let (provider, id) = subscribe_provider(&mut world).await;
    let remove =
        async |world: &World, id: &ResourceProviderId| world.manager.remove(id.clone()).await.unwrap();
    assert_eq!(remove(&world, &id).await, Err(RemovalError::Connected(id.clone())));
    assert_eq!(remove(&world, &UNKNOWN_ID.into()).await, Err(RemovalError::Unknown(UNKNOWN_ID.into())));
    provider.stop();
    assert_eq!(world.next().await, Report::Disconnected(id.clone()));
    assert_eq!(remove(&world, &id).await, Ok(()));
    assert_eq!(world.next().await, Report::Removed(vec![id.clone()]));

    let mut world = world.restart().await;
    assert_eq!(world.next().await, Report::Removed(vec![id.clone()]));
    assert_eq!(remove(&world, &id).await, Ok(()));
    assert_eq!(claim(&world, &id.value, "c").await, 410);
    // The driver stops instead of retrying forever.
    let mut config = Config::new(&world.agent, info(r#"{"type":"a.b","name":"c"}"#));
    config.info.id = Some(id);
    let (ids, _seen) = tokio::sync::mpsc::unbounded_channel();
    mesos_resource_provider::start(&world.node, config, TestProvider { ids }).ended().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn missing_registry_recovers_local_providers_and_trusts_other_ids_for_one_run() {
    let world = World::new().await;
    let [own, late] = ["2", "3"].map(|last| UNKNOWN_ID.replace('1', last));
    let directory = world.meta().join("resource_providers/a.b/own");
    std::fs::create_dir_all(&directory).unwrap();
    std::os::unix::fs::symlink(&own, directory.join("latest")).unwrap();
    std::fs::remove_file(world.meta().join("resource_provider_registry.json")).unwrap();
    let world = world.restart().await;
    assert_eq!([claim(&world, &own, "c").await, claim(&world, UNKNOWN_ID, "c").await], [400, 200]);
    let world = world.restart().await;
    for (id, name, expected) in [(&*own, "own", 200), (UNKNOWN_ID, "c", 200), (&*late, "c", 410)] {
        assert_eq!(claim(&world, id, name).await, expected, "{id}");
    }
    world.node.shutdown().await;
}

#[tokio::test]
async fn damaged_registry_is_set_aside_and_disowns_no_provider() {
    let world = World::new().await;
    let file = world.meta().join("resource_provider_registry.json");
    std::fs::write(&file, "{").unwrap();
    let world = world.restart().await;
    assert_eq!(claim(&world, UNKNOWN_ID, "c").await, 200);
    assert_eq!(std::fs::read_to_string(file.with_extension("damaged")).unwrap(), "{");
    world.node.shutdown().await;
}

#[tokio::test]
async fn id_is_not_assigned_unless_it_is_persisted() {
    let world = World::new().await;
    let file = world.meta().join("resource_provider_registry.json");
    std::fs::remove_file(&file).unwrap();
    std::fs::create_dir(&file).unwrap();
    assert_eq!(status(&world, Method::POST, &[("content-type", "application/json")], SUBSCRIBE).await, 500);
    assert_eq!(world.manager.providers().await.unwrap(), []);
    world.node.shutdown().await;
}
