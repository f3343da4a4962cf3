//! Tests for `volume/csi`.

mod manager;

use std::fs;
use std::process::Command;
use std::sync::Arc;

use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::{
    ContainerClass, ContainerConfig, CsiVolumesHandle, Isolation, IsolationOptions,
};
use serde_json::{Value, json};

use super::block_disks::{OPEN, as_nobody, device, nobody, owner, run_task};
use super::rootfs::{run_debug, with_root};
use super::{container, isolated, isolated_with, lose_in_reboot};
use crate::fixture::{self, Fixture, exited, nested, shell, until};
use manager::Manager;

fixture::tests![
    csi_isolator_names_its_missing_prerequisites,
    csi_volumes_are_mounted_in_every_kind_of_container,
    invalid_csi_volume_is_rejected_before_it_is_published,
    csi_volume_belongs_to_its_first_writer,
    csi_volume_is_released_after_failures_restarts_and_reboots,
    slow_publish_blocks_neither_other_containers_nor_its_destroy,
    csi_block_volume_is_accessible_only_while_its_container_runs,
    csi_secrets_reach_the_manager_but_not_the_disk,
];

fn with_manager(test: impl AsyncFnOnce(Fixture, &Manager) -> Fixture) {
    let manager = Arc::new(Manager::new());
    let options = IsolationOptions {
        isolation: "filesystem/linux,volume/csi,cgroups/devices".into(),
        csi_volumes: Some(CsiVolumesHandle(Arc::<Manager>::clone(&manager))),
        work_dir: manager.path("work"),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| test(f, &manager));
    assert_eq!(manager.uses(), [""; 0]);
}

fn csi(id: &str, path: &str, mode: &str) -> Value {
    let capability = json!({ "mount": {}, "access_mode": { "mode": "MULTI_NODE_MULTI_WRITER" } });
    let provisioning = json!({ "volume_id": id, "volume_capability": capability });
    let volume = json!({ "plugin_name": "mock", "static_provisioning": provisioning });
    json!({ "container_path": path, "mode": mode, "source": { "type": "CSI_VOLUME", "csi_volume": volume } })
}

/// Sets a field of a volume's `static_provisioning`.
fn with(mut volume: Value, field: &str, value: Value) -> Value {
    volume["source"]["csi_volume"]["static_provisioning"][field] = value;
    volume
}

fn block(id: &str, path: &str, mode: &str) -> Value {
    let capability = json!({ "block": {}, "access_mode": { "mode": "MULTI_NODE_MULTI_WRITER" } });
    with(csi(id, path, mode), "volume_capability", capability)
}

fn mounting(mut config: ContainerConfig, volumes: &[Value]) -> ContainerConfig {
    let info = config.container.get_or_insert(container(|_| ()).unwrap());
    info.volumes.extend(volumes.iter().map(|volume| mesos_api::json::from_value(volume).unwrap()));
    config
}

fn config(f: &Fixture, id: &ContainerId, script: &str, volumes: &[Value]) -> ContainerConfig {
    mounting(ContainerConfig { standalone: id.parent.is_none(), ..f.config(id, shell(script)) }, volumes)
}

async fn succeeds(f: &Fixture, id: &ContainerId, config: ContainerConfig) {
    f.containerizer.launch(id, config).await.unwrap();
    assert_eq!(f.wait(id).await, exited(0), "{id}: {}", f.read(id, "stderr"));
}

async fn launch_error(f: &Fixture, volumes: &[Value]) -> String {
    let id = ContainerId::from("failing");
    f.containerizer.launch(&id, config(f, &id, "true", volumes)).await.unwrap_err().to_string()
}

fn csi_isolator_names_its_missing_prerequisites() {
    isolated("filesystem/linux", |f| async {
        for (isolation, text) in [
            ("volume/csi", "filesystem/linux is required"),
            ("filesystem/linux,volume/csi", "set --csi_plugin_config_dir"),
        ] {
            let launcher = Some("posix".into());
            let options =
                IsolationOptions { isolation: isolation.into(), launcher, ..IsolationOptions::default() };
            let error = Isolation::new(options).unwrap_err().to_string();
            assert!(error.contains(text), "{error}");
        }
        let error = launch_error(&f, &[csi("a", "data", "RW")]).await;
        assert!(error.contains("CSI_VOLUME require --isolation=filesystem/linux,volume/csi"), "{error}");
        f
    });
}

fn csi_volumes_are_mounted_in_every_kind_of_container() {
    with_manager(async |f, manager| {
        let [plain, image, task] = ["plain", "image", "task"].map(ContainerId::from);
        let (child, absolute) = (nested(&plain, "child"), f.directory.path().join("absolute"));
        fs::create_dir(&absolute).unwrap();
        let absolute = absolute.to_str().unwrap();
        let volumes = [csi("a", "in/rw", "RW"), csi("b", "b", "RO"), csi("a", absolute, "RO")];
        let script = |name| {
            format!("touch in/rw/{name} && ls {absolute}/{name} && ! touch {absolute}/x && ! touch b/x")
        };

        f.containerizer
            .launch(&plain, config(&f, &plain, "echo >up; exec sleep 600", &volumes))
            .await
            .unwrap();
        assert_eq!(
            manager.state.lock().calls.iter().map(|(_, read_only)| *read_only).collect::<Vec<_>>(),
            [false, true]
        );
        f.wait_for_file(&plain, "up").await;
        run_debug(&f, nested(&plain, "debug"), &script("debug")).await;
        succeeds(&f, &child, config(&f, &child, &script("child"), &volumes)).await;
        succeeds(&f, &image, mounting(with_root(&f, &image, &script("image")), &volumes)).await;
        succeeds(&f, &task, mounting(run_task(&f, &task, &script("task")), &volumes)).await;
        assert_eq!(fs::read_dir(manager.path("a")).unwrap().count(), 4);
        assert_eq!(fs::read_dir(absolute).unwrap().count(), 0);
        assert_eq!(manager.uses(), ["plain:a", "plain:b"]);

        let debug = nested(&plain, "own");
        let own = ContainerConfig { class: ContainerClass::Debug, ..config(&f, &debug, "true", &volumes) };
        let error = f.containerizer.launch(&debug, own).await.unwrap_err().to_string();
        assert!(error.contains("cannot have its own volumes"), "{error}");
        f
    });
}

fn invalid_csi_volume_is_rejected_before_it_is_published() {
    with_manager(async |f, manager| {
        let valid = || csi("b", "data", "RW");
        let set = |field: &str, value| {
            let mut volume = valid();
            volume[field] = value;
            volume
        };
        let source = |volume| set("source", json!({ "type": "CSI_VOLUME", "csi_volume": volume }));
        let mode = |mode| {
            with(valid(), "volume_capability", json!({ "mount": {}, "access_mode": { "mode": mode } }))
        };
        let secret = |secret| with(valid(), "node_stage_secrets", json!([{ "key": "k", "value": secret }]));
        for (volume, text) in [
            (set("source", json!({ "type": "CSI_VOLUME" })), "'source.csi_volume' is required"),
            (set("source", json!({ "csi_volume": { "plugin_name": "mock" } })), "requires the 'source.type'"),
            (set("host_path", json!("/")), "cannot be combined with 'host_path'"),
            (source(json!({ "plugin_name": "" })), "'plugin_name' must not be empty"),
            (source(json!({ "plugin_name": "mock" })), "'static_provisioning' is required"),
            (csi("", "data", "RW"), "'volume_id' must not be empty"),
            (
                with(
                    valid(),
                    "volume_capability",
                    json!({ "access_mode": { "mode": "SINGLE_NODE_WRITER" } }),
                ),
                "requires 'block' or 'mount'",
            ),
            (mode("UNKNOWN"), "'access_mode.mode' must not be UNKNOWN"),
            (mode("MULTI_NODE_READER_ONLY"), "'mode' must be RO"),
            (secret(json!({ "type": "REFERENCE", "reference": { "name": "db" } })), "--secret_resolver"),
            (
                secret(json!({ "type": "VALUE", "value": { "data": "/w==" } })),
                "'node_stage_secrets': the secret is not valid UTF-8",
            ),
            (block("a", "data", "RW"), "a different 'static_provisioning'"),
            (csi("b", "/does/not/exist", "RW"), "the mount point does not exist"),
        ] {
            let error = launch_error(&f, &[csi("a", "first", "RW"), volume]).await;
            assert!(error.contains(text), "{error}");
        }
        assert_eq!(manager.state.lock().calls, []);
        f
    });
}

fn csi_volume_belongs_to_its_first_writer() {
    with_manager(async |f, manager| {
        let [first, second, third] = ["first", "second", "third"].map(ContainerId::from);
        f.containerizer
            .launch(&first, config(&f, &first, "exec sleep 600", &[csi("a", "a", "RW")]))
            .await
            .unwrap();
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let volumes = [csi("a", "a", "RW"), csi("b", "b", "RO")];
        succeeds(&f, &second, as_nobody(config(&f, &second, "true", &volumes))).await;
        assert_eq!([owner(&manager.path("a")), owner(&manager.path("b"))], [0, 0]);
        f.containerizer.destroy(&first).await.unwrap();
        fs::write(manager.path("a/old"), "").unwrap();
        succeeds(&f, &third, as_nobody(config(&f, &third, "touch a/new", &volumes))).await;
        assert_eq!([owner(&manager.path("a")), owner(&manager.path("a/old"))], [nobody(), 0]);
        f
    });
}

fn csi_volume_is_released_after_failures_restarts_and_reboots() {
    with_manager(async |f, manager| {
        for (volume, text) in [
            (csi("absent", "data", "RW"), "failed to publish volume 'absent' of plugin 'mock': NOT_FOUND"),
            (block("b", "data", "RW"), "expected a device"),
        ] {
            let error = launch_error(&f, &[csi("a", "a", "RW"), volume]).await;
            assert!(error.contains(text), "{error}");
            assert_eq!(manager.uses(), [""; 0]);
        }
        let [kept, lost] = ["kept", "lost"].map(ContainerId::from);
        for id in [&kept, &lost] {
            f.containerizer
                .launch(id, config(&f, id, "echo >up; exec sleep 600", &[csi("a", "a", "RW")]))
                .await
                .unwrap();
            f.wait_for_file(id, "up").await;
        }
        let f = f.restarted().await;
        lose_in_reboot(&f, &lost).await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        until(|| manager.uses() == ["kept:a"]).await;

        manager.state.lock().fails_to_release = true;
        f.containerizer.destroy(&kept).await.unwrap();
        assert_eq!(manager.uses(), ["kept:a"]);
        manager.state.lock().fails_to_release = false;
        until(|| manager.uses().is_empty()).await;
        f
    });
}

fn slow_publish_blocks_neither_other_containers_nor_its_destroy() {
    with_manager(async |f, manager| {
        let [slow, fast] = ["slow", "fast"].map(ContainerId::from);
        let volumes = [csi("a", "a", "RW"), csi("slow", "slow", "RW")];
        let launched = f.containerizer.launch(&slow, config(&f, &slow, "touch a/ran", &volumes));
        until(|| manager.state.lock().pending.len() == 1).await;
        succeeds(&f, &fast, config(&f, &fast, "touch a/new", &volumes[..1])).await;
        f.containerizer.destroy(&slow).await.unwrap();
        assert!(launched.await.is_err() && manager.state.lock().pending[0].discard_requested());
        assert!(manager.uses().is_empty() && !manager.path("a/ran").exists());

        // The agent can also stop during a publish.
        drop(f.containerizer.launch(&slow, config(&f, &slow, "true", &volumes)));
        until(|| manager.state.lock().pending.len() == 2).await;
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        until(|| manager.uses().is_empty()).await;
        f
    });
}

fn csi_block_volume_is_accessible_only_while_its_container_runs() {
    with_manager(async |f, manager| {
        let [rw, ro] = [("rw", 1), ("ro", 2)].map(|(name, minor)| device(manager.path(name), minor));
        let root = ContainerId::from("root");
        let [reader, writer, later] = ["reader", "writer", "later"].map(|name| nested(&root, name));
        f.launch(&root, "exec sleep 600").await;
        let script = format!("{OPEN} check disk >result; exec sleep 600");
        let reading = config(&f, &reader, &script, &[block("ro", "disk", "RO")]);
        f.containerizer.launch(&reader, reading).await.unwrap();
        assert_eq!(f.wait_for_file(&reader, "result").await, "r-\n");

        let writing = as_nobody(with_root(&f, &writer, &format!("{OPEN} check /dev/disk")));
        succeeds(&f, &writer, mounting(writing, &[block("rw", "/dev/disk", "RW")])).await;
        assert_eq!((f.read(&writer, "stdout").as_str(), owner(&rw)), ("rw\n", 0));
        f.run(&later, &format!("{OPEN} check {}; check {}", rw.display(), ro.display())).await;
        assert_eq!(f.read(&later, "stdout"), "--\nr-\n");

        // A shared device passes to the next user when its owner's container terminates.
        let [first, second] = ["first", "second"].map(ContainerId::from);
        for (id, user) in [(&first, "daemon"), (&second, "nobody")] {
            let config = config(&f, id, "exec sleep 600", &[block("rw", "disk", "RW")]);
            f.containerizer.launch(id, ContainerConfig { user: Some(user.into()), ..config }).await.unwrap();
        }
        assert!(![0, nobody()].contains(&owner(&rw)));
        for (id, next) in [(&first, nobody()), (&second, 0)] {
            f.containerizer.destroy(id).await.unwrap();
            assert_eq!(owner(&rw), next);
        }
        f
    });
}

fn csi_secrets_reach_the_manager_but_not_the_disk() {
    with_manager(async |f, manager| {
        let id = ContainerId::from("c");
        let secret =
            json!([{ "key": "password", "value": { "type": "VALUE", "value": { "data": "c2VzYW1l" } } }]);
        let volume = with(
            with(csi("a", "a", "RW"), "node_stage_secrets", secret.clone()),
            "node_publish_secrets",
            secret,
        );
        f.containerizer.launch(&id, config(&f, &id, "exec sleep 600", &[volume])).await.unwrap();
        let provisioning = manager.state.lock().calls.remove(0).0.static_provisioning.unwrap();
        assert_eq!(
            provisioning.node_publish_secrets["password"].value.as_ref().unwrap().data,
            &b"sesame"[..]
        );
        let mut grep = Command::new("grep");
        grep.args(["-rlE", "password|sesame|c2VzYW1l|115,101,115,97"])
            .arg(f.directory.path())
            .arg(manager.path("work"));
        assert_eq!(String::from_utf8_lossy(&grep.output().unwrap().stdout), "");
        f
    });
}
