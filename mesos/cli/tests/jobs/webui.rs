//! The job pages and the kill button, in a browser.

use super::write;
use crate::harness::{Browser, Cluster, Shell};

const COMMAND: &str = "exec sleep 1000 # <img src=x onerror=alert(1)>";

/// Clicks a button, and confirms its dialog with a value for any field.
fn confirm(browser: &Browser, button: &str, value: &str) {
    browser.run(&format!(
        "[...document.querySelectorAll('main button')].find((it) => it.textContent === '{button}…').click();
         document.querySelectorAll('dialog input').forEach((it) => it.value = '{value}');
         document.querySelector('dialog [type=submit]').click()"
    ));
    browser.until("return !document.querySelector('dialog')");
}

#[test]
fn operator_scales_kills_restarts_rolls_back_and_stops() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(1);
    let (shell, master) = (Shell::of(&cluster), cluster.master());
    write(&shell, "web", &[&format!("command = '{COMMAND}'"), "update.healthy_for = '100ms'"]);
    shell.output("job apply web.toml");
    let follow_link = || browser.run("document.querySelector('tbody a').click()");

    browser.set_viewport(1280, 800, "light");
    browser.open(&format!("http://{master}/#/jobs"));
    browser.shows("1 of 1 up to date");
    browser.save_screenshot("jobs");
    follow_link();
    browser.shows(COMMAND);
    confirm(&browser, "Scale", "2");
    browser.shows("2 of 2 up to date");
    browser.save_screenshot("job");
    browser.click_starting_with("web.0.");
    browser.shows("Timeline");
    browser.shows(&format!("Command\n{COMMAND}"));
    confirm(&browser, "Kill", "");
    browser.shows("Killed");

    // The server's own frame.
    let log_link = "[...document.querySelectorAll('tbody a')].find((it) => it.textContent === 'stderr')";
    browser.open(&format!("http://{master}/jobs#/jobs/web"));
    browser.until(&format!("return {log_link} !== undefined"));
    browser.run(&format!("{log_link}.click()"));
    browser.shows("Started task web.");
    browser.open(&format!("http://{master}/jobs#/jobs/web"));
    browser.shows("web.0.3");
    confirm(&browser, "Restart", "");
    browser.shows("web.1.5");
    write(&shell, "web", &["command = 'exec sleep 2000'", "update.healthy_for = '100ms'"]);
    shell.output("job apply web.toml");
    browser.shows("exec sleep 2000");
    confirm(&browser, "Roll back", "1");
    browser.shows(COMMAND);
    confirm(&browser, "Stop", "");
    browser.shows("stopped");
    assert_eq!(browser.console_errors(), [""; 0]);
}

#[test]
fn failed_update_its_history_and_a_lost_server_are_visible() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[super::SERVICE]);
    shell.output("job apply web.toml");
    write(&shell, "web", &[&format!("command = '{COMMAND}'"), "update.healthy_for = '100ms'"]);
    shell.output("job apply web.toml");
    write(&shell, "web", &["command = 'exit 42'", "update.max_failures = 1"]);
    shell.output("job apply web.toml --detach");
    browser.set_viewport(1280, 1100, "dark");
    browser.open(&format!("http://{}/#/jobs/web", cluster.master()));
    browser.shows("the last change failed");
    browser.shows("+ command = exit 42");
    browser.shows("Version 2 (current)");
    browser.save_screenshot("job-history");
    browser.run(
        "[...document.querySelectorAll('main button')].find((it) => it.textContent === 'Roll back…').click()",
    );
    browser.until(&format!(
        "return document.querySelector('dialog').innerText.includes('- command = {COMMAND}')"
    ));
    browser.save_screenshot("job-rollback");
    browser.run("document.querySelector('dialog').close()");
    drop(cluster);
    browser.shows("The data below is outdated");
    browser.shows("web.0.2");
}

#[test]
fn drain_dialog_shows_the_verdict_and_needs_force() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[super::SERVICE, "update.min_healthy = 1"]);
    shell.output("job apply web.toml");
    let agent = super::running(&shell, "web", "agent_id").remove(0);
    browser.open(&format!("http://{}/#/agents/{agent}", cluster.master()));
    browser.shows("Drain…");
    browser.run(
        "[...document.querySelectorAll('main button')].find((it) => it.textContent === 'Drain…').click()",
    );
    browser.shows("web: 1 task is moved first");
    browser.run("document.querySelector('dialog [name=migrate]').click()");
    browser.until(
        "return document.querySelector('dialog')?.innerText.includes('its min_healthy is 1') ?? false",
    );
    browser.until("return !document.querySelector('dialog form').checkValidity()");
    browser.save_screenshot("drain");
    browser.run("document.querySelector('dialog [name=force]').click(); document.querySelector('dialog [type=submit]').click()");
    browser.until("return !document.querySelector('dialog')");
    crate::harness::until("the drain", || super::running(&shell, "web", "task_id").is_empty().then_some(()));
}

pub(super) fn open_drain_dialog(browser: &Browser, cluster: &Cluster, agent: &str) {
    browser.open("about:blank");
    browser.open(&format!("http://{}/#/agents/{agent}", cluster.master()));
    browser.shows("Drain…");
    browser.run(
        "[...document.querySelectorAll('main button')].find((it) => it.textContent === 'Drain…').click()",
    );
}

#[test]
fn drain_dialog_waits_until_a_moved_instance_is_healthy() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let (agent, file) = super::start_job_that_cannot_restart(&shell, "");
    // The second dialog finds the agent empty.
    for verdict in ["web: 1 task is moved first", "web has not finished moving"] {
        open_drain_dialog(&browser, &cluster, &agent);
        browser.shows(verdict);
        browser.run("document.querySelector('dialog [type=submit]').click()");
        browser.shows("waits for web to become healthy");
    }

    std::fs::write(file, "").unwrap();
    browser.shows("is draining");
    assert_eq!(super::running(&shell, "web", "task_id").len(), 1);
}

#[test]
fn drain_dialog_stops_if_the_agent_is_reactivated() {
    let Some(browser) = Browser::start() else { return };
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let (agent, _) = super::start_job_that_cannot_restart(&shell, "");
    open_drain_dialog(&browser, &cluster, &agent);
    browser.shows("1 task is moved first");
    browser.run("document.querySelector('dialog [type=submit]').click()");
    browser.shows("waits for web to become healthy");

    shell.output(&format!("maintenance reactivate {agent}"));
    browser.shows("Nothing was drained, because the agent was reactivated");
    assert!(!shell.output("agents").to_lowercase().contains("drain"));
}
