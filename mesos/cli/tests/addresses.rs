//! Daemons that listen on all interfaces of a machine with network addresses, as the package runs them.

mod drivers;
mod network;
mod unreachable;

use mesos_testing::ZooKeeper;
use network::{CREDENTIAL, MASTER, Network, PEER_AUTHENTICATION};

use crate::harness::{Framework, command_task, framework_info, get, until};

#[test]
fn every_address_of_the_master_works_as_root() {
    for (master_flags, agent_flags) in [(&[][..], &[][..]), (PEER_AUTHENTICATION, CREDENTIAL)] {
        let Some(network) = Network::new(1) else { return };
        network.lan.configure(0, "route add default via 10.77.0.254");
        network.lan.configure(0, "address add 10.78.0.1/24 dev eth0");
        let _master = network.master(0, master_flags);
        let addresses = ["127.0.0.1:5050", "localhost:5050", "10.78.0.1:5050"];
        let mut agents = Vec::new();
        for (port, address) in (5061..).zip(addresses) {
            agents.push(network.agent(0, port, address, agent_flags));
        }
        network.until_agents(MASTER, addresses.len());
        network.run_job(0, "127.0.0.1:5050");
        for agent in &agents {
            let log = agent.log();
            assert!(!log.contains("not from the leading master"), "{log}");
        }
    }
}

#[test]
fn second_interface_works_without_a_route_to_the_advertised_address_as_root() {
    let Some(network) = Network::new(2) else { return };
    network.lan.configure(0, "address add 10.78.0.1/24 dev eth0");
    network.lan.configure(0, "route add default via 10.78.0.254");
    let _master = network.master(0, PEER_AUTHENTICATION);
    assert_eq!(get(MASTER, "/master/leader").json()["leader"], "master@10.78.0.1:5050");

    // This machine has no default route either, so it must advertise the address that leads to the master.
    let _agent = network.agent(1, 5051, MASTER, CREDENTIAL);
    network.until_agents(MASTER, 1);
    network.run_job(1, MASTER);
}

#[test]
fn standby_leads_to_the_leader_also_after_a_failover_as_root() {
    let Some(network) = Network::new(4) else { return };
    let Some(zookeeper) = ZooKeeper::start_at(mesos_testing::Lan::ip(network.lan.hub()), 1) else { return };
    let zk = format!("--zk={}", zookeeper.url("/mesos"));
    let mut masters = Vec::new();
    for machine in 0..3 {
        let ip = format!("--ip={}", mesos_testing::Lan::ip(machine));
        let flags = [&zk, &ip, "--quorum=2", "--hostname=unknown.invalid"];
        let master = network.master(machine, &[&flags, PEER_AUTHENTICATION].concat());
        until("the master to be a candidate", || master.log().find("joined the leader election"));
        masters.push(master);
    }
    let standby = "10.77.0.3:5050";
    let _agent = network.agent(3, 5051, standby, CREDENTIAL);
    network.until_agents(MASTER, 1);
    network.run_job(3, standby);
    assert_eq!(network.shell().output(&format!("run --master {standby} 'echo hello'")), "hello\n");

    drop(masters.remove(0));
    let successor = "10.77.0.2:5050";
    network.until_agents(successor, 1);
    let mut framework = Framework::subscribe(successor, framework_info("after"));
    framework.run(|offer| command_task("task", offer, "exec sleep 1000"));
}
