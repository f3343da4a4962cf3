//! Tests with plugins that hang, crash, return errors or send invalid responses.

use std::time::Duration;

use libprocess_grpc::Code;
use mesos_api::csi::v1::*;
use mesos_csi::{CallError, Metrics, PluginOptions, Retry};

use crate::world::{Fault, World, fast_retries, mount};

#[tokio::test]
async fn call_to_a_hung_plugin_times_out() {
    let world = World::new().await;
    let options =
        PluginOptions { deadline: Duration::from_millis(200), retry: Retry::NEVER, ..fast_retries() };
    let plugin = world.connect(options).await;
    world.script.then("GetCapacity", Fault::Hang);
    let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
    assert_eq!(error.code(), Some(Code::DeadlineExceeded), "{error}");
    assert!(
        error.to_string().starts_with("GetCapacity failed with DeadlineExceeded on attempt 1"),
        "{error}"
    );
    // The next call succeeds.
    assert_eq!(plugin.call(GetCapacityRequest::default()).await.unwrap().available_capacity, 100);
    world.end().await;
}

#[tokio::test]
async fn call_is_retried_after_the_plugin_restarts() {
    let mut world = World::new().await;
    let plugin = world.connect(fast_retries()).await;
    world.script.then("GetCapacity", Fault::Hang);
    let call = tokio::spawn({
        let plugin = plugin.clone();
        async move { plugin.call(GetCapacityRequest::default()).await }
    });
    while !world.script.calls().contains(&"GetCapacity".to_owned()) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    world.crash();
    world.serve().await;
    let capacity = call.await.unwrap().unwrap().available_capacity;
    assert_eq!((capacity, world.script.calls()), (100, vec!["GetCapacity".to_owned()]));
    world.end().await;
}

/// Transient errors get three attempts, and all others get one.
#[tokio::test]
async fn every_status_code_is_reported_and_transient_ones_are_retried() {
    let world = World::new().await;
    let plugin = world.connect(fast_retries()).await;
    world.script.calls();
    for code in (1..=16).map(Code::from_i32) {
        for _ in 0..3 {
            world.script.then("GetCapacity", Fault::Code(code));
        }
        let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
        let repeated = matches!(code, Code::Unavailable | Code::DeadlineExceeded | Code::Aborted);
        let tries = world.script.calls().len();
        assert_eq!((error.code(), tries), (Some(code), if repeated { 3 } else { 1 }), "{error}");
        // Consume the remaining faults.
        for _ in tries..3 {
            plugin.call_with(GetCapacityRequest::default(), Retry::NEVER).await.unwrap_err();
        }
        world.script.calls();
    }
    world.end().await;
}

#[tokio::test]
async fn invalid_responses_are_rejected_with_the_field_name() {
    let world = World::new().await;
    let plugin = world.connect(fast_retries()).await;
    world.script.then("GetCapacity", Fault::Size(-1));
    let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
    let expected = "invalid GetCapacity response from the plugin: 'available_capacity' is negative: -1";
    assert_eq!(error.to_string(), expected);
    let volumes = world.volumes().await;
    world.script.then("CreateVolume", Fault::Id(""));
    let error = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap_err();
    assert!(error.to_string().contains("'volume.volume_id' is missing"), "{error}");
    world.end().await;
}

/// An undersized volume is unusable and must not be leaked.
#[tokio::test]
async fn undersized_volume_is_deleted() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    world.script.then("CreateVolume", Fault::Size(99));
    let error = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap_err();
    assert!(error.to_string().contains("'volume.capacity_bytes' is 99"), "{error}");
    assert_eq!((world.script.volumes(), volumes.known().await.unwrap()), (Vec::new(), Vec::new()));
    world.end().await;
}

#[tokio::test]
async fn undersized_preexisting_volume_is_not_deleted() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let old = volumes.create("a", 99, &mount(), &Default::default()).await.unwrap().id;
    volumes.delete(&old, false).await.unwrap();
    volumes.list().await.unwrap();
    world.script.then("CreateVolume", Fault::Size(99));
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap_err();
    assert_eq!(world.script.volumes(), [old]);
    world.end().await;
}

#[tokio::test]
async fn endless_pagination_is_rejected() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    world.script.then("ListVolumes", Fault::Id("again")).then("ListVolumes", Fault::Id("again"));
    let error = volumes.list().await.unwrap_err();
    assert!(error.to_string().contains("pagination does not terminate (volumes listed: 1)"), "{error}");
    assert_eq!(volumes.list().await.unwrap().len(), 1);
    world.end().await;
}

#[tokio::test]
async fn calls_are_counted_by_outcome() {
    let world = World::new().await;
    let metrics = Metrics::register(&world.node, "resource_providers/a.b");
    let plugin = world.connect(PluginOptions { metrics, ..fast_retries() }).await;
    plugin.call(GetCapacityRequest::default()).await.unwrap();
    world.script.then("GetCapacity", Fault::Code(Code::Internal));
    let failed = plugin.call(GetCapacityRequest::default()).await;
    assert!(matches!(failed, Err(CallError::Status { code: Code::Internal, .. })));
    world.script.then("GetCapacity", Fault::Hang);
    let hanging = plugin.call(GetCapacityRequest::default());
    assert!(tokio::time::timeout(Duration::from_millis(100), hanging).await.is_err());
    let snapshot = world.node.metrics().snapshot(None).await;
    let count = |what: &str| {
        snapshot.get(&format!("resource_providers/a.b/csi_plugin/rpcs/GetCapacity/{what}")).copied()
    };
    let counts = ["successes", "errors", "cancelled", "pending"].map(count);
    assert_eq!(counts, [Some(1.0), Some(1.0), Some(1.0), Some(0.0)]);
    world.end().await;
}

#[tokio::test]
async fn plugin_that_responds_only_to_probes_is_considered_hung() {
    let world = World::new().await;
    let plugin =
        world.connect(PluginOptions { deadline: Duration::from_millis(300), ..fast_retries() }).await;
    for _ in 0..3 {
        world.script.then("GetCapacity", Fault::Hang);
    }
    let wait_until_hung =
        tokio::time::timeout(Duration::from_secs(60), plugin.wait_until_hung(Duration::from_secs(3)));
    let (wait_until_hung, response) =
        tokio::join!(wait_until_hung, plugin.call(GetCapacityRequest::default()));
    assert!(wait_until_hung.is_ok() && response.is_err());
    world.end().await;
}

#[tokio::test]
async fn oversized_volume_list_is_retried_with_pagination() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    world.script.then("ListVolumes", Fault::Code(Code::ResourceExhausted));
    assert_eq!(volumes.list().await.unwrap().len(), 1);
    world.end().await;
}

#[tokio::test]
async fn wipe_skips_a_missing_volume_but_fails_for_a_missing_node() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    let id = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap().id;
    let missed = || Fault::Code(Code::NotFound);
    world.script.then("ControllerPublishVolume", missed());
    volumes.wipe(&id, None).await.unwrap_err();
    world.script.then("ControllerPublishVolume", missed()).then("ValidateVolumeCapabilities", missed());
    volumes.wipe(&id, None).await.unwrap();
    volumes.delete(&id, true).await.unwrap();
    world.end().await;
}
