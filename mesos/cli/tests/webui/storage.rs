//! Tests of the storage page.

use serde_json::{Value, json};

use super::{NAME, check_every_viewport, show};
use crate::commands::mock_agent::register;
use crate::harness::{Browser, Cluster, Daemon, finish, mesos};

const ROWS: &str = "document.querySelectorAll('tbody tr')";

/// Clicks a button and waits until the page contains `text`.
#[track_caller]
fn click(browser: &Browser, button: &str, text: &str) {
    browser.run(&format!(
        "[...document.querySelectorAll('main button')].find((it) => it.innerText.startsWith('{button}')).click()"
    ));
    show(browser, "/storage", text);
}

#[test]
fn volumes_providers_snapshots_and_errors_are_shown_as_text() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::separate(1, &["--agent_ping_timeout=10mins"], &["--local_volumes"]);
    let command = |arguments: &[&str]| {
        let mut command = mesos(&cluster.scratch);
        command.env("MESOS_MASTER", cluster.master()).args(arguments);
        command
    };
    for arguments in
        [&["volumes", "create", "data", "--size", "32MB"][..], &["volumes", "snapshot", "data", "monday"]]
    {
        let done = finish(&mut command(arguments));
        assert_eq!(done.code, Some(0), "{done:?}");
    }
    let run = command(&["run", "--name", "writer", "--volume", "data:data", "sleep 1000"]);
    let _task = Daemon::spawn(&cluster.scratch, "run", run);
    let error = json!({ "message": format!("<script>alert(1)</script> \u{202e}{}", "x".repeat(300)), "at_secs": 1.5e9 });
    let user = json!({ "framework_id": { "value": "f" }, "task_id": { "value": NAME } });
    let volume = json!({ "name": NAME, "role": NAME, "profile": NAME, "bytes": 1 << 30, "users": [user], "last_error": error });
    let provider = json!({
        "name": NAME,
        "plugin": NAME,
        "pools": [{ "profile": NAME, "last_error": error }],
        "volumes": [volume],
        "snapshots": [{ "name": NAME, "id": NAME, "source": volume }],
        "notes": [format!("note {NAME}")],
        "last_error": error,
    });
    let external = json!({ "name": "nfs", "ready": true, "volumes": [{ "id": "share", "users": [{ "container_id": "c1" }] }] });
    let storage = json!({ "providers": [provider], "external_plugins": [external], "volumes": [{ "name": "own", "role": "db" }] });
    register(cluster.master(), "hostile", "cpus:1", 200, &storage.to_string());
    cluster.until_agents(2);

    browser.set_viewport(1366, 768, "light");
    browser.open(&format!("http://{}/#/storage", cluster.master()));
    show(&browser, "/storage", "writer-");
    show(&browser, "/storage", NAME);
    check_every_viewport(&browser, "storage-volumes");
    for (tab, texts) in [
        ("Providers", ["available", &format!("note {NAME}")]),
        ("Snapshots", ["monday", NAME]),
        ("Errors", ["<script>alert(1)</script> ⟨U+202E⟩", &format!("Volume {NAME}")]),
    ] {
        click(&browser, tab, texts[0]);
        show(&browser, "/storage", texts[1]);
        check_every_viewport(&browser, &format!("storage-{}", tab.to_lowercase()));
    }
    click(&browser, "Volumes", "writer-");
    browser.run(
        "[...document.querySelectorAll('td a')].find((it) => it.innerText.startsWith('writer-')).click()",
    );
    browser.until(
        "return location.hash.startsWith('#/tasks/') && document.querySelector('h1')?.innerText === 'writer'",
    );
    assert_eq!(browser.console_errors(), Vec::<String>::new());
}

#[test]
fn only_one_page_of_agents_is_queried_and_10_000_volumes_need_few_dom_rows() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::separate(0, &["--agent_ping_timeout=10mins"], &[]);
    let volumes: Value =
        (0..10_000).map(|number| json!({ "name": format!("volume-{number}"), "role": "db" })).collect();
    // This agent sorts last by name, but has reserved disk.
    register(cluster.master(), "z-large", "disk(db):10000", 200, &json!({ "volumes": volumes }).to_string());
    for number in 0..19 {
        register(cluster.master(), &format!("empty-{number}"), "cpus:1", 200, "{}");
    }
    register(cluster.master(), "failing", "cpus:1", 500, "out of order");
    register(cluster.master(), "old", "cpus:1", 404, "");
    cluster.until_agents(22);
    browser.set_viewport(1366, 768, "light");
    browser.open(&format!("http://{}/#/storage", cluster.master()));
    show(&browser, "/storage", "volume-0");
    show(&browser, "/storage", "Agents 1–20 of 22");
    check_every_viewport(&browser, "storage-large");
    browser.run("scrollTo(0, document.documentElement.scrollHeight)");
    show(&browser, "/storage", "volume-9999");
    assert!(browser.run(&format!("return {ROWS}.length")).as_u64() < Some(100));
    browser.keys("/volume-5432");
    browser.until(&format!("return {ROWS}.length === 1 && {ROWS}[0].innerText.includes('volume-5432')"));
    let queried = "return performance.getEntriesByType('resource').some((it) => /failing|old/.test(it.name))";
    assert_eq!(browser.run(queried), false);
    assert_eq!(browser.console_errors(), Vec::<String>::new());

    click(&browser, "Next", "No volumes on these agents");
    show(&browser, "/storage", "Skipped 1 agent whose version has no storage API");
    show(&browser, "/storage", "The storage of 1 agent could not be loaded");
    browser.run(
        "for (const [index, field] of document.querySelectorAll('.filter').entries()) { \
         field.value = index ? 'failing' : ''; field.dispatchEvent(new Event('input')); }",
    );
    click(&browser, "Errors", "out of order");
    show(&browser, "/storage", "Agents 1–1 of 1");
}
