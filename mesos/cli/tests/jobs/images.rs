//! Images on `mesos run` and `mesos local`, as root and as a user without it.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use mesos_testing::{Access, Registry, TestImage, free_port, skip};

use super::write;
use crate::harness::{Cluster, Daemon, Finished, Scratch, Shell, finish, until};

/// A registry with the image `test:1`, whose `USER` is 4321.
fn registry() -> Option<(Registry, String)> {
    let (image, registry) = (TestImage::new()?, Registry::start(Access::default())?);
    image.set_user("4321");
    registry.push(&image, "test:1", "oci");
    let name = format!("{}/test:1", registry.host());
    Some((registry, name))
}

/// The user `nobody` in a mount namespace of its own, with these lines in `/etc/subuid` and `/etc/subgid`.
struct Unprivileged {
    scratch: Scratch,
}

impl Unprivileged {
    fn new(subordinate_ids: &str) -> Self {
        let scratch = Scratch::new();
        for path in [scratch.path(), &scratch.temporary()] {
            fs::set_permissions(path, Permissions::from_mode(0o1777)).unwrap();
        }
        // The build directory may be closed to that user.
        let (program, own) = (env!("CARGO_BIN_EXE_mesos"), scratch.join("bin/mesos"));
        fs::create_dir(scratch.join("bin")).unwrap();
        fs::hard_link(program, &own).or_else(|_| fs::copy(program, &own).map(drop)).unwrap();
        scratch.file("subid", subordinate_ids);
        Self { scratch }
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let script = r#"for file in /etc/subuid /etc/subgid; do [ ! -e $file ] || mount --bind subid $file; done
            exec setpriv --reuid=nobody --regid=nogroup --clear-groups bin/mesos "$@""#;
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-ec", script, "sh"]).args(arguments).current_dir(self.scratch.path());
        command
            .env_clear()
            .env("PATH", format!("/usr/sbin:/usr/bin:/sbin:/bin:{}", self.scratch.join("bin")));
        command.env("HOME", self.scratch.path()).env("TMPDIR", self.scratch.temporary());
        command
    }

    #[track_caller]
    fn succeed(&self, arguments: &[&str]) -> Finished {
        let done = finish(&mut self.command(arguments));
        assert_eq!(done.code, Some(0), "{arguments:?}: {done:?}");
        done
    }

    /// Runs the image with `run` and as a job, and checks that a job without an image keeps the user's identity.
    fn check(&self, image: &str, owner_of_root: &str) {
        let done = self.succeed(&["run", "--resources=mem:64", "--image", image, "--", "a", "b"]);
        assert_eq!(done.stdout, "a b\n");
        assert_eq!(done.stderr.matches("note: this cluster has no ").count(), 1, "{done:?}");
        let script = "echo $(id -u) $(busybox stat -c %u /bin); echo >$MESOS_SANDBOX/file";
        assert_eq!(
            self.succeed(&["run", "--image", image, script]).stdout,
            format!("4321 {owner_of_root}\n")
        );
        assert_eq!(fs::read_dir(self.scratch.temporary()).unwrap().count(), 0);

        let port = free_port();
        let mut local =
            Daemon::spawn(&self.scratch, "local", self.command(&["local", &format!("--port={port}")]));
        local.until_printed("'ready'", |output| output.find("ready"));
        let shell = Shell { scratch: &self.scratch, master: &format!("127.0.0.1:{port}") };
        until("the job server", || finish(&mut shell.command("job list")).code.filter(|code| *code == 0));
        let group = "files = [{ path = '/etc/a', template = 'text', mode = 600 }]\n\
                     role = 'a'\nvolumes = [{ path = '/data', size = 8 }]";
        for (name, lines, expected) in [
            (
                "plain",
                "command = 'id -u; cat /proc/self/uid_map | wc -w; stat -c %u /'".to_owned(),
                "65534\n3\n0\n",
            ),
            ("first", format!("image = '{image}'\ncommand = 'id -u'"), "0\n"),
            ("second", format!("edition = 2\nimage = '{image}'\ncommand = 'id -u'"), "4321\n"),
            (
                "group",
                format!(
                    "edition = 2\nimage = '{image}'\ncommand = 'cat /etc/a >/data/a; cat /data/a'\n{group}"
                ),
                "text",
            ),
        ] {
            write(&shell, name, &["kind = 'batch'", &lines]);
            shell.output(&format!("job apply {name}.toml"));
            assert_eq!(shell.output(&format!("job logs {name}")), expected, "{name}");
        }
    }
}

#[test]
fn user_without_subordinate_ids_runs_images() {
    let Some((_registry, image)) = registry() else { return };
    Unprivileged::new("").check(&image, "4321");
}

#[test]
fn user_with_subordinate_ids_runs_images() {
    if Command::new("newuidmap").output().is_err() {
        return skip("newuidmap is missing; install Debian's 'uidmap'");
    }
    let Some((_registry, image)) = registry() else { return };
    Unprivileged::new("nobody:3000000:65536\n").check(&image, "0");
}

#[test]
fn cached_image_follows_the_subordinate_ids() {
    if Command::new("newuidmap").output().is_err() {
        return skip("newuidmap is missing; install Debian's 'uidmap'");
    }
    let (Some(image), Some(registry)) = (TestImage::new(), Registry::start(Access::default())) else {
        return;
    };
    let user = Unprivileged::new("");
    let home = user.scratch.path().join("home");
    fs::create_dir(&home).unwrap();
    user.scratch.file("home/file", "");
    std::os::unix::fs::chown(&home, Some(50000), Some(50000)).unwrap();
    image.add_layer(&home, "/home");
    for (tag, id) in [("near", "50000"), ("far", "90000")] {
        image.set_user(id);
        registry.push(&image, &format!("test:{tag}"), "oci");
    }
    let [near, far] = ["near", "far"].map(|tag| format!("{}/test:{tag}", registry.host()));
    for (ranges, reason) in [
        ("nobody:3000000:40000\n", Some("the user has 40000 subordinate IDs")),
        ("nobody:3000000:40000\nnobody:4000000:40000\n", None),
        ("", Some("the user has 0 subordinate IDs")),
        ("nobody:5000000:65536\n", None),
    ] {
        user.scratch.file("subid", ranges);
        let done = user.succeed(&["run", "--image", &near, "touch /home/new"]);
        assert!(
            reason.map_or(!done.stderr.contains("subordinate"), |it| done.stderr.contains(it)),
            "{done:?}"
        );
        assert_eq!(fs::read_dir(user.scratch.join(".cache/mesos/images/layers")).unwrap().count(), 3);
    }
    let refused = finish(&mut user.command(&["run", "--image", &far]));
    assert!(refused.stderr.contains("the user ID 90000 does not exist in the user namespace"), "{refused:?}");
    // Only files in directories of lost IDs remain of the earlier copies.
    let left =
        finish(Command::new("find").arg(user.scratch.join(".cache/mesos/images/gc")).args(["-type", "f"]));
    assert!(left.stdout.lines().all(|path| path.contains("/rootfs/home/")), "{left:?}");
}

#[test]
fn credential_helper_runs_as_the_user() {
    let access = Access { tls: false, password: true };
    let (Some(image), Some(registry)) = (TestImage::new(), Registry::start(access)) else { return };
    registry.push(&image, "test:1", "oci");
    let user = Unprivileged::new("");
    fs::create_dir(user.scratch.join(".docker")).unwrap();
    user.scratch.file(".docker/config.json", r#"{"credsStore": "keyring"}"#);
    let script = r#"[ $(id -u) = 65534 ] && echo '{"Username": "mesos", "Secret": "secret"}'"#;
    let helper = user.scratch.file("bin/docker-credential-keyring", &format!("#!/bin/sh\n{script}\n"));
    fs::set_permissions(helper, Permissions::from_mode(0o755)).unwrap();
    assert_eq!(user.succeed(&["run", "--image", &format!("{}/test:1", registry.host())]).stdout, "hello\n");
}

#[test]
fn forbidden_user_namespace_is_explained_and_other_commands_work() {
    let Some((_registry, image)) = registry() else { return };
    let scratch = Scratch::new();
    let without_namespaces = |arguments: &[&str]| {
        // The limit of the outer namespace leaves room only for the inner one, whose user is not root.
        let script =
            r#"echo 1 >/proc/sys/user/max_user_namespaces; exec unshare --map-user=1 --map-group=1 "$@""#;
        let mut command = Command::new("unshare");
        command.args(["--map-root-user", "sh", "-ec", script, "sh", env!("CARGO_BIN_EXE_mesos")]);
        finish(command.args(arguments).env("TMPDIR", scratch.temporary()))
    };
    let refused = without_namespaces(&["run", "--image", &image]);
    assert_eq!((refused.code, refused.stderr.lines().count()), (Some(1), 1), "{refused:?}");
    assert!(refused.stderr.contains("user.max_user_namespaces"), "{refused:?}");
    assert_eq!(without_namespaces(&["run", "echo hello"]).stdout, "hello\n");
}

#[test]
fn local_cluster_runs_images_with_their_limits_users_and_files() {
    let Some((_registry, image)) = registry() else { return };
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let image = format!("edition = 2\nimage = '{image}'");
    let limit = "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null; true";
    for (name, lines, expected) in [
        ("limit", format!("{image}\ncommand = '{limit}'"), format!("{}\n", 64 << 20)),
        ("number", format!("{image}\nuser = '77:78'\ncommand = 'id -u; id -g'"), "77\n78\n".to_owned()),
        (
            "host",
            format!(
                "{image}\nuser = 'daemon'\ncommand = 'id -u'\ninit = [{{ name = 'i', command = 'true' }}]"
            ),
            "1\n".to_owned(),
        ),
        (
            "nested",
            format!(
                "{image}\nrole = 'a'\ncommand = 'echo >/data/in/file; cd $MESOS_SANDBOX; busybox find . -name file'\n\
                 volumes = [{{ path = '/data/in', size = 8, id = 'in' }}, {{ path = '/data', size = 8, id = 'out' }}]"
            ),
            "./data.in/file\n".to_owned(),
        ),
        (
            "files",
            format!("{image}\ncommand = 'busybox readlink /etc/mtab; cat /proc/interrupts'"),
            "/proc/mounts\n".to_owned(),
        ),
        (
            "directory",
            format!("{image}\nworking_dir = '.'\ncommand = 'pwd'"),
            "/mnt/mesos/sandbox\n".to_owned(),
        ),
    ] {
        write(&shell, name, &["kind = 'batch'", &lines]);
        shell.output(&format!("job apply {name}.toml"));
        assert_eq!(shell.output(&format!("job logs {name}")), expected, "{name}");
    }
    write(&shell, "zero", &["kind = 'batch'", &image, "user = '0'"]);
    shell.fails("job apply zero.toml", "is root in the image");
}

#[test]
fn program_behind_a_shell_gets_the_stop_signal_and_its_time() {
    let Some((_registry, image)) = registry() else { return };
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let program = r#"command = """sh -c 'trap "sleep 0.3; echo finished; exit" USR2; echo up; while sleep 0.1 || :; do :; done'; true""""#;
    let common = format!(
        "edition = 2\nimage = '{image}'\nstop_signal = 'usr2'\nupdate = {{ healthy_for = 0, drain_delay = 0 }}"
    );
    for (name, more) in [("alone", ""), ("group", "init = [{ name = 'i', command = 'true' }]")] {
        write(&shell, name, &[&common, program, more]);
        shell.output(&format!("job apply {name}.toml"));
        until("the program", || shell.output(&format!("job logs {name}")).find("up"));
        assert_eq!(shell.output(&format!("job exec {name} --tty -- busybox tty")).trim(), "/dev/console");
        shell.output(&format!("job stop {name}"));
        assert_eq!(shell.output(&format!("job logs {name}")), "up\nfinished\n", "{name}");
    }
}
