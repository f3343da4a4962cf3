//! A framework, the models of master, allocator, agent and storage provider, and a plugin, with faults between any two steps.
//!
//! A step is one message, one write of the provider, one call of the plugin, or the answer to one of these. In the end all
//! parties must agree with what the plugin holds. `MESOS_TEST_SEED=N` runs one seed, and prints its steps.

mod checks;
mod faults;
mod framework;
mod parties;
mod plugin;
mod world;

use std::ops::Range;

use checks::Findings;
use faults::Fault;
use rand::RngExt;
use world::World;

#[test]
fn crash_of_anybody_before_any_step_neither_leaks_nor_doubles_a_volume() {
    let mut calm = World::new(0, 2);
    let mut all = calm.run(|_| None);
    assert_eq!((calm.plugin.made.len(), calm.plugin.volumes.len()), (2, 2), "one is kept, and one was there");
    let mut points = 0;
    for step in 0..calm.steps {
        for fault in Fault::CRASHES {
            let found = World::new(0, 2).run(|world| (world.steps == step).then_some(fault));
            all.add(&format!("{fault:?} before step {step}"), found);
            points += 1;
        }
    }
    all.conclude(&format!("points tried {points}"));
}

fn run_seeds(seeds: Range<u64>) {
    let only = std::env::var("MESOS_TEST_SEED").ok().map(|seed| seed.parse::<u64>().expect("a number"));
    let seeds = only.map_or(seeds, |seed| seed..seed + 1);
    let mut all = Findings::default();
    for seed in seeds.clone() {
        let mut world = World::new(seed, 5);
        world.is_traced = only.is_some();
        let calm = world.random.random_range(4..40);
        let found = world.run(|world| {
            let is_due = world.steps < 400 && world.random.random_ratio(1, calm);
            is_due.then(|| Fault::draw(&mut world.random))
        });
        all.add(&format!("MESOS_TEST_SEED={seed}"), found);
        world.inflict(Fault::ProviderIsCutOff);
        all.add(&format!("MESOS_TEST_SEED={seed}, after one more report"), world.run(|_| None));
    }
    all.conclude(&format!("seeds {seeds:?}"));
}

#[test]
fn all_agree_after_messages_were_lost_and_doubled() {
    run_seeds(0..30);
}

/// An acknowledgement came while the agent was away, of an end that the provider repeated no more.
#[test]
fn no_operation_stays_with_the_seeds_with_which_one_did() {
    [3919, 4713].into_iter().for_each(|seed| run_seeds(seed..seed + 1));
}

#[test]
#[ignore = "takes minutes, unless MESOS_TEST_SEEDS names fewer than 10,000"]
fn all_agree_with_many_seeds() {
    run_seeds(0..std::env::var("MESOS_TEST_SEEDS").map_or(10_000, |count| count.parse().expect("a number")));
}
