//! Plugins that hang, crash, fail in every way, or answer nonsense.

use std::time::Duration;

use libprocess_grpc::Code;
use mesos_api::csi::v1::*;
use mesos_csi::{CallError, Metrics, PluginOptions, Retry};

use crate::world::{Fault, World, mount, quick};

#[tokio::test]
async fn plugin_that_hangs_fails_the_call_at_its_deadline() {
    let world = World::new().await;
    let options = PluginOptions { deadline: Duration::from_millis(200), retry: Retry::NEVER, ..quick() };
    let plugin = world.connect(options).await;
    world.script.then("GetCapacity", Fault::Hang);
    let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
    assert_eq!(error.code(), Some(Code::DeadlineExceeded), "{error}");
    assert!(
        error.to_string().starts_with("GetCapacity failed with DeadlineExceeded after 1 tries"),
        "{error}"
    );
    // The next one is answered.
    assert_eq!(plugin.call(GetCapacityRequest::default()).await.unwrap().available_capacity, 100);
    world.end().await;
}

#[tokio::test]
async fn plugin_that_crashes_is_asked_again_when_it_is_back() {
    let mut world = World::new().await;
    let plugin = world.connect(quick()).await;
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

/// Three tries where another may help, one where it cannot.
#[tokio::test]
async fn every_code_is_told_and_some_are_repeated() {
    let world = World::new().await;
    let plugin = world.connect(quick()).await;
    world.script.calls();
    for code in (1..=16).map(Code::from_i32) {
        for _ in 0..3 {
            world.script.then("GetCapacity", Fault::Code(code));
        }
        let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
        let repeated = matches!(code, Code::Unavailable | Code::DeadlineExceeded | Code::Aborted);
        let tries = world.script.calls().len();
        assert_eq!((error.code(), tries), (Some(code), if repeated { 3 } else { 1 }), "{error}");
        // Those that nobody took.
        for _ in tries..3 {
            plugin.call_with(GetCapacityRequest::default(), Retry::NEVER).await.unwrap_err();
        }
        world.script.calls();
    }
    world.end().await;
}

#[tokio::test]
async fn answers_that_make_no_sense_are_refused_by_field() {
    let world = World::new().await;
    let plugin = world.connect(quick()).await;
    world.script.then("GetCapacity", Fault::Size(-1));
    let error = plugin.call(GetCapacityRequest::default()).await.unwrap_err();
    let expected = "the plugin's answer to GetCapacity makes no sense: 'available_capacity' is negative: -1";
    assert_eq!(error.to_string(), expected);
    let volumes = world.volumes().await;
    world.script.then("CreateVolume", Fault::Id(""));
    let error = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap_err();
    assert!(error.to_string().contains("'volume.volume_id' is missing"), "{error}");
    world.end().await;
}

/// What is too small is of no use, and does not stay in the storage.
#[tokio::test]
async fn volume_that_is_too_small_is_deleted() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    world.script.then("CreateVolume", Fault::Size(99));
    let error = volumes.create("a", 100, &mount(), &Default::default()).await.unwrap_err();
    assert!(error.to_string().contains("'volume.capacity_bytes' is 99"), "{error}");
    assert_eq!((world.script.volumes(), volumes.known().await.unwrap()), (Vec::new(), Vec::new()));
    world.end().await;
}

#[tokio::test]
async fn volume_that_was_there_is_not_deleted_when_it_is_given_for_a_larger_one() {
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
async fn pages_that_do_not_end_are_given_up() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    world.script.then("ListVolumes", Fault::Id("again")).then("ListVolumes", Fault::Id("again"));
    let error = volumes.list().await.unwrap_err();
    assert!(error.to_string().contains("its pages do not end after 1 volumes"), "{error}");
    assert_eq!(volumes.list().await.unwrap().len(), 1);
    world.end().await;
}

#[tokio::test]
async fn calls_are_counted_by_their_end() {
    let world = World::new().await;
    let metrics = Metrics::register(&world.node, "resource_providers/a.b");
    let plugin = world.connect(PluginOptions { metrics, ..quick() }).await;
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
async fn plugin_that_answers_nothing_but_probes_hangs() {
    let world = World::new().await;
    let plugin = world.connect(PluginOptions { deadline: Duration::from_millis(300), ..quick() }).await;
    for _ in 0..3 {
        world.script.then("GetCapacity", Fault::Hang);
    }
    let hangs = tokio::time::timeout(Duration::from_secs(60), plugin.hangs(Duration::from_secs(3)));
    let (hangs, answer) = tokio::join!(hangs, plugin.call(GetCapacityRequest::default()));
    assert!(hangs.is_ok() && answer.is_err());
    world.end().await;
}

#[tokio::test]
async fn list_that_is_too_long_for_a_message_is_asked_for_again() {
    let world = World::new().await;
    let volumes = world.volumes().await;
    volumes.create("a", 100, &mount(), &Default::default()).await.unwrap();
    world.script.then("ListVolumes", Fault::Code(Code::ResourceExhausted));
    assert_eq!(volumes.list().await.unwrap().len(), 1);
    world.end().await;
}

#[tokio::test]
async fn volume_that_has_vanished_needs_no_wiping_but_one_whose_node_is_not_found_does() {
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
