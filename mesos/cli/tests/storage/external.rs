//! Tests of external volumes that move between agents.

use std::fs;

use serde_json::{Value, json};

use super::store::Store;
use crate::harness::{Framework, command_task, framework_info, get, until};

/// Starts two agents and a framework that has an offer from each.
fn two_agents() -> Option<(Store, Framework, [Value; 2])> {
    if !nix::unistd::geteuid().is_root() {
        mesos_testing::skip("volume/csi requires root");
        return None;
    }
    let mut store = Store::new()?;
    fs::create_dir_all(store.path("volumes/photos")).unwrap();
    store.add_external();
    let mut info = framework_info("external");
    info["checkpoint"] = true.into();
    let mut framework = Framework::subscribe(store.cluster.master(), info);
    let first = framework.offer();
    store.add_external();
    let second = framework.offer();
    Some((store, framework, [first, second]))
}

fn task(id: &str, offer: &Value, access_mode: &str, command: &str) -> Value {
    let capability = json!({ "mount": {}, "access_mode": { "mode": access_mode } });
    let provisioning = json!({ "volume_id": "photos", "volume_capability": capability });
    let source = json!({ "plugin_name": "store", "static_provisioning": provisioning });
    let source = json!({ "type": "CSI_VOLUME", "csi_volume": source });
    let mut task = command_task(id, offer, command);
    let volume = json!({ "container_path": "data", "mode": "RW", "source": source });
    task["container"] = json!({ "type": "MESOS", "volumes": [volume] });
    task
}

#[test]
fn single_writer_volume_moves_only_after_a_restarted_agent_has_unpublished_it() {
    let Some((mut store, mut framework, [first, second])) = two_agents() else { return };
    let mode = "SINGLE_NODE_WRITER";
    framework.launch(&first, &[task("writer", &first, mode, "echo kept > data/file; sleep 600")]);
    framework.updates_to("writer", "TASK_RUNNING");
    until("the task to write", || store.path("volumes/photos/file").exists().then_some(()));
    fs::write(store.path("NodeUnpublishVolume.error"), "busy").unwrap();
    framework.kill("writer");
    framework.updates_to_end("writer");
    store.cluster.agent_daemon(0).kill();

    let published = store.path("published");
    let check = format!("grep kept data/file && test $(ls {}) = photos@1", published.display());
    framework.launch(&second, &[task("reader", &second, mode, &check)]);
    until("the second agent to wait", || {
        get(store.cluster.agent(1), "/state").text().contains("reader").then_some(())
    });
    assert_eq!(store.published(), ["photos@0"]);
    fs::remove_file(store.path("NodeUnpublishVolume.error")).unwrap();
    store.cluster.restart_agent(0);
    let end = framework.updates_to_end("reader").pop().unwrap();
    assert_eq!(end["state"], "TASK_FINISHED", "{end}");
    until("the volume to be unpublished", || store.published().is_empty().then_some(()));
}

#[test]
fn multi_writer_volume_is_published_on_two_agents() {
    let Some((store, mut framework, offers)) = two_agents() else { return };
    for (offer, (own, other)) in offers.iter().zip([("a", "b"), ("b", "a")]) {
        let command = format!("touch data/{own}; until [ -e data/{other} ]; do sleep 0.05; done");
        framework.launch(offer, &[task(own, offer, "MULTI_NODE_MULTI_WRITER", &command)]);
    }
    for id in ["a", "b"] {
        let end = framework.updates_to_end(id).pop().unwrap();
        assert_eq!(end["state"], "TASK_FINISHED", "{end}");
    }
    until("the volume to be unpublished", || store.published().is_empty().then_some(()));
}
