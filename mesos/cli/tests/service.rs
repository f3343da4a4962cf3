//! What a service manager needs from the daemons. `.ci/server` tests them under systemd itself.

use std::os::unix::net::UnixDatagram;

use mesos_testing::free_port;
use nix::sys::signal::Signal;
use serde_json::json;

use crate::harness::{
    Cluster, Daemon, Framework, Scratch, Shell, TIMEOUT, command_task, framework_info, get, get_json, mesos,
    mesos_with_open_files, until,
};

#[test]
fn daemons_report_readiness_keep_alives_and_their_stop() {
    let scratch = Scratch::new();
    let master = format!("--master=127.0.0.1:{}", free_port());
    let runtime = format!("--runtime_dir={}", scratch.join("runtime"));
    for (name, arguments, path) in [
        ("master", &["master"][..], "/master/health"),
        ("agent", &["agent", &master, &runtime, "--launcher=posix"], "/slave(1)/health"),
        ("jobs", &["job", "serve", &master], "/jobs/health"),
    ] {
        let socket_path = scratch.join(&format!("{name}.sock"));
        let socket = UnixDatagram::bind(&socket_path).unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        let receive = || {
            let mut buffer = [0; 256];
            let length = socket.recv(&mut buffer).unwrap();
            String::from_utf8_lossy(&buffer[..length]).into_owned()
        };
        let port = free_port();
        let mut command = mesos(&scratch);
        command.args(arguments).args(["--ip=127.0.0.1", &format!("--port={port}"), "--work_dir", name]);
        command.env("NOTIFY_SOCKET", &socket_path).env("WATCHDOG_USEC", "2000000");
        let mut daemon = Daemon::spawn(&scratch, name, command);

        assert_eq!(receive(), format!("READY=1\nSTATUS=listening at 127.0.0.1:{port}"));
        assert_eq!(get(&format!("127.0.0.1:{port}"), path).status, 200, "{name}");
        assert_eq!(receive(), "WATCHDOG=1");
        daemon.signal(Signal::SIGTERM);
        until("the stop", || (receive() == "STOPPING=1").then_some(()));
        assert!(daemon.wait().success());
    }
}

/// Starts a task that takes a moment to exit after SIGTERM, and then creates the file `NAME.done`.
fn start_graceful_task(cluster: &Cluster, name: &str, checkpoint: bool) -> Framework {
    let mut info = framework_info(name);
    info["checkpoint"] = checkpoint.into();
    let mut framework = Framework::subscribe(cluster.master(), info);
    let file = cluster.scratch.join(name);
    let script =
        format!("trap 'sleep 0.5; touch {file}.done; exit' TERM; touch {file}.ready; sleep 1000 & wait");
    framework.run(|offer| {
        let mut task = command_task("task", offer, &script);
        task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 50_000_000_000_u64 } });
        task
    });
    until("the trap", || std::fs::metadata(format!("{file}.ready")).ok());
    framework
}

#[track_caller]
fn assert_killed_gracefully(cluster: &Cluster, name: &str, framework: &mut Framework) {
    let killed = framework.updates_to("task", "TASK_KILLED").pop().expect("an update");
    assert_eq!(killed["reason"], "REASON_AGENT_DRAINING");
    assert!(std::fs::metadata(cluster.scratch.join(&format!("{name}.done"))).is_ok());
}

#[test]
fn agent_kills_its_tasks_gracefully_on_sigusr2_and_returns_with_its_id() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let id = get_json(cluster.agent(0), "/state")["id"].clone();
    let mut framework = start_graceful_task(&cluster, "volatile", false);
    cluster.agent_daemon(0).signal(Signal::SIGUSR2);
    assert_killed_gracefully(&cluster, "volatile", &mut framework);
    assert!(cluster.agent_daemon(0).wait().success());

    cluster.until_agents(0);
    cluster.restart_agent(0);
    cluster.until_agents(1);
    assert_eq!(get_json(cluster.agent(0), "/state")["id"], id);
}

#[test]
fn recovery_in_drain_mode_kills_the_tasks_of_a_stopped_agent() {
    let mut cluster = Cluster::separate(1, &[], &["--executor_reregistration_timeout=15secs"]);
    let mut framework = start_graceful_task(&cluster, "durable", true);
    cluster.agent_daemon(0).kill();
    cluster.configure_agent(0, &["--recover=drain"]);
    cluster.restart_agent(0);
    assert!(cluster.agent_daemon(0).wait().success());

    // A busy master may receive the update only when the agent returns.
    cluster.configure_agent(0, &["--recover=reconnect"]);
    cluster.restart_agent(0);
    assert_killed_gracefully(&cluster, "durable", &mut framework);
}

#[test]
fn run_with_checkpoint_survives_a_restart_of_its_agent() {
    let mut cluster = Cluster::separate(1, &[], &["--executor_reregistration_timeout=15secs"]);
    let go = cluster.scratch.join("go");
    let script = format!("echo before; while [ ! -e {go} ]; do sleep 0.05; done; echo after");
    let command =
        Shell::of(&cluster).command(&format!("run --checkpoint --master {} '{script}'", cluster.master()));
    let mut run = Daemon::spawn(&cluster.scratch, "run", command);
    run.until_printed("the task's start", |output| output.find("before"));
    cluster.agent_daemon(0).signal(Signal::SIGTERM);
    cluster.agent_daemon(0).wait();
    cluster.until_agents(0);
    cluster.restart_agent(0);
    cluster.until_agents(1);
    cluster.scratch.file("go", "");
    assert!(run.wait().success(), "{}", run.log());
    assert_eq!(run.output(), "before\nafter\n");
}

#[test]
fn tasks_get_the_default_limit_of_open_files() {
    let cluster = Cluster::separate(1, &[], &["--default_container_open_files=321"]);
    let line = format!("run --master {} 'ulimit -Sn'", cluster.master());
    assert_eq!(Shell::of(&cluster).output(&line), "321\n");
}

#[test]
fn agent_raises_its_own_limit_of_open_files_but_not_that_of_tasks() {
    let cluster = Cluster::separate(0, &[], &[]);
    let mut command = mesos_with_open_files(&cluster.scratch, "300:1000");
    command.args(["agent", "--ip=127.0.0.1", "--port=0", "--registration_backoff_factor=10ms"]).args([
        format!("--master={}", cluster.master()),
        format!("--work_dir={}", cluster.scratch.join("agent")),
        format!("--runtime_dir={}", cluster.scratch.join("runtime")),
    ]);
    let agent = Daemon::spawn(&cluster.scratch, "agent", command);
    cluster.until_agents(1);
    let limits = std::fs::read_to_string(format!("/proc/{}/limits", agent.pid())).unwrap();
    let open_files = limits.lines().find_map(|line| line.strip_prefix("Max open files")).unwrap();
    assert_eq!(open_files.split_whitespace().next(), Some("1000"));
    let line = format!("run --master {} 'ulimit -Sn'", cluster.master());
    assert_eq!(Shell::of(&cluster).output(&line), "300\n");
}
