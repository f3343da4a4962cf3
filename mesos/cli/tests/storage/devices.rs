//! Tests of BLOCK disks.

use serde_json::json;

use super::{Mounts, Storage, named};
use crate::harness::{Cluster, Shell, command_task, launch};

#[test]
fn tasks_reach_a_block_disk_through_their_sandbox() {
    if !nix::unistd::geteuid().is_root() || std::fs::File::open("/dev/loop-control").is_err() {
        return mesos_testing::skip("block devices require root and loop devices");
    }
    let mut storage = Storage::on(Cluster::separate(0, &[], &[]), &[]);
    let _mounts = Mounts(storage.cluster.scratch.path().to_owned());
    let capability = json!({ "block": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } });
    let profiles = json!({ "profile_matrix": { "device": { "volume_capabilities": capability } } });
    storage.cluster.scratch.file("profiles.json", &profiles.to_string());
    let (mesos, root) = (env!("CARGO_BIN_EXE_mesos"), &storage.root);
    let provider = storage.provider_on(&format!("exec {mesos} csi-plugin --root {root} --capacity 100MB"));
    storage.cluster.scratch.file("providers/provider.json", &provider.to_string());
    storage.cluster.agent_daemon(0).kill();
    storage.cluster.restart_agent(0);

    let (offer, mut raw) = storage.disk("RAW", 100.0);
    raw["scalar"]["value"] = 32.0.into();
    let create = json!({ "type": "CREATE_DISK", "create_disk": { "source": raw, "target_type": "BLOCK" } });
    storage.framework.accept(&offer, &[named("disk", create)]);
    storage.finished("disk");
    let (offer, disk) = storage.disk("BLOCK", 32.0);
    let id = disk["disk"]["source"]["id"].as_str().unwrap().to_owned();
    let mut task =
        command_task("write", &offer, &format!("test -b devices/{id} && echo kept > devices/{id}"));
    task["resources"].as_array_mut().unwrap().push(disk);
    storage.framework.accept(&offer, &[launch(&[task])]);
    let end = storage.framework.updates_to_end("write").pop().unwrap();
    assert_eq!(end["state"], "TASK_FINISHED", "{end}");
    storage.framework.teardown();

    let shell = Shell::of(&storage.cluster);
    assert_eq!(shell.output(&format!("run --volume {id}:disk 'head -c 5 disk'")), "kept\n");
    shell.output(&format!("volumes destroy {id}"));
}
