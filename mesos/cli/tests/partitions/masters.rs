//! Tests of partitioned leaders.

use super::testbed::{Testbed, address, until_leader};
use crate::harness::{
    Daemon, Framework, command_task, framework_info, get_json, set_weight, until, weighted_roles,
};

/// Starts masters on the first three machines and waits until all their replicas vote. The first is the
/// leader.
fn three_masters(testbed: &Testbed, flags: &[&str]) -> [Daemon; 3] {
    let masters = [0, 1, 2].map(|machine| testbed.master(machine, flags));
    for machine in 0..3 {
        let metrics = || get_json(&address(machine), "/metrics/snapshot");
        until("a replica to vote", || (metrics()["registrar/log/recovered"] == 1.0).then_some(()));
    }
    masters
}

#[track_caller]
fn assert_exits(master: &mut Daemon, words: &[&str]) {
    assert_eq!(master.wait().code(), Some(1));
    let log = master.log();
    let reason =
        log.lines().rfind(|line| line.contains("the master stopped with a fatal error")).expect("a reason");
    assert!(words.iter().all(|word| reason.contains(word)), "{reason}");
}

#[test]
fn isolated_leader_exits_and_its_successor_has_its_writes_and_tasks_as_root() {
    let Some(testbed) = Testbed::new(4) else { return };
    let mut masters = three_masters(&testbed, &["--quorum=2"]);
    let first = until_leader(0);
    let _agent = testbed.agent(3);
    let mut framework = Framework::subscribe(&first, framework_info("patient"));
    framework.run(|offer| command_task("task", offer, "exec sleep 1000"));
    // The next leader misses this write and must learn it from the third master.
    testbed.lan.cut(0, 1);
    assert!(set_weight(&first, "early"));

    testbed.lan.isolate(0);
    assert_exits(&mut masters[0], &["lost leadership", "ZooKeeper"]);
    let second = until_leader(1);
    assert!(set_weight(&second, "late"));
    assert_eq!(weighted_roles(&second), ["early", "late"]);
    until("the agent to follow", || (get_json(&second, "/state")["activated_slaves"] == 1.0).then_some(()));
    framework.address = second;
    framework.fail_over();
    framework.kill("task");
    let killed = framework.updates_to("task", "TASK_KILLED").pop().expect("an update");
    assert_eq!(killed["source"], "SOURCE_EXECUTOR");
}

#[test]
fn leader_that_reaches_zookeeper_but_no_replica_acknowledges_no_write_as_root() {
    let Some(testbed) = Testbed::new(3) else { return };
    let mut masters = three_masters(&testbed, &["--quorum=2", "--registry_store_timeout=6secs"]);
    let first = until_leader(0);
    assert!(set_weight(&first, "early"));

    testbed.lan.cut(0, 1);
    testbed.lan.cut(0, 2);
    assert!(!set_weight(&first, "void"));
    assert_exits(&mut masters[0], &["failed to write the registry", "a quorum of masters is unreachable"]);
    let second = until_leader(1);
    assert!(set_weight(&second, "late"));
    assert_eq!(weighted_roles(&second), ["early", "late"]);

    // The old leader's replica has the unacknowledged write and lacks the later one. Neither may be visible
    // when it is elected again.
    testbed.lan.heal(0);
    let [_, second, third] = masters;
    let _first = testbed.master(0, &["--quorum=2"]);
    drop(third);
    let _third = testbed.master(2, &["--quorum=2"]);
    drop(second);
    assert_eq!(weighted_roles(&until_leader(0)), ["early", "late"]);
}
