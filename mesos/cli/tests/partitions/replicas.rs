//! Tests of partitioned log replicas.

use std::ops::RangeInclusive;

use mesos_log::offline;

use super::site::Site;
use crate::harness::Daemon;

const WRITER: usize = 0;
const VOTER: usize = 1;
const FOLLOWER: usize = 2;

/// Starts a `mesos log` command on a machine's replica.
fn start(site: &Site, machine: usize, command: &[&str]) -> Daemon {
    let (servers, path) = (site.zookeeper.url("").replace("zk://", "--servers="), site.directory(machine));
    site.start(machine, command, &["--quorum=2", "--znode=/log", &servers, "--path", &path])
}

/// Appends entries of these sizes at full speed.
fn append(site: &Site, sizes: RangeInclusive<u32>) {
    let sizes: Vec<_> = sizes.map(|size| format!("{size}B")).collect();
    let input = site.scratch.file("sizes", &sizes.join("\n"));
    let mut writer = start(site, WRITER, &["log", "benchmark", "--input", &input]);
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
    let Some(site) = Site::new(3) else { return };
    for machine in [WRITER, VOTER, FOLLOWER] {
        offline::initialize(site.directory(machine)).expect("a new replica");
    }
    let mut voter = start(&site, VOTER, &["log", "replica"]);
    let mut follower = start(&site, FOLLOWER, &["log", "replica", "--follow"]);
    // An entry is only read once a later one exists.
    append(&site, 1..=100);
    assert_reads_to(&mut follower, 99);

    site.lan.isolate(FOLLOWER);
    // This writer never connects to the follower, so TCP has nothing to retransmit later.
    append(&site, 101..=200);
    assert_reads_to(&mut follower, 99);
    site.lan.heal(FOLLOWER);
    assert_reads_to(&mut follower, 199);

    voter.kill();
    append(&site, 201..=210);
}
