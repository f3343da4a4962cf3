//! CPU time measurement.

use nix::time::{ClockId, clock_gettime};

/// Runs `work` and returns its result and its CPU time in seconds.
pub(crate) fn cpu<T>(work: impl FnOnce() -> T) -> (T, f64) {
    let started = now();
    let done = work();
    (done, now() - started)
}

/// Returns the median of five measurements, ordered by `figure`, to filter out noise from other load.
pub(crate) fn median<T>(mut measure: impl FnMut() -> T, figure: impl Fn(&T) -> f64) -> T {
    let mut all: [T; 5] = std::array::from_fn(|_| measure());
    all.sort_by(|one, other| figure(one).total_cmp(&figure(other)));
    let [_, _, middle, _, _] = all;
    middle
}

fn now() -> f64 {
    let time =
        clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).expect("failed to read the process CPU clock");
    time.tv_sec() as f64 + time.tv_nsec() as f64 * 1e-9
}
