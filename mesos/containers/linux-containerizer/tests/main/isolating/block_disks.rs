//! Tests for volumes that are devices or symlinks. The device nodes have no drivers, so a permitted open
//! fails with a different error than a denied one.

use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::{Path, PathBuf};

use mesos_api::v1::{ContainerId, Resource};
use mesos_linux::mounts::{PathHandle, Tree, unmount};
use mesos_linux_containerizer::{ContainerConfig, IsolationOptions, Volume};
use nix::sys::stat::{Mode, SFlag, makedev, mknod};
use nix::unistd::User;
use serde_json::json;

use super::devices::in_both_versions;
use super::rootfs::{run_debug, with_root};
use super::{container, isolated_with, lose_in_reboot, resource};
use crate::fixture::{self, Fixture, exited, nested, shell, until};

fixture::tests![
    block_disk_is_usable_by_a_non_root_user_in_every_kind_of_container,
    block_disk_follows_updates_with_and_without_a_rootfs,
    block_disk_rules_coexist_with_gpus,
    device_permissions_are_restored_after_restarts_and_reboots,
    block_disk_is_not_charged_to_the_sandbox,
    volume_that_is_a_symlink_has_an_owner_and_a_mode,
    volumes_on_read_only_mounts_do_not_fail_a_launch,
];

/// Defines the shell function `check`, which prints whether a device can be opened for reading and writing.
pub(super) const OPEN: &str = "opens() { dd count=0 conv=notrunc $1 2>&1 | grep -q 'No such device' && printf $2 || printf -; }; \
     check() { opens if=$1 r; opens of=$1 w; echo; };";

/// Creates a block device node with a major number that is reserved for experiments.
pub(super) fn device(path: PathBuf, minor: u64) -> PathBuf {
    mknod(&path, SFlag::S_IFBLK, Mode::S_IRUSR | Mode::S_IWUSR, makedev(125, minor)).unwrap();
    path
}

pub(super) fn nobody() -> u32 {
    User::from_name("nobody").unwrap().unwrap().uid.as_raw()
}

pub(super) fn owner(path: &Path) -> u32 {
    path.metadata().unwrap().uid()
}

pub(super) fn as_nobody(config: ContainerConfig) -> ContainerConfig {
    ContainerConfig { user: Some("nobody".into()), ..config }
}

/// Returns an executor that runs `script` as a task with its own root filesystem.
pub(super) fn run_task(f: &Fixture, id: &ContainerId, script: &str) -> ContainerConfig {
    let environment = [("MESOS_TASK_COMMAND".to_owned(), json!({ "value": script }).to_string())].into();
    ContainerConfig { image_is_for_task: true, environment, ..with_root(f, id, "$MESOS_TASK_LAUNCHER") }
}

fn with_work_dir(isolation: &str, test: impl AsyncFnOnce(Fixture) -> Fixture) {
    let work = tempfile::tempdir().unwrap();
    let options =
        IsolationOptions { isolation: isolation.into(), work_dir: work.path().into(), ..Default::default() };
    isolated_with(options, |f| test(f));
}

fn disk(f: &Fixture, name: &str, minor: u64) -> Volume {
    Volume { path: Path::new("devices").join(name), directory: device(f.directory.path().join(name), minor) }
}

fn block(volume: Option<(&str, &str)>) -> Resource {
    let mut disk = json!({ "source": { "type": "BLOCK" } });
    if let Some((path, mode)) = volume {
        disk["volume"] = json!({ "container_path": path, "mode": mode });
    }
    Resource { disk: Some(mesos_api::json::from_value(&disk).unwrap()), ..resource("disk", 64.0) }
}

fn block_disk_is_usable_by_a_non_root_user_in_every_kind_of_container() {
    with_work_dir("filesystem/linux,cgroups/devices", async |f| {
        let [rw, ro] = [disk(&f, "rw", 1), disk(&f, "ro", 2)];
        let script = format!("{OPEN} check devices/rw; check devices/ro");
        let [plain, image, task, group] = ["plain", "image", "task", "group"].map(ContainerId::from);
        let with_disks = |config| ContainerConfig {
            resources: vec![block(None), block(Some(("devices/ro", "RO")))],
            volumes: [rw.clone(), ro.clone()].into(),
            ..as_nobody(config)
        };
        for (id, config) in [
            (&plain, f.config(&plain, shell(&script))),
            (&image, with_root(&f, &image, &script)),
            (&task, run_task(&f, &task, &script)),
        ] {
            f.containerizer.launch(id, with_disks(config)).await.unwrap();
            assert_eq!(f.wait(id).await, exited(0), "{id}: {}", f.read(id, "stderr"));
            assert_eq!(f.read(id, "stdout"), "rw\nr-\n", "{id}");
            assert_eq!([owner(&rw.directory), owner(&ro.directory)], [0, 0]);
        }
        f.containerizer.launch(&group, with_disks(f.config(&group, shell("exec sleep 600")))).await.unwrap();
        let of_parent = |path| {
            let source =
                json!({ "type": "SANDBOX_PATH", "sandbox_path": { "type": "PARENT", "path": path } });
            mesos_api::json::from_value(&json!({ "container_path": path, "mode": "RW", "source": source }))
                .unwrap()
        };
        let child = nested(&group, "child");
        let container = container(|info| info.volumes = ["devices/rw", "devices/ro"].map(of_parent).into());
        f.containerizer
            .launch(&child, ContainerConfig { container, ..f.config(&child, shell(&script)) })
            .await
            .unwrap();
        assert_eq!(f.wait(&child).await, exited(0), "{}", f.read(&child, "stderr"));
        assert_eq!(f.read(&child, "stdout"), "rw\nr-\n");
        f
    });
}

fn block_disk_follows_updates_with_and_without_a_rootfs() {
    with_work_dir("filesystem/linux,cgroups/devices", async |f| {
        let node = disk(&f, "node", 1);
        let file = Volume { path: "file".into(), directory: f.directory.path().join("file") };
        fs::write(&file.directory, "").unwrap();
        let [plain, image] = ["plain", "image"].map(ContainerId::from);
        let script = "echo >up; exec sleep 600";
        for (id, config) in
            [(&plain, f.config(&plain, shell(script))), (&image, with_root(&f, &image, script))]
        {
            f.containerizer.launch(id, as_nobody(config)).await.unwrap();
            f.wait_for_file(id, "up").await;
            let script = format!("{OPEN} check devices/node; (echo new >>file) && echo written; true");
            for (mode, expected) in [("RO", "r-\n"), ("RW", "rw\nwritten\n")] {
                let resources = ["devices/node", "file"].map(|path| block(Some((path, mode))));
                f.containerizer
                    .update(id, resources.into(), Default::default(), [node.clone(), file.clone()].into())
                    .await
                    .unwrap();
                assert_eq!(run_debug(&f, nested(id, mode), &script).await, expected, "{id}");
                if id == &image || mode == "RW" {
                    f.containerizer.update(id, Vec::new(), Default::default(), [].into()).await.unwrap();
                    assert_eq!([owner(&node.directory), owner(&file.directory)], [0, 0]);
                    run_debug(
                        &f,
                        nested(id, &format!("after{mode}")),
                        "! test -b devices/node && ! test -s file",
                    )
                    .await;
                }
            }
        }
        assert_eq!(fs::read_to_string(&file.directory).unwrap(), "new\nnew\n");
        f
    });
}

fn block_disk_rules_coexist_with_gpus() {
    let options = IsolationOptions {
        isolation: "cgroups/devices,gpu/nvidia".into(),
        nvidia_gpu_devices: Some("253".into()),
        ..IsolationOptions::default()
    };
    in_both_versions(&[253], options, async |f| {
        let (id, node, gpu) = (ContainerId::from("c"), disk(&f, "node", 1), resource("gpus", 1.0));
        let script = format!("{OPEN} check {}; check /dev/nvidia253", node.directory.display());
        let config = ContainerConfig {
            resources: vec![gpu.clone(), block(None)],
            volumes: [node.clone()].into(),
            standalone: true,
            ..f.config(&id, shell("exec sleep 600"))
        };
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(run_debug(&f, nested(&id, "launched"), &script).await, "rw\nrw\n");
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        for (name, resources, volume, expected) in [
            ("gpu", vec![gpu.clone()], None, "--\nrw\n"),
            ("both", vec![gpu, block(Some(("devices/node", "RO")))], Some(&node), "r-\nrw\n"),
            ("disk", vec![block(None)], Some(&node), "rw\n--\n"),
        ] {
            f.containerizer
                .update(&id, resources, Default::default(), volume.into_iter().cloned().collect())
                .await
                .unwrap();
            assert_eq!(run_debug(&f, nested(&id, name), &script).await, expected, "{name}");
        }
        f
    });
}

fn device_permissions_are_restored_after_restarts_and_reboots() {
    with_work_dir("filesystem/posix", async |f| {
        let [kept, lost] =
            [("kept", 1), ("lost", 2)].map(|(name, minor)| (ContainerId::from(name), disk(&f, name, minor)));
        let access =
            |disk: &Volume| (owner(&disk.directory), disk.directory.metadata().unwrap().mode() & 0o777);
        for (id, disk) in [&kept, &lost] {
            let config = as_nobody(f.config(id, shell("chmod 666 devices/*; echo >up; exec sleep 600")));
            let config = ContainerConfig { volumes: [disk.clone()].into(), standalone: true, ..config };
            f.containerizer.launch(id, config).await.unwrap();
            f.wait_for_file(id, "up").await;
        }
        let f = f.restarted().await;
        lose_in_reboot(&f, &lost.0).await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        until(|| access(&lost.1) == (0, 0o600)).await;
        assert_eq!(access(&kept.1), (nobody(), 0o666));
        f.containerizer.destroy(&kept.0).await.unwrap();
        assert_eq!(access(&kept.1), (0, 0o600));
        f
    });
}

fn block_disk_is_not_charged_to_the_sandbox() {
    with_work_dir("disk/du", async |f| {
        let id = ContainerId::from("c");
        let config = ContainerConfig {
            resources: vec![resource("disk", 1.0), block(None), block(Some(("devices/b", "RW")))],
            volumes: [disk(&f, "a", 1), disk(&f, "b", 2)].into(),
            ..f.config(&id, shell("exec sleep 600"))
        };
        f.containerizer.launch(&id, config).await.unwrap();
        let usage = f.containerizer.usage(&id).await.unwrap();
        assert_eq!((usage.disk_limit_bytes, usage.disk_statistics.len()), (Some(1 << 20), 1));
        f
    });
}

fn volume_that_is_a_symlink_has_an_owner_and_a_mode() {
    with_work_dir("filesystem/linux", async |f| {
        let [plain, image] = ["plain", "image"].map(ContainerId::from);
        let script = "echo >up; exec sleep 600";
        for (id, config) in
            [(&plain, f.config(&plain, shell(script))), (&image, with_root(&f, &image, script))]
        {
            let [a, b, c] = ["a", "b", "c"].map(|name| {
                let directory = f.directory.path().join(format!("{id}-{name}"));
                fs::create_dir(directory.with_extension("real")).unwrap();
                symlink(directory.with_extension("real"), &directory).unwrap();
                Volume { path: name.into(), directory }
            });
            let read_only = |path| {
                let disk = json!({ "volume": { "container_path": path, "mode": "RO" } });
                Resource { disk: Some(mesos_api::json::from_value(&disk).unwrap()), ..resource("disk", 1.0) }
            };
            let (resources, volumes) = (vec![read_only("b")], [a.clone(), b].into());
            f.containerizer
                .launch(id, ContainerConfig { resources, volumes, ..as_nobody(config) })
                .await
                .unwrap();
            f.wait_for_file(id, "up").await;
            run_debug(&f, nested(id, "1"), "touch a/new && ls b/ && ! touch b/new").await;
            f.containerizer
                .update(id, vec![read_only("c")], Default::default(), [a, c].into())
                .await
                .unwrap();
            run_debug(&f, nested(id, "2"), "rm a/new && ls c/ && ! touch c/new").await;
        }
        f
    });
}

/// A read-only bind mount on the host, which is unmounted on drop.
struct ReadOnlyMount(Volume);

impl ReadOnlyMount {
    fn new(source: &Path, target: &Path) -> Self {
        let [source, place] = [source, target].map(|path| PathHandle::at(path).unwrap());
        Tree::of(&source).unwrap().attach(&place, true).unwrap();
        Self(Volume { path: target.file_name().unwrap().into(), directory: target.into() })
    }
}

impl Drop for ReadOnlyMount {
    fn drop(&mut self) {
        let _ = unmount(&self.0.directory);
    }
}

fn volumes_on_read_only_mounts_do_not_fail_a_launch() {
    with_work_dir("filesystem/linux", async |f| {
        let [directory, published] = ["directory", "published"].map(|name| f.directory.path().join(name));
        let (id, node) = (ContainerId::from("c"), disk(&f, "node", 1).directory);
        fs::create_dir(&directory).unwrap();
        fs::write(&published, "").unwrap();
        let mounts = [ReadOnlyMount::new(&directory, &directory), ReadOnlyMount::new(&node, &published)];
        let config = ContainerConfig {
            resources: vec![block(Some(("published", "RO")))],
            volumes: mounts.iter().map(|mount| mount.0.clone()).collect(),
            ..as_nobody(f.config(&id, shell(&format!("{OPEN} ls directory/ && check published"))))
        };
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!((f.read(&id, "stdout").as_str(), owner(&node), owner(&directory)), ("r-\n", 0, 0));
        f
    });
}
