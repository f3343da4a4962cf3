//! Tests for a container's view of the host's files and processes.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::symlink;
use std::path::Path;

use mesos_api::v1::command_info::Uri;
use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::volume::{Mode, Source, source};
use mesos_api::v1::{CommandInfo, ContainerId, Environment, LinuxInfo, Secret, Volume, secret};
use mesos_linux_containerizer::Signal;
use mesos_linux_containerizer::{ContainerClass, Volume as PersistentVolume};

use super::{container, isolated};
use crate::fixture::{self, exited, nested, shell, signalled};

fixture::tests![
    container_sees_its_own_processes_and_no_others,
    pid_namespace_preserves_the_commands_exit_status,
    container_with_rootfs_cannot_see_host_files,
    host_volumes_are_mounted_with_their_access_modes,
    volume_cannot_escape_through_sandbox_symlinks,
    volume_cannot_escape_through_image_symlinks,
    volume_cannot_escape_through_a_nested_sandbox_replaced_by_a_symlink,
    debug_container_is_rejected_while_its_parent_is_fetching,
    debug_container_shares_its_parents_namespaces,
    shared_memory_is_private_to_the_container,
    secrets_are_exposed_as_tmpfs_files_and_variables,
];

const ISOLATORS: &str = "filesystem/linux,namespaces/pid,namespaces/ipc";

pub(super) fn volume(path: &str, host: &Path, mode: Mode) -> Volume {
    let host_path = Some(host.display().to_string());
    Volume { container_path: path.into(), host_path, mode: mode as i32, ..Default::default() }
}

fn container_sees_its_own_processes_and_no_others() {
    isolated(ISOLATORS, |f| async {
        let id = ContainerId::from("c");
        // Expect PID 1, the shell, and the shell's children.
        assert_eq!(
            f.run(&id, "echo $$; ls -d /proc/[0-9]* | wc -l; cat /proc/mounts | grep -c ' /proc '").await,
            exited(0)
        );
        let output = f.read(&id, "stdout");
        let numbers: Vec<u32> = output.lines().map(|line| line.parse().unwrap()).collect();
        assert!(numbers[0] == 2 && numbers[1] <= 4 && numbers[2] >= 1, "{output}");

        let mut config = f.config(&id, shell("ls -d /proc/[0-9]* | wc -l; test -d /proc/$PPID"));
        let linux_info = LinuxInfo { share_pid_namespace: Some(true), ..Default::default() };
        config.container = container(|container| container.linux_info = Some(linux_info));
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0));
        f
    });
}

fn pid_namespace_preserves_the_commands_exit_status() {
    isolated(ISOLATORS, |f| async {
        let id = ContainerId::from("c");
        assert_eq!(f.run(&id, "exit 7").await, exited(7));
        f.launch(&id, "setsid sleep 600 & exec sleep 600").await;
        assert_eq!(f.containerizer.kill(&id, Signal::SIGTERM).await, Ok(true));
        assert_eq!(f.wait(&id).await, signalled(15));
        let mut config = f.config(&id, shell(""));
        config.command = mesos_api::v1::CommandInfo {
            shell: Some(false),
            value: Some("/no/such/program".into()),
            ..Default::default()
        };
        f.containerizer.launch(&id, config).await.unwrap();
        let end = f.wait(&id).await;
        assert!(end.message.as_ref().unwrap().contains("Failed to exec '/no/such/program'"), "{end:?}");
        f
    });
}

/// Creates a root filesystem and returns the volumes that provide the host's programs in it.
pub(super) fn root(path: &Path) -> Vec<Volume> {
    fs::create_dir_all(path.join("usr")).unwrap();
    fs::create_dir(path.join("etc")).unwrap();
    fs::write(path.join("etc/passwd"), "somebody:x:12345:1::/:/bin/sh\n").unwrap();
    for name in ["bin", "lib", "lib64", "sbin"] {
        symlink(format!("usr/{name}"), path.join(name)).unwrap();
    }
    vec![volume("/usr", Path::new("/usr"), Mode::Ro)]
}

fn container_with_rootfs_cannot_see_host_files() {
    isolated(ISOLATORS, |f| async {
        let rootfs = f.directory.path().join("rootfs");
        let volumes = root(&rootfs);
        let persistent = f.directory.path().join("persistent");
        fs::create_dir(&persistent).unwrap();
        let id = ContainerId::from("c");
        let script = "pwd; echo $MESOS_SANDBOX; ls /; echo x > data/file; echo y > own; \
                      test -e /dev/null && test ! -e /root && test -r /proc/self/status && \
                      ! (: >>/proc/sys/kernel/core_pattern) && echo z > /new; \
                      exec sleep 600";
        let mut config = f.config(&id, shell(script));
        config.container = container(|container| container.volumes = volumes);
        config.volumes = [PersistentVolume { path: "data".into(), directory: persistent.clone() }].into();
        config.rootfs = Some(rootfs.clone());
        f.containerizer.launch(&id, config).await.unwrap();
        while fs::read_to_string(rootfs.join("new")).unwrap_or_default() != "z\n" {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        let expected =
            "/mnt/mesos/sandbox\n/mnt/mesos/sandbox\nbin\ndev\netc\nlib\nlib64\nmnt\nproc\nsbin\nsys\nusr\n";
        // The output arrives asynchronously, through the supervisor.
        while f.read(&id, "stdout").len() < expected.len() {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        assert_eq!(f.read(&id, "stdout"), expected);
        assert_eq!(
            (f.read(&id, "own").as_str(), fs::read(persistent.join("file")).unwrap()),
            ("y\n", b"x\n".to_vec())
        );

        let child = nested(&id, "look");
        let mut config = f.config(&child, shell("pwd; cat own; ls /"));
        config.class = ContainerClass::Debug;
        f.containerizer.launch(&child, config).await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0));
        assert!(f.read(&child, "stdout").starts_with("/mnt/mesos/sandbox\ny\nbin\ndev\n"));
        f.containerizer.destroy(&id).await.unwrap();
        // No mounts remain, and the host's files are untouched.
        let mounts = fs::read_to_string("/proc/mounts").unwrap();
        assert!(!mounts.contains(&f.directory.path().display().to_string()), "{mounts}");
        assert!(fs::read_dir(rootfs.join("usr")).unwrap().next().is_none());
        f
    });
}

fn host_volumes_are_mounted_with_their_access_modes() {
    isolated("filesystem/linux", |f| async {
        let path = f.directory.path().join("shared");
        fs::create_dir(&path).unwrap();
        fs::write(path.join("file"), "hello\n").unwrap();
        let id = ContainerId::from("c");
        let script = "cat a/b/file; echo x > a/b/new && ! echo x > ro/other && cat conf && ! echo x > conf";
        let mut config = f.config(&id, shell(script));
        let volumes = vec![
            volume("a/b", &path, Mode::Rw),
            volume("ro", &path, Mode::Ro),
            volume("conf", &path.join("file"), Mode::Ro),
        ];
        config.container = container(|container| container.volumes = volumes);
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "hello\nhello\n");
        assert!(path.join("new").exists() && !path.join("other").exists());

        for (wrong, text) in [
            (volume("x", Path::new("/no/such"), Mode::Rw), "'/no/such' does not exist on this host"),
            (volume("/no/such", &path, Mode::Rw), "the mount point does not exist on this host"),
        ] {
            config.container = container(|container| container.volumes = vec![wrong]);
            let error = f.containerizer.launch(&id, config.clone()).await.unwrap_err().to_string();
            assert!(error.contains(text), "{error}");
        }
        f
    });
}

fn volume_cannot_escape_through_sandbox_symlinks() {
    isolated("filesystem/linux", |f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "mkdir etc; ln -s /etc out; echo up; exec sleep 600").await;
        f.wait_for_file(&root, "stdout").await;
        let child = nested(&root, "child");
        let sandbox_path = source::SandboxPath {
            r#type: Some(source::sandbox_path::Type::Parent as i32),
            path: "out".into(),
        };
        let source = Source {
            r#type: Some(source::Type::SandboxPath as i32),
            sandbox_path: Some(sandbox_path),
            ..Default::default()
        };
        let volume = Volume {
            container_path: "seen".into(),
            source: Some(source),
            mode: Mode::Rw as i32,
            ..Default::default()
        };
        let mut config = f.config(&child, shell("test ! -e seen/passwd && echo x > seen/file"));
        config.container = container(|container| container.volumes = vec![volume]);
        f.containerizer.launch(&child, config).await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0));
        assert_eq!(f.read(&root, "etc/file"), "x\n");
        assert!(!Path::new("/etc/file").exists());
        f
    });
}

fn volume_cannot_escape_through_image_symlinks() {
    isolated("filesystem/linux", |f| async {
        let [rootfs, outside, persistent] =
            ["rootfs", "outside", "persistent"].map(|name| f.directory.path().join(name));
        let volumes = root(&rootfs);
        // The symlink's target exists both in the image and on the host.
        symlink(&outside, rootfs.join("mnt")).unwrap();
        let sandbox = outside.join("mesos/sandbox");
        for path in [&sandbox, &rootfs.join(outside.strip_prefix("/").unwrap()), &persistent] {
            fs::create_dir_all(path).unwrap();
        }
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("echo x > data/file"));
        config.container = container(|container| container.volumes = volumes);
        config.volumes = [PersistentVolume { path: "data".into(), directory: persistent.clone() }].into();
        config.rootfs = Some(rootfs);
        // The user becomes the volume's owner, as with a symlinked volume.
        config.user = Some("nobody".into());
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(fs::read(persistent.join("file")).unwrap(), b"x\n");
        assert_eq!(fs::read_dir(sandbox).unwrap().count(), 0);
        f
    });
}

/// Returns a command whose launch blocks on fetching a file from `server`.
fn fetching(server: &TcpListener) -> CommandInfo {
    let value = format!("http://{}/file", server.local_addr().unwrap());
    CommandInfo { uris: vec![Uri { value, ..Uri::default() }], ..shell("true") }
}

fn volume_cannot_escape_through_a_nested_sandbox_replaced_by_a_symlink() {
    isolated("filesystem/linux", |f| async {
        let (root, server) = (ContainerId::from("root"), TcpListener::bind("127.0.0.1:0").unwrap());
        f.launch(&root, "exec sleep 600").await;
        let outside = f.directory.path().join("outside");
        fs::create_dir(&outside).unwrap();
        let child = nested(&root, "child");
        let mut config = f.config(&child, fetching(&server));
        config.container =
            container(|container| container.volumes = vec![volume("seen", Path::new("/usr"), Mode::Ro)]);
        let launched = f.containerizer.launch(&child, config);
        let (mut client, _) = server.accept().unwrap();
        // The root container could do this at any time.
        fs::rename(f.sandbox(&child), f.sandbox(&root).join("away")).unwrap();
        symlink(&outside, f.sandbox(&child)).unwrap();
        assert!(client.read(&mut [0; 4096]).unwrap() > 0);
        client.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx").unwrap();
        let error = launched.await.unwrap_err().to_string();
        assert!(error.contains("failed to open ") && error.contains("child/seen"), "{error}");
        assert!(!outside.join("seen").exists());
        f
    });
}

fn debug_container_is_rejected_while_its_parent_is_fetching() {
    isolated("filesystem/linux", |f| async {
        let (id, server) = (ContainerId::from("c"), TcpListener::bind("127.0.0.1:0").unwrap());
        let rootfs = f.directory.path().join("rootfs");
        let mut config = f.config(&id, fetching(&server));
        config.container = container(|container| container.volumes = root(&rootfs));
        config.rootfs = Some(rootfs);
        let launched = f.containerizer.launch(&id, config);
        let _client = server.accept().unwrap();
        let child = nested(&id, "look");
        let mut config = f.config(&child, shell("true"));
        config.class = ContainerClass::Debug;
        let error = f.containerizer.launch(&child, config).await.unwrap_err().to_string();
        assert!(error.contains("the parent's command is not running"), "{error}");
        f.containerizer.destroy(&id).await.unwrap();
        assert!(launched.await.is_err());
        f
    });
}

fn debug_container_shares_its_parents_namespaces() {
    isolated(ISOLATORS, |f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "mount -t tmpfs tmpfs . && cd $PWD && touch inside && echo up >&2; exec sleep 600")
            .await;
        f.wait_for_file(&root, "stderr").await;
        let child = nested(&root, "look");
        let mut config = f.config(&child, shell("ls; ls -d /proc/[0-9]* | wc -l"));
        config.class = ContainerClass::Debug;
        f.containerizer.launch(&child, config).await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0));
        let output = f.read(&child, "stdout");
        let count: u32 = output.lines().nth(1).unwrap().parse().unwrap();
        assert!(output.starts_with("inside\n") && count < 10, "{output}");
        f
    });
}

fn shared_memory_is_private_to_the_container() {
    isolated(ISOLATORS, |f| async {
        let id = ContainerId::from("c");
        let script = "touch /dev/shm/mesos-test && ipcmk -M 4096 >/dev/null && ipcs -m | grep -c 0x";
        assert_eq!(f.run(&id, script).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "1\n");
        assert!(!Path::new("/dev/shm/mesos-test").exists());
        f
    });
}

fn secrets_are_exposed_as_tmpfs_files_and_variables() {
    isolated("filesystem/linux,volume/secret", |f| async {
        let id = ContainerId::from("c");
        let secret = |data: &'static str| Secret {
            r#type: Some(secret::Type::Value as i32),
            value: Some(secret::Value { data: data.into() }),
            ..Default::default()
        };
        let source = Source {
            r#type: Some(source::Type::Secret as i32),
            secret: Some(secret("in a file")),
            ..Default::default()
        };
        let file = Volume {
            container_path: "secrets/key".into(),
            source: Some(source),
            mode: Mode::Rw as i32,
            ..Default::default()
        };
        let variable = Variable {
            name: "KEY".into(),
            r#type: Some(variable::Type::Secret as i32),
            secret: Some(secret("in a variable")),
            ..Default::default()
        };
        let mut command = shell("cat secrets/key; echo; echo $KEY; stat -fc %T secrets/key");
        command.environment = Some(Environment { variables: vec![variable] });
        let mut config = f.config(&id, command);
        config.container = container(|container| container.volumes = vec![file]);
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "in a file\nin a variable\ntmpfs\n");
        assert_eq!(f.read(&id, "secrets/key"), "");
        f
    });
}
