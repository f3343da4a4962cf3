//! Runs many seeds in parallel.

use std::collections::BTreeMap;
use std::num::NonZero;
use std::thread;

use parking_lot::Mutex;

use crate::check::{SEED_VARIABLE, failure_of, replay_command};
use crate::{Simulation, check};

/// The number of seeds between progress reports.
const PROGRESS_INTERVAL: usize = 100;

/// Runs a test with each seed in parallel on all cores, continuing after failures. Failures and progress are
/// printed as they occur; pass `--nocapture` to see them under `cargo test`.
///
/// It is meant for long-running tests, so it records no [trace](Simulation::trace). If `LIBPROCESS_TEST_SEED`
/// is set, it behaves like [`check`](fn@check), which does.
///
/// # Panics
///
/// Panics after all seeds have run if any failed, listing each failing seed and its message.
pub fn sweep(seeds: impl IntoIterator<Item = u64>, test: impl Fn(&mut Simulation) + Sync) {
    if std::env::var_os(SEED_VARIABLE).is_some() {
        return check(seeds, test);
    }
    let seeds: Vec<u64> = seeds.into_iter().collect();
    let progress = Mutex::new(Progress { all: seeds.len(), done: 0, failures: BTreeMap::new() });
    let left = Mutex::new(seeds.into_iter());
    let next = || left.lock().next();
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(|| {
                while let Some(seed) = next() {
                    let failure = failure_of(&mut Simulation::untraced(seed), &test);
                    progress.lock().note(seed, failure);
                }
            });
        }
    });
    let Progress { all, failures, .. } = progress.into_inner();
    if let Some(first) = failures.keys().next() {
        let each: Vec<_> = failures.iter().map(|(seed, message)| format!("seed {seed}: {message}")).collect();
        let (count, each, command) = (each.len(), each.join("\n"), replay_command(*first));
        panic!("{count} of {all} seeds fail:\n{each}\nreplay one with: {command} -- --include-ignored");
    }
}

struct Progress {
    all: usize,
    done: usize,
    failures: BTreeMap<u64, String>,
}

impl Progress {
    fn note(&mut self, seed: u64, failure: Option<String>) {
        if let Some(message) = failure {
            eprintln!("seed {seed} fails: {message}");
            self.failures.insert(seed, message);
        }
        self.done += 1;
        if self.done.is_multiple_of(PROGRESS_INTERVAL) {
            eprintln!("{} of {} seeds have run, {} failed", self.done, self.all, self.failures.len());
        }
    }
}
