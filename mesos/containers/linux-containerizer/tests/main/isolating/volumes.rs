//! Tests for the mount points and access modes of persistent volumes and sandbox directories.

use std::fs;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::Path;

use mesos_api::v1::volume::Mode;
use mesos_api::v1::{ContainerId, Resource};
use mesos_linux_containerizer::{ContainerConfig, Volume};
use serde_json::json;

use super::files::volume;
use super::rootfs::{run_debug, with_root};
use super::{container, isolated, resource};
use crate::fixture::{self, Fixture, exited, nested, shell};

fixture::tests![
    shared_file_system_has_private_directories,
    linked_volume_follows_the_access_mode_of_its_resource,
    relative_host_path_resolves_into_a_persistent_volume,
];

fn shared_file_system_has_private_directories() {
    isolated("filesystem/shared", |f| async {
        let (id, public) = (ContainerId::from("c"), f.directory.path().join("public"));
        fs::create_dir_all(public.join("of-the-machine")).unwrap();
        chown(&public, Some(12), Some(34)).unwrap();
        fs::set_permissions(&public, PermissionsExt::from_mode(0o1777)).unwrap();
        let launch = |path: &Path| {
            let path = path.to_str().unwrap();
            let mut config =
                f.config(&id, shell(&format!("cd {path}; echo x >own; ls; stat -c '%a %u %g' .")));
            config.container =
                container(|info| info.volumes = vec![volume(path, Path::new("private"), Mode::Rw)]);
            f.containerizer.launch(&id, config)
        };
        launch(&public).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0));
        assert_eq!([f.read(&id, "stdout"), f.read(&id, "private/own")], ["own\n1777 12 34\n", "x\n"]);
        assert!(!public.join("own").exists());
        for (path, text) in [("..", "it would hide the sandbox"), ("none", "No such file")] {
            let error = launch(&public.join(path)).await.unwrap_err().to_string();
            assert!(error.contains(text), "{error}");
        }
        f
    });
}

fn persistent(f: &Fixture, name: &str) -> Volume {
    let directory = f.directory.path().join(name);
    fs::create_dir(&directory).unwrap();
    Volume { path: name.into(), directory }
}

fn read_only(name: &str) -> Vec<Resource> {
    let disk = json!({ "volume": { "container_path": name, "mode": "RO" } });
    vec![Resource { disk: Some(mesos_api::json::from_value(&disk).unwrap()), ..resource("disk", 1.0) }]
}

fn linked_volume_follows_the_access_mode_of_its_resource() {
    isolated("filesystem/linux", |f| async {
        let (id, [a, b]) = (ContainerId::from("c"), ["a", "b"].map(|name| persistent(&f, name)));
        let config = f.config(&id, shell("exec sleep 600"));
        let config = ContainerConfig { resources: read_only("a"), volumes: [a.clone()].into(), ..config };
        f.containerizer.launch(&id, config).await.unwrap();
        run_debug(&f, nested(&id, "1"), "ls a/ && ! touch a/new").await;
        assert_eq!(f.run(&nested(&id, "2"), "cd ../../a && ! touch new").await, exited(0));
        f.containerizer.update(&id, read_only("b"), Default::default(), [a, b.clone()].into()).await.unwrap();
        fs::write(b.directory.join("file"), "of another").unwrap();
        assert_eq!(
            run_debug(&f, nested(&id, "3"), "cat b/file && touch a/new && ! touch b/new").await,
            "of another"
        );
        f
    });
}

fn relative_host_path_resolves_into_a_persistent_volume() {
    isolated("filesystem/linux", |f| async {
        let (id, [a, b]) = (ContainerId::from("c"), ["a", "b"].map(|name| persistent(&f, name)));
        let mut config = with_root(&f, &id, "touch /db/kept && ls /other && ! touch /other/new");
        let more = [volume("/db", Path::new("a/db"), Mode::Rw), volume("/other", Path::new("b"), Mode::Rw)];
        config.container.as_mut().unwrap().volumes.extend(more);
        (config.resources, config.volumes) = (read_only("b"), [a.clone(), b].into());
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert!(a.directory.join("db/kept").exists());
        f
    });
}
