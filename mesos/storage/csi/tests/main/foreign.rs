//! Interoperability tests with a grpcio plugin, for each CSI version.

use std::path::Path;
use std::process::{Child, Command};

use libprocess::Node;
use mesos_csi::{Layout, Plugin, Service, Version};

use crate::world::{fast_retries, mount, volumes};

/// A guard that kills the plugin, even if the test fails.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn start(version: &str, directory: &Path) -> Option<Running> {
    let Some(python) = std::env::var_os("MESOS_TEST_PYTHON").filter(|path| !path.is_empty()) else {
        mesos_testing::skip("MESOS_TEST_PYTHON is not set");
        return None;
    };
    let descriptors = directory.join("descriptors.pb");
    std::fs::write(&descriptors, mesos_api::descriptors()).unwrap();
    std::fs::create_dir_all(directory.join("storage")).unwrap();
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/python/plugin.py");
    let mut command = Command::new(python);
    command.args(["-B", script, version]);
    command.args([directory.join("csi.sock"), directory.join("storage"), descriptors]);
    Some(Running(command.spawn().unwrap()))
}

/// Exercises every plugin call that a storage provider makes.
async fn check(version: Version, text: &str, first_calls: &[&str]) {
    let directory = tempfile::tempdir().unwrap();
    let Some(_running) = start(text, directory.path()) else { return };
    let node = Node::builder().start().await.unwrap();
    let endpoint = format!("unix://{}", directory.path().join("csi.sock").display());
    let plugin = Plugin::connect(&node, &endpoint, Service::Controller, fast_retries()).await.unwrap();
    assert_eq!((plugin.version(), plugin.info().name.as_str()), (version, "grpcio.example.com"));

    let volumes = volumes(&node, &plugin, Layout::new(directory.path().join("csi")), "boot").await;
    let capabilities = volumes.capabilities();
    assert!(capabilities.create_delete_volume && capabilities.publish_unpublish_volume);
    assert_eq!((capabilities.stage_unstage_volume, capabilities.node_id.as_str()), (text != "0.1", "here"));
    assert_eq!(volumes.capacity(&mount(), &Default::default()).await.unwrap(), 1 << 30);
    let first = volumes.create("a", 1 << 20, &mount(), &Default::default()).await.unwrap();
    let second = volumes.create("b", 1 << 21, &mount(), &Default::default()).await.unwrap();
    assert_eq!((first.id.as_str(), first.context["made"].as_str()), ("volume of a", "by grpcio"));
    assert_eq!(volumes.list().await.unwrap(), [first.clone(), second.clone()]);

    let target = volumes.publish(&first.id).await.unwrap();
    std::fs::write(target.join("file"), "text").unwrap();
    assert!(directory.path().join("storage/volume of a/file").exists());
    std::fs::remove_file(target.join("file")).unwrap();
    volumes.delete(&first.id, true).await.unwrap();
    volumes.delete(&second.id, false).await.unwrap();
    assert!(!target.exists() && !directory.path().join("storage/volume of a").exists());
    volumes.adopt(&second, &mount(), &Default::default()).await.unwrap();

    let calls = std::fs::read_to_string(directory.path().join("storage/calls")).unwrap();
    let mut calls: Vec<_> = calls.lines().collect();
    calls.truncate(first_calls.len());
    assert_eq!(calls, first_calls);
    node.shutdown().await;
}

#[tokio::test]
async fn plugin_of_version_1_works() {
    let calls = [
        "Probe",
        "GetPluginCapabilities",
        "GetPluginInfo",
        "Probe",
        "ControllerGetCapabilities",
        "NodeGetCapabilities",
        "NodeGetInfo",
    ];
    check(Version::V1, "1", &calls).await;
}

#[tokio::test]
async fn plugin_of_version_0_2_works() {
    let calls = ["Probe", "GetPluginCapabilities", "GetPluginInfo", "Probe", "ControllerGetCapabilities"];
    check(Version::V0_2, "0.2", &calls).await;
}

#[tokio::test]
async fn plugin_of_version_0_1_works() {
    let calls = [
        "GetSupportedVersions",
        "GetPluginInfo",
        "ControllerProbe",
        "ControllerGetCapabilities",
        "GetNodeID",
    ];
    check(Version::V0_1, "0.1", &calls).await;
}
