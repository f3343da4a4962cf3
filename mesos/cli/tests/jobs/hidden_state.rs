//! A master that hides its state from the job server, or refuses its inventory.

use mesos_testing::free_port;
use serde_json::json;

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Daemon, Shell, get, until};

fn write_database(shell: &Shell<'_>, version: &str) {
    write(shell, "db", &[SERVICE, "role = 'db'", "volumes = [{ path = 'data', size = 8 }]", version]);
}

#[test]
fn job_survives_a_lost_log_and_an_update_on_a_deactivated_agent() {
    let acls = json!({"view_tasks": [{"principals": {"type": "ANY"}, "users": {"type": "NONE"}}]});
    let cluster = Cluster::separate(2, &[&format!("--acls={acls}")], &[]);
    assert_eq!(get(cluster.master(), "/api/ext/v1/scheduler/inventory").status, 403);
    let shell = Shell::of(&cluster);
    let [old_port, new_port] = [(); 2].map(|()| free_port());
    let mut old_server = serve(&shell, old_port, "");
    write_database(&shell, "env.V = '1'");
    shell.output(&format!("job apply db.toml --server 127.0.0.1:{old_port}"));
    let before = shell.json(&format!("job status db --server 127.0.0.1:{old_port}"))["instances"][0].take();
    let [agent, task] = ["agent_id", "task_id"].map(|key| before[key].as_str().unwrap());
    old_server.kill();
    let frameworks = || get(cluster.master(), "/frameworks").json()["frameworks"].take();
    until("the disconnection", || (frameworks()[0]["connected"] == false).then_some(()));

    let _new_server = serve(&shell, new_port, "");
    let server = format!("--server 127.0.0.1:{new_port}");
    until("the warning", || {
        shell.exits(&format!("job list {server}"), 0).stderr.find("job db is not in the server's log")
    });
    shell.output(&format!("job apply db.toml {server}"));
    assert_eq!(running(&shell, &format!("db {server}"), "task_id"), [task]);
    until("one framework", || (frameworks().as_array().unwrap().len() == 1).then_some(()));

    shell.output(&format!("maintenance deactivate {agent}"));
    write_database(&shell, "env.V = '2'");
    let mut apply =
        Daemon::spawn(shell.scratch, "apply", shell.command(&format!("job apply db.toml {server}")));
    until("the reason", || apply.log().contains("new tasks are not accepted").then_some(()));
    assert_eq!(running(&shell, &format!("db {server}"), "task_id"), [task]);

    shell.output(&format!("maintenance reactivate {agent}"));
    assert!(apply.wait().success(), "{}", apply.log());
    assert_eq!(running(&shell, &format!("db {server}"), "agent_id"), [agent]);
}

#[test]
fn server_starts_no_task_without_the_inventory() {
    let rules = json!({"disabled_endpoints": {"paths": ["/master/api/ext/v1/scheduler/inventory"]}});
    let cluster = Cluster::separate(1, &[&format!("--firewall_rules={rules}")], &[]);
    let shell = Shell::of(&cluster);
    let port = free_port();
    let server = format!("--server 127.0.0.1:{port}");
    let mut waiting = serve(&shell, port, "");
    write_database(&shell, "");
    shell.output(&format!("job apply db.toml --detach {server}"));
    until("the reason", || {
        shell.json(&format!("job status db {server}")).to_string().find("--no-require_inventory")
    });
    assert_eq!(shell.rows("frameworks").len(), 0);

    waiting.kill();
    let _continuing = serve(&shell, port, " --no-require_inventory");
    until("the task", || (running(&shell, &format!("db {server}"), "task_id").len() == 1).then_some(()));
}
