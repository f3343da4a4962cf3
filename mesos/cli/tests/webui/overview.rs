//! Tests of the overview's counts of terminated tasks.

use serde_json::{Value, json};

use crate::harness::{Browser, Cluster, Framework, command_task, framework_info};

/// Returns the count and the period that the overview derives from samples of a counter.
fn last_minute(browser: &Browser, samples: Value, uptime: u32) -> Value {
    browser.run(&format!(
        "return import('/static/counter.js').then(({{ sinceStart, increases, period }}) => {{
            const samples = sinceStart({samples}, {uptime}, 3600);
            return [increases(samples).at(-1)[1], period(samples)];
        }})"
    ))
}

#[test]
fn overview_counts_terminated_tasks_without_extrapolating() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("killer"));
    let ids = ["a", "b", "c"];
    let offer = framework.offer_of(0.3);
    framework.launch(&offer, &ids.map(|id| command_task(id, &offer, "sleep 1000")));
    for id in ids {
        framework.updates_to(id, "TASK_RUNNING");
        framework.kill(id);
        framework.updates_to(id, "TASK_KILLED");
    }
    browser.open(&format!("http://{}/", cluster.master()));
    let killed = browser.until("return document.querySelector('.rates [href$=KILLED] ~ b')?.innerText");
    assert_eq!(killed, "3");

    let young_master = last_minute(&browser, json!([[1010, 1], [1020, 3], [1036, 3]]), 36);
    assert_eq!(young_master, json!([3, "the last 36 s"]));
    let almost_a_minute = last_minute(&browser, json!([[1055, 3]]), 55);
    assert_eq!(almost_a_minute, json!([3, "the last 55 s"]));
    let full_minute = last_minute(&browser, json!([[9000, 1], [9010, 4], [9064, 7]]), 9000);
    assert_eq!(full_minute, json!([3, "the last minute"]));
    let gap = last_minute(&browser, json!([[9000, 1], [9050, 4], [9070, 7]]), 9000);
    assert_eq!(gap, json!([3, "the last 20 s"]));
    let restarted_master = last_minute(&browser, json!([[1000, 90], [1020, 3]]), 8);
    assert_eq!(restarted_master, json!([3, "the last 8 s"]));
    assert_eq!(browser.console_errors(), Vec::<String>::new());
}
