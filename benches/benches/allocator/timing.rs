//! Processor time.

use nix::time::{ClockId, clock_gettime};

/// Runs something and tells how many seconds of processor time this took.
pub(crate) fn cpu<T>(work: impl FnOnce() -> T) -> (T, f64) {
    let begun = now();
    let done = work();
    (done, now() - begun)
}

/// Of five measurements the one in the middle by some figure: the machine may have others to serve.
pub(crate) fn median<T>(mut measure: impl FnMut() -> T, figure: impl Fn(&T) -> f64) -> T {
    let mut all: [T; 5] = std::array::from_fn(|_| measure());
    all.sort_by(|one, other| figure(one).total_cmp(&figure(other)));
    let [_, _, middle, _, _] = all;
    middle
}

fn now() -> f64 {
    let time = clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).expect("every process has this clock");
    time.tv_sec() as f64 + time.tv_nsec() as f64 * 1e-9
}
