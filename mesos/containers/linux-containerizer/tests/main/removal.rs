//! Tests for removing the sandboxes of standalone containers.

use std::fs::{self, File};
use std::time::SystemTime;

use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::ContainerConfig;
use mesos_testing::SmallDisk;

use crate::fixture::{self, Fixture, SANDBOX_AGE_MAX, exited, run, shell, until};

fixture::tests![
    contract_of_all_containerizers_holds,
    expired_sandboxes_are_removed_unless_their_containers_are_running,
    launch_waits_for_removal_of_the_previous_sandbox,
    removal_does_not_cross_mount_points,
    undetected_mount_is_not_deleted,
];

async fn launch(f: &Fixture, id: &ContainerId, script: &str) {
    let config = ContainerConfig { standalone: true, ..f.config(id, shell(script)) };
    f.containerizer.launch(id, config).await.unwrap();
}

fn contract_of_all_containerizers_holds() {
    run(|f| async {
        crate::contract::check(&*f.containerizer, &f.sandbox(&"root".into()), &shell("exec sleep 600")).await;
        f
    });
}

fn expired_sandboxes_are_removed_unless_their_containers_are_running() {
    run(|f| async {
        let [running, young, old, unknown] = ["running", "young", "old", "unknown"].map(ContainerId::from);
        launch(&f, &running, "exec sleep 600").await;
        for id in [&young, &old] {
            // A sandbox's age is measured from its container's termination.
            launch(&f, id, "touch -d 2001-01-01 .").await;
            assert_eq!(f.wait(id).await, exited(0));
        }
        fs::create_dir(f.sandbox(&unknown)).unwrap();
        let long_ago = SystemTime::now() - 2 * SANDBOX_AGE_MAX;
        until(|| {
            for sandbox in [&running, &old, &unknown].into_iter().flat_map(|id| File::open(f.sandbox(id))) {
                sandbox.set_modified(long_ago).unwrap();
            }
            ![f.sandbox(&old), f.runtime(&old), f.sandbox(&unknown)].iter().any(|path| path.exists())
        })
        .await;
        assert_eq!(f.containerizer.wait(&old).await, Ok(None));
        assert_eq!(f.wait(&young).await, exited(0));
        assert!(f.sandbox(&running).exists() && f.sandbox(&young).exists());
        f
    });
}

fn launch_waits_for_removal_of_the_previous_sandbox() {
    run(|f| async {
        let id = ContainerId::from("c");
        // As after a reboot, the sandbox has no runtime state.
        for number in 0..500 {
            fs::create_dir_all(f.sandbox(&id).join(number.to_string())).unwrap();
        }
        let removed = f.containerizer.remove(&id);
        launch(&f, &id, "ls").await;
        assert_eq!((removed.await, f.wait(&id).await), (Ok(()), exited(0)));
        assert_eq!(f.read(&id, "stdout"), "stderr\nstdout\n");
        f
    });
}

fn removal_does_not_cross_mount_points() {
    run(|f| async {
        let id = ContainerId::from("c");
        let Some(disk) = SmallDisk::mount(&f.sandbox(&id).join("data"), 1) else { return f };
        fs::write(f.sandbox(&id).join("data/file"), "precious").unwrap();
        let error = f.containerizer.remove(&id).await.unwrap_err().to_string();
        assert!(error.contains("a filesystem is still mounted at") && error.ends_with("/c/data"), "{error}");
        assert_eq!(f.read(&id, "data/file"), "precious");
        drop(disk);
        f.containerizer.remove(&id).await.unwrap();
        assert!(!f.sandbox(&id).exists());
        f
    });
}

/// Covers a mount that is created after the mount table was read.
fn undetected_mount_is_not_deleted() {
    for place in ["data", "a/data", "a/b/data"] {
        let directory = tempfile::tempdir().unwrap();
        let Some(_disk) = SmallDisk::mount(&directory.path().join(place), 1) else { return };
        fs::write(directory.path().join(place).join("file"), "precious").unwrap();
        let removed = stout::fs::remove_dir(directory.path());
        // Its parent directories may have been moved.
        let mount = mesos_linux::mounts::below(directory.path()).unwrap().remove(0);
        let kept = fs::read_to_string(mount.join("file")).ok();
        mesos_linux::mounts::unmount(&mount).unwrap();
        assert_eq!((removed.is_err(), kept.as_deref()), (true, Some("precious")), "{place}");
    }
}
