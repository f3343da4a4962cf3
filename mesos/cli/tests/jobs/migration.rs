//! Migrations while the job server or the master restarts.

use nix::sys::signal::{Signal, kill};

use super::{SERVICE, running, serve, start_job_that_cannot_restart, write};
use crate::harness::{Browser, Cluster, Daemon, Shell, get, until};

/// A cluster with a separate job server.
struct Setup {
    server: Daemon,
    cluster: Cluster,
    port: u16,
    /// The option that names the server, after a space.
    option: String,
}

impl Setup {
    fn new(agents: usize) -> Self {
        let port = mesos_testing::free_port();
        let cluster = Cluster::separate(agents, &[&format!("--job_server_addresses=127.0.0.1:{port}")], &[]);
        let server = serve(&Shell::of(&cluster), port, "");
        Self { server, cluster, port, option: format!(" --server 127.0.0.1:{port}") }
    }

    fn shell(&self) -> Shell<'_> {
        Shell::of(&self.cluster)
    }

    /// Starts the job `web`, and returns its agent.
    fn start_job(&self, lines: &[&str]) -> String {
        write(&self.shell(), "web", lines);
        self.shell().output(&format!("job apply web.toml{}", self.option));
        self.running("agent_id").remove(0)
    }

    fn running(&self, field: &str) -> Vec<String> {
        running(&self.shell(), &format!("web{}", self.option), field)
    }

    fn drain(&self, agent: &str) -> String {
        format!("maintenance drain {agent} --migrate{}", self.option)
    }

    fn agent_number(&self, id: &str) -> usize {
        usize::from(get(self.cluster.agent(0), "/state").json()["id"] != id)
    }

    fn until_agent_is_empty(&self, number: usize) {
        let frameworks = || get(self.cluster.agent(number), "/state").json()["frameworks"].take();
        until("an empty agent", || frameworks()[0].is_null().then_some(()));
    }
}

#[test]
fn empty_agent_without_a_migration_is_drained_while_the_job_server_is_down() {
    let mut setup = Setup::new(1);
    let agent = setup.start_job(&[SERVICE]);
    setup.shell().output(&format!("job stop web{}", setup.option));
    setup.until_agent_is_empty(0);
    setup.shell().output(&format!("maintenance deactivate {agent}"));
    setup.server.kill();

    let verdict = get(setup.cluster.master(), &format!("/drain-verdict?agent={agent}")).json();
    assert_eq!(verdict["unchecked"], serde_json::json!([]));
    let done = setup.shell().exits(&format!("{} --wait", setup.drain(&agent)), 0);
    assert!(done.stderr.contains("cannot check for an unfinished migration"), "{done:?}");
}

#[test]
fn interrupted_migration_needs_the_job_server_even_after_a_master_failover() {
    let mut setup = Setup::new(2);
    let (agent, file) = start_job_that_cannot_restart(&setup.shell(), &setup.option);
    let source = setup.agent_number(&agent);
    let drain = setup.drain(&agent);
    setup.shell().fails(&format!("{drain} --migrate-timeout 1secs"), "timed out");
    setup.until_agent_is_empty(source);
    setup.server.kill();
    setup.shell().fails(&drain, "deactivated but not drained");

    // The successor's agent would tell the new master of the server.
    let destination = setup.cluster.agent_pid(1 - source);
    kill(destination, Signal::SIGSTOP).unwrap();
    setup.cluster.restart_master();
    until("the agent", || setup.shell().output("agents").contains("deactivated").then_some(()));
    assert!(get(setup.cluster.master(), "/frameworks").json()["frameworks"][0].is_null());
    setup.shell().fails(&drain, "deactivated but not drained");
    assert_dialog_refuses_migration(&setup.cluster, &agent);

    kill(destination, Signal::SIGCONT).unwrap();
    std::fs::write(file, "").unwrap();
    setup.server = serve(&setup.shell(), setup.port, "");
    setup.shell().output(&drain);
    assert_eq!(setup.running("task_id").len(), 1);
}

fn assert_dialog_refuses_migration(cluster: &Cluster, agent: &str) {
    let Some(browser) = Browser::start() else { return };
    super::webui::open_drain_dialog(&browser, cluster, agent);
    browser.shows("could not be checked");
    browser.run("document.querySelector('dialog [type=submit]').click()");
    browser.shows("Drain without moving to go on");
}

#[test]
fn tasks_of_an_agent_that_has_not_reregistered_are_protected() {
    let mut setup = Setup::new(1);
    let agent = setup.start_job(&[SERVICE, "update.min_healthy = 1"]);
    let tasks = setup.running("task_id");
    kill(setup.cluster.agent_pid(0), Signal::SIGSTOP).unwrap();
    setup.cluster.restart_master();

    setup.shell().fails(&format!("maintenance drain {agent}{}", setup.option), "its min_healthy is 1");
    setup.shell().fails(&format!("{} --migrate-timeout 1secs", setup.drain(&agent)), "moving 1 of its tasks");
    kill(setup.cluster.agent_pid(0), Signal::SIGCONT).unwrap();
    until("the agent", || setup.shell().output("agents").contains("deactivated").then_some(()));
    assert_eq!(setup.running("task_id"), tasks);
}
