//! Device access tests for cgroups v1 and v2. The device nodes have no drivers, so a permitted open fails
//! with a different error than a denied one.

use std::fs;

use mesos_api::v1::ContainerId;
use mesos_linux::cgroups::Hierarchies;
use mesos_linux_containerizer::{ContainerConfig, IsolationOptions};
use nix::sys::stat::{Mode, SFlag, makedev, mknod};
use serde_json::json;

use super::{isolated_with, resource};
use crate::fixture::{self, Fixture, nested, shell};

fixture::tests![only_allowed_devices_are_accessible, gpus_are_assigned_exclusively];

/// Creates the given `/dev/nvidiaN` nodes and runs a test with the host's default cgroups version and again
/// with v2.
pub(super) fn in_both_versions(
    numbers: &[u64],
    options: IsolationOptions,
    test: impl AsyncFn(Fixture) -> Fixture,
) {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("creating device nodes requires root");
    }
    let path = |number: &u64| format!("/dev/nvidia{number}");
    for number in numbers {
        let _ = fs::remove_file(path(number));
        mknod(path(number).as_str(), SFlag::S_IFCHR, Mode::S_IRWXU, makedev(195, *number)).unwrap();
    }
    isolated_with(options.clone(), |f| test(f));
    match Hierarchies::mounted().unwrap().unified() {
        Some(unified) => {
            isolated_with(IsolationOptions { cgroups_hierarchy: unified.path, ..options }, |f| async {
                let id = ContainerId::from("where");
                f.run(&id, "grep -e ^0: -e :devices: /proc/self/cgroup | grep where | cut -d: -f1").await;
                assert_eq!(f.read(&id, "stdout"), "0\n");
                test(f).await
            })
        }
        None => mesos_testing::skip("cgroups v2 is not mounted"),
    }
    numbers.iter().for_each(|number| fs::remove_file(path(number)).unwrap());
}

async fn is_permitted(f: &Fixture, id: &ContainerId, script: &str) -> bool {
    let probe = nested(id, "probe");
    f.run(&probe, script).await;
    let stderr = f.read(&probe, "stderr");
    f.containerizer.remove(&probe).await.unwrap();
    !stderr.contains("Operation not permitted")
}

fn only_allowed_devices_are_accessible() {
    let allowed = json!({ "allowed_devices": [{ "device": { "path": "/dev/nvidia250" }, "access": { "read": true } }] });
    let options = IsolationOptions {
        isolation: "cgroups/devices".into(),
        allowed_devices: Some(mesos_api::json::from_value(&allowed).unwrap()),
        ..IsolationOptions::default()
    };
    in_both_versions(&[250], options, async |f| {
        let id = ContainerId::from("c");
        f.launch(&id, "exec sleep 600").await;
        for (script, expected) in [
            (": <>/dev/zero", true),
            (": </dev/nvidia250", true),
            (": >/dev/nvidia250", false),
            (": <>/dev/nvidia250", false),
            ("mknod a c 1 11; mknod b b 195 250", true),
            ("mknod minor c 1 11; : <minor", false),
            ("mknod major c 196 250; : <major", false),
            ("mknod kind b 195 250; : <kind", false),
        ] {
            assert_eq!(is_permitted(&f, &id, script).await, expected, "{script}");
        }
        f
    });
}

fn gpus_are_assigned_exclusively() {
    let options = IsolationOptions {
        isolation: "cgroups/devices,gpu/nvidia".into(),
        nvidia_gpu_devices: Some("251,252".into()),
        ..IsolationOptions::default()
    };
    let launch = |f: &Fixture, id: &ContainerId| {
        let resources = vec![resource("gpus", 1.0)];
        let config = ContainerConfig { resources, standalone: true, ..f.config(id, shell("exec sleep 600")) };
        f.containerizer.launch(id, config)
    };
    let has = async |f: &Fixture, id: &ContainerId| {
        [is_permitted(f, id, ": </dev/nvidia251").await, is_permitted(f, id, ": </dev/nvidia252").await]
    };
    in_both_versions(&[251, 252], options, async |f| {
        let [one, other, more] = ["one", "other", "more"].map(ContainerId::from);
        launch(&f, &one).await.unwrap();
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        launch(&f, &other).await.unwrap();
        assert_eq!((has(&f, &one).await, has(&f, &other).await), ([true, false], [false, true]));
        let error = launch(&f, &more).await.unwrap_err().to_string();
        assert!(error.contains("1 gpus were requested, but only 0 are available"), "{error}");
        for (id, gpus) in [(&one, 0.0), (&other, 2.0)] {
            f.containerizer
                .update(id, vec![resource("gpus", gpus)], Default::default(), Default::default())
                .await
                .unwrap();
        }
        assert_eq!((has(&f, &one).await, has(&f, &other).await), ([false, false], [true, true]));
        assert!(is_permitted(&f, &one, ": </dev/zero").await);
        f
    });
}
