//! A simulation of a framework, a plugin, and the master, allocator, agent and storage provider models, with
//! faults injected between any two steps. In the seeded runs, a second agent's provider shares the storage system.
//!
//! A step is a message, a provider write, a plugin call, or the response to one of these. At the end, every
//! component must agree with the plugin's state. `MESOS_TEST_SEED=N` runs a single seed and prints its steps.

mod checks;
mod components;
mod faults;
mod framework;
mod mounts;
mod plugin;
mod provider;
mod second_agent;
mod world;

use std::ops::Range;

use checks::Findings;
use faults::Fault;
use rand::RngExt;
use world::World;

#[test]
fn crash_at_any_step_neither_leaks_nor_duplicates_a_volume() {
    let mut baseline = World::new(0, 2);
    let mut all = baseline.run(|_| None);
    assert_eq!(
        (baseline.plugin.made.len(), baseline.plugin.volumes.len()),
        (2, 2),
        "expected one kept volume and one pre-existing volume"
    );
    let steps = baseline.steps;
    let crash_at_each_step = |fault: Fault| -> Vec<_> {
        (0..steps).map(|step| World::new(0, 2).run(|world| (world.steps == step).then_some(fault))).collect()
    };
    let mut points = 0;
    std::thread::scope(|scope| {
        let threads = Fault::CRASHES.map(|fault| (fault, scope.spawn(move || crash_at_each_step(fault))));
        for (fault, thread) in threads {
            for (step, found) in thread.join().unwrap().into_iter().enumerate() {
                all.add(&format!("{fault:?} before step {step}"), found);
                points += 1;
            }
        }
    });
    all.conclude(&format!("points tried {points}"));
}

fn run_seeds(seeds: Range<u64>) {
    let only = std::env::var("MESOS_TEST_SEED").ok().map(|seed| seed.parse::<u64>().expect("a number"));
    let seeds = only.map_or(seeds, |seed| seed..seed + 1);
    let mut all = Findings::default();
    for seed in seeds.clone() {
        let mut world = World::new(seed, 5);
        world.add_second_agent();
        world.is_traced = only.is_some();
        let fault_interval = world.random.random_range(4..40);
        let found = world.run(|world| {
            let is_due = world.steps < 700 && world.random.random_ratio(1, fault_interval);
            is_due.then(|| Fault::random(&mut world.random))
        });
        all.add(&format!("MESOS_TEST_SEED={seed}"), found);
        world.inject(Fault::ProviderDisconnects);
        all.add(&format!("MESOS_TEST_SEED={seed}, after one more report"), world.run(|_| None));
    }
    all.conclude(&format!("seeds {seeds:?}"));
}

#[test]
fn components_converge_after_lost_and_duplicated_messages() {
    run_seeds(0..30);
}

#[test]
#[ignore = "takes minutes unless MESOS_TEST_SEEDS is set below 10,000"]
fn all_agree_with_many_seeds() {
    run_seeds(0..std::env::var("MESOS_TEST_SEEDS").map_or(10_000, |count| count.parse().expect("a number")));
}
