//! v0 drivers. They run in the test's process, so their masters use several loopback addresses.

use std::sync::Arc;

use libprocess::Node;
use mesos_auth::PeerPolicy;
use mesos_testing::{ZooKeeper, free_port};

use crate::harness::{Daemon, Scratch, register_driver, until};

#[test]
fn driver_registers_through_every_address_of_a_leader_or_standby() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let scratch = Scratch::new();
    scratch.file("credential", "member secret");
    let ports = [free_port(), free_port()];
    let _masters = ports.map(|port| {
        let arguments = [
            "master".to_owned(),
            "--advertise_ip=127.0.0.2".to_owned(),
            format!("--port={port}"),
            format!("--zk={}", zookeeper.url("/drivers")),
            "--registry=in_memory".to_owned(),
            "--credentials=credential".to_owned(),
            "--authenticate_frameworks".to_owned(),
        ];
        let master = Daemon::start(&scratch, &format!("master-{port}"), &arguments);
        until("the master to be a candidate", || master.log().find("joined the leader election"));
        master
    });
    for host in ["127.0.0.1", "localhost", "127.0.0.3"] {
        for port in ports {
            let node = Node::builder().access_policy(Arc::new(PeerPolicy::new(None).unwrap()));
            let leader = register_driver(node, &format!("{host}:{port}"), "member", Some("secret"));
            assert_eq!(leader.pid(), format!("master@127.0.0.2:{}", ports[0]));
        }
    }
}
