//! Tests of snapshots of volumes that are in use, and of the checks of new volumes.

use std::path::Path;
use std::process::Command;

use mesos_testing::skip;
use nix::sys::signal::Signal;
use nix::unistd::geteuid;
use serde_json::json;

use super::provider_flags;
use crate::harness::{Cluster, Daemon, Framework, Shell, command_task, framework_info, post_json, until};

/// Writes a generation number to 20 files, always in the same order. `$1` shows its progress.
const WRITER: &str = r#"
generation=0
while :; do
    generation=$((generation + 1))
    for n in $(seq 20); do printf '%09d\n' $generation 1<>"data/$n"; done
    printf '%09d' $generation 1<>"$1"
done"#;

fn start_writer(cluster: &Cluster) -> Daemon {
    let shell = Shell::of(cluster);
    shell.output("volumes create live --size 32MB --role db");
    let (script, progress) = (cluster.scratch.file("writer.sh", WRITER), cluster.scratch.join("progress"));
    let writer = shell.command(&format!("run -q --volume live:data 'exec sh {script} {progress}'"));
    let writer = Daemon::spawn(&cluster.scratch, "writer", writer);
    until_progress(cluster);
    writer
}

/// Runs the writer as a task that outlives its agent.
fn start_checkpointed_writer(cluster: &Cluster) -> Framework {
    Shell::of(cluster).output("volumes create live --size 32MB --role db");
    let (script, progress) = (cluster.scratch.file("writer.sh", WRITER), cluster.scratch.join("progress"));
    let mut info = framework_info("writer");
    (info["role"], info["checkpoint"]) = ("db".into(), true.into());
    let mut framework = Framework::subscribe(cluster.master(), info);
    let offer = framework.offer();
    let mut task = command_task("writer", &offer, &format!("ln -s live data; exec sh {script} {progress}"));
    let volume =
        offer["resources"].as_array().unwrap().iter().find(|it| it["disk"]["persistence"].is_object());
    task["resources"].as_array_mut().unwrap().push(volume.unwrap().clone());
    framework.launch(&offer, &[task]);
    until_progress(cluster);
    framework
}

fn until_progress(cluster: &Cluster) {
    let read = || std::fs::read(cluster.scratch.join("progress")).unwrap_or_default();
    let before = read();
    until("the writer to make progress", || (read() != before).then_some(()));
}

fn launchers() -> &'static [&'static str] {
    if geteuid().is_root() { &["--launcher=posix", "--launcher=linux"] } else { &["--launcher=posix"] }
}

#[test]
fn snapshot_of_a_volume_in_use_is_one_point_in_time() {
    for launcher in launchers() {
        let cluster = Cluster::separate(1, &[], &["--local_volumes", launcher]);
        let (_writer, shell) = (start_writer(&cluster), Shell::of(&cluster));
        shell.output("volumes snapshot live cut");
        until_progress(&cluster);
        assert_eq!(shell.json("volumes create copy --from-snapshot cut")["role"], "db");
        let seen = shell.output("run -q --volume copy:data 'for n in $(seq 20); do cat data/$n; done'");
        let all: Vec<u64> = seen.lines().map(|line| line.parse().unwrap()).collect();
        assert!(all.is_sorted_by(|a, b| a >= b) && all[0] - all[19] <= 1, "{launcher}: {all:?}");
    }
}

/// Starts an agent whose provider uses `mesos csi-plugin`. The plugin runs outside the agent, after `wrapper`.
fn with_plugin(wrapper: &str, backing: &str, flags: &[&str]) -> (Cluster, Daemon) {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let [socket, root] = ["csi.sock", "store"].map(|name| cluster.scratch.join(name));
    let mut plugin = Command::new("sh");
    let line = format!("exec {wrapper} $0 csi-plugin --endpoint unix://{socket} --root {root} {backing}");
    plugin.args(["-c", &line, env!("CARGO_BIN_EXE_mesos")]);
    let plugin = Daemon::spawn(&cluster.scratch, "plugin", plugin);
    let own = provider_flags(&cluster.scratch, "providers");
    let variables = json!([{ "name": "CSI_ENDPOINT", "value": format!("unix://{socket}") }]);
    let command = json!({ "environment": { "variables": variables } });
    let containers = json!([{ "services": ["CONTROLLER_SERVICE", "NODE_SERVICE"], "command": command }]);
    let storage = json!({ "plugin": { "type": "test", "name": "test", "containers": containers } });
    let provider = json!({ "type": "org.apache.mesos.rp.local.storage", "name": "test", "storage": storage });
    cluster.scratch.file("providers/test.json", &provider.to_string());
    cluster.add_agent(&own.iter().map(String::as_str).chain(flags.iter().copied()).collect::<Vec<_>>());
    until("the provider", || {
        Shell::of(&cluster).rows("volumes --pools").concat().contains(" fs ").then_some(())
    });
    (cluster, plugin)
}

const LINKS: &str = "--publish-by link";

#[test]
fn tasks_are_thawed_at_the_limit_and_the_snapshot_is_refused() {
    let (cluster, plugin) = with_plugin("", LINKS, &["--volume_freeze_timeout=500ms"]);
    let (_writer, shell) = (start_writer(&cluster), Shell::of(&cluster));
    plugin.signal(Signal::SIGSTOP);
    let mut snapshot =
        Daemon::spawn(&cluster.scratch, "snapshot", shell.command("volumes snapshot live late"));
    until_freezer_has_exited(&cluster);
    until_progress(&cluster);
    plugin.signal(Signal::SIGCONT);
    assert!(!snapshot.wait().success());
    assert!(
        snapshot.log().contains("the limit of 500ms was reached; stop them, or raise"),
        "{}",
        snapshot.log()
    );
    assert_eq!(shell.json("volumes --snapshots"), json!([]));
    assert_eq!(Path::new(&cluster.scratch.join("store/snapshots")).read_dir().unwrap().count(), 0);
}

/// The agent collects the status of its helper only when the plugin has responded.
fn until_freezer_has_exited(cluster: &Cluster) {
    let agent = cluster.agent_pid(0).as_raw().cast_unsigned();
    let mut zombie_count = 0;
    until("the freeze to end", || {
        let processes = stout::proc::snapshot().unwrap();
        let has_zombie = processes.iter().any(|process| process.ppid == agent && process.has_exited());
        zombie_count = if has_zombie { zombie_count + 1 } else { 0 };
        (zombie_count > 2).then_some(())
    });
}

#[test]
fn tasks_are_thawed_when_the_agent_is_killed() {
    for launcher in launchers() {
        let (mut cluster, plugin) = with_plugin("", LINKS, &[launcher, "--volume_freeze_timeout=1hrs"]);
        let _writer = start_checkpointed_writer(&cluster);
        plugin.signal(Signal::SIGSTOP);
        let command = Shell::of(&cluster).command("volumes snapshot live interrupted");
        let _snapshot = Daemon::spawn(&cluster.scratch, "snapshot", command);
        let containers = cluster.scratch.join("runtime-0/containers");
        let is_freezing = || {
            Path::new(&containers).read_dir().unwrap().any(|it| it.unwrap().path().join("freeze").exists())
        };
        let read = || std::fs::read(cluster.scratch.join("progress")).unwrap();
        let mut last = Vec::new();
        until("the writer to stop", || {
            (is_freezing() && std::mem::replace(&mut last, read()) == last).then_some(())
        });
        cluster.agent_daemon(0).kill();
        until("the helper to thaw the writer", || (!is_freezing()).then_some(()));
        until_progress(&cluster);
        plugin.signal(Signal::SIGCONT);
        // The restarted agent completes the request, and stops the task at the end of the test.
        cluster.restart_agent(0);
        cluster.until_agents(1);
    }
}

#[test]
fn idle_image_grows_without_capabilities_and_starts_empty() {
    if !geteuid().is_root() || !Path::new("/dev/loop-control").exists() {
        return skip("images need root and loop devices");
    }
    let (cluster, _plugin) = with_plugin("setpriv --bounding-set=-sys_resource", "--backing image", &[]);
    let shell = Shell::of(&cluster);
    shell.output("volumes create db --size 32MB");
    assert_eq!(shell.output("run -q --volume db:data 'ls -A data/; echo rows > data/file'"), "");
    cluster.until_no_containers(0);
    shell.output("volumes grow db --size 96MB");
    let seen = shell.output("run -q --volume db:data 'ls -A data/; head -c 50M /dev/zero > data/large'");
    assert_eq!(seen, "file\n");
    cluster.until_no_containers(0);
    shell.output("volumes destroy db");
}

#[test]
fn names_are_unique_and_quota_limits_apply_under_concurrent_creation() {
    let cluster = Cluster::separate(2, &[], &["--local_volumes"]);
    let shell = Shell::of(&cluster);
    shell.output("quota set db --limit disk:100");
    until("both providers", || {
        (shell.rows("volumes --pools").concat().matches(" yes local ").count() == 2).then_some(())
    });
    let race = |names: [&str; 2], role: &str, megabytes: u64| {
        let create = |agent: usize| {
            let volume =
                json!({ "name": names[agent], "profile": "local", "bytes": megabytes << 20, "role": role });
            let call = json!({ "type": "CREATE_VOLUME", "provider": "local", "create_volume": volume });
            post_json(cluster.agent(agent), "/api/ext/v1/storage", &call)
        };
        let mut both = std::thread::scope(|scope| {
            [0, 1].map(|it| scope.spawn(move || create(it))).map(|it| it.join().unwrap())
        });
        both.sort_by_key(|response| response.status);
        assert_eq!([both[0].status, both[1].status], [200, 409], "{}", both[1].text());
        both[1].text()
    };
    assert!(race(["same", "same"], "web", 1).contains("volume 'same' already exists"));
    let refusal = race(["a", "b"], "db/orders", 60);
    assert_eq!(
        refusal,
        "the quota of role 'db' limits it to disk:100, of which it has 60, and 60 more is needed"
    );
    shell.output("volumes create rest --size 30MB --role db");
    shell.fails("volumes grow rest --size 41MB", "limits it to disk:100");
    shell.output("volumes grow rest --size 40MB");
    // The name of a destroyed volume is free again.
    shell.output("volumes destroy same");
    shell.output("volumes create same --size 1MB");
}
