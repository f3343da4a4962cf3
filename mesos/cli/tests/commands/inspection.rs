//! Tests of the commands that inspect a cluster.

use nix::sys::signal::Signal;
use serde_json::Value;

use super::call;
use crate::harness::{
    Cluster, Daemon, Framework, Terminal, command_task, framework_info, mesos, mesos_in_a_session, shared,
    until,
};

#[test]
fn agents_are_listed_as_a_table_and_as_json() {
    let cluster = shared();
    let table = call(&cluster.scratch, &["agents", "--master", cluster.master()]);
    assert_eq!(table.code, Some(0), "{}", table.stderr);
    let lines: Vec<_> = table.stdout.lines().collect();
    assert!(lines[0].starts_with("ID ") && lines.len() == 3, "{}", table.stdout);
    assert!(lines[1].contains("cpus:2"), "{}", table.stdout);
    let json = call(&cluster.scratch, &["agents", "--json", "--master", cluster.master()]);
    let response: Value = serde_json::from_str(&json.stdout).expect("JSON");
    assert_eq!(response["type"], "GET_AGENTS");
    let agents = response["get_agents"]["agents"].as_array().expect("agents");
    assert_eq!(agents.len(), 2);
    for agent in agents {
        let id = agent["agent_info"]["id"]["value"].as_str().expect("an id");
        assert!(table.stdout.contains(id), "{}", table.stdout);
    }
}

#[test]
fn agent_address_is_rejected_as_a_master() {
    let cluster = shared();
    for command in ["agents", "frameworks", "tasks"] {
        for more in [&[][..], &["--json"]] {
            let arguments = [&[command, "--master", cluster.agent(0)][..], more].concat();
            let result = call(&cluster.scratch, &arguments);
            assert_eq!((result.code, result.stdout.as_str()), (Some(1), ""), "{arguments:?}");
            assert!(result.stderr.contains("(--master) is not a Mesos master"), "{}", result.stderr);
        }
    }
}

#[test]
fn tail_of_a_growing_file_has_the_requested_number_of_lines() {
    let cluster = Cluster::local(1);
    let master = cluster.master();
    let mut framework = Framework::subscribe(master, framework_info("busy"));
    let command = "echo tick; echo tick; while echo tick; do sleep 0.001; done";
    framework.run(|offer| command_task("busy-1", offer, command));
    let tail = || call(&cluster.scratch, &["tail", "--master", master, "-n", "2", "busy-1"]).stdout;
    until("the task to write", || tail().starts_with("tick\ntick\n").then_some(()));
    for _ in 0..5 {
        assert_eq!(tail(), "tick\ntick\n");
    }
}

#[test]
fn sandbox_of_a_task_is_listed_printed_and_followed() {
    let cluster = Cluster::local(1);
    let master = cluster.master();
    let mut framework = Framework::subscribe(master, framework_info("look"));
    let more = cluster.scratch.join("more");
    let command = format!(
        "seq 1 20; echo data > file; mkdir dir; while [ ! -e {more} ]; do sleep 0.05; done; echo more; sleep 1000"
    );
    framework.run(|offer| command_task("look-1", offer, &command));
    let look = |arguments: &[&str]| {
        let done = call(
            &cluster.scratch,
            &[&arguments[..1], &["--master", master, "look"], &arguments[1..]].concat(),
        );
        assert_eq!(done.code, Some(0), "{arguments:?}: {}", done.stderr);
        done.stdout
    };
    until("the task to write", || look(&["ls"]).contains("dir/").then_some(()));
    let names: Vec<_> =
        look(&["ls"]).lines().map(|line| line.rsplit(' ').next().unwrap().to_owned()).collect();
    for name in ["NAME", "stdout", "stderr", "file", "dir/"] {
        assert!(names.iter().any(|found| found == name), "{names:?}");
    }
    let listed: Value = serde_json::from_str(&look(&["ls", "--json"])).expect("JSON");
    assert_eq!(listed["type"], "LIST_FILES");
    let file = look(&["ls", "/file"]);
    assert!(file.lines().count() == 2 && file.ends_with(" 5     file\n"), "{file:?}");
    assert_eq!(look(&["ls", "dir"]).lines().count(), 1);
    let listed: Value = serde_json::from_str(&look(&["ls", "file", "--json"])).expect("JSON");
    assert_eq!(listed["list_files"]["file_infos"].as_array().map(Vec::len), Some(1), "{listed}");
    assert_eq!(look(&["cat", "file"]), "data\n");
    assert_eq!(look(&["tail", "-n", "2"]), "19\n20\n");
    assert!(look(&["cat"]).ends_with("\n19\n20\n"));

    let mut command = mesos(&cluster.scratch);
    command.args(["tail", "--master", master, "-f", "-n", "1", "look-1"]);
    let mut tail = Daemon::spawn(&cluster.scratch, "tail", command);
    tail.until_printed("the last line", |output| (output == "20\n").then_some(()));
    cluster.scratch.file("more", "");
    tail.until_printed("the appended line", |output| (output == "20\nmore\n").then_some(()));
    tail.signal(Signal::SIGINT);
    assert_eq!(tail.wait().code(), Some(0), "{}", tail.log());

    let tasks = call(&cluster.scratch, &["tasks", "--master", master]);
    let lines: Vec<_> = tasks.stdout.lines().collect();
    assert!(
        lines.len() == 2 && lines[1].starts_with("look-1") && lines[1].contains("TASK_RUNNING"),
        "{lines:?}"
    );
    let frameworks = call(&cluster.scratch, &["frameworks", "--master", master]);
    assert!(frameworks.stdout.contains(framework.id()), "{}", frameworks.stdout);
    framework.kill("look-1");
    framework.updates_to("look-1", "TASK_KILLED");
    assert_eq!(call(&cluster.scratch, &["tasks", "--master", master]).stdout.lines().count(), 1);
    let all = call(&cluster.scratch, &["tasks", "--all", "--master", master]);
    assert!(all.stdout.contains("TASK_KILLED"), "{}", all.stdout);
}

#[test]
fn errors_name_the_missing_task_or_master() {
    let cluster = shared();
    let task = call(&cluster.scratch, &["cat", "--master", cluster.master(), "no-such-task"]);
    assert_eq!(task.code, Some(1));
    assert!(task.stderr.contains("no-such-task"), "{}", task.stderr);
    let master = call(&cluster.scratch, &["agents", "--master", "127.0.0.1:1"]);
    assert_eq!(master.code, Some(1));
    assert!(master.stderr.contains("127.0.0.1:1"), "{}", master.stderr);
}

#[test]
fn task_escape_codes_are_escaped_on_a_terminal_but_not_in_a_pipe() {
    let cluster = Cluster::local(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("codes"));
    framework.run(|offer| command_task("codes", offer, r"printf '\033]0;title\007\n'; sleep 1000"));
    let arguments = ["codes", "--master", cluster.master()];
    until("the task to write", || {
        (call(&cluster.scratch, &[&["cat"][..], &arguments].concat()).stdout == "\x1b]0;title\x07\n")
            .then_some(())
    });
    for verb in ["cat", "tail"] {
        let mut command = mesos_in_a_session(&cluster.scratch);
        command.arg(verb).args(arguments);
        let mut terminal = Terminal::start(command, 30, 100);
        terminal.until_shown("^[]0;title^G");
        assert!(terminal.wait().success());
    }
}
