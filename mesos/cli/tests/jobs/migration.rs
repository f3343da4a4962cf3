//! Migrations while the cluster changes, and while the job server or an agent is absent.

use nix::sys::signal::{Signal, kill};

use super::{SERVICE, running, serve, start_job_that_cannot_restart, write};
use crate::harness::{Browser, Cluster, Daemon, Shell, get, request, until};

const PAIR: [&str; 4] = [SERVICE, "count = 2", "update.min_healthy = 1", "placement.max_per_agent = 1"];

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
        Self::with_master_flags(agents, &[])
    }

    fn with_master_flags(agents: usize, flags: &[&str]) -> Self {
        let port = mesos_testing::free_port();
        let trust = format!("--job_server_addresses=127.0.0.1:{port}");
        let cluster = Cluster::separate(agents, &[flags, &[&trust]].concat(), &[]);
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
    setup.shell().output(&format!("maintenance deactivate {agent}"));
    setup.shell().output(&format!("job stop web{}", setup.option));
    setup.until_agent_is_empty(0);
    setup.server.kill();
    setup.cluster.restart_master();
    until("the agent", || setup.shell().output("agents").contains("deactivated").then_some(()));

    let verdict = get(setup.cluster.master(), &format!("/drain-verdict?agent={agent}")).json();
    assert_eq!(verdict["unchecked"], serde_json::json!([]));
    setup
        .shell()
        .fails(&format!("{} --require-job-server", setup.drain(&agent)), "cannot reach the job server");
    let done = setup.shell().exits(&format!("{} --wait", setup.drain(&agent)), 0);
    assert!(done.stderr.contains("cannot check the effect on jobs"), "{done:?}");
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

#[test]
fn migration_without_a_job_server_waits_for_the_report_of_a_late_agent() {
    let mut setup = Setup::new(1);
    let agent = setup.start_job(&[SERVICE]);
    kill(setup.cluster.agent_pid(0), Signal::SIGSTOP).unwrap();
    setup.server.kill();
    setup.cluster.restart_master();

    let mut drain =
        Daemon::spawn(&setup.cluster.scratch, "drain", setup.shell().command(&setup.drain(&agent)));
    until("the wait", || drain.log().contains("waiting for the agents to reregister").then_some(()));
    kill(setup.cluster.agent_pid(0), Signal::SIGCONT).unwrap();
    assert!(!drain.wait().success());
    assert!(drain.log().contains("cannot reach the job server"), "{}", drain.log());
}

#[test]
fn absent_agent_is_drained_with_a_warning_while_the_job_server_is_down() {
    let mut setup = Setup::new(1);
    let agent = get(setup.cluster.master(), "/slaves").json()["slaves"][0]["id"].as_str().unwrap().to_owned();
    setup.cluster.daemon().kill();
    setup.cluster.agent_daemon(0).kill();
    setup.server.kill();
    setup.cluster.restart_master();

    setup.shell().fails("maintenance drain typo --dry-run", "agent 'typo' not found");
    for flag in ["--dry-run", "--migrate-timeout 1secs"] {
        let strict = format!("{} {flag} --require-job-server", setup.drain(&agent));
        setup.shell().fails(&strict, "cannot reach the job server");
        let done = setup.shell().exits(&format!("{} {flag}", setup.drain(&agent)), 0);
        assert!(done.stderr.contains("the master cannot list its tasks"), "{done:?}");
    }
    for text in ["cannot list the persistent volumes", "not gone yet"] {
        setup.shell().fails(&format!("maintenance drain {agent} --force --gone --wait"), text);
    }
}

#[test]
fn migration_waits_for_a_task_on_an_unreachable_agent() {
    let setup = Setup::with_master_flags(1, &["--agent_ping_timeout=2secs", "--max_agent_ping_timeouts=3"]);
    let agent = setup.start_job(&[SERVICE, "restart.unreachable_delay = '1h'"]);
    let tasks = setup.running("task_id");
    kill(setup.cluster.agent_pid(0), Signal::SIGSTOP).unwrap();
    until("the loss", || setup.running("task_id").is_empty().then_some(()));

    let preview = setup.shell().exits(&format!("{} --dry-run", setup.drain(&agent)), 0);
    assert!(preview.stderr.contains("job web waits for an unreachable task"), "{preview:?}");
    setup.shell().fails(&format!("{} --migrate-timeout 1secs", setup.drain(&agent)), "moving 1 of its tasks");
    kill(setup.cluster.agent_pid(0), Signal::SIGCONT).unwrap();
    until("the same task", || (setup.running("task_id") == tasks).then_some(()));
}

#[test]
fn migration_includes_the_tasks_that_return_with_their_agent() {
    let setup = Setup::with_master_flags(1, &["--agent_ping_timeout=2secs", "--max_agent_ping_timeouts=3"]);
    let shell = setup.shell();
    let agent = setup.start_job(&[SERVICE]);
    let tasks = setup.running("task_id");
    write(&shell, "patient", &[SERVICE, "restart.unreachable_delay = '1h'"]);
    shell.output(&format!("job apply patient.toml{}", setup.option));
    kill(setup.cluster.agent_pid(0), Signal::SIGSTOP).unwrap();
    until("the loss", || setup.running("task_id").is_empty().then_some(()));
    let drain = Daemon::spawn(shell.scratch, "drain", shell.command(&setup.drain(&agent)));
    until("the wait", || drain.log().contains("job patient: moving").then_some(()));

    kill(setup.cluster.agent_pid(0), Signal::SIGCONT).unwrap();
    until("the same task", || (setup.running("task_id") == tasks).then_some(()));
    shell.output(&format!("job stop patient{}", setup.option));
    until("the second wait", || drain.log().contains("job web: moving").then_some(()));
    assert_eq!(setup.running("task_id"), tasks);
}

#[test]
fn min_healthy_is_checked_again_after_the_wait() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let pair = [SERVICE, "count = 2", "placement.max_per_agent = 1"];
    let volume = ["role = 'db'", "update.min_healthy = 1", "volumes = [{ path = 'data', size = '8MB' }]"];
    write(&shell, "db", &[&pair[..], &volume].concat());
    write(&shell, "immovable", &pair);
    shell.output("job apply db.toml");
    shell.output("job apply immovable.toml");
    let agents = running(&shell, "db", "agent_id");
    let task = running(&shell, "db", "task_id").remove(0);
    let command = shell.command(&format!("maintenance drain {} --migrate", agents[0]));
    let mut drain = Daemon::spawn(shell.scratch, "drain", command);
    until("the wait", || drain.log().contains("job immovable: moving").then_some(()));
    let browser = Browser::start();
    if let Some(browser) = &browser {
        super::webui::open_drain_dialog(browser, &cluster, &agents[0]);
        browser.shows("immovable: 1 task is moved first");
        browser.run("document.querySelector('dialog [type=submit]').click()");
        browser.shows("waits for immovable");
    }

    shell.output(&format!("maintenance drain {} --wait", agents[1]));
    shell.output("job stop immovable");
    assert!(!drain.wait().success());
    assert!(drain.log().contains("its min_healthy is 1"), "{}", drain.log());
    if let Some(browser) = &browser {
        browser.shows("would now go below its min_healthy");
    }
    assert_eq!(running(&shell, "db", "task_id"), [task]);
}

#[test]
fn job_of_another_server_or_a_mistyped_agent_stops_the_drain_before_any_change() {
    let setup = Setup::new(1);
    let shell = setup.shell();
    let agent = setup.start_job(&[SERVICE]);
    let port = mesos_testing::free_port();
    let _other = serve(&shell, port, " --framework_name=other");
    let strict = format!("maintenance drain {agent} --require-job-server --server 127.0.0.1:{port}");
    shell.fails(&strict, "does not show job web");
    shell.output(&format!("job apply web.toml --server 127.0.0.1:{port}"));
    shell.fails(&format!("{strict} --migrate"), "does not show job web");
    shell.fails(&format!("maintenance drain {agent} typo --force"), "agent 'typo' not found");
    assert_eq!(get(setup.cluster.master(), "/slaves").json()["slaves"][0]["active"], true);
}

#[test]
fn drain_waits_for_its_turn_and_does_not_count_on_a_draining_agent() {
    let setup = Setup::new(2);
    setup.start_job(&PAIR);
    let agents = setup.running("agent_id");
    let other = setup.agent_number(&agents[1]);
    // The task of this agent outlasts its drain, and the agent stays connected.
    kill(setup.cluster.agent_pid(other), Signal::SIGSTOP).unwrap();
    let shell = setup.shell();
    let lock = |query: &str| request(shell.master, "POST", &format!("/drain-lock{query}"), &[], b"");
    let token = lock("").json()["token"].take();
    let command = shell.command(&format!("maintenance drain {}{}", agents[0], setup.option));
    let mut drain = Daemon::spawn(shell.scratch, "drain", command);
    until("the wait", || drain.log().contains("waiting for another drain").then_some(()));

    shell.output(&format!("maintenance drain {} --force", agents[1]));
    assert_eq!(lock(&format!("?release={token}")).status, 200);
    assert!(!drain.wait().success());
    assert!(drain.log().contains("would have 0 of 2"), "{}", drain.log());
    assert!(lock("").json()["token"].is_u64(), "the refused drain kept the lock");
    let verdict = get(shell.master, &format!("/drain-verdict?agent={}", agents[0])).json();
    assert_eq!(verdict["interruptions"][0]["breaks_min_healthy"], true);
    kill(setup.cluster.agent_pid(other), Signal::SIGCONT).unwrap();
}

#[test]
fn drain_that_waits_for_the_lock_does_not_use_its_first_check_after_a_master_restart() {
    let mut setup = Setup::new(2);
    setup.start_job(&PAIR);
    let agents = setup.running("agent_id");
    request(setup.cluster.master(), "POST", "/drain-lock", &[], b"");
    let command = setup.shell().command(&format!("maintenance drain {}{}", agents[0], setup.option));
    let mut drain = Daemon::spawn(&setup.cluster.scratch, "drain", command);
    until("the wait", || drain.log().contains("waiting for another drain").then_some(()));
    setup.shell().output(&format!("maintenance drain {} --force --wait", agents[1]));

    setup.cluster.restart_master();
    assert!(!drain.wait().success(), "{}", drain.log());
    setup.cluster.until_agents(1);
    assert_eq!(setup.running("agent_id"), agents[..1]);
}

#[test]
fn task_with_a_pending_kill_justifies_neither_a_drain_nor_a_stop() {
    for is_drained in [true, false] {
        let mut setup = Setup::new(2);
        setup.start_job(
            &[
                &PAIR[..],
                &["update.stop_first = true", "sidecars = [{ name = 'side', command = 'exec sleep 1000' }]"],
            ]
            .concat(),
        );
        let (agents, tasks) = (setup.running("agent_id"), setup.running("task_id"));
        let hung = setup.cluster.agent_pid(setup.agent_number(&agents[1]));
        setup.cluster.add_agent(&[]);
        setup.cluster.until_agents(3);
        kill(hung, Signal::SIGSTOP).unwrap();
        let shell = setup.shell();
        let mut _kill = None;
        if is_drained {
            shell.output(&format!("maintenance drain {}{}", agents[1], setup.option));
            shell.output(&format!("maintenance reactivate {}", agents[1]));
        } else {
            _kill = Some(Daemon::spawn(
                shell.scratch,
                "kill",
                shell.command(&format!("tasks kill {}.side", tasks[1])),
            ));
        }
        until("the pending kill", || (setup.running("task_id") == tasks[..1]).then_some(()));

        shell.fails(&format!("maintenance drain {}{}", agents[0], setup.option), "would have 0 of 2");
        shell.fails(&format!("{} --migrate-timeout 3secs", setup.drain(&agents[0])), "timed out");
        assert_eq!(setup.running("task_id"), tasks[..1]);
        kill(hung, Signal::SIGCONT).unwrap();
        shell.output(&setup.drain(&agents[0]));
    }
}

#[test]
fn migration_does_not_begin_while_another_drain_holds_the_lock() {
    let setup = Setup::new(2);
    let agent = setup.start_job(&PAIR);
    let shell = setup.shell();
    let lock = |query: &str| request(shell.master, "POST", &format!("/drain-lock{query}"), &[], b"");
    let is_moving =
        || !get(shell.master, &format!("/drain-verdict?agent={agent}")).json()["moves"][0].is_null();
    let browser = Browser::start();
    let token = lock("").json()["token"].take();
    let drain = Daemon::spawn(shell.scratch, "drain", shell.command(&setup.drain(&agent)));
    until("the wait", || drain.log().contains("waiting for another drain").then_some(()));
    if let Some(browser) = &browser {
        super::webui::open_drain_dialog(browser, &setup.cluster, &agent);
        browser.shows("web: 1 task is moved first");
        browser.run("document.querySelector('dialog [type=submit]').click()");
        browser.shows("Waiting for another drain");
    }
    assert!(!is_moving());
    lock(&format!("?release={token}"));
    until("the move", || is_moving().then_some(()));
}

#[test]
fn migration_spares_a_task_that_starts_during_its_last_wait_for_the_lock() {
    let setup = Setup::new(2);
    setup.start_job(&[&PAIR[..], &["role = 'db'", "volumes = [{ path = 'data', size = 8 }]"]].concat());
    let shell = setup.shell();
    let lock = |query: &str| request(shell.master, "POST", &format!("/drain-lock{query}"), &[], b"");
    let file = shell.scratch.file("may-run", "");
    write(
        &shell,
        "report",
        &[&format!("command = 'while test -e {file}; do sleep 0.1; done'"), "kind = 'batch'"],
    );
    shell.output(&format!("job apply report.toml --detach{}", setup.option));
    let running = |job: &str, field| super::running(&shell, &format!("{job}{}", setup.option), field);
    let agent = until("the batch task", || running("report", "agent_id").pop());
    let mut drain = Daemon::spawn(shell.scratch, "drain", shell.command(&setup.drain(&agent)));
    until("the migration", || drain.log().contains("of its tasks to end").then_some(()));
    let browser = Browser::start();
    if let Some(browser) = &browser {
        super::webui::open_drain_dialog(browser, &setup.cluster, &agent);
        browser.shows("left to finish first");
        browser.run("document.querySelector('dialog [type=submit]').click()");
        browser.shows("Keep this dialog open");
    }

    let token = lock("").json()["token"].take();
    std::fs::remove_file(file).unwrap();
    until("the wait", || drain.log().contains("waiting for another drain").then_some(()));
    browser.iter().for_each(|browser| browser.shows("Waiting for another drain"));
    shell.output(&format!("maintenance reactivate {agent}"));
    write(&shell, "late", &[SERVICE, "count = 2", "placement.max_per_agent = 1"]);
    shell.output(&format!("job apply late.toml{}", setup.option));
    let tasks = running("late", "task_id");
    lock(&format!("?release={token}"));
    assert!(!drain.wait().success() && drain.log().contains("job late has a task"), "{}", drain.log());
    browser.iter().for_each(|browser| browser.shows("because the agent was reactivated"));
    assert_eq!(running("late", "task_id"), tasks);
}

#[test]
fn update_does_not_stop_a_task_on_which_a_drain_has_just_counted() {
    let setup = Setup::new(2);
    let agent = setup.start_job(&[&PAIR[..], &["update.stop_first = true"]].concat());
    let tasks = setup.running("task_id");
    let shell = setup.shell();
    let lock = |query: &str| request(shell.master, "POST", &format!("/drain-lock{query}"), &[], b"");
    let token = lock("").json()["token"].take();
    shell.output(&format!("maintenance drain {agent} --dry-run{}", setup.option));
    shell.output(&format!("job restart web --detach{}", setup.option));
    // The deployment of another job gives the update time to begin.
    write(&shell, "other", &[SERVICE]);
    shell.output(&format!("job apply other.toml{}", setup.option));
    assert_eq!(setup.running("task_id"), tasks);

    lock(&format!("?release={token}"));
    until("the update", || {
        let running = setup.running("task_id");
        (running.len() == 2 && running.iter().all(|task| !tasks.contains(task))).then_some(())
    });
}
