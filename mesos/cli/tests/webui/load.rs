//! Tests of the web UI on large and busy clusters.

use std::net::TcpListener;
use std::process::Command;

use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::{AgentInfo, FrameworkInfo, Task, TaskState, TaskStatus};
use mesos_resources::Resources;
use serde_json::{Value, json};
use stout::WireMessage;

use super::FIND_PROBLEMS;
use crate::harness::{Browser, Cluster, Daemon, finish, get, get_json, interpreter, python, request, until};

const TASKS_PER_AGENT: usize = 1000;

/// Returns an agent's encoded `ReregisterSlaveMessage`.
fn reregistration(agent: usize) -> Vec<u8> {
    let resources = |text| Resources::parse(text, "*").expect("resources").to_protos();
    let (id, task_resources) = (format!("large-S{agent}"), resources("mem:1"));
    let task = |number: usize| {
        let (name, state) = (format!("task-{number:06}"), TaskState::TaskRunning as i32);
        let timestamp = Some(1.5e9 + number as f64);
        Task {
            task_id: name.as_str().into(),
            framework_id: "large".into(),
            agent_id: id.as_str().into(),
            state,
            resources: task_resources.clone(),
            statuses: vec![TaskStatus {
                task_id: name.as_str().into(),
                state,
                timestamp,
                ..TaskStatus::default()
            }],
            name,
            ..Task::default()
        }
    };
    let framework = FrameworkInfo {
        user: "nobody".to_owned(),
        name: "large".to_owned(),
        id: Some("large".into()),
        checkpoint: Some(true),
        failover_timeout: Some(1e6),
        ..FrameworkInfo::default()
    };
    let slave = AgentInfo {
        hostname: format!("host-{agent}"),
        resources: resources("cpus:1;mem:2000"),
        id: Some(id.as_str().into()),
        checkpoint: Some(true),
        ..AgentInfo::default()
    };
    let tasks = (agent * TASKS_PER_AGENT..).take(TASKS_PER_AGENT).map(task).collect();
    let (frameworks, version) = (vec![framework], Some("1.5.2".to_owned()));
    ReregisterSlaveMessage { slave, tasks, frameworks, version, ..Default::default() }.encode_wire()
}

#[test]
fn task_list_scrolls_and_filters_5_000_tasks_with_few_dom_rows() {
    scroll_and_filter(5);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_task_list_scrolls_and_filters_100_000_tasks_with_few_dom_rows() {
    scroll_and_filter(100);
}

/// Prints timings measured in the browser, without asserting on them.
fn scroll_and_filter(agent_count: usize) {
    let task_count = agent_count * TASKS_PER_AGENT;
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::separate(0, &["--agent_ping_timeout=10mins"], &[]);
    // Receives the master's messages to the simulated agents. Nothing reads them.
    let agents = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let path = format!("/master/{}", ReregisterSlaveMessage::wire_name());
    for agent in 0..agent_count {
        let from = format!("slave({agent})@{}", agents.local_addr().expect("an address"));
        assert_eq!(
            request(cluster.master(), "POST", &path, &[("Libprocess-From", &from)], &reregistration(agent))
                .status,
            202
        );
    }
    until("all tasks to be running", || {
        let running = get_json(cluster.master(), "/metrics/snapshot")["master/tasks_running"].as_f64();
        (running == Some(task_count as f64)).then_some(())
    });
    browser.set_viewport(1366, 768, "light");
    browser.open(&format!("http://{}/#/tasks", cluster.master()));
    // Returns the time from page load until a task is first displayed.
    let shown = |task: &str, more: &str| {
        let rows = "document.querySelectorAll('tbody tr')";
        let script = format!(
            "return [...{rows}].some((row) => row.textContent.includes('{task}')) {more} && performance.now()"
        );
        let time = browser.until(&script).as_f64().expect("a time");
        assert!(browser.run(&format!("return {rows}.length")).as_u64() < Some(100));
        time
    };
    let begin =
        |script: &str| browser.run(&format!("{script}; return performance.now()")).as_f64().expect("a time");
    let usable = shown(&format!("task-{:06}", task_count - 1), "");
    let scrolled = -begin("scrollTo(0, document.documentElement.scrollHeight)") + shown("task-000000", "");
    browser.save_screenshot("large-tasks");
    let typed = begin(
        "scrollTo(0, 0); const field = document.querySelector('.filter'); field.value = '004321'; \
         field.dispatchEvent(new Event('input'))",
    );
    let filtered = shown("task-004321", "&& document.querySelectorAll('tbody tr').length === 1") - typed;
    let frozen = browser.run(
        "const seen = new PerformanceObserver(() => {}); seen.observe({ type: 'longtask', buffered: true }); \
         return Math.max(0, ...seen.takeRecords().map((task) => task.duration))",
    );
    println!(
        "{task_count} tasks: usable after {usable:.0} ms, scrolled to the end in {scrolled:.0} ms, filtered in \
         {filtered:.0} ms; longest pause over 50 ms: {frozen} ms"
    );
    assert_eq!(browser.console_errors(), Vec::<String>::new());
}

#[test]
fn pages_and_metrics_are_valid_under_pymesos_load() {
    let (Some(interpreter), Some(browser)) = (interpreter(), Browser::start()) else { return };
    let cluster = Cluster::local(1);
    let (scratch, master) = (&cluster.scratch, cluster.master());
    let directory = scratch.path().to_str().expect("a path");
    let mut load = Daemon::spawn(
        scratch,
        "busy",
        python(scratch, &interpreter, "pymesos_busy.py", &[master, directory]),
    );
    browser.open(&format!("http://{master}/"));
    for (path, text) in [
        ("/events", "Finished"),
        ("/tasks", "Finished"),
        ("/", "running"),
        ("/frameworks", "busy"),
        ("/agents", "127.0.0.1"),
        ("/roles", "*"),
    ] {
        super::show(&browser, path, text);
        assert_eq!(browser.run(FIND_PROBLEMS), json!([]), "{path}");
        browser.save_screenshot(&format!("busy-{}", path.trim_matches('/')));
    }
    let pages = [master, cluster.agent(0)].map(|address| get(address, "/metrics").text());
    scratch.file("enough", "");
    assert!(load.wait().success(), "{}", load.log());
    let summary: Value = serde_json::from_str(&load.output()).expect("JSON");
    assert_eq!(summary["odd"], json!({}));
    assert_eq!(browser.console_errors(), Vec::<String>::new());
    if Command::new("promtool").arg("--version").output().is_err() {
        return mesos_testing::skip("promtool is not installed (Debian package: prometheus)");
    }
    for page in pages {
        assert!(!page.contains("in /metrics/snapshot"), "a metric has no description:\n{page}");
        let file = scratch.file("metrics", &page);
        let checked = finish(Command::new("sh").args(["-c", "promtool check metrics < \"$0\"", &file]));
        assert_eq!(checked.code, Some(0), "{checked:?}");
    }
}
