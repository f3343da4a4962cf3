//! The findings about several real masters.

use mesos_testing::{ZooKeeper, free_port};

use super::cluster::{Node, disk};
use super::sandbox::{Diagnosis, Sandbox};
use crate::harness::{Daemon, get, set_weight, until};

const POSITION: &str = "registrar/log/last_position";

/// Starts a master, and waits until it is a candidate, so that the first one leads.
fn master(sandbox: &Sandbox, address: &str, url: &str, quorum: u32) -> Node {
    let candidacies = |daemon: &Daemon| daemon.log().matches("joined the leader election").count();
    let starts = |daemon: &Daemon| daemon.log().matches("mesos master at").count();
    let master = Node::start(sandbox, address, &format!("master --zk={url} --quorum={quorum}"));
    until("the master to be a candidate", || {
        let count = starts(&master.daemon);
        (count > 0 && candidacies(&master.daemon) >= count).then_some(())
    });
    master
}

/// Starts a master at each of these loopback addresses, and waits until all receive the leader's writes.
fn masters(sandbox: &Sandbox, url: &str, quorum: u32, hosts: &[u8]) -> Vec<Node> {
    let start = |host| master(sandbox, &format!("127.0.0.{host}:{}", free_port()), url, quorum);
    let masters: Vec<Node> = hosts.iter().map(start).collect();
    until("a leader", || (get(&masters[0].address, "/weights").status == 200).then_some(()));
    replicate(&masters);
    masters
}

/// Asserts the warnings of a new cluster, in which any standby may have missed the first writes.
#[track_caller]
fn assert_initial_codes(diagnosis: &Diagnosis, expected: &[&str]) {
    let mut codes = diagnosis.codes();
    codes.retain(|code| code != "warning replica-incomplete");
    assert_eq!(codes, expected, "{:#}", diagnosis.report);
    assert_eq!(diagnosis.status, 0);
}

/// Writes to the registry once all replicas vote, and waits until all have received the write.
fn replicate(masters: &[Node]) {
    for master in masters {
        master.until_metric("registrar/log/recovered", |it| it == 1.0);
        master.until_metric("registrar/log/ensemble_size", |it| it >= masters.len() as f64);
    }
    assert!(set_weight(&masters[0].address, &uuid::Uuid::new_v4().to_string()));
    let position = masters[0].until_metric(POSITION, |_| true);
    for master in masters {
        master.until_metric(POSITION, |own| own >= position);
    }
}

fn stop(master: &mut Node) {
    master.daemon.signal(nix::sys::signal::Signal::SIGTERM);
    master.daemon.wait();
}

/// Restarts a standby of a quorum of 2 without its log, and waits until it has copied that of the others.
fn rebuild(sandbox: &Sandbox, standby: &mut Node, url: &str) {
    stop(standby);
    let log = format!("disk/{}/replicated_log", standby.address.replace(':', "-"));
    std::fs::remove_dir_all(sandbox.scratch.path().join(log)).unwrap();
    *standby = master(sandbox, &standby.address, url, 2);
    standby.until_metric("registrar/log/recovered", |it| it == 1.0);
}

#[test]
fn stopped_standby_puts_the_quorum_at_risk_and_returns_stale() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let _disk = disk(&sandbox, 4096);
    let url = zookeeper.url("/doctor-standby");
    let with_password = url.replace("zk://", "zk://ops:secret@");
    let mut masters = masters(&sandbox, &with_password, 2, &[1, 2, 3]);
    for standby in &mut masters[1..] {
        // It may have missed the first writes of the new cluster.
        rebuild(&sandbox, standby, &with_password);
    }
    // A standby's address is enough to find the others.
    for named in [&url, &masters[1].address] {
        let healthy = sandbox.check_cluster(named);
        healthy.assert_codes(&[]);
        assert_eq!(healthy.report["checked"]["cluster"]["masters"], 3);
        assert!(!healthy.all_codes().contains(&"warning single-master".to_owned()));
    }

    stop(&mut masters[2]);
    let degraded = sandbox.check_cluster(&url);
    degraded.assert_codes(&["error quorum-at-risk"]);
    degraded.assert_reports("quorum-at-risk", "the quorum is 2 and the number of voting replicas is 2");

    replicate(&masters[..2]);
    masters[2] = master(&sandbox, &masters[2].address, &with_password, 2);
    masters[2].until_metric("registrar/log/recovered", |it| it == 1.0);
    let stale = sandbox.check_cluster(&url);
    stale.assert_codes(&["error replica-stale"]);
    stale.assert_reports("replica-stale", &format!("master {}: ", masters[2].address));

    // Apply the fixes that the findings name.
    replicate(&masters);
    sandbox.check_cluster(&url).assert_codes(&["warning replica-incomplete"]);
    rebuild(&sandbox, &mut masters[2], &with_password);
    sandbox.check_cluster(&url).assert_codes(&[]);

    stop(&mut masters[1]);
    stop(&mut masters[2]);
    sandbox.check_cluster(&url).assert_codes(&["error quorum-lost"]);
}

#[test]
fn quorum_on_one_machine_is_a_warning() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let _disk = disk(&sandbox, 4096);
    let url = zookeeper.url("/doctor-machine");
    let _masters = masters(&sandbox, &url, 2, &[1, 1, 2]);
    let diagnosis = sandbox.check_cluster(&url);
    assert_initial_codes(&diagnosis, &["warning quorum-on-one-machine"]);
    diagnosis.assert_reports("quorum-on-one-machine", "2 of 3 replicas run on 127.0.0.1");
}

#[test]
fn spare_replica_counts_toward_the_quorum() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let _disk = disk(&sandbox, 4096);
    let url = zookeeper.url("/doctor-spare");
    let (servers, path) = url.trim_start_matches("zk://").split_once('/').unwrap();
    let words = format!(
        "log replica --path disk/spare --quorum 2 --initialize --ip 127.0.0.3 --port {} --servers {servers} \
         --znode /{path}/log_replicas",
        free_port()
    );
    let mut spare =
        Daemon::start(&sandbox.scratch, "spare", &Vec::from_iter(words.split(' ').map(str::to_owned)));
    let start = |host| master(&sandbox, &format!("127.0.0.{host}:{}", free_port()), &url, 2);
    let masters = [1, 2].map(start);
    spare.until_printed("'ready'", |output| output.contains("ready").then_some(()));
    until("a leader", || (get(&masters[0].address, "/weights").status == 200).then_some(()));
    masters[0].until_metric("registrar/log/ensemble_size", |it| it == 3.0);
    replicate(&masters);
    assert_initial_codes(&sandbox.check_cluster(&url), &[]);
}

#[test]
fn quorum_that_is_no_majority_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let _disk = disk(&sandbox, 4096);
    let url = zookeeper.url("/doctor-majority");
    let _first = masters(&sandbox, &url, 1, &[1]);
    let _second = master(&sandbox, &format!("127.0.0.2:{}", free_port()), &url, 1);
    let diagnosis = sandbox.check_cluster(&url);
    diagnosis.assert_reports("quorum-not-majority", "a quorum of 1 is not a majority of 2 replicas");
    assert_eq!(diagnosis.status, 1);
}

#[test]
fn replica_of_an_incomplete_new_cluster_does_not_vote() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let _disk = disk(&sandbox, 4096);
    let url = zookeeper.url("/doctor-incomplete");
    let _master = master(&sandbox, &format!("127.0.0.1:{}", free_port()), &url, 2);
    // The command waits for a leader until the timeout.
    let diagnosis = sandbox.doctor("", &format!("--master {url} --timeout 5secs"));
    diagnosis.assert_codes(&["error leader-unavailable", "error quorum-lost", "error replica-not-voting"]);
}
