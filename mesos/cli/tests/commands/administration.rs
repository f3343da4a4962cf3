//! Tests of the commands that inspect or change a whole cluster.

use nix::sys::signal::Signal;
use serde_json::Value;

use super::call;
use crate::harness::{Cluster, Daemon, Framework, command_task, framework_info, mesos, shared};

#[test]
fn weights_are_set_and_roles_listed() {
    let cluster = Cluster::local(1);
    let ask =
        |arguments: &[&str]| call(&cluster.scratch, &[arguments, &["--master", cluster.master()]].concat());
    let set = ask(&["weights", "set", "web=2", "batch=0.5"]);
    assert_eq!(
        (set.code, set.stdout.as_str()),
        (Some(0), "ROLE   WEIGHT\nbatch  0.5\nweb    2\n"),
        "{}",
        set.stderr
    );
    assert_eq!(ask(&["weights", "list"]).stdout, set.stdout);
    assert_eq!(ask(&["weights", "set", "web=0"]).code, Some(2));
    let roles = ask(&["roles"]).stdout;
    assert!(roles.lines().any(|line| line.split_whitespace().take(3).eq(["web", "2", "0"])), "{roles}");
    let json: Value = serde_json::from_str(&ask(&["roles", "--json"]).stdout).expect("JSON");
    assert_eq!(json["type"], "GET_ROLES");
}

#[test]
fn maintenance_is_planned_started_and_stopped() {
    let cluster = Cluster::local(1);
    let ask = |arguments: &[&str]| {
        let arguments = [&["maintenance"][..], arguments, &["--master", cluster.master()]].concat();
        let done = call(&cluster.scratch, &arguments);
        assert_eq!(done.code, Some(0), "{arguments:?}: {}", done.stderr);
        done.stdout
    };
    let planned = ask(&["plan", "Host/10.9.9.9", "other/10.9.9.8", "--in", "2hrs", "--for", "30mins"]);
    let lines: Vec<_> = planned.lines().collect();
    assert!(lines.len() == 3 && lines[1].starts_with("host ") && lines[1].ends_with(" 30mins"), "{planned}");
    assert!(lines[1].contains(" in 1hrs 59mins "), "{planned}");
    // A machine that is already scheduled gets the new window; the other keeps its own.
    let planned = ask(&["plan", "host"]);
    assert!(planned.lines().any(|line| line.starts_with("host ") && line.ends_with(" ever")), "{planned}");
    assert!(planned.lines().any(|line| line.starts_with("other ") && line.ends_with(" 30mins")), "{planned}");
    assert_eq!(ask(&["cancel", "10.9.9.8"]).lines().count(), 2);
    let down = ask(&["start", "host"]);
    assert!(
        down.lines().any(|line| line.split_whitespace().eq(["host", "10.9.9.9", "down", "none"])),
        "{down}"
    );
    assert_eq!(ask(&["stop", "host"]).lines().count(), 1);
    let json: Value = serde_json::from_str(&ask(&["schedule", "--json"])).expect("JSON");
    assert_eq!(json["type"], "GET_MAINTENANCE_SCHEDULE");
    let unknown = call(&cluster.scratch, &["maintenance", "plan", "nobody", "--master", cluster.master()]);
    assert!(unknown.code == Some(1) && unknown.stderr.contains("HOSTNAME/IP"), "{}", unknown.stderr);
}

#[test]
fn concurrent_maintenance_plans_all_reach_the_schedule() {
    let cluster = Cluster::local(1);
    let (scratch, master) = (&cluster.scratch, cluster.master());
    std::thread::scope(|scope| {
        for machine in (1..=8).map(|number| format!("h{number}/10.9.9.{number}")) {
            scope.spawn(move || call(scratch, &["maintenance", "plan", &machine, "--master", master]));
        }
    });
    let planned = call(scratch, &["maintenance", "schedule", "--master", master]).stdout;
    assert_eq!(planned.lines().count(), 1 + 8, "{planned}");
}

#[test]
fn events_are_printed_as_they_happen() {
    let cluster = Cluster::local(1);
    let follow = |name: &str, more: &[&str]| {
        let mut command = mesos(&cluster.scratch);
        command.args(["events", "--master", cluster.master()]).args(more);
        Daemon::spawn(&cluster.scratch, name, command)
    };
    let (mut text, mut json) = (follow("events", &[]), follow("json", &["--json"]));
    text.until_printed("the state", |output| output.contains("SUBSCRIBED").then_some(()));
    json.until_printed("the state", |output| output.contains("SUBSCRIBED").then_some(()));
    let mut framework = Framework::subscribe(cluster.master(), framework_info("events"));
    framework.run(|offer| command_task("events-1", offer, "sleep 1000"));
    text.until_printed("the task", |output| {
        output.lines().any(|line| line.contains(" TASK_UPDATED      events-1 TASK_RUNNING")).then_some(())
    });
    json.until_printed("the task as JSON", |output| {
        let events = output.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let mut tasks = events.filter(|event| event["type"] == "TASK_ADDED");
        tasks.any(|event| event["task_added"]["task"]["task_id"]["value"] == "events-1").then_some(())
    });
    for events in [&mut text, &mut json] {
        events.signal(Signal::SIGINT);
        assert_eq!(events.wait().code(), Some(0), "{}", events.log());
    }
    let running = call(&cluster.scratch, &["ps", "--master", cluster.master()]).stdout;
    let row: Vec<_> = running.lines().nth(1).expect("a task").split_whitespace().collect();
    assert!(row[1..3] == ["events", "events-1"] && ["KB", "MB"].contains(&row[5]), "{running}");
}

#[test]
fn watch_reprints_the_list() {
    let cluster = shared();
    let (master, agent) = (["--master", cluster.master()], ["--agent", cluster.agent(0)]);
    for (words, daemon, header) in [
        (["agent", "list"], master, "HOSTNAME"),
        (["quota", "list"], master, "GUARANTEE"),
        (["weights", "list"], master, "WEIGHT"),
        (["maintenance", "status"], master, "HOSTNAME"),
        (["state", "--json"], master, "GET_STATE"),
        (["containers", "list"], agent, "EXECUTOR"),
    ] {
        let mut command = mesos(&cluster.scratch);
        command.args(words).arg("--watch=10ms").args(daemon);
        let mut watch = Daemon::spawn(&cluster.scratch, "watch", command);
        watch.until_printed("three lists", |output| (output.matches(header).count() >= 3).then_some(()));
        watch.signal(Signal::SIGINT);
        assert_eq!(watch.wait().code(), Some(0), "{}", watch.log());
    }
}

#[test]
fn api_call_sends_arbitrary_calls() {
    let cluster = shared();
    let ask = |arguments: &[&str]| call(&cluster.scratch, &[&["api", "call"][..], arguments].concat());
    let flags = ask(&["get-flags", "--master", cluster.master()]);
    let response: Value = serde_json::from_str(&flags.stdout).expect("JSON");
    assert_eq!(response["type"], "GET_FLAGS", "{}", flags.stderr);
    let containers = ask(&["GET_CONTAINERS", r#"{"show_nested": true}"#, "--agent", cluster.agent(0)]);
    assert!(containers.stdout.contains("GET_CONTAINERS"), "{}", containers.stderr);
    let wrong = ask(&["GET_FLAG", "--master", cluster.master()]);
    assert!(wrong.code == Some(1) && wrong.stderr.contains("did you mean GET_FLAGS?"), "{}", wrong.stderr);
    let state = call(&cluster.scratch, &["state", "--master", cluster.master()]);
    let state: Value = serde_json::from_str(&state.stdout).expect("JSON");
    assert_eq!(state["get_state"]["get_agents"]["agents"].as_array().map(Vec::len), Some(2));
}
