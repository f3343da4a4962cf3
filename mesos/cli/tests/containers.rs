//! Tests of `mesos containers` against a standalone agent.

mod images;

use std::io::Write;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

use mesos_testing::free_port;
use nix::sys::signal::{SigSet, SigmaskHow, Signal};
use serde_json::json;

use crate::harness::{
    Cluster, Daemon, Finished, Framework, Scratch, Terminal, command_task, executor_resources, finish,
    framework_info, get, get_json, launch_group, mesos, mesos_in_a_session, shared, until,
};

/// An agent that runs without a master.
struct StandaloneAgent {
    daemon: Daemon,
    arguments: Vec<String>,
    address: String,
    scratch: Scratch,
}

impl StandaloneAgent {
    fn start() -> Self {
        Self::with(&[])
    }

    fn with(flags: &[String]) -> Self {
        let scratch = Scratch::new();
        let port = free_port();
        let mut arguments = vec![
            "agent".to_owned(),
            "--standalone".to_owned(),
            "--ip=127.0.0.1".to_owned(),
            format!("--port={port}"),
            format!("--work_dir={}", scratch.join("work")),
            format!("--runtime_dir={}", scratch.join("run")),
            "--resources=cpus:1;mem:64;disk:64;ports:[]".to_owned(),
            // Other tests use the same container names.
            format!("--cgroups_root={}", scratch.cgroups_root()),
        ];
        arguments.extend_from_slice(flags);
        let daemon = Daemon::start(&scratch, "agent", &arguments);
        let standalone = Self { daemon, arguments, address: format!("127.0.0.1:{port}"), scratch };
        standalone.until_ready();
        standalone
    }

    fn until_ready(&self) {
        until("the agent to listen", || std::net::TcpStream::connect(&self.address).ok());
        until("the agent to be ready", || (get(&self.address, "/state").status == 200).then_some(()));
    }

    /// Kills the agent, runs `meanwhile` and restarts the agent.
    fn crash(&mut self, meanwhile: impl FnOnce(&Scratch)) {
        self.daemon.kill();
        meanwhile(&self.scratch);
        self.daemon = Daemon::start(&self.scratch, "agent", &self.arguments);
        self.until_ready();
    }

    fn call(&self, arguments: &[&str]) -> Finished {
        finish(mesos(&self.scratch).arg("containers").args(arguments).env("MESOS_AGENT", &self.address))
    }

    #[track_caller]
    fn done(&self, arguments: &[&str]) -> String {
        let done = self.call(arguments);
        assert_eq!((done.code, done.stderr.as_str()), (Some(0), ""), "{arguments:?}: {}", done.stdout);
        done.stdout
    }

    fn terminal(&self, arguments: &[&str]) -> Terminal {
        let mut command = mesos_in_a_session(&self.scratch);
        command.arg("containers").args(arguments).env("MESOS_AGENT", &self.address).env("TERM", "dumb");
        Terminal::start(command, 30, 100)
    }
}

#[test]
fn container_survives_an_agent_crash_and_its_exit_status_is_recovered() {
    let mut standalone = StandaloneAgent::start();
    let script = "echo up; while ! [ -e go ]; do sleep 0.01; done; echo down; exit 7";
    assert_eq!(standalone.done(&["launch", "--id", "first", script]), "first\n");
    let generated =
        standalone.done(&["launch", "--env", "A=b c", "--", "sh", "-c", "echo $A; exec sleep 600"]);
    let generated = generated.trim();
    until("its output", || (standalone.done(&["logs", "first"]) == "up\n").then_some(()));
    standalone.crash(|scratch| {
        std::fs::write(scratch.path().join("work/containers/first/go"), "").unwrap();
        until("the container to exit", || {
            let status = std::fs::read_to_string(scratch.path().join("run/containers/first/status")).ok()?;
            status.trim().parse::<i32>().ok()
        });
    });
    let ended = standalone.call(&["wait", "first"]);
    assert_eq!((ended.code, ended.stdout.as_str()), (Some(7), "exited with status 7\n"), "{}", ended.stderr);
    let json: serde_json::Value =
        serde_json::from_str(&standalone.done(&["wait", "first", "--json"])).unwrap();
    assert_eq!(json["wait_container"]["exit_status"], 7 << 8);
    assert_eq!(standalone.done(&["logs", "first"]), "up\ndown\n");
    assert_eq!(standalone.done(&["logs", "first", "-n", "1"]), "down\n");

    // The other container is unaffected.
    let listed = standalone.done(&["list"]);
    let row = listed.lines().find(|line| line.starts_with(generated)).expect("the container is listed");
    assert!(row.contains("RUNNING") && listed.lines().count() == 2, "{listed}");
    assert_eq!(standalone.done(&["logs", &generated[..8]]), "b c\n");
    standalone.done(&["kill", &generated[..8], "--signal", "TERM"]);
    assert_eq!(standalone.call(&["wait", generated]).code, Some(128 + 15));
    for id in ["first", generated] {
        standalone.done(&["remove", id]);
        assert_eq!(standalone.call(&["wait", id]).code, Some(1));
    }
    assert!(!standalone.scratch.path().join("work/containers/first").exists());
}

#[test]
fn launch_of_a_missing_program_fails() {
    let standalone = StandaloneAgent::start();
    for program in ["no-such-program", "./sh", "/no/such/program"] {
        let failed = standalone.call(&["launch", "--id", "c", "--", program]);
        let cause = format!("Failed to exec '{program}': No such file or directory");
        assert!(failed.code == Some(1) && failed.stderr.contains(&cause), "{failed:?}");
    }
    // A fetched program is found in the sandbox.
    let uri = ["--uri", "/bin/true"];
    standalone.done(&[&["launch", "--id", "c"], &uri[..], &["--", "./true"]].concat());
    let ended = standalone.call(&["wait", "c"]);
    assert!(!ended.stdout.contains("No such file"), "{ended:?}");
}

#[test]
fn id_of_an_exited_container_is_not_matched_as_a_prefix() {
    let standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "web", "exit 4"]);
    assert_eq!(standalone.call(&["wait", "web"]).code, Some(4));
    standalone.done(&["launch", "--id", "web2", "exec sleep 600"]);
    assert_eq!(standalone.call(&["wait", "web"]).code, Some(4));
    assert_eq!(standalone.call(&["kill", "web"]).code, Some(1));
    standalone.done(&["remove", "web"]);
    assert!(standalone.done(&["list"]).contains("web2"));
}

#[test]
fn launch_with_the_id_of_a_running_container_fails() {
    let standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "c", "exec sleep 600"]);
    let second = standalone.call(&["launch", "--id", "c", "true"]);
    assert_eq!((second.code, second.stdout.as_str()), (Some(1), ""));
    assert!(second.stderr.contains("'c' is already running"), "{second:?}");
}

#[test]
fn exec_forwards_standard_streams_and_the_exit_status() {
    let standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "c", "exec sleep 600"]);
    let done = standalone.call(&["exec", "c", "sh", "-c", "pwd; echo err >&2; exit 3"]);
    let sandbox = format!("{}\n", standalone.scratch.join("work/containers/c"));
    assert_eq!((done.code, done.stdout, done.stderr), (Some(3), sandbox, "err\n".to_owned()));
    assert_eq!(standalone.call(&["exec", "c", "sh", "-c", "kill -9 $$"]).code, Some(137));
    let absent = standalone.call(&["exec", "c", "no-such-program"]);
    assert!(absent.code == Some(1) && absent.stderr.contains("no-such-program"), "{absent:?}");

    let mut command = mesos(&standalone.scratch);
    command.args(["containers", "exec", "-i", "c", "sha256sum"]).env("MESOS_AGENT", &standalone.address);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let written = stdin.write_all(&vec![0; 10 << 20]);
    drop(stdin);
    let output = child.wait_with_output().unwrap();
    assert!(written.is_ok(), "{written:?}: {output:?}");
    // The SHA-256 of 10 MiB of zeros.
    let sum = "e5b844cc57f57094ea4585e235f36c78c1cd222262bb89d53c94dcb4d6b3e55d  -\n";
    assert_eq!(String::from_utf8_lossy(&output.stdout), sum);
    // The sessions left no containers behind.
    let left = standalone.done(&["list", "--json"]);
    assert_eq!(left.matches("container_status").count(), 1, "{left}");
}

#[test]
fn interactive_shell_restores_the_terminal() {
    let standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "c", "exec sleep 600"]);
    let shell = || {
        let mut terminal = standalone.terminal(&["exec", "-it", "c", "sh"]);
        terminal.type_in("echo $((6 * 7))\n");
        terminal.until_shown("42");
        assert!(!terminal.is_cooked(), "the terminal is in raw mode");
        terminal
    };
    let mut terminal = shell();
    terminal.type_in("stty size\n");
    terminal.until_shown("30 100");
    terminal.resize(40, 120);
    // The terminal echoes input, so split the word to match only the output.
    terminal.type_in("until [ \"$(stty size)\" = '40 120' ]; do sleep 0.01; done; echo re''sized\n");
    terminal.until_shown("resized");
    // Ctrl-C goes to the program in the container.
    terminal.type_in("sleep 600\n");
    terminal.until_shown("sleep 600");
    terminal.type_in("\x03");
    terminal.type_in("exit 9\n");
    assert_eq!(terminal.wait().code(), Some(9));
    assert!(terminal.is_cooked());

    let mut terminal = shell();
    terminal.signal(Signal::SIGTERM);
    assert_eq!(terminal.wait().code(), Some(130));
    assert!(terminal.is_cooked());

    let mut terminal = shell();
    standalone.done(&["kill", "c"]);
    assert_eq!(terminal.wait().code(), Some(137));
    assert!(terminal.is_cooked());
}

#[test]
fn inherited_signal_mask_blocks_sigterm_but_not_a_resize() {
    let standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "c", "exec sleep 600"]);
    let mask = SigSet::all().thread_swap_mask(SigmaskHow::SIG_BLOCK).unwrap();
    let mut terminal = standalone.terminal(&["exec", "-it", "c", "sh"]);
    mask.thread_set_mask().unwrap();
    terminal.type_in("stty size\n");
    terminal.until_shown("30 100");
    terminal.resize(40, 120);
    terminal.type_in("until [ \"$(stty size)\" = '40 120' ]; do sleep 0.01; done; echo re''sized\n");
    terminal.until_shown("resized");
    terminal.signal(Signal::SIGTERM);
    terminal.type_in("echo $((6 * 7))\n");
    terminal.until_shown("42");
    terminal.type_in("exit 9\n");
    assert_eq!(terminal.wait().code(), Some(9));
}

#[test]
fn container_terminal_can_be_detached_and_reattached() {
    let mut standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--tty", "--id", "shell", "--", "sh"]);
    let mut terminal = standalone.terminal(&["attach", "shell"]);
    terminal.type_in("a=1\necho a is $a\n");
    terminal.until_shown("a is 1");
    terminal.type_in("\x10\x11");
    assert_eq!(terminal.wait().code(), Some(0));
    assert!(terminal.is_cooked());
    standalone.crash(|_| ());
    let mut terminal = standalone.terminal(&["attach", "shell"]);
    terminal.type_in("echo a is still $a; exit 5\n");
    terminal.until_shown("a is still 1");
    assert_eq!(terminal.wait().code(), Some(5));
    standalone.done(&["launch", "--id", "plain", "exec sleep 600"]);
    let refused = standalone.call(&["attach", "plain"]);
    assert!(refused.code == Some(1) && refused.stderr.contains("switchboard"), "{refused:?}");
}

/// A command check runs as a session in its task's container, just like `containers exec`.
#[test]
fn checks_and_exec_run_in_the_container_of_a_grouped_task() {
    let cluster = shared();
    let mut framework = Framework::subscribe(cluster.master(), framework_info("entered"));
    let offer = framework.offer_of(0.3);
    let mut task = command_task("entered", &offer, "echo $PPID > marker; exec sleep 600");
    task["command"]["environment"] = json!({ "variables": [{ "name": "MARK", "value": "of the task" }] });
    task["health_check"] = json!({
        "type": "COMMAND",
        "command": { "value": "test \"$MARK\" = 'of the task' && test -s marker && ! test -e ill" },
        "delay_seconds": 0.0,
        "interval_seconds": 0.1,
        "grace_period_seconds": 20.0,
        "consecutive_failures": 1,
    });
    framework.accept(&offer, &[launch_group(&framework.id, "group", executor_resources(), &[task])]);
    framework.updates_to("entered", "TASK_RUNNING");
    let status = framework.update_of("entered");
    assert_eq!((&status["state"], &status["healthy"]), (&json!("TASK_RUNNING"), &json!(true)), "{status}");
    let id = &status["container_status"]["container_id"];
    let name = format!("{}.{}", id["parent"]["value"].as_str().unwrap(), id["value"].as_str().unwrap());
    let agent = (0..2).map(|number| cluster.agent(number)).find(|agent| {
        let state = get_json(agent, "/state");
        state["id"] == status["agent_id"]["value"]
    });
    let agent = agent.expect("the agent of the task");
    let enter = |script: &str| {
        let arguments = ["containers", "exec", "--agent", agent, &name, "sh", "-c", script];
        finish(mesos(&cluster.scratch).args(arguments))
    };
    let entered = enter("echo $MARK");
    assert_eq!((entered.code, entered.stdout.as_str()), (Some(0), "of the task\n"), "{}", entered.stderr);
    assert_eq!(enter("touch ill").code, Some(0));
    let last = framework.updates_to_end("entered").pop().unwrap();
    assert_eq!((&last["state"], &last["healthy"]), (&json!("TASK_KILLED"), &json!(false)), "{last}");
}

#[test]
fn grouped_task_without_shared_cgroups_has_its_own_limits() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("cgroups require root");
    }
    let mut cluster = Cluster::separate(0, &[], &[]);
    let cgroups = format!("--cgroups_root={}", cluster.scratch.cgroups_root());
    cluster.add_agent(&["--isolation=cgroups/mem", &cgroups]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("bounded"));
    for (share, state) in [("true", "TASK_FINISHED"), ("false", "TASK_FAILED")] {
        let offer = framework.offer_of(0.3);
        let mut task = command_task(share, &offer, "dd if=/dev/zero of=/dev/null bs=64M count=1");
        task["container"] = json!({ "type": "MESOS", "linux_info": { "share_cgroups": share == "true" } });
        let mut roomy = executor_resources();
        roomy[1]["scalar"]["value"] = json!(192.0);
        framework.accept(&offer, &[launch_group(&framework.id, share, roomy, &[task])]);
        let last = framework.updates_to_end(share).pop().unwrap();
        let is_limited = last["reason"] == "REASON_CONTAINER_LIMITATION_MEMORY";
        assert_eq!((&last["state"], is_limited), (&json!(state), share == "false"), "{last}");
    }
}

#[test]
fn sandbox_of_an_exited_container_is_garbage_collected() {
    let mut standalone = StandaloneAgent::start();
    standalone.done(&["launch", "--id", "stays", "exec sleep 600"]);
    standalone.done(&["launch", "--id", "goes", "true"]);
    standalone.arguments.extend(["--gc_delay=1ms", "--disk_watch_interval=20ms"].map(String::from));
    standalone.crash(|_| ());
    let sandboxes = standalone.scratch.path().join("work/containers");
    until("the sandbox to be removed", || (!sandboxes.join("goes").exists()).then_some(()));
    assert!(sandboxes.join("stays").exists());
}

#[test]
fn sandbox_with_ten_thousand_files_is_measured_listed_and_removed() {
    let standalone = StandaloneAgent::with(
        &["--isolation=disk/du", "--container_disk_watch_interval=100ms"].map(String::from),
    );
    let script = "for n in $(seq 10000); do echo >$n; done; echo up; exec sleep 600";
    standalone.done(&["launch", "--id=c", "--resources=disk:64", script]);
    until("the files", || (standalone.done(&["logs", "c"]) == "up\n").then_some(()));
    until("the disk usage to be measured", || {
        let listed: serde_json::Value = serde_json::from_str(&standalone.done(&["list", "--json"])).unwrap();
        let used = &listed["get_containers"]["containers"][0]["resource_statistics"]["disk_used_bytes"];
        used.as_u64().filter(|used| *used >= 10_000 * 512)
    });
    let sandbox = standalone.scratch.join("work/containers/c");
    let files = get_json(&standalone.address, &format!("/files/browse?path={sandbox}"));
    assert_eq!(files.as_array().unwrap().len(), 10_002);
    standalone.done(&["kill", "c"]);
    assert_eq!(standalone.call(&["wait", "c"]).code, Some(137));
    standalone.done(&["remove", "c"]);
    assert!(!std::fs::exists(sandbox).unwrap());
}

#[test]
fn unprivileged_agent_runs_containers_and_reports_isolators_that_need_root() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("switching users requires root");
    }
    let mut standalone = StandaloneAgent::start();
    standalone.daemon.kill();
    // The build directory may be inaccessible to other users.
    let script = "chown -R nobody . && { ln \"$0\" program || cp \"$0\" program; }";
    let given = finish(
        Command::new("sh")
            .args(["-c", script, env!("CARGO_BIN_EXE_mesos")])
            .current_dir(standalone.scratch.path()),
    );
    assert_eq!(given.code, Some(0), "{given:?}");
    let agent = |isolation: &str| {
        let mut command = Command::new(standalone.scratch.join("program"));
        command.uid(65534).gid(65534).env_clear().env("TMPDIR", standalone.scratch.temporary());
        command
            .current_dir(standalone.scratch.path())
            .args(&standalone.arguments)
            .arg(format!("--isolation={isolation}"));
        command
    };
    for isolator in ["cgroups/mem", "cgroups/devices", "filesystem/linux", "filesystem/shared"] {
        let Finished { code, stderr, .. } = finish(&mut agent(isolator));
        assert!(code != Some(0) && stderr.contains(isolator) && stderr.contains("as root"), "{stderr}");
    }
    standalone.daemon =
        Daemon::spawn(&standalone.scratch, "agent", agent("posix,disk/du,posix/rlimits,linux/nnp"));
    standalone.until_ready();
    standalone.done(&["launch", "--id=c", "exec sleep 600"]);
    assert_eq!(standalone.done(&["exec", "c", "sh", "-c", "id -u"]), "65534\n");
}
