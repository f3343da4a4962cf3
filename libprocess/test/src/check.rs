//! Runs a test with many seeds and reports the first failure.

use std::any::Any;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::{Simulation, Trace};

/// The environment variable that selects a single seed to run.
pub(crate) const SEED_VARIABLE: &str = "LIBPROCESS_TEST_SEED";
/// The environment variable that names the output file for that seed's trace.
const TRACE_VARIABLE: &str = "LIBPROCESS_TEST_TRACE";
/// The number of trace lines printed on failure.
const LINES_SHOWN: usize = 40;

/// Runs a simulation test with each seed. On the first failure, panics with instructions for replaying that
/// seed.
///
/// If `LIBPROCESS_TEST_SEED` is set, only that seed runs, and its trace is written to the file named by
/// `LIBPROCESS_TEST_TRACE`, if set.
///
/// ```
/// use std::time::Duration;
///
/// libprocess_test::check(0..10, |sim| {
///     let node = sim.node("a", |_boot| {});
///     sim.run_for(Duration::from_secs(1));
///     assert!(sim.is_up(node));
/// });
/// ```
///
/// # Panics
///
/// Panics if the test panics, or if `LIBPROCESS_TEST_SEED` is not a number.
pub fn check(seeds: impl IntoIterator<Item = u64>, test: impl Fn(&mut Simulation)) {
    let Ok(text) = std::env::var(SEED_VARIABLE) else {
        if let Some(found) = find(seeds, test) {
            panic!("{found}");
        }
        return;
    };
    let seed = text.trim().parse();
    let seed: u64 = seed.unwrap_or_else(|_| panic!("invalid {SEED_VARIABLE} '{text}': expected a number"));
    let run = Run::of(seed, &test);
    if let Ok(path) = std::env::var(TRACE_VARIABLE) {
        std::fs::write(&path, run.trace.as_str())
            .unwrap_or_else(|error| panic!("failed to write the trace to '{path}': {error}"));
    }
    if let Some(message) = run.failure {
        panic!("{}", Finding { seed, message, trace: run.trace, replay: None });
    }
    eprintln!("seed {seed} passed; its trace has {} lines", run.trace.lines());
}

/// Runs a test with each seed and returns the first failure. The failing seed is run a second time to detect
/// nondeterminism.
pub fn find(seeds: impl IntoIterator<Item = u64>, test: impl Fn(&mut Simulation)) -> Option<Finding> {
    seeds.into_iter().find_map(|seed| {
        let run = Run::of(seed, &test);
        let message = run.failure?;
        let replay = Some(Run::of(seed, &test).trace);
        Some(Finding { seed, message, trace: run.trace, replay })
    })
}

/// A failing seed, with its panic message and trace.
#[derive(Debug, Clone)]
pub struct Finding {
    seed: u64,
    message: String,
    trace: Trace,
    replay: Option<Trace>,
}

impl Finding {
    /// Returns the seed.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the test's panic message.
    pub fn message(&self) -> &str {
        &self.message
    }

    /// Returns the trace of the failing run.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// Returns the shell command that replays the seed.
    pub fn replay_command(&self) -> String {
        replay_command(self.seed)
    }
}

/// Returns the shell command that runs the current thread's test with one seed.
pub(crate) fn replay_command(seed: u64) -> String {
    let thread = std::thread::current();
    // The test harness names threads after their tests.
    let test = thread.name().filter(|name| *name != "main").unwrap_or_default();
    format!("{SEED_VARIABLE}={seed} cargo test {test}").trim_end().to_owned()
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "seed {} fails: {}", self.seed, self.message)?;
        writeln!(f, "end of the trace ({} lines in total):", self.trace.lines())?;
        self.trace.tail(LINES_SHOWN).lines().try_for_each(|line| writeln!(f, "    {line}"))?;
        if let Some((first, second)) = self.replay.as_ref().and_then(|replay| self.trace.difference(replay)) {
            writeln!(
                f,
                "the test is nondeterministic: a second run of the seed produced a different trace:"
            )?;
            writeln!(f, "    first:  {first}\n    second: {second}")?;
        }
        write!(f, "replay it with: {}", self.replay_command())
    }
}

/// The outcome of running one seed.
struct Run {
    failure: Option<String>,
    trace: Trace,
}

impl Run {
    fn of(seed: u64, test: &impl Fn(&mut Simulation)) -> Self {
        let mut simulation = Simulation::new(seed);
        Self { failure: failure_of(&mut simulation, test), trace: simulation.trace() }
    }
}

/// Runs a test and returns its panic message if it fails.
pub(crate) fn failure_of(simulation: &mut Simulation, test: &impl Fn(&mut Simulation)) -> Option<String> {
    catch_unwind(AssertUnwindSafe(|| test(simulation))).err().map(|panic| text(&*panic))
}

fn text(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().copied();
    text.or_else(|| panic.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("panic with a non-string payload")
        .to_owned()
}
