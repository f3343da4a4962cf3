//! A cluster in one thread, from one seed: masters that elect a leader, replicas of their log, agents and schedulers, on
//! machines that crash, a network that breaks, clocks that differ and disks that forget.
//!
//! Master, agent, log, registrar and allocator are the real ones. Models are: ZooKeeper (`election`), containers and
//! what runs in them (`containers`, `executor`), and schedulers (`scheduler`), which speak the old protocol, as the
//! simulated network carries messages and no HTTP. The agents' own files are real and survive each crash whole, as when
//! a program is killed; those of the log lose what was not synced.
//!
//! A seed that fails says how to run it again. It goes into `seeds.txt` with the reason, and stays there.

mod checks;
mod cluster;
mod containers;
mod election;
mod executor;
mod faults;
mod ledger;
mod operator;
mod quotas;
mod registry;
mod scheduler;
mod supervision;

use std::sync::Arc;
use std::time::Duration;

use libprocess_test::{Simulation, check, find, sweep};
use mesos_cluster::Snapshot;

use cluster::{Cluster, PATIENCE_MAX, Shape, quota};
use operator::Operator;
use scheduler::Wish;

/// One in a role of its own.
fn wish(role: &'static str, tasks: usize) -> Wish {
    Wish { role, tasks, services: 0.1, partition_aware: true }
}

fn small() -> Shape {
    Shape {
        masters: 1,
        replicas: 0,
        quorum: 1,
        agents: 2,
        schedulers: vec![wish("web", 3)],
        quotas: Vec::new(),
    }
}

fn large() -> Shape {
    Shape {
        masters: 3,
        replicas: 2,
        quorum: 3,
        agents: 20,
        schedulers: vec![
            Wish { services: 0.0, ..wish("limited", 20) },
            wish("guaranteed", 24),
            Wish { partition_aware: false, ..wish("others", 100) },
        ],
        // Fair shares would be more than the one, and less than the other.
        quotas: vec![quota("limited", None, Some(6.0)), quota("guaranteed", Some(20.0), None)],
    }
}

/// Starts a cluster, has things go wrong, and looks at what is left.
fn survive(sim: &mut Simulation, shape: Shape, faults: u32) {
    let cluster = Cluster::new(sim, shape);
    faults::prepare(sim, &cluster);
    cluster.all().into_iter().for_each(|id| sim.start(id));
    let mut operator = Operator::default();
    faults::inflict(sim, &cluster, &mut operator, faults);
    settle(sim, &cluster);
    operator.check(&read_registry(sim, &cluster));
}

/// Everybody comes back, the work is finished, and so it stays.
fn settle(sim: &mut Simulation, cluster: &Cluster) {
    sim.note("all is mended");
    cluster.run_until(sim, |sim, cluster| quotas::met(&cluster.shape.quotas, &*checks::whole(sim, cluster)?));
    checks::books(sim, cluster);
    sim.note("nothing more is launched");
    cluster.ledger.lock().closed = true;
    cluster.run_until(sim, checks::tasks);
    sim.note("all is done");
    let told = cluster.ledger.lock().told;
    // Longer than any timer that a fault may have left behind, also on a slow clock.
    cluster.run_for(sim, PATIENCE_MAX * 4 / 3);
    assert_eq!(cluster.ledger.lock().told, told, "updates came again that were acknowledged");
    assert_eq!(checks::tasks(sim, cluster), Ok(()));
    checks::books(sim, cluster);
}

/// What a master finds after the power has failed. Agents and schedulers are gone, and cannot remind it of anything.
fn read_registry(sim: &mut Simulation, cluster: &Cluster) -> Arc<Snapshot> {
    for id in cluster.all() {
        sim.crash(id);
        faults::expire_session(sim, cluster, id);
        cluster.returns.lock().insert(id, Duration::MAX);
    }
    for id in cluster.loggers() {
        cluster.returns.lock().remove(&id);
        sim.start(id);
    }
    cluster.run_until(sim, checks::leading)
}

#[test]
fn small_cluster_survives_a_crash_of_its_master() {
    check(0..5, |sim| {
        let cluster = Cluster::new(sim, small());
        cluster.all().into_iter().for_each(|id| sim.start(id));
        cluster.run_for(sim, Duration::from_secs(20));
        assert!(!cluster.ledger.lock().tasks.is_empty(), "nothing was launched");
        sim.crash(cluster.masters[0]);
        settle(sim, &cluster);
        assert!(cluster.audit.lock().stored() > 0);
    });
}

#[test]
fn cluster_survives_what_200_seeds_draw() {
    sweep(0..200, |sim| survive(sim, large(), 12));
}

#[test]
fn cluster_survives_what_it_once_did_not() {
    sweep(stored(), |sim| survive(sim, large(), 12));
}

/// The seeds of `seeds.txt`.
fn stored() -> impl Iterator<Item = u64> {
    let lines = include_str!("seeds.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_whitespace().next()).map(|seed| seed.parse().expect("a seed"))
}

#[test]
#[ignore = "long: cargo test --release -p mesos-testing --test cluster -- --ignored --nocapture"]
fn cluster_survives_what_10_000_seeds_draw() {
    sweep(10_000..20_000, |sim| survive(sim, large(), 12));
}

/// That the fault would be seen, if there was one: each master is content with its own replica.
#[test]
fn log_without_a_majority_is_found_to_lose_the_registry() {
    let shape = || Shape { masters: 3, ..small() };
    let found = find(0..100, |sim| survive(sim, shape(), 12)).expect("a registry that gets lost");
    assert!(found.message().contains("registry"), "{found}");
}

#[test]
fn same_seed_takes_the_same_course() {
    let course = || {
        let mut sim = Simulation::new(1);
        survive(&mut sim, small(), 5);
        sim.trace()
    };
    assert_eq!(course().difference(&course()), None);
}
