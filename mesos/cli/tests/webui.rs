//! Tests of the web UI in a real browser.
//!
//! Screenshots are saved in `target/tmp/webui`.

mod conditions;
mod load;
mod overview;
mod storage;

use serde_json::{Value, json};

use crate::harness::{
    Browser, Cluster, Framework, command_task, framework_info, get, post_json, request, until,
};

/// A name and task output that would have side effects if interpreted as HTML or as terminal escape
/// sequences.
const NAME: &str = "<img src=x onerror=alert(1)>";
const OUTPUT: &str = r"printf '<script>alert(1)</script> \033[31mred\033]0;title\007\n'; sleep 1000";

/// A cluster that has content for every page.
struct Fixture {
    browser: Browser,
    cluster: Cluster,
    framework: Framework,
    agent: String,
}

impl Fixture {
    fn start() -> Option<Self> {
        let browser = Browser::start()?;
        let cluster = Cluster::local(1);
        let mut info = framework_info(NAME);
        info["webui_url"] = "javascript:alert(1)".into();
        info["roles"] = json!(["web"]);
        info["capabilities"] = json!([{ "type": "MULTI_ROLE" }]);
        let mut framework = Framework::subscribe(cluster.master(), info);
        let status = framework.run(|offer| {
            let mut task = command_task("talker", offer, OUTPUT);
            task["name"] = NAME.into();
            task
        });
        let agent = status["agent_id"]["value"].as_str().expect("an agent ID").to_owned();
        Some(Self { browser, cluster, framework, agent })
    }

    fn pages(&self) -> Vec<(String, &'static str)> {
        let (framework, agent) = (self.framework.id(), &self.agent);
        let sandbox = format!("/framework/{framework}/executor/talker/latest");
        vec![
            ("/".to_owned(), "running"),
            ("/tasks".to_owned(), NAME),
            (format!("/tasks/{framework}/talker"), "<script>alert(1)</script>"),
            ("/agents".to_owned(), "127.0.0.1"),
            (format!("/agents/{agent}"), "CPU time"),
            (format!("/agents/{agent}/files?path={sandbox}"), "stdout"),
            (format!("/agents/{agent}/log?path={sandbox}/stdout"), "<script>alert(1)</script>"),
            ("/frameworks".to_owned(), NAME),
            (format!("/frameworks/{framework}"), "javascript:alert(1)"),
            ("/roles".to_owned(), "web"),
            ("/roles/web".to_owned(), "dominant share of the cluster"),
            ("/offers".to_owned(), "Offers"),
            ("/storage".to_owned(), "--local_volumes"),
            ("/maintenance".to_owned(), "No maintenance is scheduled"),
            ("/events".to_owned(), "Live"),
            ("/master".to_owned(), "allocation_interval"),
        ]
    }
}

/// Opens a page and waits until it contains `text` and has finished loading.
#[track_caller]
fn show(browser: &Browser, path: &str, text: &str) {
    browser.run(&format!("location.hash = {}", Value::from(path)));
    browser.until(&format!(
        "const page = document.querySelector('.page'); return page && page.dataset.path === {} && \
         page.querySelector('h1') && \
         ![...page.querySelectorAll('.loading')].some((it) => it.checkVisibility()) && page.innerText.includes({})",
        Value::from(path.split('?').next()),
        Value::from(text),
    ));
}

/// Script that returns the accessibility, HTML injection and overflow problems of the current page, and any
/// error alerts.
const FIND_PROBLEMS: &str = r"
    const faults = [];
    const named = (element) => element.ariaLabel || element.innerText || element.closest('label') || element.title;
    for (const element of document.querySelectorAll('button, input, a[href]')) {
        if (element.checkVisibility() && !named(element)) faults.push('no accessible name: ' + element.outerHTML);
    }
    for (const element of document.querySelectorAll('main img, main script, main [onerror]')) {
        faults.push('text was interpreted as HTML: ' + element.outerHTML);
    }
    if (document.querySelectorAll('h1').length !== 1) faults.push('expected exactly one h1');
    if (document.querySelector('[href^=javascript]')) faults.push('a link to a script');
    const wide = document.documentElement.scrollWidth - document.documentElement.clientWidth;
    if (wide > 0) faults.push('wider than the window by ' + wide);
    for (const alert of document.querySelectorAll('[role=alert]')) faults.push(alert.innerText);
    return faults;";

/// Checks the current page for problems at each size and in both themes, and saves screenshots.
#[track_caller]
fn check_every_viewport(browser: &Browser, page: &str) {
    for theme in ["light", "dark"] {
        for (name, width, height) in [("laptop", 1366, 768), ("phone", 390, 844), ("wide", 1920, 1080)] {
            browser.set_viewport(width, height, theme);
            assert_eq!(browser.run(FIND_PROBLEMS), json!([]), "{page} on {name}");
            browser.save_screenshot(&format!("{page}-{name}-{theme}"));
        }
    }
}

#[test]
fn every_page_renders_at_every_viewport_size() {
    let Some(fixture) = Fixture::start() else { return };
    fixture.browser.open(&format!("http://{}/", fixture.cluster.master()));
    for (number, (path, text)) in fixture.pages().into_iter().enumerate() {
        show(&fixture.browser, &path, text);
        let part = path.trim_matches('/').split(['/', '?']).next().unwrap_or_default();
        check_every_viewport(&fixture.browser, &format!("{number:02}-{part}"));
    }
    assert_eq!(fixture.browser.console_errors(), Vec::<String>::new());
}

#[test]
fn keyboard_navigation_filter_and_teardown_work() {
    let Some(fixture) = Fixture::start() else { return };
    let browser = &fixture.browser;
    browser.open(&format!("http://{}/master", fixture.cluster.master()));
    browser.until("return document.querySelector('h1')");
    browser.keys("gt");
    show(&fixture.browser, "/tasks", NAME);
    // The filter hides rows that do not match, and the input keeps the focus while the list refreshes.
    browser.keys("/nobody");
    browser.until(
        "return document.activeElement.value === 'nobody' && document.body.innerText.includes('No \
         matching tasks')",
    );
    show(&fixture.browser, &format!("/frameworks/{}", fixture.framework.id()), "Tear down");
    browser.run(
        "[...document.querySelectorAll('button')].find((it) => it.innerText.startsWith('Tear down')).click()",
    );
    browser.until("return document.querySelector('dialog[open]')");
    browser.run("document.querySelector('dialog button[type=submit]').click()");
    browser.until("return document.querySelector('.badge').innerText === 'Completed'");
}

#[test]
fn removing_a_maintenance_window_keeps_the_others() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(1);
    let call = |kind: &str, content: Value| {
        let response =
            post_json(cluster.master(), "/api/v1", &json!({ "type": kind, kind.to_lowercase(): content }));
        assert_eq!(response.status, 200, "{}", response.text());
        response
    };
    let plan = |hosts: &[&str]| {
        let begin = json!({ "start": { "nanoseconds": 1 } });
        let windows = hosts
            .iter()
            .map(|host| json!({ "machine_ids": [{ "hostname": host }], "unavailability": begin }));
        let windows: Vec<Value> = windows.collect();
        call("UPDATE_MAINTENANCE_SCHEDULE", json!({ "schedule": { "windows": windows } }));
    };
    plan(&["first"]);
    browser.open(&format!("http://{}/#/maintenance", cluster.master()));
    let button =
        "[...document.querySelectorAll('button')].find((it) => it.innerText.startsWith('Remove window'))";
    browser.until(&format!("return {button}"));
    browser.run(&format!("{button}.click()"));
    // Another operator updates the schedule while the confirmation dialog is open.
    plan(&["first", "second"]);
    browser.run("document.querySelector('dialog button[type=submit]').click()");
    until("the first window to be removed", || {
        let response = call("GET_MAINTENANCE_SCHEDULE", json!({})).json();
        let windows = response["get_maintenance_schedule"]["schedule"]["windows"].as_array().cloned();
        let windows = windows.unwrap_or_default();
        (windows.len() == 1 && windows[0]["machine_ids"][0]["hostname"] == "second").then_some(())
    });
}

#[test]
fn cross_site_requests_cannot_change_state() {
    let cluster = crate::harness::shared();
    let form = b"frameworkId=x";
    let post =
        |headers: &[(&str, &str)]| request(cluster.master(), "POST", "/teardown", headers, form).status;
    assert_eq!(post(&[("Origin", "http://evil.example")]), 403);
    assert_eq!(post(&[("Sec-Fetch-Site", "cross-site")]), 403);
    // These requests pass the origin check and fail only because the framework does not exist.
    assert_eq!(post(&[("Origin", "http://localhost")]), 400);
    assert_eq!(post(&[]), 400);
    // GET requests: a cross-site image load with TLS, one without TLS, and a URL typed by the user.
    let toggle = |headers: &[(&str, &str)]| {
        request(cluster.master(), "GET", "/logging/toggle?level=0&duration=1secs", headers, b"").status
    };
    let browser = ("User-Agent", "Mozilla/5.0");
    assert_eq!(toggle(&[browser, ("Sec-Fetch-Site", "cross-site")]), 403);
    assert_eq!(toggle(&[browser]), 403);
    assert_eq!(toggle(&[browser, ("Sec-Fetch-Site", "none")]), 200);
    let page = get(cluster.master(), "/");
    let policy = page.header("content-security-policy").expect("a policy");
    assert!(policy.contains("default-src 'none'") && policy.contains("frame-ancestors 'none'"), "{policy}");
    assert_eq!(page.header("x-content-type-options"), Some("nosniff"));
}
