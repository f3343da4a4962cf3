//! Shared benchmark helpers: result limits and their output format.
//!
//! Each benchmark runs with `cargo bench --bench NAME`. It finishes with one line per result that has a
//! limit: `bar NAME FIGURE limit LIMIT ok`, with `short` instead of `ok` if the limit is missed.

#![forbid(unsafe_code)]

use std::hint::black_box;
use std::time::{Duration, Instant};

/// An upper or lower limit on a result.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Limit {
    /// An upper limit, for a cost such as latency.
    AtMost(f64),
    /// A lower limit, for a rate such as throughput.
    AtLeast(f64),
}

impl Limit {
    /// Returns the `bar` line for the result `name`.
    ///
    /// ```
    /// use bars::Limit;
    ///
    /// assert_eq!(Limit::AtMost(1.5).bar("json/write", 1.2), "bar json/write 1.200 limit 1.500 ok");
    /// assert_eq!(Limit::AtLeast(100.0).bar("tasks", 90.0), "bar tasks 90.000 limit 100.000 short");
    /// ```
    pub fn bar(self, name: &str, figure: f64) -> String {
        let (limit, met) = match self {
            Self::AtMost(limit) => (limit, figure <= limit),
            Self::AtLeast(limit) => (limit, figure >= limit),
        };
        // A non-finite result was not measured.
        let verdict = if met && figure.is_finite() { "ok" } else { "short" };
        format!("bar {name} {figure:.3} limit {limit:.3} {verdict}")
    }
}

/// Returns whether this run is only a smoke test: `--quick` was given, or it runs under `cargo test`, which
/// does not pass `--bench`.
pub fn is_quick() -> bool {
    let given = |flag: &str| std::env::args().any(|argument| argument == flag);
    given("--quick") || !given("--bench")
}

/// Prints a benchmark's final `bar` lines, except in a [quick run](is_quick), which is too small to compare
/// with limits.
pub fn print_bars(bars: &[String]) {
    if !is_quick() {
        bars.iter().for_each(|bar| println!("{bar}"));
    }
}

/// Number of rounds that [`ratio`] measures.
const ROUNDS: u32 = 200;

/// Approximate duration of one side's turn in a round.
const TURN: Duration = Duration::from_millis(2);

/// Returns the time of `ours` divided by the time of `peer`. It takes the fastest of many short, alternating
/// turns, so that other load on the machine affects both equally.
///
/// ```no_run
/// let sum = |to: u64| std::hint::black_box((0..std::hint::black_box(to)).map(std::hint::black_box).sum::<u64>());
/// println!("{:.1}", bars::ratio(|| sum(100), || sum(10)));
/// ```
pub fn ratio<A, B>(mut ours: impl FnMut() -> A, mut peer: impl FnMut() -> B) -> f64 {
    let mut fastest = [Duration::MAX; 2];
    let iterations = iterations(&mut peer);
    for _ in 0..ROUNDS {
        fastest[0] = fastest[0].min(turn(&mut ours, iterations));
        fastest[1] = fastest[1].min(turn(&mut peer, iterations));
    }
    fastest[0].as_secs_f64() / fastest[1].as_secs_f64()
}

/// Returns the number of calls to `f` that fill a turn. This also warms `f` up.
fn iterations<T>(f: &mut impl FnMut() -> T) -> u32 {
    let mut iterations = 1;
    while turn(f, iterations) < TURN {
        iterations *= 2;
    }
    iterations
}

fn turn<T>(f: &mut impl FnMut() -> T, iterations: u32) -> Duration {
    let started = Instant::now();
    for _ in 0..iterations {
        black_box(f());
    }
    started.elapsed()
}

/// Returns the median, ignoring NaN. For an even count it is the higher of the two middle values.
pub fn median(figures: impl IntoIterator<Item = f64>) -> f64 {
    let mut figures: Vec<f64> = figures.into_iter().filter(|figure| !figure.is_nan()).collect();
    figures.sort_by(f64::total_cmp);
    figures.get(figures.len() / 2).copied().unwrap_or(f64::NAN)
}
