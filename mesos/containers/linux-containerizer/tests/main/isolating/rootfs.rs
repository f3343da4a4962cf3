//! Tests for what is and is not reachable from a container with its own root filesystem.

use std::fs::{self, File};
use std::os::fd::AsRawFd;
use std::os::unix::fs::symlink;
use std::process::Command;

use mesos_api::v1::{self, ContainerId};
use mesos_linux_containerizer::{ContainerClass, ContainerConfig, Helper, IsolationOptions, PULL, Volume};
use mesos_provisioner::RuntimeConfig;
use serde_json::json;

use super::files::root;
use super::{container, isolated, isolated_with, resource};
use crate::fixture::{self, Fixture, LAUNCH, exited, nested, shell, until};

fixture::tests![
    allowed_devices_appear_in_a_rootfs,
    image_cannot_overwrite_the_agent_executable,
    image_working_directory_cannot_escape_to_the_host,
    volumes_can_be_added_and_removed_in_a_running_container_with_rootfs,
    name_servers_reach_the_rootfs_when_resolv_conf_is_a_symlink_in_host_and_image,
];

pub(super) fn with_root(f: &Fixture, id: &ContainerId, script: &str) -> ContainerConfig {
    let rootfs = f.directory.path().join("roots").join(&id.value);
    let container = container(|container| container.volumes = root(&rootfs));
    ContainerConfig { container, rootfs: Some(rootfs), ..f.config(id, shell(script)) }
}

/// Opens the executable of the process whose pid is in the given file, once that process runs the container's
/// command.
async fn program_of(pid: std::path::PathBuf) -> File {
    let file = |name| format!("/proc/{}/{name}", fs::read_to_string(&pid).unwrap_or_default().trim());
    until(|| fs::read_to_string(file("cmdline")).is_ok_and(|line| line.ends_with("\0pull\0"))).await;
    File::open(file("exe")).unwrap()
}

/// CVE-2019-5736: an image executes `/proc/self/exe`, keeps that file open, and overwrites it after the
/// process exits.
fn image_cannot_overwrite_the_agent_executable() {
    isolated("filesystem/linux", |f| async {
        let program = f.directory.path().join("agent");
        let copied = Command::new("cp").arg(std::env::current_exe().unwrap()).arg(&program).status();
        assert!(copied.unwrap().success());
        let f = f.restarted_with(Helper { program, arguments: vec![LAUNCH.into()] }).await;
        // This command blocks on its input.
        let json = json!({ "shell": false, "value": "/proc/self/exe", "arguments": ["x", LAUNCH, PULL] });
        let command: v1::CommandInfo = mesos_api::json::from_value(&json).unwrap();
        let [own, task] = ["own", "task"].map(ContainerId::from);
        let debug = nested(&own, "debug");
        let mut held = Vec::new();
        let debug_config = ContainerConfig { class: ContainerClass::Debug, ..ContainerConfig::default() };
        for (id, mut config) in [(&own, with_root(&f, &own, "")), (&debug, debug_config)] {
            config.command = command.clone();
            config.container.get_or_insert(container(|_| ()).unwrap()).tty_info = Some(Default::default());
            f.containerizer.launch(id, config).await.unwrap();
            held.push(program_of(f.runtime(id).join("command_pid")).await);
        }
        let script = format!("sleep 600 | MESOS_TASK_COMMAND='{json}' $MESOS_TASK_LAUNCHER & echo $!; wait");
        let config = ContainerConfig { image_is_for_task: true, ..with_root(&f, &task, &script) };
        f.containerizer.launch(&task, config).await.unwrap();
        held.push(program_of(f.sandbox(&task).join("stdout")).await);
        for id in [&own, &task] {
            f.containerizer.destroy(id).await.unwrap();
        }
        for file in held {
            let error = fs::write(format!("/proc/self/fd/{}", file.as_raw_fd()), "evil").unwrap_err();
            assert_eq!(error.kind(), std::io::ErrorKind::ReadOnlyFilesystem);
        }
        f
    });
}

fn image_working_directory_cannot_escape_to_the_host() {
    isolated("filesystem/linux,docker/runtime", |f| async {
        let outside = f.directory.path().join("outside");
        fs::create_dir(&outside).unwrap();
        let way = format!("/proc/{}/root{}", std::process::id(), outside.display());
        let directories = [("there", way.clone()), ("new", format!("{way}/new")), ("decent", "/a/b".into())];
        for (name, directory) in directories {
            let id = ContainerId::from(name);
            let image = Some(RuntimeConfig { working_dir: Some(directory), ..RuntimeConfig::default() });
            let config = ContainerConfig { image, ..with_root(&f, &id, "touch file") };
            f.containerizer.launch(&id, config).await.unwrap();
            assert_eq!(f.wait(&id).await == exited(0), name == "decent", "{}", f.read(&id, "stderr"));
        }
        assert_eq!(fs::read_dir(outside).unwrap().count(), 0);
        f
    });
}

pub(super) async fn run_debug(f: &Fixture, id: ContainerId, script: &str) -> String {
    let config = ContainerConfig { class: ContainerClass::Debug, ..f.config(&id, shell(script)) };
    f.containerizer.launch(&id, config).await.unwrap();
    assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
    f.read(&id, "stdout")
}

fn volumes_can_be_added_and_removed_in_a_running_container_with_rootfs() {
    isolated("filesystem/linux,namespaces/pid", |f| async {
        let [a, b, c] = ["a", "b", "c"].map(|name| {
            let directory = f.directory.path().join(name);
            fs::create_dir(&directory).unwrap();
            fs::write(directory.join("name"), name).unwrap();
            Volume { path: format!("data/{name}").into(), directory }
        });
        let id = ContainerId::from("c");
        let config = ContainerConfig {
            volumes: [a.clone()].into(),
            standalone: true,
            ..with_root(&f, &id, "exec sleep 600")
        };
        // Request the update before there is a root filesystem to mount into.
        let launched = f.containerizer.launch(&id, config);
        f.containerizer
            .update(&id, Vec::new(), Default::default(), [a.clone(), b.clone()].into())
            .await
            .unwrap();
        launched.await.unwrap();
        assert_eq!(run_debug(&f, nested(&id, "1"), "cat data/*/name && touch data/b/new").await, "ab");
        assert!(b.directory.join("new").exists() && !f.sandbox(&id).join("data/b/name").exists());

        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let disk = json!({ "volume": { "container_path": "data/c", "mode": "RO" } });
        let disk =
            v1::Resource { disk: Some(mesos_api::json::from_value(&disk).unwrap()), ..resource("disk", 1.0) };
        f.containerizer.update(&id, vec![disk], Default::default(), [c].into()).await.unwrap();
        assert_eq!(run_debug(&f, nested(&id, "2"), "cat data/*/name && ! touch data/c/new").await, "c");

        // A symlink to a host directory does not resolve.
        symlink(&a.directory, f.sandbox(&id).join("out")).unwrap();
        let misled = Volume { path: "out/b".into(), ..b };
        assert!(f.containerizer.update(&id, Vec::new(), Default::default(), [misled].into()).await.is_err());
        assert!(a.directory.join("name").exists() && !a.directory.join("b").exists());
        f
    });
}

/// This is the setup with systemd-resolved, which runs on the host but not in the image.
fn name_servers_reach_the_rootfs_when_resolv_conf_is_a_symlink_in_host_and_image() {
    const WITHIN: &str = "MESOS_TEST_OWN_ETC";
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("container isolation requires root");
    }
    if std::env::var_os(WITHIN).is_none() {
        // Rerun this test in a process with a private `/etc`.
        let mut again = Command::new("unshare");
        again.args(["--mount", "sh", "-c", "mount -t tmpfs tmpfs /etc && exec \"$0\" name_servers_reach"]);
        let output = again.arg(std::env::current_exe().unwrap()).env(WITHIN, "1").output().unwrap();
        return assert!(String::from_utf8_lossy(&output.stdout).contains("ok. 1 passed"), "{output:?}");
    }
    isolated("filesystem/linux", |f| async {
        let resolver = f.directory.path().join("stub-resolv.conf");
        fs::write(&resolver, "nameserver 127.0.0.53\n").unwrap();
        symlink(resolver, "/etc/resolv.conf").unwrap();
        let id = ContainerId::from("c");
        let config = with_root(&f, &id, "cat /etc/resolv.conf");
        symlink("../run/nowhere", config.rootfs.as_ref().unwrap().join("etc/resolv.conf")).unwrap();
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "nameserver 127.0.0.53\n");
        f
    });
}

fn allowed_devices_appear_in_a_rootfs() {
    let device = json!({ "device": { "path": "/dev/fuse" }, "access": { "read": true, "write": true } });
    for (isolation, code) in [("filesystem/linux", 1), ("filesystem/linux,linux/devices", 0)] {
        let options = IsolationOptions {
            isolation: isolation.into(),
            allowed_devices: Some(
                mesos_api::json::from_value(&json!({ "allowed_devices": [device] })).unwrap(),
            ),
            ..IsolationOptions::default()
        };
        isolated_with(options, |f| async move {
            let id = ContainerId::from("c");
            f.containerizer.launch(&id, with_root(&f, &id, "test -c /dev/fuse")).await.unwrap();
            assert_eq!(f.wait(&id).await, exited(code), "{isolation}");
            f
        });
    }
}
