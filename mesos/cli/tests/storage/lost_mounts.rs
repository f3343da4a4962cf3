//! Tests with a FUSE file system that is killed under a running agent.

use std::fs;
use std::path::{Path, PathBuf};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::json;

use super::Mounts;
use super::store::Store;
use crate::harness::{Shell, finish, post_json, until};

/// Kills rclone, and returns its mount point once that is disconnected.
fn kill_rclone(store: &Store) -> PathBuf {
    let pid = fs::read_to_string(store.path("rclone.pid")).unwrap().parse().unwrap();
    kill(Pid::from_raw(pid), Signal::SIGKILL).unwrap();
    let point = mesos_linux::mounts::below(store.cluster.scratch.path()).unwrap().pop().expect("a mount");
    until("the mount to be disconnected", || fs::read_dir(&point).err());
    point
}

#[test]
fn killed_fuse_mount_is_restored_before_a_launch_and_before_a_wipe() {
    let has_fuse = Path::new("/usr/bin/rclone").exists() && fs::File::open("/dev/fuse").is_ok();
    if !nix::unistd::geteuid().is_root() || !has_fuse {
        return mesos_testing::skip("FUSE mounts require root, /dev/fuse and rclone");
    }
    let Some(mut store) = Store::new() else { return };
    let _mounts = Mounts(store.cluster.scratch.path().to_owned());
    store.add_provider("fuse");
    let shell = Shell::of(&store.cluster);
    let id = shell.json("volumes create data --size 8MB")["id"].as_str().unwrap().to_owned();
    let stored = store.path("volumes").join(id);
    shell.output("run --volume data:data 'echo first > data/first'");

    kill_rclone(&store);
    shell.output("run --volume data:data 'cat data/first > data/second'");
    assert_eq!(fs::read_to_string(stored.join("second")).unwrap(), "first\n");

    // Without its mount, the path is an ordinary directory on the agent's disk.
    mesos_linux::mounts::unmount(&kill_rclone(&store)).unwrap();
    let agent = store.listed_agent();
    let mut resources = agent["total_resources"].as_array().unwrap().iter();
    let volume = resources.find(|resource| resource["disk"]["persistence"].is_object()).unwrap();
    let destroy = json!({ "agent_id": agent["agent_info"]["id"], "volumes": [volume] });
    let call = json!({ "type": "DESTROY_VOLUMES", "destroy_volumes": destroy });
    let response = post_json(store.cluster.master(), "/api/v1", &call);
    assert_eq!(response.status, 202, "{}", response.text());
    until("the stored files to be erased", || (fs::read_dir(&stored).unwrap().count() == 0).then_some(()));
}

#[test]
fn task_status_has_the_plugin_error_and_the_next_task_succeeds() {
    let Some(mut store) = Store::new() else { return };
    store.add_provider("link");
    let shell = Shell::of(&store.cluster);
    shell.output("volumes create data --size 8MB");
    fs::write(store.path("NodePublishVolume.error"), "the array is offline").unwrap();
    let failed = finish(&mut shell.command("run --volume data:data true"));
    assert!(failed.code != Some(0) && failed.stderr.contains("the array is offline"), "{failed:?}");
    assert!(shell.output("volumes inspect data").contains("the array is offline"));
    fs::remove_file(store.path("NodePublishVolume.error")).unwrap();
    shell.output("run --volume data:data true");
}
