//! Tests with a real Docker volume plugin: `rclone serve docker`, which exposes a directory through FUSE.

use std::fs;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use mesos_api::v1::ContainerId;
use mesos_linux::mounts;
use mesos_linux_containerizer::{ContainerConfig, IsolationOptions};
use serde_json::json;
use tempfile::TempDir;

use super::isolated_with;
use crate::fixture::{self, Fixture, exited, nested, shell, until};

fixture::tests![driver_volume_stays_mounted_while_in_use];

struct Rclone(Child, TempDir);

impl Rclone {
    fn start() -> Option<Self> {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().display();
        fs::create_dir(directory.path().join("remote")).unwrap();
        let mut command = Command::new("rclone");
        command.args(["serve", "docker", "--config=/dev/null", "--quiet"]).stdin(Stdio::null());
        command.arg(format!("--socket-addr={path}/first.sock"));
        command.args(["base-dir", "cache-dir"].map(|flag| format!("--{flag}={path}/{flag}")));
        fs::write(directory.path().join("rclone.spec"), format!("unix://{path}/first.sock\n")).unwrap();
        Some(Self(command.spawn().ok()?, directory))
    }

    fn path(&self, name: &str) -> PathBuf {
        self.1.path().join(name)
    }

    fn mounts(&self) -> Vec<PathBuf> {
        mounts::below(self.1.path()).unwrap()
    }
}

impl Drop for Rclone {
    fn drop(&mut self) {
        self.mounts().iter().for_each(|path| drop(mounts::unmount(path)));
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Launches a container with a volume, given as the driver, the volume name, and the remote for rclone to
/// serve.
async fn launch(f: &Fixture, id: &ContainerId, volume: [&str; 3], script: &str) -> Result<(), String> {
    let [driver, name, remote] = volume;
    let options = json!({ "parameter": [{ "key": "remote", "value": remote }] });
    let volume = json!({ "driver": driver, "name": name, "driver_options": options });
    let source = json!({ "type": "DOCKER_VOLUME", "docker_volume": volume });
    let volumes = ["RW", "RO"].map(|mode| json!({ "container_path": mode, "mode": mode, "source": source }));
    let container =
        Some(mesos_api::json::from_value(&json!({ "type": "MESOS", "volumes": volumes })).unwrap());
    let config =
        ContainerConfig { container, standalone: id.parent.is_none(), ..f.config(id, shell(script)) };
    f.containerizer.launch(id, config).await.map(drop).map_err(|error| error.to_string())
}

fn driver_volume_stays_mounted_while_in_use() {
    let Some(rclone) = Rclone::start() else {
        return mesos_testing::skip("no volume plugin found: install the Debian packages rclone and fuse3");
    };
    let options = IsolationOptions {
        isolation: "filesystem/linux,docker/volume".into(),
        docker_volume_plugins_dir: format!("/nowhere:{}", rclone.path("").display()),
        work_dir: rclone.path("work"),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        until(|| UnixStream::connect(rclone.path("first.sock")).is_ok()).await;
        let (id, remote) = (ContainerId::from("c"), rclone.path("remote"));
        let (child, volume) = (nested(&id, "child"), ["rclone", "data", remote.to_str().unwrap()]);
        for (wrong, text) in [
            (["none", "data", ""], "neither none.sock nor none.spec was found"),
            (["../rclone", "data", ""], "'driver' must start"),
            (["rclone", "a/../..", ""], "'name' must start"),
            (["rclone", "bad", ":nonsense:"], "driver 'rclone' rejected VolumeDriver.Create"),
        ] {
            let error = launch(&f, &id, wrong, "true").await.unwrap_err();
            assert!(error.contains(text), "{error}");
        }
        launch(&f, &id, volume, "exec sleep 600").await.unwrap();
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        launch(&f, &child, volume, "mkdir RW/made && ls RO/made && ! mkdir RO/other").await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0), "{}", f.read(&child, "stderr"));
        assert_eq!(rclone.mounts().len(), 1);

        // The plugin is unreachable when the last container terminates, and returns at a different socket
        // path.
        fs::rename(rclone.path("first.sock"), rclone.path("away")).unwrap();
        f.containerizer.destroy(&id).await.unwrap();
        assert_eq!(rclone.mounts().len(), 1);
        fs::rename(rclone.path("away"), rclone.path("rclone.sock")).unwrap();
        until(|| rclone.mounts().is_empty()).await;
        assert!(remote.join("made").exists());
        f
    });
}
