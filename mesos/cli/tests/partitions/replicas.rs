//! Tests of partitioned log replicas.

use std::ops::RangeInclusive;

use mesos_log::offline;

use super::testbed::Testbed;
use crate::harness::Daemon;

const WRITER: usize = 0;
const VOTER: usize = 1;
const FOLLOWER: usize = 2;

/// Starts a `mesos log` command on a machine's replica.
fn start(testbed: &Testbed, machine: usize, command: &[&str]) -> Daemon {
    let (servers, path) =
        (testbed.zookeeper.url("").replace("zk://", "--servers="), testbed.directory(machine));
    testbed.start(machine, command, &["--quorum=2", "--znode=/log", &servers, "--path", &path])
}

/// Appends entries of these sizes at full speed.
fn append(testbed: &Testbed, sizes: RangeInclusive<u32>) {
    let sizes: Vec<_> = sizes.map(|size| format!("{size}B")).collect();
    let input = testbed.scratch.file("sizes", &sizes.join("\n"));
    let mut writer = start(testbed, WRITER, &["log", "benchmark", "--input", &input]);
    assert!(writer.wait().success());
}

/// Waits until the follower has read the entry of size `last`, and asserts that it read exactly the entries
/// up to that one, in order.
#[track_caller]
fn assert_reads_to(follower: &mut Daemon, last: u32) {
    let line = format!(" append {last}B\n");
    let output = follower.until_printed(&line, |output| output.contains(&line).then(|| output.to_owned()));
    let read: Vec<_> = output.lines().filter_map(|line| Some(line.split_once(" append ")?.1)).collect();
    assert_eq!(read, (1..=last).map(|size| format!("{size}B")).collect::<Vec<_>>());
}

#[test]
fn isolated_replica_catches_up_and_votes_again_as_root() {
    let Some(testbed) = Testbed::new(3) else { return };
    for machine in [WRITER, VOTER, FOLLOWER] {
        offline::initialize(testbed.directory(machine)).expect("a new replica");
    }
    let mut voter = start(&testbed, VOTER, &["log", "replica"]);
    let mut follower = start(&testbed, FOLLOWER, &["log", "replica", "--follow"]);
    // An entry is only read once a later one exists.
    append(&testbed, 1..=100);
    assert_reads_to(&mut follower, 99);

    testbed.lan.isolate(FOLLOWER);
    // This writer never connects to the follower, so TCP has nothing to retransmit later.
    append(&testbed, 101..=200);
    assert_reads_to(&mut follower, 99);
    testbed.lan.heal(FOLLOWER);
    assert_reads_to(&mut follower, 199);

    voter.kill();
    append(&testbed, 201..=210);
}
