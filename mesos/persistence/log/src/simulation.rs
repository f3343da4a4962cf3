//! A simulation of replicas and writers on machines that crash and lose unsynced data.

mod scenarios;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::{Context, Process, Upid};
use libprocess_test::{NodeId, Simulation, check};

use crate::{Location, Log, Network, Options, Writer};

/// State shared between the simulated machines and the test.
#[derive(Clone, Default)]
struct Shared(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    replicas: Vec<Upid>,
    logs: BTreeMap<usize, Log>,
    /// The acknowledged entries, by position.
    written: BTreeMap<u64, String>,
    next: u64,
    over: bool,
}

/// A client that appends until it is demoted, then runs for election again.
struct Client {
    writer: Writer,
    shared: Shared,
}

impl Process for Client {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.start(cx);
    }
}

impl Client {
    fn start(&mut self, cx: &mut Context<Self>) {
        cx.run(self.writer.start(), |client, cx, started| match started {
            Ok(Some(_)) => client.append(cx),
            Ok(None) => client.start(cx),
            Err(_) => cx.terminate(),
        });
    }

    fn append(&mut self, cx: &mut Context<Self>) {
        let entry = {
            let mut state = self.shared.0.lock().unwrap();
            if state.over {
                return cx.terminate();
            }
            state.next += 1;
            state.next.to_string()
        };
        cx.run(self.writer.append(entry.clone()), move |client, cx, appended| match appended {
            Ok(Some(position)) => {
                let before = client.shared.0.lock().unwrap().written.insert(position, entry);
                assert_eq!(before, None, "position {position} was assigned twice");
                // Pace the appends so that other events can occur.
                cx.delay(Duration::from_millis(50), Self::append);
            }
            // Give the other writer some time to write.
            Ok(None) => drop(cx.delay(Duration::from_secs(1), Self::start)),
            Err(_) => cx.terminate(),
        });
    }
}

fn machines(sim: &mut Simulation, shared: &Shared) -> Vec<NodeId> {
    let machines: Vec<NodeId> = (0..3)
        .map(|number| {
            let shared = shared.clone();
            sim.add(&format!("machine-{number}"), move |boot| {
                let network = Network::default();
                network.set(shared.0.lock().unwrap().replicas.iter().cloned());
                let disk = Location::Disk(Arc::new(boot.disk.clone()));
                let log = Log::start(&boot.node, disk, network, Options { quorum: 2, ..Options::default() });
                boot.node.spawn(Client { writer: log.writer(), shared: shared.clone() });
                shared.0.lock().unwrap().logs.insert(number, log);
            })
        })
        .collect();
    let replicas = machines.iter().map(|id| Upid::new("log-replica(1)", sim.address(*id))).collect();
    shared.0.lock().unwrap().replicas = replicas;
    machines.iter().for_each(|id| sim.start(*id));
    machines
}

#[test]
fn acknowledged_entries_survive_crashes_and_partitions() {
    check(0..12, |sim| {
        let shared = Shared::default();
        let machines = machines(sim, &shared);
        for _ in 0..8 {
            let wait = sim.random_duration(Duration::ZERO..Duration::from_secs(3));
            sim.run_for(wait);
            let (one, other) = (sim.pick(&machines).unwrap(), sim.pick(&machines).unwrap());
            match sim.random_range(0..4) {
                0 => sim.restart(one),
                1 => {
                    let changes = sim.random_range(0..20);
                    sim.crash_at_change(one, changes);
                    sim.run_for(Duration::from_secs(2));
                    sim.restart(one);
                }
                2 if one != other => sim.partition(one, other),
                _ => sim.heal(),
            }
        }
        sim.heal();
        sim.run_for(Duration::from_secs(5));
        shared.0.lock().unwrap().over = true;
        machines.iter().for_each(|id| sim.restart(*id));
        let log = shared.0.lock().unwrap().logs[&0].clone();
        let entries = sim.wait(Duration::from_secs(60), async move {
            let writer = log.writer();
            loop {
                if let Some(last) = writer.start().await.unwrap() {
                    return log.reader().read(0, last).await.unwrap();
                }
            }
        });
        let entries = entries.expect("a writer is elected within a minute");
        let entries: BTreeMap<u64, String> = entries
            .into_iter()
            .map(|entry| (entry.position, String::from_utf8(entry.data.to_vec()).unwrap()))
            .collect();
        let written = std::mem::take(&mut shared.0.lock().unwrap().written);
        assert!(written.len() > 10, "only {} entries were written", written.len());
        for (position, entry) in written {
            assert_eq!(entries.get(&position), Some(&entry), "at {position}");
        }
        shared.0.lock().unwrap().logs.clear();
    });
}
