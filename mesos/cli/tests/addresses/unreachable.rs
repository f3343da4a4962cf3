//! Agents that the master cannot reach, and their return.

use std::io::Read;
use std::net::TcpListener;

use serde_json::json;

use super::network::{CREDENTIAL, MASTER, Network, PEER_AUTHENTICATION};
use crate::harness::{Framework, command_task, framework_info, get_json, until};

#[test]
fn agent_that_the_master_cannot_reach_is_reported_and_not_registered_as_root() {
    let Some(network) = Network::new(2) else { return };
    // Packets to this address vanish, so a connection attempt stays pending as it does behind a firewall.
    network.lan.configure(0, "neigh add 10.77.0.99 lladdr 02:00:00:00:00:99 dev eth0 nud permanent");
    let master = network.master(0, &["--credentials=credential", "--no-authenticate_peers"]);
    network.until_recovered();
    let advertise = ["--advertise_ip=10.77.0.99", "--hostname=far"];
    let plain = network.agent(1, 5051, MASTER, &advertise);
    let _authenticating = network.agent(1, 5052, MASTER, &[&advertise, CREDENTIAL].concat());

    let shell = network.shell();
    let warnings = until("both failures", || {
        let listed = shell.exits("agents", 0);
        assert!(!listed.stdout.contains("far"), "{listed:?}");
        (listed.stderr.lines().count() == 2).then_some(listed.stderr)
    });
    until("the agent's warning", || plain.log().find("has not responded to the registration"));
    for report in [warnings, master.log(), plain.log()] {
        let names_both = |line: &str| line.contains("10.77.0.99:5051") && line.contains("--advertise_ip");
        assert!(report.lines().any(names_both), "{report}");
    }
    assert_eq!(get_json(MASTER, "/metrics/snapshot")["master/slave_registrations"], 0.0);

    network.lan.configure(1, "address add 10.77.0.99/24 dev eth0");
    network.lan.configure(0, "neigh delete 10.77.0.99 dev eth0");
    network.until_agents(MASTER, 2);
    assert_eq!(shell.exits("agents", 0).stderr, "");
}

#[test]
fn agent_that_peer_authentication_cannot_reach_is_reported_as_root() {
    let Some(network) = Network::new(2) else { return };
    let _master = network.master(0, PEER_AUTHENTICATION);
    network.until_recovered();
    let _agent = network.agent(1, 5051, MASTER, &[&["--advertise_ip=127.0.0.1"], CREDENTIAL].concat());
    let failure =
        until("the failure", || get_json(MASTER, "/connection-failures")["failures"].get(0).cloned());
    assert_eq!(failure["address"], "127.0.0.1:5051");
    assert!(failure["reason"].as_str().unwrap().contains("refused"), "{failure}");
    let report = network.shell().exits(&format!("doctor --master {MASTER}"), 1).stdout;
    assert!(report.contains("127.0.0.1:5051"), "{report}");
}

#[test]
fn agent_that_advertises_the_address_of_another_is_reported_and_does_no_harm_as_root() {
    let Some(network) = Network::new(2) else { return };
    network.lan.configure(0, "route add default via 10.77.0.254");
    let _master = network.master(0, &[]);
    let mut good = network.agent(0, 5051, MASTER, &["--hostname=good"]);
    let _local = network.agent(0, 5052, MASTER, &["--hostname=local", "--ip=127.0.0.1"]);
    network.until_agents(MASTER, 2);
    let _looped = network.agent(1, 5051, MASTER, &["--hostname=looped", "--ip=127.0.0.1"]);
    let copy = ["--hostname=copy", "--advertise_ip=10.77.0.1", "--advertise_port=5051"];
    let _copy = network.agent(1, 5053, MASTER, &copy);

    let listed = until("both warnings", || {
        Some(network.shell().exits("agents", 0)).filter(|it| it.stderr.lines().count() == 2)
    });
    for warning in [
        "agent looped at 127.0.0.1:5051: that address leads to another agent, 10.77.0.1:5051",
        "agent copy at 10.77.0.1:5051: that address leads to another agent, good",
    ] {
        assert!(listed.stderr.contains(warning), "{listed:?}");
    }
    assert_eq!(listed.stdout.matches(" yes ").count(), 2, "{listed:?}");
    assert_eq!(get_json(MASTER, "/metrics/snapshot")["master/slave_registrations"], 2.0);
    assert!(good.is_running());
}

#[test]
fn agent_that_advertises_the_port_of_another_program_is_reported_as_root() {
    let Some(network) = Network::new(2) else { return };
    let _master = network.master(0, &[]);
    network.until_recovered();
    let other = network.lan.on(1, || TcpListener::bind("0.0.0.0:2181").unwrap());
    let _agent = network.agent(1, 5051, MASTER, &["--advertise_port=2181"]);
    let (mut connection, _) = other.accept().unwrap();
    connection.read_exact(&mut [0]).unwrap();
    drop(connection);
    until("the warning", || network.shell().exits("agents", 0).stderr.find("does not respond as an agent"));
}

#[test]
fn registered_agent_is_not_shown_as_usable_after_it_misses_a_ping_as_root() {
    let Some(network) = Network::new(2) else { return };
    let pings = ["--ip=10.77.0.1", "--agent_ping_timeout=1secs", "--max_agent_ping_timeouts=1000"];
    let _master = network.master(0, &pings);
    let _agent = network.agent(1, 5051, MASTER, &["--hostname=far"]);
    network.until_agents(MASTER, 1);
    // The task's updates follow the first pong on the same connection.
    network.shell().output(&format!("run --master {MASTER} true"));
    network.lan.cut(0, 1);
    let listed =
        until("the warning", || Some(network.shell().exits("agents", 0)).filter(|it| !it.stderr.is_empty()));
    assert!(listed.stderr.contains("agent far at 10.77.0.2:5051"), "{listed:?}");
    assert!(listed.stdout.contains(" no "), "{listed:?}");
    network.lan.heal(1);
    until("the agent to be usable", || network.shell().output("agents").find(" yes "));
}

#[test]
fn agent_returns_from_a_partition_without_waiting_for_tcp_as_root() {
    let Some(network) = Network::new(2) else { return };
    // A connection that loses a packet stalls for longer than this test waits, as after a long partition.
    for machine in [0, 1] {
        network.lan.configure(machine, "route replace 10.77.0.0/24 dev eth0 rto_min 110s");
    }
    let pings = ["--ip=10.77.0.1", "--agent_ping_timeout=1secs", "--max_agent_ping_timeouts=8"];
    let _master = network.master(0, &[&pings, PEER_AUTHENTICATION].concat());
    let agent = network.agent(1, 5051, MASTER, CREDENTIAL);
    network.until_agents(MASTER, 1);
    let mut info = framework_info("aware");
    info["capabilities"] = json!([{ "type": "PARTITION_AWARE" }]);
    let mut framework = Framework::subscribe(MASTER, info);
    framework.run(|offer| command_task("task", offer, "exec sleep 1000"));

    network.lan.cut(0, 1);
    framework.updates_to("task", "TASK_UNREACHABLE");
    until("the agent to notice", || agent.log().find("cannot connect to the leading master"));
    network.lan.heal(1);
    framework.updates_to("task", "TASK_RUNNING");
    framework.kill("task");
    let killed = framework.updates_to("task", "TASK_KILLED").pop().expect("an update");
    assert_eq!(killed["source"], "SOURCE_EXECUTOR");
}
