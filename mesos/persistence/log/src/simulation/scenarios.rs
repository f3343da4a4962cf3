//! Simulated scenarios with one kind of fault each.

use std::sync::Arc;
use std::time::Duration;

use libprocess::disk::Disk;
use libprocess::{Future, Upid};
use libprocess_test::{NodeId, Simulation};

use super::Shared;
use crate::storage::Storage;
use crate::{Location, Log, Network, Options, Status, Writer};

const LONG: Duration = Duration::from_secs(300);

/// Voting replicas, with a writer on the first machine.
struct Scenario {
    writer: Writer,
    shared: Shared,
    machines: Vec<NodeId>,
    sim: Simulation,
}

impl Scenario {
    fn new(size: usize) -> Self {
        let (mut sim, shared, network) = (Simulation::new(1), Shared::default(), Network::default());
        let add = |number| {
            let (shared, network) = (shared.clone(), network.clone());
            sim.add(&format!("machine-{number}"), move |boot| {
                let disk = Location::Disk(Arc::new(boot.disk.clone()));
                let options = Options { quorum: size / 2 + 1, ..Options::default() };
                let log = Log::start(&boot.node, disk, network.clone(), options);
                shared.0.lock().unwrap().logs.insert(number, log);
            })
        };
        let machines: Vec<NodeId> = (0..size).map(add).collect();
        network.set(machines.iter().map(|id| Upid::new("log-replica(1)", sim.address(*id))));
        machines.iter().for_each(|id| sim.start(*id));
        sim.run_for(Duration::from_secs(10));
        let writer = shared.0.lock().unwrap().logs[&0].writer();
        Self { writer, shared, machines, sim }
    }

    /// Like `new`, after the writer has appended three entries.
    fn written(size: usize) -> Self {
        let mut scenario = Self::new(size);
        assert_eq!(scenario.wait(scenario.writer.start()), Some(0));
        scenario.append(3);
        scenario.sim.run_for(Duration::from_secs(1));
        scenario
    }

    fn log(&self, number: usize) -> Log {
        self.shared.0.lock().unwrap().logs[&number].clone()
    }

    #[track_caller]
    fn wait<T: Send + 'static>(&mut self, future: Future<T>) -> T {
        self.sim.wait(LONG, future).expect("the future completes in time").unwrap()
    }

    fn append(&mut self, count: usize) {
        for _ in 0..count {
            self.wait(self.writer.append("entry")).expect("the writer is not demoted");
        }
    }

    fn disk(&self, number: usize) -> Arc<dyn Disk> {
        Arc::new(self.sim.disk(self.machines[number]).unwrap())
    }

    /// Flips a bit in a replica's store and restarts it. Returns the corrupt segment.
    fn corrupt_store(&mut self, number: usize) -> Vec<u8> {
        let disk = self.disk(number);
        let mut contents = disk.read(&Storage::first_name()).unwrap();
        contents[100] ^= 1;
        disk.replace(&Storage::first_name(), &contents).unwrap();
        self.sim.restart(self.machines[number]);
        contents
    }
}

#[test]
fn writer_is_elected_and_writes_on_slow_disks() {
    for (size, millis) in [(1, 1500), (3, 1500), (3, 5000)] {
        let mut scenario = Scenario::new(size);
        let latency = Duration::from_millis(millis);
        scenario.machines.iter().for_each(|id| scenario.sim.set_disk_latency(*id, latency..latency));
        assert_eq!(scenario.wait(scenario.writer.start()), Some(0));
        scenario.append(3);
        assert!(scenario.sim.elapsed() > 5 * latency);
    }
}

#[test]
fn write_resumes_promptly_after_long_quorum_loss() {
    let mut scenario = Scenario::written(3);
    scenario.machines[1..].iter().for_each(|id| scenario.sim.crash(*id));
    let appended = scenario.writer.append("entry");
    scenario.sim.run_for(Duration::from_secs(33));
    scenario.sim.start(scenario.machines[1]);
    assert_eq!(scenario.sim.wait(Duration::from_secs(3), appended), Some(Ok(Some(4))));
}

#[test]
fn restarted_writer_returns_the_last_position() {
    let mut scenario = Scenario::written(1);
    assert_eq!(scenario.wait(scenario.writer.start()), Some(3));
    scenario.append(1);
}

#[test]
fn append_takes_one_disk_operation_and_is_soon_stored_as_learned() {
    let mut scenario = Scenario::written(1);
    let latency = Duration::from_millis(3);
    scenario.sim.set_disk_latency(scenario.machines[0], latency..latency);
    let before = scenario.sim.elapsed();
    scenario.append(10);
    assert_eq!(scenario.sim.elapsed() - before, 10 * latency);
    scenario.sim.run_for(Duration::from_secs(1));
    assert!(Storage::open(scenario.disk(0)).unwrap().1.missing(0..=13).is_empty());
}

#[test]
fn stalled_disk_is_reported_and_the_write_completes_afterwards() {
    let mut scenario = Scenario::written(1);
    scenario.sim.run_for(Duration::from_secs(1));
    let (machine, stall) = (scenario.machines[0], Duration::from_secs(60));
    assert_eq!(scenario.log(0).stall_within(stall), None);
    scenario.sim.set_disk_latency(machine, stall..stall);
    let appended = scenario.writer.append("entry");
    scenario.sim.run_for(stall / 2);
    let reported = scenario.log(0).stall_within(Duration::ZERO).unwrap();
    assert!(reported.is_only_replica);
    assert!(reported.to_string().contains("has stalled for"), "{reported}");

    scenario.sim.set_disk_latency(machine, Duration::ZERO..Duration::ZERO);
    assert!(scenario.sim.wait(2 * stall, appended).unwrap().unwrap().is_some());
    assert_eq!(scenario.log(0).stall_within(Duration::ZERO), None);
    assert!(scenario.log(0).stall_within(stall).is_some());
}

#[test]
fn replica_reports_disk_failure() {
    let mut scenario = Scenario::written(1);
    let node = scenario.sim.get(scenario.machines[0]).unwrap().clone();
    let recovered = async || node.metrics().snapshot(None).await["log/recovered"];
    let failed = scenario.log(0).failed();
    assert_eq!(scenario.sim.wait(LONG, recovered()), Some(1.0));
    scenario.sim.set_disk_failing(scenario.machines[0], true);
    scenario.sim.wait(LONG, scenario.writer.append("entry")).unwrap().unwrap_err();
    assert!(scenario.wait(failed).contains("failed to append to"));
    assert_eq!(scenario.sim.wait(LONG, recovered()), Some(0.0));
}

#[test]
fn corrupt_replica_recovers_from_peers_despite_crash_at_any_step() {
    for changes in 0.. {
        let mut scenario = Scenario::written(3);
        let machine = scenario.machines[2];
        scenario.sim.isolate(machine);
        let corrupt = scenario.corrupt_store(2);
        scenario.sim.crash_at_change(machine, changes);
        scenario.sim.run_for(Duration::from_secs(1));
        let is_last = scenario.sim.is_up(machine);
        scenario.sim.restart(machine);
        scenario.sim.run_for(Duration::from_secs(1));
        assert_eq!(Storage::open(scenario.disk(2)).unwrap().1.status(), Status::Recovering);
        assert_eq!(scenario.disk(2).read(&format!("damaged/{}", Storage::first_name())).unwrap(), corrupt);
        scenario.sim.heal();
        assert_eq!(scenario.wait(scenario.log(2).reader().read(1, 3)).len(), 3);
        if is_last {
            assert!(changes > 10, "only {changes} steps were tried");
            return;
        }
    }
}

#[test]
fn corrupt_replicas_do_not_start_a_new_log() {
    let mut scenario = Scenario::written(3);
    for number in 0..3 {
        scenario.corrupt_store(number);
    }
    assert_eq!(scenario.sim.wait(LONG, scenario.log(0).recovered()), None);
}

#[test]
fn corrupt_single_replica_is_left_unmodified() {
    let mut scenario = Scenario::written(1);
    let corrupt = scenario.corrupt_store(0);
    assert!(scenario.wait(scenario.log(0).failed()).contains("is corrupt at byte"));
    assert_eq!(scenario.disk(0).read(&Storage::first_name()).unwrap(), corrupt);
}

#[test]
fn partitioned_follower_catches_up_on_a_thousand_entries() {
    let mut scenario = Scenario::written(3);
    let reader = scenario.log(2).reader();
    scenario.sim.isolate(scenario.machines[2]);
    scenario.append(1000);
    // Wait until no messages are in flight.
    scenario.sim.run_for(LONG);
    scenario.sim.heal();
    scenario.sim.run_for(LONG);
    assert_eq!(scenario.wait(reader.ending()), 3);
    let caught_up = reader.catchup();
    scenario.append(100);
    assert!(scenario.wait(caught_up) >= 1002);
    assert_eq!(scenario.wait(reader.read(3, 1002)).len(), 1000);
    scenario.append(1);
}
