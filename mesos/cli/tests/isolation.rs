//! What an agent isolates without any flag. These tests require root.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use mesos_testing::{TestImage, free_port, skip};
use serde_json::Value;

use crate::harness::{Cluster, Shell, finish, get_json, until};
use crate::jobs::serve;

const NOBODY: u32 = 65534;

/// Starts a cluster whose directory every account can enter, unless the test lacks root.
fn cluster(agent_flags: &[&str]) -> Option<Cluster> {
    if !nix::unistd::geteuid().is_root() {
        skip("isolation requires root");
        return None;
    }
    let cluster = Cluster::separate(1, &[], agent_flags);
    fs::set_permissions(cluster.scratch.path(), fs::Permissions::from_mode(0o755)).unwrap();
    Some(cluster)
}

/// Starts the service `db` as `nobody`. It writes a file to its volume, and one to its sandbox.
fn start_database(shell: &Shell<'_>, port: u16) {
    let file = "name = 'db'\nrole = 'db'\nuser = 'nobody'\nvolumes = [{ path = 'data', size = 8 }]
        command = 'echo rows >data/planted; echo text >planted; exec sleep 987001'
        update.healthy_for = '100ms'\nresources.mem = 32";
    shell.scratch.file("db.toml", file);
    shell.output(&format!("job apply db.toml --server 127.0.0.1:{port}"));
}

/// Returns the files of `db` that an account of the host can find.
fn found_by(user: u32, work_dir: &str) -> usize {
    let found = finish(Command::new("find").args([work_dir, "-name", "planted"]).uid(user).gid(user));
    found.stdout.lines().count()
}

/// Returns the cgroup of `db` in the hierarchy that limits memory.
fn memory_cgroup(shell: &Shell<'_>, port: u16) -> String {
    let cgroups = shell.output(&format!("job exec db --server 127.0.0.1:{port} -- cat /proc/self/cgroup"));
    let line = cgroups.lines().find(|line| line.contains(":memory:")).or(cgroups.lines().last());
    line.unwrap().rsplit(':').next().unwrap().to_owned()
}

#[test]
fn task_gets_nothing_of_another_task_or_of_the_agent() {
    let Some(cluster) = cluster(&[]) else { return };
    let (shell, port, work_dir) = (Shell::of(&cluster), free_port(), cluster.scratch.join("agent-0"));
    assert_eq!(get_json(cluster.agent(0), "/flags")["unenforced"], Value::Null);
    let _server = serve(&shell, port, "");
    start_database(&shell, port);
    until("both files", || (found_by(0, &work_dir) == 2).then_some(()));

    assert_eq!(found_by(NOBODY, &work_dir), 0);
    let look =
        format!("find {work_dir} -name planted 2>/dev/null; grep -l 98700[1] /proc/[0-9]*/cmdline; echo end");
    for user in ["nobody", "root"] {
        assert_eq!(shell.output(&format!("run --user {user} '{look}'")), "end\n", "{user}");
    }
    // The harness gives every daemon this variable.
    let variables = r#"echo "${XDG_CONFIG_HOME-unset}"; test "$HOME" = "$MESOS_SANDBOX" && touch ~/file"#;
    assert_eq!(shell.output(&format!("run --user nobody '{variables}'")), "unset\n");
    assert_eq!(shell.output(&format!("job exec db --server 127.0.0.1:{port} -- cat data/planted")), "rows\n");

    let mount = format!(
        "name = 'spy'\nkind = 'batch'\ncommand = 'true'\nrestart.retries = 0
        volumes = [{{ path = 'stolen', host_path = '{work_dir}/volumes/roles' }}]"
    );
    shell.scratch.file("spy.toml", &mount);
    shell.fails(&format!("job apply spy.toml --server 127.0.0.1:{port}"), "holds data of other containers");
    let above = mount.replace("/volumes/roles", "").replace("'true'", "'ls stolen/volumes stolen/slaves'");
    shell.scratch.file("spy.toml", &above);
    shell.output(&format!("job apply spy.toml --server 127.0.0.1:{port}"));
    let seen = shell.output(&format!("job logs spy --server 127.0.0.1:{port}"));
    assert_eq!(seen, "stolen/slaves:\n\nstolen/volumes:\n");
}

#[test]
fn memory_is_limited_if_a_task_names_it() {
    let Some(cluster) = cluster(&[]) else { return };
    let (shell, hold) =
        (Shell::of(&cluster), "'dd if=/dev/zero of=/dev/null bs=200M count=1 iflag=fullblock'");
    shell.output(&format!("run {hold}"));
    let killed = finish(&mut shell.command(&format!("run --resources mem:64 {hold}")));
    assert!(killed.code != Some(0) && killed.stderr.contains("Memory limit exceeded"), "{killed:?}");
}

#[test]
fn image_needs_no_flag_and_gets_the_rules_of_docker() {
    let Some(image) = TestImage::new() else { return };
    let images = tempfile::tempdir().unwrap();
    image.save(&images.path().join("test:latest.tar"), "test:latest");
    let Some(cluster) = cluster(&[&format!("--docker_registry={}", images.path().display())]) else { return };
    let script = "umask; busybox grep -E ^'(NoNewPrivs|Seccomp):' /proc/self/status; busybox unshare -U true";
    let done = finish(Shell::of(&cluster).command("run --image test").arg(script));
    assert_eq!(done.stdout, "0022\nNoNewPrivs:\t0\nSeccomp:\t2\n", "{done:?}");
    assert!(done.stderr.contains("Operation not permitted"), "{done:?}");
    assert!(Path::new(&cluster.scratch.join("agent-0/docker")).is_dir());
    cluster.until_no_containers(0);
}

#[test]
fn lowered_agent_says_so_and_still_keeps_other_accounts_out() {
    let Some(cluster) = cluster(&["--launcher=posix"]) else { return };
    let (shell, port, work_dir) = (Shell::of(&cluster), free_port(), cluster.scratch.join("agent-0"));
    let report = finish(&mut shell.command("doctor --strict")).stdout;
    assert!(report.contains("no memory limits") && report.contains("--launcher=posix is set"), "{report}");
    let _server = serve(&shell, port, "");
    start_database(&shell, port);
    until("both files", || (found_by(NOBODY, &work_dir) == 2).then_some(()));
    assert_eq!(found_by(4321, &work_dir), 0);
    let as_worker =
        "echo text >page; setpriv --reuid 4321 --regid 4321 --clear-groups cat $PWD/page $PWD/stdout";
    let done = shell.exits(&format!("run --user root '{as_worker}'"), 1);
    assert!(done.stdout == "text\n" && done.stderr.contains("stdout: Permission denied"), "{done:?}");
    shell.fails("run 'echo lost; rm stdout'", "part of stdout was rotated or removed");
    shell.fails("run 'rm stdout; touch stdout; echo lost'", "5 bytes of stdout");
    assert!(!shell.exits("run --user no-such-user true", 1).stderr.contains("task's output"));
}

#[test]
fn session_joins_a_task_group_after_the_isolation_is_lowered() {
    let Some(mut cluster) = cluster(&[]) else { return };
    let port = free_port();
    let _server = serve(&Shell::of(&cluster), port, "");
    let file =
        "name = 'db'\nrole = 'db'\nvolumes = [{ path = 'data', size = 8 }]\nupdate.healthy_for = '100ms'
        command = 'echo rows >data/table; exec sleep 1000'\ninit = [{ name = 'first', command = 'true' }]";
    cluster.scratch.file("db.toml", file);
    Shell::of(&cluster).output(&format!("job apply db.toml --server 127.0.0.1:{port}"));
    cluster.agent_daemon(0).kill();
    cluster.configure_agent(0, &["--isolation=posix"]);
    cluster.restart_agent(0);
    cluster.until_agents(1);
    let read = format!("job exec db --server 127.0.0.1:{port} -- cat data/table");
    assert_eq!(Shell::of(&cluster).output(&read), "rows\n");
    let find = ["-name", "table", "-o", "-name", "stdout"];
    let found =
        finish(Command::new("find").arg(cluster.scratch.join("agent-0")).args(find).uid(4321).gid(4321));
    assert_eq!(found.stdout, "", "the directories are open, but each sandbox and volume is closed");
}

#[test]
fn running_task_keeps_what_it_started_with() {
    let flags = ["--isolation=cgroups/mem"];
    let Some(mut cluster) = cluster(&flags) else { return };
    let (port, work_dir) = (free_port(), cluster.scratch.join("agent-0"));
    let _server = serve(&Shell::of(&cluster), port, "");
    start_database(&Shell::of(&cluster), port);
    let before = memory_cgroup(&Shell::of(&cluster), port);

    cluster.agent_daemon(0).kill();
    // Release 0.1.3 did not record the cgroups.
    let containers = fs::read_dir(cluster.scratch.join("runtime-0/containers")).unwrap();
    let config = containers.map(|it| it.unwrap().path().join("config")).next().unwrap();
    let mut record: Value = serde_json::from_slice(&fs::read(&config).unwrap()).unwrap();
    record.as_object_mut().unwrap().remove("placement").unwrap();
    fs::write(&config, record.to_string()).unwrap();
    let other_root = format!("--cgroups_root={}-other", cluster.scratch.cgroups_root());
    cluster.configure_agent(0, &["--isolation=default", &other_root]);
    cluster.restart_agent(0);
    cluster.until_agents(1);

    let shell = Shell::of(&cluster);
    assert_eq!(memory_cgroup(&shell, port), before);
    let read =
        format!(r#"job exec db --server 127.0.0.1:{port} -- sh -c 'cat "$MESOS_SANDBOX"/data/planted'"#);
    assert_eq!(shell.output(&read), "rows\n");
    let statistics = get_json(cluster.agent(0), "/monitor/statistics")[0]["statistics"].take();
    assert!(statistics["cpus_user_time_secs"].is_number() && statistics["mem_total_bytes"].is_number());

    shell.output(&format!("job stop db --server 127.0.0.1:{port}"));
    cluster.until_no_containers(0);
    let cgroup = |mount: &str| Path::new(&format!("/sys/fs/cgroup/{mount}{before}")).exists();
    assert!(!cgroup("memory") && !cgroup("freezer") && !cgroup("."), "{before}");
    until("the directories to close", || (found_by(NOBODY, &work_dir) == 0).then_some(()));
}
