//! A deterministic, single-threaded simulation of a cluster, driven by one seed. Masters with leader
//! election, log replicas, agents and schedulers run under machine crashes, network partitions, clock skew
//! and disk data loss.
//!
//! The master, agent, log, registrar and allocator are the real implementations. ZooKeeper (`election`),
//! containers and executors (`containers`, `executor`) and schedulers (`scheduler`) are models. They use the
//! v0 protocol, because the simulated network carries messages but not HTTP. The agents' files are real and
//! survive each crash intact, as when a process is killed; the log's files lose unsynced data.
//!
//! A failing seed prints how to rerun it. Add it to `seeds.txt` with the reason, and keep it there.

mod checks;
mod cluster;
mod containers;
mod election;
mod executor;
mod faults;
mod jobs;
mod ledger;
mod operator;
mod quotas;
mod registry;
mod scheduler;
mod supervision;

use std::sync::Arc;
use std::time::Duration;

use cluster::{Cluster, Shape, TIMEOUT_MAX, quota};
use libprocess_test::{Simulation, check, find, sweep};
use mesos_cluster::Snapshot;
use operator::Operator;
use scheduler::Demand;

/// Returns the demand of a scheduler with its own role.
fn demand(role: &'static str, tasks: usize) -> Demand {
    Demand { role, tasks, services: 0.1, partition_aware: true }
}

fn small() -> Shape {
    Shape {
        masters: 1,
        replicas: 0,
        quorum: 1,
        agents: 2,
        schedulers: vec![demand("web", 3)],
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
            Demand { services: 0.0, ..demand("limited", 20) },
            demand("guaranteed", 24),
            Demand { partition_aware: false, ..demand("others", 100) },
        ],
        // A fair share would exceed the limit of the first role and fall short of the guarantee of the
        // second.
        quotas: vec![quota("limited", None, Some(6.0)), quota("guaranteed", Some(20.0), None)],
    }
}

/// Starts a cluster, injects faults and checks the invariants afterward.
fn survive(sim: &mut Simulation, shape: Shape, faults: u32) {
    let cluster = Cluster::new(sim, shape);
    faults::prepare(sim, &cluster);
    cluster.all().into_iter().for_each(|id| sim.start(id));
    let mut operator = Operator::default();
    faults::inject(sim, &cluster, &mut operator, faults);
    settle(sim, &cluster);
    operator.check(&read_registry(sim, &cluster));
}

/// Waits for all components to recover and the work to finish, then checks that the state is stable.
fn settle(sim: &mut Simulation, cluster: &Cluster) {
    sim.note("all faults repaired");
    cluster.run_until(sim, |sim, cluster| {
        quotas::met(&cluster.shape.quotas, &*checks::fully_recovered(sim, cluster)?)
    });
    checks::check_accounting(sim, cluster);
    sim.note("launches stopped");
    cluster.ledger.lock().closed = true;
    cluster.run_until(sim, checks::tasks);
    sim.note("all work finished");
    let delivered = cluster.ledger.lock().delivered;
    // Wait longer than any timer that a fault may have left behind, even on a slow clock.
    cluster.run_for(sim, TIMEOUT_MAX * 4 / 3);
    assert_eq!(cluster.ledger.lock().delivered, delivered, "acknowledged updates were redelivered");
    assert_eq!(checks::tasks(sim, cluster), Ok(()));
    checks::check_accounting(sim, cluster);
}

/// Returns the state that a master recovers after a power failure. Agents and schedulers stay down, so it
/// comes from the registry alone.
fn read_registry(sim: &mut Simulation, cluster: &Cluster) -> Arc<Snapshot> {
    for id in cluster.all() {
        sim.crash(id);
        faults::expire_session(sim, cluster, id);
        cluster.restart_times.lock().insert(id, Duration::MAX);
    }
    for id in cluster.replica_hosts() {
        cluster.restart_times.lock().remove(&id);
        sim.start(id);
    }
    cluster.run_until(sim, checks::leader_state)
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

/// The agent restarts once per ping interval and is down for half of it, so at one of the offsets it misses
/// every ping. Mesos resets the count of missed pings only on a pong, and marks such an agent unreachable.
#[test]
fn agent_that_reregisters_between_missed_pings_stays_reachable() {
    let ping_interval = mesos_master::Flags::default().agent_ping_timeout;
    for offset in [0, 1, 2] {
        check(0..2, |sim| {
            let cluster = Cluster::new(sim, small());
            cluster.all().into_iter().for_each(|id| sim.start(id));
            cluster.run_until(sim, checks::fully_recovered);
            cluster.run_for(sim, ping_interval * offset / 3);
            let agent = cluster.agents[0];
            for _ in 0..6 {
                sim.crash(agent);
                for _ in 0..2 {
                    sim.run_for(ping_interval / 2);
                    let state = checks::leader_state(sim, &cluster).expect("the master is up");
                    assert!(state.unreachable_agents.is_empty(), "the agent was marked unreachable");
                    if !sim.is_up(agent) {
                        sim.start(agent);
                    }
                }
            }
            settle(sim, &cluster);
        });
    }
}

#[test]
fn cluster_survives_the_faults_of_4_seeds() {
    sweep(0..4, |sim| survive(sim, large(), 12));
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_cluster_survives_the_faults_of_200_seeds() {
    sweep(0..200, |sim| survive(sim, large(), 12));
}

#[test]
fn cluster_survives_the_regression_seeds() {
    sweep(regression_seeds(), |sim| survive(sim, large(), 12));
}

/// Returns the seeds in `seeds.txt`.
fn regression_seeds() -> impl Iterator<Item = u64> {
    let lines = include_str!("seeds.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_whitespace().next()).map(|seed| seed.parse().expect("a seed"))
}

#[test]
#[ignore = "long: cargo test --release -p mesos-testing --test cluster -- --ignored --nocapture"]
fn cluster_survives_the_faults_of_10_000_seeds() {
    sweep(10_000..20_000, |sim| survive(sim, large(), 12));
}

/// Verifies that the checks can detect data loss: with a quorum of one, each master relies on its own
/// replica.
#[test]
fn simulation_detects_registry_loss_without_a_majority_quorum() {
    let shape = || Shape { masters: 3, ..small() };
    let found = find(0..100, |sim| survive(sim, shape(), 12)).expect("no seed lost the registry");
    assert!(found.message().contains("registry"), "{found}");
}

#[test]
fn same_seed_produces_the_same_trace() {
    let trace = || {
        let mut sim = Simulation::new(1);
        survive(&mut sim, small(), 5);
        sim.trace()
    };
    assert_eq!(trace().difference(&trace()), None);
}
