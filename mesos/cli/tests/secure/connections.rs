//! The one connection between a master and an agent.

use std::net::TcpListener;

use mesos_testing::free_port;

use super::fixture::{ADMIN, Secure};
use crate::harness::until;

/// Returns the number of established connections to a port.
fn connections_to(address: &str) -> usize {
    let port: u16 = address.rsplit_once(':').unwrap().1.parse().unwrap();
    let sockets = std::fs::read_to_string("/proc/net/tcp").unwrap();
    let rows = sockets.lines().map(|row| row.split_whitespace().collect::<Vec<_>>());
    rows.filter(|row| row[2].ends_with(&format!(":{port:04X}")) && row[3] == "01").count()
}

#[test]
fn master_opens_no_connection_to_an_agent_before_or_after_a_failover() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.start(&[]);
    for _ in 0..2 {
        until("the end of the probe", || (connections_to(&secure.agents[0].address) == 0).then_some(()));
        secure.fail_over();
        secure.until_agents(1);
    }
    secure.succeed("run --master MASTER true", &[]);
}

#[test]
fn closed_port_is_reported_and_keeps_out_only_a_new_agent() {
    let Some(mut secure) = Secure::init("") else { return };
    let port = free_port();
    let until_reported = |secure: &Secure| {
        let failures = || secure.client(Some(ADMIN)).get(&secure.masters[0], "/master/connection-failures").1;
        until("the report", || failures().find(&format!("127.0.0.1:{port}")));
    };
    secure.add_master("127.0.0.1", &[]);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &[&format!("--advertise_port={port}")]);
    until("the master", || (secure.run("agents", &[]).code == Some(0)).then_some(()));
    until_reported(&secure);
    assert!(!secure.succeed("agents --json", &[]).contains("agent_info"));

    let open = TcpListener::bind(("127.0.0.1", port)).unwrap();
    secure.until_agents(1);
    drop(open);
    secure.fail_over();
    secure.until_agents(1);
    until_reported(&secure);
}

#[test]
fn port_that_closes_after_the_registration_is_reported() {
    let Some(mut secure) = Secure::init("") else { return };
    let port = free_port();
    let open = TcpListener::bind(("127.0.0.1", port)).unwrap();
    secure.add_master("127.0.0.1", &["--agent_ping_timeout=1secs", "--max_agent_ping_timeouts=60"]);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &[&format!("--advertise_port={port}")]);
    until("the master", || (secure.run("agents", &[]).code == Some(0)).then_some(()));
    secure.until_agents(1);
    drop(open);
    let failures = || secure.client(Some(ADMIN)).get(&secure.masters[0], "/master/connection-failures").1;
    until("the report", || failures().find(&format!("127.0.0.1:{port}")));
}
