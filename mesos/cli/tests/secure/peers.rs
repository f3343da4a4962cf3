//! Forged messages in a cluster that has credentials but no TLS.

use std::sync::Arc;

use libprocess::Node;
use libprocess::http::AccessPolicy;
use mesos_auth::PeerPolicy;

use super::fixture::RUNTIME;
use crate::harness::{Cluster, Framework, Scratch, command_task, framework_info, request};

fn cluster(files: &Scratch) -> Cluster {
    let file = files.file("credential", "agent secret");
    Cluster::separate(
        1,
        &["--authenticate_agents", &format!("--credentials={file}")],
        &[&format!("--credential={file}")],
    )
}

fn send(to: &str, path: &str, from: &str, header: (&str, &str)) -> u16 {
    request(to, "POST", path, &[("Libprocess-From", from), header], b"").status
}

#[test]
fn stranger_cannot_speak_as_a_master_agent_or_replica() {
    let files = Scratch::new();
    let mut cluster = cluster(&files);
    let (master, agent, token) = (cluster.master(), cluster.agent(0), "0".repeat(64));
    for (to, path, from) in [
        (agent, "/slave(1)/mesos.internal.ShutdownMessage", format!("master@{master}")),
        (master, "/master/mesos.internal.UnregisterSlaveMessage", format!("slave(1)@{agent}")),
        (master, "/log-replica(1)/mesos.internal.log.WriteRequest", format!("log-proposer(1)@{master}")),
    ] {
        // The last header selects the general HTTP parser.
        for header in [("Accept", "*/*"), ("Libprocess-Token", &token), ("Content-Encoding", "identity")] {
            assert_eq!(send(to, path, &from, header), 403, "{path} {header:?}");
        }
    }
    Framework::subscribe(master, framework_info("after"))
        .run(|offer| command_task("task", offer, "sleep 1000"));
    assert!(cluster.daemon().log().contains("peers of Apache Mesos"));
    cluster.daemon().kill();
    let from = format!("master@{}", cluster.master());
    assert_eq!(
        send(cluster.agent(0), "/slave(1)/mesos.internal.ShutdownMessage", &from, ("Accept", "*/*")),
        403
    );
}

#[test]
fn peer_can_be_upgraded_and_rolled_back() {
    let files = Scratch::new();
    let (cluster, address) = (cluster(&files), ([127, 0, 0, 1], mesos_testing::free_port()).into());
    let send =
        |header: (&str, &str)| send(cluster.master(), "/master/Probe", &format!("peer@{address}"), header);
    for _ in 0..2 {
        let old = RUNTIME.block_on(Node::builder().simplex().bind(address).start()).unwrap();
        assert_eq!([send(("Accept", "*/*")), send(("Origin", "http://site.example"))], [202, 403]);
        RUNTIME.block_on(old.shutdown());

        let policy = Arc::new(PeerPolicy::new(None).unwrap());
        let [own, other] =
            [cluster.master(), cluster.agent(0)].map(|to| policy.token(to.parse().unwrap()).unwrap());
        let new =
            RUNTIME.block_on(Node::builder().simplex().bind(address).access_policy(policy).start()).unwrap();
        let headers = [("Libprocess-Token", &*own), ("Libprocess-Token", &other), ("Accept", "*/*")];
        assert_eq!(headers.map(send), [202, 403, 403]);
        RUNTIME.block_on(new.shutdown());
    }
}
