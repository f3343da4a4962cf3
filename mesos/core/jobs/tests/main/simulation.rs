//! Operators and faults on the model cluster, with the rules checked at every step.

mod actions;
mod combined;
mod rules;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use mesos_job_api::view::{InstanceStatus, JobState};
use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;

use crate::harness::{Harness, Observation};
use rules::Rules;

const AGENTS: [&str; 4] = ["a1", "a2", "b1", "b2"];
const ACTIONS: usize = 25;
/// A midnight in 2027. Near the epoch, the run numbers that come from the time would be as low as counted ones.
const START_SECONDS: u64 = 1_798_761_600;
/// The number of failing seeds after which a sweep ends.
const FAILURES_MAX: usize = 5;

/// The jobs, and the part of each file that never changes.
const JOBS: [(&str, &str); 4] = [
    ("web", "role = 'r'; ports.http = 0; update.drain_delay = 0"),
    ("front", "role = 'r'; ports.http = 1099; update.drain_delay = 0"),
    ("db", "role = 'r'; update.drain_delay = 0"),
    ("tick", "role = 'r'; kind = 'scheduled'; schedule.cron = '*/20 * * * * *'"),
];

struct Simulation {
    harness: Harness,
    rules: Rules,
    /// Present if the jobs use all features.
    updates: Option<combined::UpdateRules>,
    random: Xoshiro256PlusPlus,
    backup: Option<Vec<Vec<u8>>>,
    /// What has happened, for the report of a failure.
    history: Vec<String>,
}

impl Simulation {
    fn new(seed: u64) -> Self {
        let mut harness = Harness::new(&AGENTS);
        harness.fail_over(START_SECONDS);
        Self {
            harness,
            rules: Rules::default(),
            updates: None,
            random: Xoshiro256PlusPlus::seed_from_u64(seed),
            backup: None,
            history: Vec::new(),
        }
    }

    fn run(&mut self, seconds: u64) {
        for second in 0..seconds {
            self.harness.tick(&mut |harness, observation| {
                let now = harness.now().as_secs();
                match &observation {
                    Some(Observation::Kill(task)) => self.history.push(format!("{now:>5}:   kill {task}")),
                    Some(Observation::Launch(task)) => {
                        self.history
                            .push(format!("{now:>5}:   launch {} on {}", task.task_id, task.agent_id));
                    }
                    None => {}
                }
                if let Some(updates) = &mut self.updates {
                    updates.check(harness, observation.as_ref());
                    // Rule G takes the place of the last part of rule A.
                    self.rules.disturb();
                }
                self.rules.check(harness, observation);
            });
            // A report can become wrong while the scheduler does nothing.
            if second % 10 == 0 || !self.harness.cluster.is_subscribed {
                if let Some(updates) = &mut self.updates {
                    updates.check(&self.harness, None);
                    self.rules.disturb();
                }
                self.rules.check(&self.harness, None);
            }
        }
    }

    fn report(&self) {
        eprintln!("{}", self.history.join("\n"));
        let Harness { scheduler, cluster, .. } = &self.harness;
        for job in scheduler.list(&|_| true) {
            eprintln!("  end: {}: version {}, {}, {:?}", job.name, job.version, job.state, job.rollout.error);
            for row in scheduler.status(&job.name, &|_| true, cluster.now).unwrap().instances {
                let InstanceStatus { index, version, state, task_id, hostname, reason, .. } = row;
                eprintln!(
                    "  end:   {}.{index} version {version}, {state}, {task_id:?} on {hostname:?}: {reason:?}",
                    job.name
                );
            }
        }
    }

    fn survive_without_inventory(&mut self) {
        self.harness.cluster.lacks_inventory = true;
        // A released volume is not offered until its old task has ended.
        self.harness.cluster.kill_delay = Duration::from_secs(2);
        self.survive();
    }

    fn survive_with_hidden_state(&mut self) {
        self.harness.cluster.hides_state = true;
        self.survive();
    }

    fn survive(&mut self) {
        self.apply_good_files();
        self.run(30);
        for _ in 0..ACTIONS {
            self.act();
        }
        self.repair();
        self.run(100);
        self.select_volumes();
        self.apply_good_files();
        // A job that was purged finds its volumes only now.
        self.select_volumes();
        self.run(400);
        for job in self.harness.scheduler.list(&|_| true).into_iter().filter(|job| job.name != "tick") {
            let prefix = format!("{}.", job.name);
            let tasks = self.harness.tasks().into_iter().filter(|task| task.starts_with(&prefix));
            let status = self.harness.scheduler.status(&job.name, &|_| true, self.harness.now()).unwrap();
            // Instances that have volumes on a full agent cannot all run.
            let lacks_room = status
                .instances
                .iter()
                .any(|it| it.reason.as_ref().is_some_and(|it| it.contains("not enough")));
            let has_converged = job.state == JobState::Running && tasks.count() == job.count as usize;
            assert!(has_converged || job.name == "db" && lacks_room, "no convergence: {status:#?}");
        }
    }
}

fn simulate(seeds: std::ops::Range<u64>) {
    sweep(seeds, Simulation::survive);
}

fn sweep(seeds: std::ops::Range<u64>, scenario: fn(&mut Simulation)) {
    let chosen = std::env::var("MESOS_TEST_SEED").ok().map(|seed| seed.parse().unwrap());
    let mut failed = Vec::new();
    for seed in chosen.map_or(seeds, |seed| seed..seed + 1) {
        let mut simulation = Simulation::new(seed);
        if catch_unwind(AssertUnwindSafe(|| scenario(&mut simulation))).is_err() {
            eprintln!("MESOS_TEST_SEED={seed} fails at second {}", simulation.harness.now().as_secs());
            if failed.is_empty() {
                simulation.report();
            }
            failed.push(seed);
        }
        if failed.len() == FAILURES_MAX {
            break;
        }
    }
    assert!(failed.is_empty(), "failing seeds: {failed:?}");
}

#[test]
fn rules_hold_for_10_seeds() {
    simulate(0..10);
}

#[test]
fn rules_hold_without_an_inventory_for_10_seeds() {
    sweep(0..10, Simulation::survive_without_inventory);
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn rules_hold_without_an_inventory_for_10_000_seeds() {
    sweep(0..10_000, Simulation::survive_without_inventory);
}

#[test]
fn rules_hold_with_hidden_state_for_10_seeds() {
    sweep(0..10, Simulation::survive_with_hidden_state);
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn rules_hold_with_hidden_state_for_10_000_seeds() {
    sweep(0..10_000, Simulation::survive_with_hidden_state);
}

#[test]
fn rules_hold_for_seeds_that_found_faults() {
    for seed in [
        105, 577, 1342, 1521, 193, 8015, 9058, 2355, 2503, 2715, 3043, 3707, 4096, 4964, 5269, 7016, 7774,
        8195, 7380, 7668, 9136, 2888,
    ] {
        simulate(seed..seed + 1);
    }
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn rules_hold_for_10_000_seeds() {
    std::thread::scope(|scope| {
        for first in (0..10_000).step_by(2500) {
            scope.spawn(move || simulate(first..first + 2500));
        }
    });
}
