//! Commands that could stop a service or lose its data.

use nix::sys::signal::Signal;

use super::{SERVICE, running, start_job_that_cannot_restart, write};
use crate::doctor::mock::Mock;
use crate::harness::{Cluster, Daemon, Shell, get, until};

#[test]
fn drain_respects_min_healthy_and_can_move_the_tasks_first() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE, "count = 2", "update.min_healthy = 2"]);
    shell.output("job apply web.toml");
    let agent = running(&shell, "web", "agent_id").remove(0);
    shell.fails(
        &format!("maintenance drain {agent}"),
        "instances healthy, but its min_healthy is 2; use --migrate",
    );

    shell.output(&format!("maintenance drain {agent} --migrate --wait"));
    let agents = running(&shell, "web", "agent_id");
    assert_eq!(agents.len(), 2);
    assert!(!agents.contains(&agent));

    let tasks = running(&shell, "web", "task_id");
    let last = format!("maintenance drain {} --migrate --migrate-timeout 1secs", agents[0]);
    shell.fails(&last, "deactivated but not drained");
    assert_eq!(running(&shell, "web", "task_id"), tasks);
}

#[test]
fn drain_is_refused_with_a_job_server_of_an_unsupported_release() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml");
    let tasks = running(&shell, "web", "task_id");
    let agent = running(&shell, "web", "agent_id").remove(0);
    let server = Mock::healthy().with("/metrics", "any", 1).serve();
    let drain = format!("maintenance drain {agent} --server {server}");
    shell.fails(&drain, "to release 0.1.3 first");
    assert_eq!(running(&shell, "web", "task_id"), tasks);
    shell.output(&format!("{drain} --force --wait"));
}

#[test]
fn masks_are_not_sent_to_a_server_that_would_store_them() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE, "secrets.KEY.value = 'hidden'"]);
    shell.output("job apply web.toml");
    let tasks = running(&shell, "web", "task_id");
    write(&shell, "web", &[SERVICE, "secrets.KEY.value = '***'"]);
    shell.output("job apply web.toml");
    assert_eq!(running(&shell, "web", "task_id"), tasks);

    let previous = Mock::healthy()
        .with("/jobs/v1/server", "unclaimed", serde_json::json!({}))
        .with("/jobs/v1/server", "knows_features", true)
        .serve();
    shell.fails(&format!("job apply web.toml --server {previous}"), "would replace a secret with its mask");
}

#[test]
fn drain_waits_until_a_moved_instance_is_healthy() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let (agent, file) = start_job_that_cannot_restart(&shell, "");
    let command = shell.command(&format!("maintenance drain {agent} --migrate --wait"));
    let mut drain = Daemon::spawn(shell.scratch, "drain", command);
    until("the wait", || drain.log().contains("1 of its moved instances to become healthy").then_some(()));
    until("the successor", || {
        shell.json("job status web")["instances"][0]["agent_id"].as_str().filter(|it| *it != agent).map(drop)
    });
    let repeated = format!("maintenance drain {agent} --migrate --migrate-timeout 1secs");
    shell.fails(&repeated, "1 of its moved instances to become healthy");
    assert!(drain.is_running());
    shell.output(&format!("maintenance reactivate {agent}"));
    assert!(!drain.wait().success() && drain.log().contains("was reactivated"), "{}", drain.log());
    let command = shell.command(&format!("maintenance drain {agent} --migrate --wait"));
    let mut drain = Daemon::spawn(shell.scratch, "again", command);
    until("its wait", || drain.log().contains("1 of its moved instances to become healthy").then_some(()));

    std::fs::write(file, "").unwrap();
    assert!(drain.wait().success(), "{}", drain.log());
    let agents = running(&shell, "web", "agent_id");
    assert!(agents.len() == 1 && agents[0] != agent, "{agents:?}");
}

#[test]
fn drain_without_a_migration_ends_the_wait_for_a_job_without_stop_first() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml");
    let agent = running(&shell, "web", "agent_id").remove(0);
    shell.fails(
        &format!("maintenance drain {agent} --migrate --migrate-timeout 1secs"),
        "moving 1 of its tasks",
    );
    shell.output(&format!("maintenance drain {agent} --wait"));
    shell.output(&format!("maintenance drain {agent} --migrate --wait"));
    assert!(running(&shell, "web", "task_id").is_empty());
}

#[test]
fn drain_fails_if_a_reactivation_ends_the_wait_for_a_service_that_is_down() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let file = shell.scratch.file("may-run", "");
    let command = format!("command = 'while test -e {file}; do sleep 0.1; done; exit 1'");
    let health = format!("health = {{ command = 'test -e {file}', interval = '200ms' }}");
    write(&shell, "web", &[&command, &health, "update.healthy_for = '100ms'"]);
    shell.output("job apply web.toml");
    let agent = running(&shell, "web", "agent_id").remove(0);
    let line = format!("maintenance drain {agent} --migrate");
    let mut drain = Daemon::spawn(shell.scratch, "drain", shell.command(&line));
    until("the move", || drain.log().contains("moving 1 of its tasks").then_some(()));
    std::fs::remove_file(file).unwrap();
    until("the wait", || drain.log().contains("moved instances to become healthy").then_some(()));
    let mut repeated = Daemon::spawn(shell.scratch, "repeated", shell.command(&line));
    until("its wait", || repeated.log().contains("moved instances to become healthy").then_some(()));
    shell.output(&format!("maintenance reactivate {agent}"));
    for drain in [&mut drain, &mut repeated] {
        assert!(!drain.wait().success(), "{}", drain.log());
        assert!(drain.log().contains("was reactivated, and job web has 0 of 1"), "{}", drain.log());
    }
}

#[test]
fn drain_leaves_the_task_that_brings_an_instance_back_on_a_reactivated_agent() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml");
    let (agent, task) =
        (running(&shell, "web", "agent_id").remove(0), running(&shell, "web", "task_id").remove(0));
    let line = format!("maintenance drain {agent} --migrate");
    let mut drain = Daemon::spawn(shell.scratch, "drain", shell.command(&line));
    until("the move", || drain.log().contains("moving 1 of its tasks").then_some(()));
    shell.output(&format!("tasks kill {task}"));
    until("the wait", || drain.log().contains("moved instances to become healthy").then_some(()));

    // The command finds the new task at its next poll.
    drain.signal(Signal::SIGSTOP);
    shell.output(&format!("maintenance reactivate {agent}"));
    let successor = until("the successor", || running(&shell, "web", "task_id").pop());
    drain.signal(Signal::SIGCONT);
    assert!(!drain.wait().success(), "{}", drain.log());
    assert!(drain.log().contains("error: nothing was drained, because agent"), "{}", drain.log());
    assert_eq!(running(&shell, "web", "task_id"), [successor]);
}

#[test]
fn reactivation_does_not_fail_a_drain_because_of_a_service_that_was_already_broken() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let file = shell.scratch.file("may-run", "");
    let command = format!("command = 'while test -e {file}; do sleep 0.1; done'");
    write(&shell, "report", &[&command, "kind = 'batch'"]);
    shell.output("job apply report.toml --detach");
    let health = "health = { command = 'false', grace_period = '1h' }";
    write(&shell, "web", &[SERVICE, health]);
    shell.output("job apply web.toml --detach");
    until("the service", || shell.output("job status web").contains("has not passed yet").then_some(()));
    let agent = until("the batch task", || running(&shell, "report", "agent_id").pop());
    let line = format!("maintenance drain {agent} --migrate");
    let mut drain = Daemon::spawn(shell.scratch, "drain", shell.command(&line));
    until("the move", || shell.json("job status web")["instances"][0]["task_id"].is_null().then_some(()));
    // Otherwise the service would start on the reactivated agent, and move again.
    write(&shell, "web", &[SERVICE, health, "placement.attributes.rack = 'none'"]);
    shell.output("job apply web.toml --detach");
    shell.output(&format!("maintenance reactivate {agent}"));
    std::fs::remove_file(file).unwrap();
    assert!(drain.wait().success(), "{}", drain.log());
    assert!(drain.log().contains("warning: job web has 0 of 1 instances healthy"), "{}", drain.log());
}

#[test]
fn drain_moves_the_old_task_of_an_update_that_adds_a_volume() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE, "role = 'web'"]);
    shell.output("job apply web.toml");
    let (agent, tasks) = (running(&shell, "web", "agent_id").remove(0), running(&shell, "web", "task_id"));
    shell.output(&format!("maintenance deactivate {agent}"));
    let file = shell.scratch.file("may-run", "");
    std::fs::remove_file(&file).unwrap();
    let readiness = format!("readiness = {{ command = 'test -e {file}', interval = '200ms' }}");
    write(&shell, "web", &[SERVICE, "role = 'web'", &readiness, "volumes = [{ path = 'data', size = 8 }]"]);
    shell.output("job apply web.toml --detach");

    let drain = format!("maintenance drain {agent} --migrate --wait");
    shell.fails(&format!("{drain} --migrate-timeout 1secs"), "moving 1 of its tasks");
    assert_eq!(running(&shell, "web", "task_id"), tasks);
    std::fs::write(file, "").unwrap();
    shell.output(&drain);
    let agents = running(&shell, "web", "agent_id");
    assert!(agents.len() == 1 && agents[0] != agent, "{agents:?}");
}

#[test]
fn task_that_must_stop_first_stays_on_a_disconnected_agent() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = mesos_testing::free_port();
    let _server = super::serve(&shell, port, "");
    let server = format!("--server 127.0.0.1:{port}");
    write(&shell, "web", &[SERVICE, "update.stop_first = true"]);
    shell.output(&format!("job apply web.toml {server}"));
    let job = format!("web {server}");
    let (agent, tasks) = (running(&shell, &job, "agent_id").remove(0), running(&shell, &job, "task_id"));
    cluster.add_agent(&[]);
    cluster.until_agents(2);
    cluster.agent_daemon(0).kill();
    cluster.until_disconnected(0);

    let shell = Shell::of(&cluster);
    shell
        .fails(&format!("maintenance drain {agent} {server} --migrate --migrate-timeout 4secs"), "timed out");
    assert_eq!(running(&shell, &job, "task_id"), tasks);
}

#[test]
fn starting_task_is_moved_only_after_its_agent_has_returned_and_the_drain_warns() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = mesos_testing::free_port();
    let _server = super::serve(&shell, port, "");
    let server = format!("--server 127.0.0.1:{port}");
    let health = "health = { command = 'false', grace_period = '1h' }";
    write(&shell, "web", &[SERVICE, health, "update.timeout = '8s'"]);
    shell.output(&format!("job apply web.toml --detach {server}"));
    let instance =
        |shell: &Shell<'_>| shell.json(&format!("job status web {server}"))["instances"][0].clone();
    until("the task", || instance(&shell).to_string().contains("has not passed yet").then_some(()));
    let agent = instance(&shell)["agent_id"].as_str().unwrap().to_owned();
    cluster.agent_daemon(0).kill();
    cluster.until_disconnected(0);

    let drain = format!("maintenance drain {agent} {server} --migrate");
    let shell = Shell::of(&cluster);
    shell.fails(&format!("{drain} --migrate-timeout 3secs"), "timed out");
    assert_eq!(instance(&shell)["state"], "starting");
    let mut repeated = Daemon::spawn(shell.scratch, "drain", shell.command(&drain));
    until("the wait", || repeated.log().contains("moving 1 of its tasks").then_some(()));
    cluster.restart_agent(0);
    assert!(repeated.wait().success(), "{}", repeated.log());
    assert!(repeated.log().contains("warning: job web has 0 of 1 instances healthy"), "{}", repeated.log());
}

#[test]
fn drain_counts_on_a_task_only_when_its_agent_is_back_and_has_reported() {
    let mut cluster = Cluster::separate(2, &[], &[]);
    let shell = Shell::of(&cluster);
    let port = mesos_testing::free_port();
    let _server = super::serve(&shell, port, "");
    let server = format!("--server 127.0.0.1:{port}");
    write(&shell, "web", &[SERVICE, "count = 2", "placement.max_per_agent = 1", "update.min_healthy = 1"]);
    shell.output(&format!("job apply web.toml {server}"));
    cluster.agent_daemon(0).kill();
    cluster.until_disconnected(0);

    let shell = Shell::of(&cluster);
    let agents = get(cluster.master(), "/slaves").json()["slaves"].take();
    let connected = agents.as_array().unwrap().iter().find(|agent| agent["active"] == true).unwrap();
    let id = connected["id"].as_str().unwrap();
    let drain = format!("maintenance drain {id} {server}");
    // So many IDs do not fit into a URL.
    let large = shell.command(&format!("maintenance drain {} {server}", [id; 300].join(" ")));
    let mut large = Daemon::spawn(shell.scratch, "large", large);
    let refusal = "a task on a disconnected agent counts again";
    shell.fails(&drain, refusal);
    assert!(!large.wait().success() && large.log().contains(refusal), "{}", large.log());
    cluster.restart_agent(0);
    cluster.until_agents(2);
    Shell::of(&cluster).output(&drain);

    let inventory = get(cluster.master(), "/api/ext/v1/scheduler/inventory").json();
    let agents = inventory["get_agents"]["agents"].as_array().unwrap();
    let reconnected_at = agents.iter().find_map(|agent| agent["reregistered_time"]["nanoseconds"].as_i64());
    let directory = get(cluster.master(), "/api/ext/v1/scheduler/agents").json();
    assert!(reconnected_at.unwrap() < directory["time"]["nanoseconds"].as_i64().unwrap());
}

#[test]
fn update_that_no_agent_supports_is_refused() {
    let cluster = Cluster::separate(1, &[], &["--image_providers="]);
    let shell = Shell::of(&cluster);
    let port = mesos_testing::free_port();
    let _server = super::serve(&shell, port, "");
    let apply = format!("job apply web.toml --server 127.0.0.1:{port}");
    write(&shell, "web", &[SERVICE]);
    shell.output(&apply);
    write(&shell, "web", &[SERVICE, "image = 'app'"]);
    shell.fails(&apply, "no agent can run this version: no image support");
}

#[test]
fn changed_volume_path_needs_the_old_id_or_the_flag() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let write_job = |volume: &str| {
        let command = "command = 'cd d* && echo row >> rows && wc -l < rows'";
        write(
            &shell,
            "db",
            &[command, "kind = 'batch'", "role = 'db'", &format!("volumes = [{{ {volume}, size = 8 }}]")],
        );
    };
    write_job("path = 'data'");
    shell.output("job apply db.toml");
    write_job("path = 'db'");
    shell.fails("job apply db.toml", "set id = \"data\"");
    write_job("path = 'db', id = 'data'");
    shell.output("job apply db.toml");
    assert_eq!(shell.output("job logs db --follow"), "2\n");
    write_job("path = 'db'");
    shell.output("job apply db.toml --change-volumes");
    assert_eq!(shell.output("job logs db"), "1\n");
}

#[test]
fn drain_that_marks_an_agent_gone_warns_about_the_volumes_of_idle_jobs() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let volumes = "volumes = [{ path = 'data', size = 8 }]";
    write(&shell, "db", &["command = 'true'", "kind = 'batch'", "role = 'db'", volumes]);
    shell.output("job apply db.toml");
    let agent = shell.rows("agents")[0].split(' ').next().unwrap().to_owned();
    let warnings = |flag| shell.exits(&format!("maintenance drain {agent} --dry-run{flag}"), 0).stderr;
    assert!(warnings(" --gone").contains("has persistent volumes: 1"));
    assert!(!warnings("").contains("persistent volumes"));
}

#[test]
fn apply_does_not_report_a_lost_canary_as_healthy() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    for version in ["env.V = '1'", "env.V = '2'"] {
        write(&shell, "web", &[SERVICE, "update.canaries = 1", "update.promote = 'manual'", version]);
        shell.output("job apply web.toml");
    }
    let agent = running(&shell, "web", "agent_id").remove(0);
    shell.output(&format!("maintenance deactivate {agent}"));
    shell.output(&format!("tasks kill {}", running(&shell, "web", "task_id")[1]));
    until("the loss", || (running(&shell, "web", "task_id").len() == 1).then_some(()));

    let mut apply = Daemon::spawn(shell.scratch, "apply", shell.command("job apply web.toml"));
    until("the wait", || apply.log().contains("  instance 0").then_some(()));
    assert!(apply.is_running(), "{}", apply.log());
    assert!(shell.output("job status web").contains("warning: instance 0 is not healthy"));
    shell.output(&format!("maintenance reactivate {agent}"));
    assert!(apply.wait().success(), "{}", apply.log());
    shell.output("job promote web");
}
